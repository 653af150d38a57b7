// SPDX-License-Identifier: Apache-2.0
/// Checks the progress of a run ten times per second, and stops it if there is none.
#pragma once

#include "stakemine/stress/stress.hpp"

#include "engine/ticker.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <stop_token>

namespace stakemine::stress {

class Watchdog {
 public:
  /// \param count returns the progress of the run, such as a number of messages; called on the watchdog's thread.
  /// \param is_alive says on that thread whether the run goes on although the count stands still; may be null.
  Watchdog(const StressOptions& options, Verdicts& verdicts, std::function<std::uint64_t()> count,
           std::function<bool()> is_alive = {});

  /// A stop is requested if the caller's token requests it or if the run makes no progress.
  [[nodiscard]] std::stop_token stop() const { return source_.get_token(); }
  [[nodiscard]] bool stuck() const noexcept { return stuck_.load(); }

 private:
  void check();

  const StressOptions& options_;
  Verdicts& verdicts_;
  std::function<std::uint64_t()> count_;
  std::function<bool()> is_alive_;
  std::stop_source source_;
  std::stop_callback<std::function<void()>> forward_;
  std::atomic<bool> stuck_{false};
  std::uint64_t last_count_ = 0, checks_without_progress_ = 0, checks_ = 0;
  engine::Ticker ticker_;  ///< must be the last member, since its thread uses all others
};

}  // namespace stakemine::stress
