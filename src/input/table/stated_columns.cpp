// SPDX-License-Identifier: Apache-2.0
#include "input/table/stated_columns.hpp"

#include "stakemine/core/error.hpp"

#include "core/nearest_name.hpp"
#include "core/printable.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/table_units.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

struct NamedRole {
  std::string_view name;
  std::optional<ColumnRole> role{};  // absent: the readers look for this very name
};

constexpr std::array kNamedRoles{NamedRole{"name", ColumnRole::name},
                                 NamedRole{"stake", ColumnRole::stake},
                                 NamedRole{"speed", ColumnRole::speed},
                                 NamedRole{"cores", ColumnRole::cores},
                                 NamedRole{"gpus", ColumnRole::gpus},
                                 NamedRole{"count", ColumnRole::node_count},
                                 NamedRole{"latency", ColumnRole::latency},
                                 NamedRole{"rtt", ColumnRole::latency},
                                 NamedRole{"bandwidth", ColumnRole::bandwidth},
                                 NamedRole{"upload", ColumnRole::upload},
                                 NamedRole{"download", ColumnRole::download},
                                 NamedRole{"region", ColumnRole::place},
                                 NamedRole{"from"},
                                 NamedRole{"to"},
                                 NamedRole{"distance", ColumnRole::length},
                                 NamedRole{"miner", ColumnRole::miner},
                                 NamedRole{"down_from", ColumnRole::down_from},
                                 NamedRole{"up_at", ColumnRole::up_at},
                                 NamedRole{"joined_at"},
                                 NamedRole{"left_at"},
                                 NamedRole{"time", ColumnRole::event_time},
                                 NamedRole{"event", ColumnRole::event},
                                 NamedRole{"duration", ColumnRole::task_time},
                                 NamedRole{"start", ColumnRole::task_start},
                                 NamedRole{"end", ColumnRole::task_end},
                                 NamedRole{"submit", ColumnRole::task_submission},
                                 NamedRole{"state", ColumnRole::task_state},
                                 NamedRole{"validator"},
                                 NamedRole{"weight"}};

using RolesOfColumns = std::map<std::size_t, const NamedRole*>;

std::size_t index_of_stated(const std::string& path, const std::vector<std::string>& names, const Entry& stated) {
  const std::string& wanted = stated.value.string();
  auto found = std::ranges::find(names, wanted);
  if (found == names.end()) found = std::ranges::find(names, name_key(wanted), name_key);
  if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  const std::vector<std::string_view> legal(names.begin(), names.end());
  throw UserError(fmt::format(R"({}: there is no column "{}" for the role "{}"; expected {})", path, shown_text(wanted),
                              stated.key, printable(quoted_list(legal))));
}

RolesOfColumns roles_of_columns(const std::string& path, const std::vector<std::string>& names, const Value& columns) {
  RolesOfColumns roles;
  for (const Entry& stated : columns.object()) {
    const NamedRole& role = *std::ranges::find(kNamedRoles, stated.key, &NamedRole::name);
    const auto [known, is_new] = roles.emplace(index_of_stated(path, names, stated), &role);
    if (!is_new)
      throw UserError(fmt::format(R"({}: column "{}" has the roles "{}" and "{}"; give it only one)", path,
                                  shown_text(names[known->first]), known->second->name, role.name));
  }
  return roles;
}

std::string name_for_role(const std::string& written, const NamedRole& named) {
  if (!named.role) return std::string{named.name};
  const std::string_view name = named.name;
  const Dimension dimension = dimension_of(*named.role);
  // After the role's own word, the end of a name such as "wait_min" is certainly a unit.
  const std::vector<std::string> words = words_of_name(written);
  std::string unit = unit_in_name(written, dimension);
  if (unit.empty() && words.size() > 1) unit = unit_in_name(fmt::format("{}_{}", name, words.back()), dimension);
  return unit.empty() ? std::string{name} : fmt::format("{} ({})", name, unit);
}

// Returns the columns that a reader would take for the role before the stated one.
std::vector<std::size_t> preferred_columns(const std::vector<std::string>& names, std::size_t stated,
                                           const NamedRole& named) {
  std::vector<std::size_t> preferred;
  for (std::size_t column = 0; column < names.size(); ++column)
    if (name_key(names[column]) == name_key(names[stated])) preferred.push_back(column);
  const std::optional<EndColumns> ends = end_columns(names);
  if (ends && named.name == "from") preferred.push_back(ends->from);
  if (ends && named.name == "to") preferred.push_back(ends->to);
  const auto add_ahead = [&](ColumnRole role) {
    for (const ColumnMatch& match : columns_for(names, role)) {
      if (match.column == stated) return;
      preferred.push_back(match.column);
    }
  };
  if (named.role) add_ahead(*named.role);
  if (named.role == ColumnRole::bandwidth) add_ahead(ColumnRole::link_bandwidth);
  return preferred;
}

}  // namespace

std::vector<std::string_view> role_names() {
  std::vector<std::string_view> names(kNamedRoles.size());
  std::ranges::transform(kNamedRoles, names.begin(), &NamedRole::name);
  return names;
}

std::vector<std::string> with_stated_roles(const std::string& path, const std::vector<std::string>& names,
                                           const Value& columns) {
  const RolesOfColumns roles = roles_of_columns(path, names, columns);
  std::vector<std::string> renamed = names;
  for (const auto& [column, role] : roles) renamed[column] = name_for_role(names[column], *role);
  for (const auto& [column, role] : roles)
    for (const std::size_t other : preferred_columns(renamed, column, *role))
      if (!roles.contains(other)) renamed[other] = fmt::format("other_{}", other + 1);
  return renamed;
}

}  // namespace stakemine::config
