// SPDX-License-Identifier: Apache-2.0
#include "study/judge/score.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

constexpr double kToleratedWrongShare = 0.002;

}  // namespace

Scorer::Scorer(const ScaleStudy& study)
    : has_target_(target_of(study).has_value()),
      quorum_(study.base().protocol.quorum.value_or(1 / (1 + study.base().protocol.over_provisioning))),
      loses_otherwise_(study.base().protocol.deadline_s || study.base().faults.can_lose()) {}

// A quorum counts miners or stake, so it may drop any share of the shards.
double Scorer::wanted_share(const Probe& run) const {
  if (quorum_ == 1) return 1;
  const double asked = quorum_ < 1 ? quorum_ : quorum_ / std::max(quorum_, run.participants.value_or(0));
  return std::max(1 - run.loss, loses_otherwise_ ? asked : 0);
}

// The time per useful work already contains one of the ten powers.
double Scorer::weight_of_loss(std::span<const Probe> runs) const {
  constexpr double kLossWeight = 10;
  const double wanted = mean_of_runs(runs, [this](const Probe& run) { return wanted_share(run); });
  return std::pow(std::max(1.0, wanted / mean_of_runs(runs, &Probe::useful_share)), kLossWeight - 1);
}

double Scorer::cost(std::span<const Probe> runs) const {
  if (has_target_) {
    const double successes = mean_of_runs(runs, [](const Probe& run) { return run.time_to_target_s ? 1.0 : 0.0; });
    return successes > 0 ? mean_of_runs(runs, &Probe::time_s) / successes : INFINITY;
  }
  const double work = mean_of_runs(runs, &Probe::work);
  if (work <= 0 || std::ranges::count(runs, experiment::Outcome::diverged, &Probe::outcome) > 0) return INFINITY;
  return mean_of_runs(runs, &Probe::round_s) / work * weight_of_loss(runs);
}

double Scorer::most_gain(std::span<const Probe> runs) const {
  // Lost updates may cost any number of further rounds to a target.
  if (std::isinf(cost(runs)) || (has_target_ && mean_of_runs(runs, &Probe::loss) > 0)) return INFINITY;
  const double efficiency = std::ranges::min(runs, {}, &Probe::parallel_efficiency).parallel_efficiency.value_or(0);
  return efficiency > 0 ? weight_of_loss(runs) / efficiency : INFINITY;
}

bool Scorer::may_veto(std::span<const Probe> runs) const {
  return !has_target_ && !runs.empty() &&
         (runs.front().measure != experiment::Measure::time ||
          mean_of_runs(runs, wrong_share_of) > kToleratedWrongShare);
}

bool Scorer::vetoes(std::span<const ProbePair> pairs) const {
  if (has_target_ || pairs.empty()) return false;
  double more_wrong = 0;
  for (const auto& [before, after] : pairs)
    if (before.loss < 1) more_wrong += wrong_share_of(after) - wrong_share_of(before);
  return more_wrong > kToleratedWrongShare * static_cast<double>(pairs.size()) || learns_less(pairs);
}

double wrong_share_of(const Probe& run) {
  return run.loss < 1 ? std::max(0.0, 1 - run.useful_share / (1 - run.loss)) : 0;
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
