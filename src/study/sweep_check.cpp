// SPDX-License-Identifier: Apache-2.0
#include "study/sweep_check.hpp"

#include "stakemine/study/limit_search.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace stakemine::study {
namespace {

constexpr std::uint64_t kFirstCheckTrial = std::uint64_t{1} << 62U;
static_assert(is_search_trial(kFirstCheckTrial));

class SweepCheck final : public Study, public TrialObserver {
 public:
  SweepCheck(const Sweep& sweep, std::span<const std::uint64_t> trials, Journal& journal, TrialObserver* observer)
      : sweep_(&sweep), trials_(trials), shift_(seed_shift_of(sweep)), journal_(&journal), observer_(observer) {}

  [[nodiscard]] std::uint64_t cell_count() const override { return sweep_->cell_count(); }
  [[nodiscard]] std::uint64_t trial_count() const override { return trials_.size(); }
  [[nodiscard]] Trial trial(std::uint64_t index) const override {
    Trial repeated = sweep_->trial(trials_[index]);
    repeated.seed += shift_;
    return repeated;
  }
  [[nodiscard]] std::vector<Round> wanted_rounds() const override { return sweep_->wanted_rounds(); }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t cell) const override { return sweep_->config(cell); }
  [[nodiscard]] std::vector<std::optional<double>> measure(const Trial& trial,
                                                           const experiment::ExperimentConfig& config,
                                                           const experiment::RunResult& result) const override {
    return sweep_->measure(trial, config, result);
  }

  void trial_finished(const TrialRecord& record, double share) override {
    TrialRecord numbered = record;
    numbered.trial = kFirstCheckTrial + trials_[record.trial];
    journal_->append(numbered);
    if (observer_ != nullptr) observer_->trial_finished(numbered, share);
  }

 private:
  const Sweep* sweep_;
  std::span<const std::uint64_t> trials_;
  std::uint64_t shift_;
  Journal* journal_;
  TrialObserver* observer_;
};

}  // namespace

std::uint64_t seed_shift_of(const Sweep& sweep) {
  const std::uint64_t repetitions = sweep.sweep_config().repetitions;
  std::uint64_t least = sweep.first_seed(), most = least;
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell) {
    const std::uint64_t first = sweep.trial(cell * repetitions).seed;
    least = std::min(least, first);
    most = std::max(most, first);
  }
  return most - least + repetitions;
}

std::vector<TrialRecord> take_check_records(const Sweep& sweep, std::vector<TrialRecord>& records) {
  std::vector<TrialRecord> taken;
  for (const TrialRecord& record : records)
    if (is_search_trial(record.trial) && record.trial - kFirstCheckTrial < sweep.trial_count())
      taken.emplace_back(record).trial -= kFirstCheckTrial;
  std::erase_if(records, [](const TrialRecord& record) { return is_search_trial(record.trial); });
  return taken;
}

bool run_check(const Sweep& sweep, const std::vector<std::uint64_t>& trials, const std::vector<CellEstimate>& estimates,
               Journal& journal, StudyOptions options) {
  SweepCheck check{sweep, trials, journal, options.observer};
  options.observer = &check;
  options.part = {};
  Journal own = Journal::in_memory();
  return run_study(check, estimates, own, options);
}

}  // namespace stakemine::study
