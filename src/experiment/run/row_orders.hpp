// SPDX-License-Identifier: Apache-2.0
/// Says which rows of a divided file the owners of a group get.
#pragma once

#include "stakemine/core/random.hpp"
#include "stakemine/experiment/taken_rows.hpp"

#include <cstdint>
#include <map>
#include <numeric>
#include <span>
#include <vector>

namespace stakemine::experiment {

/// Random orders of the rows of CSV files, by their number of rows. They depend only on it and the seed. A group that
/// takes more rows therefore keeps those that it had, and so do the groups before it.
class RowOrders {
 public:
  explicit RowOrders(std::uint64_t seed) : seed_(seed) {}

  [[nodiscard]] std::span<const std::uint32_t> rows(const TakenRows& taken, std::uint64_t first, std::uint64_t count) {
    if (!taken.first_place) return {};
    std::vector<std::uint32_t>& order = by_total_[taken.total];
    if (order.empty() && taken.total > 0) {
      order.resize(taken.total);
      std::iota(order.begin(), order.end(), 0U);
      KeyedRandom random{seed_, Purpose::stake, kRowOrderNode + taken.total};
      shuffle(std::span{order}, random);
    }
    return std::span{order}.subspan(*taken.first_place + first, count);
  }

 private:
  static constexpr std::uint64_t kRowOrderNode = std::uint64_t{1} << 40;  // no owner's own draws use such keys

  std::uint64_t seed_;
  std::map<std::uint64_t, std::vector<std::uint32_t>> by_total_;
};

}  // namespace stakemine::experiment
