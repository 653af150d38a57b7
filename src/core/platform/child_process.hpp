// SPDX-License-Identifier: Apache-2.0
/// Runs code that may crash or hang in a copy of this process.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>

namespace stakemine::platform {

/// The child tells its parent through these numbers what it is doing.
struct ChildNotes {
  std::atomic<std::uint64_t> steps{0};  ///< must rise while the child makes progress
  std::atomic<std::uint64_t> place{0};  ///< means what the caller wants
};

struct ChildEnd {
  enum class Kind : std::uint8_t { passed, failed, crashed, stuck } kind = Kind::crashed;
  std::uint64_t steps = 0, place = 0;  ///< 0 if no child could be started
};

/// The child prints nothing and leaves no core file. \param test returns whether it has passed. \param patience_s
/// time without a step, after which the child is ended. \throws Interrupted
[[nodiscard]] ChildEnd test_in_child(const std::function<bool(ChildNotes&)>& test, double patience_s);

}  // namespace stakemine::platform
