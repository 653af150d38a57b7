// SPDX-License-Identifier: Apache-2.0
#include "tasks/arrivals_field.hpp"

#include "stakemine/core/error.hpp"

#include "config/distributions.hpp"
#include "config/spelled_number.hpp"
#include "input/table/instant_column.hpp"
#include "input/table/task_times.hpp"
#include "input/text/request_rate.hpp"
#include "tasks/arrival_times.hpp"
#include "tasks/draw_lengths.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <vector>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

constexpr double kLongestWindow_s = 1e9;

void check_arrivals(const Arrivals& arrivals, const config::ReportError& report_error) {
  const int sources = (arrivals.rate_per_s ? 1 : 0) + (arrivals.gap_s ? 1 : 0) + (arrivals.column ? 1 : 0);
  if (sources != 1) report_error("", R"(expected exactly one of "rate", "gap" and "column", such as {"rate": "8/s"})");
  if (arrivals.gap_s && arrivals.gap_s->is_constant() && arrivals.gap_s->constant() == 0)
    report_error("gap", R"(0 is not legal; expected a time above 0, or no "arrivals" if all work is there at once)");
  if (arrivals.path && !arrivals.column) report_error("path", R"(has no effect without "column"; remove it)");
  if (arrivals.unit && !arrivals.column) report_error("unit", R"(has no effect without "column"; remove it)");
}

const config::ColumnOptions* column_of_length(const config::Quantity& length) {
  return length.is_constant() ? nullptr : length.distribution().options_as<config::ColumnOptions>();
}

// Returns the times of the log, in the order in which the lists of lengths have its rows.
std::vector<double> read_arrival_column(const SyntheticTask::Options& task, const LengthRules& lengths) {
  const Arrivals& arrivals = *task.arrivals;
  const config::NamedInstants instants{.column = *arrivals.column, .unit = arrivals.unit};
  const config::ColumnOptions* const work = column_of_length(lengths.work);
  const config::ColumnOptions* const size = column_of_length(lengths.size_bytes);
  const config::ColumnOptions* const table = work != nullptr ? work : size;
  if (table == nullptr && !arrivals.path)
    throw UserError(R"(names a column of no table; add "path", or read "shard_time" from the log with the type "csv")");
  const bool has_own_table = table == nullptr || (arrivals.path && arrivals.path->path != table->path.path);
  if (has_own_table) return config::read_instants({.path = *arrivals.path, .column = {}, .values = nullptr}, instants);
  if (table != work || !task.shard_time_s) return config::read_instants(*table, instants);
  if (size != nullptr && !work->order_by.value_or("").empty())
    throw UserError(R"(gives the order of the requests; remove "order_by", which parts the times from their sizes)");
  return config::read_task_instants(*work, instants);
}

// A list of another length is refused later. It orders nothing here.
std::vector<double> listed_lengths(const config::Quantity& length, std::size_t requests) {
  std::vector<double> values(requests);
  if (length.length() != requests) return values;
  const auto list = length.make();
  KeyedRandom unused{0, Purpose::dataset};
  for (std::size_t row = 0; row < requests; ++row) values[row] = list->sample(row, unused);
  return values;
}

RequestLog read_request_log(const SyntheticTask::Options& task) {
  const LengthRules lengths = length_rules_of(task);
  const std::vector<double> times_s = read_arrival_column(task, lengths);
  const std::vector<double> work = listed_lengths(lengths.work, times_s.size());
  const std::vector<double> sizes = listed_lengths(lengths.size_bytes, times_s.size());

  RequestLog log{.arrival_s = {}, .rows = std::vector<std::uint32_t>(times_s.size())};
  std::iota(log.rows.begin(), log.rows.end(), std::uint32_t{0});
  std::ranges::sort(log.rows, {}, [&](std::uint32_t row) { return std::tuple{times_s[row], work[row], sizes[row]}; });
  for (const std::uint32_t row : log.rows) log.arrival_s.push_back(times_s[row] - times_s[log.rows.front()]);
  if (log.arrival_s.back() > kLongestWindow_s)
    throw UserError(R"(has times that lie over 30 years apart; correct them, or add their "unit")");
  return log;
}

}  // namespace

const config::ObjectDescription& Arrivals::description() {
  static const auto described =
      config::Description<Arrivals>("arrivals",
                                    "When the requests of a service arrive. Give one of rate, gap and column.")
          .field(config::SpelledNumber<Arrivals, std::optional<double>>{
              "rate",
              &Arrivals::rate_per_s,
              {R"(a text such as "8/s", "480/min" or "1000 requests/h")", config::kRequestRatePattern,
               config::parse_request_rate},
              "Requests per second, which arrive independently of each other (a Poisson process).",
              {.range = config::between(1e-6, 1e8), .relief = config::kNoRelief}})
          .field("gap", &Arrivals::gap_s, "The time before each request, or a distribution of these times.",
                 {.dimension = config::Dimension::duration,
                  .range = config::between(0, kLongestWindow_s),
                  .relief = config::kNoRelief})
          .field("column", &Arrivals::column,
                 "The column of a log that has the time of each request, as dates or numbers. The rows may stand in "
                 "any order. Each round replays the log from its first request.")
          .field("path", &Arrivals::path,
                 "The log. Default: the table from which shard_time, shard_work or shard_size is read.")
          .field("unit", &Arrivals::unit,
                 R"(The unit of bare numbers in the column, such as "ms". Default: the unit in its name, or seconds.)")
          .check(check_arrivals);
  return described;
}

ArrivalsField::ArrivalsField()
    : Field(
          "arrivals",
          "Makes the job a service: each shard is a request, and a round is one window of traffic. Without "
          "/protocol/dispatch, each request goes to a miner that is drawn by stake. Default: all shards are there "
          R"(when a round begins. Example: "task": {"type": "synthetic", "shards": 5000, "arrivals": {"rate": "8/s"}})",
          {}) {}

void ArrivalsField::read(void* object, const config::Value& value, config::Reader& reader) const {
  SyntheticTask::Options& task = *static_cast<SyntheticTask::Options*>(object);
  task.arrivals.reset();
  const std::size_t errors_before = reader.error_count();
  Codec::read(task.arrivals, value, options(), reader);
  if (reader.error_count() > errors_before || !task.arrivals || !task.arrivals->column) return;
  try {
    task.arrivals->log = std::make_shared<const RequestLog>(read_request_log(task));
  } catch (const UserError& error) {
    reader.error_at("column", value, error.lines().front());
  }
}

}  // namespace stakemine::tasks
