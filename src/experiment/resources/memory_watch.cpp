// SPDX-License-Identifier: Apache-2.0
#include "experiment/resources/memory_watch.hpp"

#include "core/platform/resident_memory.hpp"
#include "core/platform/single_heap.hpp"

#include <algorithm>
#include <chrono>
#include <mutex>
#include <new>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// The simulations that are running in this process.
struct WatchedProcess {
  std::mutex mutex;
  std::vector<MemoryWatch*> watches;
  double before_bytes = 0;  // resident when the first of them began
  double granted_bytes = 0;
  double most_granted_bytes = 0;  // The heap may keep what a simulation that has ended was granted.
};

WatchedProcess& watched_process() {
  static WatchedProcess process;
  return process;
}

bool process_has_room_for(double bytes) {
  WatchedProcess& process = watched_process();
  std::unique_lock lock{process.mutex};
  const double allowed_bytes = process.before_bytes + process.most_granted_bytes;
  lock.unlock();
  return platform::resident_memory_bytes().value_or(0) + bytes <= allowed_bytes;
}

}  // namespace

MemoryWatch::MemoryWatch(const MemoryBudget& budget, const std::stop_token& stop)
    : budget_(budget), callers_(stop), forward_(stop, [this] { source_.request_stop(); }) {
  constexpr std::chrono::milliseconds kPeriod{5};
  WatchedProcess& process = watched_process();
  const std::scoped_lock lock{process.mutex};
  if (budget.bound_bytes > budget.limit_bytes) ticker_.emplace(kPeriod, [this] { measure(); });
  if (process.watches.empty()) {
    process.before_bytes = platform::resident_memory_bytes().value_or(0);
    process.granted_bytes = process.most_granted_bytes = 0;
  }
  process.watches.push_back(this);
  process.granted_bytes += std::min(budget.bound_bytes, budget.limit_bytes);
  process.most_granted_bytes = std::max(process.most_granted_bytes, process.granted_bytes);
}

MemoryWatch::~MemoryWatch() {
  WatchedProcess& process = watched_process();
  const std::scoped_lock lock{process.mutex};
  std::erase(process.watches, this);
  process.granted_bytes -= std::min(budget_.bound_bytes, budget_.limit_bytes);
}

void MemoryWatch::note_excess() {
  is_exceeded_ = true;
  source_.request_stop();
}

void MemoryWatch::measure() try {
  if (!is_exceeded_ && !process_has_room_for(0)) note_excess();
} catch (const std::bad_alloc&) {  // Even measuring needs some memory.
  note_excess();
}

bool MemoryWatch::admits(const std::stop_token& token, double bytes) {
  constexpr double kMinMeasuredBytes = 1e6;
  if (bytes < kMinMeasuredBytes) return true;
  WatchedProcess& process = watched_process();
  std::unique_lock lock{process.mutex};
  const auto found = std::ranges::find(process.watches, token,
                                       [](const MemoryWatch* candidate) { return candidate->source_.get_token(); });
  MemoryWatch* const watch = found != process.watches.end() ? *found : nullptr;
  lock.unlock();
  if (watch == nullptr || process_has_room_for(bytes)) return true;
  platform::release_freed_memory();  // The new bytes might have reused it, so it must not count.
  if (process_has_room_for(bytes)) return true;
  watch->is_foreseen_ = !watch->is_exceeded_;
  watch->note_excess();
  return false;
}

std::string MemoryWatch::excess() const {
  if (!is_exceeded_) return {};
  return fmt::format("the run {} more than the {:.3g} GB of memory that may be used ({}); it needs at most {:.3g} GB",
                     is_foreseen_ ? "would take" : "took", budget_.limit_bytes / 1e9, budget_.origin,
                     budget_.bound_bytes / 1e9);
}

}  // namespace stakemine::experiment
