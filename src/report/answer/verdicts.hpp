// SPDX-License-Identifier: Apache-2.0
/// Declares the parts that the results of sweeps and plans share.
#pragma once

#include "stakemine/study/sweep.hpp"

#include "report/answer/key_columns.hpp"
#include "study/judge/judge.hpp"
#include "study/runs/run_view.hpp"

#include <list>

namespace stakemine::report {

// These name the implied conditions (study/judge/goal.hpp), and how to lift them.
[[nodiscard]] std::string work_rule();
inline constexpr const char* kStopRule = "`stop_when/reached >= 1` (to drop this, require `stop_when/reached >= 0`)";
inline constexpr const char* kStartWarning = "the start of the run decides its time and cost; set more `/rounds`";
inline constexpr const char* kEarlyEndWarning =
    "runs of the answer end before their last round; to compare only whole runs, add the condition `rounds >= {}`";

/// Holds the runs of a search as the rows of a table.
class SearchRows {
 public:
  RowRuns& add(std::string name, std::span<const study::RunView> runs) {
    rows_.push_back({std::move(name)});
    for (const study::TrialRecord& run : runs) rows_.back().runs.push_back(&records_.emplace_back(run));
    return rows_.back();
  }
  [[nodiscard]] const std::vector<RowRuns>& rows() const { return rows_; }
  /// As harms_of() for the first row. The figures of the goal are no harms, because the user has weighed them.
  [[nodiscard]] std::string harms_of_first(std::span<const std::string> goal) &&;

 private:
  std::list<study::TrialRecord> records_;
  std::vector<RowRuns> rows_;
};

/// The label of a figure. All elements of a list have the same label, so a figure in a list is named by its path.
[[nodiscard]] std::string head_of_figure(const std::string& path);
/// The same, or the name that the sweep file gives the metric.
[[nodiscard]] std::string head_of_metric(const study::MetricConfig& metric);

/// A figure of which a table shows means.
struct MeanColumn {
  std::string path, currency;
  std::string file{}, column{};   ///< where its values are stored; empty if only the journal has them
  std::optional<double> limit{};  ///< the estimate gets the digits that tell it from this

  /// As mean_text(), with the place of the values (ShownFigure). That of a rate also has the "weights" of the rows.
  [[nodiscard]] Clause cell(std::span<const study::Observation> values, std::size_t runs, config::Value where,
                            std::span<const std::uint64_t> rows = {}) const;
};

/// Lists the names, or counts them if the list would be long.
[[nodiscard]] std::string names_or_count(const std::vector<std::string>& names, std::string_view noun);
/// Ends a verdict with the rivals that are not clearly worse, and with its full stop.
[[nodiscard]] std::string close_rivals(const std::vector<std::string>& tied, const std::vector<std::string>& undecided,
                                       const study::FigureEstimate& best);
/// Continues the verdict that nothing meets the conditions with those that may miss them only by chance.
[[nodiscard]] std::string unlucky_candidates(const std::vector<std::string>& names, std::string_view option);
/// " (as in the config)" if these changes leave the base config as it is; else empty.
[[nodiscard]] std::string as_in_config(const study::Sweep& sweep, const std::vector<config::Override>& changes);
/// The runs on which a ruling rests, and the words for what they show.
struct Evidence {
  std::size_t seeds = 0;  ///< 0 if the config needs no new ones
  bool has_slower_runs = false;
  Clause what{};         ///< the miss or the doubt; if empty, the ruling's usual words
  Clause slower_miss{};  ///< what the slower hardware misses although the time limit is not the cause
};
/// Words the ruling, and then the doubt about longer runs.
[[nodiscard]] Clause doubts_text(const study::Doubts& doubts, const Evidence& evidence);
/// Adds it below the verdict: as a footnote, or as a part of the answer if the tests have found a doubt.
void add_doubts(Findings& findings, const study::Doubts& doubts, Clause text);
/// Warns that noise in the miners' speeds changes the answer. \param effect such as "the answer is 18".
void add_noise_warning(Findings& findings, const Clause& effect);

/// "5 seeds (mean ± 95 % CI)"
[[nodiscard]] std::string sample_of_seeds(std::uint64_t seeds);
/// The first table of a result, for a terminal.
[[nodiscard]] std::string first_table_text(const Findings& findings);

/// Says why a better value of this figure may not mean a better design; empty if nothing speaks against it.
[[nodiscard]] std::string why_unfit(const std::string& path,
                                    const std::function<experiment::ExperimentConfig()>& chosen,
                                    std::span<const config::Axis> axes = {});
/// The warning of a run that honest miners were not admitted; empty if it has none. Many figures improve by that.
[[nodiscard]] std::string shut_out_note(std::span<const experiment::RunNote> notes);

}  // namespace stakemine::report
