// SPDX-License-Identifier: Apache-2.0
#include "study/judge/judge.hpp"

#include "config/upper_limit.hpp"
#include "experiment/summary/chance_faults.hpp"
#include "study/runs/random_draws.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

// Excuses the doubts on slower hardware that the time limits have not caused. The three samples are of one candidate:
// on slower hardware, on that with much longer time limits, and on the hardware of the config.
void excuse_slower_hardware(Sample& slower, const Sample& with_long_limits, const Sample& described) {
  for (std::size_t i = 0; i < with_long_limits.constraints.size(); ++i) {
    Constraint& constraint = slower.constraints[i];
    if (constraint.ruling() == Ruling::confirmed) continue;
    // If longer limits give no more slack, the hardware itself is the cause. Use the result on the config's hardware.
    const double long_limits_slack = with_long_limits.constraints[i].slack;
    const bool is_no_better = std::isfinite(long_limits_slack) && long_limits_slack <= constraint.slack;
    if (is_no_better) constraint = described.constraints[i];
  }
}

// Whether all runs have the same margins and take the same time.
bool all_seeds_agree(const Sample& sample) {
  if (std::ranges::any_of(sample.constraints, &Constraint::varies)) return false;
  const auto change_of_time = std::ranges::adjacent_find(sample.runs, std::not_equal_to{}, &RunFacts::time_s);
  return change_of_time == sample.runs.end();
}

// Whether the config has random faults, and each has struck a run or is rare enough to be negligible.
bool has_observed_all_faults(std::span<const RunFacts> runs) {
  const auto has_chance_faults = [](const RunFacts& run) { return run.unobserved_faults.has_value(); };
  return std::ranges::any_of(runs, has_chance_faults) && !may_hide_rare_fault(runs);
}

}  // namespace

Ruling ruling_on(const Sample& sample) {
  Ruling ruling = Ruling::confirmed;
  for (const Constraint& constraint : sample.constraints) ruling = std::min(ruling, constraint.ruling());
  return ruling;
}

Ruling ruling_on(std::span<const double> margins) {
  const auto is_finite = [](double margin) { return std::isfinite(margin); };
  const bool has_all_results = !margins.empty() && std::ranges::all_of(margins, is_finite);
  if (!has_all_results || statistics::mean(margins) < 0) return Ruling::refuted;
  const auto interval = statistics::student_interval(margins);
  const bool may_be_violated = interval && interval->low < 0;
  return may_be_violated ? Ruling::by_chance : Ruling::confirmed;
}

Constraint Constraint::of(const config::Condition& condition, std::span<const Observation> runs) {
  const double sign = config::is_upper_limit(condition) ? -1 : 1;
  const auto margin_of_value = [&](double value) { return sign * (value - condition.limit); };
  const FigureKind kind = traits_of(condition.figure).kind;
  const double mean = pooled_value(kind, runs);
  Constraint constraint{.holds = condition.holds(mean), .slack = margin_of_value(mean)};
  if (!std::isfinite(mean)) return constraint;
  // Give each run a margin. Use the linearised values, because their plain average is `mean`, even for a rate.
  for (const double value : linearised(kind, runs)) constraint.margins.push_back(margin_of_value(value));
  return constraint;
}

Ruling Constraint::ruling() const {
  if (!holds) return Ruling::refuted;
  if (is_inconclusive) return Ruling::by_chance;
  // The mean holds, so the margins can only add doubt. Without margins, the constraint is confirmed.
  return ruling_on(margins) == Ruling::by_chance ? Ruling::by_chance : Ruling::confirmed;
}

bool Constraint::varies() const {
  return std::ranges::adjacent_find(margins, std::not_equal_to{}) != margins.end();
}

bool Constraint::may_hold() const {
  if (holds || is_inconclusive) return true;
  if (!varies()) return false;
  // Only a positive margin can make up for a negative one. A limit such as "no loss at all" never gives one.
  const bool has_seed_with_slack = std::ranges::max(margins) > 0;
  return has_seed_with_slack && statistics::student_interval(margins)->high > 0;
}

JudgeRules JudgeRules::of(const experiment::ExperimentConfig& config, std::span<const config::Override> changes,
                          double shards, std::optional<double> in_runs) {
  constexpr std::uint64_t kMaxSeedsOfMeans = 320;
  const auto most_seeds = static_cast<double>(in_runs ? wanted_seeds_for(*in_runs) : kMaxSeedsOfMeans);
  // Divide the budget by the cost of a run. A run costs one assignment for each miner and round, or with dynamic
  // scheduling one for each shard if that is more.
  const double miner_rounds = static_cast<double>(config.miner_count()) * static_cast<double>(config.rounds);
  const double dispatched_shards = config.protocol.dispatch ? shards : 0;
  const double assignments = std::max(miner_rounds, dispatched_shards);
  const double seeds = std::clamp(kMaxAssignments / assignments, double{kMaxNewSeeds}, most_seeds);
  return {.is_stochastic = has_random_draws(config),
          .has_rare_faults = experiment::has_chance_faults(config),
          .has_own_rule = study::has_own_rule(config),
          .tests_margin = std::ranges::any_of(changes, sets_time_limit) && can_be_slowed(config),
          .max_seeds = static_cast<std::uint64_t>(seeds),
          .in_runs = in_runs};
}

std::uint64_t fewest_new_seeds(const JudgeRules& rules, SeedEvidence evidence) {
  constexpr std::uint64_t kSeedsWithRareFaults = 40;
  constexpr std::uint64_t kSeedsWithTimeLimit = 20;
  constexpr std::uint64_t kSeedsWithVariation = 10;
  constexpr std::uint64_t kSeedsAtBoundary = 3;
  const auto capped = [&](std::uint64_t seeds) { return std::min(seeds, rules.max_seeds); };
  // The first case that applies decides. Only an unobserved fault may exceed `max_seeds`.
  if (evidence.has_unobserved_fault) return std::max(kSeedsWithoutLoss, rules.max_seeds);
  if (rules.is_at_boundary && rules.has_rare_faults) return capped(kSeedsWithRareFaults);
  if (rules.tests_margin) return capped(kSeedsWithTimeLimit);
  if (rules.is_at_boundary && evidence.has_varied) return capped(kSeedsWithVariation);
  if (rules.is_at_boundary) return capped(kSeedsAtBoundary);
  return capped(1);
}

void Judge::learn_spread(const Sample& sample) {
  spreads_.resize(sample.constraints.size());
  for (std::size_t i = 0; i < spreads_.size(); ++i)
    if (sample.constraints[i].varies()) spreads_[i].varies = true;
}

void Judge::learn_misses(const Sample& sample) {
  learn_spread(sample);
  for (std::size_t i = 0; i < spreads_.size(); ++i) {
    const std::vector<double>& margins = sample.constraints[i].margins;
    if (margins.empty()) continue;
    const auto [worst, best] = std::ranges::minmax_element(margins);
    const bool do_all_runs_hold = *worst >= 0;
    const bool do_all_runs_fail = *best < 0;
    if (do_all_runs_hold || do_all_runs_fail) continue;
    spreads_[i].worst_miss = std::min(*worst, spreads_[i].worst_miss.value_or(0));

    // Note whether this miss shows the cost of a fault that strikes none of the new seeds. Only the test of a candidate
    // at a boundary uses that cost.
    if (!rules_.is_at_boundary) continue;
    // That may be any of the random faults, so all of them must have struck the worst run.
    const RunFacts& worst_run = sample.runs[static_cast<std::size_t>(worst - margins.begin())];
    const bool has_random_faults = worst_run.unobserved_faults.has_value();
    const bool is_struck_by_all_faults = has_random_faults && *worst_run.unobserved_faults == 0;
    if (!is_struck_by_all_faults) continue;
    has_miss_by_fault_ = true;
    // The cost of a fault depends on the time limit, so this miss replaces even a worse one of an earlier candidate.
    if (rules_.tests_margin) spreads_[i].worst_miss = *worst;
  }
}

void Judge::prefer_misses(const Sample& sample) {
  std::vector<Spread> earlier;
  earlier.swap(spreads_);
  learn_misses(sample);
  // Restore what was known about each constraint for which this sample has no miss.
  for (std::size_t i = 0; i < earlier.size(); ++i)
    if (!spreads_[i].worst_miss) spreads_[i] = earlier[i];
}

bool Judge::decide(CandidateSource& source, SeedRange seeds) {
  rules_ = source.rules();
  return rules_.in_runs ? decide_by_share(source, seeds) : decide_by_means(source, seeds);
}

bool Judge::decide_by_share(CandidateSource& source, SeedRange seeds) {
  const std::uint64_t initial_count = seeds.count;
  bool has_confirmed_one = false;
  for (std::size_t tests = 1;; ++tests) {
    const Ruling ruling = test_share(source, seeds);
    if (ruling == Ruling::untested) return false;
    source.record(ruling);
    const bool would_doubt_any_candidate = ruling == Ruling::too_few_seeds || ruling == Ruling::same_draws;
    if (would_doubt_any_candidate || tests == kMaxShareTests) return true;

    if (ruling == Ruling::confirmed) has_confirmed_one = true;
    const bool has_next_candidate = has_confirmed_one ? source.refine() : source.fall_back();
    if (!has_next_candidate) return true;
    rules_ = source.rules();
    seeds = {.first = seeds.end(), .count = initial_count};
  }
}

Ruling Judge::test_share(CandidateSource& source, SeedRange& seeds) {
  if (!rules_.is_stochastic) return test(source, seeds);
  const double share = rules_.in_runs.value();
  const std::uint64_t all_seeds = std::max(seeds.count, rules_.max_seeds);
  if (all_seeds < fewest_seeds_for(share)) {
    // Nothing can be confirmed. Run a few seeds all the same, to see the share and to step back from a clear miss.
    seeds.count = std::max(seeds.count, kMaxNewSeeds);
    const Ruling ruling = test(source, seeds);
    return ruling == Ruling::by_chance ? Ruling::too_few_seeds : ruling;
  }

  // Only all seeds can confirm the candidate, which keeps the bound exact. Give up early once they no longer can.
  for (; seeds.count < all_seeds; seeds.count = std::min(2 * seeds.count, all_seeds)) {
    const std::optional<Sample> sample = source.measure(seeds, Hardware::as_described);
    if (!sample) return Ruling::untested;
    const RunShare best_case{.runs = all_seeds, .held = all_seeds - sample->misses};
    if (best_case.lower_bound() < share) return ruling_on(*sample);
  }
  return test(source, seeds);
}

bool Judge::decide_by_means(CandidateSource& source, SeedRange seeds) {
  const std::uint64_t initial_count = seeds.count;
  bool has_confirmed_one = false;
  while (true) {
    const Ruling ruling = test(source, seeds);
    if (ruling == Ruling::untested) return false;
    source.record(ruling);

    const bool allows_more_seeds = rules_.is_stochastic && seeds.count < rules_.max_seeds;
    if (allows_more_seeds && may_gain_from_more_seeds(ruling)) {
      seeds.count = std::min(2 * seeds.count, rules_.max_seeds);
      continue;
    }
    if (ruling == Ruling::confirmed) has_confirmed_one = true;
    // Accept `rare_fault` and `same_draws`. A safer candidate would not remove the doubts that are left.
    if (!has_confirmed_one && ruling >= Ruling::rare_fault) return true;

    const bool has_next_candidate = has_confirmed_one ? source.refine() : source.fall_back();
    if (has_next_candidate) {
      rules_ = source.rules();
      seeds = {.first = seeds.end(), .count = initial_count};
      continue;
    }
    if (has_confirmed_one) return true;
    // Give the last candidate the whole budget if faults strike by chance, so that one fault among a few seeds does not
    // refute it.
    const bool gets_whole_budget = allows_more_seeds && rules_.has_rare_faults && rules_.is_at_boundary;
    if (!gets_whole_budget) return true;
    seeds.count = rules_.max_seeds;
  }
}

Ruling Judge::test(CandidateSource& source, SeedRange seeds) {
  // Run the candidate on the config's hardware. If it sets a time limit, run it on slower hardware too, and keep that
  // sample instead.
  const std::optional<Sample> described = source.measure(seeds, Hardware::as_described);
  const bool tests_time_limit = rules_.tests_margin;
  const std::optional<Sample> tested = tests_time_limit ? source.measure(seeds, Hardware::slower) : described;
  if (!tested || !described) return Ruling::untested;
  sample_ = *tested;

  // If the slower hardware leaves a doubt, find out whether the time limits are its cause.
  const bool is_refuted = ruling_on(*described) == Ruling::refuted;
  const bool is_time_limit_in_doubt = tests_time_limit && !is_refuted && ruling_on(sample_) != Ruling::confirmed;
  if (is_time_limit_in_doubt) {
    const std::optional<Sample> with_long_limits = source.measure(seeds, Hardware::slower_with_long_limits);
    if (!with_long_limits) return Ruling::untested;
    excuse_slower_hardware(sample_, *with_long_limits, *described);
  }

  learn_misses(sample_);
  if (is_refuted) return Ruling::refuted;
  if (ruling_on(sample_) == Ruling::refuted) return Ruling::no_margin;  // It fails only on slower hardware.
  if (!rules_.is_stochastic) return Ruling::confirmed;
  return ruling_on_evidence();
}

Ruling Judge::ruling_on_evidence() const {
  if (ruling_on(sample_) == Ruling::by_chance) return Ruling::by_chance;
  const bool may_ignore_seed = rules_.has_own_rule && all_seeds_agree(sample_);
  Ruling ruling = may_ignore_seed ? Ruling::same_draws : Ruling::confirmed;
  if (rules_.in_runs) return ruling;  // The bound on the share allows for any rare fault.

  const std::size_t seeds = sample_.runs.size();
  SeedEvidence evidence{.has_varied = std::ranges::any_of(spreads_, &Spread::varies)};
  const std::uint64_t required_by_judge = fewest_new_seeds(rules_, evidence);
  const std::uint64_t required_by_study = std::min(sample_.min_seeds, rules_.max_seeds);
  if (seeds < required_by_judge || seeds < required_by_study) return Ruling::by_chance;

  // Lower the ruling for each remaining doubt.
  if (rules_.is_at_boundary) {
    for (std::size_t i = 0; i < spreads_.size(); ++i)
      ruling = std::min(ruling, ruling_with_bad_run(sample_.constraints[i], spreads_[i]));
  }

  // Look for a fault that has struck none of the first runs. may_hide_rare_fault() always answers false for
  // kSeedsWithoutLoss runs or more, so give it fewer.
  const std::size_t first_seeds = std::min<std::size_t>(seeds, kSeedsWithoutLoss - 1);
  const std::span<const RunFacts> first_runs = std::span{sample_.runs}.first(first_seeds);
  // Such a fault raises the required number of seeds, unless a known miss shows its cost.
  evidence.has_unobserved_fault = !has_miss_by_fault_ && may_hide_rare_fault(first_runs);
  if (seeds < fewest_new_seeds(rules_, evidence)) ruling = std::min(ruling, Ruling::rare_fault);
  return ruling;
}

Ruling Judge::ruling_with_bad_run(const Constraint& constraint, const Spread& spread) const {
  // Expect a bad run under random faults, or if the figure varies by seed. Runs on slower hardware already show the
  // late updates that such variation can cause.
  const bool ran_on_slower_hardware = rules_.tests_margin;
  const bool may_have_bad_run = rules_.has_rare_faults || (spread.varies && !ran_on_slower_hardware);
  if (!may_have_bad_run || constraint.margins.empty()) return Ruling::confirmed;

  // Add the worst known miss as one more run, because an interval reflects only the losses that its seeds have seen.
  // For seeds without any loss, this is close to the rule of three (Hanley and Lippman-Hand 1983).
  // It needs a positive margin, because otherwise no number of seeds could make up for the miss.
  const bool can_add_miss = spread.worst_miss && std::ranges::max(constraint.margins) > 0;
  if (can_add_miss) {
    std::vector<double> margins = constraint.margins;
    margins.push_back(*spread.worst_miss);
    if (ruling_on(margins) == Ruling::confirmed) return Ruling::confirmed;
    // The miss has raised a doubt. If all real runs agree, only a fault that none of them has seen can cause it.
    return constraint.varies() ? Ruling::by_chance : Ruling::rare_fault;
  }

  // No miss is known, or no run has slack for one. Trust the interval if the margins vary.
  if (constraint.varies()) return Ruling::confirmed;
  // Demand many seeds, because equal margins say nothing about rare losses. The budget caps their number only if every
  // fault has been observed.
  std::uint64_t required_seeds = kSeedsWithoutLoss;
  if (has_observed_all_faults(sample_.runs)) required_seeds = std::min(kSeedsWithoutLoss, rules_.max_seeds);
  return constraint.margins.size() >= required_seeds ? Ruling::confirmed : Ruling::rare_fault;
}

bool Judge::may_gain_from_more_seeds(Ruling ruling) const {
  const bool is_inconclusive = ruling == Ruling::by_chance || ruling == Ruling::rare_fault;
  const auto wastes_seeds = [this](const Constraint& constraint) { return is_hopeless(constraint); };
  return is_inconclusive && std::ranges::none_of(sample_.constraints, wastes_seeds);
}

// Beyond kMaxNewSeeds, it is usually cheaper to test a safer candidate. Further seeds pay only if most runs are good,
// and the whole budget would remove the doubt.
bool Judge::is_hopeless(const Constraint& constraint) const {
  const std::vector<double>& margins = constraint.margins;
  if (margins.size() < kMaxNewSeeds || constraint.ruling() != Ruling::by_chance) return false;

  // Count the good runs: those that tie for the best margin, or those that a fault has spared, whichever are more.
  const auto is_spared_by_fault = [](const RunFacts& run) { return run.unobserved_faults.value_or(0) != 0; };
  const auto runs_with_best_margin = std::ranges::count(margins, std::ranges::max(margins));
  const auto spared_runs = std::ranges::count_if(sample_.runs, is_spared_by_fault);
  const auto good_runs = std::max(runs_with_best_margin, spared_runs);
  const bool are_most_runs_good = 2 * good_runs > std::ssize(margins);
  if (!are_most_runs_good) return true;

  // Predict the half width of the interval with the whole budget. It shrinks with the square root of the seeds.
  const double share_of_budget = static_cast<double>(margins.size()) / static_cast<double>(rules_.max_seeds);
  const double mean_margin = constraint.slack;
  const double half_width = mean_margin - statistics::student_interval(margins)->low;
  const double half_width_with_whole_budget = half_width * std::sqrt(share_of_budget);
  return half_width_with_whole_budget >= mean_margin;  // The interval would still reach the limit.
}

}  // namespace stakemine::study
