// SPDX-License-Identifier: Apache-2.0
/// Gives each shard its work and its size. They depend only on the seed and on the number of the shard.
#pragma once

#include "stakemine/config/quantity.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/tasks/task.hpp"

#include "protocol/dispatch/shard_lengths.hpp"

#include <cstdint>
#include <span>

namespace stakemine::tasks {

inline constexpr std::uint64_t kMostUnequalShards = 1'000'000'000;
/// Draws are limited to these values, as numbers in a config are.
inline constexpr double kMostShardWork_flop = 1e30, kMostShardSize_bytes = 1e15;

struct LengthRules {
  config::Quantity work;
  config::Quantity size_bytes;
  double flop_per_work = 1;               ///< the reference speed if the work is a time
  std::span<const std::uint32_t> rows{};  ///< of each shard in a list of lengths; empty: as the list has them
};

/// \param shards ≥ 1. With a distribution, at most kMostUnequalShards, and no more than a list has values.
/// \throws Interrupted
[[nodiscard]] protocol::ShardLengths draw_lengths(const LengthRules& rules, std::uint64_t shards, std::uint64_t seed,
                                                  const BlockRunner& runner = {});

/// The number of shards in a round of the task "synthetic".
[[nodiscard]] std::uint64_t shards_of(const SyntheticTask::Options& options, std::uint64_t miners);
[[nodiscard]] LengthRules length_rules_of(const SyntheticTask::Options& options);

}  // namespace stakemine::tasks
