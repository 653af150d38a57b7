// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/config.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/input/json_writer.hpp"

#include "experiment/config/weight_source.hpp"

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::config_test {
namespace {

using testing::HasSubstr;

ExperimentConfig read(const std::string& miners, const std::string& more = "") {
  return read_config_text(R"({"seed": 1, "rounds": 1, "task": "synthetic", "miners": )" + miners + more + "}",
                          "config");
}

std::string error_of(const std::string& miners, const std::string& more = "") {
  try {
    (void)read(miners, more);
  } catch (const UserError& error) {
    return error.what();
  }
  return "accepted";
}

TEST(ExperimentConfig, MissingCountsAreTheLengthsOfLists) {
  const ExperimentConfig config = read(
      R"([{}, {"stake": {"type": "explicit", "values": [3, 2, 1]}}, {"count": 2, "stake": {"type": "explicit", "values": [3, 2, 1]}}])");
  EXPECT_EQ(config.miners[0].count, 1U);
  EXPECT_EQ(config.miners[1].count, 3U);
  EXPECT_EQ(config.miners[2].count, 2U);
  EXPECT_EQ(config.miners[0].name, "group0");
  EXPECT_EQ(config.miner_count(), 6U);
}

TEST(ExperimentConfig, RefusesListsThatAreTooShort) {
  EXPECT_THAT(error_of(R"([{"count": 4, "stake": {"type": "explicit", "values": [3, 2, 1]}}])"),
              HasSubstr("config:1: /miners/0/stake: lists 3 values for 4 miners"));
  EXPECT_THAT(
      error_of(R"([{"stake": {"type": "explicit", "values": [3, 2]}, "speed": {"type": "explicit", "values": [1]}}])"),
      HasSubstr("/miners/0/speed: lists 1 values for 2 miners"));
  EXPECT_THAT(error_of("[{}]", R"(, "consensus": "quorum",
                                  "validators": [{"count": 3, "stake": {"type": "explicit", "values": [2, 1]}}])"),
              HasSubstr("/validators/0/stake: lists 2 values for 3 validators"));
}

TEST(ExperimentConfig, ASectionMayBeJustAName) {
  const ExperimentConfig config =
      read("[{}]", R"(, "allocation": "webster", "aggregation": "coordinate_median", "network": "star")");
  EXPECT_EQ(config.allocation->rule.name(), "webster");
  EXPECT_EQ(config.allocation->weighting.name(), "stake");
  EXPECT_EQ(config.aggregation.rule.name(), "coordinate_median");
}

TEST(ExperimentConfig, TheResolvedConfigReadsBackToItself) {
  const auto echo = [](const ExperimentConfig& config) {
    std::ostringstream text;
    config::JsonTextWriter writer{text, config::Layout::indented};
    write_config(config, writer);
    return text.str();
  };
  const std::string first = echo(read(
      R"([{"count": 3, "stake": {"type": "pareto", "minimum": 2.5, "alpha": 1.3}, "latency": "3ms", "behavior": {"type": "sign_flip", "scale": 3}}])",
      R"(, "aggregation": {"type": "trimmed_mean", "byzantine_share": "20 %"}, "runtime": {"clock": "wall", "threads": 3, "memory_limit": "4 GB"})"));
  EXPECT_EQ(echo(read_config_text(first, "echo")), first);
  EXPECT_THAT(first, HasSubstr("\"latency\": \"3 ms\""));
  EXPECT_THAT(first, HasSubstr("\"emission_per_epoch\": 1000000000"));
}

TEST(ExperimentConfig, RefusesContradictions) {
  EXPECT_THAT(error_of("[{}]", R"(, "aggregation": {"type": "mean", "byzantine_share": 0.1, "byzantine_weight": 2})"),
              HasSubstr("byzantine"));
  EXPECT_THAT(error_of("[{}]", R"(, "rounds": 3)"), HasSubstr("the key \"rounds\" occurs twice"));
  EXPECT_THAT(error_of("[{}]", R"(, "seeds": 3)"), HasSubstr("did you mean \"seed\"?"));
}

TEST(ExperimentConfig, RobustRulesAssumeHostileWeightUnlessToldOtherwise) {
  const auto share = [](const std::string& aggregation, std::uint64_t miners = 100) {
    return read(R"([{"count": )" + std::to_string(miners) + "}]", R"(, "aggregation": )" + aggregation)
        .aggregation.hostile()
        .share;
  };
  for (const char* rule : {"trimmed_mean", "closest_to_median", "krum", "multi_krum", "minimum_diameter", "bulyan"})
    EXPECT_EQ(share('"' + std::string{rule} + '"'), 0.2) << rule;
  for (const char* rule : {"mean", "coordinate_median", "geometric_median"})
    EXPECT_EQ(share('"' + std::string{rule} + '"'), 0) << rule << " does not need it";
  EXPECT_EQ(share(R"({"pre": ["nearest_neighbor_mixing"]})"), 0.2);
  EXPECT_EQ(share(R"({"pre": ["bucketing"]})"), 0);
  EXPECT_EQ(share(R"({"type": "trimmed_mean", "fraction": 0.1})"), 0);
  EXPECT_EQ(share(R"({"type": "krum", "byzantine_share": 0})"), 0);
  EXPECT_EQ(share(R"({"type": "krum", "byzantine_weight": 3})"), 0);
  EXPECT_EQ(share(R"("bulyan")", 7), 1.0 / 7) << "7 = 4 · 1 + 3 updates tolerate one attacker";
  EXPECT_LT(share(R"("minimum_diameter")", 1000), 0.02) << "the search would take too long";
  const ExperimentConfig krum = read("[{}]", R"(, "aggregation": "krum")");
  EXPECT_THAT(resolved_text(krum), testing::Not(HasSubstr("byzantine_share"))) << "it follows the rule";
  EXPECT_EQ(edit_config(krum, {{{"aggregation", "byzantine_weight"}, 1}}).aggregation.hostile().amount, 1)
      << "an assumption does not contradict a later edit";
}

TEST(ExperimentConfig, MinersThatHoldTheDataCountByStakeOnlyIfTheConfigGivesThemStakes) {
  const auto weighting = [](const std::string& placement, const std::string& stake) {
    return weight_source_of(read_config_text(R"({"seed": 1, "rounds": 1, "miners": [{"count": 3}, {)" + stake + R"(}],
        "task": {"type": "learning", "data": "make_blobs", "model": "softmax_regression", "placement": )" +
                                placement + "}}",
                            "config"));
  };
  using aggregation::WeightSource;
  EXPECT_EQ(weighting(R"("iid")", ""), WeightSource::samples);
  EXPECT_EQ(weighting(R"("iid")", R"("stake": 1)"), WeightSource::stake);
  EXPECT_EQ(weighting(R"("coordinator")", R"("stake": 1)"), WeightSource::samples);
}

}  // namespace
}  // namespace stakemine::experiment::config_test
