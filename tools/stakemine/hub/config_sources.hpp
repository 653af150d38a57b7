// SPDX-License-Identifier: Apache-2.0
/// The configs from which a user starts: the shipped networks, and those of stored runs.
#pragma once

#include "stakemine/hub/http.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace stakemine::tools::hub {

struct ShippedNetwork {
  std::string name;
  std::string description;
  std::filesystem::path file;
};
/// Has no sweeps and no stress tests.
[[nodiscard]] const std::vector<ShippedNetwork>& shipped_networks();

/// The response to GET /api/networks.
[[nodiscard]] Response list_of_networks();
/// The response to GET /api/config.
[[nodiscard]] Response config_source(const std::filesystem::path& root, const Target& target);

}  // namespace stakemine::tools::hub
