// SPDX-License-Identifier: Apache-2.0
#include "study/judge/sweep_check.hpp"

#include "study/judge/long_run.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

// The runs on new seeds have the numbers from here on. Each further set of repetitions, called a pass, has one block of
// numbers for each kind of hardware.
constexpr std::uint64_t kFirstCheckTrial = std::uint64_t{1} << 62U;
constexpr std::uint64_t kKindsOfHardware = 3;
constexpr std::uint64_t kNoisyRunBit = std::uint64_t{1} << 60U;
static_assert(is_search_trial(kFirstCheckTrial));

// Returns the distance between the seeds of two passes. It exceeds the span of the sweep's own seeds, so none repeats.
std::uint64_t seed_shift_of(const Sweep& sweep) {
  // Find the lowest and the highest seed with which a cell begins. Any axis may set the seed, so walk along each one.
  std::uint64_t min_seed = sweep.first_seed();
  std::uint64_t max_seed = min_seed;
  std::uint64_t stride = sweep.trial_count();  // the trials between two points of the axis
  for (const config::Axis& axis : sweep.axes()) {
    stride /= axis.points.size();
    for (std::size_t point = 0; point < axis.points.size(); ++point) {
      const std::uint64_t seed = sweep.trial(point * stride).seed;
      min_seed = std::min(min_seed, seed);
      max_seed = std::max(max_seed, seed);
    }
  }
  return max_seed - min_seed + sweep.sweep_config().repetitions;
}

}  // namespace

RunRequest check_request(const Sweep& sweep, std::uint64_t cell, SeedRange seeds, Hardware hardware, Speeds speeds) {
  const std::uint64_t repetitions = sweep.sweep_config().repetitions;
  const std::uint64_t shift = seed_shift_of(sweep);
  RunRequest request{
      [=, &sweep] { return on_hardware(with_speeds(sweep.config(cell), speeds), hardware, sweep.axis_changes(cell)); }};
  for (std::uint64_t repetition = seeds.first; repetition < seeds.end(); ++repetition) {
    // Repeat a trial of the sweep with a shifted seed. The sweep itself is pass 0.
    const std::uint64_t pass = repetition / repetitions;
    const std::uint64_t index = cell * repetitions + repetition % repetitions;
    Trial trial = sweep.trial(index);
    trial.seed += pass * shift;
    // Number the run in the block of its pass and its hardware. Without noise, the blocks begin with pass 1.
    const bool is_noisy = speeds == Speeds::noisy;
    const std::uint64_t block = (is_noisy ? pass : pass - 1) * kKindsOfHardware + static_cast<std::uint64_t>(hardware);
    const std::uint64_t number = kFirstCheckTrial + (is_noisy ? kNoisyRunBit : 0) + block * sweep.trial_count() + index;
    request.runs.push_back({number, trial});
  }
  return request;
}

std::vector<TrialRecord> repeated_trials(const Sweep& sweep, std::span<const TrialRecord> records,
                                         std::vector<Trial>& trials) {
  const std::uint64_t shift = seed_shift_of(sweep);
  for (Trial& trial : trials) trial.seed += shift;

  std::vector<TrialRecord> repeated;
  for (const TrialRecord& record : records) {
    const bool is_of_other_config = (record.trial & (kLongRunBit | kNoisyRunBit)) != 0;
    if (is_of_other_config) continue;
    // Decode the number that check_request() has given the run. Each pass has one block of numbers for each kind of
    // hardware, the described one first, and a block has one number for each trial.
    const std::uint64_t number = record.trial - kFirstCheckTrial;
    const std::uint64_t index = number % sweep.trial_count();
    const std::uint64_t block = number / sweep.trial_count();
    const std::uint64_t passes_after_first = block / kKindsOfHardware;
    const bool is_on_other_hardware = block % kKindsOfHardware != 0;
    if (is_on_other_hardware) continue;

    if (passes_after_first == 0) {
      repeated.push_back(record);
      repeated.back().trial = index;
    } else if (sweep.sweep_config().has_goal()) {
      // Only the check of a goal can need more seeds than one pass has. Append a trial for such a run.
      Trial later = trials[index];
      later.repetition += passes_after_first * sweep.sweep_config().repetitions;
      later.seed += passes_after_first * shift;
      repeated.push_back(record);
      repeated.back().trial = trials.size();
      trials.push_back(later);
    }
  }
  return repeated;
}

}  // namespace stakemine::study
