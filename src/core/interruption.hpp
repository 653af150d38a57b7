// SPDX-License-Identifier: Apache-2.0
/// Long computations that can be abandoned. A loop that may take seconds calls interruption_point() every few
/// milliseconds; if the work was abandoned meanwhile, that throws Interrupted. The loop knows neither who abandons it
/// nor why.
#pragma once

#include <atomic>
#include <exception>

namespace stakemine {

/// The work was abandoned. This is not an error: the code that abandoned the work expects this exception. The results
/// are incomplete and must not be used.
class Interrupted final : public std::exception {
 public:
  [[nodiscard]] const char* what() const noexcept override { return "the work was abandoned"; }
};

/// While it lives, interruption_point() throws on this thread once the flag is set. Scopes nest; the innermost counts.
class Interruptible {
 public:
  /// \param flag any thread may set it; must outlive this. Null: the work cannot be abandoned.
  explicit Interruptible(const std::atomic<bool>* flag) noexcept : before_(flag_) { flag_ = flag; }
  Interruptible(const Interruptible&) = delete;
  Interruptible& operator=(const Interruptible&) = delete;
  ~Interruptible() { flag_ = before_; }

  /// The calling thread's flag, for threads that work on its behalf; may be null.
  [[nodiscard]] static const std::atomic<bool>* flag() noexcept { return flag_; }

 private:
  static constinit inline thread_local const std::atomic<bool>* flag_ = nullptr;
  const std::atomic<bool>* before_;
};

/// Costs less than a nanosecond. \throws Interrupted if this thread's work was abandoned.
inline void interruption_point() {
  const std::atomic<bool>* const flag = Interruptible::flag();
  if (flag != nullptr && flag->load(std::memory_order_relaxed)) [[unlikely]]
    throw Interrupted{};
}

}  // namespace stakemine
