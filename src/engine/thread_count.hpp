// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "engine/thread_limits.hpp"

namespace stakemine::engine {

/// Returns `requested`, or one thread per core available to this process if it is 0.
[[nodiscard]] inline unsigned thread_count(unsigned requested) {
  return requested != 0 ? requested : DefaultThreads::count();
}

}  // namespace stakemine::engine
