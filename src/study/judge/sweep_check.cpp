// SPDX-License-Identifier: Apache-2.0
#include "study/judge/sweep_check.hpp"

#include "study/judge/long_run.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

// The runs on new seeds have the numbers from here on. Each further set of repetitions, called a pass, has one block of
// numbers for each kind of hardware.
constexpr std::uint64_t kFirstCheckTrial = std::uint64_t{1} << 62U, kKindsOfHardware = 3;
static_assert(is_search_trial(kFirstCheckTrial));

// Returns the distance between the seeds of two passes. It exceeds the span of the sweep's own seeds, so none repeats.
std::uint64_t seed_shift_of(const Sweep& sweep) {
  const std::uint64_t repetitions = sweep.sweep_config().repetitions;
  std::uint64_t least = sweep.first_seed(), most = least;
  std::uint64_t stride = sweep.trial_count();
  for (const config::Axis& axis : sweep.axes()) {
    stride /= axis.points.size();
    for (std::size_t point = 0; point < axis.points.size(); ++point) {
      least = std::min(least, sweep.trial(point * stride).seed);
      most = std::max(most, sweep.trial(point * stride).seed);
    }
  }
  return most - least + repetitions;
}

}  // namespace

RunRequest check_request(const Sweep& sweep, std::uint64_t cell, SeedRange seeds, Hardware hardware) {
  const std::uint64_t repetitions = sweep.sweep_config().repetitions, shift = seed_shift_of(sweep);
  RunRequest request{[=, &sweep] { return on_hardware(sweep.config(cell), hardware, sweep.axis_changes(cell)); }};
  for (std::uint64_t k = seeds.first; k < seeds.end(); ++k) {
    const std::uint64_t index = cell * repetitions + k % repetitions, pass = k / repetitions;
    const std::uint64_t block = (pass - 1) * kKindsOfHardware + static_cast<std::uint64_t>(hardware);
    request.runs.push_back({kFirstCheckTrial + block * sweep.trial_count() + index, sweep.trial(index)});
    request.runs.back().trial.seed += pass * shift;
  }
  return request;
}

std::vector<TrialRecord> repeated_trials(const Sweep& sweep, std::span<const TrialRecord> records,
                                         std::vector<Trial>& trials) {
  const std::uint64_t shift = seed_shift_of(sweep);
  for (Trial& trial : trials) trial.seed += shift;
  std::vector<TrialRecord> repeated;
  for (const TrialRecord& record : records) {
    if ((record.trial & kLongRunBit) != 0) continue;
    const std::uint64_t number = record.trial - kFirstCheckTrial, block = number / sweep.trial_count();
    if (block % kKindsOfHardware != 0 || (block > 0 && !sweep.sweep_config().has_goal())) continue;
    repeated.emplace_back(record).trial = block == 0 ? number : trials.size();
    const Trial first = trials[number % sweep.trial_count()];
    if (const std::uint64_t passes = block / kKindsOfHardware; passes > 0)
      trials.push_back(
          {first.cell, first.repetition + passes * sweep.sweep_config().repetitions, first.seed + passes * shift});
  }
  return repeated;
}

}  // namespace stakemine::study
