// SPDX-License-Identifier: Apache-2.0
/// Chooses the figure by which a sweep without a goal is judged, and decides which of its trials are usable.
#pragma once

#include "stakemine/study/sweep.hpp"

#include "study/judge/figure_estimate.hpp"
#include "study/judge/useful_work.hpp"
#include "study/runs/run_view.hpp"

#include <map>

namespace stakemine::study {

class SweepTrials {
 public:
  struct Trial {
    bool has_record = false;
    bool is_failed = false;       ///< it is not usable, it did not reach the target, or it loses too much
    bool loses_too_much = false;  ///< its cell does too little useful work (useful_work.hpp)
    double shortfall = 0;         ///< of that work
    std::uint64_t row = 0;        ///< among the records
    StoredJudgement judgement;
    std::optional<double> value;  ///< of the figure; absent if it is not finite, or unbounded in a diverged run
    std::optional<double> first_metric;
    std::optional<RunWork> work;
    RunFacts facts;
  };

  /// \param sweep, records must outlive this.
  SweepTrials(const Sweep& sweep, StudyMetrics metrics, std::span<const TrialRecord> records);

  [[nodiscard]] const Sweep& sweep() const { return *sweep_; }
  [[nodiscard]] const StudyMetrics& metrics() const { return metrics_; }
  /// The path of the figure by which the sweep is judged. It is the first metric, with two exceptions. It is the AUC if
  /// a constant answer (a *guess*) does well by that metric. It counts flop if that metric counts shards, and these
  /// hold different work.
  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] const experiment::FigureTraits& traits() const { return traits_; }
  [[nodiscard]] bool needs_target() const { return path_ == "time_to_target_s" || path_ == "bytes_to_target"; }
  /// Whether a run can improve the figure by losing shards.
  [[nodiscard]] bool gains_from_loss() const { return experiment::gains_from_loss(path_); }
  [[nodiscard]] std::uint64_t repetitions() const { return sweep_->sweep_config().repetitions; }
  [[nodiscard]] const Trial& trial(std::uint64_t cell, std::uint64_t repetition) const {
    return trials_[cell * repetitions() + repetition];
  }
  [[nodiscard]] RunView run(std::uint64_t row) const { return metrics_.view(records_[row]); }

 private:
  /// Fills the trials from their records. Returns whether a constant answer does well by the first metric.
  bool read_records();
  /// Replaces a figure that counts useful shards by the same in flop, if the shards of the cells hold different work.
  void use_flop_if_shards_differ();
  /// Marks the cells as failed that may owe a good figure to doing less work, or to not waiting for ratings.
  void fail_cells_that_skip_work();
  /// Marks the trials of a cell as failed if it does excessively less work than a comparable cell.
  void fail_cells_with_little_work(const WorkMeasure& measure);

  const Sweep* sweep_;
  StudyMetrics metrics_;
  std::span<const TrialRecord> records_;
  std::string path_;
  experiment::FigureTraits traits_;
  std::vector<Trial> trials_;
};

/// As experiment::Judgement::is_usable().
[[nodiscard]] bool is_usable_outcome(experiment::Outcome outcome);

/// Counts the runs of one or more cells that failed.
struct FailedRuns {
  std::uint64_t runs = 0;
  std::uint64_t failed = 0;
  bool has_model = false;  ///< whether a run that `by_outcome` counts is judged by the quality of its model
  std::map<experiment::Outcome, std::uint64_t> by_outcome;  ///< of those that failed; a usable one missed the target
  std::uint64_t lossy = 0;                                  ///< those that failed only because they lose too much
  double lost_sum = 0;                                      ///< of the runs' lost shares
  double shortfall_sum = 0;                                 ///< of the lossy ones

  void add(const SweepTrials::Trial& trial);
  /// The mean of all runs.
  [[nodiscard]] double lost_share() const { return runs > 0 ? lost_sum / static_cast<double>(runs) : 0; }
};

[[nodiscard]] FailedRuns failed_runs_of(const SweepTrials& judged, std::uint64_t cell);

/// The axes whose values the designer of a network chooses. The others describe its circumstances.
[[nodiscard]] std::vector<std::size_t> choice_axes(const Sweep& sweep);
/// The first cell that agrees with this one on these axes.
[[nodiscard]] std::uint64_t cell_on_axes(const Sweep& sweep, std::uint64_t cell, const std::vector<std::size_t>& axes);

}  // namespace stakemine::study
