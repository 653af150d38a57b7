// SPDX-License-Identifier: Apache-2.0
#include "privacy/privacy_account.hpp"

#include "stakemine/core/random.hpp"

#include "privacy/attacks.hpp"
#include "privacy/budgeted_loss.hpp"
#include "privacy/fixed_point.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numbers>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::privacy::privacy_account_test {
namespace {

using testing::ElementsAre;

constexpr double kDelta = 1e-5;

TEST(PrivacyAccount, GivesEachMinerItsOwnEpsilon) {
  PrivacyAccount account{std::vector<double>(3, 0.1), kDelta};
  account.set_amounts(std::vector<double>{1, 4, 0});
  account.set_noise_multiplier(1.5);
  account.count(std::vector<MinerIndex>{0, 1, 2});
  account.count(std::vector<MinerIndex>{0});
  const double light = epsilon_of({0.1, 6, 2}, kDelta), heavy = epsilon_of({0.1, 1.5, 1}, kDelta);
  EXPECT_THAT(account.epsilons(), ElementsAre(light, heavy, 0));
  EXPECT_EQ(account.largest().epsilon, std::max(light, heavy));
  const BudgetedLoss loss{1, {}, kDelta};
  EXPECT_EQ(loss.epsilon(account, 1), epsilon_of({0.1, 1.5, 2}, kDelta));
}

TEST(PrivacyAccount, InterpolatesAmongManyRatesToElevenDigits) {
  KeyedRandom random{1, Purpose::test};
  for (const double power : {0.0, 1.0, 1.001}) {
    std::vector<double> rates(3000), amounts;
    for (double& rate : rates) rate = std::min(1.0, 0.2 * std::exp(0.2 * random.normal()));
    for (const double rate : rates) amounts.push_back(std::pow(rate, power));  // The last power gives no line.
    PrivacyAccount account{rates, kDelta, 5};
    account.set_amounts(amounts);
    account.set_noise_multiplier(2);
    account.count_all();
    const std::vector<double> epsilons = account.epsilons();
    for (MinerIndex miner = 0; miner < rates.size(); miner += 20)
      ASSERT_NEAR(epsilons[miner] / epsilon_of(account.published_about(miner), kDelta), 1, 1e-11) << rates[miner];
    EXPECT_EQ(std::ranges::max(epsilons), account.largest().epsilon) << power;
  }
}

TEST(PrivacyAccount, ComparesAllMinersWithTheLargestEpsilon) {
  KeyedRandom random{1, Purpose::test};
  for (int trial = 0; trial < 20; ++trial) {
    constexpr std::size_t kMiners = 30;
    std::vector<double> rates(kMiners), amounts(kMiners);
    for (double& rate : rates) rate = random.uniform();
    for (double& amount : amounts) amount = random.uniform();
    PrivacyAccount account{rates, kDelta};
    account.set_amounts(amounts);
    account.set_noise_multiplier(2);
    for (int round = 0; round < 10; ++round) {
      std::vector<MinerIndex> used;
      for (MinerIndex miner = 0; miner < kMiners; ++miner)
        if (random.below(2) == 0) used.push_back(miner);
      account.count(used);
    }
    EXPECT_EQ(account.largest().epsilon, std::ranges::max(account.epsilons()));
  }
}

TEST(PrivacyAccount, FindsTheNoiseThatKeepsEverybodyToTheBudget) {
  PrivacyAccount account{{0.5, 0.1, 0.9}, kDelta};
  account.set_amounts(std::vector<double>{1, 2, 0.5});
  account.set_noise_multiplier(BudgetedLoss{1, {}, kDelta}.required_noise(account, 2, 40));
  for (int round = 0; round < 40; ++round) account.count_all();
  EXPECT_LE(account.largest().epsilon, 2);
  EXPECT_GT(account.largest().epsilon, 1.999);
}

// The reference integrates the divergence of k records, of which a binomial number is drawn, against normal noise.
TEST(DivergencesOfGroup, BoundThoseOfABinomialNumberOfRecords) {
  constexpr std::uint64_t kRows = 3;
  constexpr double kRate = 0.2, kNoise = 4, kStep = 0.01;
  const std::vector<double> chances{0.512, 0.384, 0.096, 0.008};
  const std::vector<double> bounds = divergences_of_group(measure_loss({kRate, kNoise, 1}, kDelta).divergences, kRows);
  for (std::size_t index = 0; default_orders()[index] <= 16; ++index) {
    const double order = default_orders()[index];
    double mean = 0;
    for (int point = -2000; point < 4000; ++point) {
      const double x = point * kStep;
      double ratio = 0;
      for (std::size_t drawn = 0; drawn <= kRows; ++drawn) {
        const double shift = static_cast<double>(drawn) / kNoise;
        ratio += chances[drawn] * std::exp(shift * x - shift * shift / 2);
      }
      mean += std::exp(order * std::log(ratio) - x * x / 2) * kStep / std::sqrt(2 * std::numbers::pi);
    }
    const double exact = std::log(mean) / (order - 1);
    EXPECT_GE(bounds[index], exact) << "order " << order;
    EXPECT_LE(bounds[index], 3 * exact) << "order " << order;
  }
  EXPECT_TRUE(std::isinf(bounds.back()));
}

TEST(FixedPoint, SumsFitAndWrapAround) {
  for (const unsigned bits : {32U, 64U}) {
    const FixedPoint numbers{10, 3, bits};
    const std::uint64_t sum = numbers.encode(5) + numbers.encode(-7.25) + numbers.encode(-7.75);
    EXPECT_NEAR(numbers.decode(sum), -10, 2 * numbers.step());
    const double period = numbers.step() * std::ldexp(1.0, static_cast<int>(bits));
    EXPECT_NEAR(numbers.decode(numbers.encode(3 + period)), 3, 1e-6);
  }
  const FixedPoint numbers{1, 1, 64};
  EXPECT_EQ(numbers.encode(std::numeric_limits<double>::infinity()), std::uint64_t{1} << 63);
}

// An update that is clipped, and then rounded to 32 or 16 bits, can be slightly longer than the clip.
TEST(FixedPoint, ASumAtItsLimitKeepsItsSign) {
  for (const unsigned bits : {32U, 64U})
    for (const double term : {0.5, -0.5, 0.5 + 3e-8, -0.5005}) {
      const FixedPoint numbers{2, 4, bits};
      EXPECT_NEAR(numbers.decode(4 * numbers.encode(term)), 4 * term, 1e-8) << bits;
    }
}

TEST(MembershipAuc, CountsPairsAndHalvesTies) {
  EXPECT_DOUBLE_EQ(membership_auc({1, 2}, {3}), 1);
  EXPECT_DOUBLE_EQ(membership_auc({1, 2, 3}, {2}), 0.5);
  EXPECT_DOUBLE_EQ(membership_auc({5, 1}, {2, 0, 5}), (0.5 + 1 + 1) / 6);
}

TEST(IsRecord, AcceptsOnePercentOfDifference) {
  EXPECT_TRUE(is_record(1.009 * 1.009, 1.009, 1));
  EXPECT_FALSE(is_record(1.011 * 1.011, 1.011, 1));
}

}  // namespace
}  // namespace stakemine::privacy::privacy_account_test
