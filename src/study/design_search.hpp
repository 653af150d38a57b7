// SPDX-License-Identifier: Apache-2.0
/// Finds the changes of the design that make a network of one size faster.
#pragma once

#include "study/relief_search.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::study {

/// A number of a tree's shape with the round value near nodes^(twelfths / 12). With √nodes, no parent of two levels has
/// many children.
[[nodiscard]] Candidate balanced(Candidate number, std::uint64_t nodes, int twelfths);

/// Tries each option alone: the settings among the limits, work by speed, servers, a tree or its shape, compression in
/// both directions, and a quorum. Then it adds up to two others to the best one, if each makes it 1.5 times as fast.
/// Of the values of an option, it takes the mildest that has nine tenths of the best gain. \param most_chunks as
/// for dispatch_designs().
[[nodiscard]] std::vector<Change> search_designs(const experiment::ExperimentConfig& config, ChangeJudge& judge,
                                                 ReliefSearch& reliefs, double most_chunks);

}  // namespace stakemine::study
