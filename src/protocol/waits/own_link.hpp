// SPDX-License-Identifier: Apache-2.0
/// Writes and reads the name that the column `link` of waits.csv gives to a miner's own link.
#pragma once

#include "stakemine/core/ids.hpp"

#include <charconv>
#include <optional>
#include <string>

namespace stakemine::protocol {

[[nodiscard]] inline std::string name_of_own_link(MinerIndex miner) {
  return "miner " + std::to_string(miner);
}

/// Absent for any other link, such as that of a region called "miner pool".
[[nodiscard]] inline std::optional<MinerIndex> owner_of_link(const std::string& link) {
  MinerIndex miner = 0;
  std::from_chars(link.data() + (link.rfind(' ') + 1), link.data() + link.size(), miner);
  return link == name_of_own_link(miner) ? std::optional{miner} : std::nullopt;
}

}  // namespace stakemine::protocol
