// SPDX-License-Identifier: Apache-2.0
/// Finds and checks the settings of rotating leaders.
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/experiment/config.hpp"

#include <optional>

namespace stakemine::experiment {

/// Absent if the config has one trusted coordinator.
[[nodiscard]] inline std::optional<consensus::LeaderOptions> leader_options(const ExperimentConfig& config) {
  const auto votes = config.consensus ? config.consensus.make()->vote_options() : std::nullopt;
  return votes ? votes->leader : std::nullopt;
}

[[nodiscard]] inline bool leaders_use_own_links(const ExperimentConfig& config) {
  const auto options = leader_options(config);
  return options && options->link == consensus::LeaderLink::own;
}

/// Reports settings that need leaders, and censored groups that do not exist.
void check_leaders(const ExperimentConfig& config, config::Reader& reader);

}  // namespace stakemine::experiment
