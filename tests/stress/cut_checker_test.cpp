// SPDX-License-Identifier: Apache-2.0
// Plants faults in small histories with partitions, absent miners and quorums of stake.
#include "stakemine/experiment/config.hpp"

#include "stress/checker/round_checker.hpp"

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::stress::checker::cut_checker_test {
namespace {

using enum Outcome;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

std::vector<std::string> violations(const RunTables& tables, const std::vector<std::string>& changes) {
  std::vector<config::Override> overrides;
  overrides.reserve(changes.size());
  for (const std::string& change : changes) overrides.push_back(config::Override::parse(change));
  const experiment::ExperimentConfig config = experiment::read_config_text(R"({"seed": 1, "rounds": 1,
      "task": {"type": "timing", "parameters": 1, "step_time": 2}, "protocol": {"deadline": 9},
      "miners": [{"name": "a", "stake": 3}, {"name": "b", "speed": 5e8}], "network": {"link": {"latency": 0.49}},
      "incentives": {"reward": "stake"}})",
                                                                           "round.json", ".", overrides);
  std::vector<std::string> lines;
  for (const Violation& violation : check_rounds(config, tables).violations) lines.push_back(violation.text());
  return lines;
}

RunTables both_count() {
  return {.history = {{1, 0, 0, 1, 0, 0.5, 2.5, 3, 3, counted}, {1, 1, 1, 1, 0, 0.5, 4.5, 5, 5, counted}},
          .rounds = {{5, 2, 0}},
          .miners = {{2, 0}, {4, 0}}};
}

TEST(CutChecker, KnowsOnWhichSideOfAPartitionTheHubIs) {
  // Only the update of miner b is under way at that time.
  const auto cut_with_hub_in = [](const std::string& region) {
    return violations(both_count(), {R"(/network={"type": "regions", "link": {"latency": 0.49}, "latency": 0,
        "regions": [{"name": "x", "groups": ["a"]}, {"name": "y", "groups": ["b"]}]})",
                                     "/network/hub/region=" + region,
                                     R"(/faults/partitions=[{"regions": ["x"], "from": 4.7, "until": 4.8}])"});
  };
  EXPECT_THAT(cut_with_hub_in("x"), Contains(HasSubstr("no message crosses a cut")));
  EXPECT_THAT(cut_with_hub_in("y"), IsEmpty());
}

TEST(CutChecker, CatchesAMessageThatCrossesAnyKindOfCut) {
  for (const std::string list : {"/faults/partitions", "/faults/hub_outage", "/faults/loss/windows"}) {
    const auto cut = [&](const std::string& period) {
      std::string change = list + (list == "/faults/hub_outage" ? "=[{" : R"(=[{"groups": ["b"], )");
      return violations(both_count(), {change.append(period).append("}]")});
    };
    EXPECT_THAT(cut(R"("from": 3.1, "until": 4.4)"), IsEmpty()) << list;
    EXPECT_THAT(cut(R"("from": 0.2, "until": 0.3)"), Contains(HasSubstr("no message crosses a cut"))) << list;
    EXPECT_THAT(cut(R"("from": 4.7, "until": 4.8)"), Contains(HasSubstr("no message crosses a cut"))) << list;
  }
}

TEST(CutChecker, CatchesARingThatEndsDuringAPartition) {
  const RunTables ring{.history = {{1, 0, 0, 1, 0, 0, 2, 6, 6, counted}, {1, 1, 1, 1, 0, 0, 4, 6, 6, counted}},
                       .rounds = {{6, 2, 0}},
                       .miners = {{2, 0}, {4, 0}}};
  EXPECT_THAT(violations(ring, {"/exchange=all_reduce", R"(/faults/partitions=[{"groups": ["b"], "from": 7}])"}),
              IsEmpty());
  EXPECT_THAT(violations(ring, {"/exchange=all_reduce", R"(/faults/partitions=[{"groups": ["b"], "from": 5.9}])"}),
              Contains(HasSubstr("no message crosses a cut")));
}

TEST(CutChecker, CatchesAGlobalBatchThatLosesThePartOfAnAbsentMiner) {
  const std::vector<std::string> changes{"/task/scaling=strong",
                                         R"(/faults/churn=[{"groups": ["b"], "effect": "leave"}])"};
  const auto alone = [](double computing_s) -> RunTables {
    return {.history = {{1, 0, 0, 1, 0, 0.5, 0.5 + computing_s, 1 + computing_s, 1 + computing_s, counted}},
            .rounds = {{1 + computing_s, 1, 0}},
            .miners = {{computing_s, 0}, {0, 0}}};
  };
  EXPECT_THAT(violations(alone(2), changes), IsEmpty());
  EXPECT_THAT(violations(alone(1), changes), Contains(HasSubstr("at its speed")));
}

TEST(CutChecker, CatchesARoundThatIgnoresTheStakeOfItsQuorum) {
  const RunTables early{
      .history = {{1, 0, 0, 1, 0, 0.5, 2.5, 3, 3, counted}, {1, 1, 1, 1, 0, 0.5, kNoTime, kNoTime, 3, not_needed}},
      .rounds = {{3, 2, 1}},
      .miners = {{2, 0}, {2.5, 0}}};
  const std::string of_stake = "/protocol/quorum_of=stake";
  EXPECT_THAT(violations(early, {of_stake, "/protocol/quorum=0.75"}), IsEmpty());
  EXPECT_THAT(violations(both_count(), {of_stake, "/protocol/quorum=0.75"}), Contains(HasSubstr("after the quorum")));
  EXPECT_THAT(violations(early, {of_stake, "/protocol/quorum=0.8"}), Contains(HasSubstr("at its purpose")));
}

}  // namespace
}  // namespace stakemine::stress::checker::cut_checker_test
