// SPDX-License-Identifier: Apache-2.0
/// Finds out what the columns of a trace mean.
#include "core/nearest_name.hpp"
#include "input/table/column_dates.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/split_time.hpp"
#include "input/table/trace_words.hpp"
#include "network/outage/trace_table.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

using config::ColumnRole;

// A column of events may have other texts too, but only beside events of both kinds: jobs have also "failed".
std::optional<std::size_t> column_of_events(const config::TableReader& table) {
  const auto has_events = [&](std::size_t column) {
    std::size_t ups = 0, downs = 0;
    for (const auto& row : table.sample())
      if (const std::optional<config::TraceWord> word = config::event_in_cell(row[column]))
        ++(word->is_up ? ups : downs);
    const std::size_t rows = table.sample().size();
    return rows > 0 && 2 * (ups + downs) >= rows && (ups + downs + 1 >= rows || (ups > 0 && downs > 0));
  };
  for (const config::ColumnMatch& match : config::columns_for(table.header(), ColumnRole::event))
    if (has_events(match.column)) return match.column;
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (has_events(column)) return column;
  return std::nullopt;
}

std::optional<TraceColumns> columns_of_events(const config::TableReader& table, std::size_t event) {
  std::vector<std::size_t> others;
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (column != event && !table.is_empty_column(column) &&
        !std::ranges::all_of(table.sample(), [&](const auto& row) { return row[column].empty(); }))
      others.push_back(column);
  const auto take = [&](ColumnRole role) -> std::optional<std::size_t> {
    for (const config::ColumnMatch& match : config::columns_for(table.header(), role))
      if (std::erase(others, match.column) > 0) return match.column;
    return std::nullopt;
  };
  // A state begins at its "start_time", not at its "end_time".
  std::erase_if(others, [&](std::size_t column) {
    const std::optional<config::TraceWord> word = config::event_in_name(table.header()[column]);
    return word && word->is_up && word->kind == config::TraceWord::Kind::period;
  });
  // A date beside a time of day is a part of that time.
  std::erase_if(others, [&](std::size_t column) {
    const std::optional<config::DayAndClock> split = config::split_time_of(table, column);
    return split && split->day == column;
  });
  std::optional<std::size_t> time = take(ColumnRole::event_time), miner = take(ColumnRole::miner);
  const std::size_t unnamed = (time ? 0U : 1U) + (miner ? 0U : 1U);
  const bool has_header = table.header().front() != "column_1";
  if (others.size() < unnamed || (has_header && unnamed > 0 && others.size() > unnamed)) return std::nullopt;
  // Without names, the time comes before the miner, unless only the later column has times.
  const auto has_times = [&](std::size_t column) {
    return !config::QuantityCells{table, column, config::Dimension::duration}.sample().empty();
  };
  if (unnamed == 2 && !has_times(others[0]) && has_times(others[1])) std::swap(others[0], others[1]);
  if (!time) time = others[0];
  if (!miner) miner = others[unnamed - 1];
  const auto stops_machine = [&](const auto& row) {
    const std::optional<config::TraceWord> word = config::event_in_cell(row[event]);
    return (word && !word->is_up && word->kind != config::TraceWord::Kind::period) ||
           (config::name_key(row[event]).starts_with("stop") &&
            std::ranges::none_of(table.header(), config::speaks_of_faults));
  };
  return TraceColumns{.miner = *miner,
                      .time = *time,
                      .event = event,
                      .start_is_up = std::ranges::any_of(table.sample(), stops_machine)};
}

// Whether a column such as "state" has codes, which may tell periods of work from outages.
bool has_coded_states(const config::TableReader& table) {
  const std::optional<std::size_t> column = config::column_for(table.header(), ColumnRole::event);
  const auto is_code = [&](const auto& row) { return column && (row[*column] == "0" || row[*column] == "1"); };
  return column && std::ranges::all_of(table.sample(), is_code);
}

std::set<std::string_view> sampled_texts(const config::TableReader& table, std::size_t column) {
  std::set<std::string_view> texts;
  for (const auto& row : table.sample()) texts.insert(row[column]);
  return texts;
}

// Events that are 0 or 1. Tables of patients have such a "status" beside a "time" too, but one row for each name.
std::optional<TraceColumns> columns_of_coded_events(const config::TableReader& table) {
  std::optional<std::size_t> event = config::column_for(table.header(), ColumnRole::event);
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (config::event_of_code_one(table.header()[column])) event = column;
  if (!event || sampled_texts(table, *event) != std::set<std::string_view>{"0", "1"}) return std::nullopt;
  const std::optional<TraceColumns> columns = columns_of_events(table, *event);
  // Beside "up", "down" is the other end of a period.
  if (!columns || config::event_of_code_one(table.header()[columns->time])) return std::nullopt;
  return sampled_texts(table, columns->miner).size() < table.sample().size() ? columns : std::nullopt;
}

// The order of the times tells sessions from outages. Without one order, these are no periods: "repair_time" may be
// a length, and "up" a bandwidth.
std::optional<TraceColumns> as_sessions_or_outages(const config::TableReader& table, TraceColumns columns) {
  std::size_t sessions = 0, outages = 0;
  const config::ColumnDates dates{table, columns.time, columns.up_at};
  for (const auto& row : table.sample())
    if (const auto from = dates.sampled_time(row[columns.time]), until = dates.sampled_time(row[columns.up_at]);
        from && until && from != until)
      ++(from < until ? outages : sessions);
  if (sessions == 0) return columns;
  if (outages > 0 || config::speaks_of_faults(table.header()[columns.time])) return std::nullopt;
  std::swap(columns.time, columns.up_at);
  columns.period = TraceColumns::Period::session;
  return columns;
}

// Columns such as "fault_start" and "fault_end", "start" and "duration", or "joined_at" and "left_at".
std::optional<TraceColumns> columns_of_periods(const config::TableReader& table, std::size_t miner) {
  std::optional<std::size_t> down = config::column_for(table.header(), ColumnRole::down_from), up, length;
  for (std::size_t column = 0; column < table.header().size(); ++column) {
    const std::optional<config::TraceWord> word = config::event_in_name(table.header()[column]);
    if (!word && !config::is_name_of_length(table.header()[column])) continue;
    std::optional<std::size_t>& of_word = word && word->is_up ? up : down;
    if (std::optional<std::size_t>& found = word ? of_word : length; !found) found = column;
  }
  if (!down || (!up && !length) || has_coded_states(table)) return std::nullopt;
  TraceColumns columns{.miner = miner, .time = *down, .up_at = up.value_or(length.value_or(0))};
  const std::optional<config::TraceWord> first = config::event_in_name(table.header()[*down]);
  columns.is_named_plainly = first && first->kind == config::TraceWord::Kind::period;
  if (!up) columns.period = TraceColumns::Period::start_and_length;
  if (!up || !first || first->kind != config::TraceWord::Kind::state) return columns;
  return as_sessions_or_outages(table, columns);
}

bool names_outages(const config::TableReader& table) {
  const auto has_word = [](std::string_view name) {
    return config::has_listed_word(name, "outage outages downtime downtimes incident incidents");
  };
  const std::string& path = table.path();
  return has_word(path.substr(path.rfind('/') + 1)) || std::ranges::any_of(table.header(), has_word);
}

// In a log of outages, a place may fail as a whole.
std::optional<std::size_t> column_of_failing_places(const config::TableReader& table) {
  if (!names_outages(table)) return std::nullopt;
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (config::has_listed_word(table.header()[column], "server site")) return column;
  return config::column_for(table.header(), ColumnRole::place);
}

void refuse_unknown_events(const config::TableReader& table) {
  const std::size_t events = table.column_index("event");
  for (const auto& row : table.sample())
    if (!config::event_in_cell(row[events]))
      throw UserError(fmt::format(R"({}: column "{}" has the event "{}"; replace its words by "down" and "up")",
                                  table.path(), config::shown_text(table.written_header()[events]),
                                  config::shown_text(row[events])));
}

}  // namespace

bool may_name_rows(const config::TableReader& table, std::size_t column) {
  return config::name_key(table.header()[column]) == "id" && table.sample().size() > 1 &&
         sampled_texts(table, column).size() == table.sample().size();
}

std::optional<TraceColumns> find_trace_columns(const config::TableReader& table) {
  const auto column = [&](ColumnRole role) { return config::column_for(table.header(), role); };
  const auto miner = column(ColumnRole::miner), from = column(ColumnRole::down_from), until = column(ColumnRole::up_at);
  if (miner && from && until) return TraceColumns{.miner = *miner, .time = *from, .up_at = *until};
  const std::optional<std::size_t> event = column_of_events(table);
  if (const auto coded = event ? std::nullopt : columns_of_coded_events(table)) return coded;
  const std::optional<std::size_t> failing = miner ? miner : column_of_failing_places(table);
  const std::optional<TraceColumns> periods = failing ? columns_of_periods(table, *failing) : std::nullopt;
  if (!event) return periods;
  // Beside periods, "crash" is a cause and "resolved" a status. Only both kinds together are states.
  const auto has = [&, events = *event](bool is_up) {
    return std::ranges::any_of(table.sample(), [&](const auto& row) {
      const std::optional<config::TraceWord> word = config::event_in_cell(row[events]);
      return word && word->is_up == is_up;
    });
  };
  return periods && !(has(true) && has(false)) ? periods : columns_of_events(table, *event);
}

bool lacks_only_miners(const config::TableReader& table) {
  return !find_trace_columns(table) && !config::column_for(table.header(), ColumnRole::miner) &&
         columns_of_periods(table, 0);
}

bool is_log_of_outages(const config::TableReader& table) {
  return names_outages(table) && columns_of_periods(table, 0);
}

TraceColumns trace_columns(const config::TableReader& table) {
  if (const std::optional<TraceColumns> columns = find_trace_columns(table)) return *columns;
  const auto has = [&](ColumnRole role) { return config::column_for(table.header(), role).has_value(); };
  if (table.has_stated_role("event")) refuse_unknown_events(table);
  if (has(ColumnRole::down_from) || has(ColumnRole::up_at)) {
    const char* const other_time = has(ColumnRole::up_at) ? "down_from" : "up_at";
    (void)table.column_index(has(ColumnRole::miner) ? other_time : "miner");
  }
  throw UserError(fmt::format(
      R"({}:1: is no trace; expected the columns "miner", "down_from" and "up_at", or "time", "miner" and an "event" )"
      R"(whose cells say add or remove; its columns are {}; give them these roles, as in "format": {{"columns": )"
      R"({{"miner": "site"}}}} (`inspect` takes --column miner=site))",
      table.path(),
      quoted_list(std::vector<std::string_view>(table.written_header().begin(), table.written_header().end()))));
}

}  // namespace stakemine::network
