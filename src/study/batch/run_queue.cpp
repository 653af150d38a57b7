// SPDX-License-Identifier: Apache-2.0
#include "study/batch/run_queue.hpp"

#include <algorithm>
#include <cmath>
#include <span>
#include <utility>

namespace stakemine::study {

RunQueue::RunQueue(const std::vector<RunNeeds>& runs, std::vector<RankResources> ranks)
    : ranks_(std::move(ranks)), rank_use_(ranks_.size()) {
  for (const RankResources& rank : ranks_) all_threads_ += rank.threads;
  add(runs);
}

void RunQueue::add(const std::vector<RunNeeds>& runs) {
  if (runs.empty()) return;
  runs_.insert(runs_.end(), runs.begin(), runs.end());
  for (std::size_t run = order_.size(); run < runs_.size(); ++run) order_.push_back(run);

  // Sort the waiting runs by priority. Among equals, those that need several threads on rank 0 come last.
  const auto waiting = std::span{order_}.subspan(taken_);
  const auto sort_key = [this](std::size_t run) {
    const bool needs_several_threads = min_threads(run, 0) > 1;
    return std::pair{runs_[run].priority, needs_several_threads};
  };
  if (!std::ranges::is_sorted(waiting, {}, sort_key)) std::ranges::stable_sort(waiting, {}, sort_key);

  open_runs_ = waiting.size();
  for (const RankUse& use : rank_use_) open_runs_ += use.runs;
}

unsigned RunQueue::min_threads(std::size_t run, std::size_t rank) const {
  const RunNeeds& needs = runs_[run];
  const RankResources& resources = ranks_[rank];
  const bool is_isolated = needs.isolation != RunNeeds::Isolation::none;
  if (is_isolated || needs.memory_bytes >= resources.memory_bytes) return resources.threads;
  const double memory_share = needs.memory_bytes / resources.memory_bytes;
  const auto threads = static_cast<unsigned>(std::ceil(memory_share * resources.threads));
  return std::max(1U, threads);
}

double RunQueue::share_of_machine(std::size_t run, std::size_t rank) const {
  constexpr double kMoreThanAll = 2;
  const RunNeeds& needs = runs_[run];
  const double machine_bytes = ranks_[rank].machine_bytes;
  const bool must_be_alone = needs.isolation == RunNeeds::Isolation::machine || needs.memory_bytes >= machine_bytes;
  if (must_be_alone) return kMoreThanAll;
  return needs.memory_bytes / machine_bytes;
}

unsigned RunQueue::fair_threads(std::size_t rank) const {
  const unsigned available = ranks_[rank].threads;
  const unsigned idle = available - std::min(available, rank_use_[rank].threads);
  const std::size_t runs_per_rank = (open_runs_ + ranks_.size() - 1) / ranks_.size();  // rounded up
  const auto equal_share = static_cast<unsigned>(available / runs_per_rank);
  return std::min(idle, equal_share);
}

bool RunQueue::has_threads_for(std::size_t rank, unsigned threads) const {
  const unsigned available = ranks_[rank].threads;
  const RankUse& use = rank_use_[rank];
  // Double the capacity of a rank other than the first. A second run then waits there for each thread, so that no
  // thread idles until the next grant arrives.
  const bool are_all_single_threaded = threads == 1 && use.threads == use.runs;
  const bool are_many_left = runs_.size() - taken_ >= 2 * all_threads_;
  const bool may_hold_waiting_runs = rank != 0 && are_all_single_threaded && are_many_left;
  const unsigned capacity = may_hold_waiting_runs ? 2 * available : available;
  return use.threads + threads <= capacity;
}

std::optional<RunGrant> RunQueue::take(std::size_t rank) {
  if (!has_waiting_runs()) return std::nullopt;
  const std::size_t run = order_[taken_];
  const unsigned needed_threads = min_threads(run, rank);
  const unsigned threads = std::max(needed_threads, fair_threads(rank));
  if (!has_threads_for(rank, threads)) return std::nullopt;

  MachineUse& machine = machine_use_[ranks_[rank].machine];
  const double memory_share = share_of_machine(run, rank);
  const bool exceeds_memory = machine.memory_share + memory_share > 1;
  if (exceeds_memory && machine.runs > 0) return std::nullopt;  // An idle machine takes even a run that is too large.

  RankUse& use = rank_use_[rank];
  ++taken_;
  ++use.runs;
  use.threads += threads;
  ++machine.runs;
  machine.memory_share += memory_share;
  const bool is_alone = needed_threads == ranks_[rank].threads;
  return RunGrant{.index = run, .threads = threads, .is_alone = is_alone};
}

void RunQueue::end(std::size_t rank, const RunGrant& grant) {
  --rank_use_[rank].runs;
  rank_use_[rank].threads -= grant.threads;
  MachineUse& machine = machine_use_[ranks_[rank].machine];
  --machine.runs;
  machine.memory_share -= share_of_machine(grant.index, rank);
}

}  // namespace stakemine::study
