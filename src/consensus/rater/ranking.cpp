// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "consensus/rater/ranking_rater.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::consensus {
namespace {

constexpr double kLastPlace = -std::numeric_limits<double>::infinity();

struct RankedPlayer {
  Skill* skill = nullptr;
  double gain = 0;
  double variance = 0;  // v
  double strength = 0;  // ln e, up to a constant
};

// The players [first, end) have the same gain.
struct TiedPlayers {
  std::size_t first = 0, end = 0;
  double log_sum = 0;  // ln Σ e over the players [0, end)
};

// Uses logarithms, because exp(μ / c) overflows if c is small. \param players from the worst to the best.
std::vector<TiedPlayers> ties_of(const std::vector<RankedPlayer>& players) {
  std::vector<TiedPlayers> ties;
  double log_sum = kLastPlace;
  for (std::size_t i = 0; i < players.size(); ++i) {
    const double strength = players[i].strength;
    log_sum = std::max(log_sum, strength) + std::log1p(std::exp(-std::abs(log_sum - strength)));
    if (i == 0 || players[i].gain != players[i - 1].gain) ties.push_back({.first = i});
    ties.back().end = i + 1;
    ties.back().log_sum = log_sum;
  }
  return ties;
}

// The A_q players of a place add the same terms, so each place counts once. If p is a player's p_iq at its own place,
// it is p · r at a better one, where r is the quotient of the two sums of e. Σr and Σr² grow from place to place.
void play_match(const Match& match, const RankingRater::Options& options, std::span<Skill> skills) {
  std::vector<RankedPlayer> players;
  double largest_mu = kLastPlace;
  for (std::size_t i = 0; i < match.miners.size(); ++i) {
    Skill& skill = skills[match.miners[i]];
    players.push_back({.skill = &skill,
                       .gain = std::isfinite(match.gains[i]) ? match.gains[i] : kLastPlace,
                       .variance = skill.sigma * skill.sigma + options.tau * options.tau});
    largest_mu = std::max(largest_mu, skill.mu);
  }
  const double c = std::sqrt(
      tree_sum_of(players.size(), [&](std::size_t i) { return players[i].variance + options.beta * options.beta; }));
  for (RankedPlayer& player : players) player.strength = (player.skill->mu - largest_mu) / c;
  std::stable_sort(players.begin(), players.end(), [](const auto& a, const auto& b) { return a.gain < b.gain; });
  const std::vector<TiedPlayers> ties = ties_of(players);
  constexpr double kMinShrinking = 0.0001;
  double quotients = 0, squares = 0, log_better = ties.back().log_sum;
  for (std::size_t index = ties.size(); index-- > 0;) {
    const TiedPlayers& tie = ties[index];
    const double quotient = std::exp(tie.log_sum - log_better);
    quotients = 1 + quotient * quotients;
    squares = 1 + quotient * quotient * squares;
    log_better = tie.log_sum;
    for (std::size_t i = tie.first; i < tie.end; ++i) {
      const RankedPlayer& player = players[i];
      const double p = std::exp(player.strength - tie.log_sum), spread = std::sqrt(player.variance) / c;
      const double omega = 1 / static_cast<double>(tie.end - tie.first) - p * quotients;
      const double delta = p * quotients - p * p * squares;
      player.skill->mu += omega * player.variance / c;
      player.skill->sigma = std::sqrt(player.variance * std::max(1 - delta * spread * spread * spread, kMinShrinking));
    }
  }
}

// Replaces scores by the entries of their ranks.
void rate_by_rank(std::span<const double> by_rank, std::span<double> scores) {
  std::vector<std::size_t> order;
  for (std::size_t i = 0; i < scores.size(); ++i)
    if (scores[i] > 0) order.push_back(i);
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) { return scores[a] > scores[b]; });
  for (std::size_t rank = 0; rank < order.size(); ++rank)
    scores[order[rank]] = rank < by_rank.size() ? by_rank[rank] : 0;
}

}  // namespace

const config::ObjectDescription& OwnDataTest::description() {
  static const auto described =
      config::Description<OwnDataTest>("own_data", "Tests whether a miner trains on its own rows.")
          .field("rate", &OwnDataTest::rate,
                 "Weight of a new test in the miner's moving average. A test gives 1 if the update gains more on the "
                 "miner's own rows than on held-out rows, otherwise -1.",
                 {.range = {.minimum = 0, .maximum = 1, .open_minimum = true}})
          .field("minimum", &OwnDataTest::minimum,
                 "The score is multiplied by the moving average, or by 0 if that is below this value.",
                 {.range = config::between(0, 1)});
  return described;
}

const config::ObjectDescription& RankingRater::Options::description() {
  static const auto described =
      config::Description<Options>("ranking", "Keeps a skill for each miner, which changes in a match in each epoch.")
          .field("beta", &Options::beta, "Standard deviation of a miner's performance in a match.",
                 {.range = config::between(1e-6, 1e6)})
          .field("tau", &Options::tau, "Uncertainty that is added before each match, so that skills keep moving.",
                 {.range = config::between(0, 1e6)})
          .field(
              "own_data", &Options::own_data,
              "Tests whether miners train on their own rows; needs the evaluation loss_improvement. Default: no test.")
          .field(
              "by_rank", &Options::by_rank,
              "Ratings of the miners with the best positive scores, from the first place on; all others get 0. If it "
              "is empty, the scores are the ratings.",
              {.range = config::between(0, 1e100)});
  return described;
}

void RankingRater::learn(const Match& match, std::span<Skill> skills) const {
  STAKEMINE_ASSERT(match.gains.size() == match.miners.size(), "expected one gain per player");
  if (match.miners.size() > 1) play_match(match, options_, skills);
  if (!options_.own_data) return;
  STAKEMINE_ASSERT(match.own_gains.size() == match.miners.size(), "expected one gain on own rows per player");
  for (std::size_t i = 0; i < match.miners.size(); ++i) {
    const bool passes = std::isfinite(match.gains[i]) && match.own_gains[i] > match.gains[i];
    double& average = skills[match.miners[i]].own_data;
    average += options_.own_data->rate * ((passes ? 1 : -1) - average);
  }
}

double RankingRater::score(const Skill& skill) const {
  const double bound = std::max(0.0, skill.mu - 3 * skill.sigma);
  if (!options_.own_data) return bound;
  return skill.own_data < options_.own_data->minimum ? 0 : bound * skill.own_data;
}

void RankingRater::do_rate(const RaterView& view, KeyedRandom& /*random*/, std::span<double> ratings) const {
  for (std::size_t i = 0; i < ratings.size(); ++i)
    ratings[i] = score(view.skills.empty() ? Skill{} : view.skills[view.miners[i]]);
  if (!options_.by_rank.empty()) rate_by_rank(options_.by_rank, ratings);
}

}  // namespace stakemine::consensus
