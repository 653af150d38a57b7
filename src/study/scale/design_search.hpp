// SPDX-License-Identifier: Apache-2.0
/// Finds the changes of the design that make a network of one size faster.
#pragma once

#include "study/scale/relief_search.hpp"

#include <vector>

namespace stakemine::study {

/// Tries each option alone: the settings among the limits, the remedies of load imbalance, servers, a tree or its
/// shape, compression in both directions, and a quorum. Then it adds up to two others to the best one, if each makes
/// it 1.5 times as fast. Of the values of an option, it takes the mildest that has nine tenths of the best gain. \param
/// most_chunks as for dispatch_designs(). \param size gets the changes that are skipped.
[[nodiscard]] std::vector<Change> search_designs(const experiment::ExperimentConfig& config, ChangeJudge& judge,
                                                 ReliefSearch& reliefs, double most_chunks, SizeLimits& size);

/// The protections against faults and slow checks: retries, retransmission, pieces, backups and longer time limits.
/// One that halves the lost work, or reaches a missed target, may be slower.
[[nodiscard]] std::vector<Change> search_remedies(const experiment::ExperimentConfig& config, ChangeJudge& judge,
                                                  double most_chunks);

}  // namespace stakemine::study
