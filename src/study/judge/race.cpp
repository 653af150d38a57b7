// SPDX-License-Identifier: Apache-2.0
#include "study/judge/race.hpp"

#include "study/batch/together.hpp"
#include "study/judge/figure_estimate.hpp"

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

// A rival needs further seeds as long as it may be better than the leader by the price of two changed settings. One
// seed gives no interval, so it drops only a rival that is far behind.
bool may_overtake(const Racer& rival, const Racer& leader, const Scorer& scorer) {
  const std::vector<double> gaps = gaps_between(rival, leader, scorer);
  const std::optional<statistics::Interval> gap = statistics::student_interval(gaps);
  if (!gap) return gaps.front() < std::log(kGainOfFurtherLine);
  return gap->low < -2 * std::log(kPriceOfStep);
}

std::uint64_t seeds_of_next_lap(std::span<const Racer> racers) {
  std::uint64_t seeds = kSeedsOfLap;
  for (const Racer& racer : racers) seeds = std::min(seeds, racer.entrant->seeds_of_lap);
  return seeds;
}

}  // namespace

std::optional<std::size_t> race(std::span<const Entrant> field, const Scorer& scorer) {
  constexpr std::uint64_t kMaxLaps = 4;
  constexpr std::uint64_t kMaxSeeds = kMaxLaps * kSeedsOfLap;
  const auto score = [&](const Racer& racer) { return score_of_racer(racer, scorer); };
  std::vector<Racer> racers;
  for (const Entrant& entrant : field) racers.push_back({&entrant});
  for (std::uint64_t lap = 1, seeds = 0;; ++lap) {
    seeds = std::min(kMaxSeeds, seeds + seeds_of_next_lap(racers));
    for_each_together(racers, [&](Racer& racer) { racer.runs = racer.entrant->run(seeds); });
    std::erase_if(racers, [&](const Racer& racer) { return std::isinf(score(racer)); });
    if (racers.empty()) return std::nullopt;

    const Racer leader = std::ranges::min(racers, {}, score);
    const bool has_met_faults = has_observed_faults(leader.runs);
    const auto is_beaten = [&](const Racer& racer) {
      return racer.entrant != leader.entrant && !may_overtake(racer, leader, scorer);
    };
    if (has_met_faults) std::erase_if(racers, is_beaten);
    const bool is_last_lap = seeds == kMaxSeeds || (has_met_faults && lap >= kMaxLaps);
    if (racers.size() == 1 || is_last_lap) return static_cast<std::size_t>(leader.entrant - field.data());
  }
}

bool has_observed_faults(std::span<const Probe> runs) {
  std::vector<RunFacts> facts;
  for (const Probe& run : runs) facts.push_back(run.facts);
  return !may_hide_rare_fault(facts);
}

bool has_lost_screening(const Entrant& rival, const Entrant& favourite, const Scorer& scorer) {
  const double real_cost = scorer.cost(favourite.run(favourite.seeds_of_lap));
  const double luck = std::max(1.0, real_cost / scorer.cost(favourite.screened));
  const std::vector<double> gaps = gaps_between({&rival, rival.screened}, {&favourite, favourite.screened}, scorer);
  return std::ranges::min(gaps) >= std::log(luck);
}

}  // namespace stakemine::study
