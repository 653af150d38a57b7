// SPDX-License-Identifier: Apache-2.0
/// Begins and ends a run whose miners compute a user's own work. For other tasks, these functions do nothing.
#pragma once

#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "tasks/own/merging_workload.hpp"

namespace stakemine::experiment {

inline void prepare_own_work(const ExperimentConfig& config, const protocol::Workload& workload) {
  const auto* const own_work = dynamic_cast<const tasks::MergingWorkload*>(&workload);
  if (own_work != nullptr && config.runtime.clock == Clock::wall && config.runtime.delay_scale > 0)
    own_work->estimate_result_size();
}

/// Why the user's code has ended the run; empty if it has not. The engine takes that for an interruption.
[[nodiscard]] inline std::string fault_of_work(const protocol::Workload& workload) {
  const auto* const own_work = dynamic_cast<const tasks::MergingWorkload*>(&workload);
  return own_work != nullptr ? own_work->fault() : std::string{};
}

inline void note_fault_of_work(const protocol::Workload& workload, NetworkRun& run) {
  if (fault_of_work(workload).empty()) return;
  run.failure = fault_of_work(workload);
  run.report.ending = engine::Ending::stopped;
}

inline void finish_own_work(protocol::Workload& workload, NetworkRun& run) {
  auto* const own_work = dynamic_cast<tasks::MergingWorkload*>(&workload);
  if (own_work == nullptr) return;
  tasks::MergingWorkload::Outcome outcome = own_work->finish();
  run.own_work = outcome.report;
  run.work = std::move(outcome.code);
  run.results_table = own_work->results();
  // The overhead of each call takes time, but it is no useful work.
  run.work_flops = outcome.useful_flop.value_or(run.work_flops);
  run.useful_flop = outcome.useful_flop.value_or(run.useful_flop);
  Warnings warnings;
  for (std::string& text : outcome.warnings) add_warning(warnings, "own_code", std::move(text));
  if (outcome.has_waited_for_cores && run.outcomes[protocol::WorkOutcome::late] > 0)
    add_warning(
        warnings, "shared_cores",
        "miners missed a time limit while they shared this machine's cores, or Python's interpreter, which those of a "
        "real network do not; use fewer miners, or the virtual clock");
  run.warnings.insert(run.warnings.begin(), warnings.begin(), warnings.end());
}

inline void report_own_work(const ExperimentConfig& config, const NetworkRun& run, RunResult& result) {
  if (!run.own_work) return;
  result.work = run.work;
  result.summary.own_work = run.own_work;
  result.summary.aggregation = "your merge, in the order of the shards";
  if (config.exchange.is_tree())
    result.summary.not_modelled.emplace_back("results that grow in a tree (an aggregator sends one of mean size)");
  if (config.exchange.is_tree() && run.own_work->has_costs)
    result.summary.not_modelled.emplace_back("the time in which the aggregators of a tree merge results");
}

}  // namespace stakemine::experiment
