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
  while (order_.size() < runs_.size()) order_.push_back(order_.size());
  const auto waiting = std::span{order_}.subspan(taken_);
  const auto turn = [this](std::size_t run) { return std::pair{runs_[run].priority, least_threads(run, 0) > 1}; };
  if (!std::ranges::is_sorted(waiting, {}, turn)) std::ranges::stable_sort(waiting, {}, turn);
  open_runs_ = waiting.size();
  for (const RankUse& use : rank_use_) open_runs_ += use.runs;
}

unsigned RunQueue::least_threads(std::size_t run, std::size_t rank) const {
  const RunNeeds& needs = runs_[run];
  const RankResources& own = ranks_[rank];
  if (needs.isolation != RunNeeds::Isolation::none || needs.memory_bytes >= own.memory_bytes) return own.threads;
  return std::max(1U, static_cast<unsigned>(std::ceil(needs.memory_bytes / own.memory_bytes * own.threads)));
}

double RunQueue::share_of_machine(std::size_t run, std::size_t rank) const {
  constexpr double kMoreThanAll = 2;
  const RunNeeds& needs = runs_[run];
  const double bytes = ranks_[rank].machine_bytes;
  if (needs.isolation == RunNeeds::Isolation::machine || needs.memory_bytes >= bytes) return kMoreThanAll;
  return needs.memory_bytes / bytes;
}

std::optional<RunGrant> RunQueue::take(std::size_t rank) {
  if (!has_waiting_runs()) return std::nullopt;
  const std::size_t run = order_[taken_], runs_of_rank = (open_runs_ + ranks_.size() - 1) / ranks_.size();
  const unsigned available = ranks_[rank].threads, least = least_threads(run, rank);
  RankUse& use = rank_use_[rank];
  const unsigned idle = available - std::min(available, use.threads);
  const unsigned threads = std::max(least, std::min(idle, static_cast<unsigned>(available / runs_of_rank)));
  const bool may_wait_there =
      rank != 0 && threads == 1 && use.threads == use.runs && runs_.size() - taken_ >= 2 * all_threads_;
  if (use.threads + threads > (may_wait_there ? 2 * available : available)) return std::nullopt;
  MachineUse& machine = machine_use_[ranks_[rank].machine];
  if (machine.runs > 0 && machine.memory_share + share_of_machine(run, rank) > 1) return std::nullopt;

  ++taken_;
  ++use.runs;
  use.threads += threads;
  ++machine.runs;
  machine.memory_share += share_of_machine(run, rank);
  return RunGrant{.index = run, .threads = threads, .is_alone = least == available};
}

void RunQueue::end(std::size_t rank, const RunGrant& grant) {
  --rank_use_[rank].runs;
  rank_use_[rank].threads -= grant.threads;
  MachineUse& machine = machine_use_[ranks_[rank].machine];
  --machine.runs;
  machine.memory_share -= share_of_machine(grant.index, rank);
}

}  // namespace stakemine::study
