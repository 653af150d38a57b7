// SPDX-License-Identifier: Apache-2.0
/// Reads the field "stop_when".
#pragma once

#include "stakemine/config/condition.hpp"
#include "stakemine/config/forward.hpp"
#include "stakemine/experiment/config.hpp"

#include <optional>

namespace stakemine::experiment {

/// Absent if the config has none, or an illegal one.
[[nodiscard]] std::optional<config::Condition> stop_condition(const ExperimentConfig& config);

/// Checks that it is a condition on a column of rounds.csv. Whether this network has the column is known only with its
/// data.
void check_stop_when(const ExperimentConfig& config, config::Reader& reader);

/// Whether the column is none of the simulator's, and so must be a metric of the user's own work.
[[nodiscard]] bool stops_on_work_metric(const ExperimentConfig& config);

/// Whether the column counts faults of messages. In asynchronous mode, those of a round are known only later.
[[nodiscard]] bool stops_on_faults(const ExperimentConfig& config);

/// Whether this `stop_when` is a quality of the model, so that runs are ranked by their time to reach it. One on time,
/// bytes or faults only ends the run.
[[nodiscard]] inline bool is_target(std::string_view stop_when) {
  const std::string_view figure = config::figure_of_condition(stop_when);
  return figure.starts_with("test_") || figure.starts_with("train_");
}

}  // namespace stakemine::experiment
