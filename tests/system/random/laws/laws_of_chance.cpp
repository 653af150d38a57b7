// SPDX-License-Identifier: Apache-2.0
// Studies let one seed or one round stand for all if study/runs/random_draws.hpp says so. These laws test that claim.
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"

#include "study/runs/random_draws.hpp"
#include "system/random/laws/laws.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <string>

#include <fmt/format.h>

namespace stakemine::test {
namespace {

using ConfigClaim = std::function<bool(const experiment::ExperimentConfig&)>;

// Each merge patch removes some sources of chance.
constexpr std::array kCalmingPatches{
    R"({"protocol": {"verification": null, "reputation": null, "quorum": null, "over_provisioning": null}})",
    R"({"protocol": null})",
    R"({"faults": null})",
    R"({"incentives": null})",
    R"({"network": null})",
    R"({"network": {"tcp": false}})",
    R"({"exchange": null})",
    R"({"allocation": null})",
};

// Some of the tasks have a whole number of shards for each of three equal miners, and some do not.
Json timed_task(std::uint64_t number) {
  constexpr std::array<std::uint64_t, 4> kShards{5, 12, 23, 90};
  const std::uint64_t shards = kShards.at(number / 3 % kShards.size());
  if (number % 3 == 0) return {{"type", "timing"}, {"parameters", 1000}, {"step_time", 100}, {"shards", shards}};
  if (number % 12 == 1) return {{"type", "timing"}, {"parameters", 1000}, {"step_time", 1}};
  return {{"type", "synthetic"}, {"shards", shards}, {"shard_time", 1}, {"result_size", "1 MB"}};
}

// The groups keep their names and counts. They are either all equal, or unequal in stake and speed.
Json steady_miners(const Json& groups, std::uint64_t number) {
  Json steady = Json::array();
  for (const Json& group : groups) {
    const double weight = number % 5 < 2 ? 1 : std::pow(3.0, static_cast<double>(steady.size()));
    steady.push_back(
        {{"name", group.at("name")}, {"count", group.value("count", 3)}, {"stake", weight}, {"speed", 1e9 / weight}});
  }
  return steady;
}

bool is_legal_with(const Json& config, const ConfigClaim& claim) try {
  return claim(experiment::read_config_text(config.dump(), "calm"));
} catch (const UserError&) {
  return false;
}

// Few random configs have no draws, so this removes their features one by one, until the claim is made.
Json calm_config(const LawCase& law_case, const ConfigClaim& claim) {
  const Json& base = law_case.base.resolved;
  Json config{{"rounds", 3}, {"task", timed_task(law_case.number)}};
  config["miners"] = steady_miners(base.at("miners"), law_case.number);
  for (const char* section : {"protocol", "faults", "incentives", "network", "exchange", "allocation"})
    if (base.contains(section)) config[section] = base.at(section);
  const Json first = config;
  for (const char* rounding : {"{}", R"({"allocation": {"type": "dhondt"}})"}) {
    config = first;
    for (std::size_t step = 0; step <= kCalmingPatches.size() + 1; ++step) {
      config.merge_patch(Json::parse(rounding));
      if (is_legal_with(config, claim)) return config;
      config.merge_patch(Json::parse(kCalmingPatches.at((law_case.number + step) % kCalmingPatches.size())));
    }
  }
  throw LawDoesNotApply{};
}

void expect_one_time(const std::string& expected_s, const std::string& found_s, const std::string& where) {
  constexpr double kRoundingS = 1e-8;
  if (std::abs(std::stod(found_s) - std::stod(expected_s)) > kRoundingS + 1e-9 * std::stod(expected_s))
    throw LawIsBroken{fmt::format("{} takes {} s, not {} s", where, found_s, expected_s)};
}

}  // namespace

void exact_config_has_one_time(const LawCase& law_case) {
  constexpr int kSeeds = 12;
  Json config = calm_config(law_case, std::not_fn(study::has_random_draws));
  std::string first_s;
  for (int seed = 1; seed <= kSeeds; ++seed) {
    config["seed"] = seed;
    const std::string time_s = law_case.runner.run("exact", config).rounds.at("virtual_time_s").back();
    if (seed == 1) first_s = time_s;
    expect_one_time(first_s, time_s, fmt::format("seed {}", seed));
  }
}

void alike_rounds_have_one_time(const LawCase& law_case) {
  constexpr int kRounds = 12;
  Json config = calm_config(law_case, study::has_alike_rounds);
  config["rounds"] = kRounds;
  const std::vector<std::string> times_s = law_case.runner.run("alike", config).rounds.at("duration_s");
  for (std::size_t round = 1; round < times_s.size(); ++round)
    expect_one_time(times_s.front(), times_s[round], fmt::format("round {}", round + 1));
}

}  // namespace stakemine::test
