// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

namespace stakemine::experiment {

/// Says whether and when the run met the config's "stop_when".
struct StopReport {
  std::string condition;  ///< as in the config
  bool reached = false;
  std::optional<double> value{};  ///< of the condition's column in the last round that has one
  /// The round that met the condition, the time at its end, and the bytes sent until then. nullopt within: never.
  std::optional<std::optional<double>> round{}, time_s{}, bytes{};
};

}  // namespace stakemine::experiment
