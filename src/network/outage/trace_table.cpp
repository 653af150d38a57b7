// SPDX-License-Identifier: Apache-2.0
#include "network/outage/trace_table.hpp"

#include "stakemine/core/ids.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "input/table/column_dates.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/row_filter.hpp"
#include "input/table/split_time.hpp"
#include "input/table/trace_words.hpp"
#include "network/outage/drawn_rows.hpp"
#include "network/outage/trace_times.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <map>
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

// Whether an "id" never repeats, so that it may name the outages instead of the machines.
bool may_name_rows(const config::TableReader& table, std::size_t column) {
  return config::name_key(table.header()[column]) == "id" && table.sample().size() > 1 &&
         sampled_texts(table, column).size() == table.sample().size();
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

// Finds a miner by its name, or else by its index.
class TracedMiners {
 public:
  explicit TracedMiners(const TraceOutages::Options& options) : renumbers_(options.renumber.value_or(false)) {
    if (renumbers_ || options.names == nullptr) return;
    has_drawn_rows_ = !options.names->empty() && options.names->back() == kMarkOfDrawnRows;
    for (std::size_t miner = 0; miner < options.names->size() - (has_drawn_rows_ ? 1 : 0); ++miner)
      if (const std::string& name = (*options.names)[miner]; !name.empty()) by_name_[name].push_back(miner);
  }

  // An owner's identities have one name. A number stays an index, even if a miner has it as its name.
  [[nodiscard]] std::vector<std::uint64_t> of(const config::TableReader& table, std::size_t column) {
    const std::string_view text = table.text(column);
    if (text.empty() || (!renumbers_ && table.parse(column, text))) return {index_in(table, column)};
    if (const auto found = by_name_.find(text); found != by_name_.end()) return found->second;
    if (renumbers_) return by_name_.emplace(text, std::vector<std::uint64_t>{by_name_.size()}).first->second;
    if (has_drawn_rows_)
      throw table.error(column,
                        fmt::format(R"(no miner has the name "{}": drawn, shuffled or shared rows have no names )"
                                    R"(for a trace; give the file to one group, without "draw" and "shuffle", )"
                                    "and with at most as many miners as it has rows",
                                    config::shown_text(text)));
    throw table.error(column, fmt::format(R"("{}" is not a number, and no miner has this name; expected an index from )"
                                          R"(0, a name from a "table" whose rows one group takes alone, or )"
                                          R"("renumber": true, which gives the outages to the first miners)",
                                          config::shown_text(text)));
  }

  void warn_of_namesakes(const std::string& path) const {
    if (!renumbers_) return;
    std::map<std::string, std::string_view> by_small_letters;
    for (const auto& [name, miners] : by_name_) {
      std::string small = name;
      for (char& letter : small) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
      if (const auto [other, is_new] = by_small_letters.emplace(small, name); !is_new) {
        warn_of_input(path, fmt::format(R"(names that differ only in case, such as "{}" and "{}", are taken for )"
                                        "different miners; if they are one, spell them alike",
                                        config::shown_text(other->second), config::shown_text(name)));
        return;
      }
    }
  }

  void count(Trace& trace) const {
    if (!renumbers_) return;
    trace.renumbered = by_name_.size();
    trace.has_dense_indices = true;
    for (std::size_t index = 0; index < by_name_.size(); ++index)
      trace.has_dense_indices = trace.has_dense_indices && by_name_.contains(std::to_string(index));
  }

 private:
  static std::uint64_t index_in(const config::TableReader& table, std::size_t column) {
    const double number = table.number(column);
    if (number >= 0 && number < static_cast<double>(kMaximumMiners) && number == std::floor(number))
      return static_cast<std::uint64_t>(number);
    throw table.error(column, fmt::format(R"("{}" is invalid; expected the index of a miner, from 0)",
                                          config::shown_text(table.text(column))));
  }

  bool renumbers_, has_drawn_rows_ = false;
  std::map<std::string, std::vector<std::uint64_t>, std::less<>> by_name_;
};

// An event, or an outage.
struct TraceRow {
  std::uint64_t node = 0, line = 0;
  double time_s = 0;
  std::optional<double> up_at_s{};
  bool is_up = false;
  bool is_paired = false;  // It is the start or the end of one fault, and faults may overlap.
};

// Reads the cells of events. Each text is interpreted once.
class EventCells {
 public:
  explicit EventCells(const TraceColumns& columns)
      : column_(columns.event.value_or(0)), start_is_up_(columns.start_is_up) {}

  [[nodiscard]] config::TraceWord of(const config::TableReader& table) {
    const std::string_view text = table.text(column_);
    if (const auto known = known_.find(text); known != known_.end()) return known->second;
    std::optional<config::TraceWord> word = text == "0" || text == "1" ? of_code(table) : config::event_in_cell(text);
    if (!word)
      throw table.error(
          column_,
          fmt::format(R"("{}" is no event; expected add, up, join, remove, down, leave, fault_start or fault_end)",
                      config::shown_text(text)));
    if (word->kind == config::TraceWord::Kind::period) {
      if (!word->is_up)
        warn_of_input(
            table.path(),
            fmt::format(
                R"(the event "{}" is taken to mean that the miner {}; if it means the opposite, call the events "up" and "down")",
                config::shown_text(text), start_is_up_ ? "comes up" : "goes down"));
      if (start_is_up_) word = config::TraceWord{.is_up = !word->is_up};
    }
    return known_.emplace(text, *word).first->second;
  }

 private:
  // Published traces disagree about the meaning of 1, so it is never guessed.
  [[nodiscard]] config::TraceWord of_code(const config::TableReader& table) const {
    if (const std::optional<config::TraceWord> event_of_one = config::event_of_code_one(table.header()[column_]))
      return {.is_up = event_of_one->is_up == (table.text(column_) == "1")};
    throw table.error(column_, R"(0 and 1 may mean either event; call the column "up" if 1 means up, or else "down")");
  }

  std::size_t column_;
  bool start_is_up_;
  std::map<std::string, config::TraceWord, std::less<>> known_;
};

std::vector<TraceRow> read_trace_rows(config::TableReader& table, const TraceColumns& columns, TraceTimes& times,
                                      const TraceOutages::Options& options, Trace& trace) {
  TracedMiners miners{options};
  EventCells events{columns};
  std::vector<TraceRow> rows;
  for (config::RowFilter all{table}; all.next();) {
    const std::vector<std::uint64_t> named = miners.of(table, columns.miner);
    TraceRow row{.line = table.line(), .time_s = times.start_s()};
    if (columns.event) {
      const config::TraceWord word = events.of(table);
      row.is_up = word.is_up;
      row.is_paired = word.kind != config::TraceWord::Kind::state;
    } else if (const std::string_view end = table.text(columns.up_at); !end.empty() && !config::is_zero_date(end)) {
      row.up_at_s = times.end_s(row.time_s);
    }
    trace.first_s = trace.rows++ == 0 ? row.time_s : std::min(trace.first_s, row.time_s);
    trace.last_s = std::max(trace.last_s, row.up_at_s.value_or(row.time_s));
    for (const std::uint64_t node : named) rows.emplace_back(row).node = node;
  }
  miners.count(trace);
  miners.warn_of_namesakes(table.path());
  std::ranges::stable_sort(rows, {}, [](const TraceRow& row) { return std::pair{row.node, row.time_s}; });
  return rows;
}

VirtualTime time_of_run(double time_s, double start_s) {
  return later(VirtualTime{}, duration_from_seconds(time_s - start_s));
}

std::vector<TracedOutage> outages_of_events(const std::vector<TraceRow>& rows, double start_s) {
  std::vector<TracedOutage> outages;
  for (auto row = rows.begin(); row != rows.end();) {
    const std::uint64_t node = row->node;
    VirtualTime down_since = row->is_up ? VirtualTime{} : kNever;
    for (; row != rows.end() && row->node == node; ++row) {
      const VirtualTime time = time_of_run(row->time_s, start_s);
      if (row->is_up && down_since < time) outages.push_back({node, row->line, {down_since, time}});
      down_since = row->is_up ? kNever : std::min(down_since, time);
    }
    if (down_since != kNever) outages.push_back({node, 0, {down_since, kNever}});
  }
  return outages;
}

// A miner is up again when the last of its faults ends. If some end is missing, each end brings it back.
std::vector<TraceRow> without_inner_ends(const std::string& path, const std::vector<TraceRow>& rows) {
  std::vector<TraceRow> kept;
  for (auto first = rows.begin(); first != rows.end();) {
    const auto end = std::find_if(first, rows.end(), [&](const TraceRow& row) { return row.node != first->node; });
    const std::size_t before = kept.size();
    std::size_t open = 0;
    for (auto row = first; row != end; ++row) {
      if (row->is_up) open = row->is_paired && open > 0 ? open - 1 : 0;
      if (open == 0) kept.push_back(*row);
      if (!row->is_up && row->is_paired) ++open;
    }
    if (open > 0 && (end - 1)->is_up) {
      warn_of_input(path,
                    "a miner has more starts of faults than ends, so each of its ends brings it back; if its faults "
                    "overlap, add the missing ends");
      kept.resize(before);
      kept.insert(kept.end(), first, end);
    }
    first = end;
  }
  return kept;
}

// A miner is down before, between and after its sessions.
std::vector<TracedOutage> outages_of_sessions(const std::vector<TraceRow>& rows, double start_s) {
  std::vector<TracedOutage> outages;
  for (auto row = rows.begin(); row != rows.end();) {
    const std::uint64_t node = row->node;
    VirtualTime down_since{};
    for (; row != rows.end() && row->node == node; ++row) {
      const VirtualTime joins = time_of_run(row->time_s, start_s);
      if (down_since < joins) outages.push_back({node, row->line, {down_since, joins}});
      const std::optional<double> leaves_s = row->up_at_s;
      down_since = std::max(down_since, leaves_s ? time_of_run(*leaves_s, start_s) : kNever);
    }
    if (down_since != kNever) outages.push_back({node, 0, {down_since, kNever}});
  }
  return outages;
}

// Two failures and two returns may be repeated reports of one outage, or two outages that overlap.
void warn_of_nested_events(const std::string& path, const std::vector<TraceRow>& rows) {
  for (std::size_t last = 3; last < rows.size(); ++last) {
    const auto four = rows.begin() + static_cast<std::ptrdiff_t>(last - 3);
    if (four[0].node != four[3].node || four[0].is_up || four[1].is_up || !four[2].is_up || !four[3].is_up) continue;
    warn_of_input(path, fmt::format("a miner goes down twice and comes back twice. It is taken to be up from "
                                    "line {} on; if the outages overlap, remove that line",
                                    four[2].line));
    return;
  }
}

std::vector<TracedOutage> listed_outages(const std::string& path, const std::vector<TraceRow>& rows, double start_s) {
  std::vector<TracedOutage> outages;
  config::LineList empty, overlapping;
  for (const TraceRow& row : rows) {
    if (row.up_at_s == row.time_s) {
      empty.add(row.line);
      continue;
    }
    const Outage outage{time_of_run(row.time_s, start_s), row.up_at_s ? time_of_run(*row.up_at_s, start_s) : kNever};
    if (outage.until <= outage.from)
      throw UserError(
          fmt::format("{}:{}: the outage is too short or too late for the clock; remove it", path, row.line));
    if (!outages.empty() && outages.back().node == row.node && outage.from < outages.back().outage.until) {
      outages.back().outage.until = std::max(outages.back().outage.until, outage.until);
      overlapping.add(row.line);
    } else {
      outages.push_back({row.node, row.line, outage});
    }
  }
  if (empty.size() > 0) warn_of_input(path, "outages that last no time have no effect: " + empty.text());
  if (overlapping.size() > 0)
    warn_of_input(path,
                  "outages of one miner overlap, so it is down until the last of them ends: " + overlapping.text());
  return outages;
}

}  // namespace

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
  if (has(ColumnRole::down_from) || has(ColumnRole::up_at)) {
    const char* const other_time = has(ColumnRole::up_at) ? "down_from" : "up_at";
    (void)table.column_index(has(ColumnRole::miner) ? other_time : "miner");
  }
  throw UserError(fmt::format(
      R"({}:1: is no trace; expected the columns "miner", "down_from" and "up_at", or "time", "miner" and an "event" )"
      R"(whose cells say add or remove; its columns are {}; give them these roles, as in "format": {{"columns": )"
      R"({{"miner": "site"}}}} (`inspect` takes --column miner=site))",
      table.path(), quoted_list(std::vector<std::string_view>(table.header().begin(), table.header().end()))));
}

Trace read_trace(const TraceOutages::Options& options) {
  config::TableReader table{
      options.path.path, {.text = {.format = options.format.value_or(config::TableFormat{}), .column = "down_from"}}};
  const TraceColumns columns = trace_columns(table);
  if (may_name_rows(table, columns.miner))
    warn_of_input(table.path(), R"(each "id" is taken for another miner; if the ids name the rows, call the column )"
                                R"(of the machines "miner", or add one)");
  Trace trace;
  TraceTimes times{table, columns, options};
  const std::vector<TraceRow> rows = read_trace_rows(table, columns, times, options, trace);
  trace.begins_empty = true;
  for (std::size_t i = 0; i < rows.size() && columns.period != TraceColumns::Period::session; ++i)
    if (!rows[i].is_up && (i == 0 || rows[i - 1].node != rows[i].node)) trace.begins_empty = false;
  // Unless they are shifted, times of day count from the first midnight.
  const double midnight_s = std::floor(trace.first_s / config::kSecondsOfDay) * config::kSecondsOfDay;
  double start_s = times.are_split() ? midnight_s : 0;
  if (options.shift_times == true) start_s = trace.first_s;
  if (columns.event) {
    const std::vector<TraceRow> events = without_inner_ends(table.path(), rows);
    warn_of_nested_events(table.path(), events);
    trace.outages = outages_of_events(events, start_s);
  } else if (columns.period == TraceColumns::Period::session) {
    trace.outages = outages_of_sessions(rows, start_s);
  } else {
    if (columns.is_named_plainly)
      warn_of_input(
          table.path(),
          fmt::format(
              R"(each row is taken for an outage from "{}" on; if the miner is up in these periods, give them the columns "joined_at" and "left_at")",
              config::shown_text(table.header()[columns.time])));
    trace.outages = listed_outages(table.path(), rows, start_s);
  }
  return trace;
}

}  // namespace stakemine::network
