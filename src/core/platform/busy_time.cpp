// SPDX-License-Identifier: Apache-2.0
#include "core/platform/busy_time.hpp"

#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/core/now_ns.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stakemine::platform {
namespace {

long switches_of_thread() {
  rusage usage{};
  ::getrusage(RUSAGE_THREAD, &usage);
  return usage.ru_nvcsw + usage.ru_nivcsw;
}

// The second number of the file is the time on a run queue (Linux, Documentation/scheduler/sched-stats.rst).
std::int64_t read_waiting_ns() {
  std::array<char, 96> text{};
  const FileDescriptor file = FileDescriptor::try_open("/proc/thread-self/schedstat", O_RDONLY);
  if (!file.is_open() || ::read(file.number(), text.data(), text.size() - 1) <= 0) return 0;
  char* second = nullptr;
  (void)std::strtoll(text.data(), &second, 10);
  return std::strtoll(second, nullptr, 10);
}

struct ThreadClock {
  std::int64_t now_ns = 0, waited_ns = 0;
};

// The file is slow to read, and changes only when the thread has left its core. Both numbers are of one stay on it.
ThreadClock read_thread_clock() {
  constexpr int kMostTries = 4;
  thread_local long known_switches = -1;
  thread_local std::int64_t waited_ns = 0;
  for (int tries = 0; tries < kMostTries; ++tries) {
    const std::int64_t time_ns = now_ns();
    const long switches = switches_of_thread();
    if (switches == known_switches) return {time_ns, waited_ns};
    known_switches = switches;
    waited_ns = read_waiting_ns();
  }
  return {now_ns(), waited_ns};
}

}  // namespace

BusyTime::BusyTime() : waited_ns_(read_thread_clock().waited_ns), began_ns_(now_ns()) {}

double BusyTime::elapsed_s() const {
  const std::int64_t ended_ns = now_ns();
  const ThreadClock end = read_thread_clock();
  // If the thread has not waited, the earlier reading leaves out the time that the clock itself needs.
  const std::int64_t busy_ns = std::min(ended_ns - began_ns_, end.now_ns - began_ns_ - (end.waited_ns - waited_ns_));
  return 1e-9 * static_cast<double>(std::max<std::int64_t>(0, busy_ns));
}

}  // namespace stakemine::platform
