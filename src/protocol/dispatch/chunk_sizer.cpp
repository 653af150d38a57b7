// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/chunk_sizer.hpp"

#include "protocol/dispatch/piece_size.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::protocol {

ChunkSizer::ChunkSizer(RunParts& parts, const WorkerPool& workers)
    : parts_(parts), workers_(workers), rules_(*parts.setup.protocol.dispatch), largest_chunk_(largest_chunk()) {}

void ChunkSizer::begin_request(Scheduler* scheduler, VirtualTime now) {
  scheduler_ = scheduler;
  parked_.clear();
  has_joined_.assign(workers_.size(), false);
  waits_to_join_.assign(workers_.size(), false);
  join_waits_ = {};
  last_result_ = now;
  if (scheduler == nullptr) return;
  is_counted_.assign(workers_.size(), false);
  scheduler->begin_chunks(workers_.miners());
}

std::uint64_t ChunkSizer::cores_of(WorkerIndex index) const {
  return cores_of_worker(parts_, workers_[index]);
}

std::uint64_t ChunkSizer::largest_chunk() const {
  std::uint64_t min_cores = UINT32_MAX;
  for (WorkerIndex index = 0; index < workers_.size(); ++index) min_cores = std::min(min_cores, cores_of(index));
  const std::uint64_t checkable_shards = largest_dispatched_piece(parts_, workers_);
  // Round up to a multiple of the smallest number of cores. That only fills cores that would be idle.
  const std::uint64_t shards_of_core = (checkable_shards + min_cores - 1) / min_cores;
  return shards_of_core * min_cores;
}

std::uint64_t ChunkSizer::size_for(WorkerIndex index, WorkQueue& queue, std::uint64_t under_way, VirtualTime now) {
  const Worker& worker = workers_[index];
  const std::uint64_t cores = cores_of(index);
  const std::uint64_t fixed_size = rules_.chunk * cores;
  if (scheduler_ == nullptr) return fixed_size;
  waits_to_join_[index] = false;
  const std::uint64_t waiting = queue.shards_to_cut(worker.place);
  // If no shards wait to be cut, the worker gets a whole copy of another chunk. The queue then ignores the size.
  if (waiting == 0) return fixed_size;

  note_responsive(index, now);  // An idle worker may have left and returned unnoticed.
  const stake::FreeMiner free{
      .miner = worker.miner, .cores = cores, .waiting = waiting, .under_way = under_way, .usual = fixed_size};
  // A worker that has joined in gets at least one shard for each core, unless a user's policy decides otherwise.
  const std::uint64_t min_shards = has_joined_[index] ? std::min(cores, waiting) : 0;
  const std::uint64_t shards = scheduler_->chunk(free, min_shards, parts_.book.records(), now);
  if (shards == 0) parked_.push_back(index);
  const std::uint64_t limit = limits_.empty() ? largest_chunk_ : static_cast<std::uint64_t>(limits_[worker.place]);
  return std::min(shards, limit);
}

// A parked worker joins in when the others have delivered nothing for as long as its own smallest chunk would take.
bool ChunkSizer::await_join(WorkerIndex index) {
  const Worker& worker = workers_[index];
  // Only an idle worker joins in, and only once. Without heartbeats it need not, as the deadline stops slow miners.
  if (!parts_.setup.protocol.has_heartbeats() || worker.open > 0 || has_joined_[index]) return false;
  // Estimate the round trip of a chunk with one shard for each core.
  const Population& population = parts_.population;
  const ShardRange shards{0, std::min(cores_of(index), parts_.workload.shards())};
  const Population::LinkBytes bytes{static_cast<double>(parts_.workload.assignment_bytes(shards)),
                                    static_cast<double>(parts_.workload.update_message_bytes())};
  const double trip_s = parts_.usual_compute_s(worker.miner, shards) + 2 * population.latency_s[worker.miner] +
                        population.transmission_s(worker.miner, bytes);
  const Duration wait = duration_from_seconds(trip_s);
  if (later(last_result_, wait) == kNever) return false;
  waits_to_join_[index] = true;
  join_waits_.emplace(wait, index);
  return true;
}

VirtualTime ChunkSizer::next_join() const {
  if (join_waits_.empty()) return kNever;
  return later(last_result_, join_waits_.top().first);
}

std::optional<WorkerIndex> ChunkSizer::take_joining(VirtualTime now) {
  while (next_join() <= now) {
    const WorkerIndex index = join_waits_.top().second;
    join_waits_.pop();
    if (!waits_to_join_[index]) continue;
    waits_to_join_[index] = false;
    return index;
  }
  return std::nullopt;
}

void ChunkSizer::note_responsive(WorkerIndex index, VirtualTime now) {
  if (scheduler_ == nullptr) return;
  if (parts_.presence.has_left(workers_[index].miner, now)) {
    note_unresponsive(index);
    return;
  }
  if (is_counted_[index]) return;
  is_counted_[index] = true;
  scheduler_->count_worker(workers_[index].miner, 1);
}

void ChunkSizer::note_unresponsive(WorkerIndex index) {
  if (scheduler_ == nullptr || !is_counted_[index]) return;
  is_counted_[index] = false;
  scheduler_->count_worker(workers_[index].miner, -1);
}

bool ChunkSizer::halve(WorkerIndex index, std::uint64_t shards) {
  if (scheduler_ == nullptr || shards <= cores_of(index)) return false;
  limits_.resize(workers_.miners().size(), static_cast<double>(largest_chunk_));  // The first loss creates the limits.
  const std::uint64_t half = std::max(cores_of(index), shards / 2);
  double& limit = limits_[workers_[index].place];
  limit = std::min(limit, static_cast<double>(half));
  return true;
}

void ChunkSizer::grow(WorkerIndex index, std::uint64_t shards, Duration took) {
  // Each result adds this share of its size to the limit. Six results then undo one halving, so a miner that keeps
  // failing loses about one chunk in seven.
  constexpr double kGrowth = 0.125;
  if (limits_.empty()) return;  // No chunk has been lost.
  // Without heartbeats, stop growing well before a chunk would miss the deadline again.
  const auto deadline = parts_.setup.protocol.deadline();
  const bool is_near_deadline = deadline && !rules_.heartbeat && took >= *deadline / 2;
  if (is_near_deadline) return;
  double& limit = limits_[workers_[index].place];
  const double grown = limit + kGrowth * static_cast<double>(shards);
  limit = std::min(grown, static_cast<double>(largest_chunk_));
}

std::vector<WorkerIndex> ChunkSizer::unpark(std::uint64_t under_way) {
  // Keep them parked while others work, unless much of the miners' weight has become absent.
  if (under_way > 0 && !scheduler_->has_lost_much_weight()) return {};
  std::ranges::sort(parked_);
  return std::exchange(parked_, {});
}

void ChunkSizer::refuse_unsent(std::uint64_t shards) const {
  scheduler_->fail(fmt::format(
      "gave each free miner a chunk of 0, although {} shards wait and no chunk is under way; expected at least 1",
      shards));
}

}  // namespace stakemine::protocol
