// SPDX-License-Identifier: Apache-2.0
/// Tries the answer of a study under the conditions that its search has not seen: new seeds and slower hardware
/// (judge.hpp), longer runs (long_run.hpp), and noise (noise.hpp). Plans, sweeps and `scale` all use this function.
#pragma once

#include "study/judge/judge.hpp"
#include "study/judge/long_run.hpp"

#include <memory>
#include <vector>

namespace stakemine::study {

struct LongerRuns {
  std::vector<std::shared_ptr<const LongRun>> of_answer{};  ///< any may be null
  bool changes_answer = false;                              ///< for example, a rival overtakes it there
};

struct NoisyRuns {
  bool changes_answer = false;
  bool are_missing = false;
};

/// Adds the further tests to the runs on new seeds. They are called once, in this order.
class Candidate : public CandidateSource {
 public:
  /// Goes back to the best of the candidates that the judge has tested, and returns the ruling on it.
  virtual Ruling settle() = 0;
  virtual LongerRuns repeat_for_longer() = 0;
  virtual NoisyRuns repeat_with_noise() = 0;
};

/// \param seeds the first ones that the study has not used. \param judge may have learned from the study's own runs.
[[nodiscard]] Doubts confirm(Candidate& candidate, SeedRange seeds, Judge& judge);

}  // namespace stakemine::study
