// SPDX-License-Identifier: Apache-2.0
#include "input/table/named_column.hpp"

#include "stakemine/core/error.hpp"

#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/table_units.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

bool is_key_with_unit(std::string_view name, std::string_view key, Dimension dimension) {
  constexpr std::string_view kAroundUnit = " _-()[]";
  if (name.size() <= key.size() || name_key(name.substr(0, key.size())) != name_key(key)) return false;
  if (unit_in_name(name, dimension).empty()) return false;
  const std::size_t first = name.find_first_not_of(kAroundUnit, key.size());
  if (first == std::string_view::npos) return false;
  const std::string_view unit = name.substr(first, name.find_last_not_of(kAroundUnit) + 1 - first);
  return in_base_unit(1, unit, dimension).has_value();
}

std::string_view usual_unit_of_nodes(Dimension dimension) {
  if (dimension == Dimension::duration) return "ms";
  if (dimension == Dimension::speed) return "Gflop/s";
  return "Mbit/s";
}

}  // namespace

std::vector<std::string> columns_named_like(const TableReader& table, std::string_view key, Dimension dimension) {
  std::vector<std::string> names;
  for (const std::string& name : table.header())
    if (name_key(name) == name_key(key) || is_key_with_unit(name, key, dimension)) names.push_back(name);
  return names;
}

std::optional<std::string> column_named_like(const TableReader& table, std::string_view key, Dimension dimension) {
  const std::vector<std::string> names = columns_named_like(table, key, dimension);
  if (names.empty()) return std::nullopt;
  const std::string shown = shown_text(names.front());
  if (names.size() > 1)
    throw UserError(fmt::format(R"({0}: both "{1}" and "{2}" are named like this key; choose one, as in "{3}": "{1}")",
                                table.path(), shown, shown_text(names[1]), key));
  const QuantityCells cells{table, table.column_index(names.front()), dimension};
  if (dimension != Dimension::none && cells.sample_lacks_unit())
    throw UserError(
        fmt::format(R"({0}: column "{1}" has no unit; in "table", write it as in "{2}": {{"column": "{1}", )"
                    R"("unit": "{3}"}}, or write "{2}": null to leave the column unread)",
                    table.path(), shown, key, usual_unit_of_nodes(dimension)));
  return names.front();
}

std::vector<SimilarColumn> columns_similar_to_keys(const TableReader& table) {
  using KeyRole = std::pair<std::string_view, ColumnRole>;
  constexpr std::array kRoles{KeyRole{"stake", ColumnRole::stake},     KeyRole{"speed", ColumnRole::speed},
                              KeyRole{"speed", ColumnRole::gpus},      KeyRole{"speed", ColumnRole::cores},
                              KeyRole{"latency", ColumnRole::latency}, KeyRole{"bandwidth", ColumnRole::bandwidth},
                              KeyRole{"upload", ColumnRole::upload},   KeyRole{"download", ColumnRole::download}};
  std::vector<SimilarColumn> similar;
  for (const auto& [key, role] : kRoles) {
    const std::optional<std::size_t> column = column_for(table.header(), role);
    if (!column || table.is_empty_column(*column)) continue;
    if (std::ranges::count(similar, key, &SimilarColumn::key) == 0) similar.push_back({key, table.header()[*column]});
  }
  return similar;
}

}  // namespace stakemine::config
