// SPDX-License-Identifier: Apache-2.0
/// Passes a stop request on to a run.
#pragma once

#include "stakemine/core/time.hpp"

#include "engine/ticker.hpp"

#include <atomic>
#include <exception>
#include <functional>
#include <optional>
#include <stop_token>

namespace stakemine::experiment {

/// After a stop request, waits a short time for the current round to end, so that its work is not lost. Then ends the
/// run and interrupts all computations. Thread-safe.
class RunStop {
 public:
  /// \param patience time that the current round may still take after the request; 0: the run ends immediately.
  RunStop(const std::stop_token& requested, Duration patience)
      : requested_(requested), forward_(requested, [this, patience] {
          if (patience == Duration{0}) return end_now();
          try {
            ticker_.emplace(patience, [this] { end_now(); });
          } catch (const std::exception&) {  // Without memory for a thread, the run ends at its next checkpoint.
          }
        }) {}
  RunStop(const RunStop&) = delete;
  RunStop& operator=(const RunStop&) = delete;
  ~RunStop() = default;

  [[nodiscard]] bool is_requested() const { return requested_.stop_requested(); }
  void end_now() {
    abandoned_.store(true);
    ended_.request_stop();
  }
  /// The stop token for the engine.
  [[nodiscard]] std::stop_token token() const { return ended_.get_token(); }
  /// The flag for Interruptible.
  [[nodiscard]] const std::atomic<bool>* abandoned() const { return &abandoned_; }

 private:
  std::stop_token requested_;
  std::stop_source ended_;
  std::atomic<bool> abandoned_{false};
  std::optional<engine::Ticker> ticker_;
  std::stop_callback<std::function<void()>> forward_;  ///< declared last, because it uses the other members
};

}  // namespace stakemine::experiment
