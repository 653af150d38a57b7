// SPDX-License-Identifier: Apache-2.0
#include "study/probes.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/study/journal.hpp"

#include "experiment/config/stop_condition.hpp"
#include "experiment/summary/coordinator_load.hpp"
#include "experiment/summary/equal_miners.hpp"
#include "experiment/summary/lost_work.hpp"
#include "study/batch/study_ranks.hpp"
#include "study/candidates.hpp"
#include "study/graph_candidates.hpp"
#include "study/own_work_trials.hpp"
#include "study/search_trials.hpp"
#include "study/useful_work.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <string>
#include <utility>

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
  kProbeEnd
};

std::uint64_t probe_number(std::uint64_t nodes, std::uint64_t repetition, const std::vector<config::Override>& set) {
  return search_trial_number(fmt::format("{} {}{}", nodes, repetition, text_of_changes(set)));
}

// Independent runs, with the measures of a scaling study. It passes on the record of each under the run's own number.
class ProbeBatch final : public Study, public TrialObserver {
 public:
  struct Run {
    std::uint64_t number = 0, repetition = 0, cell = 0;
  };
  using Store = std::function<void(TrialRecord record, std::uint64_t nodes)>;

  ProbeBatch(const ScaleStudy& study, std::vector<experiment::ExperimentConfig> cells, std::vector<Run> runs,
             Store store)
      : study_(study), cells_(std::move(cells)), runs_(std::move(runs)), store_(std::move(store)) {}

  [[nodiscard]] std::uint64_t cell_count() const override { return cells_.size(); }
  [[nodiscard]] std::uint64_t trial_count() const override { return runs_.size(); }
  [[nodiscard]] Trial trial(std::uint64_t index) const override {
    const Run& one = runs_[index];
    return {one.cell, one.repetition, cells_[one.cell].seed + one.repetition};
  }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t cell) const override { return cells_[cell]; }
  [[nodiscard]] std::vector<std::optional<double>> measure(const Trial& trial,
                                                           const experiment::ExperimentConfig& config,
                                                           const experiment::RunResult& result) const override {
    return study_.measure(trial, config, result);
  }

  void trial_finished(const TrialRecord& record, double /*share*/) override {
    // Such a failure says nothing about the change.
    if (record.failure == kLackOfMemory) {
      lacks_memory_ = true;
      return;
    }
    TrialRecord numbered = record;
    numbered.trial = runs_[record.trial].number;
    store_(std::move(numbered), cells_[runs_[record.trial].cell].miner_count());
  }

  void run(StudyOptions options, tasks::LoadedData& data) {
    options.observer = this;
    const bool may_overlap =
        runs_.size() > 1 && (options.order == StudyOptions::Order::concurrent || ranks_of_study().count() > 1);
    std::vector<CellEstimate> estimates =
        may_overlap ? estimate_cells(*this) : std::vector<CellEstimate>(cells_.size());
    // These runs are not timed, so they need no warming up, which a short estimate would cause.
    for (CellEstimate& estimate : estimates) estimate.seconds = 1;
    (void)run_search_step(*this, estimates, options, data);
    if (lacks_memory_) throw RunError(kLackOfMemory);
  }

 private:
  static constexpr const char* kLackOfMemory = "out of memory";

  const ScaleStudy& study_;
  std::vector<experiment::ExperimentConfig> cells_;
  std::vector<Run> runs_;
  Store store_;
  bool lacks_memory_ = false;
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

}  // namespace

std::string text_of_changes(const std::vector<config::Override>& set) {
  std::string text;
  for (const config::Override& change : set)
    text += fmt::format(" {}={}", config::pointer_of(change.path), config::to_json(change.value));
  return text;
}

// A `stop_when` on time, bytes or faults only ends the run.
std::optional<config::Condition> target_of(const ScaleStudy& study) {
  if (const std::optional<double> accuracy = study.options().target_accuracy)
    return config::Condition{.figure = "test_accuracy", .limit = *accuracy};
  std::optional<config::Condition> stop = experiment::stop_condition(study.base());
  if (stop && (stop->figure.starts_with("test_") || stop->figure.starts_with("train_"))) return stop;
  return std::nullopt;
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
               .rounds = values[kProbeRounds],
               .useful_shards = values[kProbeUsefulShards],
               .useful_flop = values[kProbeUsefulFlop],
               .time_to_target_s = values[kProbeTargetTime],
               .rounds_to_target = values[kProbeTargetRounds],
               .target_figure = values[kProbeTargetFigure],
               .shares_a_link = values[kProbeSharedLink] == 1.0,
               .waits_s = {values.begin() + kProbeWaits, values.begin() + kProbeEfficiency},
               .parallel_efficiency = values[kProbeEfficiency],
               .step_time_s = values[kProbeStepTime]};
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
  if (!summary.waits) return;
  std::size_t place = kProbeWaits;
  for (const double time_s : summary.waits->times_s) values[place++] = time_s / rounds;
  for (const double time_s : {summary.waits->absent_s, summary.waits->hub_s}) values[place++] = time_s / rounds;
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
  if (const std::optional<double> accuracy = study.options().target_accuracy)
    sized.stop_when = fmt::format("test_accuracy >= {}", *accuracy);
  return sized;
}

// The trials of the study itself are runs of the search too: the unchanged networks, and most of the released limits.
// That does not hold with a target accuracy, at which only the runs of the search stop.
Probes::Probes(const ScaleStudy& study, std::span<const TrialRecord> records, const Simulator* simulator)
    : study_(study), simulator_(simulator) {
  const bool lifts_limits = study.cell_count() > study.grid_cells();
  const Candidates of_largest = lifts_limits ? candidates_of(base_of_size(study, study.sizes().back())) : Candidates{};
  for (const TrialRecord& record : records) {
    if (is_search_trial(record.trial)) {
      // As in every study, a run that has failed is tried again.
      if (record.failure.empty() || simulator == nullptr) known_[record.trial] = probe_of(record);
    } else if (record.trial < study.trial_count() && (has_probe_values(record) || !record.failure.empty())) {
      const Trial trial = study.trial(record.trial);
      const ScaleStudy::Cell cell = study.cell(trial.cell);
      if (!cell.without && trial.repetition == 0) curve_[cell.nodes] = probe_of(record);
      if (study.options().target_accuracy) continue;
      if (cell.without == Limit::speed) continue;  // This trial has equal speeds, which no relief gives.
      Candidates lifted = cell.without ? of_limit(of_largest, name_of(*cell.without)) : Candidates{};
      if (cell.without == Limit::links)  // The links of graphs and regions have their own trials.
        std::erase_if(lifted, [](const Candidate& link) { return limit_of_link(link) != Limit::links; });
      if (!cell.without || !lifted.empty())
        known_[probe_number(cell.nodes, trial.repetition, overrides_of(lifted))] = probe_of(record);
    }
  }
}

void Probes::prepare(std::span<const ProbeRequest> batch) {
  if (simulator_ == nullptr || simulator_->options.stop.stop_requested()) return;
  std::vector<ProbeBatch::Run> runs;
  std::vector<experiment::ExperimentConfig> cells;
  std::map<std::uint64_t, std::size_t> cell_of;  // by the number under the first seed
  for (const auto& [nodes, repetition, set] : batch) {
    const std::uint64_t number = probe_number(nodes, repetition, set);
    if (known_.contains(number) || std::ranges::count(runs, number, &ProbeBatch::Run::number) > 0) continue;
    try {
      const std::uint64_t key = probe_number(nodes, 0, set);
      if (!cell_of.contains(key)) {
        cells.push_back(with_overrides(base_of_size(study_, nodes), set));
        cells.back().runtime.threads = study_.threads().back();
        skip_work(cells.back(), study_.work_outline());
        cell_of[key] = cells.size() - 1;
      }
      runs.push_back({number, repetition, cell_of[key]});
    } catch (const UserError& error) {
      store({.trial = number, .failure = error.lines().front(), .digest = {}, .values = {}, .cost = {}}, nodes);
    }
  }
  if (runs.empty()) return;
  ProbeBatch together{study_, std::move(cells), std::move(runs),
                      [this](TrialRecord record, std::uint64_t nodes) { store(std::move(record), nodes); }};
  together.run(simulator_->options, data_);
}

std::optional<Probe> Probes::run(const ProbeRequest& request) {
  prepare({&request, 1});
  const auto found = known_.find(probe_number(request.nodes, request.repetition, request.set));
  if (found != known_.end()) return found->second;
  ++missing_;
  return std::nullopt;
}

std::optional<Probe> Probes::of_curve(std::uint64_t nodes) {
  return curve_.contains(nodes) ? curve_[nodes] : run({.nodes = nodes});
}

void Probes::store(TrialRecord record, std::uint64_t nodes) {
  known_[record.trial] = probe_of(record);
  simulator_->journal.append(std::move(record));
  // The number of runs is not known in advance, so the share approaches 1 without reaching it.
  constexpr double kUsualRuns = 4;
  const double usual_nodes = kUsualRuns * std::accumulate(study_.sizes().begin(), study_.sizes().end(), 0.0);
  simulated_nodes_ += static_cast<double>(nodes);
  if (simulator_->observer) simulator_->observer(simulated_nodes_ / (simulated_nodes_ + usual_nodes), nodes);
}

}  // namespace stakemine::study
