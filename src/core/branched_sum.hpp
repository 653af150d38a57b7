// SPDX-License-Identifier: Apache-2.0
/// Splits the fixed tree of tree_sum.hpp into subtrees (branches), which threads and ranks sum independently.
#pragma once

#include "stakemine/core/blocks.hpp"

#include <cstddef>
#include <functional>
#include <span>

namespace stakemine {

class Division;

/// A single rank holds the sums of at most this many branches.
inline constexpr std::size_t kMostBranches = 64;

/// Adds vector `index` to `sum`, as in tree_sum(). May be called in parallel for different sums.
using AddVector = std::function<void(std::size_t index, std::span<double> sum)>;

/// Does the same as tree_sum(), with one block of work for each branch; calls tree_sum() if `runner` is empty.
void branched_sum(std::size_t count, std::span<double> out, const BlockRunner& runner, const AddVector& add);

/// Collective: each rank adds only its own vectors, and all get the bits of tree_sum(). `add` must add a single term to
/// each number of the sum. A rank sends at most log2(n) vectors to the next one, and the last sends the result to all.
void branched_sum(const Division& vectors, std::span<double> out, const BlockRunner& runner, const AddVector& add);

}  // namespace stakemine
