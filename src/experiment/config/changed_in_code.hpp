// SPDX-License-Identifier: Apache-2.0
/// Gives a config that a program has built or changed in code the defaults and the checks of one that was read.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <functional>

namespace stakemine::experiment {

/// Says that the config is complete and checked as it is now.
void mark_as_checked(ExperimentConfig& config);
/// Whether only the seed has changed since then.
[[nodiscard]] bool is_checked(const ExperimentConfig& config);

/// Every public entrance passes its config through this. Fields that have a value keep it. What a reader would refuse
/// is added to `input_warnings`. \throws UserError if no run could begin.
[[nodiscard]] ExperimentConfig completed(ExperimentConfig config);

/// Calls `work`. \throws UserError with the mistakes that completed() has found, if there are any and an assertion
/// fails.
void despite_mistakes(const ExperimentConfig& config, const std::function<void()>& work);

}  // namespace stakemine::experiment
