// SPDX-License-Identifier: Apache-2.0
/// Ranks the values of a sweep's axes. The answer of a sweep and its advice both come from these rankings.
#pragma once

#include "stakemine/report/metrics.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/sweep_report.hpp"

#include "study/useful_work.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

/// That of the sweep's prices; empty if it measures no cost, or if an axis may change the currency.
[[nodiscard]] std::string currency_of(const study::Sweep& sweep);

/// The figure by which a sweep is judged, and the judgement of each trial.
class JudgedSweep {
 public:
  struct Trial {
    bool has_record = false;
    bool is_failed = false;       ///< it is not usable, it did not reach the target, or it loses too much
    bool loses_too_much = false;  ///< its cell does too little useful work (study/useful_work.hpp)
    double shortfall = 0;         ///< of that work
    std::uint64_t row = 0;        ///< in sweep.csv, from 0
    TrialJudgement judgement;
    std::optional<double> value;  ///< of the figure; absent if it is not finite or the run diverged
    std::optional<double> first_metric;
  };

  /// \param report must outlive this.
  explicit JudgedSweep(const SweepReport& report);

  [[nodiscard]] const study::Sweep& sweep() const { return *sweep_; }
  /// That of the first metric. If a constant answer does well by that, it is the measure that fits the task. If
  /// it counts shards that hold different work, it is the same in flop.
  [[nodiscard]] const ResultFigure& figure() const { return figure_; }
  /// Says why the figure is not the first metric, as a sentence; empty if it is.
  [[nodiscard]] const std::string& replacement() const { return replacement_; }
  [[nodiscard]] const std::string& currency() const { return currency_; }
  [[nodiscard]] bool needs_target() const { return needs_target_; }
  /// Whether a run can improve the figure by losing shards.
  [[nodiscard]] bool gains_from_loss() const { return experiment::gains_from_loss(figure_.path); }
  [[nodiscard]] std::uint64_t repetitions() const { return sweep_->sweep_config().repetitions; }
  [[nodiscard]] const Trial& trial(std::uint64_t cell, std::uint64_t repetition) const {
    return trials_[cell * repetitions() + repetition];
  }

 private:
  void compare_flop(const SweepReport& report);
  void compare_work(const SweepReport& report, const study::WorkMeasure& measure);

  const study::Sweep* sweep_;
  ResultFigure figure_;
  std::string replacement_;
  bool needs_target_ = false;
  std::vector<Trial> trials_;
  std::string currency_;
};

/// Counts the runs of one or more cells that failed.
struct FailedRuns {
  std::uint64_t runs = 0, failed = 0;
  bool has_model = false;
  std::map<experiment::Outcome, std::uint64_t> by_outcome;  ///< of those that failed; a usable one missed the target
  std::uint64_t lossy = 0;                                  ///< those that failed only because they lose too much
  double lost_sum = 0;                                      ///< of the runs' lost shares
  double shortfall_sum = 0;                                 ///< of the lossy ones

  void add(const JudgedSweep::Trial& trial);
  /// The mean of all runs.
  [[nodiscard]] double lost_share() const { return runs > 0 ? lost_sum / static_cast<double>(runs) : 0; }
  /// Whether the usual failure is a usable run that misses the target.
  [[nodiscard]] bool mostly_miss_target() const;
  /// Such as "diverged in 5 of 5 runs". Requires a failed run.
  [[nodiscard]] std::string text() const;
};
[[nodiscard]] FailedRuns failed_runs_of(const JudgedSweep& judged, std::uint64_t cell);

/// A value of an axis, or a combination of values of several axes.
struct Candidate {
  std::uint64_t cell = 0;  ///< the first one with these values
  std::string name;
  FailedRuns failures;
  std::map<std::uint64_t, double> means;  ///< of the figure, by seed
  double mean = 0, lost_share = 0;        ///< over the averaged runs
  std::vector<std::uint64_t> rows;        ///< of these runs in sweep.csv
  bool is_clearly_worse = false;          ///< than the first of the ranking
};

/// The candidate with all runs of one cell that have a value.
[[nodiscard]] Candidate cell_candidate(const JudgedSweep& judged, std::uint64_t cell);
/// Two means that differ by at most this share are equal.
inline constexpr double kLeastDifference = 0.01;
/// Whether the first mean is larger with 95 % confidence, judged by runs with the same seeds, and by enough to matter.
[[nodiscard]] bool is_clearly_more(const Candidate& more, const Candidate& less);
/// The same for the direction in which the figure is better.
[[nodiscard]] bool has_clear_lead(Better better, const Candidate& first, const Candidate& second);

struct AxisRanking {
  std::vector<std::size_t> axes;
  std::vector<Candidate> ranked;     ///< those that failed least often, the best first; at least one
  std::vector<Candidate> set_aside;  ///< those that failed more often, the worst first
  /// If the figure improves along a numeric axis and then stays: the place in `ranked` of the value from which it
  /// stays.
  std::optional<std::size_t> plateau;
  bool skips_failed_cells = false;  ///< whether the means leave out circumstances in which all of `ranked` fail

  [[nodiscard]] const Candidate& chosen() const { return ranked[plateau.value_or(0)]; }
  /// The places in `ranked` whose figures the recommendation shows; none if it rejects no option.
  [[nodiscard]] std::vector<std::size_t> in_recommendation() const;
};

/// The same order, with the means and failures of the report's check for the candidates in the recommendation. Absent
/// if the check lacks one of their runs.
[[nodiscard]] std::optional<AxisRanking> under_new_seeds(const SweepReport& report, AxisRanking ranking);

/// Ranks the combinations of the values of these axes. Returns nothing if the figure has no better direction, or if
/// fewer than two can be compared.
[[nodiscard]] std::optional<AxisRanking> rank_axes(const JudgedSweep& judged, const std::vector<std::size_t>& axes);
/// Whether the field of a config describes the circumstances of a network, which its designer does not choose.
[[nodiscard]] bool is_circumstance(const std::vector<std::string>& path);
/// The axes that the designer of a network chooses: those of its protocol, but not miners, network, faults and the
/// problem to be solved.
[[nodiscard]] std::vector<std::size_t> choice_axes(const study::Sweep& sweep);
/// The ranking of the choice that matters most. If no best combination of all choices has its chosen value, if that
/// value depends on the other choices, or if failures decide, it is the ranking of the combinations.
[[nodiscard]] std::optional<AxisRanking> rank_choices(const JudgedSweep& judged);
/// The cells in which these axes have their first values. Adding the `cell` of a candidate gives the candidate's cells.
[[nodiscard]] std::vector<std::uint64_t> first_cells_of(const study::Sweep& sweep,
                                                        const std::vector<std::size_t>& axes);
/// The first cell that agrees with this one on these axes.
[[nodiscard]] std::uint64_t cell_on_axes(const study::Sweep& sweep, std::uint64_t cell,
                                         const std::vector<std::size_t>& axes);

}  // namespace stakemine::report
