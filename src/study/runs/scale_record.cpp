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

// The indices of the values in a record, after those of ScaleMeasure. A figure that only tables show needs no index:
// ScaleStudy::figures() stores it by name.
enum ProbeValue : std::size_t {
  kProbeOutcome = kScaleMeasures,
  kProbeTime,
  kProbeWork,
  kProbeDecisions,
  kProbeLostShare,  // The journals of 0.3.0 and 0.4.0 end before this one.
  kProbeRoundTime,
  kProbeCost,
  kProbeMeasure,
  kProbeQuality,
  kProbeDecidedByStart,
  kProbeCommittedShare,  // the useful shards, as a share of those that were not lost
  kProbeUsefulRate,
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

// Sets the last value of the target's figure, and when the run reached the target. The study's target accuracy takes
// precedence over the config's `stop_when`.
void set_probe_target_values(const experiment::RunResult& result, const ScaleStudy& study,
                             std::vector<std::optional<double>>& values) {
  const experiment::Summary& summary = result.summary;
  if (const std::optional<double> accuracy = study.options().target_accuracy) {
    values[kProbeTargetFigure] = summary.test_accuracy;
    const protocol::AccuracyRecord* const reached = result.totals.first_with_accuracy(*accuracy);
    if (reached == nullptr) return;  // The run has missed the target.
    values[kProbeTargetTime] = reached->virtual_time_s;
    for (const experiment::RoundRecord& round : result.rounds) {
      const bool ends_at_that_time = round["virtual_time_s"] == reached->virtual_time_s;
      if (ends_at_that_time) values[kProbeTargetRounds] = static_cast<double>(round.round);
    }
  } else if (summary.stop_when && target_of(study)) {
    values[kProbeTargetFigure] = summary.stop_when->value;
    // The time and the round are nested optionals, which value_or() flattens.
    values[kProbeTargetTime] = summary.stop_when->time_s.value_or(std::nullopt);
    values[kProbeTargetRounds] = summary.stop_when->round.value_or(std::nullopt);
  }
}

// Sets the mean time of a round for each kind of wait.
void set_probe_wait_values(const experiment::WaitReport& waits, double rounds,
                           std::vector<std::optional<double>>& values) {
  values[kProbeRetries] = waits.retry_s / rounds;
  values[kProbeFetch] = waits.fetch_s / rounds;
  values[kProbeExchange] = waits.exchange_s / rounds;
  // Fill the values of kProbeWaitColumns in their order: first `times_s`, and then the last two columns.
  std::size_t index = kProbeWaits;
  for (const double time_s : waits.times_s) {
    values[index] = time_s / rounds;
    ++index;
  }
  values[index] = waits.absent_s / rounds;
  values[index + 1] = waits.hub_s / rounds;
}

// Counts the changes of the model, the committed rounds and the ratings that arrived in time.
double count_probe_decisions(const experiment::Summary& summary) {
  double decisions = static_cast<double>(summary.rounds) - static_cast<double>(summary.rounds_without_update);
  if (summary.quorum) decisions += static_cast<double>(summary.quorum->committed);
  if (!summary.consensus) return decisions;
  for (const experiment::ValidatorGroupReport& group : summary.consensus->groups)
    decisions += group.ratings_arrived * static_cast<double>(group.count);
  return decisions;
}

// Returns the index of the largest group in which no miner has a result; absent if there is none.
std::optional<double> largest_idle_group(const experiment::MinerTable& miners) {
  // Count the miners of each group, and then clear the counts of the groups that have worked.
  std::vector<std::uint64_t> sizes(miners.group_names.size());
  for (const std::uint32_t group : miners.group) ++sizes[group];
  for (std::size_t miner = 0; miner < miners.results.size(); ++miner)
    if (miners.results[miner] > 0) sizes[miners.group[miner]] = 0;
  const auto largest = std::ranges::max_element(sizes);
  if (largest == sizes.end() || *largest == 0) return std::nullopt;
  return static_cast<double>(largest - sizes.begin());
}

// Maps the name of a column of scale.csv to the index of its value in a record.
std::map<std::string_view, std::size_t> indices_of_scale_columns() {
  std::map<std::string_view, std::size_t> indices{{"rounds", kProbeRounds},
                                                  {"virtual_time_s", kProbeTime},
                                                  {"time_to_target_s", kProbeTargetTime},
                                                  {"rounds_to_target", kProbeTargetRounds},
                                                  {"lost_share", kProbeLostShare},
                                                  {"useful_shards", kProbeUsefulShards},
                                                  {"useful_flop", kProbeUsefulFlop},
                                                  {"parallel_efficiency", kProbeEfficiency},
                                                  {"step_time_s", kProbeStepTime},
                                                  {"wait_retry_s", kProbeRetries},
                                                  {"wait_fetch_s", kProbeFetch},
                                                  {"wait_exchange_s", kProbeExchange},
                                                  {"coordinator/utilisation", kProbeCoordinatorUse}};
  for (std::size_t i = 0; i < kScaleMeasures; ++i) indices[scale_measure_names()[i]] = i;
  for (std::size_t i = 0; i < kProbeWaitColumns.size(); ++i) indices[kProbeWaitColumns[i]] = kProbeWaits + i;
  return indices;
}

}  // namespace

std::optional<config::Condition> target_of(const ScaleStudy& study) {
  if (const std::optional<double> accuracy = study.options().target_accuracy)
    return config::Condition{.figure = "test_accuracy", .limit = *accuracy};
  const bool stops_at_target = experiment::is_target(study.base().stop_when.value_or(""));
  if (!stops_at_target) return std::nullopt;
  return experiment::stop_condition(study.base());
}

std::optional<Probe> probe_of(const TrialRecord& record) {
  if (!record.failure.empty() || !has_probe_values(record)) return std::nullopt;
  std::vector<std::optional<double>> values = record.values;
  values.resize(kProbeEnd);  // The values that an older journal lacks are absent.
  const auto value = [&](std::size_t index) { return values[index].value_or(0); };
  const auto measure = [&](ScaleMeasure name) { return values[static_cast<std::size_t>(name)]; };

  // Find the useful work. Records up to 0.6.0 include uncommitted work in kProbeWork; only they lack kProbeRounds.
  const bool stores_useful_work = values[kProbeRounds].has_value();
  const double committed_share = values[kProbeCommittedShare].value_or(1);
  const double useful_work = value(kProbeWork) * (stores_useful_work ? 1 : committed_share);

  // The loss is the missing share, plus the part of the rest that no rating has covered.
  const std::optional<double> lost_work_share = named_value(record.key_figures, "lost_work_share");
  const double missing_share = std::max(value(kProbeLostShare), lost_work_share.value_or(0));
  const double missed_ratings = named_value(record.key_figures, experiment::kMissedRatingsPath).value_or(0);
  const double unrated_share = (1 - missing_share) * missed_ratings;
  const double loss = missed_ratings == 1 ? 1 : missing_share + unrated_share;  // A total loss must be exactly 1.

  const double to_nodes = measure(ScaleMeasure::hub_utilisation_to_nodes).value_or(0);
  const double to_hub = measure(ScaleMeasure::hub_utilisation_to_hub).value_or(0);
  const double hub_utilisation = std::max({value(kProbeCoordinatorUse), to_nodes, to_hub});

  return Probe{.outcome = stored_outcome(values[kProbeOutcome]),
               .time_s = value(kProbeTime),
               .speed_up = measure(ScaleMeasure::speed_up),
               .work = useful_work,
               .decisions = value(kProbeDecisions),
               .lost_share = value(kProbeLostShare),
               .loss = loss,
               .round_s = values[kProbeRoundTime],
               .cost = values[kProbeCost],
               .measure = stored_measure(value(kProbeMeasure)),
               .quality = values[kProbeQuality],
               .is_decided_by_start = values[kProbeDecidedByStart] == 1.0,
               .useful_share = (1 - loss) * committed_share,
               .useful_rate = values[kProbeUsefulRate],
               .shards = measure(ScaleMeasure::shards).value_or(0),
               .messages = measure(ScaleMeasure::messages).value_or(0),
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
               .participants = measure(ScaleMeasure::participants),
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
  const auto index = static_cast<std::size_t>(found - kProbeWaitColumns.begin());
  return waits_s.at(index).value_or(0);
}

std::optional<double> scale_figure(const TrialRecord& record, std::string_view name) {
  static const std::map<std::string_view, std::size_t> kIndices = indices_of_scale_columns();
  if (const auto found = kIndices.find(name); found != kIndices.end()) {
    const std::size_t index = found->second;
    return index < record.values.size() ? record.values[index] : std::nullopt;
  }
  // All other figures are stored by name.
  if (const std::optional<double> figure = named_value(record.figures, name)) return figure;
  return named_value(record.key_figures, name);
}

void append_probe_values(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                         const ScaleStudy& study, std::vector<std::optional<double>>& values) {
  const experiment::Summary& summary = result.summary;
  const auto rounds = static_cast<double>(summary.rounds);
  const double kept_shards = experiment::ended_shards(summary) - result.totals["lost_shards"].sum.value();
  const RunWork work = work_of(summary);
  const double flop_or_shards = work.useful_flop > 0 ? work.useful_flop : work.useful;
  const experiment::Judgement judgement = experiment::judge(summary);

  values.resize(kProbeEnd);
  values[kProbeOutcome] = static_cast<int>(judgement.outcome);
  values[kProbeTime] = summary.virtual_time_s;
  values[kProbeWork] = flop_or_shards / rounds;
  values[kProbeDecisions] = count_probe_decisions(summary);
  values[kProbeLostShare] = experiment::lost_share(summary);
  values[kProbeRoundTime] = experiment::round_s(summary);
  if (study.options().cost) values[kProbeCost] = study.options().cost(summary);
  values[kProbeMeasure] = static_cast<int>(judgement.measure);
  values[kProbeQuality] = judgement.value;
  values[kProbeDecidedByStart] = is_decided_by_start(result) ? 1 : 0;
  values[kProbePayMoved] = experiment::moved_from_stake(result.miners, result.miners.reward);
  values[kProbeUntimed] = experiment::has_untimed_messages(summary) ? 1 : 0;
  if (kept_shards > 0) values[kProbeCommittedShare] = work.useful / kept_shards;
  if (summary.virtual_time_s > 0) values[kProbeUsefulRate] = work.useful / summary.virtual_time_s;
  values[kProbeRounds] = rounds;
  values[kProbeUsefulShards] = work.useful;
  values[kProbeUsefulFlop] = work.useful_flop;
  values[kProbeSharedLink] = experiment::shares_a_link(summary) ? 1 : 0;
  values[kProbeEfficiency] = summary.parallel_efficiency;
  values[kProbeStepTime] = summary.step_time_s;
  values[kProbeIdleGroup] = largest_idle_group(result.miners);
  values[kProbeRoundTrip] = longest_round_trip_s(config, result.miners);
  set_probe_target_values(result, study, values);
  if (summary.coordinator) values[kProbeCoordinatorUse] = summary.coordinator->utilisation;
  if (summary.waits) set_probe_wait_values(*summary.waits, rounds, values);
}

bool has_probe_values(const TrialRecord& record) {
  // Every release since 0.3.0 stores the values before kProbeLostShare.
  return record.values.size() >= kProbeLostShare;
}

}  // namespace stakemine::study
