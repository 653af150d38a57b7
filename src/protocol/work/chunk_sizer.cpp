// SPDX-License-Identifier: Apache-2.0
#include "protocol/work/chunk_sizer.hpp"

#include "protocol/work/shard_lengths.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include <fmt/core.h>

namespace stakemine::protocol {

ChunkSizer::ChunkSizer(RunParts& parts, const WorkerPool& workers)
    : parts_(parts), workers_(workers), rules_(*parts.setup.protocol.dispatch), largest_chunk_(largest_chunk()) {}

void ChunkSizer::begin_request(Scheduler* scheduler) {
  scheduler_ = scheduler;
  parked_.clear();
  if (scheduler == nullptr) return;
  is_counted_.assign(workers_.size(), false);
  scheduler->begin_chunks(workers_.miners());
}

std::uint64_t ChunkSizer::cores_of(WorkerIndex index) const {
  const Population& population = parts_.population;
  if (rules_.per_core || population.has_plain_hosts) return 1;
  return static_cast<std::uint64_t>(population.groups[population.group[workers_[index].miner]].host.cores);
}

// The limit is rounded up to a multiple of the smallest number of cores, which only fills cores that would be idle.
std::uint64_t ChunkSizer::largest_chunk() const {
  std::uint64_t cores = UINT32_MAX;
  for (WorkerIndex index = 0; index < workers_.size(); ++index) cores = std::min(cores, cores_of(index));
  return (fit_to_checkers(parts_.extra_work.largest_piece_among(workers_.miners())) + cores - 1) / cores * cores;
}

// Without heartbeats, a copy must end within the deadline. It should also end before its checker's next crash. Like
// the miners' declared speeds, their mean uptimes are taken as known.
double ChunkSizer::longest_copy_s() const {
  constexpr double kShareOfDeadline = 0.8, kShareOfUptime = 0.25, kEndless = std::numeric_limits<double>::infinity();
  const double by_deadline_s =
      rules_.heartbeat ? kEndless : kShareOfDeadline * parts_.setup.protocol.deadline_s.value_or(kEndless);
  if (parts_.setup.availability == nullptr) return by_deadline_s;
  std::vector<std::pair<double, double>> rates;
  for (const MinerIndex miner : workers_.miners())
    rates.emplace_back(parts_.setup.availability->failure_rate(miner),
                       static_cast<double>(parts_.payroll.effective_stakes()[miner]));
  const double rate = median_by_weight(std::move(rates));
  return rate > 0 ? std::min(by_deadline_s, kShareOfUptime / rate) : by_deadline_s;
}

// A copy cannot be halved, so its original must be short enough for the smallest checker. At the mean speed per stake,
// that checker needs the ideal round divided by `factor` for the largest piece.
std::uint64_t ChunkSizer::fit_to_checkers(std::uint64_t piece) const {
  const std::uint64_t shards = parts_.workload.shards();
  if (piece >= shards) return piece;
  const double time_s = longest_copy_s();
  if (std::isinf(time_s)) return piece;
  double all_per_s = 0;
  for (WorkerIndex index = 0; index < workers_.size(); ++index) all_per_s += shards_per_s(index);
  if (std::isinf(all_per_s)) return piece;
  const double piece_s = static_cast<double>(shards) / all_per_s / rules_.factor.value_or(GuidedChunks::kDefaultFactor);
  const auto most = static_cast<double>(piece);
  return static_cast<std::uint64_t>(std::min(most, std::max({1.0, most * time_s / piece_s, least_piece(time_s)})));
}

// With smaller pieces, the largest miner would spend most of its time on messages. Doing without the slowest checkers
// is then the smaller loss, provided that half of the other stake can still check a piece within this time.
double ChunkSizer::least_piece(double time_s) const {
  const auto stake_of = [this](WorkerIndex index) { return parts_.payroll.effective_stakes()[workers_[index].miner]; };
  WorkerIndex largest = 0;
  for (WorkerIndex index = 0; index < workers_.size(); ++index)
    if (stake_of(index) > stake_of(largest)) largest = index;
  std::vector<std::pair<double, double>> others;  // the shards that a miner can check in time, and its stake
  for (WorkerIndex index = 0; index < workers_.miners().size(); ++index)
    if (index != largest)
      others.emplace_back((time_s - messages_s(index)) * shards_per_s(index), static_cast<double>(stake_of(index)));
  if (others.empty()) return 0;
  return std::min(messages_s(largest) * shards_per_s(largest), median_by_weight(std::move(others)));
}

double ChunkSizer::shards_per_s(WorkerIndex index) const {
  const MinerIndex miner = workers_[index].miner;
  const Computing shard{.miner = miner, .flops = flops_at_mean_length(parts_.workload, miner, {0, 1}), .shards = 1};
  if (shard.flops == 0) return std::numeric_limits<double>::infinity();
  return static_cast<double>(cores_of(index)) / parts_.population.usual_compute_s(shard);
}

double ChunkSizer::messages_s(WorkerIndex index) const {
  const MinerIndex miner = workers_[index].miner;
  const std::uint64_t bytes =
      parts_.exchange.held() != nullptr ? kReceiptBytes : parts_.workload.update_message_bytes();
  return 2 * parts_.population.latency_s[miner] +
         parts_.population.transmission_s(miner, {0, static_cast<double>(bytes)});
}

std::uint64_t ChunkSizer::size_for(WorkerIndex index, WorkQueue& queue, std::uint64_t under_way, VirtualTime now) {
  const Worker& worker = workers_[index];
  const std::uint64_t cores = cores_of(index), fixed = rules_.chunk * cores;
  const std::uint64_t waiting = scheduler_ != nullptr ? queue.shards_to_cut(worker.place) : 0;
  if (waiting == 0) return fixed;
  note_responsive(index, now);  // An idle worker may have left and returned unnoticed.
  const std::uint64_t shards = scheduler_->chunk(
      {.miner = worker.miner, .cores = cores, .waiting = waiting, .under_way = under_way, .usual = fixed},
      parts_.book.records(), now);
  if (shards == 0) parked_.push_back(index);
  return std::min(shards, limits_.empty() ? largest_chunk_ : static_cast<std::uint64_t>(limits_[worker.place]));
}

void ChunkSizer::note_responsive(WorkerIndex index, VirtualTime now) {
  if (scheduler_ == nullptr) return;
  if (parts_.presence.has_left(workers_[index].miner, now)) return note_unresponsive(index);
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
  limits_.resize(workers_.miners().size(), static_cast<double>(largest_chunk_));
  const std::uint64_t half = std::max(cores_of(index), shards / 2);
  double& limit = limits_[workers_[index].place];
  limit = std::min(limit, static_cast<double>(half));
  return true;
}

// Six results undo one halving, so a miner that keeps failing loses about one chunk in seven. Without heartbeats,
// chunks stop growing well before they would miss the deadline again.
void ChunkSizer::grow(WorkerIndex index, std::uint64_t shards, Duration took) {
  constexpr double kGrowth = 0.125;
  if (limits_.empty()) return;
  if (const auto deadline = parts_.setup.protocol.deadline(); deadline && !rules_.heartbeat && took >= *deadline / 2)
    return;
  double& limit = limits_[workers_[index].place];
  limit = std::min(limit + kGrowth * static_cast<double>(shards), static_cast<double>(largest_chunk_));
}

std::vector<WorkerIndex> ChunkSizer::unpark(std::uint64_t under_way) {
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
