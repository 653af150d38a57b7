// SPDX-License-Identifier: Apache-2.0
/// Computes weighted quantiles of every coordinate of a set of rows without sorting, several coordinates at a time.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include <cstddef>
#include <memory>
#include <span>

namespace stakemine::aggregation {

/// Holds a block of coordinates, converted to integers of the same order (0 and −0 are equal), with neighbouring
/// coordinates next to each other. It determines a quantile bit by bit, from the highest to the lowest bit in which
/// entries differ, by counting the smaller entries. No branch depends on the data, and a vector register handles as
/// many coordinates as it has lanes. Each bit takes one pass over the block. Not thread-safe.
class ColumnSelector {
 public:
  /// Largest number of coordinates in a block.
  static constexpr std::size_t kColumns = 64;
  /// From this number of rows on, a histogram proposes each quantile.
  static constexpr std::size_t kManyRows = 8192;
  /// The number of coordinates in a block of these updates. Many short rows get narrow blocks, for more threads.
  [[nodiscard]] static std::size_t block_columns(const Aggregator::Checked& updates) {
    return updates.live.size() >= kManyRows && updates.rows.columns() <= 4 * kColumns ? kColumns / 8 : kColumns;
  }
  /// `native` keeps the precision of the rows; replace_by_distances() needs `double_precision`.
  enum class Precision { native, double_precision };
  [[nodiscard]] static std::unique_ptr<ColumnSelector> make(const Aggregator::Checked& updates, Precision precision);

  virtual ~ColumnSelector() = default;

  /// Loads the coordinates from `first` on; `count` ≤ block_columns(). All spans below have `count` elements.
  virtual void load(std::size_t first, std::size_t count) = 0;
  /// For each coordinate, finds the smallest entry at which the cumulative weight reaches `target`, or the largest
  /// entry if none does.
  virtual void quantile(double target, std::span<double> values) const = 0;
  /// For each coordinate, sums the weight of the entries below `values`, or of those not above.
  enum class Side { below, not_above };
  virtual void weight(Side side, std::span<const double> values, std::span<double> weights) const = 0;
  /// For each coordinate, finds the smallest entry above `values`, or copies the value if there is none. `values` must
  /// be entries.
  virtual void next_above(std::span<const double> values, std::span<double> next) const = 0;
  /// Replaces every entry by its distance from the centre of its coordinate.
  virtual void replace_by_distances(std::span<const double> centers) = 0;
};

}  // namespace stakemine::aggregation
