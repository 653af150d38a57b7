// SPDX-License-Identifier: Apache-2.0
/// Says which rows of a divided file the owners of a group get.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/taken_rows.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace stakemine::experiment {

/// Random orders of the rows of CSV files, by their number of rows. They depend only on it and the seed. A group that
/// takes more rows therefore keeps those that it had, and so do the groups before it. There is one exception: if no
/// miner would have stake, the next row with stake comes first.
class RowOrders {
 public:
  /// \param config must outlive this.
  explicit RowOrders(const ExperimentConfig& config) : config_(config) {}

  [[nodiscard]] std::span<const std::uint32_t> rows(const TakenRows& taken, std::uint64_t first, std::uint64_t count);

 private:
  void bring_stake_forward();
  std::span<std::uint32_t> order(std::uint64_t total);

  const ExperimentConfig& config_;
  std::map<std::uint64_t, std::vector<std::uint32_t>> by_total_;
};

}  // namespace stakemine::experiment
