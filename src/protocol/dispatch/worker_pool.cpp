// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/worker_pool.hpp"

#include "protocol/dispatch/chunk_queues.hpp"
#include "protocol/run_parts.hpp"

#include <numeric>
#include <utility>

namespace stakemine::protocol {

WorkerPool::WorkerPool(const RunParts& parts, std::vector<MinerIndex> miners)
    : population_(parts.population), miners_(std::move(miners)), depth_(1 + parts.setup.protocol.dispatch->prefetch) {
  const Reputations* const reputations = parts.reputations_for(AppliesTo::allocation);
  workers_.reserve(miners_.size());
  for (const MinerIndex miner : miners_)
    workers_.push_back(
        {.miner = miner, .place = size(), .is_trusted = reputations == nullptr || reputations->is_trusted(miner)});
  if (parts.setup.protocol.dispatch->per_core) add_workers_of_cores(parts);
  for (Worker& worker : workers_) toggle_usable(worker);
}

void WorkerPool::add_workers_of_cores(const RunParts& parts) {
  const auto workers_of_miner = [&parts](MinerIndex miner) {
    const double cores = parts.population.groups[parts.population.group[miner]].host.cores;
    return workers_of(*parts.setup.protocol.dispatch, cores, parts.workload.shards());
  };
  usable_of_place_.resize(miners_.size());
  std::vector<WorkerIndex> latest(miners_.size());  // the last worker of each miner that needs more
  std::iota(latest.begin(), latest.end(), WorkerIndex{0});
  for (std::uint64_t core = 1; !latest.empty(); ++core) {
    std::erase_if(latest, [&](WorkerIndex index) { return workers_of_miner(workers_[index].miner) == core; });
    for (WorkerIndex& index : latest) {
      const Worker same_miner = workers_[index];
      workers_[index].next_of_miner = size();
      index = size();
      workers_.push_back(same_miner);
    }
  }
}

double WorkerPool::expected_speed(const Worker& worker) const {
  const bool is_core = !usable_of_place_.empty();
  const double declared =
      is_core ? population_.speed_flops[worker.miner] : population_.nominal_speed_flops(worker.miner);
  return declared * worker.record.success_rate();
}

void WorkerPool::toggle_usable(Worker& worker) {
  worker.is_usable = !worker.is_usable;
  const double speed = worker.is_usable ? expected_speed(worker) : -expected_speed(worker);
  const auto count = [&worker](Counts& counts) {
    for (std::uint32_t& workers : std::span{counts}.subspan(worker.record.failure_class()))
      workers = worker.is_usable ? workers + 1 : workers - 1;
  };
  const auto update = [&](Census& census) {
    count(census.workers);
    census.speed += speed;
    if (worker.record.failure_class() == 0) census.reliable_speed += speed;
  };
  update(usable_);
  if (worker.is_trusted) update(trusted_);
  if (!usable_of_place_.empty()) count(usable_of_place_[worker.place]);
}

void WorkerPool::enable(WorkerIndex index) {
  workers_[index].idle_list = 0;
  if (!workers_[index].is_usable) toggle_usable(workers_[index]);
}

void WorkerPool::disable(WorkerIndex index) {
  workers_[index].idle_list = 0;
  if (workers_[index].is_usable) toggle_usable(workers_[index]);
}

void WorkerPool::update_record(Worker& worker, void (TrackRecord::*add)()) {
  const bool is_counted = worker.is_usable;
  if (is_counted) toggle_usable(worker);
  (worker.record.*add)();
  if (is_counted) toggle_usable(worker);
}

// Workers that fail quickly ask for work most often, so they would use up a chunk's retries in turn. As in BOINC,
// retries therefore go to reliable workers, unless those are too few or too slow to do the work alone.
std::uint8_t WorkerPool::tolerated_failures(std::uint8_t used_retries) const {
  constexpr double kLeastReliableShare = 0.25;
  const Census& all = takers();
  const bool is_selective = all.workers.front() > 0 && all.reliable_speed >= kLeastReliableShare * all.speed;
  return is_selective ? static_cast<std::uint8_t>(kRepeatedFailures - used_retries) : kRepeatedFailures;
}

bool WorkerPool::others_can_work(std::span<const std::uint32_t> places, std::uint8_t most_failures) const {
  std::uint32_t others = takers().workers[most_failures];
  for (const std::uint32_t place : places) {
    const Worker& first = workers_[place];
    if (has_trusted_workers() && !first.is_trusted) continue;
    if (!usable_of_place_.empty()) {
      others -= usable_of_place_[place][most_failures];
    } else if (first.is_usable && first.record.failure_class() <= most_failures) {
      --others;
    }
  }
  return others > 0;
}

void WorkerPool::mark_idle(WorkerIndex index) {
  Worker& worker = workers_[index];
  if (!worker.is_usable || worker.open == depth_ || worker.idle_list == worker.open + 1) return;
  worker.idle_list = static_cast<std::uint8_t>(worker.open + 1);
  worker.ticket = ++last_ticket_;
  auto& lists = worker.is_trusted ? idle_ : untrusted_idle_;
  lists[worker.open][worker.record.failure_class()].push_back({index, worker.ticket});
}

void WorkerPool::clear_idle_lists() {
  idle_.assign(depth_, {});
  untrusted_idle_.assign(depth_, {});
}

}  // namespace stakemine::protocol
