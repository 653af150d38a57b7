// SPDX-License-Identifier: Apache-2.0
/// Proposes a group of miners for a list of nodes.
#include "stakemine/config/json.hpp"
#include "stakemine/core/input_notes.hpp"

#include "config/table/column_roles.hpp"
#include "config/table/quantity_column.hpp"
#include "config/table/row_filter.hpp"
#include "core/printable.hpp"
#include "experiment/config/repeated_names.hpp"
#include "report/inspect/proposal.hpp"

#include <algorithm>
#include <array>
#include <map>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using config::ColumnRole;

// In wider tables, only the names of the columns tell what they hold.
constexpr std::size_t kMostGuessedColumns = 100;

struct NodeQuantity {
  std::string_view key;
  ColumnRole role;
};
constexpr std::array kNodeQuantities{
    NodeQuantity{"latency", ColumnRole::latency}, NodeQuantity{"upload", ColumnRole::upload},
    NodeQuantity{"download", ColumnRole::download}, NodeQuantity{"bandwidth", ColumnRole::bandwidth},
    NodeQuantity{"speed", ColumnRole::speed}};

bool has_word_of(const std::string& name, std::initializer_list<std::string_view> keys) {
  return std::ranges::any_of(config::words_of_name(name), [&](const std::string& word) {
    return std::ranges::find(keys, config::name_key(word)) != keys.end();
  });
}

// The columns of a list of nodes.
class NodeColumns {
 public:
  explicit NodeColumns(const config::TableReader& table, const std::string& stakes = {}) : table_(table) {
    if (!stakes.empty()) stake = table.column_index(stakes);
    for (const NodeQuantity& quantity : kNodeQuantities) find_quantity(quantity.role);
    find_by_units();
    judge_bare_speed();
    if (!stake) find_stake();
    find_name();
    if (!quantities.contains(ColumnRole::speed)) find_processors();
    if (!stake && quantities.empty() && table.header().size() <= kMostGuessedColumns) guess_stake();
  }

  // Tables to learn from also have columns such as "tokens", "speed" and "latency", but hardly one about stake.
  [[nodiscard]] bool is_likely() const {
    constexpr std::size_t kFewColumns = 3, kSomeColumns = 8;
    const std::size_t columns = table_.header().size();
    if (config::column_for(table_.header(), ColumnRole::label)) return false;
    if (processors && table_.header().front() == "NODELIST") return true;  // Slurm's sinfo
    if (is_inventory() && columns <= kSomeColumns) return true;
    if (is_stake_guessed) return name && columns <= (has_addresses_ ? kSomeColumns : 2) && is_stake_plausible_;
    if (lacks_header() && name && !sure_.empty() && columns <= sure_.size() + 2) return true;
    if (has_sure_stake_) return name || columns <= kFewColumns || !quantities.empty() || !ends_with_outcome();
    if (has_usual_name_ && (stake || !sure_.empty())) return true;
    const bool has_both_directions = sure_.contains(ColumnRole::upload) && sure_.contains(ColumnRole::download);
    return columns <= kSomeColumns && (has_both_directions || (name && sure_.contains(ColumnRole::bandwidth)));
  }

  // Whether each row is another machine, with the number of its processors.
  [[nodiscard]] bool is_inventory() const {
    return processors && name && has_distinct_texts(*name) &&
           has_word_of(table_.header()[*name], {"host", "hostname", "node", "nodename", "machine", "server", "sn"});
  }

  [[nodiscard]] KindFit fit() const {
    if (processors && name && has_distinct_texts(*name)) return KindFit::likely;
    return processors || has_sure_stake_ || !sure_.empty() ? KindFit::possible : KindFit::none;
  }

  // Whether the other columns could be a label and features. Lists of stakes and inventories often have more columns.
  [[nodiscard]] bool may_be_data() const {
    if (is_inventory()) return false;
    const std::vector<std::string>& header = table_.header();
    const std::optional<std::size_t> place = config::column_for(header, ColumnRole::place);
    const auto is_unused = [&](std::size_t column) { return !is_taken(column) && column != name && column != place; };
    std::size_t unused = 0;
    for (std::size_t column = 0; column < header.size(); ++column) unused += is_unused(column) ? 1U : 0U;
    return (is_unused(header.size() - 1) && ends_with_outcome()) || (unused >= 2 && !has_sure_stake_);
  }

  // The column with the number of GPUs, or of cores.
  [[nodiscard]] std::optional<std::size_t> count_of(ColumnRole role) const {
    for (const config::ColumnMatch& match : config::columns_for(table_.header(), role))
      if (!is_taken(match.column) && largest_in(match.column) >= 1) return match.column;
    return std::nullopt;
  }

  [[nodiscard]] double largest_in(std::size_t column) const {
    const std::vector<double> numbers = config::QuantityCells{table_, column, config::Dimension::none}.sample();
    return numbers.empty() ? -1 : std::ranges::max(numbers);
  }

  std::optional<std::size_t> name, stake;
  std::map<ColumnRole, std::size_t> quantities;
  std::optional<std::size_t> bare_speed;    // It has no unit, so it may be that of a link or of a processor.
  std::optional<std::size_t> processors;    // Their number stands in for a speed.
  std::optional<std::size_t> gpus_of_some;  // Other machines have none, so these give no speed.
  bool is_stake_guessed = false;

 private:
  [[nodiscard]] bool lacks_header() const { return table_.header().front() == "column_1"; }

  // A table of bets also has stakes, and its last column says which were won.
  [[nodiscard]] bool ends_with_outcome() const {
    std::set<std::string_view> texts;
    for (const auto& row : table_.sample()) texts.insert(row.back());
    return texts.size() == 2 && table_.sample().size() > 2;
  }

  [[nodiscard]] bool has_bandwidth() const {
    return quantities.contains(ColumnRole::bandwidth) || quantities.contains(ColumnRole::upload) ||
           quantities.contains(ColumnRole::download);
  }

  [[nodiscard]] bool has_distinct_texts(std::size_t column) const {
    std::set<std::string_view> texts;
    for (const auto& row : table_.sample()) texts.insert(row[column]);
    return !is_taken(column) && 10 * texts.size() >= 9 * table_.sample().size() && largest_in(column) < 0;
  }

  [[nodiscard]] bool has_addresses_in(std::size_t column) const {
    const auto is_address = [&](const auto& row) { return config::is_address(row[column]); };
    return 2 * std::ranges::count_if(table_.sample(), is_address) > std::ssize(table_.sample());
  }

  [[nodiscard]] bool is_taken(std::size_t column) const {
    return column == stake || std::ranges::any_of(quantities, [&](const auto& one) { return one.second == column; });
  }

  void find_quantity(ColumnRole role) {
    for (const config::ColumnMatch& match : config::columns_for(table_.header(), role)) {
      const config::QuantityCells cells{table_, match.column, config::dimension_of(role)};
      if (is_taken(match.column) || cells.sample().empty()) continue;
      quantities[role] = match.column;
      const bool is_plain_word = role == ColumnRole::speed || table_.header()[match.column].size() <= 2 ||
                                 config::name_key(table_.header()[match.column]) == "delay";
      if (!cells.sample_lacks_unit() || (match.is_usual && !is_plain_word)) sure_.insert(role);
      return;
    }
  }

  // Cells such as "100 mbps" tell their quantity. A time with a name may be anything, such as an uptime.
  void find_by_units() {
    if (table_.header().size() > kMostGuessedColumns) return;
    for (const ColumnRole role : {ColumnRole::bandwidth, ColumnRole::speed, ColumnRole::latency}) {
      if (quantities.contains(role) || (role == ColumnRole::bandwidth && has_bandwidth()) ||
          (role == ColumnRole::latency && !lacks_header()))
        continue;
      const std::optional<std::size_t> column = column_with_units(table_, config::dimension_of(role));
      if (!column || is_taken(*column) ||
          has_word_of(table_.header()[*column],
                      {"memory", "mem", "ram", "disk", "storage", "read", "write", "used", "usage", "traffic"}))
        continue;
      quantities[role] = *column;
      sure_.insert(role);
    }
  }

  // In a list of servers that says nothing of processors, "speed" is that of the link.
  void judge_bare_speed() {
    constexpr double kFastestLink_bps = 1e11;
    const auto speed = quantities.find(ColumnRole::speed);
    if (speed == quantities.end() || sure_.contains(ColumnRole::speed) || has_bandwidth()) return;
    const std::size_t column = speed->second;
    const auto is_of_computing = [](const std::string& one) {
      return has_word_of(one, {"compute", "flops", "flop", "performance", "cpu", "cpus", "gpu", "gpus", "cores"});
    };
    const auto is_of_servers = [](const std::string& one) {
      return has_word_of(one, {"ping", "ip", "port", "url", "isp", "vpn", "proxy", "mirror", "traffic", "jitter"});
    };
    if (is_of_computing(table_.header()[column]) || largest_in(column) > kFastestLink_bps) return;
    bare_speed = column;
    if (std::ranges::any_of(table_.header(), is_of_computing) || std::ranges::none_of(table_.header(), is_of_servers))
      return;
    quantities.erase(speed);
    quantities[ColumnRole::bandwidth] = column;
  }

  // An inventory of a cluster counts processors. GPUs count only if all machines have some. Cores may have gaps.
  void find_processors() {
    for (const ColumnRole role : {ColumnRole::gpus, ColumnRole::cores})
      for (const config::ColumnMatch& match : config::columns_for(table_.header(), role)) {
        const auto has_some = [&](const auto& row) {
          double count = 0;
          if (role == ColumnRole::cores && config::is_gap(row[match.column])) return true;
          return config::parse_number(row[match.column], count) && count >= 1;
        };
        if (is_taken(match.column) || largest_in(match.column) < 1) continue;
        if (!std::ranges::all_of(table_.sample(), has_some)) {
          if (role == ColumnRole::gpus) gpus_of_some = match.column;
          continue;
        }
        processors = match.column;
        quantities[ColumnRole::speed] = match.column;
        if (!name && has_distinct_texts(0) && !holds_times(table_, 0)) name = 0;
        return;
      }
  }

  // No column is called stake, so the largest amount is taken, or else the one number beside a name.
  void guess_stake() {
    const std::vector<std::string>& header = table_.header();
    std::vector<std::size_t> numbers;
    for (std::size_t column = 0; column < header.size(); ++column) {
      // Data to learn from may have a hash as its "id".
      has_addresses_ = has_addresses_ || (has_addresses_in(column) && !has_word_of(header[column], {"id", "hash"}));
      if (column == name || config::measured_number(header[column]) || largest_in(column) <= 0) continue;
      numbers.push_back(column);
      const bool is_amount =
          lacks_header() || has_word_of(header[column], {"amount", "balance", "power", "weight", "shares", "coins",
                                                         "tokens", "value", "quantity", "lamports", "wei"});
      if (is_amount && (!stake || largest_in(column) > largest_in(*stake))) stake = column;
    }
    is_stake_plausible_ = stake ? has_addresses_ || has_usual_name_ || (lacks_header() && largest_in(*stake) > 1)
                                : has_addresses_ && header.size() == 2;
    if (!stake && numbers.size() == 1 && header.size() <= 2) stake = numbers.front();
    if (lacks_header() && !has_addresses_ && header.size() > 2) stake.reset();
    is_stake_guessed = stake.has_value();
  }

  // Of several columns without a usual name, the largest is taken: the others are parts of it, shares or ranks.
  void find_stake() {
    const std::vector<std::string>& header = table_.header();
    bool is_usual = false;
    for (const config::ColumnMatch& match : config::columns_for(header, ColumnRole::stake)) {
      const double largest = largest_in(match.column);
      if (largest < 0 || is_taken(match.column)) continue;
      has_sure_stake_ = has_sure_stake_ || !config::name_key(header[match.column]).ends_with("tokens");
      if (is_usual || (stake && largest <= largest_in(*stake))) continue;
      stake = match.column;
      is_usual = match.is_usual;
    }
    if (header.size() == 1 && header.front() == "column_1" && largest_in(0) >= 0) {
      stake = 0;
      has_sure_stake_ = true;
    }
    const auto amount = config::column_for(header, ColumnRole::amount);
    if (!stake && amount && largest_in(*amount) >= 0 && config::column_for(header, ColumnRole::staker)) stake = amount;
  }

  void find_name() {
    const std::vector<std::string>& header = table_.header();
    name = config::usual_column_for(header, ColumnRole::name);
    if (!name) name = config::column_for(header, ColumnRole::staker);
    const std::optional<std::size_t> ip = config::column_for(header, ColumnRole::ip);
    has_usual_name_ = name || ip;
    for (const config::ColumnMatch& match : config::columns_for(header, ColumnRole::name)) {
      const bool may_name = largest_in(match.column) < 0 || config::name_key(header[match.column]).ends_with("id");
      if (!name && may_name && !is_taken(match.column)) name = match.column;
    }
    for (std::size_t column = 0; column < header.size() && !name; ++column)
      if (has_addresses_in(column) || (lacks_header() && has_distinct_texts(column))) name = column;
    if (!name) name = ip;
    const bool may_be_name = has_sure_stake_ && config::column_for(header, ColumnRole::place) != 0U;
    if (!name && may_be_name && (has_distinct_texts(0) || config::name_key(header.front()) == "uid")) name = 0;
  }

  const config::TableReader& table_;
  std::set<ColumnRole> sure_;  // Name or unit leave no doubt about these.
  bool has_usual_name_ = false, has_sure_stake_ = false, has_addresses_ = false, is_stake_plausible_ = false;
};

// Writes the columns into the field "table" of a group, and says what it guessed.
class MinerProposal {
 public:
  MinerProposal(const config::TableReader& table, const config::TableFormat& format, config::Value section)
      : table_(table), format_(format), made_{.table = std::move(section)} {}

  ListedMiners propose(const NodeColumns& columns) {
    if (columns.name) add("name", *columns.name, table_.header()[*columns.name], "");
    if (const config::Value* const place = made_.table.find("place"))
      add("place", table_.column_index(place->string()), config::Value{*place}, "");
    for (const NodeQuantity& quantity : kNodeQuantities)
      if (const auto found = columns.quantities.find(quantity.role); found != columns.quantities.end())
        add_quantity(quantity, found->second, columns.processors);
    if (columns.stake) add_stake(*columns.stake, columns.largest_in(*columns.stake));
    made_.description += unused_columns(table_, used_);
    for (const NodeQuantity& quantity : kNodeQuantities)
      if (!columns.quantities.contains(quantity.role)) warn_of_texts(quantity.key, quantity.role);
    if (!columns.stake) warn_of_texts("stake", ColumnRole::stake);
    if (columns.name) warn_of_repeated_names(*columns.name);
    warn_of_speed_of_one_processor(columns);
    tell_of_guesses(columns);
    return std::move(made_);
  }

 private:
  void add(std::string_view key, std::size_t column, const config::Value& value, std::string_view remark) {
    made_.table.set(key, value);
    used_.insert(column);
    made_.description += fmt::format("  {:<10} {}{}\n", key, printable(config::to_json(value)), remark);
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
    if (!columns.stake) return;
    if (columns.is_stake_guessed)
      made_.description += fmt::format("It is a guess that \"{}\" has stakes.\n", name_of(*columns.stake));
    const auto& rows = table_.sample();
    for (std::size_t column = 0; column < table_.header().size(); ++column)
      if (has_word_of(table_.header()[column], {"status", "jailed", "delinquent"}) &&
          std::ranges::any_of(rows, [&](const auto& row) { return row[column] != rows[0][column]; }))
        made_.description += fmt::format(
            "The rows differ in \"{}\", and all of them count; \"where\" chooses among them.\n", name_of(column));
  }

  void warn_of_repeated_names(std::size_t column) const {
    const config::CsvColumn::Options options = options_of(column);
    config::TableReader all{table_.path(), {.text = {.format = format_, .column = options.column}}};
    const std::size_t name = all.column_index(options.column);
    experiment::RepeatedNames repeated;
    for (config::RowFilter rows{all, options.where}; rows.next();) repeated.add(all.text(name));
    repeated.warn(table_.path());
  }

  // A config cannot multiply two columns.
  void warn_of_speed_of_one_processor(const NodeColumns& columns) const {
    const auto speed = columns.quantities.find(ColumnRole::speed);
    if (speed == columns.quantities.end() || columns.processors) return;
    const std::string& name = table_.header()[speed->second];
    const bool is_of_gpu = has_word_of(name, {"gpu", "card", "accelerator", "chip"});
    if (!is_of_gpu && !has_word_of(name, {"core", "cpu", "vcpu", "thread", "socket", "processor"})) return;
    if (has_word_of(name, {"total", "sum", "all", "node", "machine", "host"})) return;
    const auto count = columns.count_of(is_of_gpu ? ColumnRole::gpus : ColumnRole::cores);
    if (count ? columns.largest_in(*count) <= 1 : !has_word_of(name, {"per"})) return;
    warn_of_input(table_.path(),
                  fmt::format(R"("{}" seems to be the speed of one processor, but is taken for that of the whole )"
                              R"(machine; add a column with its product with {}, and name that under "speed")",
                              printable(name),
                              count ? '"' + printable(table_.header()[*count]) + '"' : "the number of processors"));
  }

  void warn_of_texts(std::string_view key, ColumnRole role) {
    if (const auto column = config::usual_column_for(table_.header(), role); column && !used_.contains(*column))
      warn_of_input(table_.path(), fmt::format(R"(most cells of "{}" are empty or no {}, so it is not used)",
                                               table_.header()[*column], key));
  }

  [[nodiscard]] config::CsvColumn::Options options_of(std::size_t column) const {
    const config::Value* const where = made_.table.find("where");
    return {.path = config::InputFile{table_.path(), table_.path()},
            .column = table_.header()[column],
            .values = nullptr,
            .format = format_,
            .where = where != nullptr ? std::optional{*where} : std::nullopt};
  }

  // Reads the whole column as a run does, which names its gaps and refuses its bad cells.
  static config::Value checked_column(config::CsvColumn::Options options, const config::FieldOptions& cell,
                                      std::string_view key, const config::Value& stand_in) {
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
    config::CsvColumn::Options options = options_of(column);
    std::string_view remark;
    if (cells.sample_lacks_unit()) {
      const bool is_of_shadow =
          format_.list == "nodes" && options.column.starts_with("bandwidth") && quantity.role != ColumnRole::bandwidth;
      if (is_of_shadow) {
        options.unit = "KiB/s";
      } else if (column == processors) {  // tell_of_guesses() warns of it.
        options.unit = config::name_key(options.column) == "cpumilli" ? "Mflop/s" : "Gflop/s";
      } else if (const auto unit = unit_of_other_cells(table_, format_, column, dimension)) {
        options.unit = unit;
      } else {
        options.unit = guess_unit(table_.path(), fmt::format(R"(column "{}")", config::shown_text(options.column)),
                                  config::median_of(cells.sample()), dimension, distances_of_pings(cells.sample()));
      }
      remark = is_of_shadow ? "; the unit is that of Shadow" : "; the unit is a guess";
    }
    const bool is_latency = quantity.role == ColumnRole::latency;
    if (is_latency && config::is_name_of_round_trip(options.column)) options.round_trip = true;
    const config::FieldOptions cell{.dimension = dimension,
                                    .range = is_latency ? config::at_least(0) : config::above(0)};
    add(quantity.key, column, checked_column(options, cell, quantity.key, "median"), remark);
    made_.has_bandwidth = made_.has_bandwidth || dimension == config::Dimension::bandwidth;
  }

  // Chains count in units of 10^-6, 10^-9, 10^-18 or 10^-24 token, and a total must stay below 2^62.
  void add_stake(std::size_t column, double largest) {
    config::CsvColumn::Options options = options_of(column);
    for (const auto& [above, divisor] : {std::pair{1e9, 1e6}, {1e15, 1e9}, {1e18, 1e18}, {1e28, 1e24}})
      if (largest > above) options.divide_by = divisor;
    add("stake", column, checked_column(options, {.range = config::at_least(0)}, "stake", 0),
        options.divide_by ? "; the divisor is a guess" : "");
    made_.has_stake = true;
  }

  const config::TableReader& table_;
  const config::TableFormat& format_;
  ListedMiners made_;
  std::set<std::size_t> used_;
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
  return MinerProposal{table, format, std::move(section)}.propose(NodeColumns{table});
}

Inspection propose_nodes(const InspectOptions& options) {
  const config::TableReader table = open_rows(options, "node");
  const NodeColumns columns{table, options.column};
  if (!columns.stake && columns.quantities.empty())
    ask_for_column(table, options, "nodes",
                   "has no column of numbers that is called stake, speed, cores, latency, bandwidth, upload or "
                   "download, so it needs one for the stakes");
  config::Value section = section_of_file(options.file, options.format);
  const auto place = config::column_for(table.header(), ColumnRole::place);
  const config::Value::Array regions = place ? regions_in_column(options, *place) : config::Value::Array{};
  if (!regions.empty()) section.set("place", table.header()[*place]);
  const ListedMiners miners = MinerProposal{table, options.format, std::move(section)}.propose(columns);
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
