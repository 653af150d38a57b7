// SPDX-License-Identifier: Apache-2.0
#include "config/distributions.hpp"
#include "experiment/config/check_config.hpp"
#include "input/json/json.hpp"
#include "input/table/row_filter.hpp"
#include "input/table/table_reader.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

using Identifiers = std::shared_ptr<const std::vector<std::string>>;

const config::CsvColumn::Options* stake_column(const config::Quantity& stake) {
  return stake.is_constant() ? nullptr : stake.distribution().options_as<config::CsvColumn::Options>();
}

// Reads the column "id", or else the first column if most of its cells are no numbers, or else "name". Returns null if
// there is none, and for pipes, which can be read only once.
Identifiers read_identifiers(const config::CsvColumn::Options& stakes) {
  if (!config::FileStamp::of(stakes.path.path).is_regular) return nullptr;
  config::TableReader table{
      stakes.path.path, {.text = {.format = stakes.format.value_or(config::TableFormat{}), .column = stakes.column}}};
  const auto& header = table.header();
  auto found = std::ranges::find(header, "id");
  if (found == header.end() && !table.sample().empty() && table.parse(0, table.sample().front().front()))
    found = std::ranges::find(header, "name", config::name_key);
  const std::size_t stake = table.column_index(stakes.column);
  std::size_t column = found == header.end() ? 0 : static_cast<std::size_t>(found - header.begin());
  while (column < stake && table.is_empty_column(column)) ++column;
  auto identifiers = std::make_shared<std::vector<std::string>>();
  constexpr std::size_t kDecidingRows = 1000;  // so that a long table without names is not read again
  std::size_t numbers = 0;
  const auto has_names = [&] { return found != header.end() || 2 * numbers < identifiers->size(); };
  for (config::RowFilter rows{table, config::RowChoice::of(stakes)}; rows.next();) {
    if (table.text(stake).empty()) continue;  // as the rows that have a stake
    const bool was_short = identifiers->size() < kDecidingRows;
    identifiers->insert(identifiers->end(), rows.copies(), std::string{table.text(column)});
    if (table.parse(column, table.text(column))) numbers += rows.copies();
    if (was_short && identifiers->size() >= kDecidingRows && !has_names()) return nullptr;
  }
  return has_names() ? identifiers : nullptr;
}

// The sheets of a workbook, the lists of a JSON file and the choices of "where" and "comments" are different tables.
std::string table_name(const config::CsvColumn::Options& options) {
  const config::TableFormat format = options.format.value_or(config::TableFormat{});
  return options.path.path + '\0' + format.sheet.value_or("") + format.list.value_or("") + '\0' +
         (options.where ? config::to_json(*options.where) : "") + '\0' + options.distinct.value_or("") + '\0' +
         options.sum_by.value_or("") + '\0' + options.count_column.value_or("") + (format.comments == true ? "#" : "");
}

// A group that reads the column.
struct Taker {
  const char* list;  // "miners" or "validators"
  std::size_t index;
  TakenRows* rows;
  std::optional<double> share;
  std::optional<std::uint64_t> count;
  bool keeps_order = false;  // its "shuffle" is false

  [[nodiscard]] bool is_of_miners() const { return std::string_view{list} == "miners"; }
};

// Divides the rows of one column among its groups, in the order of the config.
class Division {
 public:
  Division(std::uint64_t total, config::Reader& reader) : total_(total), reader_(reader) {}

  void divide(std::vector<Taker>& takers) {
    Taker* rest = nullptr;
    for (Taker& taker : takers) {
      if (taker.share) take_share(taker);
      if (!taker.count && rest != nullptr)
        return report(
            taker, "count",
            fmt::format("another group already takes the rest of the {} rows; set a \"share\" or a \"count\"", total_));
      if (!taker.count) rest = &taker;
      taken_ += taker.count.value_or(0);
      if (taken_ > total_)
        return report(taker, taker.share ? "share" : "count",
                      fmt::format("the groups that read this column of stakes need {} rows, but the file has {}; lower "
                                  "a \"share\" or a \"count\"",
                                  taken_, total_));
    }
    if (rest != nullptr && !rest->is_of_miners() && taken_ == total_)
      return report(*rest, "stake",
                    fmt::format("other groups take all {} rows of the file; lower a \"share\" or a \"count\"", total_));
    if (rest != nullptr) rest->count = total_ - taken_;
    std::uint64_t ordered_rows = 0;
    for (const Taker& taker : takers) ordered_rows += taker.keeps_order ? *taker.count : 0;
    std::uint64_t next_ordered = 0, next_drawn = ordered_rows;
    for (Taker& taker : takers) {
      std::uint64_t& next = taker.keeps_order ? next_ordered : next_drawn;
      taker.rows->first_place = std::exchange(next, next + *taker.count);
      taker.rows->ordered_rows = ordered_rows;
    }
  }

 private:
  // The shares of all groups are rounded together, so that shares of 100 % take every row once.
  void take_share(Taker& taker) {
    shares_ += *taker.share;
    const auto until = static_cast<std::uint64_t>(std::llround(shares_ * static_cast<double>(total_)));
    const std::uint64_t own = until - std::exchange(by_share_, until);
    if (taker.count && *taker.count != own)
      report(taker, "count", fmt::format("is {}, but \"share\" makes it {}; remove one of them", *taker.count, own));
    taker.count = own;
  }
  void report(const Taker& taker, const char* field, std::string_view message) {
    const auto list = reader_.enter(taker.list);
    const auto item = reader_.enter(taker.index);
    reader_.error_at(field, config::Value{}, message);
  }

  std::uint64_t total_, taken_ = 0, by_share_ = 0;
  double shares_ = 0;
  config::Reader& reader_;
};

// A divided column and the groups that read it.
struct Column {
  std::vector<Taker> takers;
  bool has_new_groups = false;  // groups that were not divided before
};

// The other values of an owner come from the same row as its stake, also if they are in another file.
void check_other_columns(const ExperimentConfig& config, config::Reader& reader) {
  const auto check = [&](const char* field, const auto& group, const std::optional<config::Quantity>& quantity) {
    if (!group.rows.first_place || !quantity || stake_column(*quantity) == nullptr) return;
    if (const std::uint64_t length = *quantity->length(); length < group.rows.total)
      reader.error_at(field, config::Value{},
                      fmt::format("has {} rows, but the file with the stakes has {}; expected a row for each of these",
                                  length, group.rows.total));
  };
  const auto check_links = [&](const char* key, const auto& groups) {
    const auto list = reader.enter(key);
    for (std::size_t index = 0; index < groups.size(); ++index) {
      const auto item = reader.enter(index);
      check("latency", groups[index], groups[index].latency);
      check("bandwidth", groups[index], groups[index].bandwidth);
      if constexpr (requires { groups[index].speed; }) check("speed", groups[index], groups[index].speed);
    }
  };
  check_links("miners", config.miners);
  check_links("validators", config.validators);
}

}  // namespace

void divide_rows(ExperimentConfig& config, config::Reader& reader) {
  std::map<std::pair<std::string, std::string>, Column> columns;
  std::map<std::string, Identifiers> identifiers;
  const auto add = [&](const config::Quantity& stake, Taker taker) {
    const auto* options = stake_column(stake);
    if (options == nullptr) return;
    Column& column = columns[{table_name(*options), options->column}];
    column.takers.push_back(taker);
    if (taker.rows->total > 0) return;
    column.has_new_groups = true;
    const auto [names, is_new] = identifiers.try_emplace(table_name(*options));
    if (is_new) names->second = read_identifiers(*options);
    *taker.rows = {.total = *stake.length(), .first_place = std::nullopt, .names = names->second};
  };
  for (std::size_t index = 0; index < config.miners.size(); ++index) {
    MinerGroup& group = config.miners[index];
    add(*group.stake, {"miners", index, &group.rows, group.share, group.count, !group.shuffle.value_or(true)});
  }
  for (std::size_t index = 0; index < config.validators.size(); ++index) {
    ValidatorGroupConfig& group = config.validators[index];
    add(group.stake, {"validators", index, &group.rows, std::nullopt,
                      group.count_is_assumed && group.rows.total == 0 ? std::nullopt : std::optional{group.count},
                      !group.shuffle.value_or(true)});
  }
  if (columns.empty()) return;
  for (auto& [key, column] : columns) {
    std::vector<Taker>& takers = column.takers;
    if (!column.has_new_groups || (takers.size() == 1 && !takers.front().share)) continue;
    // Validators without a count get the rest, unless another group wants it too.
    if (std::ranges::count_if(takers, [](const Taker& taker) { return !taker.count && !taker.share; }) > 1)
      for (Taker& taker : takers)
        if (!taker.is_of_miners()) taker.count = taker.count.value_or(1);
    Division{takers.front().rows->total, reader}.divide(takers);
    for (const Taker& taker : takers) {
      if (taker.is_of_miners()) config.miners[taker.index].count = taker.count;
      if (!taker.is_of_miners()) config.validators[taker.index].count = taker.count.value_or(1);
    }
  }
  check_other_columns(config, reader);
}

}  // namespace stakemine::experiment
