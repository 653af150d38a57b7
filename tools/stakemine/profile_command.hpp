// SPDX-License-Identifier: Apache-2.0
/// The command that measures a user's own work, and the advice to use it.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace stakemine::tools {

struct ProfileArguments {
  std::string config;
  std::vector<std::string> sets;
  std::string out = "costs.json";
  bool quiet = false;
};
void add_profile(CLI::App& app, ProfileArguments& arguments);
int profile_command(const ProfileArguments& arguments);

/// If the time of the config's work is assumed, prints the lines that measure it.
void advise_profile(const experiment::ExperimentConfig& config);
/// The same for the config of a network, or the base of a sweep file.
void advise_profile(const std::string& file, const std::vector<std::string>& sets);

}  // namespace stakemine::tools
