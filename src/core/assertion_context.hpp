// SPDX-License-Identifier: Apache-2.0
/// Notes what a thread is simulating, for the message of a failed assertion (assert.hpp).
#pragma once

#include "stakemine/core/time.hpp"

#include <cstdint>

namespace stakemine {

/// The simulation that the calling thread is running. Runtimes set it; it affects nothing but that message.
struct AssertionContext {
  std::uint64_t seed = 0;
  VirtualTime time{};
  std::uint64_t actor = 0;
  bool in_run = false;
};

/// The calling thread's context. Thread-safe: each thread has its own.
[[nodiscard]] AssertionContext& assertion_context() noexcept;

}  // namespace stakemine
