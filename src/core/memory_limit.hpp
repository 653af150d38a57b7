// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "core/platform/free_memory.hpp"

#include <optional>

namespace stakemine {

/// Returns the given limit, or else the usable memory. Unlike `value_or`, it reads the system's files only in need.
[[nodiscard]] inline double limit_or_usable_bytes(std::optional<double> given_bytes) {
  return given_bytes ? *given_bytes : usable_memory_bytes();
}

}  // namespace stakemine
