// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/worker_pool.hpp"

#include "protocol/dispatch/chunk_queues.hpp"
#include "protocol/run_parts.hpp"

#include <numeric>
#include <utility>

namespace stakemine::protocol {

WorkerPool::WorkerPool(const RunParts& parts, std::vector<MinerIndex> miners)
    : miners_(std::move(miners)), depth_(1 + parts.setup.protocol.dispatch->prefetch) {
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

void WorkerPool::toggle_usable(Worker& worker) {
  worker.is_usable = !worker.is_usable;
  const auto count = [&worker](auto& workers) { worker.is_usable ? ++workers : --workers; };
  count(usable_);
  if (worker.is_trusted) count(trusted_);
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

bool WorkerPool::others_can_work(std::span<const std::uint32_t> places) const {
  std::size_t others = trusted_ > 0 ? trusted_ : usable_;
  for (const std::uint32_t place : places) {
    const Worker& first = workers_[place];
    if (trusted_ > 0 && !first.is_trusted) continue;
    others -= usable_of_place_.empty() ? static_cast<std::uint32_t>(first.is_usable) : usable_of_place_[place];
  }
  return others > 0;
}

void WorkerPool::mark_idle(WorkerIndex index) {
  Worker& worker = workers_[index];
  if (!worker.is_usable || worker.open == depth_ || worker.idle_list == worker.open + 1) return;
  worker.idle_list = static_cast<std::uint8_t>(worker.open + 1);
  (worker.is_trusted ? idle_ : untrusted_idle_)[worker.open].push_back({index, ++worker.ticket});
}

void WorkerPool::clear_idle_lists() {
  idle_.assign(depth_, {});
  untrusted_idle_.assign(depth_, {});
}

}  // namespace stakemine::protocol
