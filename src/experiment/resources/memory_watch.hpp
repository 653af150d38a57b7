// SPDX-License-Identifier: Apache-2.0
/// Measures the memory of a simulation whose upper bound exceeds its limit, and interrupts it if it needs more.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/result.hpp"

#include "core/out_of_memory.hpp"
#include "engine/ticker.hpp"
#include "experiment/resources/feature_memory.hpp"

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>

namespace stakemine::experiment {

/// Only the whole process can be measured. So each simulation has a watch, and those that overlap share the sum of
/// their budgets.
class MemoryWatch {
 public:
  /// \param stop the caller's own requests.
  MemoryWatch(const MemoryBudget& budget, const std::stop_token& stop);
  MemoryWatch(const MemoryWatch&) = delete;
  MemoryWatch& operator=(const MemoryWatch&) = delete;
  ~MemoryWatch();

  /// Takes the place of the caller's token.
  [[nodiscard]] std::stop_token token() const { return ticker_ ? source_.get_token() : callers_; }
  /// Whether the simulation with this token() may fill so many further bytes. If not, they count as an excess.
  [[nodiscard]] static bool admits(const std::stop_token& token, double bytes);
  /// Counts an allocation that the system has refused as an excess. Returns false if the run's bound fits its limit.
  [[nodiscard]] bool note_failed_allocation() { return is_exceeded_ = ticker_.has_value(); }
  /// Says that the limit was exceeded; empty if it was not.
  [[nodiscard]] std::string excess() const;

 private:
  void measure();
  void note_excess();

  MemoryBudget budget_;
  std::stop_token callers_;
  std::stop_source source_;
  std::atomic<bool> is_exceeded_{false}, is_foreseen_{false};
  std::stop_callback<std::function<void()>> forward_;
  std::optional<engine::Ticker> ticker_;  ///< declared last, because it uses the other members
};

/// The watch has interrupted a simulation.
class MemoryLimitExceeded : public OutOfMemory<RunError> {
 public:
  MemoryLimitExceeded(const std::string& message, RunResult result)
      : OutOfMemory(message), result_(std::make_shared<RunResult>(std::move(result))) {}

  /// Moves out the finished rounds.
  [[nodiscard]] RunResult take_result() const { return std::move(*result_); }

 private:
  std::shared_ptr<RunResult> result_;
};

}  // namespace stakemine::experiment
