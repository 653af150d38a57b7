// SPDX-License-Identifier: Apache-2.0
#include "privacy/accounting.hpp"

#include <cmath>
#include <limits>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::privacy::accounting_test {
namespace {

constexpr double kInfinity = std::numeric_limits<double>::infinity();

// For whole orders, the expectation is a binomial sum.
double divergence_by_binomials(double rate, double noise, int order) {
  double expectation = 0, choose = 1;
  for (int k = 0; k <= order; ++k) {
    expectation +=
        choose * std::pow(1 - rate, order - k) * std::pow(rate, k) * std::exp(k * (k - 1) / (2 * noise * noise));
    choose *= static_cast<double>(order - k) / (k + 1);
  }
  return std::log(expectation) / (order - 1);
}

TEST(RenyiDivergence, EqualsTheBinomialSumForWholeOrders) {
  for (const double rate : {0.01, 0.3, 0.9, 0.999})
    for (const double noise : {0.4, 1.0, 7.0})
      for (const int order : {2, 3, 10, 30}) {
        const double expected = divergence_by_binomials(rate, noise, order);
        EXPECT_NEAR(renyi_divergence(rate, noise, order), expected, 1e-9 * expected + 1e-15)
            << rate << " " << noise << " " << order;
      }
}

TEST(RenyiDivergence, HasClosedFormsAtTheEnds) {
  EXPECT_DOUBLE_EQ(renyi_divergence(1, 2, 1.5), 1.5 / 8);
  EXPECT_EQ(renyi_divergence(0, 0, 2), 0);
  EXPECT_EQ(renyi_divergence(0.1, 0, 2), kInfinity);
  EXPECT_EQ(renyi_divergence(0.1, kInfinity, 2), 0);
}

TEST(RenyiDivergence, KeepsItsDigitsWhenItIsTiny) {
  // For much noise, it is α q² / (2 z²).
  EXPECT_NEAR(renyi_divergence(1e-6, 1000, 1.1) / (1.1 * 1e-12 / 2e6), 1, 1e-5);
}

TEST(Epsilon, OfAFewOrdersIsThatOfAll) {
  for (const double rate : {1e-4, 0.1, 1.0})
    for (const double noise : {0.3, 1.0, 20.0})
      for (const double rounds : {1.0, 1000.0}) {
        const Exposure exposure{rate, noise, rounds};
        EXPECT_DOUBLE_EQ(epsilon_of(exposure, 1e-5), measure_loss(exposure, 1e-5).epsilon);
      }
}

TEST(Epsilon, IsZeroForAUnitThatNeverTookPart) {
  EXPECT_EQ(epsilon_of({.rate = 0, .noise_multiplier = 0, .rounds = 5}, 1e-5), 0);
  EXPECT_EQ(epsilon_of({.rate = 1, .noise_multiplier = 0, .rounds = 0}, 1e-5), 0);
  EXPECT_EQ(epsilon_of({.rate = 1, .noise_multiplier = 0, .rounds = 1}, 1e-5), kInfinity);
}

TEST(BestGuess, IsACertaintyWithoutProtectionAndACoinTossWithoutLoss) {
  EXPECT_DOUBLE_EQ(best_guess(kInfinity, 1e-5, kInfinity), 1);
  EXPECT_DOUBLE_EQ(best_guess(0, 0, 0), 0.5);
  EXPECT_NEAR(best_guess(std::log(3.0), 0, 10), 0.75, 1e-15);  // (3 − 1) / (3 + 1) = 1/2
}

TEST(RequiredNoise, IsTheLeastThatKeepsToEpsilon) {
  for (const double rate : {0.01, 1.0})
    for (const double epsilon : {0.1, 3.0, 50.0}) {
      const double noise = required_noise(rate, 100, epsilon, 1e-5);
      EXPECT_LE(epsilon_of({rate, noise, 100}, 1e-5), epsilon);
      EXPECT_GT(epsilon_of({rate, noise * (1 - 1e-5), 100}, 1e-5), epsilon);
    }
  EXPECT_EQ(required_noise(0, 100, 1, 1e-5), 0);
}

}  // namespace
}  // namespace stakemine::privacy::accounting_test
