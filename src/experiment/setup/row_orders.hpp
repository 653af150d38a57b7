// SPDX-License-Identifier: Apache-2.0
/// Says which rows of a divided file the owners of a group get.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/taken_rows.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::experiment {

/// Whether the seed decides which rows the group gets.
[[nodiscard]] inline bool are_drawn(const TakenRows& taken) {
  return taken.first_place >= taken.ordered_rows;
}

/// Random orders of the rows of CSV files. They depend only on the seed, and on the numbers of all rows and of those
/// that stay at the top. A group that draws more rows therefore keeps those that it had, and so do the groups before
/// it. There is one exception: if no miner would have stake, the next row with stake comes first.
class RowOrders {
 public:
  /// \param config must outlive this.
  explicit RowOrders(const ExperimentConfig& config) : config_(config) {}

  [[nodiscard]] std::span<const std::uint32_t> rows(const TakenRows& taken, std::uint64_t first, std::uint64_t count);

 private:
  void bring_stake_forward();
  std::span<std::uint32_t> order(const TakenRows& taken);

  const ExperimentConfig& config_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::vector<std::uint32_t>> orders_;
};

}  // namespace stakemine::experiment
