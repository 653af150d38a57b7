// SPDX-License-Identifier: Apache-2.0
/// Makes threads take turns at arbitrary instructions, also on one core or on a busy machine.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

namespace stakemine::platform {

/// While it lives, a timer interrupts the calling thread, which then waits until another such thread has had a turn.
/// Each turn is longer than the one before, so that a long computation is slowed down only at its beginning. The timer
/// sends SIGURG, and system calls that cannot be restarted may fail with EINTR. A thread has at most one of these.
class Interleaving {
 public:
  /// \param first_turn_ns > 0. \param has_failed_call is set if a signal makes a system call fail.
  Interleaving(std::int64_t first_turn_ns, std::atomic<bool>& has_failed_call);
  Interleaving(const Interleaving&) = delete;
  Interleaving& operator=(const Interleaving&) = delete;
  ~Interleaving();

  struct Timer;

 private:
  std::unique_ptr<Timer> timer_;  // null if the system has none left
};

}  // namespace stakemine::platform
