// SPDX-License-Identifier: Apache-2.0
#include "system/random/summary_laws.hpp"

#include "stakemine/input/units.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "support/program.hpp"

#include <cmath>
#include <cstdlib>
#include <map>
#include <numeric>
#include <sstream>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

namespace stakemine::test {
namespace {

using Json = nlohmann::json;
using Numbers = std::map<std::string, std::vector<double>>;

constexpr double kLawRounding = 1e-6;

// Random configs have no commas in their names. Empty cells are left out, and other texts count as 0.
Numbers read_numbers(const std::filesystem::path& file) {
  std::istringstream text{read_file(file)};
  std::vector<std::string> names;
  Numbers columns;
  for (std::string line; std::getline(text, line);) {
    std::istringstream cells{line};
    const bool is_head = names.empty();
    std::size_t column = 0;
    for (std::string cell; std::getline(cells, cell, ','); ++column) {
      if (is_head) names.push_back(cell);
      if (!is_head && !cell.empty()) columns[names.at(column)].push_back(std::strtod(cell.c_str(), nullptr));
    }
  }
  return columns;
}

// Describes the fault of a number of this name; empty if it has none.
std::string_view fault_of(std::string_view name, double value) {
  if (std::isnan(value)) return "is not a number";
  if (name.ends_with("_s") && value < 0) return "is a negative time";
  const bool is_share = name.ends_with("_share") || name.ends_with("accuracy") || name.ends_with("auc") ||
                        name.find("utilisation") != std::string_view::npos;
  return is_share && (value < -kLawRounding || value > 1 + kLawRounding) ? "is no share" : "";
}

void check_numbers(const Json& summary, const std::filesystem::path& run, std::vector<std::string>& broken) {
  const Json flat = summary.flatten();
  for (const auto& [pointer, value] : flat.items()) {
    if (!value.is_number() && value != "nan") continue;
    const double number = value.is_number() ? value.get<double>() : std::nan("");
    if (const std::string_view fault = fault_of(pointer, number); !fault.empty())
      broken.push_back(fmt::format("summary.json: {} {}: {}", pointer, fault, number));
  }
  std::vector<const char*> files{"rounds.csv", "miners.csv"};
  if (!summary.contains("response_time")) files.push_back("waits.csv");  // A service has no critical path.
  for (const char* file : files)
    for (const auto& [name, values] : read_numbers(run / file))
      for (const double value : values) {
        if (fault_of(name, value).empty()) continue;
        broken.push_back(fmt::format("{}: {} {}: {}", file, name, fault_of(name, value), value));
        break;
      }
}

// The summary of a synthetic task with equal shards ends like ", 250 Mflop each".
double most_flop_of_a_shard(const Json& summary) {
  if (summary.contains("lengths")) return summary.at("lengths").at("longest_flop").get<double>();
  const auto task = summary.at("task").get<std::string>();
  const std::size_t begin = task.rfind(", ") + 2;
  return config::parse_quantity(task.substr(begin, task.rfind(" each") - begin), config::Dimension::work).value_or(0);
}

// Only a synthetic task states the work of a shard.
void check_speed_up(const Json& summary, const Json& network, Numbers& miners, std::vector<std::string>& broken) {
  const Json& task = network.at("task");
  if (!summary.contains("speed_up") || task.at("type") != "synthetic") return;
  const double shard_flop = most_flop_of_a_shard(summary);
  // An asynchronous run may lose the same shards many times.
  const bool is_asynchronous = network.at("protocol").at("mode") == "asynchronous";
  const double lost = is_asynchronous ? 0 : summary.value("/faults/lost_shards"_json_pointer, 0.0);
  const double shards = summary.at("work").at("total").get<double>() - lost;
  const double most =
      shards * shard_flop / summary.at("virtual_time_s").get<double>() / statistics::median(miners["speed_flops"]);
  if (const auto speed_up = summary.at("speed_up").get<double>(); speed_up > most * (1 + kLawRounding))
    broken.push_back(fmt::format("the speed-up is {}, but the shards that arrived allow only {}", speed_up, most));
}

void check_pay(const Json& summary, Numbers& miners, std::vector<std::string>& broken) {
  if (!summary.contains("ledger")) return;
  const auto sum = [&](std::initializer_list<const char*> names) {
    double total = 0;
    for (const char* name : names) total += summary.at("ledger").at(name).get<double>();
    return total;
  };
  const double sources = sum({"opening", "emitted"});
  const double holdings = sum({"balances", "vesting", "staked", "unbonding", "treasury", "recycled", "burned"});
  if (std::abs(sources - holdings) > 1e-12 * sources)
    broken.push_back(fmt::format("the ledger had {} units, but holds {}", sources, holdings));
  const double rewards = std::accumulate(miners["reward"].begin(), miners["reward"].end(), 0.0);
  if (rewards > sum({"paid"}) * (1 + kLawRounding))
    broken.push_back(fmt::format("miners earned {} units, but only {} were paid", rewards, sum({"paid"})));
}

}  // namespace

std::vector<std::string> broken_laws(const std::filesystem::path& run) {
  const Json summary = Json::parse(read_file(run / "summary.json"));
  Numbers miners = read_numbers(run / "miners.csv");
  std::vector<std::string> broken;
  check_numbers(summary, run, broken);
  check_speed_up(summary, Json::parse(read_file(run / "config.json")), miners, broken);
  check_pay(summary, miners, broken);
  return broken;
}

}  // namespace stakemine::test
