// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/probes.hpp"

#include "stakemine/core/error.hpp"

#include "core/input_transcript.hpp"
#include "study/batch/lack_of_memory.hpp"
#include "study/own_work_trials.hpp"
#include "study/scale/evaluate/limit_trials.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

std::uint64_t probe_number(const ProbeRequest& one) {
  return search_trial_number(
      fmt::format("{} {}{}{}", one.nodes, one.repetition, text_of_changes(one.set), mark_of(one.hardware)));
}

}  // namespace

experiment::ExperimentConfig base_of_size(const ScaleStudy& study, std::uint64_t nodes) {
  experiment::ExperimentConfig sized = study.base();
  rescale(sized, nodes);
  if (const std::optional<double> accuracy = study.options().target_accuracy)
    sized.stop_when = fmt::format("test_accuracy >= {}", *accuracy);
  return sized;
}

experiment::ExperimentConfig config_of_design(const ScaleStudy& study, const DecidedDesign& design) {
  std::vector<config::Override> set = design.set;
  set.push_back({{"rounds"}, design.rounds});
  return with_overrides(base_of_size(study, design.nodes), set);
}

Probes::Probes(const ScaleStudy& study, std::span<const TrialRecord> records, const Simulator* simulator)
    : study_(study),
      simulator_(simulator),
      runs_(simulator == nullptr ? SearchRuns{records}
                                 : SearchRuns{{.journal = &simulator->journal,
                                               .options = simulator->options,
                                               .measure = std::bind_front(&ScaleStudy::measure, &study),
                                               .observer = std::bind_front(&Probes::observe, this),
                                               .estimates_tcp = false}}) {
  reuse_trials(records);
}

// The search reuses the study's own trials: the unchanged networks, and most of those without a limit. With a target
// accuracy it cannot, because only its own runs stop at the target.
void Probes::reuse_trials(std::span<const TrialRecord> records) {
  std::map<std::optional<Limit>, std::vector<config::Override>> lifted;
  for (const TrialRecord& record : records) {
    if (record.trial >= study_.trial_count() || (!has_probe_values(record) && record.failure.empty())) continue;
    const Trial trial = study_.trial(record.trial);
    const auto [nodes, threads, limit] = study_.cell(trial.cell);
    if (record.failure.empty()) runs_.alias(record.trial, record);
    if (!limit && trial.repetition == 0) curve_[nodes] = probe_of(record);
    if (study_.options().target_accuracy || limit == Limit::speed) continue;  // No relief gives equal speeds.
    if (limit && !lifted.contains(limit)) lifted[limit] = changes_without(*limit, base_of_size(study_, nodes));
    if (!limit || !lifted[limit].empty()) runs_.alias(probe_number({nodes, trial.repetition, lifted[limit]}), record);
  }
}

void Probes::run_limit_trials() {
  if (simulator_ != nullptr && prepare_limit_trials(study_, runs_)) reuse_trials(simulator_->journal.records());
}

experiment::ExperimentConfig Probes::config_of(const ProbeRequest& request) const {
  const MutedInputNotes of_changed_config;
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
}

std::optional<Probe> Probes::run(const ProbeRequest& request) {
  prepare({&request, 1});
  const std::uint64_t number = probe_number(request);
  const TrialRecord* const record = runs_.find(number);
  if (record == nullptr) {
    ++missing_;
    return std::nullopt;
  }
  if (lacks_memory(*record)) without_memory_.insert(number);
  return probe_of(*record);
}

bool Probes::has_lacked_memory(const ProbeRequest& request) const {
  return without_memory_.contains(probe_number(request));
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
                                                const std::vector<config::Override>& set) {
  if (target_of(study_) || run_seeds(nodes, study_.repetitions(nodes)).empty()) return nullptr;
  const RecordLayout layout{RecordLayout::Kind::scale, {"round_s", "lost_share", "lost_work_share"}};
  const RunView unchanged = layout.view(*runs_.find(probe_number({.nodes = nodes})));
  if (!stored_longer_length(unchanged.figures) || run_seeds(nodes, seeds, set).empty()) return nullptr;
  LongRunSubject subject{.name = std::to_string(nodes) + text_of_changes(set),
                         .config =
                             [&] {
                               return config_of({nodes, 0, set});
                             },
                         .first_trial = {nodes, 0, study_.base().seed},
                         .layout = layout,
                         .figures = {{"round_s"}, {"lost_share"}, {"lost_work_share"}}};
  for (std::uint64_t seed = 0; seed < seeds; ++seed)
    subject.short_runs.push_back(layout.view(*runs_.find(probe_number({nodes, seed, set}))));
  if (!study_.options().seeks_advice) subject.most_assignments = kQuickAssignments;
  std::shared_ptr<const LongRun> found = repeat_for_longer(std::move(subject), runs_);
  if (found != nullptr && found->lacks_runs) ++missing_;
  return found;
}

std::optional<Probe> Probes::of_curve(std::uint64_t nodes) {
  return curve_.contains(nodes) ? curve_[nodes] : run({.nodes = nodes});
}

void Probes::observe(const TrialRecord& record, const Trial& trial) {
  const std::uint64_t nodes = is_search_trial(record.trial) ? trial.cell : study_.sizes().back();
  // The number of runs is not known in advance, so the share approaches 1 without reaching it.
  constexpr double kUsualRuns = 4;
  const double usual_nodes = kUsualRuns * std::accumulate(study_.sizes().begin(), study_.sizes().end(), 0.0);
  simulated_nodes_ += static_cast<double>(nodes);
  if (simulator_->observer) simulator_->observer(simulated_nodes_ / (simulated_nodes_ + usual_nodes), nodes);
}

}  // namespace stakemine::study
