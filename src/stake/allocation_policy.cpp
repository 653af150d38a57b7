// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stake/allocation_policy.hpp"

namespace stakemine::stake {
namespace {

class NoPolicy final : public AllocationPolicy {
 public:
  void weigh(const AllocationRound& /*round*/, std::span<double> /*weights*/) override {}
};

}  // namespace

const config::Family<AllocationPolicy>& AllocationPolicy::family() {
  static const config::Family<AllocationPolicy> all{
      "policy",
      "Your own scheduler, in C++ or Python: it sets weights and sizes of chunks from what has happened.",
      {config::member<NoPolicy, AllocationPolicy>("none", "The weighting and the queues decide alone.", "—")}};
  return all;
}

}  // namespace stakemine::stake
