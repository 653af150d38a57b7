// SPDX-License-Identifier: Apache-2.0
#include "study/judge/race.hpp"

#include "stakemine/core/assert.hpp"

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

double penalised_time_of(const Racer& racer, const Scorer& scorer) {
  return racer.entrant->required_gain * scorer.effective_time(racer.runs);
}

// Returns the logarithm of the racer's penalised time under one seed.
double logarithm_of_time(const Racer& racer, std::size_t seed, const Scorer& scorer) {
  // Cap the infinite time of a run without useful work, so that differences remain numbers.
  constexpr double kMaxTime = 1e99;
  const double effective_time = std::min(kMaxTime, scorer.effective_time({&racer.runs[seed], 1}));
  return std::log(racer.entrant->required_gain * effective_time);
}

// Returns for each seed the logarithm of the factor by which the rival is worse than the leader.
std::vector<double> gaps_between(const Racer& rival, const Racer& leader, const Scorer& scorer) {
  const std::size_t seeds = std::min(rival.runs.size(), leader.runs.size());
  STAKEMINE_ASSERT(seeds > 0, "only designs with runs are compared");
  std::vector<double> gaps;
  for (std::size_t seed = 0; seed < seeds; ++seed)
    gaps.push_back(logarithm_of_time(rival, seed, scorer) - logarithm_of_time(leader, seed, scorer));
  return gaps;
}

// Whether further seeds may show that the rival is faster than the leader. A positive gap means that it is slower.
bool may_overtake(const Racer& rival, const Racer& leader, const Scorer& scorer) {
  const std::vector<double> gaps = gaps_between(rival, leader, scorer);
  const std::optional<statistics::Interval> gap = statistics::student_interval(gaps);
  // One seed gives no interval. The rival then stays unless it is slower by the factor kGainOfFurtherLine.
  if (!gap) return gaps.front() < std::log(kGainOfFurtherLine);
  // The rival stays if its interval allows a lead that is as large as the penalty for two changed settings.
  const double required_lead = 2 * std::log(kGainPerChange);
  return gap->low < -required_lead;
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
  const auto penalised_time = [&](const Racer& racer) { return penalised_time_of(racer, scorer); };
  std::vector<Racer> racers;
  for (const Entrant& entrant : field) racers.push_back({&entrant});
  std::uint64_t seeds = 0;
  for (std::uint64_t lap = 1;; ++lap) {
    seeds = std::min(kMaxSeeds, seeds + seeds_of_next_lap(racers));
    // Run the lap for all racers, and drop those that have no result.
    for_each_together(racers, [&](Racer& racer) { racer.runs = racer.entrant->run(seeds); });
    std::erase_if(racers, [&](const Racer& racer) { return std::isinf(penalised_time(racer)); });
    if (racers.empty()) return std::nullopt;

    // Drop those whom the leader has beaten. Wait with that while a random fault has struck none of its runs.
    const Racer leader = std::ranges::min(racers, {}, penalised_time);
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
  // Measure the favourite's luck in the search: its time under new seeds, divided by its time there.
  const double time_in_race = scorer.effective_time(favourite.run(favourite.seeds_of_lap));
  const double luck = std::max(1.0, time_in_race / scorer.effective_time(favourite.screened));
  const std::vector<double> gaps = gaps_between({&rival, rival.screened}, {&favourite, favourite.screened}, scorer);
  return std::ranges::min(gaps) >= std::log(luck);
}

}  // namespace stakemine::study
