// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/closing_summary.hpp"

#include "report/example_result.hpp"
#include "report/text/progress.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <array>
#include <string>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace stakemine::report::words_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

TEST(Wording, FormatsNumbers) {
  EXPECT_EQ(format_count(0), "0");
  EXPECT_EQ(format_count(999), "999");
  EXPECT_EQ(format_count(1000), "1,000");
  EXPECT_EQ(format_count(1234567), "1,234,567");
  EXPECT_EQ(format_percent(0.973), "97.3 %");
  EXPECT_EQ(format_percent(1), "100 %");
  EXPECT_EQ(format_percent(0.99999), "over 99.9 %");
  EXPECT_EQ(format_percent(0), "0 %");
  EXPECT_EQ(format_percent(0.0001), "under 0.1 %");
  EXPECT_EQ(format_bytes(1), "1 byte");
  EXPECT_EQ(format_bytes(999'499), "999 kB");
  EXPECT_EQ(format_bytes(999'500), "1 MB");
  EXPECT_EQ(format_bytes(12'340'000), "12.3 MB");
}

TEST(Wording, RoundsDurationsUpToTheNextUnit) {
  EXPECT_EQ(format_duration(0), "0 s");
  EXPECT_EQ(format_duration(8.5e-7), "850 ns");
  EXPECT_EQ(format_duration(0.00085), "850 µs");
  EXPECT_EQ(format_duration(0.0009999), "1 ms");
  EXPECT_EQ(format_duration(0.9999), "1 s");
  EXPECT_EQ(format_duration(12.34), "12.3 s");
  EXPECT_EQ(format_duration(59.97), "1 min");
  EXPECT_EQ(format_duration(192), "3 min 12 s");
  EXPECT_EQ(format_duration(3599.7), "1 h");
  EXPECT_EQ(format_duration(5 * 3600 + 125), "5 h 2 min");
  EXPECT_EQ(format_duration(86399), "1 d");
  EXPECT_EQ(format_duration(3 * 86400 + 4 * 3600), "3 d 4 h");
}

TEST(ClosingSummary, StatesTheHarmOfAnAttack) {
  auto result = example_result();
  result.summary.attack->accuracy_damage = 0.3;
  EXPECT_THAT(printed(result, Verbosity::verbose), HasSubstr("accuracy lost to the attack 30.0"));
}

TEST(ClosingSummary, StatesInterruptionsAndIgnoredUpdates) {
  auto result = example_result();
  result.summary.interrupted = true;
  result.summary.rounds_configured = 60;
  result.summary.rounds_without_update = 2;
  protocol::MetricRow with_ignored_update;
  with_ignored_update.set(protocol::MetricId{"rejected"}, 1);
  result.totals.add(with_ignored_update);
  const std::string story = printed(result, Verbosity::verbose);
  EXPECT_THAT(story, HasSubstr("3 of 60, then interrupted"));
  EXPECT_THAT(story, HasSubstr("in 2 of 3 rounds, the model did not change"));
  EXPECT_THAT(story, HasSubstr("1 of the updates had numbers that are not finite"));
}

TEST(ClosingSummary, BeginsWithTheKeyFigures) {
  EXPECT_THAT(printed(example_result()),
              testing::ContainsRegex("^4 miners, seed [0-9]+ accuracy 96.0 % round time 100 ms"));
}

TEST(ClosingSummary, FitsAScreenAndHasTheRestIfVerbose) {
  EXPECT_THAT(printed(example_result(), Verbosity::verbose),
              testing::AllOf(HasSubstr("Four miners learn."), HasSubstr("training loss 0.233")));
  const std::string text = closing_summary(example_result(), "runs/x", Verbosity::brief);
  EXPECT_LE(std::ranges::count(text, '\n'), 30);
  EXPECT_THAT(text, HasSubstr("\n  rounds       3; 300 ms"));
  EXPECT_THAT(text, HasSubstr("\n  report       runs/x/report.html\n"));
}

TEST(ClosingSummary, StatesTheInterruptionAndWhatIsNotModelled) {
  auto result = example_result();
  result.summary.interrupted = true;
  result.summary.rounds_configured = 60;
  result.summary.not_modelled = {"rain", "snow"};
  const std::string text = printed(result, Verbosity::verbose);
  EXPECT_THAT(text, HasSubstr("3 of 60, then interrupted"));
  EXPECT_THAT(text, HasSubstr("not modelled rain; snow"));
  EXPECT_THAT(text, Not(HasSubstr("report.html")));
}

TEST(ClosingSummary, StatesTheMismatchAndLockedPayIfThereAreAny) {
  auto result = example_result();
  EXPECT_THAT(closing_summary(result, ""), Not(testing::AnyOf(HasSubstr("mismatch"), HasSubstr("vesting"))));
  result.summary.virtual_time_s = 100;
  result.summary.metrics.at(protocol::MetricId{"mismatch_s"}.index()) = 32;
  result.summary.money.flows = {.paid = 1'100'000'000'000, .fees = 100'000'000'000};
  result.summary.money.ledger.vesting = 919'000'000'000;
  EXPECT_THAT(printed(result, Verbosity::verbose), testing::ContainsRegex("mismatch [^0-9]* 32 s"));
  EXPECT_THAT(printed(result), HasSubstr("locked pay 919 tokens, rewards 1,100 tokens, fees 100 tokens"));
  result.summary.faults.emplace().lost_shards = 10;
  EXPECT_THAT(closing_summary(result, ""), Not(HasSubstr("mismatch"))) << "the rounds did not wait";
}

TEST(ClosingSummary, StatesWhenTheTargetWasReachedAndHowMuchMinersComputed) {
  auto result = example_result();
  EXPECT_THAT(closing_summary(result, ""), Not(HasSubstr("target ")));
  result.summary.compute_utilisation = 0.25;
  result.summary.time_to_target_s = std::optional{0.2};
  result.summary.bytes_to_target = std::optional{12000.0};
  const std::string text = printed(result, Verbosity::verbose);
  EXPECT_THAT(text, testing::ContainsRegex("target [a-z ]* 200 ms, [a-z ]* 12 kB"));
  EXPECT_THAT(text, HasSubstr("computing share 25.0 %"));
  result.summary.time_to_target_s = std::optional<double>{};
  EXPECT_THAT(printed(result), HasSubstr("target not reached"));
}

TEST(ClosingSummary, StatesWhyTheRuleHadNoResult) {
  auto result = example_result();
  EXPECT_THAT(closing_summary(result, ""), Not(HasSubstr("did not")));
  result.summary.rounds_without_update = 2;
  result.summary.last_refusal = "byzantine_weight is half of all";
  EXPECT_THAT(printed(result),
              HasSubstr("in 2 of 3 rounds, the model did not change; in the last of them, byzantine_weight"));
}

TEST(ClosingSummary, ReplacesControlCharactersOfTheConfig) {
  auto result = example_result();
  result.summary.description = "evil\x1b[2J\rtext\nwith lines";
  result.miners.group_names.back() = "\x1b]0;title\x07";
  const std::string text = closing_summary(result, "");
  EXPECT_EQ(text.find('\x1b'), std::string::npos);
  EXPECT_EQ(text.find('\r'), std::string::npos);
  EXPECT_EQ(text.find('\x07'), std::string::npos);
  EXPECT_THAT(text, HasSubstr("evil?[2J?text?with lines\n"));
}

class ProgressTest : public testing::Test {
 protected:
  ProgressTest() { EXPECT_EQ(::pipe2(ends_.data(), O_NONBLOCK), 0); }
  ~ProgressTest() override {
    for (const int end : ends_) ::close(end);
  }

  Progress make(ProgressStyle style, std::uint64_t rounds) {
    return {ends_[1], style, rounds, [this] { return now_; }};
  }
  void pass(std::chrono::milliseconds time) { now_ += time; }
  std::string shown() {
    std::string text;
    std::array<char, 4096> part;
    for (ssize_t got; (got = ::read(ends_[0], part.data(), part.size())) > 0;)
      text.append(part.data(), static_cast<std::size_t>(got));
    return text;
  }
  static experiment::RoundRecord round(std::uint64_t number) {
    experiment::RoundRecord record;
    record.round = number;
    record.set("test_accuracy", 0.931);
    return record;
  }

  std::array<int, 2> ends_{};
  std::chrono::steady_clock::time_point now_{};
};

TEST_F(ProgressTest, WritesALineAfterEachTenth) {
  Progress progress = make({.form = ProgressStyle::Form::lines}, 1000);
  for (std::uint64_t i = 1; i <= 1000; ++i) {
    pass(std::chrono::milliseconds{10});
    progress.round(round(i));
  }
  progress.finish();
  const std::string text = shown();
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 10);
  EXPECT_THAT(text, testing::StartsWith("round 100/1000, accuracy 93.1 %, 9 s left\n"));
  EXPECT_THAT(text, testing::EndsWith("round 1000/1000, accuracy 93.1 %\n"));
}

TEST_F(ProgressTest, WritesANoteEveryFiveSecondsIfTheAmountOfWorkIsUnknown) {
  Progress progress = make({.form = ProgressStyle::Form::lines}, 0);
  for (int second = 1; second <= 7; ++second) {
    pass(std::chrono::seconds{1});
    progress.note("searching");
  }
  EXPECT_EQ(shown(), "searching, 1 s so far\nsearching, 6 s so far\n");
}

TEST_F(ProgressTest, WritesNoLinesForAShortRun) {
  Progress progress = make({.form = ProgressStyle::Form::lines}, 100);
  for (std::uint64_t i = 1; i <= 100; ++i) {
    pass(std::chrono::milliseconds{9});
    progress.round(round(i));
  }
  EXPECT_EQ(shown(), "");
}

TEST_F(ProgressTest, WritesAtMostOneLinePerRound) {
  Progress progress = make({.form = ProgressStyle::Form::lines}, 3);
  for (std::uint64_t i = 1; i <= 3; ++i) {
    pass(std::chrono::seconds{5});
    progress.round(round(i));
  }
  const std::string text = shown();
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 3);
}

TEST_F(ProgressTest, StartsAgainForComparisonsAndSaysWhatTheyAre) {
  Progress progress = make({.form = ProgressStyle::Form::lines}, 4);
  const auto run = [&] {
    for (std::uint64_t i = 1; i <= 4; ++i) {
      pass(std::chrono::seconds{2});
      progress.round(round(i));
    }
  };
  run();
  EXPECT_THAT(shown(), testing::EndsWith("round 4/4, accuracy 93.1 %\n"));
  progress.begin_comparison("nobody attacks", 1, 2);
  run();
  EXPECT_THAT(shown(),
              testing::StartsWith("comparison 1 of 2 (nobody attacks), round 1/4, accuracy 93.1 %, 14 s left\n"));
  progress.begin_comparison("attacked under mean", 2, 2);
  run();
  EXPECT_THAT(shown(), testing::EndsWith("comparison 2 of 2 (attacked under mean), round 4/4, accuracy 93.1 %\n"));
}

TEST_F(ProgressTest, DrawsTheBarAtMostTenTimesPerSecond) {
  Progress progress = make({.form = ProgressStyle::Form::bar, .width = 80}, 1000);
  for (std::uint64_t i = 1; i <= 1000; ++i) {
    progress.round(round(i));
    pass(std::chrono::milliseconds{1});
  }
  const std::string text = shown();
  EXPECT_EQ(std::count(text.begin(), text.end(), '\r'), 10);
  progress.finish();
  EXPECT_EQ(shown(), "\r\x1b[K");
}

TEST_F(ProgressTest, ShowsADroppedStepAfterASecondOfSilence) {
  Progress progress = make({.form = ProgressStyle::Form::bar, .width = 80}, 0);
  progress.step(0.1, "small");
  progress.step(0.2, "large");
  progress.tick();
  EXPECT_EQ(shown().find("large"), std::string::npos);
  pass(std::chrono::milliseconds{2500});
  progress.tick();
  EXPECT_NE(shown().find("] 2 s so far, large\x1b[K"), std::string::npos);
}

TEST_F(ProgressTest, FitsTheBarIntoTheTerminal) {
  for (const std::uint32_t width : {1U, 5U, 20U, 40U, 60U, 80U, 300U}) {
    Progress progress = make({.form = ProgressStyle::Form::bar, .width = width}, 1000);
    progress.round(round(500));
    const std::string text = shown();
    const std::size_t frame = std::string_view{"\r\x1b[K"}.size();
    EXPECT_LE(text.size() - frame, width - 1) << text;
    EXPECT_EQ(text.find("\x1b[32m"), std::string::npos);
  }
  Progress colored = make({.form = ProgressStyle::Form::bar, .color = true, .width = 80}, 10);
  colored.round(round(5));
  EXPECT_THAT(shown(), HasSubstr("\x1b[32m=="));
}

TEST_F(ProgressTest, DropsUpdatesIfNobodyReads) {
  Progress progress = make({.form = ProgressStyle::Form::bar, .width = 80}, 1'000'000);
  // Nobody reads, so the pipe fills up. Further updates must be dropped instead of blocking.
  ASSERT_EQ(::fcntl(ends_[1], F_SETFL, 0), 0) << "cannot make the pipe blocking, like a terminal";
  for (std::uint64_t i = 1; i <= 20'000; ++i) {
    progress.round(round(i));
    pass(std::chrono::milliseconds{100});
  }
  const std::string text = shown();
  EXPECT_GT(text.size(), 4096U);
  EXPECT_LT(text.size(), 20'000U * 60);
}

TEST_F(ProgressTest, WritesNothingIfSilent) {
  Progress progress = make({.form = ProgressStyle::Form::silent}, 10);
  for (std::uint64_t i = 1; i <= 10; ++i) progress.round(round(i));
  progress.finish();
  EXPECT_EQ(shown(), "");
}

TEST_F(ProgressTest, ChoosesPlainLinesForAPipe) {
  EXPECT_EQ(ProgressStyle::detect(ends_[1]).form, ProgressStyle::Form::lines);
}

}  // namespace
}  // namespace stakemine::report::words_test
