// SPDX-License-Identifier: Apache-2.0
/// Functions that coordinate-wise rules share.
#pragma once

#include "aggregation/column_selector.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace stakemine::aggregation {

/// Calls work(columns, first, count, batch) for all coordinates, block by block, with each block loaded. If the updates
/// have a runner, several batches work in parallel, each with its own selector.
inline constexpr std::size_t kMaximumBatches = 32;
using ColumnWork =
    std::function<void(ColumnSelector& columns, std::size_t first, std::size_t count, std::size_t batch)>;
void for_each_block(const Aggregator::Checked& updates, ColumnSelector::Precision precision, const ColumnWork& work);

/// Computes how much of each row is used, averaged over its coordinates. Shares are counted in units of 2^-32, so that
/// the order of additions does not matter.
class CoordinateShares {
 public:
  /// Does nothing unless `updates` asks for the shares.
  explicit CoordinateShares(const Aggregator::Checked& updates);
  [[nodiscard]] bool are_wanted() const { return wanted_; }
  /// \param share of a row's coordinate, in [0, 1] except for rounding errors. Each batch may be used by one thread at
  /// a time.
  void add(std::size_t batch, std::size_t row, double share) {
    constexpr double kUnits = 4294967296.0;
    units_[batch * rows_ + row] += static_cast<std::uint64_t>(std::clamp(share, 0.0, 1.0) * kUnits + 0.5);
  }
  /// Adds a share of 1 for so many coordinates.
  void add_whole(std::size_t batch, std::size_t row, std::uint64_t count) {
    units_[batch * rows_ + row] += count << 32;
  }
  /// [n]; empty if the shares are not wanted.
  [[nodiscard]] std::vector<double> means() const;

 private:
  bool wanted_;
  std::size_t rows_, columns_;
  std::vector<std::uint64_t> units_;  // [batches, n]
};

/// The weighted median of each coordinate of the loaded block. If the cumulative weight is W/2 (within 1e-12 W), the
/// mean of the two neighbours. \param[out] out one number for each coordinate.
void medians(const ColumnSelector& columns, double total_weight, std::span<double> out);

/// For each coordinate, the mean of the weight `kept_weight` nearest to the coordinate's median. Of equally distant
/// rows the lowest come first; the last row may count in part. \param kept_weight in (0, W]. \return
/// CoordinateShares::means().
std::vector<double> mean_of_nearest_to_median(const Aggregator::Checked& updates, double kept_weight,
                                              std::span<double> out);

}  // namespace stakemine::aggregation
