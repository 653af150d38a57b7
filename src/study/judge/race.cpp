// SPDX-License-Identifier: Apache-2.0
#include "study/judge/race.hpp"

#include "study/batch/together.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

struct Racer {
  const Entrant* entrant = nullptr;
  std::vector<Probe> runs{};
};

double score_of_racer(const Racer& racer, const Scorer& scorer) {
  return racer.entrant->price * scorer.cost(racer.runs);
}

// Returns for each seed the logarithm of the factor by which the rival scores worse than the leader.
std::vector<double> gaps_between(const Racer& rival, const Racer& leader, const Scorer& scorer) {
  constexpr double kFailure = 1e99;
  const auto logarithm = [&](const Racer& racer, std::size_t seed) {
    return std::log(racer.entrant->price * std::min(kFailure, scorer.cost({&racer.runs[seed], 1})));
  };
  std::vector<double> gaps;
  for (std::size_t seed = 0; seed < std::min(rival.runs.size(), leader.runs.size()); ++seed)
    gaps.push_back(logarithm(rival, seed) - logarithm(leader, seed));
  return gaps;
}

// A rival needs further seeds as long as it may be better than the leader by the price of two changed settings.
bool may_overtake(const Racer& rival, const Racer& leader, const Scorer& scorer) {
  const std::optional<statistics::Interval> gap = statistics::student_interval(gaps_between(rival, leader, scorer));
  return gap && gap->low < -2 * std::log(kPriceOfStep);
}

// A rival does not start if it has lost under every seed of the search, and by more than the favourite's luck there.
std::vector<Racer> starters_of(std::span<const Entrant> field, std::uint64_t seeds, const Scorer& scorer) {
  const Entrant& favourite = field.front();
  const double luck = std::max(1.0, scorer.cost(favourite.run(seeds)) / scorer.cost(favourite.screened));
  std::vector<Racer> starters{{&favourite}};
  for (const Entrant& rival : field.subspan(1))
    if (std::ranges::min(gaps_between({&rival, rival.screened}, {&favourite, favourite.screened}, scorer)) <
        std::log(luck))
      starters.push_back({&rival});
  return starters;
}

}  // namespace

std::optional<std::size_t> race(std::span<const Entrant> field, const Scorer& scorer) {
  constexpr std::uint64_t kMostSeeds = 12;
  if (field.empty()) return std::nullopt;
  const auto score = [&](const Racer& racer) { return score_of_racer(racer, scorer); };
  std::vector<Racer> racers = starters_of(field, kSeedsOfLap, scorer);
  for (std::uint64_t seeds = kSeedsOfLap;; seeds += kSeedsOfLap) {
    for_each_together(racers, [&](Racer& racer) { racer.runs = racer.entrant->run(seeds); });
    std::erase_if(racers, [&](const Racer& racer) { return std::isinf(score(racer)); });
    if (racers.empty()) return std::nullopt;
    const Racer leader = std::ranges::min(racers, {}, score);
    std::erase_if(racers, [&](const Racer& racer) {
      return racer.entrant != leader.entrant && !may_overtake(racer, leader, scorer);
    });
    if (racers.size() == 1 || seeds == kMostSeeds) return static_cast<std::size_t>(leader.entrant - field.data());
  }
}

}  // namespace stakemine::study
