// SPDX-License-Identifier: Apache-2.0
// Whole runs with collateral, pay by weight, downtime, a falling emission and vesting.
#include "experiment/changed_run.hpp"

#include <cmath>
#include <vector>

#include <gmock/gmock.h>

namespace stakemine::experiment::small_network::pay_by_weight_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// The miner "b" is down during the first round, which takes until the deadline.
constexpr const char* kOutage = R"({"seed": 1, "rounds": 4, "task": {"type": "synthetic", "shards": 40},
    "miners": [{"name": "a", "count": 3}, {"name": "b"}], "protocol": {"deadline": "100 s"},
    "allocation": {"type": "largest_remainder", "weighting": {"type": "collateral", "base": 1}},
    "faults": {"churn": [{"type": "window", "groups": ["b"], "until": "50 s"}]},
    "incentives": {"emission_per_epoch": 400, "reward": "weight", "slashing": {"downtime": 0.5}}})";

RunResult outage(const Changes& changes) {
  return simulate(changed(kOutage, changes));
}

TEST(Gonka, PaysSlashesAndLocksByItsFormulas) {
  const RunResult result = simulate(read_config(STAKEMINE_SOURCE_DIR "/configs/networks/gonka.json"));
  double emitted = 0, locked = 0;
  for (int epoch = 1; epoch <= 30; ++epoch) {
    const double emission = 323'000e9 * std::exp(-0.000475 * (epoch - 1));
    emitted += emission;
    locked += 0.92 * emission * (1 - (30 - epoch) / 180.0);
  }
  const incentive::LedgerTotals& ledger = result.summary.money.ledger;
  const auto share = [&](incentive::Money money) { return static_cast<double>(money) / emitted; };
  EXPECT_TRUE(ledger.conserved());
  EXPECT_NEAR(share(ledger.emitted), 1, 1e-12);
  EXPECT_NEAR(share(ledger.treasury), 0.08, 1e-12);
  EXPECT_NEAR(share(ledger.vesting), locked / emitted, 1e-11);
  EXPECT_EQ(sum_from(0, result.miners.vesting), static_cast<std::uint64_t>(ledger.vesting));
  std::vector<double> shares(12, 0.05);
  shares.insert(shares.end(), {0.3, 0.01, 0.01, 0, 0});
  for (std::size_t miner = 0; miner < shares.size(); ++miner)
    EXPECT_NEAR(share(result.miners.reward.at(miner)), shares[miner], 1e-12) << miner;
  EXPECT_NEAR(result.miners.stake_at_end.at(15), std::pow(0.9, 30), 2e-8);
  EXPECT_NEAR(result.miners.stake_at_end.at(16), std::pow(0.8, 30), 2e-8);
  EXPECT_EQ(result.holders.profit.at(0), static_cast<double>(result.miners.reward.at(0))) << "locked pay counts";
  EXPECT_THAT(result.summary.not_modelled, testing::Contains("users' fees"));
}

TEST(Downtime, IsJudgedOverTheShardsOfAnEpoch) {
  const RunResult each = outage({});
  EXPECT_THAT(each.miners.reward, ElementsAre(400, 400, 400, 300));
  EXPECT_THAT(each.miners.stake_at_end, ElementsAre(1, 1, 1, 0.5));
  const Changes one_epoch{"/incentives/rounds_per_epoch=4"};
  EXPECT_EQ(outage(one_epoch + Changes{"/incentives/slashing/missed_share=0.24"}).miners.reward.at(3), 0U);
  EXPECT_EQ(outage(one_epoch + Changes{"/incentives/slashing/missed_share=0.25"}).miners.reward.at(3), 100U);
}

TEST(Downtime, WithoutAPenaltyOnlyWithholdsPayByWeight) {
  for (const char* slashing : {"/incentives/slashing=null", R"(/incentives/slashing={"jail_rounds": 9})"}) {
    const RunResult result = outage({slashing});
    EXPECT_THAT(result.miners.reward, ElementsAre(400, 400, 400, 300));
    EXPECT_EQ(result.summary.money.flows.offences, 0U);
  }
}

TEST(Downtime, IsFoundInEveryWayOfCollectingUpdates) {
  for (const Changes& way :
       {Changes{"/protocol/reassign=1"}, Changes{"/protocol/replication/copies=2", "/faults/churn/0/until=1 s"},
        Changes{R"(/privacy={"secure_aggregation": {"dropout": 0.25, "colluding": 0}})"},
        asynchronous(4) + Changes{"/rounds=60"}}) {
    const RunResult result = outage(way + Changes{"/incentives/reward=work"});
    EXPECT_THAT(result.miners.stake_at_end, ElementsAre(1, 1, 1, 0.5)) << way.front();
  }
}

TEST(Downtime, SparesAMinerThatHasLeft) {
  EXPECT_EQ(outage({"/faults/churn/0/effect=leave"}).summary.money.flows.offences, 0U);
}

TEST(Collateral, LosesWeightWithSlashedStake) {
  const RunResult result = outage({"/allocation/weighting/base=0", "/incentives/emission_per_epoch=700"});
  EXPECT_THAT(result.miners.reward, ElementsAre(775, 775, 775, 300));
}

TEST(Collateral, IsSharedByTheIdentitiesOfAnOwner) {
  const RunResult result = outage({"/rounds=1", "/faults=null", "/report/split_pairs=0",
                                   R"(/miners=[{"capacity": {"type": "explicit", "values": [1, 3]}},
                                               {"capacity": 4, "confirmed": 2, "identities": 2}])"});
  EXPECT_THAT(result.miners.reward, ElementsAre(50, 150, 50, 50));
}

TEST(Collateral, ConfirmsADrawnCapacityByDefault) {
  const RunResult result =
      outage({"/faults=null", R"(/miners/0/capacity={"type": "lognormal", "median": 1, "sigma": 1})",
              "/miners/1/confirmed=1"});
  EXPECT_LT(static_cast<std::uint64_t>(result.summary.money.ledger.treasury), 16U) << "only rounding is withheld";
}

TEST(Collateral, NamesWhatCannotWork) {
  EXPECT_THAT(refusal_of(kOutage, {"/miners/0/capacity=0", "/miners/1/capacity=0"}),
              HasSubstr("/miners/0/capacity: no miner has any weight"));
  EXPECT_THAT(refusal_of(kOutage, {"/miners/1/confirmed=-1"}), HasSubstr("/miners/1/confirmed"));
  EXPECT_THAT(outage({"/miners/1/confirmed=0", "/incentives/reward=work"}).summary.warnings,
              testing::Contains(HasSubstr("/miners/1/confirmed has no effect")));
}

TEST(Vesting, IsRefusedBeforeItTakesTooMuchMemory) {
  EXPECT_THAT(refusal_of(kOutage, {"/miners/0/count=1000000", "/rounds=1000", "/incentives/vesting_epochs=180",
                                   "/runtime/memory_limit=2 GB"}),
              HasSubstr("/incentives/vesting_epochs: the run would need about 4.03 GB"));
  EXPECT_EQ(refusal_of(kOutage, {"/incentives/vesting_epochs=1e12", "/runtime/memory_limit=10 MB"}), "accepted");
}

TEST(Vesting, IsRefusedIfDelegatorsLeaveAPoolThatCompounds) {
  EXPECT_THAT(refusal_of(kOutage, {"/incentives/vesting_epochs=2", "/incentives/compound=true",
                                   R"(/incentives/delegation=[{"to": "a", "delegators": [{"name": "d"}]}])",
                                   R"(/incentives/withdrawals=[{"group": "d", "round": 2}])"}),
              HasSubstr("/incentives/withdrawals/0/group: a withdrawal of delegators is not simulated"));
}

TEST(PayByWeight, GoesOnFromTheMiddleOfAnEpoch) {
  const ExperimentConfig config = changed(
      kOutage,
      {"/rounds=12", "/incentives/rounds_per_epoch=3", "/incentives/vesting_epochs=2",
       "/incentives/emission_schedule=inverse", "/incentives/compound=true", "/allocation/weighting/base=0.1",
       "/incentives/emission_per_epoch=1000000000", "/allocation/weighting/stake_per_capacity=5",
       R"(/miners/0/behavior={"type": "intermittent", "behavior": "free_rider", "share": 0.2})",
       R"(/protocol/verification={"type": "audit", "probability": 1})", "/incentives/slashing/wrong_result=0.1"});
  const RunResult whole = simulate(config);
  for (const Round round : {1U, 2U, 4U, 8U, 9U}) {
    const RunResult resumed = resumed_after(round, config);
    EXPECT_EQ(resumed.summary.digest, whole.summary.digest) << round;
    EXPECT_EQ(resumed.miners.vesting, whole.miners.vesting) << round;
    EXPECT_EQ(resumed.miners.stake_at_end, whole.miners.stake_at_end) << round;
  }
}

}  // namespace
}  // namespace stakemine::experiment::small_network::pay_by_weight_test
