// SPDX-License-Identifier: Apache-2.0
#include "config/table/task_times.hpp"

#include "stakemine/core/input_notes.hpp"

#include "config/table/column_roles.hpp"
#include "config/table/log_formats.hpp"
#include "config/table/quantity_cells.hpp"
#include "config/table/quantity_column.hpp"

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

// Slurm calls the steps of the job 17_2 "17_2.batch", "17_2.0" and so on.
bool is_job_step(std::string_view id) {
  const std::size_t end = id.find_first_not_of("0123456789_+");
  return end > 0 && end != std::string_view::npos && id[end] == '.';
}

bool is_name_of_step(std::string_view name) {
  return name == "batch" || name == "extern";
}

template <class Predicate>
std::optional<std::size_t> column_with_cell(const TableReader& table, const Predicate& fits) {
  for (const std::vector<std::string>& row : table.sample())
    if (const auto cell = std::ranges::find_if(row, fits); cell != row.end())
      return static_cast<std::size_t>(cell - row.begin());
  return std::nullopt;
}

// Slurm writes "Unknown" for a time that has not come.
bool is_unknown_time(std::string_view text) {
  return is_gap(text) || text == "Unknown";
}

// Decides which rows are tasks, and counts the others.
class TaskRows {
 public:
  TaskRows(const TableReader& table, std::size_t column, const CsvColumn::Options& options)
      : table_(table),
        columns_(table),
        column_(column),
        start_(options.start_column ? table.column_index(*options.start_column) : column),
        fills_gaps_(options.missing.has_value()) {
    // In a table of only steps, these are the tasks.
    has_jobs_ = !std::ranges::all_of(table.sample(), [&](const auto& row) {
      return is_step([&](std::size_t one) -> std::string_view { return row[one]; });
    });
  }

  // The reader of the column skips the empty lines of a single column, and totals without a time.
  [[nodiscard]] bool is_skipped_by_reader() const {
    return table_.text(column_).empty() && (table_.header().size() == 1 || table_.is_named_total());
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
    if (may_have_hidden_steps_)
      warn_of_input(path,
                    "without a whole JobID, steps of srun look like jobs, and count as tasks; sacct -X omits them");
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
  // Without -P, sacct ends a text that is too long with "+".
  template <class Cells>
  bool is_step(const Cells& cell) {
    if (columns_.job && is_job_step(cell(*columns_.job))) return true;
    if (!columns_.is_of_slurm || (columns_.job && !cell(*columns_.job).ends_with('+'))) return false;
    if (columns_.only_of_jobs) return cell(*columns_.only_of_jobs).empty();
    may_have_hidden_steps_ = true;
    return columns_.job_name && is_name_of_step(cell(*columns_.job_name));
  }

  [[nodiscard]] bool is_in_state(std::initializer_list<std::string_view> states) const {
    const std::string key = columns_.state ? name_key(table_.text(*columns_.state)) : "";
    return std::ranges::any_of(states, [&](std::string_view state) { return key.starts_with(state); });
  }

  [[nodiscard]] bool has_failed() const {
    return is_in_state(
               {"fail", "timeout", "cancel", "outofme", "nodefail", "abort", "killed", "requeued", "preempted"}) ||
           (columns_.exit_code &&
            table_.text(*columns_.exit_code).find_first_of("123456789") != std::string_view::npos);
  }

  LineList* reason_to_leave_out() {
    const std::string_view time = table_.text(column_);
    if (has_jobs_ && is_step([&](std::size_t one) { return table_.text(one); })) return &steps_;
    const bool took_no_time = table_.text(start_).find_first_of("123456789") == std::string_view::npos;
    if (is_in_state({"pending", "running", "processing", "suspended", "queued"}) ||
        (took_no_time && is_in_state({"cancel"})))
      return &unfinished_;
    const bool lacks_time = is_unknown_time(time) || is_unknown_time(table_.text(start_));
    return lacks_time && !is_skipped_by_reader() && !fills_gaps_ ? &gaps_ : nullptr;
  }

  const TableReader& table_;
  TaskRowColumns columns_;
  std::size_t column_, start_;  // They are equal for a column of durations.
  bool fills_gaps_, has_jobs_ = true, may_have_hidden_steps_ = false;
  LineList steps_, unfinished_, gaps_, failed_;
};

// Slurm lists resources as "cpu=4,mem=8G". A load in percent may be a little above 100 on one core.
bool shows_several_cores(std::string_view name, std::string_view cell) {
  if (const std::size_t place = cell.find("cpu="); place != std::string_view::npos) cell.remove_prefix(place + 4);
  double number = 0;
  std::from_chars(cell.data(), cell.data() + cell.size(), number);
  return number > (name == "%cpu" || name == "mean_load" || cell.ends_with('%') ? 150 : 1);
}

bool shows_dependency(std::string_view, std::string_view cell) {
  return !is_gap(cell) && cell != "[]" && cell != "(null)";
}

// What a table may say about its tasks, and the simulation does not model.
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
  void read(const std::string& path, CsvColumn::Options options) {
    TableReader table{path,
                      {.text = {.format = options.format.value_or(TableFormat{}), .column = options.column},
                       .usual_separator = separator_}};
    separator_ = table.separator();
    const std::size_t column = table.column_index(options.column), first = tasks_.size();
    if (!options.unit) options.unit = unit_in_log(table, column);
    std::optional<QuantityCells> order;
    if (options.order_by && !options.order_by->empty())
      order.emplace(table, table.column_index(*options.order_by), Dimension::duration, "");
    if (!options.order_by) warn_of_order(table);
    watch_columns(table);
    TaskRows rows{table, column, options};
    const FieldOptions cell{.dimension = Dimension::duration, .range = between(0, kLongestTask_s)};
    const std::vector<double> seconds = read_quantity_rows(table, column, options, cell, "shard_time", [&] {
      if (rows.is_left_out()) return true;
      if (rows.is_skipped_by_reader()) return false;
      warn_of_unmodelled(table);
      tasks_.emplace_back();
      if (order && !is_unknown_time(table.text(order->column()))) tasks_.back().rank = order->instant();
      return false;
    });
    rows.report();
    tasks_.resize(first + seconds.size());  // The last row may have been a total.
    for (std::size_t task = 0; task < seconds.size(); ++task) tasks_[first + task].time_s = seconds[task];
    if (seconds.empty())
      throw UserError(
          fmt::format(R"({}: has no finished task with a time in the column "{}"; expected a row for each task)", path,
                      shown_text(options.column)));
  }

  [[nodiscard]] std::vector<double> ordered_times() {
    if (!std::ranges::is_sorted(tasks_, {}, &Task::rank)) std::ranges::stable_sort(tasks_, {}, &Task::rank);
    std::vector<double> seconds(tasks_.size());
    std::ranges::transform(tasks_, seconds.begin(), &Task::time_s);
    return seconds;
  }

 private:
  struct Task {
    double rank = std::numeric_limits<double>::infinity(), time_s = 0;
  };

  static void warn_of_order(const TableReader& table) {
    const LogFormat* const log = log_format_of(table.header());
    if (log == nullptr || log->writer == LogWriter::slurm) return;
    for (const std::string_view name : listed_keys(log->order))
      if (table.find_column(name))
        return warn_of_input(
            table.path(),
            fmt::format(R"(its rows stand in the order in which the tasks ended; add "order_by": "{}")", name));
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
  if (table.header().front() != "column_1" || (!job && table.separator() != TableSeparator::bar)) return;
  job_name = column_with_cell(table, is_name_of_step);
  state = column_with_cell(table, [](std::string_view cell) { return cell == "COMPLETED" || cell == "RUNNING"; });
  is_of_slurm = job || job_name || state;
}

std::vector<double> read_task_times(const CsvColumn::Options& options) {
  TaskLog log;
  CsvColumn::Options of_each = options;
  const std::vector<InputFile> more =
      std::exchange(of_each.more_paths, std::nullopt).value_or(std::vector<InputFile>{});
  log.read(options.path.path, of_each);
  for (const InputFile& file : more) log.read(file.path, of_each);
  return log.ordered_times();
}

}  // namespace stakemine::config
