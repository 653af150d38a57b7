// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/limit_trials.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

namespace stakemine::study {
namespace {

// Trials that are left out keep their numbers, so the journals of all releases agree on them.
// \param limit absent: all limits.
std::vector<RunRequest> limit_requests(const ScaleStudy& study, std::optional<Limit> limit, std::uint64_t seeds) {
  std::vector<RunRequest> requests;
  for (std::uint64_t number = study.grid_trials(); number < study.trial_count(); ++number) {
    const Trial trial = study.trial(number);
    if (trial.repetition >= seeds || (limit && study.cell(trial.cell).without != limit)) continue;
    if (trial.repetition == 0) requests.push_back({[&study, trial] { return study.config(trial.cell); }});
    requests.back().runs.push_back({number, trial});
  }
  return requests;
}

std::vector<Gain> gains_of_first_seeds(const ScaleStudy& study, const SearchRuns& runs, std::uint64_t seeds) {
  std::vector<TrialRecord> records;
  for (std::uint64_t number = 0; number < study.trial_count(); ++number)
    if (runs.find(number) != nullptr && study.trial(number).repetition < seeds) records.push_back(*runs.find(number));
  return gains_without_limits(study, records);
}

}  // namespace

// The square root is half of a gain on a logarithmic scale. The other seeds may make up for that much.
bool BottleneckRace::is_contender(double gain) const {
  return gain >= std::sqrt(std::max(best_, kLeastGain));
}

void BottleneckRace::enter(const SpeedFactor& factor) {
  if (!factor.interval || factor.interval->low > 1) best_ = std::max(best_, factor.value);
}

bool prepare_limit_trials(const ScaleStudy& study, SearchRuns& runs) {
  const std::uint64_t seeds = study.repetitions(study.sizes().back());
  if (!runs.prepare(limit_requests(study, std::nullopt, 1))) return false;
  const std::vector<Gain> first_gains = gains_of_first_seeds(study, runs, 1);
  if (first_gains.empty()) return runs.prepare(limit_requests(study, std::nullopt, seeds));
  BottleneckRace race;
  for (const Gain& first : first_gains) {
    if (!race.is_contender(first.factor)) break;
    if (!runs.prepare(limit_requests(study, first.limit, seeds))) return false;
    for (const Gain& gain : gains_of_first_seeds(study, runs, seeds))
      if (gain.limit == first.limit) race.enter({gain.factor, gain.interval});
  }
  return true;
}

bool has_needed_trials(const ScaleStudy& study, std::span<const TrialRecord> records) {
  SearchRuns runs{records};
  for (std::uint64_t number = 0; number < study.grid_trials(); ++number)
    if (runs.find(number) == nullptr) return false;
  return prepare_limit_trials(study, runs);
}

}  // namespace stakemine::study
