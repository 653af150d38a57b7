// SPDX-License-Identifier: Apache-2.0
/// Resolves the defaults of the section "network" that follow other keys. They stay absent in a config.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/network/tcp_config.hpp"

#include <optional>

namespace stakemine::experiment {

/// Returns the TCP of the config's runs with its window, or nothing if transfers are plain fluids.
///
/// A window limits the rate to window / round trip. If no miner has a stated latency, that limit would follow from two
/// assumed values and override the written bandwidth. So an unwritten window then limits nothing.
[[nodiscard]] std::optional<network::TcpConfig> tcp_of(const ExperimentConfig& config);

/// Writes the values of the link and the window into the config, for code that visits its fields.
void state_network_defaults(ExperimentConfig& config);

}  // namespace stakemine::experiment
