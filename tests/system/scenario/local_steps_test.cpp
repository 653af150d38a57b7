// SPDX-License-Identifier: Apache-2.0
// Compares training with local steps and compressed updates with an independent implementation:
// tests/support/reference/local_steps.py wrote tests/support/vectors/local_steps.json.
#include "stakemine/experiment/simulate.hpp"

#include <fstream>
#include <string>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::experiment::local_steps_test {
namespace {

using nlohmann::json;
const std::string kRoot = STAKEMINE_SOURCE_DIR;

TEST(LocalStepsVectors, MatchTheSimulator) {
  std::ifstream file{kRoot + "/tests/support/vectors/local_steps.json"};
  const json cases = json::parse(file).at("cases");
  EXPECT_GE(cases.size(), 8U);
  for (const json& one : cases) {
    SCOPED_TRACE(one.at("id").get<std::string>());
    const RunResult result = simulate(read_config_text(one.at("config").dump(), "case", kRoot + "/configs"));
    ASSERT_EQ(result.rounds.size(), one.at("rounds").size());
    for (std::size_t round = 0; round < result.rounds.size(); ++round)
      for (const auto& [column, expected] : one.at("rounds")[round].items())
        EXPECT_NEAR(result.rounds[round][column].value(), expected.get<double>(), 1e-9)
            << column << " in round " << round + 1;
  }
}

}  // namespace
}  // namespace stakemine::experiment::local_steps_test
