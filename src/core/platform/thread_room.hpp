// SPDX-License-Identifier: Apache-2.0
/// Finds out how many threads the system allows this process. Everything here is thread-safe.
#pragma once

#include <cstddef>
#include <optional>

namespace stakemine::platform {

/// Tells stakemine's threads from those of its host, such as a Python script. A thread is stakemine's if it starts
/// after the first call of room_for_threads(), and while such an object exists anywhere in the process.
class OwnThreads {
 public:
  OwnThreads();
  OwnThreads(const OwnThreads&) = delete;
  OwnThreads& operator=(const OwnThreads&) = delete;
  ~OwnThreads();
};

/// Returns how many of `wanted` threads can exist besides those of the host. Several limits apply, which other
/// processes share, so it starts threads to try. It remembers the outcome until the host's number of threads changes.
[[nodiscard]] std::size_t room_for_threads(std::size_t wanted);

/// The number of stacks that fill an eighth of `ulimit -v` or `ulimit -d`; absent without these limits.
[[nodiscard]] std::optional<std::size_t> room_for_stacks();

}  // namespace stakemine::platform
