// SPDX-License-Identifier: Apache-2.0
/// Words the ranking of a sweep (study/judge/sweep_ranking.hpp), for its answer and its advice.
#pragma once

#include "stakemine/report/metrics.hpp"
#include "stakemine/report/sweep_report.hpp"

#include "report/answer/key_columns.hpp"
#include "report/store/result_figures.hpp"
#include "study/judge/ranking_check.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

/// That of the sweep's prices; empty if it has none, or if an axis may change the currency.
[[nodiscard]] std::string currency_of(const study::Sweep& sweep);

using study::FailedRuns;
using study::RankPlace;
using study::SweepOption;

/// Adds the words for the figure by which a sweep is judged.
class JudgedSweep : public study::SweepTrials {
 public:
  /// \param report must outlive this.
  explicit JudgedSweep(const SweepReport& report);

  [[nodiscard]] const ResultFigure& figure() const { return figure_; }
  /// Says why the figure is not the first metric, as a sentence; empty if it is.
  [[nodiscard]] std::string replacement() const;
  [[nodiscard]] const std::string& currency() const { return currency_; }

 private:
  ResultFigure figure_ = figure_of(path());
  std::string currency_ = currency_of(sweep());
};

/// Such as "diverged in 5 of 5 runs". Requires a failed run.
[[nodiscard]] std::string failures_text(const FailedRuns& failures);

/// Empty for `worse` and `set_aside`.
[[nodiscard]] std::string_view name_of(RankPlace rank);

[[nodiscard]] std::vector<RowRuns> runs_of(const SweepReport& report, std::span<const SweepOption> candidates);
/// The rare_fault_doubt() about those of these candidates that are not set aside.
[[nodiscard]] std::string doubt_about(std::span<const SweepOption> compared);

/// Adds what a reader must know about the best option.
struct Ranking : study::SweepRanking {
  std::size_t seeds = 0;
  std::vector<config::Override> changes{};
  std::string harms{};     ///< from harms_of()
  std::string shut_out{};  ///< from shut_out_note()
  std::string unfit{};     ///< from why_unfit(); nothing is recommended or confirmed then
};

/// As study::rank_options(), with the names of the options.
[[nodiscard]] std::optional<Ranking> rank_choices(const SweepReport& report, const JudgedSweep& judged);
/// Reads the runs that test the verdict from the report. Without a ranking that is fit, these are only longer runs.
/// \param runs if given, it simulates those that are missing. \param estimates [cells] or empty.
[[nodiscard]] study::RankingCheck check_of_sweep(const SweepReport& report, const JudgedSweep& judged,
                                                 const std::optional<Ranking>& ranking,
                                                 study::SearchRuns* runs = nullptr,
                                                 std::span<const study::CellEstimate> estimates = {});
/// Says what the runs on new seeds have shown.
[[nodiscard]] std::string reason_of_check(const study::RankingCheck& check, const Ranking& ranking);

[[nodiscard]] std::vector<std::size_t> other_axes(const study::Sweep& sweep, const std::vector<std::size_t>& axes);
/// A value of an axis in a table: "10,000" for 10000. Seeds and the user's own labels stay as they are.
[[nodiscard]] std::string shown_label(const study::Sweep& sweep, std::size_t axis, const std::string& label);
/// The names of the axes whose values are no numbers.
[[nodiscard]] std::vector<std::string> axes_of_words(const study::Sweep& sweep);

}  // namespace stakemine::report
