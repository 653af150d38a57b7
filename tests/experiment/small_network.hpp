// SPDX-License-Identifier: Apache-2.0
/// Ten miners that learn on data of their own for 20 rounds of 40 ms, with changes as on the command line.
#pragma once

#include "stakemine/experiment/simulate.hpp"

#include <cstddef>
#include <cstdint>
#include <numeric>
#include <span>
#include <string>
#include <vector>

namespace stakemine::experiment::small_network {

/// Each is "/pointer=value".
using Changes = std::vector<std::string>;

inline constexpr std::uint64_t kToken = 1'000'000'000;  ///< the emission of an epoch

[[nodiscard]] inline Changes operator+(Changes first, const Changes& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

[[nodiscard]] inline ExperimentConfig config_with(const Changes& changes) {
  std::vector<config::Override> overrides;
  for (const std::string& change : changes) overrides.push_back(config::Override::parse(change));
  return read_config_text(R"({"seed": 1, "rounds": 20, "miners": [{"name": "a", "count": 10}],
      "task": {"type": "learning", "placement": "iid",
               "data": {"type": "make_classification", "n_samples": 1600, "n_features": 8, "n_informative": 5,
                        "n_classes": 3, "class_sep": 2, "random_state": 0, "standardize": true},
               "training": {"type": "federated_averaging", "local_steps": 4, "learning_rate": 0.2}},
      "runtime": {"threads": 1}, "report": {"attack_baselines": false, "privacy_costs": false}})",
                          "small.json", STAKEMINE_SOURCE_DIR "/configs", overrides);
}

[[nodiscard]] inline RunResult run_with(const Changes& changes) {
  return simulate(config_with(changes));
}

/// The sum of a column of the miners' table, from this miner to the last one.
[[nodiscard]] inline std::uint64_t sum_from(std::size_t first, std::span<const std::uint64_t> column) {
  const auto rest = column.subspan(first);
  return std::accumulate(rest.begin(), rest.end(), std::uint64_t{0});
}

[[nodiscard]] inline Changes asynchronous(int buffer) {
  return {"/protocol/mode=asynchronous", "/protocol/asynchronous/buffer=" + std::to_string(buffer)};
}

[[nodiscard]] inline Changes central_data() {
  return {"/task/placement=coordinator", R"(/task/training={"type": "distributed_gradient", "learning_rate": 0.5})"};
}

[[nodiscard]] inline Changes yuma() {
  return {R"(/validators=[{"count": 4}])", "/consensus/type=yuma", "/incentives/reward=consensus"};
}

}  // namespace stakemine::experiment::small_network
