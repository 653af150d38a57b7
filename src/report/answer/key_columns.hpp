// SPDX-License-Identifier: Apache-2.0
/// Gives every table of runs the same key figures, and every result the warnings of its runs.
#pragma once

#include "stakemine/study/study.hpp"

#include "report/answer/finding.hpp"
#include "study/judge/figure_estimate.hpp"

#include <span>
#include <string>
#include <vector>

namespace stakemine::report {

/// Stands before "undecided" in a verdict.
inline constexpr const char* kRestsOnOneSeed = "this rests on one seed, so it is ";

/// Names "lost_share" wherever "lost_work_share" stands beside it, because only the latter is then a share of the work.
inline constexpr const char* kLostShardsLabel = "lost shards";

/// Says why a verdict is not confirmed; empty without names. \param names the compared rows whose estimates may hide a
/// rare fault (study::FigureEstimate), as they stand in a sentence.
[[nodiscard]] std::string rare_fault_doubt(const std::string& names);

/// The runs behind one row of a table: a size, a cell or a design, under its seeds.
struct RowRuns {
  std::string name;                               ///< as a warning names it, such as "100 nodes"
  std::vector<const study::TrialRecord*> runs{};  ///< must outlive this
  bool is_rejected = false;                       ///< by a search; a warning that only such rows have is a detail
};

/// Makes the record that a study would store of this run, without the study's own values.
[[nodiscard]] study::TrialRecord record_of(const experiment::RunResult& result);

/// The paths of the key figures that a table of these runs shows (experiment/summary/key_figures.hpp).
[[nodiscard]] std::vector<std::string> key_paths(std::span<const RowRuns> rows);
/// The values of a key figure, in the order of the runs that have it.
[[nodiscard]] std::vector<double> key_values(const RowRuns& row, std::string_view path);

/// Writes the estimate of a figure with its 95 % interval. If some runs lack a finite value, it counts the others
/// instead, as in "reached in 1 of 3": a mean of the survivors would be too good. \param values those that the runs
/// have.
[[nodiscard]] Clause mean_text(std::string_view path, std::span<const study::Observation> values, std::size_t runs,
                               std::optional<double> limit = {});
/// The same for a key figure.
[[nodiscard]] Clause key_text(const RowRuns& row, std::string_view path);

/// Appends a column for each key figure. \param rows [table.rows]. \param shown the paths that the table has already.
void add_key_columns(ResultTable& table, std::span<const RowRuns> rows, std::span<const std::string> shown = {},
                     std::string_view currency = {});

/// Lets a narrow terminal omit the columns after the first `asked` ones. Lost work and cost always stay.
void add_spare_columns(ResultTable& table, std::size_t asked, std::string_view currency);

/// Names the key figures in which the best row is clearly worse than a rival, to end a verdict. It is empty, or such
/// as ", but success of the attack 97 % (`krum`: 9 %)". \param measure the path by which the row is the best.
[[nodiscard]] std::string harms_of(const RowRuns& best, std::span<const RowRuns> rivals, std::string_view measure);

/// The defaults that decide the time matter only if the result is about time.
enum class ResultSubject : std::uint8_t { time, other };
/// Adds the rows of inputs, and then each warning once. A note that only some rows have names them.
void add_notes(Findings& findings, std::span<const RowRuns> rows, ResultSubject subject = ResultSubject::time);

}  // namespace stakemine::report
