// SPDX-License-Identifier: Apache-2.0
/// Networks whose best response is known by arithmetic (tests/support/vectors/incentives.json).
#pragma once

#include "game/play.hpp"

#include <fstream>
#include <stdexcept>
#include <string>

#include <nlohmann/json.hpp>

namespace stakemine::game {

inline nlohmann::json mechanism(const std::string& id) {
  std::ifstream file{std::string{STAKEMINE_SOURCE_DIR} + "/tests/support/vectors/incentives.json"};
  const nlohmann::json all = nlohmann::json::parse(file);
  for (const nlohmann::json& one : all["cases"])
    if (one["id"] == id) return one;
  throw std::runtime_error("no such mechanism: " + id);
}

inline Report play_mechanism(nlohmann::json config, std::uint64_t seed, const PlayOptions& options = {.threads = 2}) {
  config["seed"] = seed;
  return play(experiment::read_config_text(config.dump(), "mechanism.json"), options);
}

}  // namespace stakemine::game
