// SPDX-License-Identifier: Apache-2.0
#include "report/job/matrix_proposal.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/config/reader.hpp"
#include "stakemine/config/table_units.hpp"
#include "stakemine/report/wording.hpp"

#include "core/printable.hpp"
#include "network/pair_table.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// The destinations, if at least three of four rows begin with another one of them.
std::vector<std::string> regions_in_header(const config::TableReader& table, std::size_t corner) {
  std::vector<std::string> names;
  std::set<std::string> keys;
  for (std::size_t i = corner + 1; i < table.header().size(); ++i) {
    if (table.is_empty_column(i)) continue;
    names.push_back(table.header()[i]);
    keys.insert(config::name_key(names.back()));
  }
  std::size_t sources = 0;
  for (const auto& row : table.sample()) sources += keys.erase(config::name_key(row[corner]));
  // pandas numbers the rows and the columns of any table.
  const bool may_be_rows = sources > 0 && table.parse(corner, table.sample()[0][corner]) && sources != names.size();
  if (sources < 2 || 4 * sources < 3 * table.sample().size() || may_be_rows) return {};
  return names;
}

std::vector<std::string> regions_by_number(const config::TableReader& table, const config::TableFormat& format) {
  const auto& rows = table.sample();
  const std::size_t size = table.header().size();
  if (rows.size() > size) return {};
  std::size_t zeros = 0;  // Some nodes have measured the time to themselves.
  for (std::size_t i = 0; i < rows.size(); ++i) zeros += table.parse(i, rows[i][i]).value_or(0) == 0 ? 1 : 0;
  if (2 * zeros <= rows.size()) return {};
  std::size_t all_rows = 0;
  for (config::TableReader all{table.path(), {.text = {.format = format}}}; all_rows <= size && all.next();) ++all_rows;
  if (all_rows != size) return {};
  std::vector<std::string> names;
  for (std::size_t i = 0; i < size; ++i) names.push_back(std::to_string(i));
  return names;
}

bool speaks_of_bandwidth(const std::string& title) {
  const std::string key = config::name_key(title);
  const auto has = [&](std::string_view word) { return key.find(word) != std::string::npos; };
  return has("bandwidth") || has("throughput") || has("iperf") ||
         !config::unit_in_name(title, config::Dimension::bandwidth).empty();
}

// Empty if a run can use the values between all these regions.
std::string problem_of_matrix(const network::PairTable& values, const std::vector<std::string>& names) {
  try {
    (void)values.rows_for(names, 0);
    return {};
  } catch (const UserError& problem) {
    return fmt::format("Warning: a run of this config will be refused: {}.\n", printable(problem.lines().front()));
  }
}

}  // namespace

std::optional<MatrixProposal> propose_matrix(const config::TableReader& table, const config::TableFormat& format,
                                             config::Value section) {
  using config::Value;
  std::size_t corner = 0;
  while (corner + 1 < table.header().size() && table.is_empty_column(corner)) ++corner;
  const bool is_numbered = network::is_matrix_without_names(table);
  const std::vector<std::string> names =
      is_numbered ? regions_by_number(table, format) : regions_in_header(table, corner);
  if (names.empty()) return std::nullopt;

  const std::string &path = table.path(), &title = table.header()[corner], &unit_of_cells = table.unit(corner + 1);
  const bool is_bandwidth =
      speaks_of_bandwidth(fmt::format("{} {} {}", path.substr(path.rfind('/') + 1), title, unit_of_cells));
  const auto dimension = is_bandwidth ? config::Dimension::bandwidth : config::Dimension::duration;
  std::string unit = config::unit_in_name(title, dimension);
  const bool is_guess = unit.empty() && unit_of_cells.empty();
  if (unit.empty()) unit = is_bandwidth ? "Mbit/s" : "ms";
  network::MatrixFile file;
  file.path = config::InputFile{path, path};
  file.unit = unit;
  file.format = format;
  const network::PairTable values{
      file, {.dimension = dimension, .range = is_bandwidth ? config::above(0) : config::at_least(0)}};
  if (is_guess && !is_bandwidth && values.median() < 1e-3) unit = "s";
  section.set("unit", unit);
  if (!is_bandwidth) section.set("round_trip", true);

  std::string text = fmt::format("{}: a matrix between {}; to learn from its rows instead, name a --label.\n",
                                 printable(path), plural(names.size(), "region"));
  text += is_bandwidth ? "Its values are taken for bandwidths. The config has no latency between the regions.\n"
                       : "Its values are taken for round trips; if they are one way, remove \"round_trip\".\n";
  if (is_guess) text += fmt::format("The unit \"{}\" is a guess.\n", unit);
  text += problem_of_matrix(values, names);
  text += fmt::format("The config puts the coordinator in \"{}\", and one miner in each region.\n",
                      printable(names.front()));
  Value::Array regions;
  for (const std::string& name : names)
    regions.push_back(Value::make_object({{"name", name}, {"count", std::uint64_t{1}}}));
  return MatrixProposal{text,
                        fmt::format(R"({{
    "type": "regions",
    "latency": {}{},
    "hub": {{"region": {}}},
    "link": {{"bandwidth": "1 Gbit/s", "latency": "1 ms"}},
    "regions": {}
  }})",
                                    is_bandwidth ? R"("0 ms", "bandwidth": )" : "", config::to_json(section),
                                    config::to_json(names.front()), config::to_json(regions)),
                        names.size()};
}

}  // namespace stakemine::report
