// SPDX-License-Identifier: Apache-2.0
#include "study/judge/run_length.hpp"

#include "study/judge/judge.hpp"
#include "study/judge/useful_work.hpp"
#include "study/runs/changes.hpp"
#include "study/runs/random_draws.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr const char *kRoundsFact = "/rounds", *kTimeFact = "/time_s", *kLongerRoundsFact = "/longer/rounds",
                     *kHorizonFact = "/longer/horizon_s", *kStopsFact = "/longer/stops",
                     *kAssignmentsFact = "/assignments", *kCappedFact = "/longer/capped";

constexpr double kTimesAsLong = 8;

// Collects how long the outages of a config need.
struct OutageHorizon {
  double settles_s = 0;
  std::optional<double> trace_ends_s{};
  bool happens_once = false;

  // The share of the nodes that are up approaches its limit with the time constant up · down / (up + down) if both
  // times are exponential. Other distributions need whole cycles.
  void add(const config::Choice<network::OutageProcess>& process) {
    constexpr double kTimeConstants = 20;
    if (const auto* const plain = process.options_as<network::ExponentialOutages::Options>()) {
      settles_s = std::max(settles_s, kTimeConstants * plain->up_s * plain->down_s / (plain->up_s + plain->down_s));
    } else if (const auto* const weibull = process.options_as<network::WeibullOutages::Options>()) {
      settles_s = std::max(settles_s, kTimeConstants * (weibull->up_s + weibull->down_s));
    } else if (const auto* const file = process.options_as<network::TraceOutages::Options>()) {
      const network::TraceOutages trace{*file};
      for (const network::Outage& outage : trace.outages())
        trace_ends_s = std::max(trace_ends_s.value_or(0), seconds(outage.from));
    } else {
      happens_once = true;
    }
  }
};

OutageHorizon horizon_of(const network::FaultsConfig& faults) {
  OutageHorizon horizon{.happens_once = !faults.loss.windows.empty() || !faults.duplicates.windows.empty() ||
                                        !faults.reordering.windows.empty()};
  for (const auto& one : faults.churn) horizon.add(one.process);
  for (const auto& one : faults.partitions) horizon.add(one.process);
  for (const auto& one : faults.hub_outage) horizon.add(one.process);
  return horizon;
}

// A synchronous round also costs time for each miner that gets no work.
double assignments_made(const experiment::ExperimentConfig& config, const experiment::RunResult& result) {
  const auto& results = result.miners.results;
  const double of_round = config.protocol.is_asynchronous() ? 1 : static_cast<double>(result.summary.miners);
  return std::max(static_cast<double>(std::reduce(results.begin(), results.end())),
                  of_round * static_cast<double>(result.summary.rounds));
}

}  // namespace

bool depends_on_rounds(const experiment::ExperimentConfig& config) {
  const OutageHorizon outages = horizon_of(config.faults);
  return outages.happens_once || outages.trace_ends_s || config.privacy;
}

std::optional<LongerLength> longer_length(const experiment::ExperimentConfig& config, const RunLength& run,
                                          double most_assignments, double fewest_rounds) {
  constexpr double kMostTimesAsLong = 1000;
  const bool has_ended_early = run.rounds < static_cast<double>(config.rounds);
  if (config.runtime.clock == experiment::Clock::wall || config.stop_when || has_ended_early || has_users_code(config))
    return std::nullopt;
  const OutageHorizon outages = horizon_of(config.faults);
  // Nothing fails after the end of a trace, so a run must not go beyond it.
  if (outages.happens_once || outages.trace_ends_s.value_or(INFINITY) < 2 * run.time_s) return std::nullopt;

  // An assignment that really trains a model costs far more than the budget assumes.
  const double most_times = config.task.is<tasks::LearningTask>() ? kTimesAsLong : kMostTimesAsLong;
  const double most = std::floor(run.rounds * std::min(most_times, most_assignments / run.assignments));
  const double wanted = std::max(kTimesAsLong * run.rounds, std::ceil(fewest_rounds));
  const double horizon_s = std::ceil(outages.trace_ends_s.value_or(outages.settles_s));
  const bool stops = outages.trace_ends_s || horizon_s > wanted * run.time_s / run.rounds;
  const double rounds = stops ? most : std::min(wanted, most);
  return LongerLength{.rounds = rounds < 2 * run.rounds ? 0 : rounds,
                      .horizon_s = stops || most < wanted ? horizon_s : 0,
                      .stops_at_horizon = stops,
                      .is_capped = most < wanted};
}

LongerLength within_budget(LongerLength length, const RunLength& run, double most_assignments) {
  const double most = run.assignments > 0 ? std::floor(run.rounds * most_assignments / run.assignments) : INFINITY;
  if (most >= length.rounds) return length;
  length.rounds = most < 2 * run.rounds ? 0 : most;
  length.is_capped = length.is_capped || !length.stops_at_horizon || most < kTimesAsLong * run.rounds;
  return length;
}

experiment::ExperimentConfig with_length(const experiment::ExperimentConfig& config, const LongerLength& length) {
  std::vector<config::Override> set{{{"rounds"}, static_cast<std::uint64_t>(length.rounds)}};
  if (length.stops_at_horizon)
    set.push_back({{"stop_when"}, fmt::format("virtual_time_s >= {:.0f}", length.horizon_s)});
  experiment::ExperimentConfig longer = with_overrides(config, set);
  longer.report = {.attack_baselines = false, .fault_baselines = false, .split_pairs = 0};
  return longer;
}

void store_lengths(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                   std::vector<experiment::KeyFigure>& facts) {
  if (config.runtime.clock == experiment::Clock::wall) return;
  const experiment::Summary& summary = result.summary;
  const RunLength run{static_cast<double>(summary.rounds), summary.virtual_time_s, assignments_made(config, result)};
  facts.insert(facts.end(), {{kRoundsFact, run.rounds}, {kTimeFact, run.time_s}, {kAssignmentsFact, run.assignments}});
  // An asynchronous round has only a few updates, so its warm-up is measured in the turns of a miner.
  const double turns = config.protocol.is_asynchronous() && is_decided_by_start(result) ? kTurnsOnSharedLink : 0;
  const double updates = std::max(1.0, result.totals["results"].sum.value() / run.rounds);
  const std::optional<LongerLength> longer = longer_length(config, run, kMostAssignments / kLongRunSeeds,
                                                           turns * static_cast<double>(summary.miners) / updates);
  if (!longer) return;
  facts.push_back({kLongerRoundsFact, longer->rounds});
  if (longer->horizon_s > 0) facts.push_back({kHorizonFact, longer->horizon_s});
  if (longer->stops_at_horizon) facts.push_back({kStopsFact, 1});
  if (longer->is_capped) facts.push_back({kCappedFact, 1});
}

RunLength stored_length(std::span<const experiment::KeyFigure> facts) {
  return {named_value(facts, kRoundsFact).value_or(0), named_value(facts, kTimeFact).value_or(0),
          named_value(facts, kAssignmentsFact).value_or(0)};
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
