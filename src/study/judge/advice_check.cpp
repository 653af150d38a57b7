// SPDX-License-Identifier: Apache-2.0
#include "study/judge/advice_check.hpp"

#include "study/judge/harms.hpp"
#include "study/judge/useful_work.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

namespace stakemine::study {
namespace {

// Two amounts of work count as the same if they differ by this share. Faults and quorums hit other updates if the
// timing changes, so the work of two runs differs by chance.
constexpr double kToleranceOfSameWork = 0.05;

// Returns the means of a figure without and with the change. They are absent if a run lacks the figure.
std::optional<BeforeAndAfter> paired_mean(std::span<const ProbePair> pairs,
                                          const std::function<std::optional<double>(const Probe&)>& figure) {
  BeforeAndAfter sum;
  for (const auto& [before, after] : pairs) {
    if (!figure(before) || !figure(after)) return std::nullopt;
    sum.before += *figure(before);
    sum.after += *figure(after);
  }
  const double count = std::max(1.0, static_cast<double>(pairs.size()));  // Without pairs, both means are 0.
  return BeforeAndAfter{sum.before / count, sum.after / count};
}

// Returns the geometric means of a figure without and with the change, or nothing if a run lacks the figure. Their
// quotient equals the mean factor, so the printed numbers agree.
std::optional<BeforeAndAfter> geometric_mean(std::span<const ProbePair> pairs, std::optional<double> Probe::*figure) {
  const auto logarithm_or_nan = [&](const Probe& run) {
    const double value = (run.*figure).value_or(NAN);
    return std::log(value);
  };
  const BeforeAndAfter mean_logarithm = *paired_mean(pairs, logarithm_or_nan);
  if (std::isnan(mean_logarithm.before + mean_logarithm.after)) return std::nullopt;
  return BeforeAndAfter{std::exp(mean_logarithm.before), std::exp(mean_logarithm.after)};
}

// Lists the figures that the change makes worse, except the round time and the lost work. An advice has separate
// members for these two.
std::vector<Harm> harms_of_advice(std::span<const ProbePair> pairs) {
  FiguresOfRuns unchanged;
  FiguresOfRuns changed;
  for (const auto& [before, after] : pairs) {
    unchanged.emplace_back(before.key_figures);
    changed.emplace_back(after.key_figures);
  }
  std::vector<Harm> harms = harms_of(changed, unchanged, RivalKind::unchanged);
  std::erase_if(harms, [](const Harm& harm) { return harm.figure == "round_s" || harm.figure.starts_with("lost_"); });
  return harms;
}

// Compares a figure of which more is better.
ComparedFigure compare_rates(std::string_view metric, double before, double after) {
  constexpr double kStalledRate = 1e-12;  // avoids a division by 0
  return ComparedFigure{metric, before, after, after / std::max(before, kStalledRate)};
}

// Whether the speed-ups of both runs assume the same serial time for a unit of work. A speed-up is the serial time over
// the run's time. Requires that `after` has done work.
bool have_comparable_speed_ups(const Probe& before, const Probe& after) {
  if (!before.speed_up || !after.speed_up) return false;
  const bool did_work_before = before.work > 0;
  // Without work, that time is unknown. Accept only a speed-up of 0, because it does not depend on that time.
  if (!did_work_before) return *before.speed_up <= 0;
  const auto serial_time_per_work = [](const Probe& run) { return *run.speed_up * run.time_s / run.work; };
  const double ratio = serial_time_per_work(after) / serial_time_per_work(before);
  return std::abs(ratio - 1) < kToleranceOfSameWork;
}

double decisions_in_one_round(const Probe& run) {
  return run.decisions / run.rounds.value_or(1);
}

// Returns by how much a change saves more lost work than it must. It must save half of the loss, and more than a
// negligible share. If the change gets work done where none was, the margin is its useful share.
double margin_of_saved_work(const Probe& before, const Probe& after) {
  const bool makes_work_possible = before.work <= 0 && after.work > 0;
  if (makes_work_possible) return after.useful_share;
  const double saving = before.loss - after.loss;
  const double required_saving = std::max(before.loss / 2, experiment::kNegligibleLoss);
  return saving - required_saving;
}

// Pairs an aim with the constraint that the mean of these margins is not negative. A refuted one keeps no margins.
std::pair<AdviceAim, Constraint> aim_with_constraint(AdviceAim aim, const std::vector<double>& margins) {
  if (ruling_on(margins) == Ruling::refuted) return {aim, kConstraintWithoutResult};
  return {aim, Constraint{.holds = true, .slack = statistics::mean(margins), .margins = margins}};
}

bool has_drift_in_miniature(const LongRun& run) {
  return run.is_miniature && run.throughput_factor() != 1;
}

}  // namespace

ComparedFigure compare(const Probe& before, const Probe& after) {
  const bool reached_target_before = before.time_to_target_s.has_value();
  const bool changes_work = after.work > 0 && std::abs(after.work - before.work) > kToleranceOfSameWork * before.work;
  // Compare rates if the runs do different amounts of work. A time to a target needs no such correction.
  if (changes_work && !reached_target_before) {
    if (have_comparable_speed_ups(before, after)) return compare_rates("speed_up", *before.speed_up, *after.speed_up);
    if (before.useful_rate && after.useful_rate)
      return compare_rates("useful_rate", *before.useful_rate, *after.useful_rate);
  }

  // Otherwise compare the times of the runs.
  const bool loses_target = reached_target_before && !after.time_to_target_s;
  const bool has_gain = after.time_s > 0 && after.work > 0 && !loses_target;
  const double gain = has_gain ? before.time_s / after.time_s : 0;
  return {"virtual_time_s", before.time_s, after.time_s, gain};
}

SpeedFactor mean_of_factors(std::vector<double> factors) {
  std::vector<double> logarithms = std::move(factors);
  for (double& value : logarithms) value = std::log(value);
  SpeedFactor mean{.value = std::exp(statistics::mean(logarithms))};
  const std::optional<statistics::Interval> interval = statistics::student_interval(logarithms);
  if (interval) mean.interval = {std::exp(interval->low), std::exp(interval->high)};
  return mean;
}

std::optional<SpeedFactor> mean_factor(std::span<const ProbePair> pairs) {
  std::vector<double> factors;
  for (const auto& [before, after] : pairs) {
    const double gain = compare(before, after).gain;
    const bool has_factor = before.work > 0 && gain > 0;  // The gain is 0 if the change does no work or loses a target.
    if (has_factor) factors.push_back(gain);
  }
  if (factors.empty()) return std::nullopt;
  if (factors.size() == 1) return SpeedFactor{factors.front()};  // One seed gives no interval.
  return mean_of_factors(std::move(factors));
}

bool has_not_failed(const Probe& before, const Probe& after) {
  using experiment::Outcome;
  if (after.outcome == Outcome::not_learned) return before.outcome != Outcome::learned;
  return after.outcome == Outcome::learned || after.outcome == Outcome::completed;
}

bool keeps_everything(const Probe& before, const Probe& after) {
  constexpr double kAll = 1 - 1e-9;  // allows for rounding errors
  const bool keeps_work = after.work >= kAll * before.work;
  // Compare the decisions of a round and not their totals, because a run that stops at a target may have fewer rounds.
  const bool keeps_decisions = decisions_in_one_round(after) >= kAll * decisions_in_one_round(before);
  return keeps_work && keeps_decisions;
}

bool gives_up_sooner(std::span<const ProbePair> pairs) {
  double done_before = 0;
  double done_after = 0;
  for (const auto& [before, after] : pairs) {
    done_before += 1 - before.loss;
    done_after += 1 - after.loss;
  }
  return done_before > 0 && experiment::is_excessive_loss(1 - done_after / done_before);
}

double kept_share(std::span<const Probe> described, std::span<const Probe> other) {
  // The sums begin above 0, so that their quotients are always defined.
  struct Totals {
    double useful_share = 1e-12;
    double decisions = 1e-12;
  };
  const auto totals_of_runs = [](std::span<const Probe> runs) {
    Totals totals;
    for (const Probe& run : runs) {
      totals.useful_share += run.useful_share;
      totals.decisions += decisions_in_one_round(run);
    }
    return totals;
  };
  const Totals full = totals_of_runs(described);
  const Totals kept = totals_of_runs(other);
  return std::min(kept.useful_share / full.useful_share, kept.decisions / full.decisions);
}

bool loses_work(std::span<const ProbePair> pairs) {
  // Work is *rated* unless its ratings came too late. Compare the mean amount of rated work.
  const bool all_reach_target = paired_mean(pairs, &Probe::time_to_target_s).has_value();
  // A time to a target already reflects the amount of work, so compare only the rated share in that case.
  const auto rated_figure = all_reach_target ? &Probe::rated_share : &Probe::rated_work;
  const BeforeAndAfter rated = *paired_mean(pairs, rated_figure);
  const bool falls_short = experiment::is_excessive_loss(shortfall_of(rated.after, rated.before));
  // Excuse the shortfall if the unchanged network has nothing rated either, and the changed one does some work.
  const bool is_excused = rated.before <= 0 && paired_mean(pairs, &Probe::work)->after > 0;
  if (falls_short && !is_excused) return true;

  // Look for an outlier: a changed run whose useful share is far below both the mean and that of its unchanged run.
  const double mean_useful_share = paired_mean(pairs, &Probe::useful_share)->after;
  const auto is_outlier = [&](const ProbePair& pair) {
    const auto& [before, after] = pair;
    const double expected_share = std::min(mean_useful_share, before.useful_share);
    return experiment::is_excessive_loss(expected_share - after.useful_share);
  };
  return std::ranges::any_of(pairs, is_outlier);
}

bool learns_less(std::span<const ProbePair> pairs) {
  // A model may lose one point of accuracy or AUC, or its error may grow by 1 %. The 1e-9 allows for rounding.
  constexpr double kSameQuality = 0.01 + 1e-9;
  using enum experiment::Measure;
  const Probe& first_run = pairs.front().first;
  const bool is_judged_by_time = first_run.measure == time;
  const bool has_quality = !is_judged_by_time && first_run.quality.has_value();
  if (!has_quality) return false;
  // A model is good enough if it reaches the target under every seed.
  const auto reaches_target = [](const ProbePair& pair) { return pair.second.time_to_target_s.has_value(); };
  if (std::ranges::all_of(pairs, reaches_target)) return false;

  const std::optional<BeforeAndAfter> quality = paired_mean(pairs, &Probe::quality);
  if (!quality) return true;  // A run lacks the quality, which counts against the change.
  const bool is_higher_better = first_run.measure == accuracy || first_run.measure == auc;
  if (is_higher_better) return quality->before - quality->after > kSameQuality;
  return quality->after - quality->before > kSameQuality * std::abs(quality->before);
}

std::pair<AdviceAim, Constraint> best_aim(std::span<const ProbePair> pairs) {
  // The aim `target` needs this share of seeds under which only the changed network reaches the target.
  constexpr double kMinShareOfSeeds = 0.1;

  // Measure under each seed by how much the change achieves each aim.
  std::vector<double> target_margins;
  std::vector<double> speed_margins;
  std::vector<double> lost_work_margins;
  for (const auto& [before, after] : pairs) {
    const double gain = compare(before, after).gain;
    if (before.work > 0) {
      // Refute the change if it does no work, or misses a target that was reached.
      if (gain <= 0) return {AdviceAim::speed, kConstraintWithoutResult};
      speed_margins.push_back(std::log(gain / kLeastGain));  // kLeastGain is the factor that is worth an advice.
    }
    const bool reaches_missed_target = after.time_to_target_s && !before.time_to_target_s;
    target_margins.push_back((reaches_missed_target ? 1 : 0) - kMinShareOfSeeds);
    lost_work_margins.push_back(margin_of_saved_work(before, after));
  }

  // Take the aim with the best ruling. The earlier aim wins a tie.
  const auto aims = {aim_with_constraint(AdviceAim::target, target_margins),
                     aim_with_constraint(AdviceAim::speed, speed_margins),
                     aim_with_constraint(AdviceAim::lost_work, lost_work_margins)};
  const auto ruling_on_aim = [](const std::pair<AdviceAim, Constraint>& aim) { return aim.second.ruling(); };
  return std::ranges::max(aims, {}, ruling_on_aim);
}

Remedy remedy_of_means(std::span<const ProbePair> pairs, std::uint64_t nodes) {
  AdviceCheck check{.aim = best_aim(pairs).first,
                    .lost_share = *paired_mean(pairs, &Probe::lost_share),
                    .pay_moved = paired_mean(pairs, &Probe::pay_moved),
                    .harms = harms_of_advice(pairs),
                    .round_s = paired_mean(pairs, &Probe::round_s),
                    .lost_work_share = paired_mean(pairs, &Probe::lost_work_share)};
  check.cost = geometric_mean(pairs, &Probe::cost);
  check.idle_share = paired_mean(pairs, [&](const Probe& run) { return idle_share_of(run, nodes); });

  std::vector<double> times_to_target_s;
  for (const auto& [before, after] : pairs) {
    check.worst_lost_share = std::max(check.worst_lost_share, after.lost_share);
    if (after.time_to_target_s) times_to_target_s.push_back(*after.time_to_target_s);
  }
  check.reached = times_to_target_s.size();
  if (check.reached == pairs.size()) check.time_to_target_s = statistics::mean(times_to_target_s);

  Remedy remedy;
  remedy.factor = mean_factor(pairs);
  remedy.check = std::move(check);
  return remedy;
}

void add_first_seed(const ProbePair& first, Remedy& remedy) {
  const auto& [before, after] = first;
  remedy.lost_share = after.lost_share;
  if (before.round_s && after.round_s) remedy.round_s = BeforeAndAfter{*before.round_s, *after.round_s};
  if (before.cost && after.cost) remedy.cost = BeforeAndAfter{*before.cost, *after.cost};
  const ComparedFigure figure = compare(before, after);
  remedy.metric = figure.metric;
  remedy.before = figure.before;
  remedy.after = figure.after;
}

// Short runs can overrate a change: a faster network ends its rounds sooner, so it meets fewer of the outages that
// build up over time.
bool lasts_in_longer_runs(const LongRun& before, const LongRun& after, Remedy& remedy) {
  // Note the figures in which the short runs mislead.
  remedy.check->long_run_loss = after.differing_value("lost_share");
  remedy.check->long_run_round_s = after.differing_value("round_s");
  // Accept the change if it has no gain to revise, or if the unchanged network stalls in longer runs.
  if (!remedy.factor || before.throughput_factor() <= 0) return true;

  // A throughput factor is the throughput of the longer runs over that of the short ones, or 1 if chance explains the
  // difference. So `drift` is the factor by which longer runs change the gain. It has passed its own test against
  // chance, so it counts even if it lies within the gain's interval.
  const double drift = after.throughput_factor() / before.throughput_factor();
  if (std::abs(drift - 1) <= kNotableDrift) return true;
  // Use only the direction of a drift that was measured in a miniature, a small stand-in for the real network.
  if (has_drift_in_miniature(before) || has_drift_in_miniature(after)) return drift > 1;

  const double long_run_gain = drift * remedy.factor->value;
  remedy.check->long_run_gain = long_run_gain;
  if (drift < 1) return false;
  // The gain grows, so scale the factor and its interval.
  remedy.factor->value = long_run_gain;
  std::optional<statistics::Interval>& interval = remedy.factor->interval;
  if (interval) interval = {drift * interval->low, drift * interval->high};
  return true;
}

double idle_share_of(const Probe& run, std::uint64_t nodes) {
  const double working_share = run.participants.value_or(0) / static_cast<double>(nodes);
  return std::max(0.0, 1 - working_share);
}

}  // namespace stakemine::study
