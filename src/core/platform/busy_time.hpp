// SPDX-License-Identifier: Apache-2.0
/// Measures the time of a piece of work on a machine that has other work too.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace stakemine::platform {

/// The real time since its construction, without the time in which the calling thread was ready to run but had no core.
/// Sleeping and waiting for a disk count. If the system does not report such waits, they count too. For one thread.
class BusyTime {
 public:
  /// First lets the allocator finish freeing earlier memory, which glibc leaves to the next large allocation.
  BusyTime();
  [[nodiscard]] double elapsed_s() const;

 private:
  std::int64_t waited_ns_ = 0, began_ns_ = 0;
};

/// The CPU time so far of the calling thread, and of all other threads of this process.
struct CpuTimes {
  double thread_s = 0, others_s = 0;
};
[[nodiscard]] CpuTimes cpu_times();

/// How long a thread has run, and how long it was ready to run but had no core.
struct ScheduledTimes {
  std::int64_t ran_ns = 0, waited_ns = 0;
};

/// Measures how long the threads of this process wait for a core, from its construction on. Not thread-safe.
class CoreWaits {
 public:
  CoreWaits();
  /// Call it regularly, since the system forgets a thread that has ended.
  void sample();
  /// Seconds of waiting for each second on a core; 0 if the system does not report them.
  [[nodiscard]] double per_cpu_second() const;

 private:
  std::map<std::string, ScheduledTimes> threads_;  // at the latest sample
  ScheduledTimes total_;
};

}  // namespace stakemine::platform
