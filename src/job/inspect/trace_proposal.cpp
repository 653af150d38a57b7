// SPDX-License-Identifier: Apache-2.0
/// Proposes a run that lasts as long as a trace of outages.
#include "core/input_notes.hpp"
#include "core/printable.hpp"
#include "input/json/json.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/split_time.hpp"
#include "job/inspect/proposal.hpp"
#include "network/outage/trace_table.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Returns the first and the last time of a trace whose times are shifted, without a single time that is far from all
// others.
std::pair<double, double> usual_period(const network::Trace& trace) {
  constexpr std::size_t kMinTimes = 5;
  constexpr double kFar = 10;
  std::vector<double> times;
  for (const network::TracedOutage& traced : trace.outages)
    for (const VirtualTime time : {traced.outage.from, traced.outage.until})
      if (time != kNever) times.push_back(trace.first_s + seconds(time));
  if (times.size() < kMinTimes) return {trace.first_s, trace.last_s};
  std::ranges::sort(times);
  const double second = times[1], second_last = times[times.size() - 2];
  return {second >= kMinDate_s ? second : trace.first_s,
          trace.last_s > kFar * second_last ? second_last : trace.last_s};
}

// Machines do not come back within a second, so a short trace of many such outages counts in days.
bool seems_to_count_days(const network::Trace& trace, double last) {
  constexpr std::size_t kManyOutages = 20;
  constexpr double kMaxDays = 2000;
  std::vector<double> lengths;
  for (const network::TracedOutage& traced : trace.outages)
    if (traced.outage.until != kNever) lengths.push_back(seconds(traced.outage.until - traced.outage.from));
  return lengths.size() >= kManyOutages && last < kMaxDays && config::median_of(lengths) < 1;
}

struct TraceLabels {
  std::string_view row, time, third;
};

TraceLabels labels_of_trace(const network::TraceColumns& columns) {
  using enum network::TraceColumns::Period;
  if (columns.event) return {"event", "time", "event"};
  if (columns.period == session) return {"session", "joins", "leaves"};
  return {"outage", "down_from", columns.period == outage ? "up_at" : "duration"};
}

// Returns the time with one digit that divides the trace into some hundred rounds.
double step_for(double length_s) {
  constexpr double kRoundsOfTrace = 500;
  const double least_s = std::max(1.0, length_s / kRoundsOfTrace),
               power = std::pow(10, std::floor(std::log10(least_s)));
  return std::ceil(least_s / power) * power;
}

// Warns of a column of dates that is not read, such as one with the serial numbers of a spreadsheet's days.
void warn_of_unread_dates(const config::TableReader& table, std::size_t times) {
  if (table.sample().empty() || config::split_time_of(table, times)) return;
  const std::vector<std::string>& first = table.sample().front();
  if (first[times].find(':') > 2) return;  // It is no time of day.
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (column != times && config::has_listed_word(table.header()[column], "date day"))
      warn_of_input(table.path(),
                    fmt::format(R"(the times in "{}" are read without column "{}", which has cells such as "{}"; if )"
                                R"(it has their dates, call it "date", and write them like 2024-03-31)",
                                config::shown_text(table.header()[times]), config::shown_text(table.header()[column]),
                                config::shown_text(first[column])));
}

}  // namespace

Inspection propose_trace(const InspectOptions& options) {
  const config::TableReader table{options.file, {.text = {.format = options.format, .column = "down_from"}}};
  if (network::lacks_only_miners(table))
    ask_for_column(table, options, "trace", "has periods, but no column is known to name the miners", "miner=NAME");
  const network::TraceColumns columns = network::trace_columns(table);
  network::TraceOutages::Options file{.path = config::InputFile{options.file, options.file},
                                      .format = options.format,
                                      .renumber = true,
                                      .shift_times = true};
  warn_of_unread_dates(table, columns.time);
  network::Trace trace = network::read_trace(file);
  if (trace.rows == 0) throw UserError(fmt::format("{}: has no rows; expected outages or events", options.file));
  config::Value section = section_of_file(options.file, options.format,
                                          config::Value::make_object({{"type", "trace"}, {"effect", "leave"}}));
  std::string guesses;
  if (config::QuantityCells{table, columns.time, config::Dimension::duration}.sample_lacks_unit()) {
    const auto [first, last] = usual_period(trace);
    const std::string_view unit = seems_to_count_days(trace, last) ? "d" : guessed_unit_of_times(first, last);
    file.unit = unit;
    // Times since 1970 need no warning, because only one unit puts them into these decades.
    if (first < kMinDate_s)
      warn_of_guessed_unit(options.file,
                           fmt::format(R"(column "{}")", config::shown_text(table.header()[columns.time])),
                           "the length of the trace", trace.last_s - trace.first_s, {unit, unit == "s" ? "ms" : "s"},
                           config::Dimension::duration);
    section.set("unit", *file.unit);
    trace = network::read_trace(file);
    guesses += fmt::format("The unit \"{}\" is a guess. A column with a name such as \"{}_hours\" states its unit.\n",
                           *file.unit, columns.event ? "time" : "start");
  } else if (columns.period == network::TraceColumns::Period::start_and_length &&
             config::QuantityCells{table, columns.up_at, config::Dimension::duration}.sample_lacks_unit()) {
    guesses +=
        "The durations have no unit, and are read as seconds; a name such as \"duration_hours\" states another.\n";
  }
  if (!trace.has_dense_indices) {
    section.set("renumber", true);
    guesses += "The miners are numbered in the order of their first rows.\n";
  }
  const bool shifts = trace.first_s >= kMinDate_s || trace.first_s < 0 || (trace.begins_empty && trace.first_s > 0);
  if (shifts) {
    section.set("shift_times", true);
    guesses += "The run starts at the earliest time of the file.\n";
  }
  const double length_s = trace.last_s - (shifts ? trace.first_s : 0), step_s = step_for(length_s);
  const std::size_t third = columns.event.value_or(columns.up_at);
  const TraceLabels labels = labels_of_trace(columns);
  const auto line = [&](std::string_view role, std::size_t column) {
    return fmt::format("  {:<10} \"{}\"\n", role, printable(table.header()[column]));
  };
  const std::string text = fmt::format(
      "{}: a trace of {} of {}, over {}\n{}{}{}{}{}The task is an example: steps of {} on a small model. A miner that "
      "is down has left; \"effect\" can make it crash.\n",
      printable(options.file), plural(trace.rows, labels.row), plural(trace.renumbered, "miner"),
      format_duration(length_s), line("miner", columns.miner), line(labels.time, columns.time),
      line(labels.third, third), unused_columns(table, {columns.miner, columns.time, third}), guesses,
      format_duration(step_s));
  return proposal_of(text, {{"rounds", fmt::format("{:.0f}", std::ceil(length_s / step_s) + 1)},
                            {"stop_when", fmt::format(R"("virtual_time_s > {}")", length_s)},
                            {"task", fmt::format(R"({{"type": "timing", "parameters": 25000, "step_time": "{} s", )"
                                                 R"("reference_speed": "1 Gflop/s"}})",
                                                 step_s)},
                            {"protocol", fmt::format(R"({{"deadline": "{} s"}})", 2 * step_s)},
                            {"faults", fmt::format(R"({{"churn": [{}]}})", config::to_json(section))},
                            {"miners", fmt::format(R"([{{"count": {}}}])", trace.renumbered)}});
}

}  // namespace stakemine::report
