// SPDX-License-Identifier: Apache-2.0
// A config that a program changes in code means the same as the file that it writes.
#include "experiment/config/changed_in_code.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "config/distributions.hpp"
#include "support/few_cases.hpp"
#include "support/scratch_path.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::changed_in_code_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using Config = ExperimentConfig;
using Change = void (*)(Config&);

constexpr const char* kThree = R"({"seed": 1, "rounds": 6, "runtime": {"threads": 1},
  "task": {"type": "synthetic", "shards": 900, "shard_work": "1 Gflop", "shard_size": 1, "result_size": 1},
  "miners": [{"stake": 1}, {"stake": 3}, {"stake": 5}]})";
constexpr const char* kListed = R"({"seed": 1, "rounds": 2, "runtime": {"threads": 1},
  "task": {"type": "learning", "data": {"type": "make_classification", "n_samples": 200}},
  "miners": [{"count": 4, "stake": {"type": "csv", "path": "stakes.csv", "column": "stake"}},
             {"count": 5, "stake": {"type": "csv", "path": "stakes.csv", "column": "stake"}}],
  "validators": [{"count": 2, "stake": {"type": "csv", "path": "stakes.csv", "column": "stake"}}],
  "consensus": "quorum", "network": {"hub": {"servers": "per_miner", "bandwidth": "1 Mbit/s"}},
  "report": {"attack_baselines": false, "split_pairs": 0}})";

constexpr Change kLegalChanges[] = {
    [](Config& c) { c.aggregation.rule = aggregation::Aggregator::family().choose("trimmed_mean"); },
    [](Config& c) { c.aggregation.rule = aggregation::Aggregator::family().choose("krum"); },
    [](Config& c) { c.aggregation.byzantine_share = 0.1; },
    [](Config& c) { c.aggregation.weighting = aggregation::WeightSource::equal; },
    [](Config& c) { c.miners.emplace_back().stake = 9.0; },
    [](Config& c) { c.miners.emplace_back().count = 3; },
    [](Config& c) {
      c.miners.push_back(c.miners[0]);
      c.miners.back().name.clear();
    },
    [](Config& c) { c.miners[0].count = 6; },
    [](Config& c) { c.miners[0].stake.reset(); },
    [](Config& c) { c.miners[0].shuffle = true; },
    [](Config& c) { c.miners[1].shuffle = false; },
    [](Config& c) { c.miners[1].identities = 2; },
    [](Config& c) { c.miners[1].behavior = adversary::Behavior::family().choose("sign_flip"); },
    [](Config& c) { std::swap(c.miners[0], c.miners[1]); },
    [](Config& c) { c.validators.emplace_back(); },
    [](Config& c) { c.validators[0].count = 4; },
    [](Config& c) { c.validators[0].shuffle = false; },
    [](Config& c) { c.protocol.dispatch.emplace().queue = protocol::QueueOrder::guided; },
    [](Config& c) { c.protocol.replication.copies = 2; },
    [](Config& c) { c.incentives.reward = incentive::RewardRule::family().choose("stake"); },
    [](Config& c) { ++c.seed; },
};

class ChangedInCode : public testing::Test {
 protected:
  Config listed(const std::vector<config::Override>& changes = {}) {
    std::string rows = "stake\n";
    for (int stake = 60; stake > 0; --stake) rows += fmt::format("{}\n", stake);
    path_.write("stakes.csv", rows);
    return read_config(path_.write("config.json", kListed), changes);
  }
  static Summary run_three(Change change) {
    Config config = read_config_text(kThree, "three.json");
    change(config);
    return simulate(config).summary;
  }

 private:
  test::ScratchPath path_;
};

TEST_F(ChangedInCode, NamesTheMistakeBeforeItsConsequence) {
  Config config;
  config.task = tasks::Task::family().choose("timing");
  const auto run = [&] { (void)simulate(config); };
  EXPECT_THAT(run, testing::ThrowsMessage<UserError>(HasSubstr("/miners: the groups have no miners")));
  config.miners.emplace_back().count = 4;
  EXPECT_THAT(run, testing::ThrowsMessage<UserError>(testing::StartsWith("/task/parameters")));
}

TEST_F(ChangedInCode, ARunEqualsThatOfItsStoredConfig) {
  const Config bases[] = {listed(), listed({config::Override::parse("/aggregation=trimmed_mean")})};
  for (std::uint64_t trial = 0; trial < test::few_or_all(40U, 300U); ++trial) {
    KeyedRandom random{trial, Purpose::stake};
    Config config = bases[trial % 2];  // NOLINT(misc-const-correctness): the changes take it by reference
    for (std::uint64_t step = 0; step <= trial % 5; ++step)
      kLegalChanges[random.below(std::size(kLegalChanges))](config);
    const RunResult changed = simulate(config);
    EXPECT_THAT(changed.summary.warnings, testing::Not(Contains(HasSubstr("set in code")))) << trial;
    for (const std::string& text : {resolved_text(config), resolved_text(completed(config))}) {
      const RunResult stored = simulate(read_config_text(text, "stored.json"));
      ASSERT_EQ(changed.summary.digest, stored.summary.digest) << trial << text;
      ASSERT_EQ(changed.parameters, stored.parameters) << trial;
    }
  }
}

TEST_F(ChangedInCode, AnAssumedWeightingIsStoredIfMinersGetAStake) {
  Config config = read_config_text(R"({"rounds": 1, "miners": [{"count": 2}, {"count": 2}],
      "task": {"type": "learning", "data": "make_blobs", "placement": "iid"}})",
                                   "holders.json");
  config.miners[0].stake = 9.0;
  EXPECT_EQ(simulate(config).parameters, simulate(read_config_text(resolved_text(config), "stored.json")).parameters);
}

TEST_F(ChangedInCode, NewGroupsGetTheirDefaults) {
  EXPECT_NEAR(run_three([](Config& c) { c.miners.emplace_back().stake = 9.0; }).virtual_time_s, 2700, 1);
  EXPECT_NEAR(run_three([](Config& c) { c.miners.emplace_back().count = 9; }).virtual_time_s, 1500, 1);
}

TEST_F(ChangedInCode, WhatCannotRunIsAUserError) {
  const std::pair<const char*, Change> cases[] = {
      {"/task", [](Config& c) { c.task = {}; }},
      {"/network", [](Config& c) { c.network = {}; }},
      {"/aggregation", [](Config& c) { c.aggregation.rule = {}; }},
      {"/miners/1/behavior", [](Config& c) { c.miners[1].behavior = {}; }},
      {"/protocol/dispatch/chunk", [](Config& c) { c.protocol.dispatch.emplace().chunk = 0; }},
      {"/exchange/type",
       [](Config& c) {
         c = edit_config(c, {config::Override::parse("/exchange=all_reduce")});
         c.protocol.mode = protocol::Mode::asynchronous;
       }},
      {"/protocol/mode",
       [](Config& c) {
         c.protocol.accumulate = true;
         c.protocol.mode = protocol::Mode::asynchronous;
       }},
      {"/faults/churn/0",
       [](Config& c) {
         using Times = network::ExponentialOutages::Options;
         const auto& processes = network::OutageProcess::family();
         c.faults.churn.emplace_back().process = {processes.members().at(processes.index_of("exponential")),
                                                  std::make_shared<const Times>(Times{.up_s = -1, .down_s = 1})};
       }},
      {"/miners", [](Config& c) { c.miners.clear(); }},
      {"/miners/2/stake", [](Config& c) { c.miners[2].stake.emplace(config::Distribution::family().choose("csv")); }},
      {"/incentives/reward",
       [](Config& c) { c.incentives.reward = incentive::RewardRule::family().choose("consensus"); }},
  };
  for (const auto& mistake : cases)
    EXPECT_THAT([&] { run_three(mistake.second); },
                testing::ThrowsMessage<UserError>(HasSubstr(fmt::format("three.json: {}", mistake.first))));
}

TEST_F(ChangedInCode, WhatIsIllegalButRunsGetsAWarning) {
  const Summary summary = run_three([](Config& c) {
    c.miners[1].whitewash = true;
    c.report.split_pairs = 2000;
  });
  EXPECT_EQ(summary.rounds, 6);
  EXPECT_THAT(summary.warnings, Contains(HasSubstr("/miners/1/whitewash: has no effect")));
  EXPECT_THAT(summary.warnings, Contains(HasSubstr("/report/split_pairs: 2000 is not legal")));
}

TEST_F(ChangedInCode, OnlyAChangedConfigIsCheckedAgain) {
  Config config = listed();
  ++config.seed;
  EXPECT_TRUE(is_checked(config));
  config.miners[1].background = 0.5;
  EXPECT_FALSE(is_checked(config));
  EXPECT_TRUE(is_checked(completed(config)));
}

TEST_F(ChangedInCode, ValidatorsChooseTheirRowsWithShuffle) {
  const auto first_stake = [&](std::initializer_list<const char*> texts) {
    std::vector<config::Override> changes;
    for (const char* const text : texts) changes.push_back(config::Override::parse(text));
    return simulate(listed(changes)).validators.at(0).stake;
  };
  EXPECT_LT(first_stake({}), 60);
  EXPECT_EQ(first_stake({"/validators/0/shuffle=false"}), 60);
  EXPECT_EQ(first_stake({"/miners=[{}]"}), 60);
  EXPECT_LT(first_stake({"/miners=[{}]", "/validators/0/shuffle=true"}), 60);
}

}  // namespace
}  // namespace stakemine::experiment::changed_in_code_test
