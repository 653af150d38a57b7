// SPDX-License-Identifier: Apache-2.0
/// Finds the values of a network that the user has not given, so that an answer does not blame them as facts. A
/// resolved config names every field, so a value counts as not given if it equals its default.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <map>
#include <string>

namespace stakemine::experiment {

/// ExperimentConfig::written knows so many elements of a list.
inline constexpr std::size_t kWrittenElements = 100;
/// Whether the user wrote this field (ExperimentConfig::written).
[[nodiscard]] bool is_written(const ExperimentConfig& config, std::string_view pointer);

/// A value that the user did not write, and that affects the time of a run.
struct UsedDefault {
  enum class Effect : std::uint8_t { computing, latency, own_link, hub_link, graph_link, window, result_size };

  std::string text;  ///< such as "latency 20 ms"
  double value = 0;
  Effect effect = Effect::computing;
};
[[nodiscard]] std::vector<UsedDefault> defaults_of_network(const ExperimentConfig& config);

/// As ScaleReport::assumed_values.
[[nodiscard]] std::map<std::string, std::string> assumed_values_of_limits(const ExperimentConfig& config);

/// \param summary has all other parts.
[[nodiscard]] AssumedValues assumed_values_of_run(const ExperimentConfig& config, const Summary& summary);

}  // namespace stakemine::experiment
