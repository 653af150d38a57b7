// SPDX-License-Identifier: Apache-2.0
#include "network/outage/trace_table.hpp"

#include "stakemine/core/ids.hpp"

#include "core/input_notes.hpp"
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
#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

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
