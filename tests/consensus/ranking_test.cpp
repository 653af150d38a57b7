// SPDX-License-Identifier: Apache-2.0
// The behaviour "ranking" against a plain version of its formulas.
#include "consensus/rater/ranking_rater.hpp"

#include <cmath>
#include <limits>
#include <numeric>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::consensus::ranking_test {
namespace {

using testing::DoubleEq;
using testing::ElementsAre;
using Numbers = std::vector<double>;
using Miners = std::vector<std::uint32_t>;

constexpr double kMissing = std::numeric_limits<double>::quiet_NaN();

// One term for each pair of players, as the header states it. Gains are finite.
std::vector<Skill> plain_match(const std::vector<Skill>& before, const Miners& miners, const Numbers& gains,
                               const RankingRater::Options& options) {
  const auto variance = [&](std::size_t i) { return std::pow(before[miners[i]].sigma, 2) + std::pow(options.tau, 2); };
  double c = 0;
  for (std::size_t i = 0; i < miners.size(); ++i) c += variance(i) + std::pow(options.beta, 2);
  c = std::sqrt(c);
  std::vector<Skill> after = before;
  for (std::size_t i = 0; i < miners.size(); ++i) {
    double omega = 0, delta = 0;
    for (std::size_t q = 0; q < miners.size(); ++q) {
      if (gains[q] < gains[i]) continue;
      double sum = 0, tied = 0;
      for (std::size_t j = 0; j < miners.size(); ++j) {
        if (gains[j] <= gains[q]) sum += std::exp(before[miners[j]].mu / c);
        if (gains[j] == gains[q]) ++tied;
      }
      const double p = std::exp(before[miners[i]].mu / c) / sum;
      omega += ((q == i ? 1 : 0) - p) / tied;
      delta += p * (1 - p) / tied;
    }
    after[miners[i]].mu += omega * variance(i) / c;
    after[miners[i]].sigma =
        std::sqrt(variance(i) * std::max(1 - delta * std::pow(std::sqrt(variance(i)) / c, 3), 1e-4));
  }
  return after;
}

Numbers ratings_of(const RankingRater& rater, const std::vector<Skill>& skills) {
  Miners miners(skills.size());
  std::iota(miners.begin(), miners.end(), 0U);
  Numbers ratings(skills.size());
  KeyedRandom random{1, Purpose::test};
  rater.rate({.miners = miners, .skills = skills}, random, ratings);
  return ratings;
}

TEST(Ranking, AgreesWithThePlainFormulasOverManyMatchesWithTies) {
  const RankingRater::Options options{.beta = 3, .tau = 0.2};
  std::vector<Skill> skills(20), expected(20);
  KeyedRandom random{5, Purpose::test};
  Miners miners(20);
  std::iota(miners.begin(), miners.end(), 0U);
  for (int epoch = 0; epoch < 200; ++epoch) {
    shuffle(std::span{miners}, random);
    const Miners players(miners.begin(), miners.begin() + 2 + static_cast<std::ptrdiff_t>(random.below(12)));
    Numbers gains, plain_gains;
    for (const std::uint32_t miner : players) {
      const bool is_missing = random.below(5) == 0;
      gains.push_back(is_missing ? kMissing : static_cast<double>(random.below(2 + miner)) - 3);
      plain_gains.push_back(is_missing ? -1000 : gains.back());
    }
    RankingRater{options}.learn({.miners = players, .gains = gains}, skills);
    expected = plain_match(expected, players, plain_gains, options);
  }
  for (std::size_t miner = 0; miner < skills.size(); ++miner) {
    EXPECT_NEAR(skills[miner].mu, expected[miner].mu, 1e-11);
    EXPECT_NEAR(skills[miner].sigma, expected[miner].sigma, 1e-11);
  }
}

TEST(Ranking, ASinglePlayerKeepsItsSkillButIsTestedOnItsOwnData) {
  std::vector<Skill> skills(1);
  const RankingRater rater{{.own_data = OwnDataTest{.rate = 0.25}}};
  rater.learn({.miners = Miners{0}, .gains = Numbers{0.1}, .own_gains = Numbers{0.2}}, skills);
  EXPECT_EQ(skills[0].mu, 25);
  EXPECT_EQ(skills[0].sigma, 25.0 / 3);
  EXPECT_EQ(skills[0].own_data, 0.25);
}

TEST(Ranking, EqualAndMissingGainsFailTheTestOfOwnData) {
  std::vector<Skill> skills(3, {.own_data = 0.5});
  RankingRater{{.own_data = OwnDataTest{.rate = 0.5}}}.learn(
      {.miners = Miners{0, 1, 2}, .gains = Numbers{-0.3, 0.1, kMissing}, .own_gains = Numbers{-0.2, 0.1, 9}}, skills);
  EXPECT_EQ(skills[0].own_data, 0.75);
  EXPECT_EQ(skills[1].own_data, -0.25);
  EXPECT_EQ(skills[2].own_data, -0.25);
}

TEST(Ranking, RatesByScoresOrByTheirRanks) {
  const std::vector<Skill> skills{{10, 1, 0.5}, {2, 1, 1}, {30, 1, 0.05}, {10, 1, 0.5}, {}, {9, 1, 0.1}};
  EXPECT_THAT(ratings_of(RankingRater{{}}, skills), ElementsAre(7, 0, 27, 7, 0, 6));
  EXPECT_THAT(ratings_of(RankingRater{{.own_data = OwnDataTest{.minimum = 0.1}}}, skills),
              ElementsAre(3.5, 0, 0, 3.5, 0, DoubleEq(0.6)));
  EXPECT_THAT(ratings_of(RankingRater{{.by_rank = {5, 3, 2}}}, skills), ElementsAre(3, 0, 5, 2, 0, 0));
  EXPECT_THAT(ratings_of(RankingRater{{.by_rank = {6, 5, 4, 3, 2, 1}}}, skills), ElementsAre(5, 0, 6, 4, 0, 3));
}

// exp(μ / c) is beyond the range of a double here. The expected order changes nothing.
TEST(Ranking, StaysFiniteIfSkillsAreFarApart) {
  std::vector<Skill> skills{{1000, 0.01}, {0, 0.01}, {-1000, 0.01}};
  RankingRater{{.beta = 0.01, .tau = 0}}.learn({.miners = Miners{0, 1, 2}, .gains = Numbers{3, 2, 1}}, skills);
  EXPECT_THAT((Numbers{skills[0].mu, skills[1].mu, skills[2].mu}), ElementsAre(1000, 0, -1000));
  EXPECT_DOUBLE_EQ(skills[2].sigma, 0.01);
}

}  // namespace
}  // namespace stakemine::consensus::ranking_test
