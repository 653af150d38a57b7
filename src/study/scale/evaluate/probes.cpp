// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/probes.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/study/limits.hpp"

#include "core/input_transcript.hpp"
#include "study/batch/lack_of_memory.hpp"
#include "study/own_work_trials.hpp"
#include "study/runs/random_draws.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// This fact marks the record of a config that was refused before it could run.
constexpr const char* kIllegalFact = "/illegal";

std::string text_of_network(const ProbeRequest& request, std::uint64_t simulated_miners) {
  return fmt::format("{}{}{}{}", text_of_changes(request.set), mark_of(request.hardware),
                     request.order == GroupOrder::reversed ? " reversed" : "",
                     simulated_miners < request.nodes ? fmt::format(" miniature {}", simulated_miners) : "");
}

RecordLayout layout_of_long_runs() {
  return {RecordLayout::Kind::scale, {"round_s", "lost_share", "lost_work_share"}};
}

double messages_of_curve(const ScaleStudy& study, std::span<const TrialRecord> records) {
  std::map<std::pair<std::uint64_t, std::uint64_t>, double> by_size_and_seed;
  for (const TrialRecord& record : records) {
    if (record.trial >= study.grid_trials()) continue;
    const Trial trial = study.trial(record.trial);
    by_size_and_seed[{study.cell(trial.cell).nodes, trial.repetition}] =
        messages_of(probe_of(record).value_or(Probe{}));
  }
  double messages = 0;
  for (const auto& one : by_size_and_seed) messages += one.second;
  return messages;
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
                                               .estimates_tcp = false}}),
      has_users_code_(has_users_code(study.base())),
      budget_(study, messages_of_curve(study, records)) {
  reuse_trials(records);
}

std::uint64_t Probes::simulated_miners(const ProbeRequest& request) {
  if (request.fidelity == Fidelity::real || !has_miniatures_ || !keeps_miniature(request.set)) return request.nodes;
  const auto [place, is_new] = miniatures_.try_emplace(request.nodes);
  if (is_new) place->second = miners_of_miniature(study_, request.nodes);
  return place->second;
}

std::uint64_t Probes::number_of(const ProbeRequest& request) {
  return search_trial_number(
      fmt::format("{} {}{}", request.nodes, request.repetition, text_of_network(request, simulated_miners(request))));
}

// The search reuses the trials of the curve. With a target accuracy it cannot, because only its own runs stop at the
// target.
void Probes::reuse_trials(std::span<const TrialRecord> records) {
  for (const TrialRecord& record : records) {
    if (record.trial >= study_.trial_count() || (!has_probe_values(record) && record.failure.empty())) continue;
    const Trial trial = study_.trial(record.trial);
    const auto [nodes, threads, limit] = study_.cell(trial.cell);
    if (record.failure.empty()) runs_.alias(record.trial, record);
    if (limit) continue;
    if (trial.repetition == 0) curve_[nodes] = probe_of(record);
    if (!study_.options().target_accuracy) runs_.alias(number_of({nodes, trial.repetition}), record);
  }
}

// A rule that counts miners may refuse so few, or give them another amount of work.
void Probes::check_miniature() {
  constexpr double kSameShards = 1.25;
  const ProbeRequest largest{.nodes = study_.sizes().back(), .fidelity = Fidelity::miniature};
  if (simulated_miners(largest) == largest.nodes) return;
  const std::optional<Probe> small = run(largest), real = of_curve(largest.nodes);
  has_miniatures_ = small && (!real || std::abs(std::log(small->shards / real->shards)) < std::log(kSameShards));
}

// Trials that are left out keep their numbers, so the journals of all releases agree on them.
std::optional<SpeedFactor> Probes::gain_without(Limit limit, std::uint64_t seeds) {
  std::vector<std::uint64_t> numbers;
  RunRequest request;
  for (std::uint64_t number = 0; number < study_.trial_count(); ++number) {
    const Trial trial = study_.trial(number);
    const std::optional<Limit> lifted = study_.cell(trial.cell).without;
    if (trial.repetition >= seeds || lifted.value_or(limit) != limit) continue;
    numbers.push_back(number);
    if (!lifted) continue;
    request.config = [this, trial] { return study_.config(trial.cell); };
    request.runs.push_back({number, trial});
  }
  if (!runs_.prepare({&request, 1})) ++missing_;
  std::vector<TrialRecord> records;
  for (const std::uint64_t number : numbers)
    if (const TrialRecord* const record = runs_.find(number)) records.push_back(*record);
  for (const auto& [number, trial] : request.runs) {
    const TrialRecord* const record = runs_.find(number);
    if (record == nullptr || record->failure.empty()) continue;
    const std::uint64_t nodes = study_.sizes().back();
    note_failure(*record, {nodes, trial.repetition, changes_without(limit, base_of_size(study_, nodes))});
  }
  const std::vector<Gain> gains = gains_without_limits(study_, records);
  return gains.empty() ? std::nullopt : std::optional{SpeedFactor{gains.front().factor, gains.front().interval}};
}

experiment::ExperimentConfig Probes::config_of(const ProbeRequest& request, std::uint64_t miners) const {
  const MutedInputNotes of_changed_config;
  experiment::ExperimentConfig changed =
      on_hardware(with_overrides(base_of_size(study_, request.nodes), request.set), request.hardware, request.set);
  if (miners < request.nodes) changed = miniature_of(std::move(changed), miners);
  if (request.order == GroupOrder::reversed) std::ranges::reverse(changed.miners);
  changed.runtime.threads = study_.threads().back();
  skip_work(changed, study_.work_outline());
  return changed;
}

void Probes::prepare(std::span<const ProbeRequest> batch) {
  if (simulator_ == nullptr || simulator_->options.stop.stop_requested()) return;
  std::vector<RunRequest> requests;
  std::map<std::uint64_t, std::size_t> places;  // by the number under the first seed
  for (const ProbeRequest& request : batch) {
    const std::uint64_t number = number_of(request);
    if (runs_.find(number) != nullptr) continue;
    const std::uint64_t key =
        number_of({request.nodes, 0, request.set, request.hardware, request.fidelity, request.order});
    const Trial trial{request.nodes, request.repetition, study_.base().seed + request.repetition};
    try {
      if (!places.contains(key)) {
        experiment::ExperimentConfig changed = config_of(request, simulated_miners(request));
        places[key] = requests.size();
        requests.push_back({[kept = std::move(changed)] { return kept; }});
      }
      requests[places[key]].runs.push_back({number, trial});
    } catch (const UserError& error) {
      TrialRecord refusal{.trial = number, .failure = error.lines().front(), .digest = {}, .values = {}, .cost = {}};
      refusal.figures = {{kIllegalFact, 1}};
      runs_.store(refusal, trial);
    }
  }
  runs_.prepare(requests);
}

std::optional<Probe> Probes::run(const ProbeRequest& request) {
  prepare({&request, 1});
  const std::uint64_t number = number_of(request);
  const TrialRecord* const record = runs_.find(number);
  if (record == nullptr) {
    ++missing_;
    return std::nullopt;
  }
  if (lacks_memory(*record)) without_memory_.insert(number);
  note_failure(*record, request);
  const std::optional<Probe> found = probe_of(*record);
  if (!found) return std::nullopt;
  return enlarged(*found, static_cast<double>(request.nodes) / static_cast<double>(simulated_miners(request)));
}

void Probes::note_failure(const TrialRecord& record, const ProbeRequest& request) {
  if (record.failure.empty() || !has_users_code_) return;
  if (lacks_memory(record) || named_value(record.figures, kIllegalFact)) return;
  failed_[record.trial] = {request.nodes, request.set, study_.base().seed + request.repetition, record.failure};
}

std::vector<FailedRun> Probes::failed_runs() const {
  std::vector<FailedRun> runs;
  for (const auto& [number, run] : failed_) runs.push_back(run);
  std::ranges::stable_sort(runs, {}, [](const FailedRun& run) {
    return std::tuple{run.set.size(), run.nodes, text_of_changes(run.set), run.seed};
  });
  return runs;
}

std::span<const experiment::RunNote> Probes::notes_of(const Probe& run) const {
  const TrialRecord* const record = runs_.find(run.trial);
  STAKEMINE_ASSERT(record != nullptr, "each probe has a record");
  return record->notes;
}

bool Probes::has_lacked_memory(const ProbeRequest& request) {
  return without_memory_.contains(number_of(request));
}

std::vector<Probe> Probes::run_seeds(std::uint64_t nodes, std::uint64_t seeds,
                                     const std::vector<config::Override>& set) {
  return run_seeds({nodes, 0, set}, seeds);
}

std::vector<Probe> Probes::run_seeds(ProbeRequest request, std::uint64_t seeds) {
  std::vector<ProbeRequest> batch;
  for (request.repetition = 0; request.repetition < seeds; ++request.repetition) batch.push_back(request);
  prepare(batch);
  std::vector<Probe> found;
  for (const ProbeRequest& one : batch) {
    const std::optional<Probe> probe = run(one);
    if (!probe || !probe->round_s) return {};
    found.push_back(*probe);
  }
  return found;
}

std::shared_ptr<const LongRun> Probes::long_run(std::uint64_t nodes, std::uint64_t seeds,
                                                const std::vector<config::Override>& set) {
  if (target_of(study_) || run_seeds(nodes, study_.repetitions(nodes)).empty()) return nullptr;
  if (!stored_longer_length(layout_of_long_runs().view(*runs_.find(number_of({.nodes = nodes}))).figures))
    return nullptr;
  if (const ProbeRequest small{nodes, 0, set, Hardware::as_described, Fidelity::miniature};
      simulated_miners(small) < nodes)
    if (auto found = long_run(small, kSearchSeeds); found != nullptr && !found->misleads() && found->failure.empty())
      return found;
  return long_run({nodes, 0, set}, seeds);
}

std::shared_ptr<const LongRun> Probes::long_run(const ProbeRequest& request, std::uint64_t seeds) {
  if (run_seeds(request, seeds).empty()) return nullptr;
  const std::uint64_t miners = simulated_miners(request);
  LongRunSubject subject{.name = std::to_string(request.nodes) + text_of_network(request, miners),
                         .config = [&] { return config_of(request, miners); },
                         .first_trial = {request.nodes, 0, study_.base().seed},
                         .layout = layout_of_long_runs(),
                         .figures = {{"round_s"}, {"lost_share"}, {"lost_work_share"}}};
  for (ProbeRequest one = request; one.repetition < seeds; ++one.repetition)
    subject.short_runs.push_back(subject.layout.view(*runs_.find(number_of(one))));
  if (is_large(study_)) subject.most_assignments = std::max(kQuickAssignments, budget_.of_extras() / 2);
  subject.is_miniature = miners < request.nodes;
  if (!study_.options().seeks_advice) subject.most_assignments = kQuickAssignments;
  std::shared_ptr<const LongRun> found = repeat_for_longer(std::move(subject), runs_);
  if (found != nullptr && found->lacks_runs) ++missing_;
  return found;
}

std::optional<Probe> Probes::of_curve(std::uint64_t nodes) {
  return curve_.contains(nodes) ? curve_[nodes] : run({.nodes = nodes});
}

void Probes::observe(const TrialRecord& record, const Trial& trial) {
  progress_.count_run();
  if (simulator_->observer)
    simulator_->observer(progress_, is_search_trial(record.trial) ? trial.cell : study_.sizes().back());
}

}  // namespace stakemine::study
