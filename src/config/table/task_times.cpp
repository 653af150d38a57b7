// SPDX-License-Identifier: Apache-2.0
#include "config/table/task_times.hpp"

#include "stakemine/core/input_notes.hpp"
#include "stakemine/core/nearest_name.hpp"

#include "config/table/column_roles.hpp"
#include "config/table/quantity_cells.hpp"
#include "config/table/quantity_column.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

std::optional<std::size_t> column_with_key(const TableReader& table, std::initializer_list<std::string_view> keys) {
  for (const std::string_view key : keys)
    if (const auto found = std::ranges::find(table.header(), key, name_key); found != table.header().end())
      return static_cast<std::size_t>(found - table.header().begin());
  return std::nullopt;
}

// Slurm calls the steps of the job 17_2 "17_2.batch", "17_2.0" and so on.
bool is_job_step(std::string_view id) {
  const std::size_t end = id.find_first_not_of("0123456789_+");
  return end > 0 && end != std::string_view::npos && id[end] == '.';
}

enum class Gaps : std::uint8_t { left_out, filled };

// Decides which rows are tasks, and counts the others.
class TaskRows {
 public:
  TaskRows(const TableReader& table, std::size_t column, Gaps gaps)
      : table_(table),
        column_(column),
        fills_gaps_(gaps == Gaps::filled),
        job_(column_with_key(table, {"jobid", "jobidraw"})),
        state_(column_for(table.header(), ColumnRole::task_state)),
        exit_code_(column_with_key(table, {"exitval", "exitcode", "exit"})) {
    if (!state_) state_ = task_state_column(table);
    // In a table of only steps, these are the tasks.
    if (job_ && std::ranges::all_of(table.sample(), [&](const auto& row) { return is_job_step(row[*job_]); }))
      job_.reset();
  }

  bool is_left_out() {
    LineList* const reason = reason_to_leave_out();
    if (reason != nullptr) {
      reason->add(table_.line());
    } else if (has_failed()) {
      failed_.add(table_.line());
    }
    return reason != nullptr;
  }

  void report() const {
    const std::string& path = table_.path();
    if (steps_.size() > 0) note_input(path, fmt::format("job steps are no tasks, and are left out: {}", steps_.text()));
    if (unfinished_.size() > 0)
      note_input(path, fmt::format("tasks that never ran or have not ended are left out: {}", unfinished_.text()));
    if (gaps_.size() > 0)
      warn_of_input(path, fmt::format(R"(column "{}": rows without a time are left out: {})",
                                      shown_text(table_.header()[column_]), gaps_.text()));
    if (failed_.size() > 0)
      note_input(path, fmt::format(R"(tasks that failed count with the time that they took: {}; "where" can leave )"
                                   "them out",
                                   failed_.text()));
  }

 private:
  [[nodiscard]] bool is_in_state(std::initializer_list<std::string_view> states) const {
    const std::string key = state_ ? name_key(table_.text(*state_)) : "";
    return std::ranges::any_of(states, [&](std::string_view state) { return key.starts_with(state); });
  }

  [[nodiscard]] bool has_failed() const {
    return is_in_state({"fail", "timeout", "cancel", "outofme", "nodefail", "abort", "killed"}) ||
           (exit_code_ && table_.text(*exit_code_).find_first_of("123456789") != std::string_view::npos);
  }

  LineList* reason_to_leave_out() {
    const std::string_view time = table_.text(column_);
    if (job_ && is_job_step(table_.text(*job_))) return &steps_;
    const bool took_no_time = time.find_first_of("123456789") == std::string_view::npos;
    if (is_in_state({"pending", "running", "processing", "suspended", "queued"}) ||
        (took_no_time && is_in_state({"cancel"})))
      return &unfinished_;
    // The reader of the column knows the empty lines of a single column, and totals.
    const bool is_known = time.empty() && (table_.header().size() == 1 || table_.is_named_total());
    return is_gap(time) && !is_known && !fills_gaps_ ? &gaps_ : nullptr;
  }

  const TableReader& table_;
  std::size_t column_;
  bool fills_gaps_;
  std::optional<std::size_t> job_, state_, exit_code_;
  LineList steps_, unfinished_, gaps_, failed_;
};

std::size_t likely_task_time_column(const TableReader& table) {
  const std::vector<std::size_t> columns = task_time_columns(table);
  if (!columns.empty()) return columns.front();
  throw UserError(fmt::format(
      R"({}: has no column of durations; its columns are {}; call one "seconds", or give it a )"
      R"(name with its unit, such as "duration_ms")",
      table.path(), quoted_list(std::vector<std::string_view>(table.header().begin(), table.header().end()))));
}

}  // namespace

std::optional<std::size_t> task_state_column(const TableReader& table) {
  constexpr std::array<std::string_view, 6> kEnds{"succe", "complete", "finished", "done", "terminated", "fail"};
  for (std::size_t column = 0; column < table.header().size(); ++column) {
    const std::string name = name_key(table.header()[column]);
    if (!name.ends_with("status") && !name.ends_with("state")) continue;
    const auto has_ended = [&](const std::vector<std::string>& row) {
      const std::string key = name_key(row[column]);
      return std::ranges::any_of(kEnds, [&](std::string_view word) { return key.starts_with(word); });
    };
    if (2 * std::ranges::count_if(table.sample(), has_ended) > std::ssize(table.sample())) return column;
  }
  return std::nullopt;
}

std::vector<std::size_t> task_time_columns(const TableReader& table) {
  constexpr double kLeastDate_s = 5e8;  // Seconds since 1970 are no durations.
  constexpr std::array<std::string_view, 8> kOtherTimes{"limit", "cpu",    "wait",   "queue",
                                                        "start", "submit", "finish", "deadline"};
  std::vector<std::size_t> columns;
  const auto add = [&](std::size_t column) {
    const std::vector<double> sample = QuantityCells{table, column, Dimension::duration}.sample();
    if (!sample.empty() && std::ranges::min(sample) < kLeastDate_s && std::ranges::count(columns, column) == 0)
      columns.push_back(column);
  };
  for (const ColumnMatch& match : columns_for(table.header(), ColumnRole::task_time)) add(match.column);
  if (!columns.empty()) return columns;
  // No name fits, so the only column of quantities is taken. A time limit, or the time of all cores, is no duration.
  for (std::size_t column = 0; column < table.header().size(); ++column) {
    const std::string key = name_key(table.header()[column]);
    const auto is_in_name = [&](std::string_view word) { return key.find(word) != std::string::npos; };
    if (std::ranges::none_of(kOtherTimes, is_in_name)) add(column);
  }
  if (columns.size() > 1)
    for (const ColumnRole role : {ColumnRole::name, ColumnRole::task})
      for (const ColumnMatch& match : columns_for(table.header(), role)) std::erase(columns, match.column);
  if (columns.size() > 1)
    std::erase_if(columns, [&](std::size_t column) {
      return QuantityCells{table, column, Dimension::duration}.sample_lacks_unit();
    });
  if (columns.size() > 1) columns.clear();
  return columns;
}

std::vector<double> read_task_times(const CsvColumn::Options& options) {
  TableReader table{options.path.path,
                    {.text = {.format = options.format.value_or(TableFormat{}), .column = options.column}}};
  const std::size_t column =
      options.column.empty() ? likely_task_time_column(table) : table.column_index(options.column);
  TaskRows rows{table, column, options.missing ? Gaps::filled : Gaps::left_out};
  std::vector<double> seconds =
      read_quantity_rows(table, column, options, {.dimension = Dimension::duration, .range = at_least(0)}, "shard_time",
                         [&] { return rows.is_left_out(); });
  rows.report();
  if (seconds.empty())
    throw UserError(fmt::format(R"({}: has no task with a time in the column "{}"; expected a row for each task)",
                                table.path(), shown_text(table.header()[column])));
  return seconds;
}

std::vector<double> read_task_times(const std::string& path, const std::string& column) {
  return read_task_times({.path = InputFile{path, path}, .column = column, .values = nullptr});
}

}  // namespace stakemine::config
