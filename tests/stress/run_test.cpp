// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stress/stress.hpp"

#include "stress/checked_history.hpp"
#include "stress/delivery_record.hpp"
#include "stress/random_faults.hpp"

#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::stress::run_test {
namespace {

const std::string kConfigs = std::string{STAKEMINE_SOURCE_DIR} + "/configs/";

std::string broken_text(const StressCell& cell) {
  std::string text;
  for (const Outcome& outcome : cell.outcomes)
    for (const std::string& example : outcome.examples)
      text += std::string{invariant_name(outcome.invariant)} + ": " + example + "\n";
  return text;
}

std::uint64_t checks_of(const StressCell& cell, Invariant invariant) {
  return cell.outcomes.at(static_cast<std::size_t>(invariant)).checks;
}

TEST(CpuShare, IsLowOnlyIfMuchTimeIsMissing) {
  const auto share = [](double cpu_s, double missing_s) {
    StressCell cell;
    cell.elapsed_s = cell.messages_a_second = 10;
    cell.cpu_s = cpu_s;
    cell.missing_cpu_s = missing_s;
    return cell.low_cpu_share();
  };
  EXPECT_EQ(share(5, 15), 0.25);
  EXPECT_EQ(share(17, 3), std::nullopt);
  EXPECT_EQ(share(0.1, 0.2), std::nullopt);
}

class ShippedStress : public testing::TestWithParam<std::filesystem::path> {};

TEST_P(ShippedStress, ViolatesNothingOnMoreThreadsThanCores) {
  const StressConfig config = read_stress_config(
      GetParam(), {{{"duration"}, 0.15}, {{"actors"}, std::uint64_t{100}}, {{"runtime", "threads"}, std::uint64_t{8}}});
  const StressCell cell = run_load(config, {});
  EXPECT_TRUE(cell.clean()) << broken_text(cell);
  EXPECT_FALSE(cell.interrupted);
  EXPECT_GT(cell.messages, 0U);
  EXPECT_EQ(cell.threads, 8U);
  for (std::size_t i = 0; i < kQuantiles.size(); ++i) EXPECT_GE(cell.corrected_s.at(i), cell.latency_s.at(i));
  EXPECT_GT(checks_of(cell, Invariant::one_at_a_time), 0U);
  // A slow machine may stop the round before the mailboxes can be checked.
  EXPECT_TRUE(checks_of(cell, Invariant::bounds_held) > 0 || cell.is_out_of_time);
  EXPECT_EQ(checks_of(cell, Invariant::equals_virtual) > 0,
            config.runtime.mailbox.when_full == experiment::WhenFull::block);
}

TEST_P(ShippedStress, PlaysARoundEvenIfItsTimeIsOverAtTheStart) {
  StressConfig config = read_stress_config(GetParam(), {{{"actors"}, std::uint64_t{10}}});
  config.duration_s = 1e-9;
  const StressCell cell = run_load(config, {});
  EXPECT_TRUE(cell.clean()) << broken_text(cell);
  EXPECT_GT(cell.messages, 0U);
}

TEST_P(ShippedStress, ViolatesNothingUnderChaos) {
  const StressConfig config = read_stress_config(
      GetParam(), {{{"duration"}, 0.15}, {{"actors"}, std::uint64_t{60}}, {{"runtime", "threads"}, std::uint64_t{4}}});
  StressOptions options;
  options.chaos = engine::ChaosOptions{.seed = 5, .yield = 0.2, .sleep = 0.02, .pause = 0.001, .death = 0.05};
  const StressCell cell = run_load(config, options);
  EXPECT_TRUE(cell.clean()) << broken_text(cell);
  EXPECT_GT(cell.messages, 0U);
}

std::vector<std::filesystem::path> shipped() {
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(kConfigs + "stress"))
    if (entry.path().extension() == ".json") files.push_back(entry.path());
  std::ranges::sort(files);
  return files;
}

INSTANTIATE_TEST_SUITE_P(Configs, ShippedStress, testing::ValuesIn(shipped()), [](const auto& instance) {
  std::string name = instance.param.stem().string();
  std::ranges::replace(name, '-', '_');
  return name;
});

TEST(LoadStress, TellsAnInterruptionFromTheEndOfItsTime) {
  std::stop_source stop;
  stop.request_stop();
  StressOptions options;
  options.stop = stop.get_token();
  const StressCell cell = run_load(read_stress_config(kConfigs + "stress/burst.json"), options);
  EXPECT_TRUE(cell.interrupted);
  EXPECT_FALSE(cell.is_out_of_time);
}

// The first round would take 17 hours.
TEST(LoadStress, CutsARoundThatOutlastsTheDuration) {
  const StressCell cell =
      run_load(read_stress_config(kConfigs + "stress/slow-consumer.json",
                                  {{{"duration"}, 0.01}, {{"load", "work"}, 0.1}, {{"load", "size"}, 3000}}),
               {});
  EXPECT_TRUE(cell.clean()) << broken_text(cell);
  EXPECT_TRUE(cell.is_out_of_time);
  EXPECT_FALSE(cell.interrupted);
  EXPECT_GT(checks_of(cell, Invariant::equals_virtual), 0U);
}

StressCell with_small_mailboxes(const std::string& name, std::uint64_t actors, std::uint64_t threads,
                                const StressOptions& options = {}) {
  StressConfig config = read_stress_config(kConfigs + "stress/" + name + ".json",
                                           {{{"actors"}, actors},
                                            {{"runtime", "threads"}, threads},
                                            {{"runtime", "mailbox", "capacity"}, std::uint64_t{64}},
                                            {{"runtime", "mailbox", "when_full"}, "block"}});
  config.duration_s.reset();
  config.messages = 30'000;
  return run_load(config, options);
}

// Each sender's handler sends 64 messages. A mailbox serves 4 of 100 actors, and 32 of 1,000.
TEST(SmallMailboxes, KeepTheirBoundForAnyNumberOfSenders) {
  for (const auto& [actors, range] : {std::pair{100U, 4U}, std::pair{1000U, 32U}})
    for (const std::uint64_t threads : {1U, 4U}) {
      const StressCell cell = with_small_mailboxes("many-to-one", actors, threads);
      EXPECT_TRUE(cell.clean()) << broken_text(cell);
      EXPECT_LE(cell.queues->bounds->actor_most, 64 + threads * 64);
      EXPECT_LE(cell.queues->deepest, 64 + threads * 64 + range);
    }
}

TEST_P(ShippedStress, ViolatesNothingWithSmallMailboxesUnderChaos) {
  StressOptions options;
  options.chaos = engine::ChaosOptions{.seed = 2, .yield = 0.02, .sleep = 0.001, .pause = 0, .death = 0.01};
  const StressCell cell = with_small_mailboxes(GetParam().stem().string(), 70, 3, options);
  EXPECT_TRUE(cell.clean()) << broken_text(cell);
  EXPECT_FALSE(cell.interrupted);
}

TEST(NetworkStress, NamesWhatItLeavesOut) {
  NetworkStress network;
  network.config = experiment::read_config(kConfigs + "quickstart.json", {{{"rounds"}, std::uint64_t{1}}});
  network.messages = 1;
  EXPECT_THAT(run_network(network, {}).left_out, testing::IsEmpty());
  network.config = experiment::edit_config(
      network.config, {{{"protocol", "quorum"}, 0.9},
                       {{"exchange"}, config::Value::make_object({{"type", "tree"}, {"aggregators", 2}})}});
  EXPECT_THAT(run_network(network, {}).left_out,
              testing::UnorderedElementsAre("the tree (/exchange)"));
}

TEST(NetworkStress, ComparesBothClocks) {
  NetworkStress network;
  network.config = experiment::read_config(kConfigs + "quickstart.json", {{{"rounds"}, std::uint64_t{3}}});
  network.messages = 1000;
  const StressCell cell = run_network(network, {});
  EXPECT_TRUE(cell.clean()) << broken_text(cell);
  EXPECT_GE(cell.messages, 1000U);
  for (const Invariant invariant :
       {Invariant::equals_virtual, Invariant::shards_counted_once, Invariant::stake_conserved})
    EXPECT_GT(checks_of(cell, invariant), 0U);
}

TEST(NetworkStress, ViolatesNothingUnderChaosAndFaults) {
  NetworkStress network;
  network.config = experiment::read_config(kConfigs + "quickstart.json", {{{"rounds"}, std::uint64_t{6}}});
  network.config.runtime.threads = 3;
  network.messages = 2000;
  StressOptions options;
  options.chaos = engine::ChaosOptions{.seed = 3, .death = 0.1};
  const StressCell cell = run_network(network, options);
  EXPECT_TRUE(cell.clean()) << broken_text(cell);
  for (const Invariant invariant : {Invariant::equals_virtual, Invariant::shards_counted_once,
                                    Invariant::equals_replay, Invariant::round_laws})
    EXPECT_GT(checks_of(cell, invariant), 0U) << invariant_name(invariant);
}

// The engine's events do not show the messages of such a run, so only its history can reveal a miscount.
TEST(NetworkStress, FindsAPlantedMiscountAlthoughMinersSayGoodbye) {
  using config::Override;
  const auto leaving = experiment::read_config(
      kConfigs + "quickstart.json",
      {Override::parse("/rounds=12"), Override::parse(R"(/protocol={"deadline": 10, "notice_leave": true})"),
       Override::parse(R"(/faults/churn=[{"type": "exponential", "up": 3, "down": 1, "effect": "leave"}])")});
  const auto config = with_random_faults(leaving, 0.5, 1);
  CheckedHistory history;
  auto run = experiment::simulate(config, {.stop = {}, .history = &history});
  Verdicts sound, planted;
  history.check(config, run, sound);
  EXPECT_TRUE(sound.clean());
  protocol::RoundRecord& round = run.rounds.at(5);
  round.set("lost_shards", round["lost_shards"].value_or(0) + 1);
  history.check(config, run, planted);
  EXPECT_FALSE(planted.clean());
}

TEST(NetworkStress, CountsFaultsLikeAnIndependentRecord) {
  const auto config = experiment::read_config(kConfigs + "quickstart.json", {{{"rounds"}, std::uint64_t{12}}});
  std::uint64_t lost = 0, doubled = 0, shards_lost = 0, results = 0;
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    DeliveryRecord witness;
    const auto run = experiment::simulate(with_random_faults(config, 0.5, seed), {.stop = {}, .events = &witness});
    Verdicts verdicts;
    witness.compare_with(run, verdicts);
    EXPECT_TRUE(verdicts.clean()) << seed;
    lost += run.summary.lost_messages;
    doubled += run.summary.faults->duplicates;
    shards_lost += run.summary.faults->lost_shards;
    results += witness.responses.size();
  }
  for (const std::uint64_t count : {lost, doubled, shards_lost, results}) EXPECT_GT(count, 0U);
}

}  // namespace
}  // namespace stakemine::stress::run_test
