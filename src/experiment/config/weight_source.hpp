// SPDX-License-Identifier: Apache-2.0
/// The default of /aggregation/weighting, which follows the task.
#pragma once

#include "stakemine/aggregation/config.hpp"
#include "stakemine/experiment/config.hpp"

namespace stakemine::experiment {

/// Whether only some miners take part in a round, and a larger stake is drawn more often.
[[nodiscard]] bool draws_clients_by_stake(const ExperimentConfig& config);

/// What weighs an update. If miners hold the data, their stake counts exactly once: in the draw of the clients, or else
/// in the weight. \param config is complete; if it states no stakes, complete() has chosen the weighting by samples.
[[nodiscard]] aggregation::WeightSource weight_source_of(const ExperimentConfig& config);

}  // namespace stakemine::experiment
