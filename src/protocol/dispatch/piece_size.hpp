// SPDX-License-Identifier: Apache-2.0
/// Limits the size of a checked chunk, because another miner must be able to repeat it as a whole.
/// That miner is a *checker*, and its repetition is a *copy*. Here, the *piece* is the maximum number of shards in a
/// checked chunk. It is unrelated to the piece that a backup repeats.
#pragma once

#include "protocol/dispatch/worker_pool.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>

namespace stakemine::protocol {

/// The number of cores that compute one chunk of the worker.
[[nodiscard]] inline std::uint64_t cores_of_worker(const RunParts& parts, const Worker& worker) {
  const Population& population = parts.population;
  if (population.has_plain_hosts || parts.setup.protocol.dispatch->is_per_core()) return 1;
  return static_cast<std::uint64_t>(population.groups[population.group[worker.miner]].host.cores);
}

/// Returns the piece for a round with chunks. It starts from the piece that the stakes allow, which follows from the
/// smallest checker's share, and adapts it to the deadline, the uptimes and the cost of messages. O(n log n).
[[nodiscard]] std::uint64_t largest_dispatched_piece(RunParts& parts, const WorkerPool& workers);

}  // namespace stakemine::protocol
