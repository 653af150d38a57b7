// SPDX-License-Identifier: Apache-2.0
/// Turns Ctrl-C into a stop request.
#pragma once

#include <memory>
#include <stop_token>

namespace stakemine::engine {

/// During its lifetime, the first SIGINT or SIGTERM requests a stop of the source; one that comes over 0.1 s later
/// ends the process immediately with status 130. It waits on its own thread, so no code runs in signal context. At most
/// one instance per process.
class InterruptHandler {
 public:
  explicit InterruptHandler(std::stop_source source);
  InterruptHandler(const InterruptHandler&) = delete;
  InterruptHandler& operator=(const InterruptHandler&) = delete;
  ~InterruptHandler();

 private:
  struct Waiter;
  std::unique_ptr<Waiter> waiter_;
};

}  // namespace stakemine::engine
