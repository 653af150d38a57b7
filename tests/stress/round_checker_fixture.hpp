// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
/// A sound history of one round, in which tests plant their bugs.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "stress/checker/round_checker.hpp"

#include <gmock/gmock.h>

namespace stakemine::stress::checker::round_checker_test {

using enum Outcome;

// A shard takes 1 s, and 10 s for miner 1. A message takes 0.5 s. Miner 2 crashes after 1 s.
class RoundChecker : public testing::Test {
 protected:
  [[nodiscard]] CheckReport check() const {
    std::vector<config::Override> overrides;
    overrides.reserve(changes_.size());
    for (const std::string& change : changes_) overrides.push_back(config::Override::parse(change));
    return check_rounds(experiment::read_config_text(R"({"seed": 1, "rounds": 1,
        "task": {"type": "synthetic", "shards": 9, "shard_work": 1e9, "shard_size": 1, "result_size": 1},
        "miners": [{"cores": 2}, {"speed": 1e8}, {"name": "crashing"}], "network": {"link": {"latency": 0.49}},
        "faults": {"churn": [{"groups": ["crashing"], "from": 1}]}, "protocol": {"deadline": 5},
        "incentives": {"slashing": {"downtime": 0.5}}})",
                                                     "round.json", ".", overrides),
                        tables_);
  }
  [[nodiscard]] std::vector<std::string> violations() const {
    std::vector<std::string> lines;
    for (const Violation& violation : check().violations) lines.push_back(violation.text());
    return lines;
  }
  void expect_sound() const { EXPECT_THAT(violations(), testing::IsEmpty()); }
  void expect_caught(const std::string& location, const std::string& rule) const {
    EXPECT_THAT(violations(),
                testing::Contains(testing::AllOf(testing::StartsWith(location), testing::HasSubstr(rule))));
  }
  HistoryRow& row(std::size_t index) { return tables_.history[index]; }

  void end_at_first_update() {
    row(1).outcome = not_needed;
    row(1).ended_s = row(2).ended_s = tables_.rounds[0].virtual_time_s = 3;
    tables_.miners[1] = {2.5, 0, 1};
    tables_.outcomes.reset();
  }

  std::vector<std::string> changes_;
  RunTables tables_{.history = {{1, 0, 0, 3, 0, 0.5, 2.5, 3, 3, counted},
                                {1, 1, 3, 3, 0, 0.5, kNoTime, kNoTime, 5, late},
                                {1, 2, 6, 3, 0, 0.5, kNoTime, kNoTime, 5, down}},
                    .rounds = {{5, 9, 6}},
                    .miners = {{2, 1e9, 1}, {4.5, 0, 0.5}, {0.5, 0, 0.5}},
                    .outcomes = std::array<std::uint64_t, 6>{3, 0, 3, 3, 0, 0}};
};

}  // namespace stakemine::stress::checker::round_checker_test
