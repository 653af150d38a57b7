// SPDX-License-Identifier: Apache-2.0
#include "input/table/task_times.hpp"

#include "core/input_notes.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/log_formats.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/quantity_column.hpp"
#include "input/table/slurm_rows.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <initializer_list>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

std::optional<std::size_t> column_with_key(const TableReader& table, std::initializer_list<std::string_view> keys) {
  for (const std::string_view key : keys)
    if (const auto found = std::ranges::find(table.header(), key, name_key); found != table.header().end())
      return static_cast<std::size_t>(found - table.header().begin());
  return std::nullopt;
}

template <class Predicate>
std::optional<std::size_t> column_with_cell(const TableReader& table, const Predicate& fits) {
  for (const std::vector<std::string>& row : table.sample())
    if (const auto cell = std::ranges::find_if(row, fits); cell != row.end())
      return static_cast<std::size_t>(cell - row.begin());
  return std::nullopt;
}

// Decides which rows are tasks, and counts the others.
class TaskRows {
 public:
  TaskRows(const TableReader& table, std::size_t column, const ColumnOptions& options, const TableRequest* whole)
      : table_(table),
        columns_(table),
        steps_(table, columns_, whole),
        column_(column),
        start_(options.start_column ? table.column_index(*options.start_column) : column),
        began_(column_for(table.header(), ColumnRole::task_start)),
        end_(columns_.is_of_slurm ? column_with_key(table, {"end"}) : std::nullopt),
        fills_gaps_(options.missing.has_value()) {}

  // The reader of the column skips the empty lines of a single column, and totals without a time.
  [[nodiscard]] bool is_skipped_by_reader() const {
    return table_.text(column_).empty() && (table_.header().size() == 1 || table_.is_named_total());
  }

  bool is_left_out() {
    if (steps_.leaves_out_row()) return true;
    ++rows_;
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
    constexpr std::uint64_t kOneIn = 10;
    steps_.report();
    if (columns_.is_of_slurm && !columns_.state && !end_)
      warn_of_input(path,
                    "it has no column State, so a job that still runs counts with its time so far; add State to "
                    "the fields of sacct");
    if (unfinished_.size() > 0) {
      const std::string line = "tasks that never ran or have not ended are left out: " + unfinished_.text();
      if (kOneIn * unfinished_.size() > rows_) {
        warn_of_input(path, fmt::format("{}; these are {} of {}, so the whole job may take much longer", line,
                                        unfinished_.size(), rows_));
      } else {
        note_input(path, line);
      }
    }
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
    const std::string key = columns_.state ? name_key(table_.text(*columns_.state)) : "";
    return std::ranges::any_of(states, [&](std::string_view state) { return key.starts_with(state); });
  }

  [[nodiscard]] bool has_failed() const {
    return is_in_state({"fail", "timeout", "cancel", "outofme", "nodefail", "abort", "killed", "requeued", "preempted",
                        "deadline"}) ||
           (columns_.exit_code &&
            table_.text(*columns_.exit_code).find_first_of("123456789") != std::string_view::npos);
  }

  // Slurm lists the waiting jobs of an array in one row, such as 17_[3-9].
  [[nodiscard]] bool lacks_end() const {
    if (columns_.state || !columns_.is_of_slurm) return false;
    return (end_ && table_.text(*end_) == "Unknown") ||
           (columns_.job && table_.text(*columns_.job).find('[') != std::string_view::npos);
  }

  [[nodiscard]] bool has_never_run() const {
    const bool is_zero = table_.text(start_).find_first_of("123456789") == std::string_view::npos;
    const bool ends_at_once = start_ != column_ && table_.text(start_) == table_.text(column_);
    if (!is_zero && !ends_at_once) return false;
    if (is_in_state({"cancel", "deadline", "revoked", "bootfail"})) return true;
    return columns_.is_of_slurm && began_ && is_unknown_time(table_.text(*began_));
  }

  LineList* reason_to_leave_out() {
    const std::string_view time = table_.text(column_);
    if (is_in_state({"pending", "running", "processing", "suspended", "queued"}) || has_never_run() || lacks_end())
      return &unfinished_;
    const bool lacks_time = is_unknown_time(time) || is_unknown_time(table_.text(start_));
    return lacks_time && !is_skipped_by_reader() && !fills_gaps_ ? &gaps_ : nullptr;
  }

  const TableReader& table_;
  TaskRowColumns columns_;
  JobSteps steps_;
  std::size_t column_, start_;        // They are equal for a column of durations.
  std::optional<std::size_t> began_;  // also beside a column of durations
  std::optional<std::size_t> end_;    // only of Slurm
  bool fills_gaps_;
  std::uint64_t rows_ = 0;  // that are no steps
  LineList unfinished_, gaps_, failed_;
};

// Slurm lists resources as "cpu=4,mem=8G". A load in percent may be a little above 100 on one core.
bool shows_several_cores(std::string_view name, std::string_view cell) {
  if (const std::size_t position = cell.find("cpu="); position != std::string_view::npos)
    cell.remove_prefix(position + 4);
  double number = 0;
  std::from_chars(cell.data(), cell.data() + cell.size(), number);
  return number > (name == "%cpu" || name == "mean_load" || cell.ends_with('%') ? 150 : 1);
}

bool shows_dependency(std::string_view, std::string_view cell) {
  return !is_gap(cell) && cell != "[]" && cell != "(null)";
}

// Describes a fact that a table may state about its tasks, but that the simulation does not model.
struct UnmodelledFact {
  ColumnRole role;
  bool (*is_shown)(std::string_view name, std::string_view cell);
  std::string_view warning;
};
constexpr std::array kUnmodelledFacts{
    UnmodelledFact{
        ColumnRole::task_cores, shows_several_cores,
        R"(tasks used several cores, but each gets one here; set "cores" to the tasks that a miner runs at once)"},
    UnmodelledFact{ColumnRole::task_dependencies, shows_dependency,
                   "tasks depend on others, but none waits here, so the real job may take longer"}};

// Collects the tasks of several files.
class TaskLog {
 public:
  struct Task {
    double rank = std::numeric_limits<double>::infinity();  // A task without a rank comes last.
    double time_s = 0;
    double instant_s = 0;
  };

  // \param instants is a further column to read; may be null.
  TaskLog(ColumnOptions options, const NamedInstants* instants) : instants_(instants) {
    const auto more = std::exchange(options.more_paths, std::nullopt).value_or(std::vector<InputFile>{});
    files_ = 1 + more.size();
    read(options.path.path, options);
    for (const InputFile& file : more) read(file.path, options);
    if (!std::ranges::is_sorted(tasks_, {}, &Task::rank)) std::ranges::stable_sort(tasks_, {}, &Task::rank);
  }

  [[nodiscard]] std::vector<double> values_of(double Task::*member) const {
    std::vector<double> values(tasks_.size());
    std::ranges::transform(tasks_, values.begin(), member);
    return values;
  }

 private:
  void read(const std::string& path, ColumnOptions options) {
    const TableRequest request{.text = {.format = options.format.value_or(TableFormat{}), .column = options.column},
                               .usual_separator = separator_};
    TableReader table{path, request};
    separator_ = table.separator();
    const std::size_t column = table.column_index(options.column), first = tasks_.size();
    if (!options.unit) options.unit = unit_in_log(table, column);
    std::optional<InstantColumn> order, instants;
    if (options.order_by && !options.order_by->empty()) {
      const std::size_t times = table.column_index(*options.order_by);
      order.emplace(table, times, options.start_column ? column : times, request.text.format, "");
    }
    if (instants_ != nullptr) {
      const std::size_t times = table.column_index(instants_->column);
      instants.emplace(table, times, options.start_column ? column : times, request.text.format, instants_->unit);
    }
    if (!options.order_by) warn_of_order(table);
    watch_columns(table);
    TaskRows rows{table, column, options, files_ == 1 && FileStamp::of(path).is_regular ? &request : nullptr};
    const CellRule cell{.dimension = Dimension::duration, .range = between(0, kLongestTask_s)};
    const std::vector<double> seconds = read_quantity_rows(table, column, options, cell, "shard_time", [&] {
      if (rows.is_left_out()) return true;
      if (rows.is_skipped_by_reader()) return false;
      warn_of_unmodelled(table);
      tasks_.emplace_back();
      if (order) tasks_.back().rank = order->time_or_never_s();
      if (instants && !table.is_named_total()) tasks_.back().instant_s = instants->time_s();
      return false;
    });
    rows.report();
    tasks_.resize(first + seconds.size());  // The last row may have been a total.
    for (std::size_t task = 0; task < seconds.size(); ++task) tasks_[first + task].time_s = seconds[task];
    if (seconds.empty())
      throw UserError(
          fmt::format(R"({}: has no finished task with a time in the column "{}"; expected a row for each task)", path,
                      shown_text(options.column)));
    warn_of_workflow(table, column, seconds.size());
  }

  static void warn_of_order(const TableReader& table) {
    const LogFormat* const log = log_format_of(table.header());
    if (log == nullptr || log->writer == LogWriter::slurm) return;
    for (const std::string_view name : listed_keys(log->order))
      if (table.find_column(name)) {
        warn_of_input(
            table.path(),
            fmt::format(R"(its rows stand in the order in which the tasks ended; add "order_by": "{}")", name));
        return;
      }
  }

  void warn_of_workflow(const TableReader& table, std::size_t column, std::size_t tasks) {
    using enum LogWriter;
    const LogFormat* const log = log_format_of(table.header());
    if (log == nullptr || (log->writer != nextflow && log->writer != snakemake)) return;
    if (tasks * files_ > 1 && told_.insert(ColumnRole::task_dependencies).second)
      warn_of_input(table.path(),
                    "the dependencies of a workflow are not in its log, so it may take longer than simulated");
    if (table.header()[column] == "duration" && told_.insert(ColumnRole::task_time).second)
      warn_of_input(table.path(), fmt::format(R"(column "duration" includes the wait in the queue; {})", log->remedy));
    if (log->writer == snakemake && tasks > 1 && told_.insert(ColumnRole::task).second)
      warn_of_input(table.path(), "each row counts as a task; if repeat() measured a task several times, keep one row");
  }

  void watch_columns(const TableReader& table) {
    watched_.clear();
    for (const UnmodelledFact& fact : kUnmodelledFacts)
      for (const ColumnMatch& match : columns_for(table.header(), fact.role))
        watched_.emplace_back(&fact, match.column);
  }

  void warn_of_unmodelled(const TableReader& table) {
    for (const auto& [fact, column] : watched_)
      if (fact->is_shown(table.header()[column], table.text(column)) && told_.insert(fact->role).second)
        warn_of_input(table.path(),
                      fmt::format(R"(column "{}": {})", shown_text(table.header()[column]), fact->warning));
  }

  const NamedInstants* instants_;
  std::size_t files_ = 1;
  std::vector<Task> tasks_;
  TableSeparator separator_ = TableSeparator::comma;  // Only a change from one file to the next gets a note.
  std::vector<std::pair<const UnmodelledFact*, std::size_t>> watched_;
  std::set<ColumnRole> told_;
};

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

TaskRowColumns::TaskRowColumns(const TableReader& table)
    : job(column_with_key(table, {"jobid", "jobidraw"})),
      state(column_for(table.header(), ColumnRole::task_state)),
      exit_code(column_with_key(table, {"exitval", "exitcode", "exit"})),
      job_name(column_with_key(table, {"jobname"})),
      only_of_jobs(column_with_key(table, {"partition", "user", "timelimit"})) {
  if (!state) state = task_state_column(table);
  if (!job)
    job = column_with_cell(
        table, [](std::string_view id) { return is_job_step(id) && is_name_of_step(id.substr(id.find('.') + 1)); });
  const LogFormat* const log = log_format_of(table.header());
  is_of_slurm = (log != nullptr && log->writer == LogWriter::slurm) ||
                (job_name && column_with_key(table, {"elapsed", "elapsedraw"}) &&
                 job_name == column_with_cell(table, is_name_of_step));
  // With -n, sacct writes no header.
  const bool has_times = !times_of_headless_sacct(table).empty();
  if (table.header().front() != "column_1" || (!job && !has_times && table.separator() != TableSeparator::bar)) return;
  const auto has_long_id = [](const auto& row) {
    return is_job_id(row.front()) && row.front().find_first_of("_.") != std::string::npos;
  };
  if (!job && has_times && std::ranges::any_of(table.sample(), has_long_id)) job = 0;
  job_name = column_with_cell(table, is_name_of_step);
  state = column_with_cell(
      table, [](std::string_view cell) { return cell == "COMPLETED" || cell == "RUNNING" || cell == "FAILED"; });
  is_of_slurm = job || job_name || state || has_times;
}

std::vector<double> read_task_times(const ColumnOptions& options) {
  return TaskLog{options, nullptr}.values_of(&TaskLog::Task::time_s);
}

std::vector<double> read_task_instants(const ColumnOptions& options, const NamedInstants& instants) {
  return TaskLog{options, &instants}.values_of(&TaskLog::Task::instant_s);
}

}  // namespace stakemine::config
