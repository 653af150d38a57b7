// SPDX-License-Identifier: Apache-2.0
/// The rule `mean` for rows that are computed one by one and discarded after they are added.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/core/ranks.hpp"

#include "core/branched_sum.hpp"

#include <cstddef>
#include <functional>
#include <span>

namespace stakemine::aggregation {

struct RowSource {
  std::size_t count = 0, columns = 0;
  /// Writes row `row` to `out` [columns]. Called once for each row, in parallel if the runner has several threads.
  std::function<void(std::size_t row, std::span<double> out)> make;
  Division division{};  ///< says which rank makes which rows
};

/// Computes Σ w_i x_i / W in the fixed tree of core/tree_sum.hpp, with the same bits as Mean for the same rows and
/// weights [count]. Rows that are not finite are excluded and listed. Each thread holds one row and the log2(n) sums of
/// its branch of the tree, and up to kMostBranches sums of finished branches are stored: memory is (64 + threads ·
/// log2 n) · d numbers. O(nd). \throws UserError that names `weights` if a weight is negative or not finite.
[[nodiscard]] Aggregate streamed_mean(const RowSource& rows, std::span<const double> weights,
                                      const BlockRunner& runner = {});

}  // namespace stakemine::aggregation
