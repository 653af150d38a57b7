// SPDX-License-Identifier: Apache-2.0
/// Chooses the rows on which /task/compare trains and tests its models.
#pragma once

#include "stakemine/learning/dataset.hpp"
#include "stakemine/learning/placement.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::experiment {

/// The partition with a name for each miner and a holder for each test row. If no column of the data names them, the
/// names are empty. If no miner holds a test row, those of each class are divided at random, like its training rows.
[[nodiscard]] learning::Partition with_test_holders(const learning::Dataset& data, learning::Partition partition,
                                                    std::uint64_t seed);

/// The training rows in the order in which the placement would give them to a single miner.
[[nodiscard]] std::vector<std::uint32_t> pooled_order(const learning::Dataset& data,
                                                      const learning::Placement& placement, std::uint64_t seed);

/// A data set of some rows, with the same features and classes. \param train, test indices within these two parts.
[[nodiscard]] learning::Dataset copy_rows(const learning::Dataset& data, std::span<const std::uint32_t> train,
                                          std::span<const std::uint32_t> test);

/// The partition in which one miner holds all training and test rows.
[[nodiscard]] learning::Partition held_by_one(const learning::Dataset& data);

}  // namespace stakemine::experiment
