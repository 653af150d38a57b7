// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/memory_watch.hpp"

#include "core/platform/resident_memory.hpp"

#include <algorithm>
#include <chrono>
#include <mutex>
#include <new>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// The simulations that are running in this process.
struct WatchedProcess {
  std::mutex mutex;
  std::size_t simulations = 0;
  double before_bytes = 0;  // resident when the first of them began
  double granted_bytes = 0;
  double most_granted_bytes = 0;  // The heap may keep what a simulation that has ended was granted.
};

WatchedProcess& watched_process() {
  static WatchedProcess process;
  return process;
}

}  // namespace

MemoryWatch::MemoryWatch(const MemoryBudget& budget, const std::stop_token& stop)
    : budget_(budget), callers_(stop), forward_(stop, [this] { source_.request_stop(); }) {
  constexpr std::chrono::milliseconds kPeriod{5};
  WatchedProcess& process = watched_process();
  const std::scoped_lock lock{process.mutex};
  if (budget.bound_bytes > budget.limit_bytes) ticker_.emplace(kPeriod, [this] { measure(); });
  if (process.simulations++ == 0) {
    process.before_bytes = platform::resident_memory_bytes().value_or(0);
    process.granted_bytes = process.most_granted_bytes = 0;
  }
  process.granted_bytes += std::min(budget.bound_bytes, budget.limit_bytes);
  process.most_granted_bytes = std::max(process.most_granted_bytes, process.granted_bytes);
}

MemoryWatch::~MemoryWatch() {
  WatchedProcess& process = watched_process();
  const std::scoped_lock lock{process.mutex};
  --process.simulations;
  process.granted_bytes -= std::min(budget_.bound_bytes, budget_.limit_bytes);
}

void MemoryWatch::measure() try {
  WatchedProcess& process = watched_process();
  std::unique_lock lock{process.mutex};
  const double allowed_bytes = process.before_bytes + process.most_granted_bytes;
  lock.unlock();
  if (is_exceeded_ || platform::resident_memory_bytes().value_or(0) <= allowed_bytes) return;
  is_exceeded_ = true;
  source_.request_stop();
} catch (const std::bad_alloc&) {  // Even measuring needs some memory.
  is_exceeded_ = true;
  source_.request_stop();
}

std::string MemoryWatch::excess() const {
  if (!is_exceeded_) return {};
  return fmt::format("the run took more than the {:.3g} GB of memory that may be used ({}); it needs at most {:.3g} GB",
                     budget_.limit_bytes / 1e9, budget_.origin, budget_.bound_bytes / 1e9);
}

}  // namespace stakemine::experiment
