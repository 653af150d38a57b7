// SPDX-License-Identifier: Apache-2.0
// Variants differ from the original run only because of their edits.
#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "experiment/run/variants.hpp"
#include "input/json/json.hpp"
#include "support/scratch_path.hpp"

#include <filesystem>
#include <map>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::variants_test {
namespace {

using config::Override;
using testing::HasSubstr;

constexpr const char* kConfig = R"({"seed": 3, "rounds": 4,
  "task": {"type": "learning", "data": {"type": "csv", "path": "rows.csv", "label": "class"},
           "placement": {"type": "iid", "holders": "who_need_data"}},
  "miners": [{"name": "a", "count": 3, "stake": {"type": "pareto", "minimum": 1, "alpha": 2}},
             {"name": "b", "stake": {"type": "explicit", "values": [5, 3, 9, 2, 4]},
              "speed": {"type": "uniform", "minimum": "1 Gflop/s", "maximum": "9 Gflop/s"},
              "latency": {"type": "uniform", "minimum": "1 ms", "maximum": "9 ms"}},
             {"name": "c", "count": 2, "stake": {"type": "pareto", "minimum": 1, "alpha": 2}}],
  "incentives": {"reward": "work", "delegation": [{"to": "b", "commission": 0.1, "delegators": [
    {"name": "lenders", "count": 2, "stake": {"type": "uniform", "minimum": 1, "maximum": 5}}]}]},
  "report": {"attack_baselines": false}, "runtime": {"threads": 1}})";

class Variants : public testing::Test {
 protected:
  Variants() {
    std::string rows = "x,y,class\n";
    for (int row = 0; row < 90; ++row)
      rows += fmt::format("{},{},{}\n", row * 7 % 31, row * 5 % 17, row * 7 % 31 > 15 ? "up" : "down");
    path_.write("rows.csv", rows);
    config_ = read_config(path_.write("config.json", kConfig));
  }

  RunResult run(const Variant& variant) const {
    RunResult only;
    run_variants(config_, {&variant, 1}, {&config_.seed, 1}, {},
                 [&](std::size_t, std::uint64_t, RunResult&& result) { only = std::move(result); });
    return only;
  }
  std::string refusal(const Variant& variant) const {
    try {
      (void)vary_config(config_, variant);
    } catch (const UserError& error) {
      return error.what();
    }
    return "accepted";
  }

  test::ScratchPath path_;
  ExperimentConfig config_;
};

std::string text_of(const ExperimentConfig& config) {
  config::ValueBuilder document;
  write_config(config, document);
  return config::to_json(document.take());
}

TEST_F(Variants, WithoutEditsIsTheRunItselfUnderEverySeed) {
  const std::vector<Variant> variants{{.name = "same"}, {.name = "longer", .edits = {{{"rounds"}, 5}}}};
  const std::vector<std::uint64_t> seeds{3, 8, 4};
  std::map<std::pair<std::size_t, std::uint64_t>, std::string> digests;
  run_variants(config_, variants, seeds, {}, [&](std::size_t variant, std::uint64_t seed, RunResult&& result) {
    digests[{variant, seed}] = result.summary.digest;
  });
  ASSERT_EQ(digests.size(), 6U);
  for (const std::uint64_t seed : seeds) {
    config_.seed = seed;
    config_.rounds = 4;
    EXPECT_EQ((digests[{0, seed}]), simulate(config_).summary.digest);
    config_.rounds = 5;
    EXPECT_EQ((digests[{1, seed}]), simulate(config_).summary.digest);
  }
}

TEST_F(Variants, AnEditedMemberKeepsItsPlaceAndItsDraws) {
  const RunResult own = run({.name = "own"});
  // Edits two members of the second group: miners 4 and 6. They would have no rows if the data were placed again.
  const RunResult other =
      run({.name = "flip",
           .members = {
               {.group = "b", .members = {1, 3}, .edits = {{{"behavior"}, "sign_flip"}, {{"speed"}, "2 Gflop/s"}}}}});
  ASSERT_EQ(other.miners.size(), 10U);
  EXPECT_EQ(other.miners.stake, own.miners.stake);
  EXPECT_EQ(other.miners.delegated, own.miners.delegated);
  EXPECT_EQ(other.miners.latency_s, own.miners.latency_s);
  EXPECT_EQ(other.miners.bandwidth_bps, own.miners.bandwidth_bps);
  EXPECT_EQ(other.miners.shards, own.miners.shards);
  for (std::size_t miner = 0; miner < 10; ++miner) {
    const bool is_edited = miner == 4 || miner == 6;
    const std::uint32_t group = other.miners.group[miner];
    EXPECT_EQ(other.miners.group_names[group], own.miners.group_names[own.miners.group[miner]]);
    EXPECT_EQ(other.miners.behavior_names[group], is_edited ? "sign_flip" : "honest");
    EXPECT_EQ(other.miners.speed_flops[miner], is_edited ? 2e9 : own.miners.speed_flops[miner]);
  }
  EXPECT_NE(other.summary.train_loss, own.summary.train_loss);
}

TEST_F(Variants, ReadTheirDataFileOnce) {
  const std::vector<Variant> variants{{.name = "same"},
                                      {.name = "idle", .members = {{"a", {0}, {{{"behavior"}, "free_rider"}}}}}};
  const std::vector<std::uint64_t> seeds{11, 12, 13};
  std::size_t runs = 0;
  run_variants(config_, variants, seeds, {}, [&](std::size_t, std::uint64_t, RunResult&& result) {
    std::filesystem::remove(path_.file("rows.csv"));
    EXPECT_EQ(result.summary.rounds, 4U);
    ++runs;
  });
  EXPECT_EQ(runs, 6U);
}

TEST_F(Variants, StopWhenTheyAreAskedTo) {
  const std::vector<Variant> variants{{.name = "one"}, {.name = "two"}};
  const std::vector<std::uint64_t> seeds{1, 2, 3};
  std::stop_source stop;
  std::size_t runs = 0;
  EXPECT_THROW(run_variants(config_, variants, seeds, {.stop = stop.get_token()},
                            [&](std::size_t, std::uint64_t, RunResult&&) {
                              if (++runs == 3) stop.request_stop();
                            }),
               Interrupted);
  EXPECT_EQ(runs, 3U);
}

// Reading only the edited sections again gives the same config as reading the whole document.
TEST_F(Variants, AreEditedAsByTheCommandLine) {
  for (const std::vector<std::string>& texts : std::vector<std::vector<std::string>>{
           {"/rounds=9"},
           {"/miners/2/count=4", "/aggregation=krum", "/miners/0/behavior=free_rider", "/miners/2/stake=7"},
           {"/miners/1/stake/values=[1,2]", "/miners/1/count=2"},
           {"/task/placement=coordinator", "/allocation=dhondt"},
           {"/incentives=null", "/network/hub/bandwidth=1 Gbit/s"},
           {"/miners=[{\"count\": 2}, {\"stake\": 5}]", "/incentives/delegation=null", "/miners/0/speed=2 Gflop/s"}}) {
    std::vector<Override> edits;
    for (const std::string& text : texts) edits.push_back(Override::parse(text));
    EXPECT_EQ(text_of(vary_config(config_, {.name = "x", .edits = edits})),
              text_of(read_config(path_.file("config.json"), edits)))
        << texts.front();
  }
}

// The first edit reads the task again, with the absolute path of its file. The second one does not read it.
TEST_F(Variants, KeepTheFilesOfTheirConfig) {
  for (const Override& edit : {Override{{"task", "placement"}, "coordinator"}, Override{{"rounds"}, 5}}) {
    const ExperimentConfig varied = vary_config(config_, {.name = "x", .edits = {edit}});
    ASSERT_EQ(varied.files.size(), 1U);
    EXPECT_EQ(varied.files.front().file.written, "rows.csv");
  }
}

TEST_F(Variants, NameThePlaceOfAMistake) {
  EXPECT_THAT(refusal({.name = "x", .edits = {{{"miners", "1", "speed"}, "2 Gbit/s"}}}),
              HasSubstr("config.json: /miners/1/speed: \"2 Gbit/s\" is not legal"));
  EXPECT_THAT(refusal({.name = "x", .edits = {{{"miners", "3", "speed"}, 1}}}),
              HasSubstr("/miners/3: no such element"));
  EXPECT_THAT(refusal({.name = "x", .edits = {{{"round"}, 1}}}), HasSubstr("/round: unknown key; did you mean"));
  const auto edit_member = [&](const std::string& group, const Override& edit) {
    return refusal({.name = "x", .members = {{group, {0}, {edit}}}});
  };
  EXPECT_THAT(edit_member("c", {{"behavior"}, "freeloader"}), HasSubstr("/miners/2/behavior: "));
  EXPECT_THAT(edit_member("c", {{"count"}, 7}),
              HasSubstr("/miners/2: edits of single members cannot change the name or count"));
  EXPECT_THAT(edit_member("d", {{"speed"}, 7}), HasSubstr("unknown group \"d\"; expected the name of a group"));
}

}  // namespace
}  // namespace stakemine::experiment::variants_test
