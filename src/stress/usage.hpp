// SPDX-License-Identifier: Apache-2.0
/// Measures the CPU time, memory and context switches of this process.
#pragma once

#include "stakemine/stress/stress.hpp"

#include "core/platform/busy_time.hpp"
#include "core/platform/now_ns.hpp"
#include "engine/ticker.hpp"

#include <algorithm>

#include <sys/resource.h>

namespace stakemine::stress {

class UsageMeter {
 public:
  UsageMeter() { ::getrusage(RUSAGE_SELF, &before_); }

  /// Writes the usage since the construction into the cell, which must have its threads. Call it once.
  void report(StressCell& cell) {
    ticker_.reset();
    waits_.sample();
    rusage now{};
    ::getrusage(RUSAGE_SELF, &now);
    cell.voluntary_switches = static_cast<std::uint64_t>(now.ru_nvcsw - before_.ru_nvcsw);
    cell.involuntary_switches = static_cast<std::uint64_t>(now.ru_nivcsw - before_.ru_nivcsw);
    cell.cpu_s = cpu_s(now) - cpu_s(before_);
    cell.peak_memory_bytes = 1024.0 * static_cast<double>(now.ru_maxrss);
    const double most_s = static_cast<double>(cell.threads) * seconds(Duration{now_ns() - began_ns_});
    cell.missing_cpu_s = std::max(0.0, std::min(cell.cpu_s * waits_.per_cpu_second(), most_s - cell.cpu_s));
  }

 private:
  static double seconds_of(const timeval& time) {
    return static_cast<double>(time.tv_sec) + 1e-6 * static_cast<double>(time.tv_usec);
  }
  static double cpu_s(const rusage& usage) { return seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime); }

  rusage before_{};
  std::int64_t began_ns_ = now_ns();
  platform::CoreWaits waits_;
  std::optional<engine::Ticker> ticker_{std::in_place, std::chrono::milliseconds{250}, [this] { waits_.sample(); }};
};

}  // namespace stakemine::stress
