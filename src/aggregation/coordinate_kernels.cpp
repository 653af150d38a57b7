// SPDX-License-Identifier: Apache-2.0
#include "aggregation/coordinate_kernels.hpp"

#include "core/interruption.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

namespace stakemine::aggregation {
namespace {

using Block = std::array<double, ColumnSelector::kColumns>;

std::size_t column_block_count(const Aggregator::Checked& updates) {
  const std::size_t width = ColumnSelector::block_columns(updates);
  return (updates.rows.columns() + width - 1) / width;
}

// Creating a selector is expensive, so each one handles several blocks; there are still enough batches for all
// threads.
std::size_t column_batch_count(const Aggregator::Checked& updates) {
  return updates.runner ? std::min(column_block_count(updates), kMaximumBatches) : 1;
}

}  // namespace

void for_each_block(const Aggregator::Checked& updates, ColumnSelector::Precision precision, const ColumnWork& work) {
  const std::size_t columns = updates.rows.columns(), width = ColumnSelector::block_columns(updates);
  const std::size_t blocks = column_block_count(updates), batches = column_batch_count(updates);
  run_blocks(updates.runner, batches, [&](std::size_t batch) {
    const auto selector = ColumnSelector::make(updates, precision);
    for (std::size_t block = batch * blocks / batches; block < (batch + 1) * blocks / batches; ++block) {
      interruption_point();
      const std::size_t first = block * width;
      const std::size_t count = std::min(width, columns - first);
      selector->load(first, count);
      work(*selector, first, count, batch);
    }
  });
}

CoordinateShares::CoordinateShares(const Aggregator::Checked& updates)
    : wanted_(updates.diagnostics == Diagnostics::used_shares),
      rows_(updates.rows.count()),
      columns_(updates.rows.columns()),
      units_(wanted_ ? column_batch_count(updates) * rows_ : 0) {}

std::vector<double> CoordinateShares::means() const {
  std::vector<double> means(wanted_ ? rows_ : 0);
  for (std::size_t row = 0; row < means.size(); ++row) {
    std::uint64_t units = 0;
    for (std::size_t i = row; i < units_.size(); i += rows_) units += units_[i];
    means[row] = static_cast<double>(units) * 0x1p-32 / static_cast<double>(std::max<std::size_t>(1, columns_));
  }
  return means;
}

void medians(const ColumnSelector& columns, double total_weight, std::span<double> out) {
  constexpr double kTolerance = 1e-12;
  const double half = total_weight / 2;
  Block through, next;
  columns.quantile(half - kTolerance * total_weight, out);
  columns.weight(ColumnSelector::Side::not_above, out, through);
  columns.next_above(out, next);
  for (std::size_t column = 0; column < out.size(); ++column)
    if (through[column] <= half + kTolerance * total_weight) out[column] = std::midpoint(out[column], next[column]);
}

std::vector<double> mean_of_nearest_to_median(const Aggregator::Checked& updates, double kept_weight,
                                              std::span<double> out) {
  CoordinateShares shares(updates);
  for_each_block(updates, ColumnSelector::Precision::double_precision,
                 [&](ColumnSelector& columns, std::size_t first, std::size_t count, std::size_t batch) {
                   Block centers, radius, rest;
                   const auto of_block = [&](Block& block) { return std::span{block}.first(count); };
                   medians(columns, updates.total_weight, of_block(centers));
                   columns.replace_by_distances(of_block(centers));
                   columns.quantile(kept_weight, of_block(radius));
                   columns.weight(ColumnSelector::Side::below, of_block(radius), of_block(rest));
                   for (std::size_t column = 0; column < count; ++column) rest[column] = kept_weight - rest[column];
                   // Terms are added in the order of the rows, so the lowest rows at the edge are used first.
                   updates.rows.visit([&](auto rows) {
                     tree_sum(rows.rows, out.subspan(first, count), [&](std::size_t index, std::span<double> sum) {
                       const double weight = updates.weights[index];
                       if (weight == 0.0) return;
                       const auto* const row = rows.row(index).data() + first;
                       for (std::size_t column = 0; column < count; ++column) {
                         const auto entry = static_cast<double>(row[column]);
                         const double deviation = std::abs(entry - centers[column]);
                         const double at_edge =
                             deviation == radius[column] ? std::clamp(rest[column], 0.0, weight) : 0.0;
                         rest[column] -= at_edge;
                         const double taken = deviation < radius[column] ? weight : at_edge;
                         sum[column] += taken > 0.0 ? taken * entry : 0.0;
                         if (shares.are_wanted()) shares.add(batch, index, taken / weight);
                       }
                     });
                   });
                   for (std::size_t column = 0; column < count; ++column) out[first + column] /= kept_weight;
                 });
  return shares.means();
}

}  // namespace stakemine::aggregation
