// SPDX-License-Identifier: Apache-2.0
/// Chooses the fields of a config that get a slider. Each of them has an effect on this network.
#pragma once

#include "stakemine/hub/config_text.hpp"

#include <stop_token>

namespace stakemine::tools::hub {

/// Returns a list of {"pointer", "group", "values", "position", "own", "is_written"}. `position` is the index of the
/// config's value, and `own` that of the unchanged config's. `group` is the name of the miners, if the field is theirs.
/// Both ends of each slider are valid in this config.
/// \param resolved all fields of the config. \param unchanged an object with the unchanged value for each pointer.
[[nodiscard]] config::Value sliders_of(const ConfigText& config, const config::Value& resolved,
                                       const config::Value& unchanged, const std::stop_token& stop);

}  // namespace stakemine::tools::hub
