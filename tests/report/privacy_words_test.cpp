// SPDX-License-Identifier: Apache-2.0
#include "report/answer/findings_of.hpp"
#include "report/example_result.hpp"

#include <limits>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::report::privacy_words_test {
namespace {

using testing::HasSubstr;
using testing::Not;

// Six hospitals protect 244 patients with secure aggregation and noise.
experiment::RunResult protected_result() {
  experiment::RunResult result = example_result();
  result.summary.attack.reset();
  experiment::PrivacyReport& privacy = result.summary.privacy.emplace();
  privacy.unit = "record";
  privacy.epsilon = 1;
  privacy.delta = 1e-5;
  privacy.best_guess = 0.625;
  privacy.records = 244;
  privacy.phases.resize(4);
  experiment::UnprotectedRun& unprotected = privacy.unprotected.emplace();
  unprotected.test_accuracy = 0.98;
  unprotected.rounds = 3;
  unprotected.bytes = 9000;
  unprotected.virtual_time_s = 0.15;
  unprotected.records_read = 7;
  return result;
}

TEST(PrivacyWords, ShowTheGuaranteeItsCostAndWhatLeaks) {
  const std::string text = printed(protected_result());
  EXPECT_THAT(text, HasSubstr("epsilon 1 (for a record"));
  EXPECT_THAT(text, HasSubstr("this run 96.0 % 3 300 ms 18 kB 0 none 98.0 % 3 150 ms 9 kB 7"));
  EXPECT_THAT(text, HasSubstr("can read 0 of 244 records"));
  EXPECT_THAT(text, Not(HasSubstr("given up")));
}

TEST(PrivacyWords, SayWhatIsNotGuaranteed) {
  experiment::RunResult result = protected_result();
  result.summary.privacy->epsilon = std::numeric_limits<double>::infinity();
  EXPECT_THAT(findings_of(result).answer().basis, HasSubstr("No privacy is guaranteed, because there is no noise"));
}

TEST(PrivacyWords, CompareOnlyWhatIsAlike) {
  experiment::RunResult result = protected_result();
  experiment::UnprotectedRun& other = *result.summary.privacy->unprotected;
  other.rounds = result.summary.rounds_configured = 9;
  other.bytes = 54'000;
  other.virtual_time_s = 0.8999;
  EXPECT_THAT(printed(result), HasSubstr("this run 96.0 % 3 300 ms 18 kB 0 none 98.0 % 9 900 ms 54 kB"));
  EXPECT_THAT(printed(result), HasSubstr("3 of 9; the privacy budget is spent"));
  other.train_loss = std::numeric_limits<double>::infinity();
  EXPECT_THAT(findings_of(result).answer().basis, HasSubstr("The run without protection fails"));
}

TEST(PrivacyWords, ShowOutagesBesideTheCosts) {
  experiment::RunResult result = protected_result();
  result.summary.outcomes.emplace()[protocol::WorkOutcome::down] = 1;
  result.summary.faults.emplace().lost_shards = 1;
  EXPECT_THAT(printed(result), testing::ContainsRegex("lost work .* losses [a-z ]* 1 "));
}

TEST(PrivacyWords, BlameSecureAggregationForRoundsThatItGaveUp) {
  experiment::RunResult result = protected_result();
  result.summary.rounds_without_update = result.summary.privacy->rounds_given_up = 2;
  result.summary.last_refusal = "2 of 6 miners dropped out";
  const std::string text = printed(result);
  EXPECT_THAT(text, HasSubstr("last of them, 2 of 6 miners"));
  EXPECT_THAT(text, HasSubstr("rounds given up 2"));
  EXPECT_THAT(text, Not(HasSubstr("aggregation rule")));
}

}  // namespace
}  // namespace stakemine::report::privacy_words_test
