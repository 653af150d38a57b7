// SPDX-License-Identifier: Apache-2.0
/// Ranks the values of a sweep's axes. The answer of a sweep and its advice both come from these rankings.
#pragma once

#include "stakemine/report/metrics.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/sweep_report.hpp"

#include "report/answer/key_columns.hpp"
#include "study/judge/judge.hpp"
#include "study/judge/useful_work.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

/// That of the sweep's prices; empty if it has none, or if an axis may change the currency.
[[nodiscard]] std::string currency_of(const study::Sweep& sweep);

/// The figure by which a sweep is judged, and the judgement of each trial.
class JudgedSweep {
 public:
  struct Trial {
    bool has_record = false;
    bool is_failed = false;       ///< it is not usable, it did not reach the target, or it loses too much
    bool loses_too_much = false;  ///< its cell does too little useful work (study/judge/useful_work.hpp)
    double shortfall = 0;         ///< of that work
    std::uint64_t row = 0;        ///< in sweep.csv, from 0
    TrialJudgement judgement;
    std::optional<double> value;  ///< of the figure; absent if it is not finite or the run diverged
    std::optional<double> first_metric;
    study::RunFacts facts;
  };

  /// \param report must outlive this.
  explicit JudgedSweep(const SweepReport& report);

  [[nodiscard]] const study::Sweep& sweep() const { return *sweep_; }
  /// That of the first metric. If a constant answer does well by that, it is the measure that fits the task. If
  /// it counts shards that hold different work, it is the same in flop.
  [[nodiscard]] const ResultFigure& figure() const { return figure_; }
  [[nodiscard]] const study::Estimator& estimator() const { return estimator_; }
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
  study::Estimator estimator_;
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
  /// Such as "diverged in 5 of 5 runs". Requires a failed run.
  [[nodiscard]] std::string text() const;
};
[[nodiscard]] FailedRuns failed_runs_of(const JudgedSweep& judged, std::uint64_t cell);

/// Says how an option compares with the best one.
enum class Place : std::uint8_t {
  best,
  tie,        ///< within study::kLeastDifference
  undecided,  ///< further away, but the seeds cannot separate the two
  worse,
  set_aside,  ///< it fails more often
};
/// Empty for the last two.
[[nodiscard]] std::string_view name_of(Place place);

/// A cell, or a combination of values of some axes.
struct Candidate {
  std::uint64_t cell = 0;  ///< the first one with these values
  std::string name{};
  FailedRuns failures{};
  study::FigureEstimate estimate{};
  std::vector<std::uint64_t> rows{};  ///< of all its runs in sweep.csv
  std::uint64_t missing = 0;          ///< the runs that lack the figure, or whose failure may have improved it
  Place place = Place::worse;
};

/// The cell stands for all that differ from it only by an axis of seeds.
[[nodiscard]] std::uint64_t network_of_cell(const study::Sweep& sweep, std::uint64_t cell);
[[nodiscard]] Candidate cell_candidate(const JudgedSweep& judged, std::uint64_t cell);
[[nodiscard]] std::vector<RowRuns> runs_of(const SweepReport& report, std::span<const Candidate> candidates);
/// The rare_fault_doubt() about those of these candidates that are not set aside.
[[nodiscard]] std::string doubt_about(std::span<const Candidate> compared);
[[nodiscard]] Place place_beside(const Candidate& best, const Candidate& other);

/// Orders the combinations of the axes that the designer of a network chooses. The other axes are the *setting*.
struct Ranking {
  std::vector<std::size_t> axes;
  /// The first cell of each setting. Adding the `cell` of a candidate gives the candidate's cells.
  std::vector<std::uint64_t> settings{};
  bool is_averaged = false;         ///< whether the grid has several settings
  bool skips_failed_cells = false;  ///< whether those are left out in which every run fails
  std::vector<Candidate> ranked{};  ///< by their failures, and then by their means; at least two
  // The rest is about the best one.
  std::size_t seeds = 0;
  std::vector<config::Override> changes{};
  std::vector<std::string> exceptions{};  ///< the cells that are clearly better in their setting
  std::string harms{};                    ///< from harms_of()
  std::string shut_out{};                 ///< from shut_out_note()
  std::string unfit{};                    ///< from why_unfit(); nothing is recommended then

  [[nodiscard]] const Candidate& best() const { return ranked.front(); }
  /// The best one, and the nearest that is clearly worse if there is one. Empty if no option is rejected.
  [[nodiscard]] std::vector<const Candidate*> to_confirm() const;
};

/// Returns nothing if the figure has no better direction, or if fewer than two options can be compared.
[[nodiscard]] std::optional<Ranking> rank_choices(const SweepReport& report, const JudgedSweep& judged);
/// Judges the runs of Ranking::to_confirm() under new seeds, and says what they showed.
[[nodiscard]] std::pair<study::Ruling, std::string> confirmation_of(const SweepReport& report,
                                                                    const JudgedSweep& judged, const Ranking& ranking);

/// Whether the field of a config describes the circumstances of a network, which its designer does not choose.
[[nodiscard]] bool is_circumstance(const std::vector<std::string>& path);
[[nodiscard]] std::vector<std::size_t> other_axes(const study::Sweep& sweep, const std::vector<std::size_t>& axes);
/// A value of an axis in a table: "10,000" for 10000. Seeds and the user's own labels stay as they are.
[[nodiscard]] std::string shown_label(const study::Sweep& sweep, std::size_t axis, const std::string& label);
/// The names of the axes whose values are no numbers.
[[nodiscard]] std::vector<std::string> axes_of_words(const study::Sweep& sweep);
/// The first cell that agrees with this one on these axes.
[[nodiscard]] std::uint64_t cell_on_axes(const study::Sweep& sweep, std::uint64_t cell,
                                         const std::vector<std::size_t>& axes);

}  // namespace stakemine::report
