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

// Returns a text that tells this network from all others of its size in a journal.
std::string text_of_network(const ProbeRequest& request, std::uint64_t simulated_miners) {
  const char* const order = request.order == GroupOrder::reversed ? " reversed" : "";
  const bool is_miniature = simulated_miners < request.nodes;
  const std::string miniature = is_miniature ? fmt::format(" miniature {}", simulated_miners) : "";
  return fmt::format("{}{}{}{}", text_of_changes(request.set), mark_of(request.hardware), order, miniature);
}

StudyMetrics metrics_of_long_runs() {
  return StudyMetrics{
      {{"round_time_s", "round_s"}, {common_figure::kLostShare, "lost_share"}, {"", "lost_work_share"}}};
}

// The runs of the search need none of the user's own figures.
Meter meter_of_search(const ScaleStudy& study) {
  return [&study](const Trial& /*trial*/, const auto& config, const auto& result) {
    return measure_scale_run(study, config, result);
  };
}

// Sums the messages of the runs of the curve. Each size and seed counts once, even if it has several records.
double messages_of_curve(const ScaleStudy& study, std::span<const TrialRecord> records) {
  std::map<std::pair<std::uint64_t, std::uint64_t>, double> by_size_and_seed;
  for (const TrialRecord& record : records) {
    if (record.trial >= study.grid_trials()) continue;  // The run is not on the curve.
    const Trial trial = study.trial(record.trial);
    const std::uint64_t nodes = study.cell(trial.cell).nodes;
    const Probe run = probe_of(record).value_or(Probe{});
    by_size_and_seed[{nodes, trial.repetition}] = messages_of(run);
  }
  double total = 0;
  for (const auto& [size_and_seed, messages] : by_size_and_seed) total += messages;
  return total;
}

// Returns the record of a run whose config is illegal.
TrialRecord record_of_refusal(std::uint64_t number, const UserError& error) {
  TrialRecord refusal{.trial = number, .failure = error.lines().front(), .digest = {}, .cost = {}};
  refusal.figures = {{kIllegalFact, 1}};
  return refusal;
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
                                               .measure = meter_of_search(study),
                                               .observer = std::bind_front(&Probes::observe, this)}}),
      has_users_code_(has_users_code(study.base())),
      budget_(study, messages_of_curve(study, records)) {
  reuse_trials(records);
}

std::uint64_t Probes::simulated_miners(const ProbeRequest& request) {
  const bool may_shrink = request.fidelity == Fidelity::miniature && has_miniatures_ && keeps_miniature(request.set);
  if (!may_shrink) return request.nodes;
  const auto [entry, is_new] = miniatures_.try_emplace(request.nodes);
  if (is_new) entry->second = miners_of_miniature(study_, request.nodes);
  return entry->second;
}

// Returns the number that the run has in the journal.
std::uint64_t Probes::number_of(const ProbeRequest& request) {
  const std::string network = text_of_network(request, simulated_miners(request));
  return search_trial_number(fmt::format("{} {}{}", request.nodes, request.repetition, network));
}

// Makes the study's own trials known to the search, so that it does not simulate them again.
void Probes::reuse_trials(std::span<const TrialRecord> records) {
  for (const TrialRecord& record : records) {
    if (record.trial >= study_.trial_count()) continue;  // It is a run of the search.
    const bool has_failed = !record.failure.empty();
    if (!has_failed && !has_probe_values(record)) continue;  // An older journal lacks the figures.
    const Trial trial = study_.trial(record.trial);
    const auto [nodes, threads, lifted_limit] = study_.cell(trial.cell);
    // Register the record under its own number, by which gain_without() looks for it.
    if (!has_failed) runs_.alias(record.trial, record);
    if (lifted_limit) continue;

    // The trial is on the curve.
    if (trial.repetition == 0) curve_[nodes] = probe_of(record);
    // Let it stand for the search's run of the unchanged network too. With a target accuracy it cannot, because only
    // the search's runs stop at the target.
    if (!study_.options().target_accuracy) runs_.alias(number_of({nodes, trial.repetition}), record);
  }
}

void Probes::check_miniature() {
  constexpr double kMaxRatioOfShards = 1.25;
  const ProbeRequest largest{.nodes = study_.sizes().back(), .fidelity = Fidelity::miniature};
  if (simulated_miners(largest) == largest.nodes) return;  // It has no miniature.
  // Require that the miniature runs, and has about the shards of its network. A rule that counts miners may refuse so
  // few, or give them another amount of work.
  const std::optional<Probe> miniature = run(largest);
  const std::optional<Probe> real = of_curve(largest.nodes);
  has_miniatures_ = miniature.has_value();
  if (!miniature || !real) return;
  // run() has enlarged the shards of the miniature to the real size, so the ratio should be near 1.
  const double ratio = miniature->shards / real->shards;
  has_miniatures_ = std::abs(std::log(ratio)) < std::log(kMaxRatioOfShards);
}

std::optional<SpeedFactor> Probes::gain_without(Limit limit, std::uint64_t seeds) {
  // Select the trials to compare, and simulate those that lift the limit. They keep the numbers that the study gives
  // them, so that the journals of all releases agree.
  std::vector<std::uint64_t> numbers;  // of the trials of the curve, and of those that lift the limit
  RunRequest request;                  // for the trials that lift the limit
  for (std::uint64_t number = 0; number < study_.trial_count(); ++number) {
    const Trial trial = study_.trial(number);
    const std::optional<Limit> lifted = study_.cell(trial.cell).without;
    const bool lifts_other_limit = lifted && *lifted != limit;
    if (trial.repetition >= seeds || lifts_other_limit) continue;
    numbers.push_back(number);
    if (!lifted) continue;  // The trial is on the curve, which has been simulated.
    request.config = [this, trial] { return study_.config(trial.cell); };
    request.runs.push_back({number, trial});
  }
  const bool has_all_runs = runs_.prepare({&request, 1});
  if (!has_all_runs) ++missing_;

  // Note the simulated trials that have failed.
  for (const auto& [number, trial] : request.runs) {
    const TrialRecord* const record = runs_.find(number);
    if (record == nullptr || record->failure.empty()) continue;
    const std::uint64_t nodes = study_.sizes().back();  // Only the largest size has trials without a limit.
    note_failure(*record, {nodes, trial.repetition, changes_without(limit, base_of_size(study_, nodes))});
  }

  // Compare the trials that lift the limit with those of the curve.
  std::vector<TrialRecord> records;
  for (const std::uint64_t number : numbers) {
    const TrialRecord* const record = runs_.find(number);
    if (record != nullptr) records.push_back(*record);
  }
  const std::vector<LimitGain> gains = gains_without_limits(study_, records);  // at most one, for `limit`
  if (gains.empty()) return std::nullopt;
  return gains.front().factor;
}

// Returns the config that is simulated for a request. \param miners as simulated_miners().
experiment::ExperimentConfig Probes::config_of(const ProbeRequest& request, std::uint64_t miners) const {
  const MutedInputNotes muted;  // The user has not written this config, and gets no notes on it.
  experiment::ExperimentConfig changed = with_overrides(base_of_size(study_, request.nodes), request.set);
  changed = on_hardware(std::move(changed), request.hardware, request.set);
  if (miners < request.nodes) changed = miniature_of(std::move(changed), miners);
  if (request.order == GroupOrder::reversed) std::ranges::reverse(changed.miners);
  changed.runtime.threads = study_.threads().back();
  // Let the run follow an outline of the user's own work, instead of computing that work again.
  skip_work(changed, study_.work_outline());
  return changed;
}

void Probes::prepare(std::span<const ProbeRequest> batch) {
  if (simulator_ == nullptr || simulator_->options.stop.stop_requested()) return;
  // Group the unknown runs by their networks, so that all seeds of a network share one config.
  std::vector<RunRequest> requests;
  std::map<std::uint64_t, std::size_t> index_by_network;
  for (const ProbeRequest& request : batch) {
    const std::uint64_t number = number_of(request);
    if (runs_.find(number) != nullptr) continue;
    // The number of its run under the first seed identifies a network.
    const std::uint64_t network =
        number_of({request.nodes, /*repetition=*/0, request.set, request.hardware, request.fidelity, request.order});
    // A run of the search has its size as its cell.
    const Trial trial{
        .cell = request.nodes, .repetition = request.repetition, .seed = study_.base().seed + request.repetition};
    try {
      if (!index_by_network.contains(network)) {
        experiment::ExperimentConfig changed = config_of(request, simulated_miners(request));
        index_by_network[network] = requests.size();
        requests.push_back({.config = [kept = std::move(changed)] { return kept; }});
      }
      requests[index_by_network[network]].runs.push_back({number, trial});
    } catch (const UserError& error) {
      runs_.store(record_of_refusal(number, error), trial);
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
  of_all_runs_.charge({&*found, 1});
  // Enlarge the amounts of a miniature to its real size. For a real network, the factor is 1.
  const double shrinkage = static_cast<double>(request.nodes) / static_cast<double>(simulated_miners(request));
  return enlarged(*found, shrinkage);
}

// Adds a record to failed_runs(), if it belongs there.
void Probes::note_failure(const TrialRecord& record, const ProbeRequest& request) {
  if (record.failure.empty() || !has_users_code_) return;
  const bool is_illegal = named_value(record.figures, kIllegalFact).has_value();
  if (is_illegal || lacks_memory(record)) return;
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
  return run_seeds({.nodes = nodes, .set = set}, seeds);
}

std::vector<Probe> Probes::run_seeds(ProbeRequest request, std::uint64_t seeds) {
  std::vector<ProbeRequest> batch;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    request.repetition = seed;
    batch.push_back(request);
  }
  prepare(batch);
  std::vector<Probe> found;
  for (const ProbeRequest& with_seed : batch) {
    const std::optional<Probe> probe = run(with_seed);
    if (!probe || !probe->round_s) return {};
    found.push_back(*probe);
  }
  return found;
}

std::shared_ptr<const LongRun> Probes::long_run(std::uint64_t nodes, std::uint64_t seeds,
                                                const std::vector<config::Override>& set) {
  if (target_of(study_)) return nullptr;  // A run with a target ends there.

  // Require that the unchanged network has results, and that its record names a length for longer runs.
  const bool has_unchanged_runs = !run_seeds(nodes, study_.repetitions(nodes)).empty();
  if (!has_unchanged_runs) return nullptr;
  const TrialRecord* const unchanged = runs_.find(number_of({.nodes = nodes}));
  STAKEMINE_ASSERT(unchanged != nullptr, "a run with a result has a record");
  const bool has_longer_length = stored_longer_length(unchanged->figures).has_value();
  if (!has_longer_length) return nullptr;

  // Look for a warm-up in the miniature: first rounds whose figures differ from the later ones. A warm-up does not
  // depend on the size, so the real network has one only if the miniature has.
  const ProbeRequest miniature{.nodes = nodes, .set = set, .fidelity = Fidelity::miniature};
  if (simulated_miners(miniature) < nodes) {
    std::shared_ptr<const LongRun> longer = long_run(miniature, kSearchSeeds);
    // The short runs *mislead* if the longer ones have other figures.
    const bool shows_no_warm_up = longer != nullptr && !longer->misleads() && longer->failure.empty();
    if (shows_no_warm_up) return longer;
  }
  return long_run({.nodes = nodes, .set = set}, seeds);
}

// Repeats exactly this network for longer. Returns null if one of its short runs has no result.
std::shared_ptr<const LongRun> Probes::long_run(const ProbeRequest& request, std::uint64_t seeds) {
  const bool has_short_runs = !run_seeds(request, seeds).empty();
  if (!has_short_runs) return nullptr;
  const std::uint64_t miners = simulated_miners(request);
  // A run of the search has its size as its cell.
  LongRunSubject subject{.name = std::to_string(request.nodes) + text_of_network(request, miners),
                         .config = [&] { return config_of(request, miners); },
                         .first_trial = {.cell = request.nodes, .repetition = 0, .seed = study_.base().seed},
                         .metrics = metrics_of_long_runs(),
                         .figures = {{"round_s"}, {"lost_share"}, {"lost_work_share"}}};
  subject.is_miniature = miners < request.nodes;
  for (ProbeRequest with_seed = request; with_seed.repetition < seeds; ++with_seed.repetition) {
    const TrialRecord* const record = runs_.find(number_of(with_seed));
    STAKEMINE_ASSERT(record != nullptr, "a run with a result has a record");
    subject.short_runs.push_back(subject.metrics.view(*record));
  }
  // Limit the work of a longer run, if the study seeks no advice or is large. Otherwise the default limit holds.
  if (!study_.options().seeks_advice) {
    subject.max_assignments = kQuickAssignments;
  } else if (is_large(study_)) {
    subject.max_assignments = std::max(kQuickAssignments, budget_.of_extras() / 2);
  }
  std::shared_ptr<const LongRun> found = repeat_for_longer(std::move(subject), runs_);
  if (found != nullptr && found->lacks_runs) ++missing_;
  return found;
}

std::optional<Probe> Probes::of_curve(std::uint64_t nodes) {
  if (curve_.contains(nodes)) return curve_[nodes];
  return run({.nodes = nodes});
}

void Probes::observe(const TrialRecord& record, const Trial& trial) {
  progress_.count_run(probe_of(record).value_or(Probe{}).simulated_messages / budget_.total());
  if (!simulator_->observer) return;
  // A run of the search has its size as its cell. The other runs lift a limit of the largest size.
  const std::uint64_t nodes = is_search_trial(record.trial) ? trial.cell : study_.sizes().back();
  simulator_->observer(progress_, nodes);
}

}  // namespace stakemine::study
