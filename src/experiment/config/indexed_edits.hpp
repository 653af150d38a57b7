// SPDX-License-Identifier: Apache-2.0
/// Lets the edits of a config name their groups.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "config/spellings.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// Returns the edits with the indices of the groups of miners that they name, and with "behavior" in its usual
/// spelling; nothing if they have that form. An unknown or ambiguous name stays, so that reading refuses it.
[[nodiscard]] inline std::optional<std::vector<config::Override>> indexed_edits(const ExperimentConfig& config,
                                                                                std::vector<config::Override> edits) {
  bool is_changed = false;
  for (config::Override& edit : edits) {
    std::vector<std::string>& path = edit.path;
    if (path.size() < 2 || path[0] != "miners") continue;
    if (!config::list_index(path[1]) && std::ranges::count(config.miners, path[1], &MinerGroup::name) == 1) {
      path[1] = std::to_string(std::ranges::find(config.miners, path[1], &MinerGroup::name) - config.miners.begin());
      is_changed = true;
    }
    if (path.size() > 2 && config::is_other_spelling(path[2], "behavior")) {
      path[2] = "behavior";
      is_changed = true;
    }
  }
  return is_changed ? std::optional{std::move(edits)} : std::nullopt;
}

}  // namespace stakemine::experiment
