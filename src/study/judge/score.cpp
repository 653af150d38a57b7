// SPDX-License-Identifier: Apache-2.0
#include "study/judge/score.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

constexpr double kLossWeight = 10;

}  // namespace

Scorer::Scorer(const ScaleStudy& study)
    : has_target_(target_of(study).has_value()),
      quorum_(study.base().protocol.quorum.value_or(1 / (1 + study.base().protocol.over_provisioning))),
      loses_otherwise_(study.base().protocol.deadline_s || study.base().faults.can_lose()) {}

// A quorum counts miners or stake, so it may drop any share of the shards.
double Scorer::wanted_share(const Probe& run) const {
  if (quorum_ == 1) return 1;
  const double asked = quorum_ < 1 ? quorum_ : quorum_ / std::max(quorum_, run.participants.value_or(0));
  return std::max(1 - run.missing_share(), loses_otherwise_ ? asked : 0);
}

// The time per useful work already contains one of the ten powers.
double Scorer::weight_of_loss(std::span<const Probe> runs) const {
  const double wanted = mean_of_runs(runs, [this](const Probe& run) { return wanted_share(run); });
  return std::pow(std::max(1.0, wanted / mean_of_runs(runs, &Probe::useful_share)), kLossWeight - 1);
}

double Scorer::time_s(std::span<const Probe> runs) const {
  if (!has_target_) return mean_of_runs(runs, &Probe::round_s);
  const double successes = mean_of_runs(runs, [](const Probe& run) { return run.time_to_target_s ? 1.0 : 0.0; });
  return successes > 0 ? mean_of_runs(runs, &Probe::time_s) / successes : INFINITY;
}

double Scorer::cost(std::span<const Probe> runs) const {
  const double rated_share = mean_of_runs(runs, &Probe::rated_share);
  if (rated_share <= 0) return INFINITY;
  if (has_target_) return time_s(runs) / std::pow(rated_share, kLossWeight);
  const double work = mean_of_runs(runs, &Probe::rated_work);
  if (work <= 0 || std::ranges::count(runs, experiment::Outcome::diverged, &Probe::outcome) > 0) return INFINITY;
  return time_s(runs) / work * weight_of_loss(runs);
}

double Scorer::most_gain(std::span<const Probe> runs) const {
  // Lost updates may cost any number of further rounds to a target.
  if (std::isinf(cost(runs)) || (has_target_ && mean_of_runs(runs, &Probe::loss) > 0)) return INFINITY;
  const double efficiency = std::ranges::min(runs, {}, &Probe::parallel_efficiency).parallel_efficiency.value_or(0);
  return efficiency > 0 ? weight_of_loss(runs) / mean_of_runs(runs, &Probe::rated_share) / efficiency : INFINITY;
}

double Scorer::time_without_loss(std::span<const Probe> runs) const {
  if (has_target_ || std::isinf(cost(runs))) return INFINITY;
  return cost(runs) * mean_of_runs(runs, &Probe::rated_work) / mean_of_runs(runs, &Probe::useful_share);
}

bool Scorer::learns_less(std::span<const Probe> before, std::span<const Probe> after) const {
  const std::vector<ProbePair> pairs = paired_runs(before, after);
  return !has_target_ && !pairs.empty() && study::learns_less(pairs);
}

double wrong_share_of(const Probe& run) {
  return run.loss < 1 ? std::max(0.0, 1 - run.useful_share / (1 - run.loss)) : 0;
}

// A network that delivers nothing has no wrong share to compare with.
std::vector<double> added_wrong_shares(std::span<const ProbePair> pairs) {
  std::vector<double> added;
  for (const auto& [before, after] : pairs)
    added.push_back(before.loss < 1 ? wrong_share_of(after) - wrong_share_of(before) : 0);
  return added;
}

// The one-sided quantile of Student's t for 23 degrees of freedom is 1.714, and the two-sided one is 2.069.
bool has_more_wrong_work(std::span<const ProbePair> pairs) {
  constexpr double kOneSided = 1.714 / 2.069;
  const std::vector<double> added = added_wrong_shares(pairs);
  const std::optional<statistics::Interval> interval = statistics::student_interval(added);
  if (!interval) return false;
  const double mean = statistics::mean(added);
  return mean - kOneSided * (mean - interval->low) > kToleratedWrongShare;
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
