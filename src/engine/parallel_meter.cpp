// SPDX-License-Identifier: Apache-2.0
#include "engine/parallel_meter.hpp"

#include "stakemine/core/time.hpp"
#include "stakemine/engine/runtime.hpp"

#include <algorithm>
#include <ctime>

namespace stakemine::engine {

ParallelMeter::Seconds ParallelMeter::least_s() const {
  const double used_s = static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
  Seconds least{};
  std::ranges::transform(saved_s_, least.begin(), [used_s](double saved_s) { return used_s - saved_s; });
  return least;
}

void ParallelMeter::run(std::size_t count, const BlockWork& task) {
  constexpr std::size_t kMaxReadings = 256;  // Reading the clock costs more than a tiny task.
  if (count < 2) {
    run_blocks({}, count, task);
    return;
  }
  const Seconds began = least_s();
  Seconds now = began, longest{};
  const std::size_t together = (count + kMaxReadings - 1) / kMaxReadings;
  for (std::size_t first = 0; first < count; first += together) {
    const Seconds before = now;
    for (std::size_t index = first; index < std::min(count, first + together); ++index) task(index);
    now = least_s();
    for (std::size_t i = 0; i < kCores.size(); ++i) longest[i] = std::max(longest[i], now[i] - before[i]);
  }
  const double work_s = now.front() - began.front();
  if (work_s < seconds(RuntimeOptions{}.sequential_below)) return;  // No thread would be woken for this list.
  for (std::size_t i = 1; i < kCores.size(); ++i)
    saved_s_[i] += now[i] - began[i] - std::max(longest[i], work_s / kCores[i]);
}

}  // namespace stakemine::engine
