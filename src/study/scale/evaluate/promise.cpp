// SPDX-License-Identifier: Apache-2.0
// Measures the time that `scale` promises for a design, and confirms it (judge/confirm.hpp).
#include "experiment/summary/equal_miners.hpp"
#include "study/judge/noise.hpp"
#include "study/judge/useful_work.hpp"
#include "study/runs/changes.hpp"
#include "study/scale/evaluate/evaluator.hpp"
#include "study/scale/evaluate/judged_change.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// A promise gets this many seeds at most, and only to observe a rare fault.
constexpr std::uint64_t kMaxSeedsOfPromise = 320;

// Returns one time for each run. Their mean is the promised time: that of a round, or that to the target.
std::vector<Observation> promised_times(const Promise& promise, const Scorer& scorer) {
  const auto runs = static_cast<double>(promise.runs.size());
  const auto successes = static_cast<double>(promise.reached);
  std::vector<Observation> times_s;
  for (const Probe& run : promise.runs) {
    double time_s = run.round_s.value_or(0);
    // With a target, scale the times, so that their mean is the total time divided by the successes.
    if (scorer.has_target()) time_s = run.time_s * runs / successes;
    const std::size_t seed = times_s.size();
    times_s.push_back({time_s, seed, run.facts});
  }
  return times_s;
}

bool is_imprecise(const FigureEstimate& time_s) {
  constexpr double kMaxRelativeError = 0.05;
  return time_s.interval && time_s.interval->high > (1 + kMaxRelativeError) * time_s.value;
}

// Sets the figures `reached` and `time_s` of a promise from its runs.
// Returns the judge's sample, which has two constraints: the interval is within 25 %, and all runs reach the target.
Sample sample_of_promise(Promise& promise, const Scorer& scorer) {
  constexpr double kMaxRelativeWidth = 0.25;
  constexpr double kMaxMessages = 4e5;
  const auto reaches_target = [](const Probe& run) { return run.time_to_target_s.has_value(); };
  promise.reached = static_cast<std::uint64_t>(std::ranges::count_if(promise.runs, reaches_target));
  const std::vector<Observation> times_s = promised_times(promise, scorer);
  const Estimator of_positive_mean{FigureKind::plain, {0, INFINITY}};
  promise.time_s = estimate_figure(of_positive_mean, times_s);

  // Let the judge test that the interval of the time ends below 125 % of the mean. It tests whether the interval of
  // the *margins* is above 0, so the margin of a run is that bound minus its time.
  Sample sample;
  const double mean_s = promise.time_s.value;
  Constraint is_narrow{.holds = true, .slack = kMaxRelativeWidth * mean_s};
  for (const Observation& time_s : times_s) {
    is_narrow.margins.push_back((1 + kMaxRelativeWidth) * mean_s - time_s.value);
    sample.runs.push_back(time_s.run);  // the facts of that run
  }

  // Ask for more seeds until the interval is within 5 %, as long as they are affordable.
  const std::uint64_t seeds = promise.runs.size();
  const double messages = static_cast<double>(seeds) * messages_of(promise.runs.front());
  const bool can_afford_more = seeds < kMaxNewSeeds && messages <= kMaxMessages;
  const bool needs_more = is_imprecise(promise.time_s) && can_afford_more;
  if (needs_more) sample.min_seeds = seeds + 1;

  // Require that all runs reach the target, but only in the last sample, which asks for no more seeds.
  const bool misses_target = scorer.has_target() && promise.reached != seeds;
  sample.constraints = {is_narrow, Constraint{.holds = needs_more || !misses_target}};
  return sample;
}

// Gives a promise the figures that differ in its longer runs.
void note_drift_of_promise(const LongRun& longer, Promise& promise) {
  // State the loss of the longer runs even if chance may explain the difference. Few short runs often miss a loss.
  const double promised_loss = mean_of_runs(promise.runs, &Probe::lost_work);
  if (longer.lost_work && differs_notably("lost_share", promised_loss, *longer.lost_work))
    promise.long_run_loss = longer.lost_work;

  // The longer runs have a differing time if they differ from their own short runs. These have other seeds than the
  // promise, so compare that time with the promise too.
  const FigureEstimate& time_s = promise.time_s;
  const double later_s = longer.differing_value("round_s").value_or(time_s.value);
  const bool has_other_time = std::abs(later_s - time_s.value) > kNotableDrift * time_s.value;
  const bool is_within_interval = time_s.interval && time_s.interval->contains(later_s);
  if (has_other_time && !is_within_interval) promise.long_run_s = later_s;
}

}  // namespace

Promise Evaluator::promise(std::uint64_t nodes, Change change) {
  // Choose the seeds and the rounds.
  Promise promise{nodes, std::move(change)};
  const std::optional<Probe> first = first_run(nodes, promise.change, Length::screening, Fidelity::miniature);
  if (!first) return promise;
  promise.extent = extent_of_confirmation(nodes, promise.change, Length::whole);

  // To count the messages of a whole run, give the first run all rounds. With `keeps_rounds_`, it was not shortened.
  Probe whole_run = *first;
  if (!keeps_rounds_) whole_run.rounds = static_cast<double>(promise.extent.rounds);

  // Let the judge rule. The promise keeps the runs of its last sample.
  const auto measure = [&](SeedRange seeds) -> std::optional<Sample> {
    promise.extent.seeds = seeds;
    promise.runs = run(nodes, promise.change, promise.extent);
    if (std::isinf(scorer_.effective_time(promise.runs))) return std::nullopt;
    return sample_of_promise(promise, scorer_);
  };
  bool is_tested = false;
  const auto repeat_for_longer = [&](Ruling ruling) {
    is_tested = ruling != Ruling::untested;
    if (is_tested) promise.longer = longer_runs(nodes, promise.change);
    if (promise.longer != nullptr) note_drift_of_promise(*promise.longer, promise);
    return LongerRuns{.of_answer = {promise.longer}, .changes_answer = promise.long_run_s.has_value()};
  };
  const auto repeat_with_noise = [&] {
    if (is_tested) promise.noisy_s = time_with_noise(promise);
    return NoisyRuns{.changes_answer = promise.noisy_s.has_value()};
  };
  JudgedChange test{*this, nodes, promise.change, promise.extent.seeds, messages_of(whole_run), kMaxSeedsOfPromise};
  promise.doubts = test.decide({measure, repeat_for_longer, repeat_with_noise});
  if (!is_tested) return {};

  // Call the promise inconclusive if it rests on one random run, or on a few imprecise runs under faults. These may all
  // have escaped the long waits that faults cause.
  const bool has_one_random_run = promise.extent.seeds.count == 1 && test.rules().is_stochastic;
  const bool has_few_seeds = promise.extent.seeds.count < study_.repetitions(nodes);
  promise.lacks_seeds = has_few_seeds && study_.base().faults.any() && is_imprecise(promise.time_s);
  Ruling& ruling = promise.doubts.ruling;
  if (has_one_random_run || promise.lacks_seeds) ruling = std::min(ruling, Ruling::by_chance);
  return promise;
}

// Repeats the first run of a promise with noise, if its miners may stay in step. Returns the time that the promise has
// then, if it differs.
std::optional<double> Evaluator::time_with_noise(const Promise& promise) {
  // The curve has this test for the config as written (effect_of_noise()).
  if (promise.change.empty() || !promise.runs.front().shares_a_link) return std::nullopt;
  const experiment::ExperimentConfig config =
      with_overrides(base_of_size(study_, promise.nodes), overrides_of(promise.change));
  if (!experiment::may_stay_in_step(config)) return std::nullopt;

  Change noisy = promise.change;
  std::ranges::copy(change_of_overrides(experiment::speed_noise(config)), std::back_inserter(noisy));
  const double noisy_s = scorer_.time_s(beside(promise, noisy, /*seeds=*/1));
  const double exact_s = scorer_.time_s(std::span{promise.runs}.first(1));
  const bool has_result = noisy_s > 0 && std::isfinite(noisy_s) && std::isfinite(exact_s);
  if (!has_result || !is_moved_by_noise(exact_s, noisy_s)) return std::nullopt;
  return promise.time_s.value * noisy_s / exact_s;
}

std::vector<Probe> Evaluator::beside(const Promise& promise, const Change& change, std::uint64_t seeds) {
  const Extent extent{{promise.extent.seeds.first, seeds}, promise.extent.rounds};
  return run(promise.nodes, change, extent);
}

}  // namespace stakemine::study
