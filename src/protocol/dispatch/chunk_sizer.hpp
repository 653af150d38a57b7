// SPDX-License-Identifier: Apache-2.0
/// Chooses the size of each chunk. The size is fixed, or the Scheduler chooses it within two limits: a checked piece
/// must suit the smallest checker, and a miner that has lost a chunk gets smaller ones until its results arrive again.
///
/// A *worker* is a miner, or one of its cores. If it is *parked*, it stays idle, and leaves the work to larger miners.
/// It *joins in* if they deliver nothing for too long.
#pragma once

#include "protocol/dispatch/work_queue.hpp"
#include "protocol/dispatch/worker_pool.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <queue>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Each round has its own ChunkSizer.
class ChunkSizer {
 public:
  /// The arguments must outlive this.
  ChunkSizer(RunParts& parts, const WorkerPool& workers);

  /// \param scheduler null if the chunks of this request have a fixed size, or that of their originals.
  void begin_request(Scheduler* scheduler, VirtualTime now);
  /// Returns the maximum size of a responsive worker's next chunk. A size of 0 parks the worker until unpark()
  /// returns it.
  /// \param under_way the number of chunks and probes for which the round waits.
  [[nodiscard]] std::uint64_t size_for(WorkerIndex index, WorkQueue& queue, std::uint64_t under_way, VirtualTime now);
  void prefetch(WorkerIndex index) const {
    if (scheduler_ != nullptr) scheduler_->prefetch(workers_[index].miner);
  }

  /// These two tell the scheduler which workers can take chunks. A worker that has left cannot.
  void note_responsive(WorkerIndex index, VirtualTime now);
  void note_unresponsive(WorkerIndex index);

  /// Halves the miner's limit after it has lost a chunk of this size. Returns false if no chunk can be smaller.
  [[nodiscard]] bool halve(WorkerIndex index, std::uint64_t shards);
  /// Raises the miner's limit after a result. \param took is the time from sending the chunk to that result.
  void grow(WorkerIndex index, std::uint64_t shards, Duration took);

  /// Lets a parked worker wait for its time to join in. Returns false if it should not join in.
  [[nodiscard]] bool await_join(WorkerIndex index);
  /// Returns when the next worker should join in, unless another result arrives first; kNever if none waits. Each
  /// result delays all of them equally, so one timer serves them all.
  [[nodiscard]] VirtualTime next_join() const;
  /// Ends the wait of a worker whose time has come, if there is one.
  [[nodiscard]] std::optional<WorkerIndex> take_joining(VirtualTime now);
  /// From now on, the worker's usual chunk has at least one shard for each core. A user's policy may still give it
  /// none.
  void let_join(WorkerIndex index) { has_joined_[index] = true; }
  void note_result(WorkerIndex index, VirtualTime now) {
    if (!has_joined_[index]) last_result_ = now;
  }
  [[nodiscard]] bool has_parked_workers() const { return !parked_.empty(); }
  /// Returns the parked workers if the others cannot do the waiting shards as planned, and otherwise none. Asking the
  /// scheduler about them after each event would take quadratic time.
  [[nodiscard]] std::vector<WorkerIndex> unpark(std::uint64_t under_way);
  /// Ends the run with an error, because a user's policy has given these shards to nobody.
  [[noreturn]] void refuse_unsent(std::uint64_t shards) const;

 private:
  /// Pairs the time that a worker waits after the last result with the index of that worker.
  using JoinWait = std::pair<Duration, WorkerIndex>;

  /// The number of cores that compute one chunk of the worker.
  [[nodiscard]] std::uint64_t cores_of(WorkerIndex index) const;
  /// Returns the limit for all chunks of the round, which lets a checker repeat each of them.
  [[nodiscard]] std::uint64_t largest_chunk() const;

  RunParts& parts_;
  const WorkerPool& workers_;
  const DispatchConfig& rules_;
  std::uint64_t largest_chunk_;
  std::vector<double> limits_;  // [places] the largest chunk of each miner, in shards; empty until a chunk is lost
  Scheduler* scheduler_ = nullptr;
  std::vector<bool> is_counted_;     // [workers] whether the scheduler counts it as present
  std::vector<WorkerIndex> parked_;  // Some of them may have got work since.
  std::vector<bool> has_joined_;     // [workers] see let_join()
  std::vector<bool> waits_to_join_;  // [workers]
  // The shortest wait is on top. Some of the workers may have got work since.
  std::priority_queue<JoinWait, std::vector<JoinWait>, std::greater<>> join_waits_;
  VirtualTime last_result_{};  // of the workers that did not have to join in
};

}  // namespace stakemine::protocol
