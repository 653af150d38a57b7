// SPDX-License-Identifier: Apache-2.0
#include "study/probes.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/study/journal.hpp"

#include "experiment/summary/coordinator_load.hpp"
#include "experiment/summary/lost_work.hpp"
#include "study/candidates.hpp"
#include "study/graph_candidates.hpp"
#include "study/own_work_trials.hpp"
#include "study/search_trials.hpp"
#include "study/useful_work.hpp"

#include <algorithm>
#include <numeric>
#include <string>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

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
  kProbeEnd
};

std::uint64_t probe_number(std::uint64_t nodes, std::uint64_t repetition, const std::vector<config::Override>& set) {
  std::string text = fmt::format("{} {}", nodes, repetition);
  for (const config::Override& change : set)
    text += fmt::format(" {}={}", config::pointer_of(change.path), config::to_json(change.value));
  return search_trial_number(text);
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
               .work = value(kProbeWork) * committed_share,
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
               .has_untimed_messages = values[kProbeUntimed] == 1.0};
}

// One run, with the measures of a scaling study.
class SingleRun final : public Study {
 public:
  SingleRun(const ScaleStudy& study, experiment::ExperimentConfig config, std::uint64_t repetition)
      : study_(study), config_(std::move(config)), repetition_(repetition) {}

  [[nodiscard]] std::uint64_t cell_count() const override { return 1; }
  [[nodiscard]] std::uint64_t trial_count() const override { return 1; }
  [[nodiscard]] Trial trial(std::uint64_t) const override { return {0, repetition_, config_.seed + repetition_}; }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t) const override { return config_; }
  [[nodiscard]] std::vector<std::optional<double>> measure(const Trial& trial,
                                                           const experiment::ExperimentConfig& config,
                                                           const experiment::RunResult& result) const override {
    return study_.measure(trial, config, result);
  }

 private:
  const ScaleStudy& study_;
  experiment::ExperimentConfig config_;
  std::uint64_t repetition_;
};

}  // namespace

void append_probe_values(const experiment::RunResult& result, const ScaleOptions& options,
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
  const experiment::Judgement judgement = experiment::judge(summary);
  values[kProbeOutcome] = static_cast<int>(judgement.outcome);
  values[kProbeTime] = summary.virtual_time_s;
  values[kProbeWork] = values[static_cast<std::size_t>(ScaleMeasure::work_flop)].value_or(shards / rounds);
  values[kProbeDecisions] = decisions;
  values[kProbeLoss] = experiment::lost_share(summary);
  values[kProbeRound] = experiment::round_s(summary);
  if (options.cost) values[kProbeCost] = options.cost(summary);
  values[kProbeMeasure] = static_cast<int>(judgement.measure);
  values[kProbeQuality] = judgement.value;
  values[kProbeStart] = is_decided_by_start(result) ? 1 : 0;
  values[kProbePayMoved] = experiment::moved_from_stake(result.miners, result.miners.reward);
  values[kProbeUntimed] = experiment::has_untimed_messages(summary) ? 1 : 0;
  if (shards > 0) values[kProbeUseful] = summary.useful_shards.value_or(shards) / shards;
  if (summary.virtual_time_s > 0) values[kProbeRate] = work_of(summary).useful / summary.virtual_time_s;
}

bool has_probe_values(const TrialRecord& record) {
  return record.values.size() >= kProbeLoss;
}

std::optional<double> useful_work_of_round(const TrialRecord& record) {
  const std::optional<Probe> probe = probe_of(record);
  return probe ? std::optional{probe->work} : std::nullopt;
}

experiment::ExperimentConfig base_of_size(const ScaleStudy& study, std::uint64_t nodes) {
  experiment::ExperimentConfig sized = study.base();
  rescale(sized, nodes);
  return sized;
}

// The trials of the study itself are runs of the search too: the unchanged networks, and most of the released limits.
Probes::Probes(const ScaleStudy& study, std::span<const TrialRecord> records, const Simulator* simulator)
    : study_(study), simulator_(simulator) {
  const Candidates of_largest = candidates_of(base_of_size(study, study.sizes().back()));
  for (const TrialRecord& record : records) {
    if (is_search_trial(record.trial)) {
      // As in every study, a run that has failed is tried again.
      if (record.failure.empty() || simulator == nullptr) known_[record.trial] = probe_of(record);
    } else if (record.trial < study.trial_count() && (has_probe_values(record) || !record.failure.empty())) {
      const Trial trial = study.trial(record.trial);
      const ScaleStudy::Cell cell = study.cell(trial.cell);
      if (cell.without == Limit::speed) continue;  // This trial has equal speeds, which no relief gives.
      Candidates lifted = cell.without ? of_limit(of_largest, name_of(*cell.without)) : Candidates{};
      if (cell.without == Limit::links)  // The links of graphs and regions have their own trials.
        std::erase_if(lifted, [](const Candidate& link) { return limit_of_link(link) != Limit::links; });
      if (!cell.without || !lifted.empty())
        known_[probe_number(cell.nodes, trial.repetition, overrides_of(lifted))] = probe_of(record);
    }
  }
}

std::optional<Probe> Probes::run(std::uint64_t nodes, std::uint64_t repetition,
                                 const std::vector<config::Override>& set) {
  const std::uint64_t number = probe_number(nodes, repetition, set);
  if (!known_.contains(number) && simulator_ != nullptr && !simulator_->options.stop.stop_requested())
    simulate(number, nodes, repetition, set);
  const auto found = known_.find(number);
  if (found != known_.end()) return found->second;
  ++missing_;
  return std::nullopt;
}

void Probes::simulate(std::uint64_t number, std::uint64_t nodes, std::uint64_t repetition,
                      const std::vector<config::Override>& set) {
  // The number of runs is not known in advance, so the share approaches 1 without reaching it.
  constexpr double kUsualRuns = 4;
  const double usual_nodes = kUsualRuns * std::accumulate(study_.sizes().begin(), study_.sizes().end(), 0.0);
  if (simulator_->observer) simulator_->observer(simulated_nodes_ / (simulated_nodes_ + usual_nodes), nodes);
  simulated_nodes_ += static_cast<double>(nodes);

  TrialRecord record;
  try {
    experiment::ExperimentConfig config = with_overrides(base_of_size(study_, nodes), set);
    config.runtime.threads = study_.threads().back();
    skip_work(config, study_.work_outline());
    StudyOptions options = simulator_->options;
    options.observer = nullptr;
    Journal single = Journal::in_memory();
    if (!run_study(SingleRun{study_, std::move(config), repetition}, {{.seconds = 1}}, single, options)) return;
    record = single.records().front();
  } catch (const UserError& error) {
    record.failure = error.lines().front();
  }
  // Such a failure says nothing about the change.
  if (record.failure == "out of memory") throw RunError(record.failure);
  record.trial = number;
  known_[number] = probe_of(record);
  simulator_->journal.append(std::move(record));
}

}  // namespace stakemine::study
