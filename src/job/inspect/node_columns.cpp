// SPDX-License-Identifier: Apache-2.0
#include "job/inspect/node_columns.hpp"

#include "input/table/ping_summary.hpp"
#include "input/table/quantity_cells.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::report {
namespace {

using config::ColumnRole;

// In wider tables, only the names of the columns tell what they hold.
constexpr std::size_t kMaxGuessedColumns = 100;

}  // namespace

NodeColumns::NodeColumns(const config::TableReader& table, const std::string& stakes) : table_(table) {
  if (!stakes.empty()) stake = table.column_index(stakes);
  for (const NodeQuantity& quantity : kNodeQuantities) find_quantity(quantity.role);
  find_average_pings();
  find_by_units();
  judge_bare_speed();
  if (!stake) find_stake();
  find_name();
  if (quantities.contains(ColumnRole::speed)) {
    speeds = config::SpeedsFrom::speeds;
  } else {
    find_processors();
  }
  find_counts();
  const bool has_no_values = !stake && quantities.empty() && !counts && !config::names_of_sinfo(table);
  if (has_no_values && !has_processors && table.header().size() <= kMaxGuessedColumns) guess_stake();
}

bool NodeColumns::is_likely() const {
  constexpr std::size_t kFewColumns = 3, kSomeColumns = 8;
  const std::size_t columns = table_.header().size();
  if (config::column_for(table_.header(), ColumnRole::label)) return false;
  if (config::names_of_sinfo(table_)) return true;
  if ((is_inventory() || counts_kinds_of_machines()) && columns <= kSomeColumns) return true;
  if (is_stake_guessed) return name && columns <= (has_addresses_ ? kSomeColumns : 2) && is_stake_plausible_;
  if (lacks_header() && name && !sure_.empty() && columns <= sure_.size() + 2) return true;
  if (has_sure_stake_) return name || columns <= kFewColumns || !quantities.empty() || !ends_with_outcome();
  if (has_usual_name_ && (stake || !sure_.empty())) return true;
  const bool has_both_directions = sure_.contains(ColumnRole::upload) && sure_.contains(ColumnRole::download);
  return columns <= kSomeColumns && (has_both_directions || (name && sure_.contains(ColumnRole::bandwidth)));
}

bool NodeColumns::is_inventory() const {
  if (has_starts_and_ends(table_)) return false;
  if (!has_processors || !name || !config::names_machines(table_, *name) || largest_in(*name) >= 0) return false;
  return has_distinct_texts(*name) || config::repeats_only_occasions(table_, *name);
}

// An inventory of kinds of machines names each kind in some column, or counts their processors.
bool NodeColumns::counts_kinds_of_machines() const {
  const bool has_hardware = has_processors || sure_.contains(ColumnRole::speed);
  if (!counts || !has_hardware || has_starts_and_ends(table_)) return false;
  if (processors) return true;
  for (std::size_t column = 0; column < table_.header().size(); ++column)
    if (has_texts(column)) return true;
  return false;
}

KindFit NodeColumns::fit() const {
  const bool names_each = has_processors && name && has_distinct_texts(*name) && !has_starts_and_ends(table_);
  if (is_inventory() || names_each || counts_kinds_of_machines()) return KindFit::likely;
  return has_processors || has_sure_stake_ || !sure_.empty() ? KindFit::possible : KindFit::none;
}

bool NodeColumns::has_texts(std::size_t column) const {
  return !is_taken(column) && largest_in(column) < 0 && !holds_times(table_, column);
}

bool NodeColumns::may_be_data() const {
  if (is_inventory()) return false;
  const std::vector<std::string>& header = table_.header();
  const std::optional<std::size_t> place_column = config::column_for(header, ColumnRole::place);
  const auto is_unused = [&](std::size_t column) {
    return !is_taken(column) && column != name && column != place_column;
  };
  std::size_t unused = 0;
  for (std::size_t column = 0; column < header.size(); ++column) unused += is_unused(column) ? 1U : 0U;
  return (is_unused(header.size() - 1) && ends_with_outcome()) || (unused >= 2 && !has_sure_stake_);
}

std::optional<std::size_t> NodeColumns::count_of(ColumnRole role) const {
  for (const config::ColumnMatch& match : config::columns_for(table_.header(), role))
    if (!is_taken(match.column) && largest_in(match.column) >= 1) return match.column;
  return std::nullopt;
}

double NodeColumns::largest_in(std::size_t column) const {
  const std::vector<double> numbers = config::QuantityCells{table_, column, config::Dimension::none}.sample();
  return numbers.empty() ? -1 : std::ranges::max(numbers);
}

bool NodeColumns::lacks_header() const {
  return table_.header().front() == "column_1";
}

// Returns whether the last column has just two values. A table of bets also has stakes, and its last column says which
// bets were won.
bool NodeColumns::ends_with_outcome() const {
  std::set<std::string_view> texts;
  for (const auto& row : table_.sample()) texts.insert(row.back());
  return texts.size() == 2 && table_.sample().size() > 2;
}

bool NodeColumns::has_bandwidth() const {
  return quantities.contains(ColumnRole::bandwidth) || quantities.contains(ColumnRole::upload) ||
         quantities.contains(ColumnRole::download);
}

bool NodeColumns::has_distinct_texts(std::size_t column) const {
  std::set<std::string_view> texts;
  for (const auto& row : table_.sample()) texts.insert(row[column]);
  return !is_taken(column) && 10 * texts.size() >= 9 * table_.sample().size() && largest_in(column) < 0;
}

bool NodeColumns::has_addresses_in(std::size_t column) const {
  const auto is_address = [&](const auto& row) { return config::is_address(row[column]); };
  return 2 * std::ranges::count_if(table_.sample(), is_address) > std::ssize(table_.sample());
}

bool NodeColumns::is_taken(std::size_t column) const {
  return column == stake || column == counts ||
         std::ranges::any_of(quantities, [&](const auto& quantity) { return quantity.second == column; });
}

void NodeColumns::find_quantity(ColumnRole role) {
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

void NodeColumns::find_average_pings() {
  if (quantities.contains(ColumnRole::latency)) return;
  const std::optional<std::size_t> column = config::column_of_average_pings(table_);
  if (!column || is_taken(*column)) return;
  quantities[ColumnRole::latency] = *column;
  sure_.insert(ColumnRole::latency);
}

// Cells such as "100 mbps" tell their quantity. A time with a name may be anything, such as an uptime.
void NodeColumns::find_by_units() {
  if (table_.header().size() > kMaxGuessedColumns) return;
  for (const ColumnRole role : {ColumnRole::bandwidth, ColumnRole::speed, ColumnRole::latency}) {
    if (quantities.contains(role) || (role == ColumnRole::bandwidth && has_bandwidth()) ||
        (role == ColumnRole::latency && !lacks_header()))
      continue;
    const std::optional<std::size_t> column = column_with_units(table_, config::dimension_of(role));
    if (!column || is_taken(*column) || !config::may_be_about_link(table_.header()[*column])) continue;
    quantities[role] = *column;
    sure_.insert(role);
  }
}

// In a list of servers that says nothing of processors, "speed" is that of the link.
void NodeColumns::judge_bare_speed() {
  constexpr double kFastestLink_bps = 1e11;
  const auto speed = quantities.find(ColumnRole::speed);
  if (speed == quantities.end() || sure_.contains(ColumnRole::speed) || has_bandwidth()) return;
  if (table_.has_stated_role("speed")) return;
  const std::size_t column = speed->second;
  const auto is_of_computing = [](const std::string& heading) {
    return config::has_listed_word(heading, "compute flops flop performance cpu cpus gpu gpus cores");
  };
  const auto is_of_servers = [](const std::string& heading) {
    return config::has_listed_word(heading, "ping ip port url isp vpn proxy mirror traffic jitter");
  };
  if (is_of_computing(table_.header()[column]) || largest_in(column) > kFastestLink_bps) return;
  bare_speed = column;
  if (std::ranges::any_of(table_.header(), is_of_computing) || std::ranges::none_of(table_.header(), is_of_servers))
    return;
  quantities.erase(speed);
  quantities[ColumnRole::bandwidth] = column;
}

// An inventory of a cluster counts processors. GPUs count only if all machines have some. A few cells may be unclear.
void NodeColumns::find_processors() {
  std::array roles{ColumnRole::gpus, ColumnRole::cores};
  if (table_.has_stated_role("cores") && !table_.has_stated_role("gpus")) std::ranges::reverse(roles);
  for (const ColumnRole role : roles)
    for (const config::ColumnMatch& match : config::columns_for(table_.header(), role))
      if (!processors && !is_taken(match.column)) try_processors(match, role);
}

void NodeColumns::try_processors(const config::ColumnMatch& match, ColumnRole role) {
  const config::SampledProcessors cells{table_, match.column, role};
  const bool is_beside_hosts = match.is_usual && name && config::names_machines(table_, *name);
  if (is_beside_hosts && cells.first_unread) has_processors = true;
  if (cells.counted == 0) return;
  const bool are_most_read = 2 * cells.counted + cells.empty > table_.sample().size();
  // An empty cell may stand for a machine without GPUs, so cores are preferred to a stand-in.
  const bool has_cores = config::column_for(table_.header(), ColumnRole::cores).has_value();
  const bool may_fill_gaps = !has_cores && cells.gaps < cells.counted;
  const std::size_t without_gpus = may_fill_gaps ? cells.empty - cells.gaps : cells.empty;
  if (role == ColumnRole::gpus && without_gpus > 0) {
    gpus_of_some = match.column;
    return;
  }
  if (are_most_read) has_processors = true;
  if (has_processors && !name && match.column > 0 && has_distinct_texts(0) && !holds_times(table_, 0)) name = 0;
  if (!are_most_read) return;
  processors = match.column;
  quantities[ColumnRole::speed] = match.column;
  speeds = role == ColumnRole::gpus ? config::SpeedsFrom::gpus : config::SpeedsFrom::cores;
}

// Beside the name of one host or one validator, a "count" may be that of its pings or of its delegators.
void NodeColumns::find_counts() {
  const bool is_of_hardware = has_processors || speeds != config::SpeedsFrom::nothing;
  const bool names_hosts = name && config::has_listed_word(table_.header()[*name], "host hostname ip");
  const bool names_kinds = !name || config::has_listed_word(table_.header()[*name], "type model class nodelist");
  const bool is_stated = table_.has_stated_role("count");
  if (!is_stated && !names_kinds && (names_hosts || !is_of_hardware)) return;
  for (const config::ColumnMatch& match : config::columns_of_counts(table_))
    if (!counts && match.is_usual && !is_taken(match.column) && largest_in(match.column) >= 1) counts = match.column;
}

// No column is called stake, so the largest amount is taken, or else the one number beside a name.
void NodeColumns::guess_stake() {
  const std::vector<std::string>& header = table_.header();
  std::vector<std::size_t> numbers;
  for (std::size_t column = 0; column < header.size(); ++column) {
    // Data to learn from may have a hash as its "id".
    has_addresses_ =
        has_addresses_ || (has_addresses_in(column) && !config::has_listed_word(header[column], "id hash"));
    if (column == name || config::measured_number(header[column]) || largest_in(column) <= 0) continue;
    numbers.push_back(column);
    const bool is_amount =
        lacks_header() ||
        config::has_listed_word(header[column],
                                "amount balance power weight shares coins tokens value quantity lamports wei");
    if (is_amount && (!stake || largest_in(column) > largest_in(*stake))) stake = column;
  }
  is_stake_plausible_ = stake ? has_addresses_ || has_usual_name_ || (lacks_header() && largest_in(*stake) > 1)
                              : has_addresses_ && header.size() == 2;
  if (!stake && numbers.size() == 1 && header.size() <= 2) stake = numbers.front();
  if (lacks_header() && !has_addresses_ && header.size() > 2) stake.reset();
  is_stake_guessed = stake.has_value();
}

// If no column has a usual name, this takes the largest one. The others are parts of it, shares or ranks.
void NodeColumns::find_stake() {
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

void NodeColumns::find_name() {
  const std::vector<std::string>& header = table_.header();
  name = config::names_of_sinfo(table_);
  if (!name) name = config::usual_column_for(header, ColumnRole::name);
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

}  // namespace stakemine::report
