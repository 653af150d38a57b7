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
  [[nodiscard]] std::vector<std::optional<double>> measure(const Trial& trial,
                                                           const experiment::ExperimentConfig& config,
                                                           const experiment::RunResult& result) const override {
    return runs_.simulator_.measure(requests_[trial.cell].runs[trial.repetition].trial, config, result);
  }

  void trial_finished(const TrialRecord& record, double share) override {
    const RunRequest& request = requests_[trials_[record.trial].cell];
    const RunRequest::Run& run = request.runs[trials_[record.trial].repetition];
    TrialRecord numbered = record;
    numbered.trial = run.number;
    if (!request.is_ahead) {
      runs_.store(numbered, run.trial, share);
      return;
    }
    runs_.ahead_[run.number] = std::move(numbered);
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
  std::vector<std::uint64_t> needed;
  for (const RunRequest& request : requests)
    for (const auto& [number, trial] : request.runs) {
      if (request.is_ahead) continue;
      if (ahead_.contains(number)) store(ahead_.extract(number).mapped(), trial);
      needed.push_back(number);
    }
  const auto has_all = [&] { return std::ranges::all_of(needed, [this](auto one) { return records_.contains(one); }); };
  if (has_all() || is_stopped_ || simulator_.journal == nullptr) return has_all();
  if (!simulate(requests, std::move(estimates)) || !wait_for_other_parts(has_all)) is_stopped_ = true;
  return !is_stopped_;
}

bool SearchRuns::simulate(std::span<const RunRequest> requests, std::vector<CellEstimate> estimates) {
  std::vector<Trial> missing;
  std::vector<std::uint64_t> numbers;
  for (std::size_t cell = 0; cell < requests.size(); ++cell)
    for (std::size_t place = 0; place < requests[cell].runs.size(); ++place) {
      const auto& [number, trial] = requests[cell].runs[place];
      if (records_.contains(number) || !begun_.insert(number).second) continue;
      missing.push_back({cell, place, trial.seed});
      numbers.push_back(number);
    }
  if (missing.empty()) return true;
  Batch batch{*this, requests, std::move(missing)};
  StudyOptions options = simulator_.options;
  options.observer = &batch;
  options.part = {};
  if (std::ranges::all_of(requests, &RunRequest::may_fail)) options.failures = StudyOptions::Failures::record;
  if (estimates.empty()) {
    const bool may_overlap = has_shared_queue() || (numbers.size() > 1 && has_parallel_runs(options));
    estimates = may_overlap ? estimate_cells(batch) : std::vector<CellEstimate>(requests.size());
    // These runs are not timed, so they need no warming up, which a short estimate would cause.
    for (CellEstimate& estimate : estimates) estimate.seconds = 1;
  }
  return run_search_step(batch, estimates, options, data_, {numbers, simulator_.estimates_tcp});
}

void SearchRuns::check(std::span<const RunRequest> requests, config::InputFiles& inputs) {
  SearchRuns none{std::span<const TrialRecord>{}};
  (void)check_cells(Batch{none, requests, {}}, &inputs);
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
  return ranks_of_study().count() > 1 ||
         (options.order != StudyOptions::Order::one_at_a_time && batch_threads(options.threads) > 1);
}

}  // namespace stakemine::study
