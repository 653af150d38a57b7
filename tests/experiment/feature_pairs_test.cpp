// SPDX-License-Identifier: Apache-2.0
// Pairs of features: what those that run mean, and that all others are refused as the table of conflicts says.
#include "stakemine/core/error.hpp"

#include "experiment/config/conflicts.hpp"
#include "experiment/feature_examples.hpp"
#include "experiment/small_network.hpp"
#include "support/few_cases.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <limits>
#include <map>
#include <optional>
#include <sstream>

#include <fmt/core.h>
#include <gmock/gmock.h>

namespace stakemine::experiment::small_network::feature_pairs_test {
namespace {

// Every comparison with it fails.
constexpr double kAbsent = std::numeric_limits<double>::quiet_NaN();

double epsilon_of(const RunResult& result) {
  const std::optional<PrivacyReport>& privacy = result.summary.privacy;
  return privacy ? privacy->epsilon : kAbsent;
}

Changes noise_by_miners() {
  return {R"(/privacy={"unit": "miner", "clip": 1, "noise_multiplier": 0.05})"};
}

Changes two_attackers(const std::string& behavior) {
  return {R"(/miners=[{"count": 8}, {"count": 2, "behavior": )" + behavior + "}]"};
}

TEST(Pairs, CompressionFollowsTheNoise) {
  const Changes compressed{R"(/exchange={"compression": [{"type": "top_k", "count": 3}], "error_feedback": 1})"};
  const RunResult both = run_with(noise_by_miners() + compressed);
  EXPECT_EQ(epsilon_of(both), epsilon_of(run_with(noise_by_miners())));
  EXPECT_EQ(both.summary.bytes, run_with(compressed).summary.bytes);
  EXPECT_GT(both.summary.test_accuracy.value_or(kAbsent), 0.85);
  const RunResult single_miner = run_with(noise_by_miners() + compressed + Changes{"/rounds=1", "/miners/0/count=1"});
  EXPECT_EQ(std::ranges::count_if(single_miner.parameters, [](double parameter) { return parameter != 0; }), 3);
}

TEST(Pairs, RobustRulesGetNoisyUpdates) {
  const Changes attacked = noise_by_miners() + two_attackers(R"({"type": "sign_flip", "scale": 10})");
  const RunResult mean = run_with(attacked), robust = run_with(attacked + Changes{"/aggregation=trimmed_mean"});
  EXPECT_EQ(epsilon_of(robust), epsilon_of(mean));
  EXPECT_LT(mean.summary.test_accuracy.value_or(kAbsent), 0.4);
  EXPECT_GT(robust.summary.test_accuracy.value_or(kAbsent), 0.85);
  EXPECT_THROW((void)config_with(attacked + Changes{"/aggregation=trimmed_mean", "/privacy/noise_by=coordinator"}),
               UserError);
}

TEST(Pairs, ARingAddsUpNoisyUpdates) {
  const RunResult both = run_with(noise_by_miners() + Changes{"/exchange=all_reduce"});
  const RunResult hub = run_with(noise_by_miners()), ring = run_with({"/exchange=all_reduce"});
  EXPECT_EQ(both.parameters, hub.parameters);
  EXPECT_EQ(epsilon_of(both), epsilon_of(hub));
  EXPECT_EQ(both.summary.virtual_time_s, ring.summary.virtual_time_s);
  EXPECT_EQ(both.summary.bytes, ring.summary.bytes);
}

// Four miners compute for 1 s. Then they make six steps with pieces of 2 Mbit.
TEST(Pairs, ARingCrossesRegions) {
  const Changes ring{"/rounds=1", "/exchange=all_reduce", "/miners/0/count=4", "/network/tcp=false",
                     R"(/task={"type": "timing", "parameters": 1000000, "number_size": "1 B", "step_time": "1 s",
                               "local_steps": 1})"};
  const Changes two_regions{R"(/network={"type": "regions", "latency": [[0, 0], [0, 0]], "tcp": false,
                                         "link": {"bandwidth": "100 Mbit/s", "latency": "20 ms"},
                                         "regions": [{"name": "a", "share": 0.5}, {"name": "b", "share": 0.5}]})"};
  const auto time_s = [&](const Changes& more) { return run_with(ring + two_regions + more).summary.virtual_time_s; };
  EXPECT_EQ(time_s({}), run_with(ring).summary.virtual_time_s);
  EXPECT_NEAR(time_s({"/network/latency=[[0, 0.1], [0.1, 0]]"}), 1 + 6 * (0.04 + 0.1 + 0.02), 1e-6);
  for (const char* border : {"/network/regions/0/uplink=4 Mbit/s", "/network/regions/1/downlink=4 Mbit/s"})
    EXPECT_NEAR(time_s({border}), 1 + 6 * (0.04 + 0.5), 1e-6) << "one hop crosses " << border;
}

// In a single group all miners have the same model, as with a hub.
TEST(Pairs, AttackersInGossipChangeTheirOwnModels) {
  for (const char* behavior : {R"("sign_flip")", R"("label_flip")", R"("free_rider")"}) {
    const Changes attacked = two_attackers(behavior) + Changes{"/aggregation/weighting=equal"};
    EXPECT_NEAR(run_with(attacked + Changes{R"(/exchange={"type": "gossip", "size": 10})"})
                    .summary.train_loss.value_or(kAbsent),
                run_with(attacked).summary.train_loss.value_or(kAbsent), 1e-9)
        << behavior;
  }
  const Changes pairs{R"(/exchange={"type": "gossip", "size": 2})", "/report/attack_baselines=true"};
  const RunResult result = run_with(two_attackers(R"({"type": "sign_flip", "scale": 10})") + pairs);
  EXPECT_GT(result.summary.attack.value_or(AttackReport{}).accuracy_damage.value_or(kAbsent), 0.3);
  EXPECT_GT(run_with(two_attackers(R"("infinite")") + pairs).summary.test_accuracy.value_or(kAbsent), 0.85);
}

TEST(Pairs, AsynchronousUpdatesAreAuditedOnTheirOwnModel) {
  const Changes audited =
      central_data() + asynchronous(4) +
      Changes{"/rounds=60", R"(/protocol/verification={"type": "audit", "probability": 1})",
              "/protocol/asynchronous/staleness=polynomial", "/incentives/slashing/wrong_result=0.1"};
  for (const char* behavior : {R"("gaussian_noise")", R"("label_flip")"}) {
    const RunResult result = run_with(audited + two_attackers(behavior));
    const VerificationReport report = result.summary.verification.value_or(VerificationReport{});
    EXPECT_GT(result.totals["staleness_most"].maximum, 0);
    EXPECT_EQ(report.caught_share, 1.0) << behavior;
    EXPECT_EQ(report.right_rejected, 0U);
    EXPECT_EQ(result.summary.money.flows.offences, report.caught);
    EXPECT_EQ(sum_from(8, result.miners.reward), 0U);
    EXPECT_GT(result.summary.test_accuracy.value_or(kAbsent), 0.85);
  }
  const RunResult pausing =
      run_with(audited + two_attackers(R"({"type": "intermittent", "behavior": "sign_flip", "after_rounds": 60})"));
  EXPECT_EQ(pausing.summary.money.flows.offences, 0U);
}

TEST(Pairs, ValidatorsRateWhileAsynchronousMinersGoOn) {
  // With TCP, a message to a validator would delay the next one to a miner by some microseconds.
  const Changes miners = asynchronous(5) + two_attackers(R"("free_rider")") + Changes{"/network/tcp=false"};
  const Changes rated = miners + yuma() +
                        Changes{"/consensus/rounds_per_epoch=4", "/validators/0/evaluation=recomputation",
                                "/validators/0/evaluation_time=1 s"};
  const RunResult result = run_with(rated);
  EXPECT_EQ(result.summary.virtual_time_s, run_with(miners).summary.virtual_time_s);
  EXPECT_EQ(result.summary.consensus.value_or(ConsensusReport{}).epochs, 5U);
  EXPECT_EQ(result.summary.consensus.value_or(ConsensusReport{}).unpaid_honest_miners, 0U);
  EXPECT_EQ(sum_from(8, result.miners.reward), 0U);
  const RunResult hurried = run_with(rated + Changes{"/consensus/rating_deadline=2 s"});
  const ConsensusReport late = hurried.summary.consensus.value_or(ConsensusReport{});
  EXPECT_EQ(late.groups.at(0).ratings_arrived, 0);
}

Changes clients_on_central_data() {
  return {"/task/placement=coordinator", "/task/training/clients_per_round=4", "/task/training/local_steps=1"};
}

// Each update is one full step, so the mean of the clients' updates is that of all miners.
TEST(Pairs, ClientsShareAllOfTheCoordinatorsData) {
  const RunResult drawn = run_with(clients_on_central_data());
  const RunResult all = run_with(clients_on_central_data() + Changes{"/task/training/clients_per_round=null"});
  EXPECT_THAT(drawn.parameters, testing::Pointwise(testing::DoubleNear(1e-12), all.parameters));
  EXPECT_EQ(drawn.summary.work_total, all.summary.work_total);
  for (const RoundRecord& round : drawn.rounds) EXPECT_EQ(round["participants"], 4);
  // A client is entitled to a quarter of the shards, in each round for which it is drawn.
  for (std::size_t miner = 0; miner < 10; ++miner)
    EXPECT_NEAR(drawn.miners.quota[miner],
                static_cast<double>(drawn.miners.results[miner]) * drawn.rounds[0]["shards"].value_or(0) / 4, 1e-6);
}

TEST(Pairs, AuditsCatchAttackersInTheRoundsForWhichTheyAreDrawn) {
  const RunResult result = run_with(clients_on_central_data() + two_attackers(R"("sign_flip")") +
                                    Changes{R"(/protocol/verification={"type": "audit", "probability": 1})"});
  const VerificationReport report = result.summary.verification.value_or(VerificationReport{});
  EXPECT_EQ(sum_from(0, result.miners.results), 20U * 4);
  EXPECT_GT(report.caught, 0U);
  EXPECT_EQ(report.caught, sum_from(8, result.miners.results));
  EXPECT_EQ(report.right_rejected, 0U);
  EXPECT_EQ(sum_from(8, result.miners.reward), 0U);
}

TEST(Pairs, ARoundOnTheCoordinatorsDataMayDrawNoClient) {
  const RunResult result = run_with(clients_on_central_data() + Changes{"/task/training/clients_per_round=1",
                                                                        "/task/training/client_sampling=poisson",
                                                                        "/protocol/verification=audit"});
  const auto empty =
      std::ranges::count(result.rounds, 0, [](const RoundRecord& round) { return round["participants"].value_or(-1); });
  EXPECT_GT(empty, 0);
  EXPECT_EQ(result.summary.rounds_without_update, static_cast<std::uint64_t>(empty));
  EXPECT_NEAR(std::accumulate(result.miners.quota.begin(), result.miners.quota.end(), 0.0),
              static_cast<double>(result.summary.work_total), 1e-6);
}

// The features of the table, in the order in which its rows name them.
std::vector<const Feature*> features_of_table() {
  std::vector<const Feature*> all;
  const auto add = [&](const Feature* feature) {
    if (std::ranges::find(all, feature) == all.end()) all.push_back(feature);
  };
  for (const Conflict& row : conflicts()) add(row.with);
  for (const Conflict& row : conflicts()) std::ranges::for_each(row.refused, add);
  return all;
}

// The lines of the refusal, or none if the network has run to its end.
std::vector<std::string> try_to_run(const Changes& changes) {
  try {
    EXPECT_EQ(run_with(tiny() + changes).summary.rounds, 2U);
  } catch (const UserError& error) {
    return {error.lines().begin(), error.lines().end()};
  }
  return {};
}

bool names_a_conflict(const std::string& line) {
  return line.find("is not simulated with ") != std::string::npos || line.find("contradicts ") != std::string::npos;
}

TEST(Pairs, EachFeatureOfTheTableHasAnExampleThatRuns) {
  const auto examples = feature_examples();
  for (const Feature* feature : features_of_table())
    EXPECT_TRUE(examples.contains(std::string{feature->name}) || needs_python(feature->name)) << feature->name;
  for (const auto& [name, changes] : examples) EXPECT_THAT(try_to_run(changes), testing::IsEmpty()) << name;
}

TEST(Pairs, EachRowOfTheTableRefusesItsPairsAtTheirPlace) {
  const auto examples = feature_examples();
  for (const Conflict& row : conflicts())
    for (const Feature* refused : row.refused) {
      if (needs_python(row.with->name) || needs_python(refused->name)) continue;
      const Changes first = examples.at(std::string{row.with->name}), second = examples.at(std::string{refused->name});
      // One example may undo the other, so both orders are tried.
      const std::vector<std::string> lines = try_to_run(first + second) + try_to_run(second + first);
      const std::string_view pointer = row.pointer.empty() ? refused->pointer : row.pointer;
      const std::string place = fmt::format(": {}: ", fmt::format(fmt::runtime(pointer), 0));
      EXPECT_THAT(lines, testing::Contains(testing::AllOf(testing::HasSubstr(place), testing::Truly(names_a_conflict))))
          << refused->name << " with " << row.with->name;
    }
}

// Two examples may also leave an option without effect, or need one more. No other refusal is outside the table.
TEST(Pairs, AllOtherPairsRun) {
  std::map<Changes, std::string> examples;  // Some features have the same one.
  for (const auto& [name, changes] : feature_examples()) examples.emplace(changes, name);
  std::size_t pairs = 0, tried = 0, finished = 0;
  for (auto first = examples.begin(); first != examples.end(); ++first)
    for (auto second = std::next(first); second != examples.end(); ++second) {
      if (test::is_left_out(pairs++, 5)) continue;
      ++tried;
      SCOPED_TRACE(first->second + " with " + second->second);
      const std::vector<std::string> refusal = try_to_run(first->first + second->first);
      finished += refusal.empty() ? 1 : 0;
      if (std::ranges::any_of(refusal, names_a_conflict)) continue;
      EXPECT_THAT(refusal, testing::Each(testing::ContainsRegex(kNoConflict)));
    }
  EXPECT_GT(finished, tried / 2);
}

std::string table_of_conflicts() {
  std::string table = "| feature | is not simulated with | contradicts |\n| --- | --- | --- |\n";
  for (const Feature* feature : features_of_table()) {
    std::map<ConflictKind, std::string> cells;
    for (const Conflict& row : conflicts())
      for (const Feature* refused : row.refused)
        if (row.with == feature)
          cells[row.kind] += fmt::format("{}{}", cells[row.kind].empty() ? "" : "; ", refused->name);
    if (cells.empty()) continue;
    table += fmt::format("| {} | {} | {} |\n", feature->name, cells[ConflictKind::not_simulated],
                         cells[ConflictKind::contradicts]);
  }
  return table;
}

TEST(Pairs, TheManualHasTheTableOfConflicts) {
  const std::string path = STAKEMINE_SOURCE_DIR "/docs/reference/limits.md", begins = "<!-- pairs -->\n";
  std::ostringstream text;
  text << std::ifstream{path}.rdbuf();
  std::string page = text.str();
  const std::string table = table_of_conflicts();
  ASSERT_THAT(page, testing::HasSubstr(begins)) << table;
  const std::size_t first = page.find(begins) + begins.size(), length = page.find("<!-- /pairs -->") - first;
  if (std::getenv("STAKEMINE_WRITE_PAIRS") != nullptr) {
    std::ofstream{path} << page.replace(first, length, table);
    return;
  }
  EXPECT_EQ(page.substr(first, length), table) << "To write the new table, run this test with STAKEMINE_WRITE_PAIRS=1.";
}

}  // namespace
}  // namespace stakemine::experiment::small_network::feature_pairs_test
