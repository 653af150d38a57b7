// SPDX-License-Identifier: Apache-2.0
// Law 2: nothing exceeds its capacity, and interrupted work counts as far as it went.
#include "stress/checker/checked_run.hpp"

#include <set>

namespace stakemine::stress::checker {
namespace {

// The parts of a global batch add up to all of it, whoever is absent.
double parts_of_work(const CheckedRun& run, const Assignment& work) {
  if (!run.costs.is_global_batch()) return 1;
  if (!run.is_asynchronous) return static_cast<double>(run.rounds[work.round - 1].shards);
  const auto& refused = run.population.refused;
  return static_cast<double>(run.population.size() -
                             std::ranges::count_if(refused, [](auto flag) { return flag != 0; }));
}

std::optional<double> needed_time_s(const CheckedRun& run, const Assignment& work) {
  const std::optional<double> flops = run.core_flops(work);
  if (!flops || !run.costs.knows_work() || run.population.work_share(work.miner) != 1) return std::nullopt;
  return run.costs.flop_of_busiest_core(work.ranges, run.cores_of_assignment(work.miner)) / *flops /
         parts_of_work(run, work);
}

/// What the assignments so far say about a miner's machine.
struct MachineUse {
  std::multiset<double> free_s;    ///< when each of its workers last stopped computing
  double least_s = 0, most_s = 0;  ///< bounds of its computing time
};

void check_computing(const CheckedRun& run, const Assignment& work, MachineUse& use, const LawCheck& law) {
  const MinerOutages& outages = run.outages[work.miner];
  const bool is_done = work.done_s != kNoTime;
  const double stop_s = is_done ? work.done_s : std::min(work.ended_s, outages.failed.first_s(work.began_s));
  const double workers = run.workers_of(work.miner);
  const bool all_have_worked = static_cast<double>(use.free_s.size()) >= workers;
  const double free_s = all_have_worked ? use.free_s.extract(use.free_s.begin()).value() : 0;
  law.expect(not_after(free_s, work.began_s), "a miner computes one assignment at a time", work, free_s);
  use.free_s.insert(stop_s);
  if (!run.is_simulated) return;

  const double busy_s = stop_s - work.began_s - outages.paused.length_s(work.began_s, stop_s);
  const double slack = slack_s(stop_s);
  // The history does not show when a miner waits between two steps, computes masks, or is stopped by its aggregator.
  const bool is_exact = run.config.exchange.overlap.steps == 0 && !run.is_secure && (is_done || !run.is_tree);
  const std::optional<double> needed_s = needed_time_s(run, work);
  if (needed_s && is_done)
    law.expect(busy_s >= *needed_s - slack, "a core computes one shard at a time, at its speed", work, *needed_s);
  if (needed_s && is_exact)
    law.expect(busy_s <= *needed_s + slack, "a miner is done when its work is", work, *needed_s);
  const double certain_s = is_done ? needed_s.value_or(0) : 0;
  use.least_s += (is_exact ? busy_s : certain_s) / workers - slack;
  use.most_s += busy_s / workers + slack;
}

}  // namespace

void check_capacity(const CheckedRun& run, const LawCheck& law) {
  std::vector<MachineUse> uses(run.population.size());
  std::vector<const Assignment*> begun;
  for (const Assignment& work : run.assignments)
    if (work.began_s != kNoTime && !run.outages.empty()) begun.push_back(&work);
  std::ranges::stable_sort(begun, {}, [](const Assignment* work) { return std::pair{work->began_s, work->done_s}; });
  for (const Assignment* work : begun) check_computing(run, *work, uses[work->miner], law);
  if (!run.is_simulated) return;
  for (std::uint32_t miner = 0; miner < uses.size(); ++miner) {
    const double compute_s = run.tables.miners[miner].compute_s;
    law.expect_between(compute_s, 0, run.end_s() + slack_s(0) * static_cast<double>(run.rounds.size()),
                       "a miner computes no longer than the run takes", {.miner = miner});
    if (run.outages.empty()) continue;
    law.expect_between(compute_s, uses[miner].least_s, uses[miner].most_s, "compute_s is the computing in the history",
                       {.miner = miner});
  }
}

}  // namespace stakemine::stress::checker
