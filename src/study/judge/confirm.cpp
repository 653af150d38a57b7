// SPDX-License-Identifier: Apache-2.0
#include "study/judge/confirm.hpp"

namespace stakemine::study {

Doubts confirm(Candidate& candidate, SeedRange seeds, Judge& judge) {
  Doubts doubts;
  doubts.lacks_runs = !judge.decide(candidate, seeds);
  doubts.ruling = candidate.settle();

  // The candidate stays the answer even if it fails in longer runs, because the user may mean a short job.
  const LongerRuns longer = candidate.repeat_for_longer();
  doubts.is_transient = longer.changes_answer;
  for (const std::shared_ptr<const LongRun>& run : longer.of_answer) {
    if (run == nullptr) continue;
    if (run->lacks_runs) doubts.lacks_runs = true;
    if (run->fails()) doubts.is_transient = true;
  }

  const NoisyRuns noisy = candidate.repeat_with_noise();
  doubts.is_in_step = noisy.changes_answer;
  if (noisy.are_missing) doubts.lacks_runs = true;
  return doubts;
}

}  // namespace stakemine::study
