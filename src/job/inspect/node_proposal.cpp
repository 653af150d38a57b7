// SPDX-License-Identifier: Apache-2.0
/// Proposes a group of miners for a list of nodes.
#include "core/input_notes.hpp"
#include "core/printable.hpp"
#include "experiment/config/repeated_names.hpp"
#include "input/json/json.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/inventory.hpp"
#include "input/table/named_column.hpp"
#include "input/table/ping_summary.hpp"
#include "input/table/quantity_column.hpp"
#include "input/table/row_filter.hpp"
#include "input/table/unanswered_pings.hpp"
#include "job/inspect/node_columns.hpp"
#include "job/inspect/proposal.hpp"

#include <algorithm>
#include <map>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using config::ColumnRole;

// Writes the columns into the field "table" of a group, and says what it guessed.
class MinerProposal {
 public:
  MinerProposal(config::WholeTable whole, config::Value section)
      : whole_(std::move(whole)), table_(whole_.head), made_{.table = std::move(section)} {
    if (const config::Value* const where = made_.table.find("where")) rows_.where = *where;
  }

  ListedMiners propose(const NodeColumns& columns) {
    if (columns.name) add("name", *columns.name, table_.header()[*columns.name], "");
    if (const config::Value* const place = made_.table.find("place"))
      add("place", table_.column_index(place->string()), config::Value{*place}, "");
    choose_rows(columns);
    for (const NodeQuantity& quantity : kNodeQuantities)
      if (const auto found = columns.quantities.find(quantity.role); found != columns.quantities.end())
        add_quantity(quantity, found->second, columns.processors);
    if (columns.stake) add_stake(*columns.stake, columns.largest_in(*columns.stake));
    made_.description += unused_columns(table_, used_);
    if (!made_.has_bandwidth) warned_ = config::warn_of_left_out_bandwidths(table_, used_);
    for (const NodeQuantity& quantity : kNodeQuantities)
      if (quantity.role != ColumnRole::speed && !columns.quantities.contains(quantity.role))
        warn_of_texts(quantity.key, quantity.role);
    if (!columns.stake) warn_of_texts("stake", ColumnRole::stake);
    config::warn_of_left_out_columns(whole_, used_, columns.speeds);
    check_names(columns);
    warn_of_speed_of_one_processor(columns);
    tell_of_guesses(columns);
    write_only_exceptions();
    return std::move(made_);
  }

 private:
  void add(std::string_view key, std::size_t column, const config::Value& value, std::string_view remark) {
    made_.table.set(key, value);
    used_.insert(column);
    made_.description += fmt::format("  {:<10} {}{}\n", key, printable(config::to_json(value)), remark);
  }

  // A table reads the columns that are named like its keys, so the proposal states only where it differs from that.
  void write_only_exceptions() {
    using config::Dimension;
    for (const config::SimilarColumn& column : config::columns_similar_to_keys(table_))
      if (made_.table.find(column.key) == nullptr) made_.table.set(column.key, config::Value{});
    for (const char* key : {"stake", "work_cost", "capacity", "confirmed", "place"})
      write_exception(key, Dimension::none);
    for (const char* key : {"bandwidth", "upload", "download"}) write_exception(key, Dimension::bandwidth);
    write_exception("speed", Dimension::speed);
    write_exception("latency", Dimension::duration);
  }

  void write_exception(const char* key, config::Dimension dimension) {
    const std::vector<std::string> named = config::columns_named_like(table_, key, dimension);
    if (named.empty()) return;
    const config::Value* const proposed = made_.table.find(key);
    if (proposed == nullptr) {
      made_.table.set(key, config::Value{});
      return;
    }
    const config::Value by_name = config::Value::make_object({{"column", named.front()}});
    if (named.size() == 1 && config::to_json(*proposed) == config::to_json(by_name))
      std::erase_if(made_.table.object(), [&](const config::Entry& entry) { return entry.key == key; });
  }

  void choose_rows(const NodeColumns& columns) {
    if (columns.counts) {
      const config::MachineCounts cells{whole_, *columns.counts};
      if (cells.first_other_than_one) counts_ = columns.counts;
    }
    if (lists_machines_repeatedly(columns)) {
      rows_.distinct = table_.header()[*columns.name];
      add("distinct", *columns.name, *rows_.distinct, "; a machine that has several rows is read once");
      warn_of_times("one machine", R"(if each row is a device, remove "distinct")");
    } else if (lists_deposits(columns)) {
      rows_.sum_by = table_.header()[*columns.name];
      add("sum_by", *columns.name, *rows_.sum_by, "; the rows of one name are one miner, with the sum of their stakes");
      warn_of_times("deposits, and added up", R"(if they are snapshots, replace "sum_by" by a "where" for one time)");
    }
    if (counts_) {
      rows_.count_column = table_.header()[*counts_];
      add("count_column", *counts_, *rows_.count_column, "; each row stands for so many machines");
    }
  }

  // Returns whether several rows stand for the same machine: one for each partition, or for each time.
  [[nodiscard]] bool lists_machines_repeatedly(const NodeColumns& columns) const {
    if (!columns.name) return false;
    const std::optional<std::size_t> partitions = config::column_of_partitions(table_);
    if (!partitions && (counts_ || !config::names_machines(table_, *columns.name))) return false;
    if (config::has_listed_word(table_.header()[*columns.name], "type model class") || has_deposits(columns))
      return false;
    std::set<std::size_t> occasions = columns_of_times();
    if (partitions) occasions.insert(*partitions);
    return config::repeats_machines(whole_, *columns.name, occasions);
  }

  [[nodiscard]] bool has_deposits(const NodeColumns& columns) const {
    if (!columns.stake) return false;
    const std::string& name = table_.header()[*columns.stake];
    return config::has_listed_word(name, "amount deposit deposits deposited delegation delegated") &&
           !config::has_listed_word(name, "stake staked balance total");
  }

  // A date of purchase describes the machine, and not the row.
  [[nodiscard]] std::set<std::size_t> columns_of_times() const {
    std::set<std::size_t> times;
    for (std::size_t column = 0; column < table_.header().size(); ++column) {
      const bool is_of_machine =
          config::has_listed_word(table_.header()[column], "purchase purchased bought installed");
      if (!is_of_machine && holds_times(table_, column)) times.insert(column);
    }
    return times;
  }

  // Returns whether several rows are parts of one stake. They may differ in who has paid, and deposits also in when.
  // Rows that differ in anything else may be snapshots, withdrawals, other tokens, or validators with the same name.
  [[nodiscard]] bool lists_deposits(const NodeColumns& columns) const {
    if (!columns.name || !columns.stake || counts_ || columns.speeds != config::SpeedsFrom::nothing) return false;
    std::set<std::size_t> may_differ = has_deposits(columns) ? columns_of_times() : std::set<std::size_t>{};
    may_differ.insert(*columns.stake);
    for (std::size_t column = 0; column < table_.header().size(); ++column) {
      const std::string& name = table_.header()[column];
      if (config::has_listed_word(name, "snapshot")) return false;
      const bool names_payment = config::has_listed_word(name, "delegator nominator depositor tx txhash transaction");
      const bool numbers_deposits = has_deposits(columns) && config::has_listed_word(name, "id hash index block slot");
      if (names_payment || numbers_deposits) may_differ.insert(column);
    }
    return config::repeats_names(whole_, *columns.name, may_differ);
  }

  // Rows with different times can be read in two ways, so the choice gets a warning.
  void warn_of_times(std::string_view reading, std::string_view remedy) const {
    const std::set<std::size_t> times = columns_of_times();
    if (times.empty()) return;
    warn_of_input(table_.path(), fmt::format(R"(rows with one name and another "{}" are taken for {}; {})",
                                             config::shown_text(table_.header()[*times.begin()]), reading, remedy));
  }

  // The first column may have the names, even if they repeat too often to be taken for names.
  void check_names(const NodeColumns& columns) const {
    if (columns.name) config::warn_of_ranges(table_, *columns.name, counts_);
    if (counts_) return;
    const bool may_name = columns.has_processors && !used_.contains(0) && columns.has_texts(0);
    if (columns.name || may_name) warn_of_repeated_names(columns.name.value_or(0));
  }

  void tell_of_guesses(const NodeColumns& columns) {
    const auto name_of = [&](std::size_t column) { return printable(table_.header()[column]); };
    if (columns.bare_speed) {
      const auto link = columns.quantities.find(ColumnRole::bandwidth);
      warn_of_input(
          table_.path(),
          fmt::format(
              "\"{}\" has no unit, and is taken for the speed of {}", name_of(*columns.bare_speed),
              link != columns.quantities.end()
                  ? R"(the link; if it is that of computing, change the key to "speed" and the unit to one like "Gflop/s")"
                  : R"(computing; if it is that of the link, change the key to "bandwidth" and the unit to one like "Mbit/s")"));
    }
    if (columns.processors)
      warn_of_input(table_.path(), fmt::format("speeds follow \"{}\", as if all processors were alike; \"unit\" and "
                                               "\"divide_by\" set the speed of one",
                                               name_of(*columns.processors)));
    if (columns.gpus_of_some)
      warn_of_input(table_.path(), fmt::format(R"(only some machines have "{}", so the speeds ignore these; to count )"
                                               R"(them, add a column "speed", with cells such as "30 Tflop/s")",
                                               name_of(*columns.gpus_of_some)));
    if (columns.stake && columns.is_stake_guessed)
      made_.description += fmt::format("It is a guess that \"{}\" has stakes.\n", name_of(*columns.stake));
    const auto& rows = table_.sample();
    for (std::size_t column = 0; column < table_.header().size(); ++column)
      if ((config::has_listed_word(table_.header()[column], "status jailed delinquent") ||
           table_.header()[column] == "STATE") &&
          std::ranges::any_of(rows, [&](const auto& row) { return row[column] != rows[0][column]; }))
        made_.description += fmt::format(
            "The rows differ in \"{}\", and all of them count; \"where\" chooses among them.\n", name_of(column));
  }

  void warn_of_repeated_names(std::size_t column) const {
    config::TableReader all = whole_.open();
    experiment::RepeatedNames repeated;
    for (config::RowFilter rows{all, rows_}; rows.next();) repeated.add(all.text(column));
    repeated.warn(table_.path());
  }

  // This only warns, because a config cannot multiply the speed of one processor by a column of counts.
  void warn_of_speed_of_one_processor(const NodeColumns& columns) const {
    const auto speed = columns.quantities.find(ColumnRole::speed);
    if (speed == columns.quantities.end() || columns.processors) return;
    const std::string& name = table_.header()[speed->second];
    const bool is_of_gpu = config::has_listed_word(name, "gpu card accelerator chip");
    if (!is_of_gpu && !config::has_listed_word(name, "core cpu vcpu thread socket processor")) return;
    if (config::has_listed_word(name, "total sum all node machine host")) return;
    const auto count = columns.count_of(is_of_gpu ? ColumnRole::gpus : ColumnRole::cores);
    if (count ? columns.largest_in(*count) <= 1 : !config::has_listed_word(name, "per")) return;
    warn_of_input(table_.path(),
                  fmt::format(R"("{}" seems to be the speed of one processor, but is taken for that of the whole )"
                              R"(machine; add a column with its product with {}, and name that under "speed")",
                              printable(name),
                              count ? '"' + printable(table_.header()[*count]) + '"' : "the number of processors"));
  }

  void warn_of_texts(std::string_view key, ColumnRole role) {
    const std::optional<std::size_t> column = config::usual_column_for(table_.header(), role);
    if (column && !used_.contains(*column) && !warned_.contains(*column))
      warn_of_input(table_.path(), fmt::format(R"(most cells of "{}" are empty or no {}, so it is not used)",
                                               table_.header()[*column], key));
  }

  [[nodiscard]] bool has_unnamed_round_trips(std::size_t column) const {
    return column == config::column_of_average_pings(table_) && !config::is_name_of_round_trip(table_.header()[column]);
  }

  [[nodiscard]] bool has_unanswered_pings(std::size_t column) const {
    config::TableReader all = whole_.open();
    const config::UnansweredPings unanswered{all, column};
    while (all.next())
      if (unanswered.is_in_row()) return true;
    return false;
  }

  // Without "missing", a cell such as "2x Xeon" would count as two cores.
  [[nodiscard]] bool has_unclear_counts(std::size_t column) const {
    const bool is_of_gpus =
        config::column_for(std::span{table_.header()}.subspan(column, 1), ColumnRole::gpus).has_value();
    return config::SampledProcessors{table_, column, is_of_gpus ? ColumnRole::gpus : ColumnRole::cores}
        .first_unread.has_value();
  }

  [[nodiscard]] config::ColumnOptions options_of(std::size_t column) const {
    return {.path = config::InputFile{table_.path(), table_.path()},
            .column = table_.header()[column],
            .values = nullptr,
            .format = whole_.request.format,
            .where = rows_.where,
            .distinct = rows_.distinct,
            .sum_by = rows_.sum_by,
            .count_column = rows_.count_column};
  }

  // Reads the whole column as a run does, which names its gaps and refuses its bad cells.
  static config::Value checked_column(config::ColumnOptions options, const config::CellRule& cell, std::string_view key,
                                      const config::Value& stand_in) {
    try {
      (void)config::read_quantity_column(options, cell, key);
    } catch (const UserError&) {
      options.missing = stand_in;
      (void)config::read_quantity_column(options, cell, key);
    }
    config::Value value = config::Value::make_object({{"column", options.column}});
    if (options.unit) value.set("unit", *options.unit);
    if (options.divide_by) value.set("divide_by", *options.divide_by);
    if (options.round_trip) value.set("round_trip", *options.round_trip);
    if (options.missing) value.set("missing", *options.missing);
    return value;
  }

  void add_quantity(const NodeQuantity& quantity, std::size_t column, std::optional<std::size_t> processors) {
    const config::Dimension dimension = config::dimension_of(quantity.role);
    const config::QuantityCells cells{table_, column, dimension};
    config::ColumnOptions options = options_of(column);
    std::string_view remark;
    if (column == processors) {  // tell_of_guesses() warns of it.
      options.unit = config::name_key(options.column) == "cpumilli" ? "Mflop/s" : "Gflop/s";
      remark = "; the unit is a guess";
      if (has_unclear_counts(column)) options.missing = "median";
    } else if (cells.sample_lacks_unit()) {
      const bool is_of_shadow = whole_.request.format.list == "nodes" && options.column.starts_with("bandwidth") &&
                                quantity.role != ColumnRole::bandwidth;
      if (is_of_shadow) {
        options.unit = "KiB/s";
      } else if (const auto unit = unit_of_other_cells(table_, whole_.request.format, column, dimension)) {
        options.unit = unit;
      } else {
        options.unit = guess_unit(table_.path(), fmt::format(R"(column "{}")", config::shown_text(options.column)),
                                  config::median_of(cells.sample()), dimension, distances_of_pings(cells.sample()));
      }
      remark = is_of_shadow ? "; the unit is that of Shadow" : "; the unit is a guess";
    }
    const bool is_latency = quantity.role == ColumnRole::latency;
    if (is_latency && has_unnamed_round_trips(column)) options.round_trip = true;
    if (is_latency && has_unanswered_pings(column)) options.missing = "median";
    const config::CellRule cell{.dimension = dimension, .range = is_latency ? config::at_least(0) : config::above(0)};
    add(quantity.key, column, checked_column(options, cell, quantity.key, "median"), remark);
    made_.has_bandwidth = made_.has_bandwidth || dimension == config::Dimension::bandwidth;
  }

  // Guesses a divisor for large stakes. Chains count in units of 10^-6, 10^-9, 10^-18 or 10^-24 token, and a total must
  // stay below 2^62.
  void add_stake(std::size_t column, double largest) {
    config::ColumnOptions options = options_of(column);
    for (const auto& [above, divisor] : {std::pair{1e9, 1e6}, {1e15, 1e9}, {1e18, 1e18}, {1e28, 1e24}})
      if (largest > above) options.divide_by = divisor;
    add("stake", column, checked_column(options, {.range = config::at_least(0)}, "stake", 0),
        options.divide_by ? "; the divisor is a guess" : "");
    made_.has_stake = true;
  }

  config::WholeTable whole_;
  const config::TableReader& table_;
  ListedMiners made_;
  std::set<std::size_t> used_, warned_;  // columns
  config::RowChoice rows_;
  std::optional<std::size_t> counts_;  // the column of rows_.count_column
};

config::Value::Array regions_in_column(const InspectOptions& options, std::size_t column) {
  std::map<std::string, std::string> by_spelling;
  for (config::TableReader all{options.file, {.text = {.format = options.format}}}; all.next();)
    if (const std::string_view name = all.text(column); !name.empty())
      by_spelling.emplace(config::spelling_key(name), name);
  config::Value::Array regions;
  for (const auto& [spelling, name] : by_spelling) regions.push_back(config::Value::make_object({{"name", name}}));
  return regions;
}

}  // namespace

bool looks_like_nodes(const config::TableReader& table) {
  return !table.sample().empty() && NodeColumns{table}.is_likely();
}

bool nodes_may_be_data(const config::TableReader& table) {
  return !table.sample().empty() && NodeColumns{table}.may_be_data();
}

KindFit fit_of_nodes(const config::TableReader& table) {
  return table.sample().empty() ? KindFit::none : NodeColumns{table}.fit();
}

ListedMiners propose_miners(const config::TableReader& table, const config::TableFormat& format,
                            config::Value section) {
  return MinerProposal{{table, {.format = format}}, std::move(section)}.propose(NodeColumns{table});
}

Inspection propose_nodes(const InspectOptions& options) {
  const config::TableReader table = open_rows(options, "node");
  const config::WholeTable whole{table, {.format = options.format, .column = options.column}};
  const NodeColumns columns{table, options.column};
  const bool lists_machines =
      columns.has_processors || columns.counts || config::names_of_sinfo(table) || table.has_stated_role("name");
  if (!columns.stake && columns.quantities.empty() && !lists_machines) {
    config::warn_of_left_out_columns(whole, {}, columns.speeds);
    ask_for_column(table, options, "nodes",
                   "has no column of numbers that is called stake, speed, cores, latency, bandwidth, upload or "
                   "download, so it needs one for the stakes, or --column ROLE=NAME for another of these");
  }
  config::Value section = section_of_file(options.file, options.format);
  const auto place_column = config::column_for(table.header(), ColumnRole::place);
  const config::Value::Array regions =
      place_column ? regions_in_column(options, *place_column) : config::Value::Array{};
  if (!regions.empty()) section.set("place", table.header()[*place_column]);
  const ListedMiners miners = MinerProposal{whole, std::move(section)}.propose(columns);
  std::string text = fmt::format("{}: a list of nodes\n{}", printable(options.file), miners.description);
  std::string network = R"("star")";
  if (!regions.empty()) {
    text += "The config has no latency between the regions; set it in \"network\".\n";
    network =
        config::to_json(config::Value::make_object({{"type", "regions"}, {"regions", regions}, {"latency", "0 ms"}}));
  }
  Inspection inspection = example_round(text, network, miners);
  if (columns.stake && columns.is_stake_guessed)
    inspection.proposal.config_doubts.push_back(
        fmt::format(R"(it is a guess that "{}" has stakes; `inspect` takes others with --as nodes --column NAME)",
                    table.header()[*columns.stake]));
  return inspection;
}

}  // namespace stakemine::report
