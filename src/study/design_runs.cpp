// SPDX-License-Identifier: Apache-2.0
#include "study/design_runs.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/json.hpp"

#include "study/search_trials.hpp"

#include <string>
#include <utility>

namespace stakemine::study {
namespace {

std::uint64_t number_of_design_run(const Design& design, std::uint64_t repetition) {
  std::string text = std::to_string(repetition);
  for (const config::Override& change : design.changes)
    text += " " + config::pointer_of(change.path) + "=" + config::to_json(change.value);
  return search_trial_number(text);
}

// The last value of a record is the outcome.
DesignRun design_run_of(const TrialRecord& record, std::uint64_t seed) {
  DesignRun run{.seed = seed, .failure = record.failure, .values = record.values};
  if (run.values.empty()) return run;
  run.outcome = stored_outcome(run.values.back());
  run.values.pop_back();
  return run;
}

}  // namespace

// The wanted runs that have no record, as a study that stores each under its number in the plan.
class DesignRuns::Batch final : public Study, public TrialObserver {
 public:
  Batch(DesignRuns& runs, std::span<const WantedRuns> wanted) : runs_(&runs), wanted_(wanted) {
    for (std::uint64_t cell = 0; cell < wanted.size(); ++cell)
      for (std::uint64_t k = wanted[cell].first; k < wanted[cell].first + wanted[cell].count; ++k)
        if (!runs.records_.contains(number_of_design_run(*wanted[cell].design, k)))
          trials_.push_back({.cell = cell, .repetition = k, .seed = runs.sweep_->first_seed() + k});
  }

  void run() {
    if (trials_.empty()) return;
    StudyOptions options = runs_->options_;
    options.observer = this;
    (void)run_search_step(*this, estimate_cells(*this), options, runs_->data_);
  }

  [[nodiscard]] std::uint64_t cell_count() const override { return wanted_.size(); }
  [[nodiscard]] std::uint64_t trial_count() const override { return trials_.size(); }
  [[nodiscard]] Trial trial(std::uint64_t index) const override { return trials_[index]; }
  [[nodiscard]] std::vector<Round> wanted_rounds() const override { return runs_->sweep_->wanted_rounds(); }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t cell) const override {
    return runs_->sweep_->config_with(wanted_[cell].design->changes);
  }
  [[nodiscard]] std::vector<std::optional<double>> measure(const Trial& /*trial*/,
                                                           const experiment::ExperimentConfig& /*config*/,
                                                           const experiment::RunResult& result) const override {
    std::vector<std::optional<double>> values = runs_->measure_(result);
    values.emplace_back(static_cast<double>(experiment::judge(result.summary).outcome));
    return values;
  }

  void trial_finished(const TrialRecord& record, double share) override {
    const Trial& finished = trials_[record.trial];
    TrialRecord numbered = record;
    numbered.trial = number_of_design_run(*wanted_[finished.cell].design, finished.repetition);
    runs_->journal_->append(numbered);
    if (runs_->options_.observer != nullptr) runs_->options_.observer->trial_finished(numbered, share);
    runs_->records_[numbered.trial] = numbered;
  }

 private:
  DesignRuns* runs_;
  std::span<const WantedRuns> wanted_;
  std::vector<Trial> trials_;
};

DesignRuns::DesignRuns(const Sweep& sweep, std::span<const TrialRecord> records) : sweep_(&sweep) {
  for (const TrialRecord& record : records) records_[record.trial] = record;
}

DesignRuns::DesignRuns(const Sweep& sweep, Journal& journal, Measure measure, StudyOptions options)
    : sweep_(&sweep), journal_(&journal), measure_(std::move(measure)), options_(std::move(options)) {
  for (const TrialRecord& record : journal.records())
    if (record.failure.empty()) records_[record.trial] = record;
}

bool DesignRuns::fill(std::span<const WantedRuns> wanted) {
  if (journal_ != nullptr) Batch{*this, wanted}.run();
  bool has_all = true;
  for (const WantedRuns& one : wanted) {
    for (std::uint64_t k = one.first; k < one.first + one.count; ++k) {
      const auto found = records_.find(number_of_design_run(*one.design, k));
      has_all = has_all && found != records_.end();
      if (found != records_.end()) one.design->runs.push_back(design_run_of(found->second, sweep_->first_seed() + k));
    }
  }
  return has_all;
}

}  // namespace stakemine::study
