// SPDX-License-Identifier: Apache-2.0
#include "system/random/result_comparison.hpp"

#include "support/program.hpp"

#include <algorithm>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace stakemine::test {
namespace {

using Json = nlohmann::json;
using Table = std::map<std::string, std::vector<std::string>>;  // columns by name

std::vector<std::string> cells_of(const std::string& line) {
  std::vector<std::string> cells;
  std::string cell;
  bool is_quoted = false;
  for (const char c : line) {
    if (c == '"') is_quoted = !is_quoted;
    if (c == ',' && !is_quoted) {
      cells.push_back(std::move(cell));
      cell.clear();
    } else {
      cell += c;
    }
  }
  cells.push_back(std::move(cell));
  return cells;
}

Table read_table(const std::filesystem::path& path) {
  std::istringstream text{read_file(path)};
  std::string line;
  std::getline(text, line);
  const std::vector<std::string> names = cells_of(line);
  Table table;
  while (std::getline(text, line)) {
    const std::vector<std::string> cells = cells_of(line);
    for (std::size_t i = 0; i < std::min(names.size(), cells.size()); ++i) table[names[i]].push_back(cells[i]);
  }
  return table;
}

// The first difference in time, so in the earliest row. `rows`: no further than this.
std::string table_difference(const Table& left, const Table& right, const std::set<std::string>& ignored,
                             std::uint64_t rows) {
  std::string first;
  std::uint64_t first_row = rows;
  for (const auto& [name, cells] : left) {
    const auto other = right.find(name);
    if (ignored.contains(name) || other == right.end()) continue;
    const std::uint64_t end = std::min({first_row, cells.size(), other->second.size()});
    for (std::uint64_t row = 0; row < end; ++row) {
      if (cells[row] == other->second[row]) continue;
      first = fmt::format("row {}, column {}: {} and {}", row + 1, name, cells[row], other->second[row]);
      first_row = row;
      break;
    }
  }
  return first;
}

std::string column_difference(const Table& left, const Table& right, const std::set<std::string>& ignored) {
  for (const Table* table : {&left, &right})
    for (const auto& [name, cells] : *table) {
      const Table& other = table == &left ? right : left;
      if (!ignored.contains(name) && !other.contains(name))
        return fmt::format("only the {} has the column {}", table == &left ? "first" : "second", name);
    }
  const auto rows = [](const Table& table) { return table.empty() ? 0 : table.begin()->second.size(); };
  return rows(left) == rows(right) ? "" : fmt::format("{} and {} rows", rows(left), rows(right));
}

void remove_members(Json& json, const std::set<std::string>& ignored) {
  if (json.is_object())
    for (const std::string& name : ignored) json.erase(name);
  if (json.is_structured())
    for (Json& inner : json) remove_members(inner, ignored);
}

std::string json_difference(const std::string& left, const std::string& right, const std::set<std::string>& ignored) {
  Json from = Json::parse(left), to = Json::parse(right);
  remove_members(from, ignored);
  remove_members(to, ignored);
  const Json changes = Json::diff(from, to);
  if (changes.empty()) return "";
  const Json::json_pointer place{changes[0].at("path").get<std::string>()};
  const auto value = [&](const Json& in) { return in.contains(place) ? in.at(place).dump() : "nothing"; };
  return fmt::format("{}: {} and {}", place.to_string(), value(from), value(to));
}

std::string file_difference(const std::filesystem::path& left, const std::filesystem::path& right,
                            const std::set<std::string>& ignored) {
  const std::string from = read_file(left), to = read_file(right);
  if (from == to) return "";
  if (left.extension() == ".json") return json_difference(from, to, ignored);
  if (left.extension() != ".csv") return "differs";
  const Table a = read_table(left), b = read_table(right);
  const std::string values = table_difference(a, b, ignored, ~std::uint64_t{0});
  return values.empty() ? column_difference(a, b, ignored) : values;
}

std::set<std::string> files_in(const std::filesystem::path& folder) {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator{folder}) names.insert(entry.path().filename().string());
  return names;
}

}  // namespace

const std::set<std::string>& names_of_what_may_differ() {
  static const std::set<std::string> kNames{"manifest.json", "report.html", "trace.json", "wall_time_s", "threads"};
  return kNames;
}

std::vector<std::string> result_differences(const std::filesystem::path& left, const std::filesystem::path& right,
                                            const std::set<std::string>& ignored) {
  std::vector<std::string> differences;
  const std::set<std::string> in_left = files_in(left), in_right = files_in(right);
  std::set<std::string> names = in_left;
  names.insert(in_right.begin(), in_right.end());
  for (const std::string& name : names) {
    if (ignored.contains(name)) continue;
    if (!in_left.contains(name) || !in_right.contains(name)) {
      differences.push_back(fmt::format("only the {} has {}", in_left.contains(name) ? "first" : "second", name));
    } else if (const std::string found = file_difference(left / name, right / name, ignored); !found.empty()) {
      differences.push_back(fmt::format("{}: {}", name, found));
    }
  }
  return differences;
}

std::string difference_at_start(const std::filesystem::path& left, const std::filesystem::path& right,
                                std::uint64_t rows, const std::set<std::string>& ignored) {
  return table_difference(read_table(left), read_table(right), ignored, rows);
}

double number_in_table(const std::filesystem::path& table, const std::string& column, std::uint64_t row) {
  return std::stod(read_table(table).at(column).at(row - 1));
}

}  // namespace stakemine::test
