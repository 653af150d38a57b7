// SPDX-License-Identifier: Apache-2.0
#include "study/judge/run_length.hpp"

#include "study/judge/judge.hpp"
#include "study/judge/useful_work.hpp"
#include "study/runs/changes.hpp"
#include "study/runs/random_draws.hpp"
#include "tasks/setup_of_task.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr const char* kRoundsFact = "/rounds";
constexpr const char* kTimeFact = "/time_s";
constexpr const char* kAssignmentsFact = "/assignments";
constexpr const char* kLongerRoundsFact = "/longer/rounds";
constexpr const char* kHorizonFact = "/longer/horizon_s";
constexpr const char* kStopsFact = "/longer/stops";
constexpr const char* kCappedFact = "/longer/capped";

// A longer run should have kTimesAsLong times the rounds of the short run. It is not made with less than
// kMinTimesAsLong times these rounds.
constexpr double kTimesAsLong = 8;
constexpr double kMinTimesAsLong = 2;

// Collects how long the outages of a config need to reach their steady state.
struct OutageHorizon {
  double settles_s = 0;                  // the time after which all random outages have settled
  std::optional<double> trace_ends_s{};  // the beginning of the last outage in any trace
  bool happens_once = false;             // whether a fault happens only once, and so has no steady state

  // Extends the horizon to cover one more process of outages.
  void add(const config::Choice<network::OutageProcess>& process) {
    constexpr double kTimeConstants = 20;
    if (const auto* const exponential = process.options_as<network::ExponentialOutages::Options>()) {
      // The share of the nodes that are up approaches its limit with the time constant up · down / (up + down).
      const double up_s = exponential->up_s;
      const double down_s = exponential->down_s;
      settles_s = std::max(settles_s, kTimeConstants * up_s * down_s / (up_s + down_s));
    } else if (const auto* const weibull = process.options_as<network::WeibullOutages::Options>()) {
      // That formula holds only for exponential times. Take a whole cycle of up and down as the time constant.
      const double cycle_s = weibull->up_s + weibull->down_s;
      settles_s = std::max(settles_s, kTimeConstants * cycle_s);
    } else if (const auto* const file = process.options_as<network::TraceOutages::Options>()) {
      const network::TraceOutages trace{*file};
      for (const network::Outage& outage : trace.outages())
        trace_ends_s = std::max(trace_ends_s.value_or(0), seconds(outage.from));
    } else {
      // Any other process counts as a single episode.
      happens_once = true;
    }
  }
};

OutageHorizon horizon_of(const network::FaultsConfig& faults) {
  // A window limits a fault of messages to fixed times, so that fault happens only once.
  const bool has_message_windows =
      !faults.loss.windows.empty() || !faults.duplicates.windows.empty() || !faults.reordering.windows.empty();
  OutageHorizon horizon{.happens_once = has_message_windows};
  for (const auto& churn : faults.churn) horizon.add(churn.process);
  for (const auto& partition : faults.partitions) horizon.add(partition.process);
  for (const auto& outage : faults.hub_outage) horizon.add(outage.process);
  return horizon;
}

// Counts the assignments of a run, as a measure of its cost. A synchronous round counts at least one for each miner,
// because it also costs time for a miner that gets no work.
double assignments_made(const experiment::ExperimentConfig& config, const experiment::RunResult& result) {
  const auto& results_by_miner = result.miners.results;
  const auto results = static_cast<double>(std::reduce(results_by_miner.begin(), results_by_miner.end()));
  const double min_per_round = config.protocol.is_asynchronous() ? 1 : static_cast<double>(result.summary.miners);
  return std::max(results, min_per_round * static_cast<double>(result.summary.rounds));
}

// Returns the rounds that an asynchronous run needs to outlast its warm-up; 0 for a run that is synchronous or has no
// notable warm-up. The miners begin together and drift apart slowly, so each must send kTurnsOnSharedLink updates.
double rounds_for_asynchronous_warm_up(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                                       const RunLength& run) {
  const bool has_warm_up = config.protocol.is_asynchronous() && is_decided_by_start(result);
  const double updates_per_miner = has_warm_up ? kTurnsOnSharedLink : 0;
  const double updates_per_round = std::max(1.0, result.totals["results"].sum.value() / run.rounds);
  return updates_per_miner * static_cast<double>(result.summary.miners) / updates_per_round;
}

}  // namespace

bool depends_on_rounds(const experiment::ExperimentConfig& config) {
  const OutageHorizon outages = horizon_of(config.faults);
  return outages.happens_once || outages.trace_ends_s || config.privacy;
}

double settling_time_s(const network::FaultsConfig& faults) {
  return horizon_of(faults).settles_s;
}

std::optional<LongerLength> longer_length(const experiment::ExperimentConfig& config, const RunLength& run,
                                          double max_assignments, double fewest_rounds) {
  constexpr double kMaxTimesAsLong = 1000;
  const bool uses_wall_clock = config.runtime.clock == experiment::Clock::wall;
  const bool has_ended_early = run.rounds < static_cast<double>(config.rounds);
  if (uses_wall_clock || config.stop_when || has_ended_early || has_users_code(config)) return std::nullopt;
  if (tasks::setup_of(config.task) != nullptr) return std::nullopt;  // It is part of the job, and no warm-up.
  const OutageHorizon outages = horizon_of(config.faults);
  // Give up if a trace of outages ends too soon for a longer run. Nothing would fail after its end.
  const bool is_trace_too_short = outages.trace_ends_s.value_or(INFINITY) < kMinTimesAsLong * run.time_s;
  if (outages.happens_once || is_trace_too_short) return std::nullopt;

  // Find the rounds that the budget allows. Allow fewer if the task really trains a model, because its assignments cost
  // far more than the budget assumes.
  const double max_factor = config.task.is<tasks::LearningTask>() ? kTimesAsLong : kMaxTimesAsLong;
  const double allowed_factor = std::min(max_factor, max_assignments / run.assignments);
  const double allowed_rounds = std::floor(run.rounds * allowed_factor);
  const double wanted_rounds = std::max(kTimesAsLong * run.rounds, std::ceil(fewest_rounds));
  const bool is_capped = allowed_rounds < wanted_rounds;

  // Run until the horizon if the outages come from a trace, or if the wanted rounds would end before they settle.
  const double horizon_s = std::ceil(outages.trace_ends_s.value_or(outages.settles_s));
  const double wanted_time_s = wanted_rounds * run.time_s / run.rounds;
  const bool stops_at_horizon = outages.trace_ends_s.has_value() || horizon_s > wanted_time_s;

  // A run that stops at the horizon gets all allowed rounds, because they are only an upper limit.
  const double rounds = stops_at_horizon ? allowed_rounds : std::min(wanted_rounds, allowed_rounds);
  const bool is_too_short = rounds < kMinTimesAsLong * run.rounds;
  const bool may_miss_horizon = stops_at_horizon || is_capped;
  return LongerLength{.rounds = is_too_short ? 0 : rounds,
                      .horizon_s = may_miss_horizon ? horizon_s : 0,
                      .stops_at_horizon = stops_at_horizon,
                      .is_capped = is_capped};
}

LongerLength within_budget(LongerLength length, const RunLength& run, double max_assignments) {
  double allowed_rounds = INFINITY;
  if (run.assignments > 0) allowed_rounds = std::floor(run.rounds * max_assignments / run.assignments);
  if (allowed_rounds >= length.rounds) return length;

  const bool is_too_short = allowed_rounds < kMinTimesAsLong * run.rounds;
  length.rounds = is_too_short ? 0 : allowed_rounds;
  // The rounds of a run that stops at its horizon are only an upper limit. Lowering that limit does not count as a cap
  // while it leaves kTimesAsLong times the short run's rounds.
  const bool has_enough_rounds = length.stops_at_horizon && allowed_rounds >= kTimesAsLong * run.rounds;
  if (!has_enough_rounds) length.is_capped = true;
  return length;
}

experiment::ExperimentConfig with_length(const experiment::ExperimentConfig& config, const LongerLength& length) {
  const auto rounds = static_cast<std::uint64_t>(length.rounds);
  std::vector<config::Override> changes{{{"rounds"}, rounds}};
  if (length.stops_at_horizon)
    changes.push_back({{"stop_when"}, fmt::format("virtual_time_s >= {:.0f}", length.horizon_s)});
  experiment::ExperimentConfig longer = with_overrides(config, changes);
  // Leave out the further runs that only a report needs.
  longer.report = {.attack_baselines = false, .fault_baselines = false, .split_pairs = 0};
  return longer;
}

void store_lengths(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                   std::vector<experiment::KeyFigure>& facts) {
  if (config.runtime.clock == experiment::Clock::wall) return;
  const RunLength run{.rounds = static_cast<double>(result.summary.rounds),
                      .time_s = result.summary.virtual_time_s,
                      .assignments = assignments_made(config, result)};
  facts.insert(facts.end(), {{kRoundsFact, run.rounds}, {kTimeFact, run.time_s}, {kAssignmentsFact, run.assignments}});

  const double budget_of_seed = kMaxAssignments / kLongRunSeeds;
  const double fewest_rounds = rounds_for_asynchronous_warm_up(config, result, run);
  const std::optional<LongerLength> longer = longer_length(config, run, budget_of_seed, fewest_rounds);
  if (!longer) return;  // The config must not be repeated.
  facts.push_back({kLongerRoundsFact, longer->rounds});
  if (longer->horizon_s > 0) facts.push_back({kHorizonFact, longer->horizon_s});
  if (longer->stops_at_horizon) facts.push_back({kStopsFact, 1});
  if (longer->is_capped) facts.push_back({kCappedFact, 1});
}

RunLength stored_length(std::span<const experiment::KeyFigure> facts) {
  return {.rounds = named_value(facts, kRoundsFact).value_or(0),
          .time_s = named_value(facts, kTimeFact).value_or(0),
          .assignments = named_value(facts, kAssignmentsFact).value_or(0)};
}

std::optional<LongerLength> stored_longer_length(std::span<const experiment::KeyFigure> facts) {
  const std::optional<double> rounds = named_value(facts, kLongerRoundsFact);
  if (!rounds) return std::nullopt;
  return LongerLength{.rounds = *rounds,
                      .horizon_s = named_value(facts, kHorizonFact).value_or(0),
                      .stops_at_horizon = named_value(facts, kStopsFact).has_value(),
                      .is_capped = named_value(facts, kCappedFact).has_value()};
}

}  // namespace stakemine::study
