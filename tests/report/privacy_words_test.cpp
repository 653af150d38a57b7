// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/answer.hpp"
#include "stakemine/report/closing_summary.hpp"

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

TEST(PrivacyWords, AnswerThreeQuestionsFirst) {
  experiment::RunResult result = protected_result();
  const Answer answer = answer_of(result);
  EXPECT_EQ(answer.text,
            "The model is right on 96.0 % of new rows. Protection gives epsilon 1 for a record and costs 2.0 points of "
            "accuracy, "
            "2 times the bytes and 50 ms a round. The coordinator can read 0 of 244 records (7 without protection).");
  EXPECT_THAT(answer.basis, HasSubstr("Secure aggregation finished every round."));
}

TEST(PrivacyWords, SayWhatIsNotGuaranteed) {
  experiment::RunResult result = protected_result();
  result.summary.privacy->epsilon = std::numeric_limits<double>::infinity();
  result.summary.privacy->unprotected->test_accuracy = 0.9;
  EXPECT_THAT(answer_of(result).text, HasSubstr("Nothing is guaranteed, because there is no noise"));
  EXPECT_THAT(answer_of(result).text, HasSubstr("costs no accuracy"));
}

TEST(PrivacyWords, CompareOnlyWhatIsAlike) {
  experiment::RunResult result = protected_result();
  experiment::UnprotectedRun& other = *result.summary.privacy->unprotected;
  other.rounds = result.summary.rounds_configured = 9;
  other.bytes = 54'000;
  other.virtual_time_s = 0.8999;
  EXPECT_THAT(answer_of(result).text, HasSubstr("costs 2.0 points of accuracy. The budget lasts for 3 of 9 rounds"));
  other.train_loss = std::numeric_limits<double>::infinity();
  EXPECT_THAT(answer_of(result).text, HasSubstr("nor time. Without protection, the model diverged, so the cost"));
}

TEST(PrivacyWords, SayThatCostsMayIncludeOutages) {
  experiment::RunResult result = protected_result();
  result.summary.outcomes.emplace()[protocol::WorkOutcome::down] = 1;
  EXPECT_THAT(answer_of(result).text, HasSubstr("50 ms a round, including any outages"));
}

TEST(PrivacyWords, BlameSecureAggregationForRoundsThatItGaveUp) {
  experiment::RunResult result = protected_result();
  result.summary.rounds_without_update = result.summary.privacy->rounds_given_up = 2;
  result.summary.last_refusal = "2 of 6 miners dropped out";
  const std::string text = closing_summary(result, "");
  EXPECT_THAT(text, HasSubstr("last of them, 2 of 6 miners"));
  EXPECT_THAT(text, HasSubstr("2 of 3 rounds were given up"));
  EXPECT_THAT(text, Not(HasSubstr("aggregation rule")));
}

}  // namespace
}  // namespace stakemine::report::privacy_words_test
