// SPDX-License-Identifier: Apache-2.0
#include "study/runs/scale_record.hpp"

#include "experiment/config/stop_condition.hpp"
#include "experiment/summary/coordinator_load.hpp"
#include "experiment/summary/equal_miners.hpp"
#include "experiment/summary/key_figures.hpp"
#include "experiment/summary/lost_work.hpp"
#include "study/runs/round_trip.hpp"
#include "study/runs/run_view.hpp"
#include "study/runs/search_trials.hpp"

#include <algorithm>
#include <map>

namespace stakemine::study {
namespace {

// A figure that only tables show needs no place here: ScaleStudy::figures() stores it by name.
enum ProbeValue : std::size_t {
  kProbeOutcome = kScaleMeasures,
  kProbeTime,
  kProbeWork,
  kProbeDecisions,
  kProbeLoss,  // The journals of 0.3.0 and 0.4.0 end before this one.
  kProbeRound,
  kProbeCost,
  kProbeMeasure,
  kProbeQuality,
  kProbeStart,
  kProbeUseful,
  kProbeRate,
  kProbePayMoved,
  kProbeUntimed,
  kProbeRounds,  // The journals of 0.6.0 end before this one.
  kProbeUsefulShards,
  kProbeUsefulFlop,
  kProbeTargetTime,
  kProbeTargetRounds,
  kProbeTargetFigure,
  kProbeSharedLink,
  kProbeWaits,
  kProbeEfficiency = kProbeWaits + kProbeWaitColumns.size(),  // The journals of 0.7.0 end before this one.
  kProbeStepTime,
  kProbeRetries,  // The journals of 0.10.0 end before this one.
  kProbeCoordinatorUse,
  kProbeIdleGroup,  // The journals of 0.13.0 end before this one.
  kProbeRoundTrip,  // The journals of 0.14.0 end before this one.
  kProbeFetch,
  kProbeExchange,
  kProbeEnd
};

void append_target_values(const experiment::RunResult& result, const ScaleStudy& study,
                          std::vector<std::optional<double>>& values) {
  const experiment::Summary& summary = result.summary;
  if (const std::optional<double> accuracy = study.options().target_accuracy) {
    values[kProbeTargetFigure] = summary.test_accuracy;
    const protocol::AccuracyRecord* const reached = result.totals.first_with_accuracy(*accuracy);
    if (reached == nullptr) return;
    values[kProbeTargetTime] = reached->virtual_time_s;
    for (const experiment::RoundRecord& round : result.rounds)
      if (round["virtual_time_s"] == reached->virtual_time_s)
        values[kProbeTargetRounds] = static_cast<double>(round.round);
  } else if (summary.stop_when && target_of(study)) {
    values[kProbeTargetFigure] = summary.stop_when->value;
    values[kProbeTargetTime] = summary.stop_when->time_s.value_or(std::nullopt);
    values[kProbeTargetRounds] = summary.stop_when->round.value_or(std::nullopt);
  }
}

std::optional<double> largest_idle_group(const experiment::MinerTable& miners) {
  std::vector<std::uint64_t> sizes(miners.group_names.size());
  for (const std::uint32_t group : miners.group) ++sizes[group];
  for (std::size_t miner = 0; miner < miners.results.size(); ++miner)
    if (miners.results[miner] > 0) sizes[miners.group[miner]] = 0;
  const auto largest = std::ranges::max_element(sizes);
  if (largest == sizes.end() || *largest == 0) return std::nullopt;
  return static_cast<double>(largest - sizes.begin());
}

}  // namespace

std::optional<config::Condition> target_of(const ScaleStudy& study) {
  if (const std::optional<double> accuracy = study.options().target_accuracy)
    return config::Condition{.figure = "test_accuracy", .limit = *accuracy};
  return experiment::is_target(study.base().stop_when.value_or("")) ? experiment::stop_condition(study.base())
                                                                    : std::nullopt;
}

std::optional<Probe> probe_of(const TrialRecord& record) {
  if (!record.failure.empty() || !has_probe_values(record)) return std::nullopt;
  std::vector<std::optional<double>> values = record.values;
  values.resize(kProbeEnd);
  const auto value = [&](std::size_t place) { return values[place].value_or(0); };
  const double committed_share = values[kProbeUseful].value_or(1);
  const std::optional<double> lost_work_share = named_value(record.key_figures, "lost_work_share");
  const double missing_share = std::max(value(kProbeLoss), lost_work_share.value_or(0));
  const double missed_ratings = named_value(record.key_figures, experiment::kMissedRatingsPath).value_or(0);
  const double loss = missed_ratings == 1 ? 1 : missing_share + (1 - missing_share) * missed_ratings;
  const double hub_utilisation =
      std::max({value(kProbeCoordinatorUse), value(static_cast<std::size_t>(ScaleMeasure::hub_utilisation_to_nodes)),
                value(static_cast<std::size_t>(ScaleMeasure::hub_utilisation_to_hub))});
  return Probe{.outcome = stored_outcome(values[kProbeOutcome]),
               .time_s = value(kProbeTime),
               .speed_up = values[static_cast<std::size_t>(ScaleMeasure::speed_up)],
               .work = value(kProbeWork) * (values[kProbeRounds] ? 1 : committed_share),
               .decisions = value(kProbeDecisions),
               .lost_share = value(kProbeLoss),
               .loss = loss,
               .round_s = values[kProbeRound],
               .cost = values[kProbeCost],
               .measure = stored_measure(value(kProbeMeasure)),
               .quality = values[kProbeQuality],
               .is_decided_by_start = values[kProbeStart] == 1.0,
               .useful_share = (1 - loss) * committed_share,
               .useful_rate = values[kProbeRate],
               .shards = value(static_cast<std::size_t>(ScaleMeasure::shards)),
               .messages = value(static_cast<std::size_t>(ScaleMeasure::messages)),
               .pay_moved = values[kProbePayMoved],
               .has_untimed_messages = values[kProbeUntimed] == 1.0,
               .key_figures = record.key_figures,
               .rounds = values[kProbeRounds],
               .useful_shards = values[kProbeUsefulShards],
               .useful_flop = values[kProbeUsefulFlop],
               .time_to_target_s = values[kProbeTargetTime],
               .rounds_to_target = values[kProbeTargetRounds],
               .target_figure = values[kProbeTargetFigure],
               .shares_a_link = values[kProbeSharedLink] == 1.0,
               .waits_s = {values.begin() + kProbeWaits, values.begin() + kProbeEfficiency},
               .parallel_efficiency = values[kProbeEfficiency],
               .participants = values[static_cast<std::size_t>(ScaleMeasure::participants)],
               .facts = facts_of(record),
               .lost_work_share = lost_work_share,
               .idle_group = values[kProbeIdleGroup],
               .missed_ratings = missed_ratings,
               .round_trip_s = value(kProbeRoundTrip),
               .hub_utilisation = hub_utilisation,
               .trial = record.trial};
}

double Probe::wait_s(std::string_view column) const {
  const auto* const found = std::ranges::find(kProbeWaitColumns, column);
  return waits_s.at(static_cast<std::size_t>(found - kProbeWaitColumns.begin())).value_or(0);
}

std::optional<double> scale_figure(const TrialRecord& record, std::string_view name) {
  static const std::map<std::string_view, std::size_t> kPlaces = [] {
    std::map<std::string_view, std::size_t> places{{"rounds", kProbeRounds},
                                                   {"virtual_time_s", kProbeTime},
                                                   {"time_to_target_s", kProbeTargetTime},
                                                   {"rounds_to_target", kProbeTargetRounds},
                                                   {"lost_share", kProbeLoss},
                                                   {"useful_shards", kProbeUsefulShards},
                                                   {"useful_flop", kProbeUsefulFlop},
                                                   {"parallel_efficiency", kProbeEfficiency},
                                                   {"step_time_s", kProbeStepTime},
                                                   {"wait_retry_s", kProbeRetries},
                                                   {"wait_fetch_s", kProbeFetch},
                                                   {"wait_exchange_s", kProbeExchange},
                                                   {"coordinator/utilisation", kProbeCoordinatorUse}};
    for (std::size_t i = 0; i < kScaleMeasures; ++i) places[scale_measure_names()[i]] = i;
    for (std::size_t i = 0; i < kProbeWaitColumns.size(); ++i) places[kProbeWaitColumns[i]] = kProbeWaits + i;
    return places;
  }();
  if (const auto place = kPlaces.find(name); place != kPlaces.end())
    return place->second < record.values.size() ? record.values[place->second] : std::nullopt;
  const std::optional<double> own = named_value(record.figures, name);
  return own ? own : named_value(record.key_figures, name);
}

void append_probe_values(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                         const ScaleStudy& study, std::vector<std::optional<double>>& values) {
  const experiment::Summary& summary = result.summary;
  const auto rounds = static_cast<double>(summary.rounds);
  const double shards = experiment::ended_shards(summary) - result.totals["lost_shards"].sum.value();
  double decisions = rounds - static_cast<double>(summary.rounds_without_update);
  if (summary.quorum) decisions += static_cast<double>(summary.quorum->committed);
  if (summary.consensus)
    for (const experiment::ValidatorGroupReport& group : summary.consensus->groups)
      decisions += group.ratings_arrived * static_cast<double>(group.count);
  values.resize(kProbeEnd);
  const RunWork work = work_of(summary);
  const experiment::Judgement judgement = experiment::judge(summary);
  values[kProbeOutcome] = static_cast<int>(judgement.outcome);
  values[kProbeTime] = summary.virtual_time_s;
  values[kProbeWork] = (work.useful_flop > 0 ? work.useful_flop : work.useful) / rounds;
  values[kProbeDecisions] = decisions;
  values[kProbeLoss] = experiment::lost_share(summary);
  values[kProbeRound] = experiment::round_s(summary);
  if (study.options().cost) values[kProbeCost] = study.options().cost(summary);
  values[kProbeMeasure] = static_cast<int>(judgement.measure);
  values[kProbeQuality] = judgement.value;
  values[kProbeStart] = is_decided_by_start(result) ? 1 : 0;
  values[kProbePayMoved] = experiment::moved_from_stake(result.miners, result.miners.reward);
  values[kProbeUntimed] = experiment::has_untimed_messages(summary) ? 1 : 0;
  if (shards > 0) values[kProbeUseful] = work.useful / shards;
  if (summary.virtual_time_s > 0) values[kProbeRate] = work.useful / summary.virtual_time_s;
  values[kProbeRounds] = rounds;
  values[kProbeUsefulShards] = work.useful;
  values[kProbeUsefulFlop] = work.useful_flop;
  values[kProbeSharedLink] = experiment::shares_a_link(summary) ? 1 : 0;
  values[kProbeEfficiency] = summary.parallel_efficiency;
  values[kProbeStepTime] = summary.step_time_s;
  values[kProbeIdleGroup] = largest_idle_group(result.miners);
  values[kProbeRoundTrip] = longest_round_trip_s(config, result.miners);
  append_target_values(result, study, values);
  if (summary.coordinator) values[kProbeCoordinatorUse] = summary.coordinator->utilisation;
  if (!summary.waits) return;
  values[kProbeRetries] = summary.waits->retry_s / rounds;
  values[kProbeFetch] = summary.waits->fetch_s / rounds;
  values[kProbeExchange] = summary.waits->exchange_s / rounds;
  std::size_t place = kProbeWaits;
  for (const double time_s : summary.waits->times_s) values[place++] = time_s / rounds;
  for (const double time_s : {summary.waits->absent_s, summary.waits->hub_s}) values[place++] = time_s / rounds;
}

bool has_probe_values(const TrialRecord& record) {
  return record.values.size() >= kProbeLoss;
}

}  // namespace stakemine::study
