// SPDX-License-Identifier: Apache-2.0
#include "study/runs/search_runs.hpp"

#include "stakemine/study/limit_search.hpp"

#include "study/batch/study_ranks.hpp"
#include "study/batch/together.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::study {

// Presents the missing runs as a study. It has a cell for each request, and a repetition is an index into that
// request's runs.
class SearchRuns::Batch final : public Study, public TrialObserver {
 public:
  Batch(SearchRuns& runs, std::span<const RunRequest> requests, std::vector<Trial> trials)
      : runs_(runs), requests_(requests), trials_(std::move(trials)) {}

  [[nodiscard]] std::uint64_t cell_count() const override { return requests_.size(); }
  [[nodiscard]] std::uint64_t trial_count() const override { return trials_.size(); }
  [[nodiscard]] Trial trial(std::uint64_t index) const override { return trials_[index]; }
  [[nodiscard]] std::vector<Round> wanted_rounds() const override { return runs_.simulator_.wanted_rounds; }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t cell) const override {
    return requests_[cell].config();
  }
  [[nodiscard]] Figures measure(const Trial& trial, const experiment::ExperimentConfig& config,
                                const experiment::RunResult& result) const override {
    const RunRequest::Run& run = requests_[trial.cell].runs[trial.repetition];
    return runs_.simulator_.measure(run.trial, config, result);
  }

  // Gives the record its number in the search and stores it. The record of a speculative run is only kept aside.
  void trial_finished(const TrialRecord& record, double share) override {
    const Trial& finished = trials_[record.trial];
    const RunRequest& request = requests_[finished.cell];
    const RunRequest::Run& run = request.runs[finished.repetition];
    TrialRecord numbered = record;
    numbered.trial = run.number;
    if (request.is_ahead) {
      runs_.ahead_[run.number] = std::move(numbered);
    } else {
      runs_.store(numbered, run.trial, share);
    }
  }

 private:
  SearchRuns& runs_;
  std::span<const RunRequest> requests_;
  std::vector<Trial> trials_;
};

SearchRuns::SearchRuns(std::span<const TrialRecord> records) {
  for (const TrialRecord& record : records) records_[record.trial] = record;
}

SearchRuns::SearchRuns(Simulator simulator) : simulator_(std::move(simulator)) {
  for (const TrialRecord& record : simulator_.journal->records())
    if (is_search_trial(record.trial) && record.failure.empty()) records_[record.trial] = record;
}

bool SearchRuns::prepare(std::span<const RunRequest> requests, std::vector<CellEstimate> estimates) {
  // List the runs that are not speculative. If one of them was made ahead, move its record into the journal.
  std::vector<std::uint64_t> needed;
  for (const RunRequest& request : requests) {
    if (request.is_ahead) continue;
    for (const auto& [number, trial] : request.runs) {
      const auto made_ahead = ahead_.extract(number);
      if (!made_ahead.empty()) store(made_ahead.mapped(), trial);
      needed.push_back(number);
    }
  }
  const auto has_record = [this](std::uint64_t number) { return records_.contains(number); };
  const auto has_all = [&] { return std::ranges::all_of(needed, has_record); };
  if (has_all()) return true;
  const bool only_looks_up = simulator_.journal == nullptr;
  if (is_stopped_ || only_looks_up) return false;

  // Make the missing runs, and then wait for those that other parts of the search have begun.
  bool is_complete = simulate(requests, std::move(estimates));
  if (is_complete) is_complete = wait_for_other_parts(has_all);
  if (!is_complete) is_stopped_ = true;
  return !is_stopped_;
}

bool SearchRuns::simulate(std::span<const RunRequest> requests, std::vector<CellEstimate> estimates) {
  // List the runs that have no record and have not begun, as the trials of a Batch.
  std::vector<Trial> missing;
  std::vector<std::uint64_t> numbers;  // [missing]
  for (std::size_t cell = 0; cell < requests.size(); ++cell) {
    for (std::size_t index = 0; index < requests[cell].runs.size(); ++index) {
      const auto& [number, trial] = requests[cell].runs[index];
      if (records_.contains(number) || begun_.contains(number)) continue;
      begun_.insert(number);
      missing.push_back({.cell = cell, .repetition = index, .seed = trial.seed});
      numbers.push_back(number);
    }
  }
  if (missing.empty()) return true;

  Batch batch{*this, requests, std::move(missing)};
  StudyOptions options = simulator_.options;
  options.observer = &batch;
  options.part = {};  // Run all trials, and not only a part of them.
  if (std::ranges::all_of(requests, &RunRequest::may_fail)) options.failures = StudyOptions::Failures::record;

  if (estimates.empty()) {
    // The caller has no estimates. Make them only if several runs may take place at the same time.
    const bool may_overlap = has_shared_queue() || (numbers.size() > 1 && has_parallel_runs(options));
    estimates = may_overlap ? estimate_cells(batch) : std::vector<CellEstimate>(requests.size());
    // Overwrite the times, because a very short estimate makes a study warm up its process with an extra run. The runs
    // of a search are not timed, so they need none.
    for (CellEstimate& estimate : estimates) estimate.seconds = 1;
  }
  return run_search_step(batch, estimates, options, data_, {.numbers = numbers});
}

void SearchRuns::check(std::span<const RunRequest> requests, config::InputFiles& inputs) {
  // Present the requests as a study without trials, because only the configs of its cells are checked.
  SearchRuns no_runs{std::span<const TrialRecord>{}};
  const Batch cells{no_runs, requests, {}};
  (void)check_cells(cells, &inputs);
}

const TrialRecord* SearchRuns::find(std::uint64_t number) const {
  const auto found = records_.find(number);
  return found == records_.end() ? nullptr : &found->second;
}

void SearchRuns::store(const TrialRecord& record, const Trial& trial, double share) {
  simulator_.journal->append(record);
  records_[record.trial] = record;
  if (simulator_.observer) {
    simulator_.observer(record, trial);
    return;
  }
  if (simulator_.options.observer != nullptr) simulator_.options.observer->trial_finished(record, share);
}

bool has_parallel_runs(const StudyOptions& options) {
  if (ranks_of_study().count() > 1) return true;
  return options.order != StudyOptions::Order::one_at_a_time && batch_threads(options.threads) > 1;
}

}  // namespace stakemine::study
