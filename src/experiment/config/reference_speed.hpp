// SPDX-License-Identifier: Apache-2.0
/// A task may state its work as a time, which holds at the task's reference speed. If the miners are far from the
/// default of that speed, the user has probably measured the time on them, and must say so.
///
/// Only the config that a user has written is judged. The changes of a study may give the miners any speed, and a
/// resolved config states the reference speed.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <functional>

namespace stakemine::experiment {

/// Whether the task has "shard_time" or "step_time".
[[nodiscard]] bool states_work_as_time(const ExperimentConfig& config);

/// Whether the task states a time but no reference speed, and the median miner is over ten times from the default.
[[nodiscard]] bool lacks_reference_speed(const ExperimentConfig& config);

/// \throws UserError with the line to write, if lacks_reference_speed().
void check_reference_speed(const ExperimentConfig& config);

/// Does the same for the base config of a study. The base need not be valid by itself, because axes may complete it.
void check_reference_speed_of_base(const config::Value& base, const std::function<ExperimentConfig()>& read);

}  // namespace stakemine::experiment
