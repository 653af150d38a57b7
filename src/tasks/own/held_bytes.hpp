// SPDX-License-Identifier: Apache-2.0
/// The memory budget for results that wait, in serialised bytes.
#pragma once

#include "core/byte_count.hpp"
#include "core/platform/free_memory.hpp"

#include <algorithm>
#include <optional>

namespace stakemine::tasks {

/// 128 MiB, and at most a sixteenth of the limit: a map of small numbers needs many times its serialised size.
[[nodiscard]] inline std::uint64_t held_bytes_within(std::optional<double> limit_bytes) {
  constexpr std::uint64_t kMaxBytes = 128 << 20;
  return limit_bytes ? std::min(kMaxBytes, byte_count(*limit_bytes / 16)) : kMaxBytes;
}

/// Also respects the free memory of this process. That differs between ranks, which need equal budgets.
[[nodiscard]] inline std::uint64_t held_bytes_here(std::optional<double> limit_bytes) {
  return std::min(held_bytes_within(limit_bytes), held_bytes_within(free_memory_bytes()));
}

}  // namespace stakemine::tasks
