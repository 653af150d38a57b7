// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

namespace stakemine::protocol {

/// Consecutive shards [first, first + count).
struct ShardRange {
  std::uint64_t first = 0;
  std::uint64_t count = 0;
};

}  // namespace stakemine::protocol
