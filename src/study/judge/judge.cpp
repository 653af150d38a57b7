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

// Slower hardware may miss a condition whatever the time limits are. If much longer limits do not improve a constraint,
// it says nothing about their margin, and is judged on the config's hardware.
void excuse_slower_hardware(Sample& slower, const Sample& with_long_limits, const Sample& described) {
  for (std::size_t i = 0; i < with_long_limits.constraints.size(); ++i) {
    Constraint& constraint = slower.constraints[i];
    const double slack = with_long_limits.constraints[i].slack;
    if (constraint.ruling() != Ruling::confirmed && std::isfinite(slack) && slack <= constraint.slack)
      constraint = described.constraints[i];
  }
}

bool all_seeds_agree(const Sample& sample) {
  return std::ranges::none_of(sample.constraints, &Constraint::varies) &&
         std::ranges::adjacent_find(sample.runs, std::not_equal_to{}, &RunFacts::time_s) == sample.runs.end();
}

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
  if (margins.empty() || !std::ranges::all_of(margins, is_finite) || statistics::mean(margins) < 0)
    return Ruling::refuted;
  const auto interval = statistics::student_interval(margins);
  return interval && interval->low < 0 ? Ruling::by_chance : Ruling::confirmed;
}

Constraint Constraint::of(const config::Condition& condition, std::span<const Observation> runs) {
  const FigureKind kind = traits_of(condition.figure).kind;
  const double side = config::is_upper_limit(condition) ? -1 : 1, mean = pooled_value(kind, runs);
  Constraint constraint{condition.holds(mean), side * (mean - condition.limit)};
  if (std::isfinite(mean))
    for (const double value : linearised(kind, runs)) constraint.margins.push_back(side * (value - condition.limit));
  return constraint;
}

Ruling Constraint::ruling() const {
  if (!holds) return Ruling::refuted;
  return ruling_on(margins) == Ruling::by_chance ? Ruling::by_chance : Ruling::confirmed;
}

bool Constraint::varies() const {
  return std::ranges::adjacent_find(margins, std::not_equal_to{}) != margins.end();
}

bool Constraint::may_hold() const {
  // If no seed has any slack, as with a limit of no loss at all, further seeds cannot make up for a miss.
  return holds || (varies() && std::ranges::max(margins) > 0 && statistics::student_interval(margins)->high > 0);
}

JudgeRules JudgeRules::of(const experiment::ExperimentConfig& config, std::span<const config::Override> changes,
                          double shards) {
  constexpr double kMostSeeds = 320;
  const double assignments = std::max(static_cast<double>(config.miner_count()) * static_cast<double>(config.rounds),
                                      config.protocol.dispatch ? shards : 0);
  const double seeds = std::clamp(kMostAssignments / assignments, double{kMostNewSeeds}, kMostSeeds);
  return {.is_stochastic = has_random_draws(config),
          .has_rare_faults = experiment::has_chance_faults(config),
          .has_own_rule = study::has_own_rule(config),
          .tests_margin = std::ranges::any_of(changes, sets_time_limit) && can_be_slowed(config),
          .most_seeds = static_cast<std::uint64_t>(seeds)};
}

std::uint64_t fewest_new_seeds(const JudgeRules& rules, SeedEvidence evidence) {
  const auto within_budget = [&](std::uint64_t seeds) { return std::min(seeds, rules.most_seeds); };
  if (evidence.has_unobserved_fault) return std::max(kSeedsWithoutLoss, rules.most_seeds);
  if (rules.is_at_boundary && rules.has_rare_faults) return within_budget(40);
  if (rules.tests_margin) return within_budget(20);
  if (rules.is_at_boundary && evidence.has_varied) return within_budget(10);
  return within_budget(rules.is_at_boundary ? 3 : 1);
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
    const auto [least, most] = std::ranges::minmax_element(margins);
    if (margins.empty() || *least >= 0 || *most < 0) continue;
    spreads_[i].worst_miss = std::min(*least, spreads_[i].worst_miss.value_or(0));
    const RunFacts& run = sample.runs[static_cast<std::size_t>(least - margins.begin())];
    if (!rules_.is_at_boundary || run.unobserved_faults != 0U) continue;
    has_miss_by_fault_ = true;
    // A time limit sets the cost of a fault, so the cost under another limit no longer counts.
    if (rules_.tests_margin) spreads_[i].worst_miss = *least;
  }
}

void Judge::prefer_misses(const Sample& sample) {
  const std::vector<Spread> known = std::exchange(spreads_, {});
  learn_misses(sample);
  for (std::size_t i = 0; i < known.size(); ++i)
    if (!spreads_[i].worst_miss) spreads_[i] = known[i];
}

// The ruling `rare_fault` leads to no safer candidate, because the same fault would be just as rare there.
bool Judge::decide(CandidateSource& source, SeedRange seeds) {
  rules_ = source.rules();
  for (const std::uint64_t fewest = seeds.count;;) {
    const Ruling ruling = test(source, seeds);
    if (ruling == Ruling::untested) return false;
    source.record(ruling);
    const bool has_more = rules_.is_stochastic && seeds.count < rules_.most_seeds;
    if (has_more && (ruling == Ruling::by_chance || ruling == Ruling::rare_fault) &&
        std::ranges::none_of(sample_.constraints,
                             [this](const Constraint& constraint) { return is_hopeless(constraint); })) {
      seeds.count = std::min(2 * seeds.count, rules_.most_seeds);
    } else if (ruling < Ruling::rare_fault && source.fall_back()) {
      rules_ = source.rules();
      seeds = {seeds.end(), fewest};
    } else if (ruling < Ruling::rare_fault && has_more && rules_.has_rare_faults && rules_.is_at_boundary) {
      seeds.count = rules_.most_seeds;  // One fault among a few seeds must not refute the last candidate.
    } else {
      return true;
    }
  }
}

Ruling Judge::test(CandidateSource& source, SeedRange seeds) {
  const std::optional<Sample> described = source.measure(seeds, Hardware::as_described);
  const std::optional<Sample> tested = rules_.tests_margin ? source.measure(seeds, Hardware::slower) : described;
  if (!tested || !described) return Ruling::untested;
  sample_ = *tested;
  const bool is_refuted = ruling_on(*described) == Ruling::refuted;
  if (rules_.tests_margin && !is_refuted && ruling_on(sample_) != Ruling::confirmed) {
    const std::optional<Sample> with_long_limits = source.measure(seeds, Hardware::slower_with_long_limits);
    if (!with_long_limits) return Ruling::untested;
    excuse_slower_hardware(sample_, *with_long_limits, *described);
  }
  learn_misses(sample_);
  if (is_refuted) return Ruling::refuted;
  if (ruling_on(sample_) == Ruling::refuted) return Ruling::no_margin;
  return rules_.is_stochastic ? weigh() : Ruling::confirmed;
}

// Decides whether a sample whose means hold has enough seeds.
Ruling Judge::weigh() const {
  const std::size_t seeds = sample_.runs.size();
  SeedEvidence evidence{.has_varied = std::ranges::any_of(spreads_, &Spread::varies)};
  if (ruling_on(sample_) == Ruling::by_chance || seeds < fewest_new_seeds(rules_, evidence) ||
      seeds < std::min(sample_.fewest_seeds, rules_.most_seeds))
    return Ruling::by_chance;

  Ruling ruling = rules_.has_own_rule && all_seeds_agree(sample_) ? Ruling::same_draws : Ruling::confirmed;
  for (std::size_t i = 0; rules_.is_at_boundary && i < spreads_.size(); ++i)
    ruling = std::min(ruling, with_bad_run(sample_.constraints[i], spreads_[i]));

  // The cost of a fault that has not struck the first seeds is unknown, so the whole budget goes into observing it.
  const auto first = std::span{sample_.runs}.first(std::min<std::size_t>(seeds, kSeedsWithoutLoss - 1));
  evidence.has_unobserved_fault = !has_miss_by_fault_ && may_hide_rare_fault(first);
  return seeds < fewest_new_seeds(rules_, evidence) ? std::min(ruling, Ruling::rare_fault) : ruling;
}

// An interval reflects only the losses that its seeds have seen, so the constraint must also hold if the worst known
// miss is added. For seeds without any loss, this is close to the rule of three (Hanley and Lippman-Hand 1983).
Ruling Judge::with_bad_run(const Constraint& constraint, const Spread& spread) const {
  // Late updates are the rare losses of a time limit, and the slower hardware has made them more frequent already.
  const bool may_have_bad_run = rules_.has_rare_faults || (spread.varies && !rules_.tests_margin);
  if (!may_have_bad_run || constraint.margins.empty()) return Ruling::confirmed;
  std::vector<double> margins = constraint.margins;
  if (spread.worst_miss && std::ranges::max(margins) > 0) {
    margins.push_back(*spread.worst_miss);
    if (ruling_on(margins) == Ruling::confirmed) return Ruling::confirmed;
    return constraint.varies() ? Ruling::by_chance : Ruling::rare_fault;
  }
  const std::uint64_t enough =
      has_observed_all_faults(sample_.runs) ? std::min(kSeedsWithoutLoss, rules_.most_seeds) : kSeedsWithoutLoss;
  return constraint.varies() || margins.size() >= enough ? Ruling::confirmed : Ruling::rare_fault;
}

// Whether further seeds would be wasted on an inconclusive constraint. Beyond kMostNewSeeds, a safer candidate is
// cheaper to test, unless the doubt comes from a minority of bad runs and the whole budget would remove it.
bool Judge::is_hopeless(const Constraint& constraint) const {
  const std::vector<double>& margins = constraint.margins;
  if (margins.size() < kMostNewSeeds || constraint.ruling() != Ruling::by_chance) return false;
  const auto has_escaped = [](const RunFacts& run) { return run.unobserved_faults > 0U; };
  const auto unharmed = std::max(std::ranges::count(margins, std::ranges::max(margins)),
                                 std::ranges::count_if(sample_.runs, has_escaped));
  const double share_of_budget = static_cast<double>(margins.size()) / static_cast<double>(rules_.most_seeds);
  const double error = constraint.slack - statistics::student_interval(margins)->low;
  return 2 * unharmed <= std::ssize(margins) || error * std::sqrt(share_of_budget) >= constraint.slack;
}

}  // namespace stakemine::study
