// SPDX-License-Identifier: Apache-2.0
// Whole studies of networks whose best response is known by arithmetic.
#include "game/mechanisms.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::game::mechanisms_test {
namespace {

using nlohmann::json;

template <class Enum>
std::string name_of(Enum value) {
  for (const auto& [name, other] : enum_names(value))
    if (other == value) return std::string{name};
  return {};
}

class Mechanisms : public testing::TestWithParam<std::string> {};

void check_deviations(const Report& report, const json& wanted) {
  for (const auto& [name, answer] : wanted.items()) {
    const auto row = std::ranges::find(report.deviations, name, [](const GainRow& one) { return one.strategy.name; });
    ASSERT_NE(row, report.deviations.end()) << name;
    EXPECT_EQ(name_of(row->gain.verdict), answer["verdict"].get<std::string>()) << name;
    if (answer.contains("gain")) {
      const double gain = answer["gain"], tolerance = answer.value("tolerance", 0.005);
      EXPECT_GE(gain, row->gain.interval.low - tolerance) << name;
      EXPECT_LE(gain, row->gain.interval.high + tolerance) << name;
    }
    if (!answer.contains("parameters")) continue;
    for (const auto& [pointer, value] : row->strategy.parameters)
      EXPECT_EQ(value.number(), answer["parameters"][pointer].get<double>()) << pointer;
  }
}

void check_coalitions(const Report& report, const json& wanted) {
  for (const auto& [name, answer] : wanted.items()) {
    const double share = answer["stake_share"], tolerance = answer["tolerance"];
    const auto row = std::ranges::find(report.coalitions, name, [](const auto& one) { return one.strategy.name; });
    ASSERT_NE(row, report.coalitions.end()) << name;
    ASSERT_TRUE(row->high) << name;
    EXPECT_GE(share, row->low - tolerance) << name;
    EXPECT_LE(share, *row->high + tolerance) << name;
    EXPECT_LE(*row->high - row->low, 0.1) << name;
  }
}

void check_repairs(const Report& report, const json& wanted) {
  for (const auto& [pointer, answer] : wanted.items()) {
    const auto row = std::ranges::find(report.repairs, pointer, &RepairReport::pointer);
    ASSERT_NE(row, report.repairs.end()) << pointer;
    ASSERT_TRUE(row->high) << pointer;
    EXPECT_GE(answer["value"].get<double>(), row->low.number() - answer["tolerance"].get<double>()) << pointer;
    EXPECT_LE(answer["value"].get<double>(), row->high->number() + answer["tolerance"].get<double>()) << pointer;
  }
}

void check_dynamics(const DynamicsReport& dynamics, const json& wanted) {
  EXPECT_EQ(name_of(dynamics.status), wanted["status"].get<std::string>());
  for (const auto& [group, strategy] : dynamics.path.back().strategies)
    EXPECT_THAT(wanted["strategies"][group].get<std::vector<std::string>>(), testing::Contains(strategy.name)) << group;
  EXPECT_LT(*dynamics.test_accuracy, wanted["test_accuracy_below"].get<double>());
}

TEST_P(Mechanisms, GiveTheAnswerOfArithmetic) {
  const json one = mechanism(GetParam()), answer = one["answer"];
  const Report report = play_mechanism(one["config"], one["config"]["seed"]);
  ASSERT_TRUE(report.is_complete);
  EXPECT_EQ(name_of(*report.honesty), answer["honesty"].get<std::string>());
  check_deviations(report, answer.value("deviations", json::object()));
  check_coalitions(report, answer.value("coalitions", json::object()));
  check_repairs(report, answer.value("repairs", json::object()));
  if (answer.contains("dynamics")) check_dynamics(*report.dynamics, answer["dynamics"]);
}

const auto kName = [](const auto& test) { return test.param; };
INSTANTIATE_TEST_SUITE_P(Fast, Mechanisms, testing::Values("identities_square_root", "identities_by_stake"), kName);
// These take minutes: ctest -C long -L long
INSTANTIATE_TEST_SUITE_P(DISABLED_Slow, Mechanisms,
                         testing::Values("audit_too_rare", "checks_paid_by_identity", "collusion_majority_3",
                                         "nobody_looks", "capture_of_yuma"),
                         kName);

}  // namespace
}  // namespace stakemine::game::mechanisms_test
