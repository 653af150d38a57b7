// SPDX-License-Identifier: Apache-2.0
/// A refusal lists all conflicts, and its advice gives a config that runs.
#include "stakemine/core/error.hpp"
#include "stakemine/core/random.hpp"

#include "experiment/feature_examples.hpp"

#include <sstream>

#include <gmock/gmock.h>

namespace stakemine::experiment::small_network::conflict_advice_test {
namespace {

using testing::HasSubstr;

std::string refusal_of(const Changes& changes) {
  try {
    (void)run_with(tiny() + changes);
  } catch (const UserError& error) {
    return error.what();
  }
  return {};
}

Changes advice_in(const std::string& refusal) {
  Changes advice;
  std::istringstream words{refusal};
  for (std::string word; words >> word;)
    if (word == "--set") words >> advice.emplace_back();
  return advice;
}

TEST(ConflictAdvice, AllConflictsComeAtOnce) {
  EXPECT_THAT(refusal_of({"/protocol/quorum=0.8", "/protocol/over_provisioning=0.2", "/privacy/unit=miner",
                          "/privacy/clip=1", "/task/class_weights=balanced", "/protocol/verification=audit"}),
              testing::AllOf(HasSubstr("contradicts quorum"), HasSubstr("contradicts privacy"),
                             HasSubstr("contradicts data that miners hold")));
}

TEST(ConflictAdvice, NoPlacementIsAdvisedThatAnotherFeatureRefuses) {
  const Changes audited{"/protocol/verification=audit"};
  EXPECT_THAT(refusal_of(audited), HasSubstr("placement"));
  EXPECT_THAT(refusal_of(audited + Changes{"/privacy/clip=1"}), testing::Not(HasSubstr("placement")));
}

TEST(ConflictAdvice, RandomConfigsRunAfterIt) {
  constexpr std::uint64_t kCases = 400;
  std::vector<Changes> examples;
  for (const auto& example : feature_examples()) examples.push_back(example.second);
  std::uint64_t advised = 0, impossible = 0;
  for (std::uint64_t number = 0; number < kCases; ++number) {
    KeyedRandom random{1, Purpose::speed, number};
    Changes changes;
    for (std::uint64_t left = 3 + random.below(4); left > 0; --left)
      changes = changes + examples[random.below(examples.size())];
    const std::string refusal = refusal_of(changes);
    if (!testing::Value(refusal, testing::ContainsRegex("is not simulated with |contradicts "))) continue;
    const std::string left = refusal_of(changes + advice_in(refusal));
    // These words belong to the few rules that need the loaded data, and are checked later.
    if (left.find("is impossible") != std::string::npos) {
      ++impossible;
      continue;
    }
    ++advised;
    EXPECT_EQ(left, "") << testing::PrintToString(changes) << refusal;
  }
  EXPECT_GT(advised, kCases / 4);
  EXPECT_LT(20 * impossible, advised);
}

}  // namespace
}  // namespace stakemine::experiment::small_network::conflict_advice_test
