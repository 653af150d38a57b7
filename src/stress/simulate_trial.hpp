// SPDX-License-Identifier: Apache-2.0
/// Makes one of the runs of a stress test.
#pragma once

#include "stakemine/core/error.hpp"

#include "experiment/run/simulate_as_is.hpp"

#include <string>

namespace stakemine::stress {

/// \throws MemberError for each mistake of a user's member. The run that it cuts short says nothing about the engine,
/// so no checker may see its result.
[[nodiscard]] inline experiment::RunResult simulate_trial(const experiment::ExperimentConfig& config,
                                                          experiment::SimulateOptions options) {
  options.throws_member_errors = true;
  return experiment::simulate_as_is(config, options);
}

/// A run, or why it has no result: late miners may be slashed until nobody can work, or all may fail for good.
struct TrialEnding {
  experiment::RunResult result{};
  std::string error{};
};

/// As simulate_trial(), but returns every other RunError.
[[nodiscard]] inline TrialEnding try_trial(const experiment::ExperimentConfig& config,
                                           const experiment::SimulateOptions& options) {
  try {
    return {.result = simulate_trial(config, options)};
  } catch (const MemberError&) {
    throw;
  } catch (const RunError& error) {
    return {.error = error.what()};
  }
}

}  // namespace stakemine::stress
