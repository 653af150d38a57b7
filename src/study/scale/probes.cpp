// SPDX-License-Identifier: Apache-2.0
#include "study/scale/probes.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"

#include "experiment/config/stop_condition.hpp"
#include "experiment/summary/coordinator_load.hpp"
#include "experiment/summary/equal_miners.hpp"
#include "experiment/summary/lost_work.hpp"
#include "study/judge/useful_work.hpp"
#include "study/own_work_trials.hpp"
#include "study/scale/candidates.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr const char* kLackOfMemory = "out of memory";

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
  kProbeEnd
};

std::uint64_t probe_number(const ProbeRequest& one) {
  return search_trial_number(
      fmt::format("{} {}{}{}", one.nodes, one.repetition, text_of_changes(one.set), mark_of(one.hardware)));
}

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

}  // namespace

std::string text_of_changes(const std::vector<config::Override>& set) {
  std::string text;
  for (const config::Override& change : set)
    text += fmt::format(" {}={}", config::pointer_of(change.path), config::to_json(change.value));
  return text;
}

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
  return Probe{.outcome = stored_outcome(values[kProbeOutcome]),
               .time_s = value(kProbeTime),
               .speed_up = values[static_cast<std::size_t>(ScaleMeasure::speed_up)],
               .work = value(kProbeWork) * (values[kProbeRounds] ? 1 : committed_share),
               .decisions = value(kProbeDecisions),
               .lost_share = value(kProbeLoss),
               .round_s = values[kProbeRound],
               .cost = values[kProbeCost],
               .measure = stored_measure(value(kProbeMeasure)),
               .quality = values[kProbeQuality],
               .is_decided_by_start = values[kProbeStart] == 1.0,
               .useful_share = (1 - value(kProbeLoss)) * committed_share,
               .useful_rate = values[kProbeRate],
               .shards = value(static_cast<std::size_t>(ScaleMeasure::shards)),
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
               .facts = facts_of(record)};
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
                                                   {"coordinator/utilisation", kProbeCoordinatorUse}};
    for (std::size_t i = 0; i < kScaleMeasures; ++i) places[scale_measure_names()[i]] = i;
    for (std::size_t i = 0; i < kProbeWaitColumns.size(); ++i) places[kProbeWaitColumns[i]] = kProbeWaits + i;
    return places;
  }();
  if (const auto place = kPlaces.find(name); place != kPlaces.end())
    return place->second < record.values.size() ? record.values[place->second] : std::nullopt;
  for (const auto* const named : {&record.figures, &record.key_figures})
    if (const auto found = std::ranges::find(*named, name, &experiment::KeyFigure::path); found != named->end())
      return found->value;
  return std::nullopt;
}

void append_probe_values(const experiment::RunResult& result, const ScaleStudy& study,
                         std::vector<std::optional<double>>& values) {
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
  append_target_values(result, study, values);
  if (summary.coordinator) values[kProbeCoordinatorUse] = summary.coordinator->utilisation;
  if (!summary.waits) return;
  values[kProbeRetries] = summary.waits->retry_s / rounds;
  std::size_t place = kProbeWaits;
  for (const double time_s : summary.waits->times_s) values[place++] = time_s / rounds;
  for (const double time_s : {summary.waits->absent_s, summary.waits->hub_s}) values[place++] = time_s / rounds;
}

bool has_probe_values(const TrialRecord& record) {
  return record.values.size() >= kProbeLoss;
}

experiment::ExperimentConfig base_of_size(const ScaleStudy& study, std::uint64_t nodes) {
  experiment::ExperimentConfig sized = study.base();
  rescale(sized, nodes);
  if (const std::optional<double> accuracy = study.options().target_accuracy)
    sized.stop_when = fmt::format("test_accuracy >= {}", *accuracy);
  return sized;
}

// The search reuses the study's own trials: the unchanged networks, and most of those without a limit. With a target
// accuracy it cannot, because only its own runs stop at the target.
Probes::Probes(const ScaleStudy& study, std::span<const TrialRecord> records, const Simulator* simulator)
    : study_(study),
      simulator_(simulator),
      runs_(simulator == nullptr ? SearchRuns{records}
                                 : SearchRuns{{.journal = &simulator->journal,
                                               .options = simulator->options,
                                               .measure = std::bind_front(&ScaleStudy::measure, &study),
                                               .observer = std::bind_front(&Probes::observe, this)}}) {
  std::map<std::optional<Limit>, std::vector<config::Override>> lifted;
  for (const TrialRecord& record : records) {
    if (record.trial >= study.trial_count() || (!has_probe_values(record) && record.failure.empty())) continue;
    const Trial trial = study.trial(record.trial);
    const auto [nodes, threads, limit] = study.cell(trial.cell);
    if (!limit && trial.repetition == 0) curve_[nodes] = probe_of(record);
    if (study.options().target_accuracy || limit == Limit::speed) continue;  // No relief gives equal speeds.
    if (limit && !lifted.contains(limit)) lifted[limit] = changes_without(*limit, base_of_size(study, nodes));
    if (!limit || !lifted[limit].empty()) runs_.alias(probe_number({nodes, trial.repetition, lifted[limit]}), record);
  }
}

experiment::ExperimentConfig Probes::config_of(const ProbeRequest& request) const {
  experiment::ExperimentConfig changed =
      on_hardware(with_overrides(base_of_size(study_, request.nodes), request.set), request.hardware, request.set);
  changed.runtime.threads = study_.threads().back();
  skip_work(changed, study_.work_outline());
  return changed;
}

void Probes::prepare(std::span<const ProbeRequest> batch) {
  if (simulator_ == nullptr || simulator_->options.stop.stop_requested()) return;
  std::vector<RunRequest> requests;
  std::map<std::uint64_t, std::size_t> places;  // by the number under the first seed
  for (const auto& [nodes, repetition, set, hardware] : batch) {
    const std::uint64_t number = probe_number({nodes, repetition, set, hardware}),
                        key = probe_number({nodes, 0, set, hardware});
    if (runs_.find(number) != nullptr) continue;
    const Trial trial{nodes, repetition, study_.base().seed + repetition};
    try {
      if (!places.contains(key)) {
        experiment::ExperimentConfig changed = config_of({nodes, repetition, set, hardware});
        places[key] = requests.size();
        requests.push_back({[kept = std::move(changed)] { return kept; }});
      }
      requests[places[key]].runs.push_back({number, trial});
    } catch (const UserError& error) {
      runs_.store({.trial = number, .failure = error.lines().front(), .digest = {}, .values = {}, .cost = {}}, trial);
    }
  }
  runs_.prepare(requests);
  if (lacks_memory_) throw RunError(kLackOfMemory);  // Such a failure says nothing about the change.
}

std::optional<Probe> Probes::run(const ProbeRequest& request) {
  prepare({&request, 1});
  if (const TrialRecord* const record = runs_.find(probe_number(request))) return probe_of(*record);
  ++missing_;
  return std::nullopt;
}

std::vector<Probe> Probes::run_seeds(std::uint64_t nodes, std::uint64_t seeds,
                                     const std::vector<config::Override>& set) {
  std::vector<ProbeRequest> batch;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) batch.push_back({nodes, seed, set});
  prepare(batch);
  std::vector<Probe> found;
  for (const ProbeRequest& request : batch) {
    const std::optional<Probe> probe = run(request);
    if (!probe || !probe->round_s) return {};
    found.push_back(*probe);
  }
  return found;
}

std::shared_ptr<const LongRun> Probes::long_run(std::uint64_t nodes, std::uint64_t seeds,
                                                const std::vector<config::Override>& set, const LongRun* unchanged) {
  if (target_of(study_) || run_seeds(nodes, seeds, set).empty()) return nullptr;
  LongRunSubject subject{.name = std::to_string(nodes) + text_of_changes(set),
                         .config =
                             [&] {
                               return config_of({nodes, 0, set});
                             },
                         .first_trial = {nodes, 0, study_.base().seed},
                         .figures = {{"round_s", kProbeRound}, {"lost_share", kProbeLoss}}};
  for (std::uint64_t seed = 0; seed < seeds; ++seed)
    subject.short_runs.push_back(*runs_.find(probe_number({nodes, seed, set})));
  // If five seeds have found the unchanged network steady, the change of its first seed was chance. A changed network
  // meets the same faults under that seed, and keeps its gain if it changes by the same factor.
  if (unchanged != nullptr && std::abs(unchanged->throughput_factor() - 1) < kNotableDrift)
    subject.figures.front().harmless_factor = unchanged->drift_of("round_s").first_seed_factor;
  std::shared_ptr<const LongRun> found = repeat_for_longer(std::move(subject), runs_);
  lacks_memory_ = false;  // The failure of a longer run is reported, and does not end the study.
  if (found != nullptr && found->lacks_runs) ++missing_;
  return found;
}

std::optional<Probe> Probes::of_curve(std::uint64_t nodes) {
  return curve_.contains(nodes) ? curve_[nodes] : run({.nodes = nodes});
}

void Probes::observe(const TrialRecord& record, const Trial& trial) {
  const std::uint64_t nodes = trial.cell;
  lacks_memory_ = lacks_memory_ || record.failure == kLackOfMemory;
  // The number of runs is not known in advance, so the share approaches 1 without reaching it.
  constexpr double kUsualRuns = 4;
  const double usual_nodes = kUsualRuns * std::accumulate(study_.sizes().begin(), study_.sizes().end(), 0.0);
  simulated_nodes_ += static_cast<double>(nodes);
  if (simulator_->observer) simulator_->observer(simulated_nodes_ / (simulated_nodes_ + usual_nodes), nodes);
}

}  // namespace stakemine::study
