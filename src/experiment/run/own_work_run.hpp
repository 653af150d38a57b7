// SPDX-License-Identifier: Apache-2.0
/// Ends a run whose miners compute a user's own work. For other tasks, these functions do nothing.
#pragma once

#include "experiment/run/network_run.hpp"
#include "tasks/own/merging_workload.hpp"

namespace stakemine::experiment {

/// Why the user's code has ended the run; empty if it has not. The engine takes that for an interruption.
[[nodiscard]] inline std::string fault_of_work(const protocol::Workload& workload) {
  const auto* const own = dynamic_cast<const tasks::MergingWorkload*>(&workload);
  return own != nullptr ? own->fault() : std::string{};
}

inline void note_fault_of_work(const protocol::Workload& workload, NetworkRun& run) {
  if (fault_of_work(workload).empty()) return;
  run.failure = fault_of_work(workload);
  run.report.ending = engine::Ending::stopped;
}

inline void finish_own_work(protocol::Workload& workload, NetworkRun& run) {
  auto* const own = dynamic_cast<tasks::MergingWorkload*>(&workload);
  if (own == nullptr) return;
  tasks::MergingWorkload::Outcome outcome = own->finish();
  run.own_work = outcome.report;
  run.work = std::move(outcome.code);
  if (!outcome.warning.empty()) run.warnings.insert(run.warnings.begin(), std::move(outcome.warning));
}

inline void report_own_work(const ExperimentConfig& config, const NetworkRun& run, RunResult& result) {
  if (!run.own_work) return;
  result.work = run.work;
  result.summary.own_work = run.own_work;
  result.summary.aggregation = "your merge, in the order of the shards";
  if (config.exchange.is_tree())
    result.summary.not_modelled.emplace_back("results that grow in a tree (an aggregator sends one of mean size)");
}

}  // namespace stakemine::experiment
