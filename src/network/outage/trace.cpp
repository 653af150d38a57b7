// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/config/table_reader.hpp"
#include "stakemine/config/table_units.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/input_notes.hpp"
#include "stakemine/network/outage.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

struct Row {
  std::uint64_t node, line;
  Outage outage;
};

std::uint64_t read_node(const config::TableReader& reader, std::size_t column) {
  const double number = reader.number(column);
  if (number >= 0 && number < static_cast<double>(kMaximumMiners) && number == std::floor(number))
    return static_cast<std::uint64_t>(number);
  throw reader.error(column, fmt::format("\"{}\" is invalid; expected the index of a miner, from 0",
                                         config::shown_text(reader.text(column))));
}

// Finds a miner by its name, or else by its index.
class TracedMiners {
 public:
  explicit TracedMiners(const TraceOutages::Options& options) {
    for (std::size_t miner = 0; options.names != nullptr && miner < options.names->size(); ++miner)
      if (const std::string& name = (*options.names)[miner]; !name.empty()) by_name_[name].push_back(miner);
  }

  // An owner's identities have one name. A number stays an index, even if a miner has it as its name.
  [[nodiscard]] std::vector<std::uint64_t> of(const config::TableReader& reader, std::size_t column) const {
    const std::string_view text = reader.text(column);
    if (text.empty() || reader.parse(column, text)) return {read_node(reader, column)};
    if (const auto found = by_name_.find(text); found != by_name_.end()) return found->second;
    throw reader.error(column, fmt::format(R"("{}" is not a number, and no miner has this name; expected an index )"
                                           R"(from 0, or a name from a "table" whose rows one group takes alone)",
                                           config::shown_text(text)));
  }

 private:
  std::map<std::string_view, std::vector<std::uint64_t>> by_name_;
};

std::size_t column_of_miners(const config::TableReader& reader) {
  for (const std::string_view name : {"miner", "node", "name"})
    if (const auto column = reader.find_column(name)) return *column;
  return reader.column_index("miner");
}

// Whether the miner is up after an event; nothing if the text names no event.
std::optional<bool> is_up_after(std::string_view event) {
  const std::string key = config::name_key(event);
  if (key == "add" || key == "up" || key == "join") return true;
  if (key == "remove" || key == "down" || key == "leave") return false;
  return std::nullopt;
}

// \param unit of a time that has none.
VirtualTime read_time(const config::TableReader& reader, std::size_t column, const std::string& unit) {
  const auto cell = reader.number_with_unit(column);
  const auto time_s =
      cell ? config::in_base_unit(cell->number, cell->unit.empty() ? unit : cell->unit, config::Dimension::duration)
           : std::nullopt;
  if (time_s && *time_s >= 0) return later(VirtualTime{}, duration_from_seconds(*time_s));
  throw reader.error(column,
                     fmt::format("\"{}\" is invalid; expected a time ≥ 0 since the start of the run, in seconds "
                                 "or with a unit",
                                 config::shown_text(reader.text(column))));
}

// Reads rows of time, event and miner. A miner whose first event adds it is down until then.
std::vector<Row> read_events(config::TableReader& reader, const TracedMiners& miners, const std::string& unit) {
  std::map<std::uint64_t, std::multimap<VirtualTime, bool>> events;
  while (reader.next()) {
    const std::optional<bool> is_up = is_up_after(reader.text(1));
    if (!is_up) throw reader.error(1, "is no event; expected add, up, join, remove, down or leave");
    for (const std::uint64_t node : miners.of(reader, 2)) events[node].emplace(read_time(reader, 0, unit), *is_up);
  }
  std::vector<Row> rows;
  for (const auto& [node, own] : events) {
    VirtualTime down_since = own.begin()->second ? VirtualTime{} : kNever;
    for (const auto& [time, is_up] : own) {
      if (is_up && down_since < time) rows.push_back({node, 0, {down_since, time}});
      down_since = is_up ? kNever : std::min(down_since, time);
    }
    if (down_since != kNever) rows.push_back({node, 0, {down_since, kNever}});
  }
  return rows;
}

std::vector<Row> read_rows(const TraceOutages::Options& options) {
  const std::string& path = options.path.path;
  const std::string unit = options.unit.value_or("s");
  config::check_unit(path, unit, config::Dimension::duration);
  config::TableReader reader{
      path, {.text = {.format = options.format.value_or(config::TableFormat{}), .column = "down_from"}}};
  const TracedMiners miners{options};
  if (reader.header().size() == 3 && !reader.sample().empty() && is_up_after(reader.sample().front()[1]))
    return read_events(reader, miners, unit);
  const std::size_t node = column_of_miners(reader);
  const std::size_t from = reader.column_index("down_from");
  const std::size_t until = reader.column_index("up_at");
  std::vector<Row> rows;
  while (reader.next()) {
    const std::vector<std::uint64_t> named = miners.of(reader, node);
    Row row{0, reader.line(), {read_time(reader, from, unit), kNever}};
    if (!reader.text(until).empty()) row.outage.until = read_time(reader, until, unit);
    if (row.outage.until <= row.outage.from) throw reader.error(until, "must be later than down_from");
    for (const std::uint64_t miner : named) rows.push_back({miner, row.line, row.outage});
  }
  std::ranges::stable_sort(rows, [](const Row& a, const Row& b) {
    return std::pair{a.node, a.outage.from} < std::pair{b.node, b.outage.from};
  });
  for (std::size_t i = 1; i < rows.size(); ++i)
    if (rows[i].node == rows[i - 1].node && rows[i].outage.from < rows[i - 1].outage.until)
      throw UserError(
          fmt::format("{}:{}: miner {} is already down according to line {}; expected outages that do not overlap",
                      path, rows[i].line, rows[i].node, rows[i - 1].line));
  return rows;
}

}  // namespace

const config::ObjectDescription& TraceOutages::Options::description() {
  static const auto described =
      config::Description<Options>("trace", "Recorded outages.")
          .field(
              "path", &Options::path,
              "A CSV file with the columns miner (index from 0), down_from, up_at (times since the start of the run; "
              "an empty up_at: permanently). A miner may also have its name. Or three columns: a time, add or remove, "
              "and a miner.",
              {.required = true})
          .field("unit", &Options::unit, "The unit of times that have none, such as \"ms\". Default: seconds.")
          .field("format", &Options::format, "How the table is written. Default: as the file shows.");
  return described;
}

TraceOutages::TraceOutages(const Options& options) {
  for (const Row& row : read_rows(options)) {
    if (nodes_.empty() || nodes_.back() != row.node) {
      nodes_.push_back(row.node);
      first_.push_back(outages_.size());
    }
    outages_.push_back(row.outage);
  }
  first_.push_back(outages_.size());
  constexpr double kTenYears_s = 3.15e8;
  if (!outages_.empty() && first_begin() > later(VirtualTime{}, duration_from_seconds(kTenYears_s)))
    warn_of_input(options.path.path,
                  "column \"down_from\": the first outage begins more than ten years after the start of the run; if "
                  "these are times since 1970, subtract the time at which the trace begins");
}

VirtualTime TraceOutages::first_begin() const {
  VirtualTime first = kNever;
  for (const Outage& outage : outages_) first = std::min(first, outage.from);
  return first;
}

Outage TraceOutages::do_next(const OutageKey& key, std::uint64_t index, VirtualTime) const {
  const auto place = std::ranges::lower_bound(nodes_, key.node);
  if (place == nodes_.end() || *place != key.node) return {};
  const auto node = static_cast<std::size_t>(place - nodes_.begin());
  return index < first_[node + 1] - first_[node] ? outages_[first_[node] + index] : Outage{};
}

}  // namespace stakemine::network
