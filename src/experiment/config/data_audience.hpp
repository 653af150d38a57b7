// SPDX-License-Identifier: Apache-2.0
/// Finds out who may read the results of a config.
#pragma once

#include "stakemine/core/audience.hpp"
#include "stakemine/experiment/config.hpp"

namespace stakemine::experiment {

/// Returns those who can read all files of the task's data, and the model that it starts from. Data without files, such
/// as generated rows, are public.
[[nodiscard]] Audience audience_of_data(const ExperimentConfig& config);

}  // namespace stakemine::experiment
