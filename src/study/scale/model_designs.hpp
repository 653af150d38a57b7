// SPDX-License-Identifier: Apache-2.0
/// The designs that let unequal miners train a large model: the batch of a `timing` task in shards, and one sum from
/// each miner instead of a result for each chunk.
#pragma once

#include "study/scale/balance_designs.hpp"

namespace stakemine::study {

/// Whether the task is `timing` with `shards`.
[[nodiscard]] bool has_sharded_batch(const experiment::ExperimentConfig& config);
/// Cuts the same batch into so many times as many shards. Requires has_sharded_batch(). Empty if they would be too
/// many.
[[nodiscard]] Candidates finer_batch(const experiment::ExperimentConfig& config, std::uint64_t parts);

/// The change that turns on /protocol/accumulate; empty if it is on.
[[nodiscard]] Candidates accumulation(const experiment::ExperimentConfig& config);
[[nodiscard]] Candidates without_accumulation();
/// Adds accumulation() to a change that hands out a sharded batch in chunks, if it is faster then.
[[nodiscard]] Candidates with_sums_if_faster(const Candidates& change, const experiment::ExperimentConfig& config,
                                             ChangeJudge& judge);

/// Shards for a batch that has none, fewer shards, and `accumulate`. \param reliefs the candidates of all limits.
[[nodiscard]] std::vector<DesignOption> model_designs(const experiment::ExperimentConfig& config,
                                                      const Candidates& reliefs, ChangeJudge& judge);

}  // namespace stakemine::study
