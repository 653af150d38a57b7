// SPDX-License-Identifier: Apache-2.0
#include "study/judge/advice_check.hpp"

#include "study/judge/harms.hpp"
#include "study/judge/useful_work.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

namespace stakemine::study {
namespace {

// Absent if a run lacks the figure.
std::optional<BeforeAndAfter> paired_mean(std::span<const ProbePair> pairs,
                                          const std::function<std::optional<double>(const Probe&)>& figure) {
  BeforeAndAfter sum;
  for (const auto& [before, after] : pairs) {
    if (!figure(before) || !figure(after)) return std::nullopt;
    sum.before += *figure(before);
    sum.after += *figure(after);
  }
  const double count = std::max(1.0, static_cast<double>(pairs.size()));
  return BeforeAndAfter{sum.before / count, sum.after / count};
}

// The quotient of the two geometric means equals the mean factor, so the printed numbers agree.
std::optional<BeforeAndAfter> geometric_mean(std::span<const ProbePair> pairs, std::optional<double> Probe::*figure) {
  const auto mean = paired_mean(pairs, [&](const Probe& one) { return std::log((one.*figure).value_or(NAN)); });
  if (std::isnan(mean->before + mean->after)) return std::nullopt;
  return BeforeAndAfter{std::exp(mean->before), std::exp(mean->after)};
}

// An advice has members of its own for the time and the lost work.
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

}  // namespace

// If both runs do the same work, the gain is the ratio of their times. Otherwise it is the ratio of their speed-ups,
// provided that the median speed and the share of committed rounds are equal, or else that of their useful rates.
ComparedFigure compare(const Probe& before, const Probe& after) {
  // Faults and quorums hit other updates if the timing changes, so the work of two runs differs by chance.
  constexpr double kSameWork = 0.05, kStalledRate = 1e-12;
  const auto rate = [&](std::string_view metric, double without, double with) {
    return ComparedFigure{metric, without, with, with / std::max(without, kStalledRate)};
  };
  const auto unit = [](const Probe& one) { return one.speed_up.value_or(0) * one.time_s / one.work; };
  if (!before.time_to_target_s && after.work > 0 && std::abs(after.work - before.work) > kSameWork * before.work) {
    if (before.speed_up && after.speed_up &&
        (before.work > 0 ? std::abs(unit(after) / unit(before) - 1) < kSameWork : *before.speed_up <= 0))
      return rate("speed_up", *before.speed_up, *after.speed_up);
    if (before.useful_rate && after.useful_rate) return rate("useful_rate", *before.useful_rate, *after.useful_rate);
  }
  const bool has_gain = after.time_s > 0 && after.work > 0 && (after.time_to_target_s || !before.time_to_target_s);
  return {"virtual_time_s", before.time_s, after.time_s, has_gain ? before.time_s / after.time_s : 0};
}

SpeedFactor mean_of_factors(std::vector<double> factors) {
  for (double& times : factors) times = std::log(times);
  SpeedFactor mean{std::exp(statistics::mean(factors)), statistics::student_interval(factors)};
  if (mean.interval) mean.interval = {std::exp(mean.interval->low), std::exp(mean.interval->high)};
  return mean;
}

std::optional<SpeedFactor> mean_factor(std::span<const ProbePair> pairs) {
  std::vector<double> factors;
  for (const auto& [before, after] : pairs)
    if (const double gain = compare(before, after).gain; before.work > 0 && gain > 0) factors.push_back(gain);
  if (factors.empty()) return std::nullopt;
  return factors.size() == 1 ? SpeedFactor{factors.front()} : mean_of_factors(std::move(factors));
}

bool has_not_failed(const Probe& before, const Probe& after) {
  using experiment::Outcome;
  if (after.outcome == Outcome::not_learned) return before.outcome != Outcome::learned;
  return after.outcome == Outcome::learned || after.outcome == Outcome::completed;
}

// A run that stops at a target may have fewer rounds.
bool keeps_everything(const Probe& before, const Probe& after) {
  constexpr double kAll = 1 - 1e-9;
  const auto decisions = [](const Probe& one) { return one.decisions / one.rounds.value_or(1); };
  return after.work >= kAll * before.work && decisions(after) >= kAll * decisions(before);
}

bool gives_up_sooner(std::span<const ProbePair> pairs) {
  double before = 0, after = 0;
  for (const ProbePair& pair : pairs) {
    before += 1 - pair.first.loss;
    after += 1 - pair.second.loss;
  }
  return after < (1 - experiment::kToleratedLoss) * before;
}

double kept_share(std::span<const Probe> described, std::span<const Probe> other) {
  const auto totals = [](std::span<const Probe> runs) {
    std::pair sums{1e-12, 1e-12};
    for (const Probe& run : runs)
      sums = {sums.first + run.useful_share, sums.second + run.decisions / run.rounds.value_or(1)};
    return sums;
  };
  return std::min(totals(other).first / totals(described).first, totals(other).second / totals(described).second);
}

// With a target, less work in a round is acceptable, because the time to the target includes its effect. That time does
// not include the effect of missed ratings. A change is not blamed for them if no rating arrived before it either.
bool loses_work(std::span<const ProbePair> pairs) {
  const double useful = paired_mean(pairs, &Probe::useful_share)->after;
  const bool reaches_target = paired_mean(pairs, &Probe::time_to_target_s).has_value();
  const BeforeAndAfter work = *paired_mean(pairs, reaches_target ? &Probe::rated_share : &Probe::rated_work);
  const bool has_rated_nothing = work.before <= 0 && paired_mean(pairs, &Probe::work)->after > 0;
  if (!has_rated_nothing && shortfall_of(work.after, work.before) > kToleratedShortfall) return true;
  return std::ranges::any_of(pairs, [&](const ProbePair& pair) {
    return pair.second.useful_share < std::min(useful, pair.first.useful_share) - kToleratedShortfall;
  });
}

// A model may lose one point of accuracy or AUC, or 1 % of its error. One that reaches the target is good enough.
bool learns_less(std::span<const ProbePair> pairs) {
  constexpr double kSameQuality = 0.01 + 1e-9;
  using enum experiment::Measure;
  const Probe& first = pairs.front().first;
  if (first.measure == time || !first.quality ||
      std::ranges::all_of(pairs, [](const ProbePair& pair) { return pair.second.time_to_target_s.has_value(); }))
    return false;
  const std::optional<BeforeAndAfter> mean = paired_mean(pairs, &Probe::quality);
  if (!mean) return true;
  if (first.measure == accuracy || first.measure == auc) return mean->before - mean->after > kSameQuality;
  return mean->after - mean->before > kSameQuality * std::abs(mean->before);
}

std::pair<AdviceAim, Constraint> best_aim(std::span<const ProbePair> pairs) {
  constexpr double kLeastRescued = 0.1;  // of the seeds
  std::vector<double> target, speed, lost_work;
  for (const auto& [before, after] : pairs) {
    const double gain = compare(before, after).gain;
    if (before.work > 0 && gain <= 0) return {AdviceAim::speed, kConstraintWithoutResult};
    if (before.work > 0) speed.push_back(std::log(gain / kLeastGain));
    target.push_back((after.time_to_target_s && !before.time_to_target_s ? 1 : 0) - kLeastRescued);
    const double saved = before.loss - after.loss - std::max(before.loss, kNotableLoss) / 2;
    lost_work.push_back(before.work <= 0 && after.work > 0 ? after.useful_share : saved);
  }
  const auto constraint = [](AdviceAim aim, const std::vector<double>& margins) {
    const bool holds = ruling_on(margins) != Ruling::refuted;
    return std::pair{aim, holds ? Constraint{true, statistics::mean(margins), margins} : kConstraintWithoutResult};
  };
  return std::ranges::max({constraint(AdviceAim::target, target), constraint(AdviceAim::speed, speed),
                           constraint(AdviceAim::lost_work, lost_work)},
                          {}, [](const auto& one) { return one.second.ruling(); });
}

Remedy remedy_of_means(std::span<const ProbePair> pairs, std::uint64_t nodes) {
  AdviceCheck check{.aim = best_aim(pairs).first,
                    .lost_share = *paired_mean(pairs, &Probe::lost_share),
                    .pay_moved = paired_mean(pairs, &Probe::pay_moved),
                    .harms = harms_of_advice(pairs),
                    .round_s = paired_mean(pairs, &Probe::round_s),
                    .lost_work_share = paired_mean(pairs, &Probe::lost_work_share)};
  std::vector<double> times_s;
  for (const auto& [before, after] : pairs) {
    check.worst_lost_share = std::max(check.worst_lost_share, after.lost_share);
    if (after.time_to_target_s) times_s.push_back(*after.time_to_target_s);
  }
  check.idle_share = paired_mean(pairs, [&](const Probe& one) { return idle_share_of(one, nodes); });
  check.reached = times_s.size();
  if (check.reached == pairs.size()) check.time_to_target_s = statistics::mean(times_s);
  Remedy remedy;
  remedy.factor = mean_factor(pairs);
  remedy.mean_round_s = geometric_mean(pairs, &Probe::round_s);
  remedy.mean_cost = geometric_mean(pairs, &Probe::cost);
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

// A faster network ends its rounds sooner, so it meets fewer of the outages that build up over time.
bool lasts_in_longer_runs(const LongRun& before, const LongRun& after, Remedy& remedy) {
  if (after.revised(Ruling::confirmed) != Ruling::confirmed) return false;
  remedy.check->long_run_loss = after.differing_value("lost_share");
  remedy.check->long_run_round_s = after.differing_value("round_s");
  if (!remedy.factor || before.throughput_factor() <= 0) return true;
  const double drift = after.throughput_factor() / before.throughput_factor(), gain = drift * remedy.factor->value;
  std::optional<statistics::Interval>& interval = remedy.factor->interval;
  // A drift has passed its own test against chance, so the wide interval of a few seeds does not excuse it.
  if (std::abs(drift - 1) <= kNotableDrift) return true;
  const auto drifts_in_miniature = [](const LongRun& run) { return run.is_miniature && run.throughput_factor() != 1; };
  if (drifts_in_miniature(before) || drifts_in_miniature(after)) return drift > 1;  // It gives no figure.
  remedy.check->long_run_gain = gain;
  if (drift < 1) return false;
  remedy.factor->value = gain;
  if (interval) interval = {drift * interval->low, drift * interval->high};
  return true;
}

double idle_share_of(const Probe& run, std::uint64_t nodes) {
  return std::max(0.0, 1 - run.participants.value_or(0) / static_cast<double>(nodes));
}

}  // namespace stakemine::study
