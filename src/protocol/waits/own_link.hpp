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

/// Returns the miner whose own link has this name. It is absent for any other link, such as that of a region called
/// "miner pool".
[[nodiscard]] inline std::optional<MinerIndex> owner_of_link(const std::string& link) {
  // Read the last word as a number, and check that this number gives the same name.
  const std::size_t last_word = link.rfind(' ') + 1;  // 0 if there is no space
  MinerIndex miner = 0;
  std::from_chars(link.data() + last_word, link.data() + link.size(), miner);
  if (link != name_of_own_link(miner)) return std::nullopt;
  return miner;
}

}  // namespace stakemine::protocol
