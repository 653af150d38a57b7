// SPDX-License-Identifier: Apache-2.0
/// The shipped networks whose validators rate miners, and the calculations of their rules.
#include "support/program.hpp"

#include <cmath>
#include <map>
#include <numeric>
#include <span>
#include <sstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::rated_networks_test {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using Words = std::vector<std::string>;
using Columns = std::map<std::string, std::vector<double>>;

// Texts count as 0.
Columns columns_of(const std::filesystem::path& file) {
  std::istringstream text{read_file(file)};
  Words names;
  Columns columns;
  for (std::string line; std::getline(text, line);) {
    std::istringstream cells{line};
    const bool is_head = names.empty();
    std::size_t column = 0;
    for (std::string cell; std::getline(cells, cell, ','); ++column) {
      if (is_head) {
        names.push_back(cell);
      } else {
        columns[names.at(column)].push_back(std::strtod(cell.c_str(), nullptr));
      }
    }
  }
  return columns;
}

double sum(std::span<const double> numbers) {
  return std::accumulate(numbers.begin(), numbers.end(), 0.0);
}

std::string output_of(const Words& arguments, const std::string& input = "") {
  const Outcome outcome = run_program(arguments, input);
  EXPECT_EQ(outcome.status, 0) << outcome.err;
  return outcome.out;
}

// Yuma's incentives, before they are divided by their sum: each weight is cut to the largest one that half of the stake
// supports.
std::vector<double> plain_incentives(const std::vector<double>& stakes, Columns record, std::size_t miners) {
  std::vector<std::vector<double>> weights(stakes.size(), std::vector<double>(miners));
  for (std::size_t row = 0; row < record["weight"].size(); ++row)
    weights[static_cast<std::size_t>(record["validator"][row])][static_cast<std::size_t>(record["miner"][row])] =
        record["weight"][row];
  for (std::vector<double>& of_validator : weights) {
    const double total = sum(of_validator);
    for (double& weight : of_validator) weight /= total;
  }
  std::vector<double> incentives(miners);
  for (std::size_t miner = 0; miner < miners; ++miner) {
    double limit = 0;
    for (const std::vector<double>& candidate : weights) {
      double support = 0;
      for (std::size_t i = 0; i < stakes.size(); ++i) support += weights[i][miner] >= candidate[miner] ? stakes[i] : 0;
      if (2 * support >= sum(stakes)) limit = std::max(limit, candidate[miner]);
    }
    for (std::size_t i = 0; i < stakes.size(); ++i) incentives[miner] += stakes[i] * std::min(limit, weights[i][miner]);
  }
  return incentives;
}

TEST(RatedNetworks, BittensorPaysByItsWeightsAndSaysWhatItLeavesOut) {
  const ScratchFolder folder;
  EXPECT_THAT(output_of({"run", "networks/bittensor", "--verbose", "--out", folder / "run"}),
              HasSubstr("deregistration"));
  const std::filesystem::path data = STAKEMINE_SOURCE_DIR "/configs/data";
  const std::vector<double> stakes = columns_of(data / "subnet-validators.csv")["stake"];
  const std::vector<double> expected = plain_incentives(stakes, columns_of(data / "subnet-weights.csv"), 256);
  const std::vector<double> pay = columns_of(folder / "run/miners.csv")["reward"];
  ASSERT_EQ(pay.size(), expected.size());
  for (std::size_t miner = 0; miner < pay.size(); ++miner)
    EXPECT_NEAR(pay[miner] / sum(pay), expected[miner] / sum(expected), 1e-7) << miner;
  Columns validators = columns_of(folder / "run/validators.csv");
  EXPECT_EQ(validators["stake"], stakes);
  EXPECT_EQ(sum(validators["reward"]) + sum(pay), 20e9);
}

TEST(RatedNetworks, TemplarLearnsAndPaysItsHonestPeers) {
  for (const std::string seed : {"1", "2"}) {
    const ScratchFolder folder;
    output_of({"run", "networks/templar", "--out", folder / "run", "--set", "/seed=" + seed, "--set",
               "/report/attack_baselines=false"});
    const json summary = json::parse(read_file(folder / "run/summary.json"));
    EXPECT_GE(summary.at("test_accuracy"), 0.86);
    Columns miners = columns_of(folder / "run/miners.csv");
    ASSERT_EQ(miners["selected"].size(), 49U);
    EXPECT_THAT(std::span{miners["selected"]}.subspan(40, 3), testing::Each(testing::Le(10)));
    const double pay = sum(miners["reward"]);
    EXPECT_GE(sum(std::span{miners["reward"]}.first(40)), 0.9 * pay);
    EXPECT_NEAR(summary.at("ledger").at("burned").get<double>(), pay, 60);
  }
}

TEST(RatedNetworks, TemplarsTableNamesTheStepsBeforeItsMean) {
  const ScratchFolder folder;
  EXPECT_THAT(output_of({"run", "networks/templar", "--out", folder / "run", "--set", "/rounds=10"}),
              testing::ContainsRegex("mean after best_rated[^\n]*this run"));
}

TEST(RatedNetworks, ScaleFitsTheRecordToEachSize) {
  const ScratchFolder folder;
  output_of({"scale", "networks/bittensor", "--nodes", "10,300", "--set", "/rounds=2", "--out", folder / "scale"});
  EXPECT_THAT(columns_of(folder / "scale/summary.csv")["nodes"], testing::IsSupersetOf({10, 300}));
}

// Two new players with tau = 0: c² = 2 (σ² + beta²), Ω = ±1/2 and Δ = 1/4.
TEST(CalcRating, PlaysMatchesAndRefusesUnknownMiners) {
  const json response = json::parse(output_of({"calc", "rating"}, R"({"behavior": {"type": "ranking", "tau": 0},
      "miners": 3, "epochs": [{"miners": [2, 0], "gains": [-0.5, null]}]})"));
  const double sigma = 25.0 / 3, c = std::sqrt(2.5) * sigma, step = sigma * sigma / c / 2;
  const double after = sigma * std::sqrt(1 - std::pow(sigma / c, 3) / 4);
  const auto are = [](const std::vector<double>& numbers) {
    return testing::Pointwise(testing::DoubleNear(1e-12), numbers);
  };
  EXPECT_THAT(response.at("mu").get<std::vector<double>>(), are({25 - step, 25, 25 + step}));
  EXPECT_THAT(response.at("sigma").get<std::vector<double>>(), are({after, sigma, after}));
  EXPECT_THAT(response.at("ratings").get<std::vector<double>>(), are({0, 0, 25 + step - 3 * after}));
  const Outcome unknown =
      run_program({"calc", "rating"}, R"({"miners": 1, "epochs": [{"miners": [1], "gains": [0]}]})");
  EXPECT_EQ(unknown.status, 2);
  EXPECT_THAT(unknown.err, HasSubstr("/epochs/0/miners"));
}

// A share of 0.3 of the four kept rows trims one row and a fifth on each side; of all seven it would trim too much.
TEST(CalcAggregate, AppliesTheHostileShareToTheBestRatedRows) {
  const json response = json::parse(output_of({"calc", "aggregate"}, R"({"aggregation": {"type": "trimmed_mean",
      "byzantine_share": 0.3, "pre": [{"type": "best_rated", "count": 4}]},
      "updates": [[90], [1], [2], [80], [4], [70], [50]], "ratings": [0, 2, 5, 1, 2, 0, 3]})"));
  EXPECT_NEAR(response.at("result").at(0).get<double>(), 3, 1e-12);
}

}  // namespace
}  // namespace stakemine::test::rated_networks_test
