// SPDX-License-Identifier: Apache-2.0
// Rounds in which updates are clipped, noisy or hidden in a sum.
#include "protocol/run_outcome.hpp"
#include "protocol/stages/aggregate_updates.hpp"
#include "protocol/stages/assign_work.hpp"
#include "protocol/stages/close_collection.hpp"
#include "protocol/stages/keep_budget.hpp"
#include "protocol/stages/protect_aggregate.hpp"
#include "protocol/stages/secure_aggregation.hpp"
#include "protocol/stages/stage_run.hpp"
#include "support/reference/masked_sum.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::protocol::private_rounds_test {
namespace {

using privacy::kAggregationPhases;

constexpr std::uint64_t kMiners = 5;

class PrivateRounds : public testing::Test {
 protected:
  PrivateRounds() {
    std::uint64_t first = 0;
    for (std::uint64_t miner = 0; miner < kMiners; ++miner) {
      network_.workload.owned.push_back({first, miner + 1});
      first += miner + 1;
    }
    privacy_.config.clip = 100;
    privacy_.config.secure_aggregation.emplace();
    privacy_.config.secure_aggregation->dropout = 0.4;
    privacy_.config.secure_aggregation->colluding = 0.2;
    network_.setup.privacy = &privacy_;
    network_.setup.protocol.deadline_s = 1;
  }

  // Runs a round in which each miner answers this many phases.
  void run(const std::vector<std::uint8_t>& answered) {
    StageRun run;
    run.misses = [&](std::size_t request, engine::ActorId node) { return request > answered[miner_of(node)]; };
    run_stages(run);
  }
  void run_stages(StageRun& run) {
    AssignWork assign{network_.parts()};
    SecureAggregation aggregation{network_.parts()};
    AggregateUpdates aggregate{network_.parts()};
    round_.begin_next(run.context.time);
    StageRun{}.run(assign, round_);
    run.run(aggregation, round_);
    CloseCollection close{network_.parts()};
    StageRun{}.run(close, round_);
    StageRun{}.run(aggregate, round_);
    aggregation.report(round_, outcome_);
    ++round_.finished;
  }
  // The sum that real masks reveal, divided by the weight of the updates in it.
  std::vector<double> masked_mean(const std::vector<std::uint8_t>& answered) const {
    const auto plan = privacy_.config.secure_aggregation->plan(kMiners).value();
    reference::MaskedRound round;
    round.answered = answered;
    round.neighbors = plan.neighbors;
    round.threshold = plan.threshold;
    round.at_least = plan.at_least;
    double weight = 0;
    for (std::uint64_t miner = 0; miner < kMiners; ++miner) {
      const ShardRange own = network_.workload.owned[miner];
      round.updates.push_back({own.count * own.first, own.count});  // the update of these shards is (first, 1)
      if (answered[miner] >= privacy::kUpdatePhase) weight += static_cast<double>(own.count);
    }
    const auto sum = reference::MaskedSum{round}.unmask();
    if (!sum) return {};
    return {static_cast<double>((*sum)[0]) / weight, static_cast<double>((*sum)[1]) / weight};
  }

  SmallNetwork network_{kMiners, kMiners*(kMiners + 1) / 2};
  PrivacySetup privacy_;
  RoundState round_{network_.workload, UpdateStorage::stored};
  RunOutcome outcome_;
};

TEST_F(PrivateRounds, SecureAggregationEqualsRealMasksForEveryPatternOfDropouts) {
  ASSERT_EQ(privacy_.config.secure_aggregation->plan(kMiners)->neighbors, kMiners - 1) << "so the order has no effect";
  std::vector<std::uint8_t> answered(kMiners);
  std::size_t patterns = 1, unmasked = 0;
  for (std::uint64_t miner = 0; miner < kMiners; ++miner) patterns *= kAggregationPhases + 1;
  for (std::size_t pattern = 0; pattern < patterns; ++pattern) {
    for (std::size_t miner = 0, rest = pattern; miner < kMiners; ++miner, rest /= kAggregationPhases + 1)
      answered[miner] = static_cast<std::uint8_t>(rest % (kAggregationPhases + 1));
    run(answered);
    const std::vector<double> expected = masked_mean(answered);
    ASSERT_EQ(round_.aggregate.result.size(), expected.size()) << "pattern " << pattern;
    ASSERT_EQ(*round_.record["given_up"], expected.empty() ? 1 : 0);
    for (std::size_t i = 0; i < expected.size(); ++i) ASSERT_NEAR(round_.aggregate.result[i], expected[i], 1e-9);
    if (!expected.empty()) ++unmasked;
  }
  EXPECT_GT(unmasked, 100U);
  EXPECT_LT(unmasked, patterns / 2);
}

TEST_F(PrivateRounds, SecureAggregationTakesTheBytesAndTheTimeOfItsFormulas) {
  StageRun run;
  run_stages(run);
  const auto& secure = *privacy_.config.secure_aggregation;
  const std::uint64_t neighbors = secure.plan(kMiners)->neighbors,
                      update_bytes = network_.workload.update_message_bytes();
  double busy_s = 0;
  for (std::size_t phase = 1; phase <= kAggregationPhases; ++phase) {
    const privacy::PhaseBytes bytes = privacy::phase_bytes(phase, neighbors, update_bytes);
    std::uint64_t models = 0;
    for (const ShardRange own : network_.workload.owned)
      if (phase == privacy::kUpdatePhase) models += network_.workload.assignment_bytes(own);
    const PhaseTotals& totals = outcome_.secure_aggregation->phases[phase - 1];
    EXPECT_EQ(totals.bytes_to_miners, kMiners * bytes.to_miner + models) << "phase " << phase;
    EXPECT_EQ(totals.bytes_to_coordinator, kMiners * bytes.to_coordinator) << "phase " << phase;
    busy_s += secure.speed().miner_s(phase, neighbors, update_bytes);
  }
  const double training_s = network_.workload.flops(0, network_.workload.owned.back()) / 1e9;
  const double unmasking_s = static_cast<double>(kMiners) * secure.speed().mask_s(update_bytes);
  EXPECT_NEAR(seconds(run.context.time - VirtualTime{}),
              busy_s + training_s + unmasking_s + kAggregationPhases * seconds(run.travel), 1e-8);
}

TEST_F(PrivateRounds, ARoundThatWasGivenUpCostsTheSentUpdatesAndNamesTheMissing) {
  privacy_.config.noise_multiplier = 2;
  ProtectAggregate protect{network_.parts()};
  run({4, 4, 4, 4, 4});
  StageRun{}.run(protect, round_);
  const double after_one = *round_.record["epsilon"];
  EXPECT_GT(after_one, 0);
  run({0, 1, 2, 4, 4});
  StageRun{}.run(protect, round_);
  EXPECT_DOUBLE_EQ(*round_.record["epsilon"], privacy::epsilon_of({1, 2, 2}, privacy_.config.delta));
  EXPECT_THAT(round_.last_refusal, testing::HasSubstr("dropped out"));
  ASSERT_EQ(outcome_.secure_aggregation->given_up.size(), 1U);
  EXPECT_THAT(outcome_.secure_aggregation->given_up[0].missing, testing::ElementsAre(0, 1, 2));
}

TEST_F(PrivateRounds, ARoundThatWasGivenUpBeforeAnyUpdateCostsNothing) {
  privacy_.config.noise_multiplier = 2;
  ProtectAggregate protect{network_.parts()};
  run({0, 1, 1, 4, 4});
  StageRun{}.run(protect, round_);
  EXPECT_EQ(*round_.record["epsilon"], 0);
}

TEST_F(PrivateRounds, ABudgetEndsTheRunBeforeItIsExceeded) {
  privacy_.config.noise_multiplier = 2;
  privacy_.config.budget = privacy::epsilon_of({1, 2, 3}, privacy_.config.delta);
  ProtectAggregate protect{network_.parts()};
  KeepBudget keep{network_.parts()};
  for (int round = 1; round <= 3; ++round) {
    EXPECT_FALSE(round_.ends_run);
    run({4, 4, 4, 4, 4});
    StageRun{}.run(protect, round_);
    StageRun{}.run(keep, round_);
  }
  EXPECT_TRUE(round_.ends_run);
  EXPECT_DOUBLE_EQ(*round_.record["epsilon"], *privacy_.config.budget);
}

}  // namespace
}  // namespace stakemine::protocol::private_rounds_test
