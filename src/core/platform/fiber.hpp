// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace stakemine::platform {

/// A function with a stack of its own, which runs on the caller's thread until it suspends itself. It shares that
/// thread's `thread_local` variables, and must stay on it.
class Fiber {
 public:
  /// Stacks count against `ulimit -v` and `ulimit -d`, so the default is far smaller than the stack of a thread.
  static constexpr std::size_t kSmallStackBytes = std::size_t{512} << 10;

  /// \param body must not throw. It starts in the first resume(). \param stack_bytes includes a guard of 64 KiB.
  /// \throws std::bad_alloc
  explicit Fiber(std::function<void()> body, std::size_t stack_bytes = kSmallStackBytes);
  Fiber(const Fiber&) = delete;
  Fiber& operator=(const Fiber&) = delete;
  /// A suspended body is abandoned: the objects on its stack are not destroyed.
  ~Fiber();

  /// Returns true when the body suspends itself, and false when it has ended.
  bool resume();
  /// Only the body may call it.
  void suspend();
  /// Suspends the body, and continues that of another fiber in its place: the waiting resume() then reports on it.
  /// This needs one switch of stacks instead of two. Only the body may call it.
  void pass_to(Fiber& next);

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace stakemine::platform
