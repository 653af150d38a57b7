// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>

namespace stakemine::platform {

/// A function with a stack of its own, which runs on the caller's thread until it suspends itself. It shares that
/// thread's `thread_local` variables, and must stay on it.
class Fiber {
 public:
  /// \param body must not throw. It starts in the first resume(). \throws std::bad_alloc
  explicit Fiber(std::function<void()> body);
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
