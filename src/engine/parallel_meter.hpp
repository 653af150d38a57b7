// SPDX-License-Identifier: Apache-2.0
/// Measures how much of one thread's work could run in parallel.
#pragma once

#include "stakemine/core/blocks.hpp"

#include <array>
#include <cstddef>
#include <limits>

namespace stakemine::engine {

/// While it exists, the engine passes it each list of tasks that a single thread runs. On p cores, a list takes at
/// least as long as its longest task, and as 1/p of all its tasks. Only one thread of the process may work meanwhile.
class ParallelMeter {
 public:
  static constexpr std::array<double, 5> kCores{1, 2, 16, 64, std::numeric_limits<double>::infinity()};
  using Seconds = std::array<double, kCores.size()>;

  ParallelMeter() { active = this; }
  ~ParallelMeter() { active = nullptr; }
  ParallelMeter(const ParallelMeter&) = delete;
  ParallelMeter& operator=(const ParallelMeter&) = delete;

  /// Null if nothing is measured.
  [[nodiscard]] static ParallelMeter* current() { return active; }
  /// Runs the tasks in order. They may run lists of their own.
  void run(std::size_t count, const BlockWork& task);
  /// The least time that the work of the process so far needs on each number of cores. Waiting does not count.
  [[nodiscard]] Seconds least_s() const;

 private:
  static inline ParallelMeter* active = nullptr;
  Seconds saved_s_{};
};

}  // namespace stakemine::engine
