// SPDX-License-Identifier: Apache-2.0
#include "study/judge/judge.hpp"

#include "config/upper_limit.hpp"
#include "experiment/summary/chance_faults.hpp"
#include "study/judge/random_draws.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::study {

Ruling ruling_on(const Sample& sample) {
  Ruling ruling = Ruling::confirmed;
  for (const Claim& claim : sample.claims) ruling = std::min(ruling, claim.ruling());
  return ruling;
}

Ruling ruling_on(std::span<const double> margins) {
  const auto is_finite = [](double margin) { return std::isfinite(margin); };
  if (margins.empty() || !std::ranges::all_of(margins, is_finite) || statistics::mean(margins) < 0)
    return Ruling::refuted;
  const auto interval = statistics::student_interval(margins);
  return interval && interval->low < 0 ? Ruling::by_chance : Ruling::confirmed;
}

Claim Claim::of(const config::Condition& condition, std::span<const Observation> runs) {
  const Pooling pooling = pooling_of(condition.figure);
  const double side = config::is_upper_limit(condition) ? -1 : 1, mean = pooled_value(pooling, runs);
  Claim claim{condition.holds(mean), side * (mean - condition.limit)};
  if (std::isfinite(mean))
    for (const double value : linearised(pooling, runs)) claim.margins.push_back(side * (value - condition.limit));
  return claim;
}

Ruling Claim::ruling() const {
  if (!holds) return Ruling::refuted;
  return ruling_on(margins) == Ruling::by_chance ? Ruling::by_chance : Ruling::confirmed;
}

bool Claim::varies() const {
  return std::ranges::adjacent_find(margins, std::not_equal_to{}) != margins.end();
}

bool Claim::may_hold() const {
  // No number of seeds mends a claim that none of them meets with room, such as one that allows no loss.
  return holds || (varies() && std::ranges::max(margins) > 0 && statistics::student_interval(margins)->high > 0);
}

JudgeRules JudgeRules::of(const experiment::ExperimentConfig& config, std::span<const config::Override> changes,
                          double shards) {
  // The size of a run stands in for its time, which must not decide a result.
  constexpr double kMostSeeds = 320, kMostAssignments = 3.2e6;
  const double assignments = std::max(static_cast<double>(config.miner_count()) * static_cast<double>(config.rounds),
                                      config.protocol.dispatch ? shards : 0);
  const double seeds = std::clamp(kMostAssignments / assignments, double{kMostNewSeeds}, kMostSeeds);
  return {.has_draws = has_random_draws(config),
          .has_rare_faults = experiment::chance_faults_of(config) != 0,
          .has_own_rule = study::has_own_rule(config),
          .tests_margin = std::ranges::any_of(changes, sets_time_limit) && can_be_slowed(config),
          .most_seeds = static_cast<std::uint64_t>(seeds)};
}

void Judge::learn_spread(const Sample& sample) {
  spreads_.resize(sample.claims.size());
  for (std::size_t i = 0; i < spreads_.size(); ++i)
    if (sample.claims[i].varies()) spreads_[i].varies = true;
}

void Judge::learn_misses(const Sample& sample) {
  learn_spread(sample);
  for (std::size_t i = 0; i < spreads_.size(); ++i) {
    const std::vector<double>& margins = sample.claims[i].margins;
    const auto [least, most] = std::ranges::minmax_element(margins);
    if (margins.empty() || *least >= 0 || *most < 0) continue;
    spreads_[i].worst_miss = std::min(*least, spreads_[i].worst_miss.value_or(0));
    const RunFacts& run = sample.runs[static_cast<std::size_t>(least - margins.begin())];
    if (!rules_.is_at_boundary || run.spared_faults != 0U) continue;
    has_miss_by_fault_ = true;
    // A time limit sets the cost of a fault, so the cost under another limit no longer counts.
    if (rules_.tests_margin && rules_.is_current) spreads_[i].worst_miss = *least;
  }
}

void Judge::prefer_misses(const Sample& sample) {
  const std::vector<Spread> known = std::exchange(spreads_, {});
  learn_misses(sample);
  for (std::size_t i = 0; i < known.size(); ++i)
    if (!spreads_[i].worst_miss) spreads_[i] = known[i];
}

bool Judge::decide(Candidacy& candidacy, SeedRange seeds) {
  rules_ = candidacy.rules();
  for (const std::uint64_t fewest = seeds.count;;) {
    const Ruling ruling = test(candidacy, seeds);
    if (ruling == Ruling::untested) return false;
    candidacy.record(ruling);
    const bool has_more = rules_.has_draws && seeds.count < rules_.most_seeds;
    if (has_more && (ruling == Ruling::by_chance || ruling == Ruling::rare_fault) &&
        std::ranges::none_of(sample_.claims, [this](const Claim& claim) { return is_hopeless(claim); })) {
      seeds.count = std::min(2 * seeds.count, rules_.most_seeds);
    } else if (ruling < Ruling::rare_fault && candidacy.retreat()) {  // A safer one would not show more faults.
      rules_ = candidacy.rules();
      seeds = {seeds.end(), fewest};
    } else if (ruling < Ruling::rare_fault && has_more && rules_.has_rare_faults && rules_.is_at_boundary &&
               rules_.is_current) {
      seeds.count = rules_.most_seeds;  // One fault among a few seeds must not refute the last candidate.
    } else {
      return true;
    }
  }
}

Ruling Judge::test(Candidacy& candidacy, SeedRange seeds) {
  const std::optional<Sample> described = candidacy.measure(seeds, Hardware::as_described);
  const std::optional<Sample> tested = rules_.tests_margin ? candidacy.measure(seeds, Hardware::slower) : described;
  if (!tested || (!described && rules_.is_current)) return Ruling::untested;
  sample_ = *tested;
  const bool is_refuted = described && ruling_on(*described) == Ruling::refuted;
  if (rules_.tests_margin && rules_.is_current && !is_refuted && ruling_on(sample_) != Ruling::confirmed) {
    const std::optional<Sample> patient = candidacy.measure(seeds, Hardware::slower_with_long_limits);
    if (!patient) return Ruling::untested;
    // A condition that longer time limits do not improve says nothing about their margin.
    for (std::size_t i = 0; i < sample_.claims.size(); ++i)
      if (const double room = patient->claims[i].room;
          sample_.claims[i].ruling() != Ruling::confirmed && std::isfinite(room) && room <= sample_.claims[i].room)
        sample_.claims[i] = described->claims[i];
  }
  learn_misses(sample_);
  if (is_refuted) return Ruling::refuted;
  if (ruling_on(sample_) == Ruling::refuted) return Ruling::no_margin;
  return rules_.has_draws ? weigh() : Ruling::confirmed;
}

// Judges a sample whose means hold.
Ruling Judge::weigh() const {
  constexpr std::uint64_t kFewestIfConstant = 3, kFewest = 10, kFewestWithFaults = 40;
  if (ruling_on(sample_) == Ruling::by_chance) return Ruling::by_chance;
  std::uint64_t fewest = std::max(sample_.fewest_seeds, rules_.tests_margin ? kMostNewSeeds : 0);
  Ruling ruling = Ruling::confirmed;
  if (rules_.is_at_boundary) fewest = std::max(fewest, kFewestIfConstant);
  for (std::size_t i = 0; rules_.is_at_boundary && i < spreads_.size(); ++i) {
    // Late updates are the rare losses of a time limit, and the slower hardware has made them more frequent already.
    const bool may_have_bad_run = rules_.has_rare_faults || (spreads_[i].varies && !rules_.tests_margin);
    if (!may_have_bad_run || sample_.claims[i].margins.empty()) continue;
    fewest = std::max(fewest, rules_.has_rare_faults ? kFewestWithFaults : kFewest);
    ruling = std::min(ruling, with_bad_run(sample_.claims[i], spreads_[i]));
  }
  if (sample_.runs.size() < std::min(fewest, rules_.most_seeds)) return Ruling::by_chance;
  // The cost of a fault that the first seeds have escaped is unknown, so the whole budget goes into meeting one.
  const auto first = std::span{sample_.runs}.first(std::min<std::size_t>(sample_.runs.size(), kSeedsWithoutLoss - 1));
  if (rules_.is_current && !has_miss_by_fault_ && may_hide_rare_fault(first) &&
      sample_.runs.size() < std::max(kSeedsWithoutLoss, rules_.most_seeds))
    return std::min(ruling, Ruling::rare_fault);
  const bool all_agree =
      std::ranges::none_of(sample_.claims, &Claim::varies) &&
      std::ranges::adjacent_find(sample_.runs, std::not_equal_to{}, &RunFacts::time_s) == sample_.runs.end();
  return rules_.has_own_rule && all_agree ? std::min(ruling, Ruling::same_draws) : ruling;
}

// An interval knows only the losses that its seeds have seen, so the claim must also bear one more of the worst. For
// seeds without any loss, this is close to the rule of three (Hanley and Lippman-Hand 1983).
Ruling Judge::with_bad_run(const Claim& claim, const Spread& spread) const {
  std::vector<double> margins = claim.margins;
  if (spread.worst_miss && std::ranges::max(margins) > 0) {
    margins.push_back(*spread.worst_miss);
    if (ruling_on(margins) == Ruling::confirmed) return Ruling::confirmed;
    return claim.varies() ? Ruling::by_chance : Ruling::rare_fault;
  }
  const bool has_met_faults = rules_.is_current && rules_.has_rare_faults && !may_hide_rare_fault(sample_.runs);
  const std::uint64_t enough = has_met_faults ? std::min(kSeedsWithoutLoss, rules_.most_seeds) : kSeedsWithoutLoss;
  return claim.varies() || margins.size() >= enough ? Ruling::confirmed : Ruling::rare_fault;
}

// Beyond kMostNewSeeds, a safer candidate is cheaper to test. The exception is a claim that only a few seeds put in
// doubt, if the whole budget would decide it.
bool Judge::is_hopeless(const Claim& claim) const {
  const std::vector<double>& margins = claim.margins;
  if (margins.size() < kMostNewSeeds || claim.ruling() != Ruling::by_chance) return false;
  const auto is_spared = [this](const RunFacts& run) { return rules_.is_current && run.spared_faults > 0U; };
  const auto unharmed =
      std::max(std::ranges::count(margins, std::ranges::max(margins)), std::ranges::count_if(sample_.runs, is_spared));
  const double share_of_budget = static_cast<double>(margins.size()) / static_cast<double>(rules_.most_seeds);
  const double error = claim.room - statistics::student_interval(margins)->low;
  return 2 * unharmed <= std::ssize(margins) || error * std::sqrt(share_of_budget) >= claim.room;
}

}  // namespace stakemine::study
