// SPDX-License-Identifier: Apache-2.0
/// Says which rank trains which miners, and which rows it evaluates and needs in memory.
#pragma once

#include "stakemine/core/ranks.hpp"
#include "stakemine/learning/dataset.hpp"
#include "stakemine/learning/placement.hpp"

#include <cstdint>
#include <span>

namespace stakemine::tasks {

struct DividedData {
  Division miners;
  Division train, test;  ///< the rows that each rank evaluates
  IndexRange used_rows;  ///< the training rows that this rank's miners may use, and those that it evaluates
};

/// Gives the ranks about equal numbers of rows to train on. \param work_weights [miners] by which the coordinator
/// assigns shards; needed only if there are several ranks and the miners do not hold the rows.
[[nodiscard]] DividedData divide_data(Ranks& ranks, const learning::Dataset& data, const learning::Partition& partition,
                                      std::span<const std::uint64_t> work_weights);

/// Collective: a hash of all rows that does not depend on the number of ranks.
[[nodiscard]] std::uint64_t hash_data(const learning::Dataset& data, const DividedData& divided);

}  // namespace stakemine::tasks
