// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/simulate.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "core/input_notes.hpp"
#include "core/interruption.hpp"
#include "engine/workers.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/weight_source.hpp"
#include "experiment/joining/joining_run.hpp"
#include "experiment/joining/tested_model.hpp"
#include "experiment/resources/memory_watch.hpp"
#include "experiment/run/checkpoints.hpp"
#include "experiment/run/memory.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/run/own_work_run.hpp"
#include "experiment/run/population.hpp"
#include "experiment/run/round_spool.hpp"
#include "experiment/run/round_times.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "experiment/run/simulation.hpp"
#include "experiment/setup/carried_privacy.hpp"
#include "experiment/summary/assumed_values.hpp"
#include "experiment/summary/chance_faults.hpp"
#include "experiment/summary/default_notes.hpp"
#include "experiment/summary/input_notes.hpp"
#include "experiment/summary/irreplaceable_miners.hpp"
#include "experiment/summary/large_results.hpp"
#include "experiment/summary/load_imbalance.hpp"
#include "experiment/summary/places.hpp"
#include "experiment/summary/shared_links.hpp"
#include "experiment/summary/wait_causes.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "experiment/tally/region_tally.hpp"
#include "tasks/loaded_data.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr const char* kMainRun = "run";  // its name among the checkpoints

double seconds_since(SteadyClock::time_point began) {
  return std::chrono::duration<double>(SteadyClock::now() - began).count();
}

RoundSource rounds_of(RoundSpool& spool, protocol::RequestFaults tallies) {
  return [&spool, tallies = std::move(tallies)](const std::function<void(const RoundRecord&)>& see) {
    spool.for_each([&](const RoundRecord& record) {
      RoundRecord noted = record;
      protocol::note(tallies, noted);
      see(noted);
    });
  };
}

/// The coordinator runs on one of the engine's threads, so the engine's times contain those of its stages. They are
/// subtracted here.
std::vector<Phase> phases_of(const NetworkRun& run, double run_s) {
  double coordinator_s = 0;
  for (const protocol::StageTime& stage : run.stage_times) coordinator_s += stage.wall_s;
  std::vector<Phase> phases;
  if (run.clock == Clock::wall) {
    phases.push_back({"messages and computing", std::max(0.0, run_s - coordinator_s)});
  } else {
    const engine::RunPhases& engine = run.report.phases;
    phases.push_back({"messages to nodes", engine.deliver_s});
    phases.push_back({"nodes compute", std::max(0.0, engine.compute_s - coordinator_s) + run.streamed_compute_s});
    phases.push_back({"messages to the coordinator", engine.gather_s});
  }
  for (const protocol::StageTime& stage : run.stage_times) {
    const bool contains_computing = stage.stage == "aggregate_updates";
    phases.push_back({std::string{stage.stage}, stage.wall_s - (contains_computing ? run.streamed_compute_s : 0)});
  }
  return phases;
}

}  // namespace

RunResult result_of_network(const Network& network, const SimulateOptions& options, const std::string& name) {
  const auto began = SteadyClock::now();
  RoundTimes times{network.config};
  SimulateOptions watched = options;
  watched.observers.insert(watched.observers.begin(), &times);  // Another observer may end the run.
  if (options.progress != nullptr) watched.observers.push_back(options.progress);
  if (network.config.runtime.clock == Clock::simulated) watched.work_observers.push_back(&times);
  RegionTally regions{network};
  if (network.config.runtime.clock == Clock::simulated && !regions.empty()) {
    watched.work_observers.push_back(&regions);
    watched.history = regions.before(options.history);
  }
  protocol::LaneLog* const lanes = options.records_lanes ? times.record_lanes(network.population) : nullptr;
  std::optional<Simulation> simulation{std::in_place, network, watched, name, lanes};
  simulation->run();
  NetworkRun run = simulation->outcome();
  simulation.reset();  // The summary needs the memory.

  RunResult result;
  result.phases = phases_of(run, seconds_since(began));
  result.privacy_account = account_after(network, run);
  summarise(network, run, result);
  report_own_work(network.config, run, result);
  result.summary.regions = regions.report(result.miners.shards);
  report_places(network, run, result);
  if (options.target_accuracy) {
    const protocol::AccuracyRecord* const reached = result.totals.first_with_accuracy(*options.target_accuracy);
    result.summary.time_to_target_s = reached ? std::optional{reached->virtual_time_s} : std::nullopt;
    result.summary.bytes_to_target = reached ? std::optional{reached->bytes} : std::nullopt;
    if (const auto& rows = result.summary.test_rows; rows && rows->most_frequent_class >= *options.target_accuracy)
      add_warning(result.summary, "trivial_target",
          fmt::format("the target of {:.3g} % says nothing, because always predicting one class is right on {:.3g} %",
                      100 * *options.target_accuracy, 100 * rows->most_frequent_class));
  }
  if (options.spool != nullptr) result.all_rounds = rounds_of(*options.spool, run.faults_by_request);
  result.timeline = times.take(result.summary);
  if (!run.service) result.summary.waits = report_waits(times, network, run, result);
  warn_of_shared_links(network, run, result);
  warn_of_large_results(network, run, result.summary);
  warn_of_irreplaceable_miners(times.waits(), network, run, result);
  report_imbalance(network.config, result);
  result.summary.assumed = assumed_values_of_run(network.config, result.summary);
  result.inputs = input_notes_of(network, result);
  return result;
}

namespace {

void report_model(const Network& network, RunResult& result) {
  if (result.parameters.empty()) return;
  tasks::FinalModel final =
      network.task->final_model(result.parameters, engine::block_runner(network.config.runtime.threads));
  double independent_share = 1;
  if (auto& rows = result.summary.test_rows; rows && rows->groups && final.trained) {
    resample_groups(*network.task, *final.trained, *rows);
    independent_share = rows->independent(rows->effective_for_auc) / static_cast<double>(rows->count);
  }
  result.model = std::move(final.trained);
  if (result.model) result.model->privacy = result.privacy_account;
  result.summary.scores = std::move(final.scores);
  result.miners.holders = std::move(final.holders);
  result.miners.names.resize(std::max(result.miners.names.size(), result.miners.holders.size()));
  for (std::size_t miner = 0; miner < result.miners.holders.size(); ++miner)
    if (const std::string& name = result.miners.holders[miner].name; !name.empty()) result.miners.names[miner] = name;
  const std::size_t shown = std::min(result.miners.holders.size(), Summary::kMostHolders);
  result.summary.holders.assign(result.miners.holders.begin(),
                                result.miners.holders.begin() + static_cast<std::ptrdiff_t>(shown));
  for (learning::HolderScores& holder : result.summary.holders) {
    if (!holder.auc) continue;
    const auto [rare, frequent] = std::ranges::minmax(holder.test_rows_of_class);
    const auto interval =
        statistics::auc_interval(*holder.auc, std::max(1.0, independent_share * static_cast<double>(rare)),
                                 std::max(1.0, independent_share * static_cast<double>(frequent)));
    holder.auc_low = interval.low;
    holder.auc_high = interval.high;
  }
}

// Runs for comparison have as many rounds as the main run, whenever they meet its condition.
std::optional<Round> last_compared_round(const ExperimentConfig& config, const Summary& summary) {
  if (!summary.stop_when) return std::nullopt;
  return summary.stop_when->reached ? summary.rounds : config.rounds;
}

// Adds the runs for comparison, such as the one in which nobody attacks.
void add_baselines(const Network& network, const SimulateOptions& options, RunResult& result) {
  const auto began = SteadyClock::now();
  const SimulateOptions quiet{.stop = options.stop,
                              .progress = options.progress,
                              .checkpoints = options.checkpoints,
                              .data = options.data,
                              .ranks = options.ranks,
                              .lp_size = options.lp_size,
                              .last_round = last_compared_round(network.config, result.summary)};
  try {
    report_joining(network, result, quiet);
    result.summary.attack = report_attack(network, result, quiet);
    if (result.summary.faults) result.summary.faults->baselines = report_fault_costs(network, result, quiet);
    result.summary.splitting = report_splits(network, result, quiet);
    if (result.summary.privacy) result.summary.privacy->unprotected = run_unprotected(network, result, quiet);
  } catch (const Interrupted&) {
    result.summary.interrupted = true;
  } catch (const MemberError& error) {  // The main run is kept.
    add_warning(result.summary, "missing_comparison", fmt::format("runs for comparison are missing: {}", error.what()));
  }
  result.phases.push_back({"baselines", seconds_since(began)});
}

// Only an interrupted run needs the checkpoints that are still in memory.
void settle_checkpoints(const SimulateOptions& options, const Summary& summary) {
  if (options.checkpoints == nullptr || !options.checkpoints->has_pending()) return;
  if (!summary.interrupted) return options.checkpoints->discard_in_memory(kMainRun);
  if (options.spool != nullptr) options.spool->sync();
  options.checkpoints->write_pending();
}

}  // namespace

void check_data(const ExperimentConfig& config) {
  const auto is_regular = [](const config::NamedFile& file) { return file.stamp.is_regular; };
  if (!std::ranges::all_of(config.files, is_regular)) return;
  if (!is_checked(config)) return check_data(completed(config));
  despite_mistakes(config, [&] {
    std::shared_ptr<tasks::Task> task = config.task.make();
    refuse_if_too_large(config, *task);
    check_run(build_network(config, std::move(task)));
  });
}

RunResult simulate(const ExperimentConfig& config, const SimulateOptions& options) {
  return is_checked(config) ? simulate_as_is(config, options) : simulate_as_is(completed(config), options);
}

RunResult simulate_as_is(const ExperimentConfig& config, const SimulateOptions& options) {
  RunResult result;
  std::optional<MemoryWatch> watch;
  try {
    despite_mistakes(config, [&] {
      const auto began = SteadyClock::now();
      const InputWarnings warnings;
      std::shared_ptr<tasks::Task> task = config.task.make();
      const MemoryBudget budget = memory_budget_for(*options.ranks, config, *task);
      SimulateOptions watched = options;
      if (options.ranks->is_first()) watched.stop = watch.emplace(budget, options.stop).token();
      Network network = build_network(config, std::move(task));
      if (options.strikes != nullptr) watch_stragglers(config, network.population, *options.strikes);
      const double build_s = seconds_since(began);
      tasks::LoadedData own_data;  // Runs with other seeds read the same files.
      if (watched.data == nullptr && compares_splitting(config)) watched.data = &own_data;

      result = result_of_network(network, watched, kMainRun);
      result.phases.insert(result.phases.begin(), {"build: data, population", build_s});
      report_model(network, result);
      name_missing_miners(network, result);
      prepend_warnings(result.summary, warnings_of_inputs(warnings, config));
      add_baselines(network, watched, result);
      result.summary.wall_time_s = seconds_since(began);
    });
  } catch (const Interrupted&) {  // Interrupted while loading data.
    result.summary.interrupted = true;
  } catch (const std::bad_alloc&) {
    if (!watch || !watch->note_failed_allocation()) throw;
    result.summary.interrupted = true;
  }
  settle_checkpoints(options, result.summary);
  const std::string excess = watch ? watch->excess() : "";
  if (excess.empty()) return result;
  if (result.summary.interrupted) throw MemoryLimitExceeded(config.file + ": " + excess, std::move(result));
  warn_of_input(config.file, excess);  // The run ended before it could be stopped.
  return result;
}

}  // namespace stakemine::experiment
