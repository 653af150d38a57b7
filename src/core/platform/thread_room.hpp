// SPDX-License-Identifier: Apache-2.0
/// Finds out how many threads the system allows this process. Both functions are thread-safe.
#pragma once

#include <cstddef>
#include <optional>

namespace stakemine::platform {

/// Returns how many of `wanted` threads can exist besides those that the process had at the first call. Several limits
/// apply, which other processes share, so it starts threads to try. It remembers the outcome.
[[nodiscard]] std::size_t room_for_threads(std::size_t wanted);

/// The number of stacks that fill an eighth of `ulimit -v` or `ulimit -d`; absent without these limits.
[[nodiscard]] std::optional<std::size_t> room_for_stacks();

}  // namespace stakemine::platform
