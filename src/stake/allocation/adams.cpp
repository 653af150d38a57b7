// SPDX-License-Identifier: Apache-2.0
#include "stake/allocation/apportionment_rules.hpp"
#include "stake/allocation/divisor_search.hpp"

namespace stakemine::stake {
namespace {

// d(a) = a.
struct AdamsRule {
  static constexpr bool kFirstSeatFree = true;
  static double seats_at(double x) { return x + 1; }
  static Ratio claim(std::uint64_t weight, std::uint64_t seats) { return {weight, seats}; }
};

}  // namespace

void Adams::do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw&,
                         std::span<std::uint64_t> out) const {
  DivisorSearch<AdamsRule>(seats, weights).run(out);
}

}  // namespace stakemine::stake
