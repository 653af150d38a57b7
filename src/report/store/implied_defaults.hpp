// SPDX-License-Identifier: Apache-2.0
/// A stored config omits some settings that are in effect all the same, such as the allocation by stake. Its text must
/// stay as it is, because hashes depend on it. So these defaults are added only where a config is shown or compared.
#pragma once

#include "stakemine/input/value.hpp"
#include "stakemine/report/difference.hpp"

#include <span>
#include <vector>

namespace stakemine::report {

/// \param config of a network, in its resolved form.
[[nodiscard]] config::Value with_implied_defaults(config::Value config);

/// config_differences() of configs of networks, with their implied defaults.
[[nodiscard]] std::vector<ConfigDifference> network_differences(const std::vector<const config::Value*>& configs);

/// The same for stored runs. If several releases have stored them, all get the keys and defaults of this one.
[[nodiscard]] std::vector<ConfigDifference> stored_network_differences(std::span<const StoredRun> runs);

/// The input files that all runs have under one name, but with other content. The values are their hashes.
[[nodiscard]] std::vector<ConfigDifference> input_differences(std::span<const StoredRun> runs);

}  // namespace stakemine::report
