// SPDX-License-Identifier: Apache-2.0
#include "study/judge/score.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// The power of the useful share by which the effective time is divided.
constexpr double kLossWeight = 10;

}  // namespace

// An over-provisioning of x acts as a quorum of 1 / (1 + x).
Scorer::Scorer(const ScaleStudy& study)
    : has_target_(target_of(study).has_value()),
      quorum_(study.base().protocol.quorum.value_or(1 / (1 + study.base().protocol.over_provisioning))),
      loses_otherwise_(study.base().protocol.deadline_s || study.base().faults.can_lose()) {}

// Returns the share of the work that the user wants to arrive. It is below 1 only under a quorum.
double Scorer::wanted_share(const Probe& run) const {
  if (!has_quorum()) return 1;
  const double arrived_share = 1 - run.missing_share();
  // A quorum counts miners or stake, so it may drop any share of the shards. If nothing else drops work, the user wants
  // just the share that has arrived.
  if (!loses_otherwise_) return std::max(arrived_share, 0.0);
  // A deadline or a fault may drop more. The user then wants at least the quorum; a count is converted to a share.
  const bool is_count = quorum_ > 1;
  if (!is_count) return std::max(arrived_share, quorum_);
  const double participants = std::max(quorum_, run.participants.value_or(0));
  return std::max(arrived_share, quorum_ / participants);
}

// Returns the factor by which unwanted losses lengthen the effective time.
double Scorer::weight_of_loss(std::span<const Probe> runs) const {
  const double wanted = mean_of_runs(runs, [this](const Probe& run) { return wanted_share(run); });
  const double useful = mean_of_runs(runs, &Probe::useful_share);
  // Take one power less than kLossWeight, because the time per useful work already contains one.
  return std::pow(std::max(1.0, wanted / useful), kLossWeight - 1);
}

double Scorer::time_s(std::span<const Probe> runs) const {
  if (!has_target_) return mean_of_runs(runs, &Probe::round_s);
  const double success_rate = mean_of_runs(runs, [](const Probe& run) { return run.time_to_target_s ? 1.0 : 0.0; });
  if (success_rate == 0) return INFINITY;
  return mean_of_runs(runs, &Probe::time_s) / success_rate;
}

double Scorer::effective_time(std::span<const Probe> runs) const {
  const double rated_share = mean_of_runs(runs, &Probe::rated_share);
  if (rated_share <= 0) return INFINITY;
  if (has_target_) return time_s(runs) / std::pow(rated_share, kLossWeight);
  const double work = mean_of_runs(runs, &Probe::rated_work);
  const bool has_diverged = std::ranges::count(runs, experiment::Outcome::diverged, &Probe::outcome) > 0;
  if (work <= 0 || has_diverged) return INFINITY;
  return time_s(runs) / work * weight_of_loss(runs);
}

double Scorer::max_gain(std::span<const Probe> runs) const {
  if (std::isinf(effective_time(runs))) return INFINITY;
  // With a target, the gain from avoiding lost work (`loss`) is unknown, because it may cost any number of rounds.
  if (has_target_ && mean_of_runs(runs, &Probe::loss) > 0) return INFINITY;
  const double min_efficiency = std::ranges::min(runs, {}, &Probe::parallel_efficiency).parallel_efficiency.value_or(0);
  // At best, the same machines lose no work, miss no rating, and have a parallel efficiency of 1.
  if (min_efficiency > 0) return weight_of_loss(runs) / mean_of_runs(runs, &Probe::rated_share) / min_efficiency;
  return INFINITY;  // The efficiency of some run is unknown.
}

double Scorer::time_without_loss(std::span<const Probe> runs) const {
  if (has_target_ || std::isinf(effective_time(runs))) return INFINITY;
  // Multiply the effective time by the work of a round without loss, which is the rated work over the useful share.
  return effective_time(runs) * mean_of_runs(runs, &Probe::rated_work) / mean_of_runs(runs, &Probe::useful_share);
}

bool Scorer::learns_less(std::span<const Probe> before, std::span<const Probe> after) const {
  const std::vector<ProbePair> pairs = paired_runs(before, after);
  return !has_target_ && !pairs.empty() && study::learns_less(pairs);
}

double wrong_share_of(const Probe& run) {
  const double delivered_share = 1 - run.loss;
  if (delivered_share > 0) return std::max(0.0, 1 - run.useful_share / delivered_share);
  return 0;
}

std::vector<double> added_wrong_shares(std::span<const ProbePair> pairs) {
  std::vector<double> added;
  for (const auto& [before, after] : pairs) {
    // A network that delivers nothing has no wrong share to compare with.
    const bool has_delivered = before.loss < 1;
    added.push_back(has_delivered ? wrong_share_of(after) - wrong_share_of(before) : 0);
  }
  return added;
}

bool has_more_wrong_work(std::span<const ProbePair> pairs) {
  const std::vector<double> added = added_wrong_shares(pairs);
  const std::optional<statistics::Interval> interval = statistics::student_interval(added);
  if (!interval) return false;  // There are fewer than two pairs.
  // Narrow the two-sided interval to a one-sided one, by the ratio of their quantiles of Student's t for the 23 degrees
  // of freedom that kSeedsOfVeto seeds have.
  constexpr double kOneSided = 1.714 / 2.069;
  const double mean = statistics::mean(added);
  const double lower_bound = mean - kOneSided * (mean - interval->low);
  return lower_bound > kToleratedWrongShare;
}

double mean_of_runs(std::span<const Probe> runs, const std::function<std::optional<double>(const Probe&)>& figure) {
  double sum = 0;
  for (const Probe& run : runs) sum += figure(run).value_or(0);
  return runs.empty() ? 0 : sum / static_cast<double>(runs.size());
}

std::vector<ProbePair> paired_runs(std::span<const Probe> before, std::span<const Probe> after) {
  std::vector<ProbePair> pairs;
  for (std::size_t seed = 0; seed < std::min(before.size(), after.size()); ++seed)
    pairs.emplace_back(before[seed], after[seed]);
  return pairs;
}

}  // namespace stakemine::study
