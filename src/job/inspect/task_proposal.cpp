// SPDX-License-Identifier: Apache-2.0
/// Proposes a job whose shards take as long as the tasks of a log.
#include "core/input_notes.hpp"
#include "core/printable.hpp"
#include "input/json/json.hpp"
#include "input/table/column_dates.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/log_formats.hpp"
#include "input/table/slurm_rows.hpp"
#include "input/table/split_time.hpp"
#include "input/table/table_units.hpp"
#include "input/table/task_times.hpp"
#include "job/inspect/proposal.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using config::ColumnRole;

// Chooses the columns of a table of tasks by their names.
class TaskColumns {
 public:
  using Column = std::optional<std::size_t>;

  TaskColumns(const config::TableReader& table, const InspectOptions& options)
      : table_(table),
        log_(config::log_format_of(table.header())),
        began_(instants_for(ColumnRole::task_start)),
        ended_(began_ ? instants_for(ColumnRole::task_end) : Column{}) {
    for (const config::ColumnMatch& match : config::columns_for(table.header(), ColumnRole::task_time))
      if (has_durations(match.column)) candidates_.push_back(match);
    // Nextflow's "time" is a limit and not a duration, so the usual names do not apply to its traces.
    if (log_ != nullptr && log_->writer == config::LogWriter::nextflow) candidates_.clear();
    Column found = options.column.empty() ? find_time() : table.column_index(options.column);
    if (!found) found = guess_time();
    if (!found) refuse(options);
    time = *found;
    if (found == ended_) start = began_;
    submission = instants_for(ColumnRole::task_submission);
    order = began_ ? began_ : submission;
    if (const Column stamp = table.find_column("timestamp");
        !submission && stamp && stamp != time && first_instant(*stamp))
      submission = stamp;
    for (const std::size_t column : columns_of_log(&config::LogFormat::order))
      if (!order && first_instant(column)) order = column;
  }

  // Returns the unit of the times, or nothing if it must be guessed.
  [[nodiscard]] std::optional<std::string> stated_unit() const {
    if (auto known = config::unit_in_log(table_, time)) return known;
    if (!cells(time).unit().empty()) return cells(time).unit();
    return cells(time).sample_lacks_unit() ? std::nullopt : std::optional<std::string>{"s"};
  }
  [[nodiscard]] std::string likely_unit() const {
    if (start && may_count_days(time)) return "d";
    return std::string{start ? guessed_unit_of_times(usual_instant(time), 0) : "s"};
  }

  // Returns the field that replays the tasks at their times of submission. Requires that column.
  [[nodiscard]] config::Value arrivals() const {
    config::Value field = config::Value::make_object({{"column", table_.header()[submission.value()]}});
    const std::string_view unit = guessed_unit_of_times(usual_instant(*submission), 0);
    if (unit != "s") field.set("unit", std::string{unit});
    return field;
  }

  std::size_t time = 0;  // It has the durations, or the ends if there is a `start`.
  Column start, order, submission;

 private:
  [[nodiscard]] config::QuantityCells cells(std::size_t column) const {
    return {table_, column, config::Dimension::duration};
  }

  [[nodiscard]] bool has_durations(std::size_t column) const {
    const std::vector<double> sample = cells(column).sample();
    return !sample.empty() && std::ranges::min(sample) < kMinDate_s;
  }

  [[nodiscard]] std::optional<double> first_instant(std::size_t column) const {
    const config::ColumnDates dates{table_, column, column};
    for (const auto& row : table_.sample())
      if (const auto instant = dates.sampled_time(row[column])) return instant;
    return std::nullopt;
  }

  [[nodiscard]] double usual_instant(std::size_t column) const {
    std::vector<double> instants;
    const config::ColumnDates dates{table_, column, column};
    for (const auto& row : table_.sample())
      if (const auto instant = dates.sampled_time(row[column])) instants.push_back(*instant);
    return config::median_of(std::move(instants));
  }

  // A spreadsheet stores the dates of this century as such numbers of days, with the time as their fraction.
  [[nodiscard]] bool may_count_days(std::size_t column) const {
    constexpr double kDayOf2000 = 36'526, kDayOf2100 = 73'051;
    const double usual = usual_instant(column);
    return usual >= kDayOf2000 && usual < kDayOf2100 && usual != std::floor(usual);
  }

  [[nodiscard]] Column instants_for(ColumnRole role) const {
    const Column column = config::column_for(table_.header(), role);
    return column && (first_instant(*column) || config::split_time_of(table_, *column)) ? column : std::nullopt;
  }

  [[nodiscard]] std::vector<std::size_t> columns_of_log(std::string_view config::LogFormat::*list) const {
    std::vector<std::size_t> columns;
    for (const std::string_view name : config::listed_keys(log_ != nullptr ? log_->*list : ""))
      if (const Column column = table_.find_column(name)) columns.push_back(*column);
    return columns;
  }

  // Returns whether the dates of start and end show that the bare numbers of a column are no seconds.
  [[nodiscard]] bool dates_contradict(std::size_t column) const {
    constexpr double kMaxRatio = 30;
    if (!ended_ || !began_ || !cells(column).sample_lacks_unit()) return false;
    const config::ColumnDates dates{table_, *began_, *ended_};
    std::vector<double> ratios;
    for (const auto& row : table_.sample()) {
      const auto from = dates.sampled_time(row[*began_]), to = dates.sampled_time(row[*ended_]);
      const std::optional<double> stated = table_.parse(column, row[column]);
      if (!stated || !from || !to || *from < kMinDate_s || *to <= *from) continue;
      ratios.push_back(*stated /
                       config::in_base_unit(*to - *from, guessed_unit_of_times(*from, *to), config::Dimension::duration)
                           .value_or(1));
    }
    const double ratio = config::median_of(ratios);
    return !ratios.empty() && (ratio > kMaxRatio || kMaxRatio * ratio < 1);
  }

  // Beside other times, "time" and nested keys such as "limits.walltime" may mean anything.
  [[nodiscard]] bool is_vague(std::size_t column) const {
    const std::string& name = table_.header()[column];
    return candidates_.size() > 1 &&
           (config::name_key(name).starts_with("time") || name.find('.') != std::string::npos);
  }

  // Nextflow's "duration" counts from the submission, so the start and the end are preferred to it.
  [[nodiscard]] Column find_time() const {
    if (const auto known = columns_of_log(&config::LogFormat::durations); !known.empty())
      return ended_ && table_.header()[known.front()] == "duration" ? ended_ : known.front();
    for (const auto& [column, is_usual] : candidates_)
      if (is_usual && !is_vague(column)) return dates_contradict(column) ? ended_ : column;
    // Small numbers in "start" and "end" may be a range of rows, or the days of a spreadsheet.
    if (ended_ && (!cells(*ended_).sample_lacks_unit() || first_instant(*ended_) >= kMinDate_s)) return ended_;
    if (const auto clocks = config::times_of_headless_sacct(table_); clocks.size() == 1) return clocks.front();
    const std::size_t columns = table_.header().size();
    for (std::size_t column = 0; column < columns && columns <= 2 && log_ == nullptr && !has_bad_durations(); ++column)
      if (has_durations(column) && !config::speaks_against(table_.header()[column], ColumnRole::task_time) &&
          (columns == 1 || cells(1 - column).sample().empty() || table_.header()[1 - column] == "key"))
        return column;
    return std::nullopt;
  }

  // Returns whether a column is named like durations, but is empty or has other cells.
  [[nodiscard]] bool has_bad_durations() const {
    return candidates_.empty() && config::usual_column_for(table_.header(), ColumnRole::task_time).has_value();
  }

  // Returns the columns of quantities that no name marks as something else. Those with units come before bare numbers.
  [[nodiscard]] std::vector<std::size_t> unnamed_times() const {
    constexpr std::string_view kCounters = "number num no nr index idx count attempt attempts try tries retry retries";
    const std::vector<std::string>& names = table_.header();
    std::vector<std::size_t> columns;
    for (std::size_t column = 0; column < names.size() && log_ == nullptr && !has_bad_durations(); ++column) {
      const auto counts = [&](const std::string& word) {
        return std::ranges::count(config::listed_keys(kCounters), config::name_key(word)) > 0;
      };
      if (has_durations(column) && !config::speaks_against(names[column], ColumnRole::task_time) &&
          std::ranges::none_of(config::words_of_name(names[column]), counts))
        columns.push_back(column);
    }
    for (const ColumnRole role : {ColumnRole::name, ColumnRole::task})
      for (const config::ColumnMatch& match : config::columns_for(names, role))
        if (match.is_usual || columns.size() > 1) std::erase(columns, match.column);
    if (columns.size() > 1)
      std::erase_if(columns, [&](std::size_t column) { return cells(column).sample_lacks_unit(); });
    return columns.size() == 1 ? columns : std::vector<std::size_t>{};
  }

  // Takes the most likely column if no name is clear, and warns of the guess.
  [[nodiscard]] Column guess_time() const {
    std::vector<std::size_t> likely = config::times_of_headless_sacct(table_);
    for (const config::ColumnMatch& match : candidates_) likely.push_back(match.column);
    if (likely.empty()) likely = unnamed_times();
    if (likely.empty()) return std::nullopt;
    const auto name_of = [&](std::size_t rank) { return config::shown_text(table_.header()[likely[rank]]); };
    warn_of_input(table_.path(),
                  fmt::format(R"(it is a guess that the column "{}" has the durations of the tasks; --column names )"
                              "another{}",
                              name_of(0), likely.size() > 1 ? fmt::format(R"(, such as "{}")", name_of(1)) : ""));
    return likely.front();
  }

  [[noreturn]] void refuse(const InspectOptions& options) const {
    if (const Column end = config::column_for(table_.header(), ColumnRole::task_end);
        end && !ended_ && config::column_for(table_.header(), ColumnRole::task_start))
      throw UserError(fmt::format(
          R"({}: has starts and ends such as "{}", which are not read; write them like 2024-03-31 14:05:00, or name the durations with --column)",
          options.file, config::shown_text(table_.sample()[0][*end])));
    if (log_ != nullptr && !ended_)
      throw UserError(
          fmt::format("{}: is {} without the durations of its tasks; {}", options.file, log_->name, log_->remedy));
    std::string cause = "no column's name says clearly that it has the durations of the tasks";
    const Column named = table_.header().size() == 1 && !has_durations(0)
                             ? 0
                             : config::usual_column_for(table_.header(), ColumnRole::task_time);
    if (named && !ended_)
      cause = fmt::format(R"(column "{}" has cells such as "{}", which are not read as durations)",
                          config::shown_text(table_.header()[*named]), config::shown_text(table_.sample()[0][*named]));
    if (ended_ && may_count_days(*ended_))
      cause = fmt::format(R"(its ends, such as "{}", have no unit, and may be the days of a spreadsheet)",
                          config::shown_text(table_.sample()[0][*ended_]));
    ask_for_column(table_, options, "tasks", cause, ended_ ? table_.header()[*ended_] : "NAME");
  }

  const config::TableReader& table_;
  const config::LogFormat* log_;
  Column began_, ended_;
  std::vector<config::ColumnMatch> candidates_;
};

}  // namespace

Inspection propose_tasks(const InspectOptions& options) {
  constexpr std::size_t kMiners = 8;
  const config::TableReader table = open_rows(options, "task");
  const std::vector<std::string>& names = table.header();
  const TaskColumns columns{table, options};
  config::ColumnOptions file{.path = config::InputFile{options.file, options.file},
                             .column = names[columns.time],
                             .values = nullptr,
                             .format = options.format,
                             .order_by = columns.order ? names[*columns.order] : ""};
  std::optional<std::string> known_unit = columns.stated_unit();
  if (!known_unit && !columns.start)
    known_unit = unit_of_other_cells(table, options.format, columns.time, config::Dimension::duration);
  const std::string unit = known_unit.value_or(columns.likely_unit());
  if (unit != "s") file.unit = unit;  // Without a unit, the reader warns of times such as 1:30.
  config::Value times = section_of_file(options.file, options.format, config::Value::make_object({{"type", "csv"}}));
  times.set("column", file.column);
  if (columns.start) times.set("start_column", file.start_column.emplace(names[*columns.start]));
  if (!config::QuantityCells{table, columns.time, config::Dimension::duration}.unit_column()) times.set("unit", unit);
  times.set("order_by", *file.order_by);
  if (!options.more_files.empty()) {
    times.set("more_paths", config::Value::Array(options.more_files.begin(), options.more_files.end()));
    file.more_paths.emplace();
    for (const std::string& path : options.more_files) file.more_paths->push_back({path, path});
  }
  std::vector<double> seconds = config::read_task_times(file);
  std::ranges::sort(seconds);
  const std::size_t tasks = seconds.size();
  const config::LogFormat* const log = config::log_format_of(names);
  const double median_s = (seconds[(tasks - 1) / 2] + seconds[tasks / 2]) / 2;
  if (!known_unit)
    warn_of_guessed_unit(options.file, fmt::format(R"(column "{}")", config::shown_text(file.column)), "the median",
                         median_s / config::in_base_unit(1, unit, config::Dimension::duration).value_or(1),
                         {unit, unit == "s" ? "ms" : "s"}, config::Dimension::duration);

  const config::TaskRowColumns rows{table};
  std::set<std::size_t> used{columns.time};
  for (const auto& column : {columns.start, columns.order, rows.job, rows.state, rows.exit_code})
    if (column) used.insert(*column);
  const auto name_of = [&](std::size_t column) { return fmt::format("\"{}\"", printable(names[column])); };
  std::string text = fmt::format(
      "{}{}: {}, with {}\n  duration   {}{}\n  order      {}\n{}"
      "They take {} together. The median is {}, and the longest {}.\n"
      "The tasks are independent, need one core each, and wait in one queue. Their bytes and the latency are "
      "examples.\n",
      printable(options.file), file.more_paths ? fmt::format(" and {} more", options.more_files.size()) : "",
      log != nullptr ? log->name : "a table", plural(tasks, "task"), name_of(columns.time),
      columns.start ? " minus " + name_of(*columns.start) : "",
      columns.order ? name_of(*columns.order) : "as the rows stand", unused_columns(table, used),
      format_duration(std::accumulate(seconds.begin(), seconds.end(), 0.0)), format_duration(median_s),
      format_duration(seconds.back()));
  if (columns.submission)
    text += fmt::format(
        "All are there at the start. To let them arrive as in the log, add to the task:\n  \"arrivals\": {}\n",
        printable(config::to_json(columns.arrivals())));
  return proposal_of(
      text, {{"rounds", "1"},
             {"task", fmt::format(R"({{"type": "synthetic", "shard_time": {}, "reference_speed": "1 Gflop/s", )"
                                  R"("shard_size": "1 kB", "result_size": "1 kB"}})",
                                  config::to_json(times))},
             {"network", R"({"link": {"latency": "1 ms"}})"},
             {"protocol", R"({"dispatch": {"chunk": 1, "queue": "shared"}})"},
             {"miners", fmt::format(R"([{{"count": {}}}])", std::min(kMiners, tasks))}});
}

}  // namespace stakemine::report
