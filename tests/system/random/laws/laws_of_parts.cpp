// SPDX-License-Identifier: Apache-2.0
// Both laws take the rules of a random config, and apply them to skewed stakes and one full gradient, without
// verification, faults or compression.
#include "system/random/laws/laws.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <string>

#include <fmt/format.h>

namespace stakemine::test {
namespace {

template <std::size_t Size>
const char* in_turn(const char* const (&choices)[Size], std::uint64_t number) {
  return choices[number % Size];
}

bool has_any(const Json& section, std::initializer_list<const char*> texts) {
  return std::ranges::any_of(texts, [&](const char* text) { return section.dump().find(text) != std::string::npos; });
}

Json listed_stakes(std::initializer_list<int> stakes) {
  return {{"type", "explicit"}, {"values", stakes}};
}

// It has 600 training rows, and honest miners with 76 tokens.
Json skewed_network(const LawCase& law_case) {
  Json config = Json::parse(R"({"rounds": 4, "task": {"type": "learning", "training": "distributed_gradient",
      "data": {"type": "make_blobs", "n_samples": 750, "n_features": 2, "centers": 3, "cluster_std": 4,
               "test_share": 0.2, "standardize": true}}})");
  config["seed"] = law_case.base.resolved.at("seed");
  config["miners"].push_back({{"name", "skewed"}, {"stake", listed_stakes({29, 17, 11, 7, 5, 3, 2, 1, 1})}});
  return config;
}

void pay_by_yuma(Json& config) {
  config["validators"] = Json::array({{{"stake", listed_stakes({5, 3, 3})}}});
  config["consensus"] = "yuma";
  config["incentives"]["reward"] = "consensus";
}

// Most random configs have the mean, so the robust rules take turns in its place.
Json robust_rule(const LawCase& law_case) {
  Json rule = law_case.base.resolved.at("aggregation");
  if (rule.at("type") != "mean") return rule;
  return {{"type", in_turn({"multi_krum", "trimmed_mean", "mean", "coordinate_median", "krum"}, law_case.number)}};
}

void expect_near(const std::string& what, double expected, double found, double rounding = 1e-9) {
  constexpr double kRelative = 1e-6;
  if (std::isnan(found) != std::isnan(expected) ||
      std::abs(found - expected) > rounding + kRelative * std::abs(expected))
    throw LawIsBroken{fmt::format("{} is {}, not {}", what, found, expected)};
}

void expect_near_column(const Columns& expected, const Columns& found, const std::string& name,
                        double rounding = 1e-9) {
  if (expected.contains(name) != found.contains(name)) throw LawIsBroken{"only one run has the column " + name};
  for (std::size_t row = 0; expected.contains(name) && row < expected.at(name).size(); ++row)
    expect_near(fmt::format("{} in row {}", name, row), std::strtod(expected.at(name)[row].c_str(), nullptr),
                std::strtod(found.at(name).at(row).c_str(), nullptr), rounding);
}

void expect_same_training(const LawRun& expected, const LawRun& found) {
  for (const char* column : {"attacker_weight_share", "rejected", "attack_rejected", "honest_rejected", "train_loss"})
    expect_near_column(expected.rounds, found.rounds, column);
  const Json numbers = expected.model.flatten(), found_numbers = found.model.flatten();
  for (const auto& [pointer, value] : numbers.items())
    if (value.is_number_float()) expect_near(pointer, value.get<double>(), found_numbers.at(pointer).get<double>());
}

constexpr double kRoundedPay = 20;  // Each miner's pay is rounded to a unit in each epoch.

}  // namespace

// Exceptions: measured speeds include the times of messages, and then decide the work. A miner that skips or poisons a
// share of each assignment does that to other rows.
void chunks_change_only_times(const LawCase& law_case) {
  const Json& base = law_case.base.resolved;
  const std::uint64_t number = law_case.number;
  Json config = skewed_network(law_case);
  config["task"]["placement"] = {{"type", "coordinator"}, {"shards", 137}};  // with four or five rows
  const char* const attack =
      in_turn({"small_deviation", "mimic", "copier", "sign_flip", "label_flip", "infinite", "inner_product"}, number);
  config["miners"].push_back({{"name", "attackers"}, {"stake", listed_stakes({9, 4})}, {"behavior", attack}});
  for (const Json& group : base.at("miners"))
    if (!has_any(group.at("behavior"), {"lazy", "backdoor"}))
      config["miners"].push_back({{"name", group.at("name")}, {"stake", 6}, {"behavior", group.at("behavior")}});
  for (const char* section : {"rounds", "allocation", "incentives", "validators", "consensus"})
    if (base.contains(section) && !has_any(base.at(section), {"measured"})) config[section] = base.at(section);
  if (!config.contains("consensus") && number % 2 == 0) {
    config["incentives"].erase("rounds_per_epoch");
    pay_by_yuma(config);
  }
  config["aggregation"] = robust_rule(law_case);
  config["aggregation"]["weighting"] = in_turn({"samples", "stake", "equal"}, number);
  const LawRun whole = law_case.runner.run("in-one-piece", config);
  config["protocol"]["dispatch"] = {{"chunk", 1 + number % 4}, {"steal", false}};
  const LawRun chunks = law_case.runner.run("in-chunks", config);
  expect_same_training(whole, chunks);
  for (const char* column : {"shards", "stake_at_end"}) expect_near_column(whole.miners, chunks.miners, column, 1e-6);
  expect_near_column(whole.miners, chunks.miners, "reward", kRoundedPay);
}

// All stakes add up to the number of shards, so that no quota is rounded. Honest identities send different updates,
// whose mean is that of their owner. Those of an attacker send equal ones, which robust rules must count as one.
void splitting_a_stake_changes_nothing(const LawCase& law_case) {
  const std::uint64_t number = law_case.number;
  const auto compare = [&](Json config, const char* behavior) {
    config["miners"].push_back({{"name", "owner"}, {"stake", 24}, {"behavior", behavior}});
    const LawRun single = law_case.runner.run("one-identity", config);
    config["miners"].back()["identities"] = 2 + number % 3;
    const LawRun several = law_case.runner.run("identities", config);
    expect_same_training(single, several);
    expect_near("the owner's pay", single.sum_of("owner", "reward"), several.sum_of("owner", "reward"), kRoundedPay);
  };
  Json working = skewed_network(law_case), attacked = working;
  working["task"]["placement"] = {{"type", "coordinator"}, {"shards", 100}};
  working["allocation"] = law_case.base.resolved.value("/allocation/type"_json_pointer, "systematic");
  working["aggregation"]["weighting"] = in_turn({"samples", "stake"}, number / 4);
  working["incentives"]["reward"] = in_turn({"work", "stake", "weight"}, number / 2);
  if (number % 2 == 0) pay_by_yuma(working);
  if (number % 4 < 2) working["protocol"]["dispatch"] = {{"chunk", 5}, {"steal", false}};
  compare(working, "honest");

  attacked["task"]["placement"] = "iid";
  attacked["incentives"]["reward"] = "stake";
  attacked["aggregation"] = robust_rule(law_case);
  attacked["aggregation"]["weighting"] = "stake";
  // These rules count identities by their definition.
  if (has_any(attacked["aggregation"], {"bulyan", "blanchard", "sybil_similarity", "bucketing", "best_rated"})) return;
  compare(attacked, in_turn({"inner_product", "small_deviation"}, number));
}

}  // namespace stakemine::test
