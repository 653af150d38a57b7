// SPDX-License-Identifier: Apache-2.0
/// Ranks the values of a sweep's axes. The answer of a sweep and its advice both come from these rankings.
#pragma once

#include "stakemine/report/metrics.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/sweep_report.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

/// The figure by which a sweep is judged, and the judgement of each trial.
class JudgedSweep {
 public:
  struct Trial {
    bool has_record = false;
    bool is_failed = false;  ///< it is not usable, or it did not reach the target
    TrialJudgement judgement;
    std::optional<double> value;  ///< of the figure; absent if it is not finite or the run diverged
    std::optional<double> first_metric;
  };

  /// \param report must outlive this.
  explicit JudgedSweep(const SweepReport& report);

  [[nodiscard]] const study::Sweep& sweep() const { return *sweep_; }
  /// That of the first metric. If a constant answer does well by that, it is the measure that fits the task.
  [[nodiscard]] const ResultFigure& figure() const { return figure_; }
  /// Says why the figure is not the first metric, as a sentence; empty if it is.
  [[nodiscard]] const std::string& replacement() const { return replacement_; }
  [[nodiscard]] bool needs_target() const { return needs_target_; }
  [[nodiscard]] std::uint64_t repetitions() const { return sweep_->sweep_config().repetitions; }
  [[nodiscard]] const Trial& trial(std::uint64_t cell, std::uint64_t repetition) const {
    return trials_[cell * repetitions() + repetition];
  }

 private:
  const study::Sweep* sweep_;
  ResultFigure figure_;
  std::string replacement_;
  bool needs_target_ = false;
  std::vector<Trial> trials_;
};

/// Counts the runs of one or more cells that failed.
struct FailedRuns {
  std::uint64_t runs = 0, failed = 0;
  bool has_model = false;
  std::map<experiment::Outcome, std::uint64_t> by_outcome;  ///< of those that failed; a usable one missed the target

  void add(const JudgedSweep::Trial& trial);
  /// Such as "diverged in 5 of 5 runs". Requires a failed run.
  [[nodiscard]] std::string text() const;
};
[[nodiscard]] FailedRuns failed_runs_of(const JudgedSweep& judged, std::uint64_t cell);

/// A value of an axis, or a cell.
struct Candidate {
  std::size_t point = 0;
  std::string name;
  FailedRuns failures;
  std::map<std::uint64_t, double> means;  ///< of the figure, by repetition
  double mean = 0;
  bool is_clearly_worse = false;  ///< than the first of the ranking
};

/// The mean of the figure with its interval.
[[nodiscard]] std::string value_text(const JudgedSweep& judged, const Candidate& candidate);
/// Whether the first mean is larger with 95 % confidence, judged by runs with the same seeds, and by enough to matter.
[[nodiscard]] bool is_clearly_more(const Candidate& more, const Candidate& less);

struct AxisRanking {
  std::size_t axis = 0;
  std::vector<Candidate> ranked;     ///< those that failed least often, the best first; at least one
  std::vector<Candidate> set_aside;  ///< those that failed more often, the worst first
  /// If the figure improves along a numeric axis and then stays: the place in `ranked` of the value from which it
  /// stays.
  std::optional<std::size_t> plateau;

  [[nodiscard]] const Candidate& chosen() const { return ranked[plateau.value_or(0)]; }
};

/// Returns nothing if the figure has no better direction, or if fewer than two values can be compared.
[[nodiscard]] std::optional<AxisRanking> rank_axis(const JudgedSweep& judged, std::size_t axis);
/// The axes that the designer of a network chooses: those of its protocol, but not miners, network and faults.
[[nodiscard]] std::vector<std::size_t> choice_axes(const study::Sweep& sweep);
/// The ranking of the choice that matters most.
[[nodiscard]] std::optional<AxisRanking> rank_choices(const JudgedSweep& judged);
/// The cells in which the axis has its first value. The cell with the k-th value is `k * stride_of(axis)` further.
[[nodiscard]] std::vector<std::uint64_t> first_cells_of(const study::Sweep& sweep, std::size_t axis);
[[nodiscard]] std::uint64_t stride_of(const study::Sweep& sweep, std::size_t axis);

}  // namespace stakemine::report
