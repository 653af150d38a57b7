// SPDX-License-Identifier: Apache-2.0
#include "core/platform/busy_time.hpp"

#include "stakemine/core/file_descriptor.hpp"

#include "core/platform/now_ns.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <ctime>
#include <filesystem>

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

// The file begins with the times on a core and on a run queue (Linux, Documentation/scheduler/sched-stats.rst).
ScheduledTimes read_scheduled_times(const char* path) {
  std::array<char, 96> text{};
  const FileDescriptor file = FileDescriptor::try_open(path, O_RDONLY);
  if (!file.is_open() || ::read(file.number(), text.data(), text.size() - 1) <= 0) return {};
  char* second = nullptr;
  const std::int64_t ran_ns = std::strtoll(text.data(), &second, 10);
  return {ran_ns, std::strtoll(second, nullptr, 10)};
}

struct ThreadClock {
  std::int64_t now_ns = 0, waited_ns = 0;
};

// The file is slow to read, and changes only when the thread has left its core. Both numbers are of one stay on it.
ThreadClock read_thread_clock() {
  constexpr int kMaxTries = 4;
  thread_local long known_switches = -1;
  thread_local std::int64_t waited_ns = 0;
  for (int tries = 0; tries < kMaxTries; ++tries) {
    const std::int64_t time_ns = now_ns();
    const long switches = switches_of_thread();
    if (switches == known_switches) return {time_ns, waited_ns};
    known_switches = switches;
    waited_ns = read_scheduled_times("/proc/thread-self/schedstat").waited_ns;
  }
  return {now_ns(), waited_ns};
}

}  // namespace

BusyTime::BusyTime() {
  constexpr std::size_t kLargeBytes = 4096;
  void* volatile const memory = ::operator new(kLargeBytes);
  ::operator delete(memory);
  waited_ns_ = read_thread_clock().waited_ns;
  began_ns_ = now_ns();
}

double BusyTime::elapsed_s() const {
  const std::int64_t ended_ns = now_ns();
  const ThreadClock end = read_thread_clock();
  // If the thread has not waited, the earlier reading leaves out the time that the clock itself needs.
  const std::int64_t busy_ns = std::min(ended_ns - began_ns_, end.now_ns - began_ns_ - (end.waited_ns - waited_ns_));
  return 1e-9 * static_cast<double>(std::max<std::int64_t>(0, busy_ns));
}

CpuTimes cpu_times() {
  const auto read_s = [](clockid_t clock) {
    timespec time{};
    ::clock_gettime(clock, &time);
    return static_cast<double>(time.tv_sec) + 1e-9 * static_cast<double>(time.tv_nsec);
  };
  const double thread_s = read_s(CLOCK_THREAD_CPUTIME_ID);
  return {thread_s, read_s(CLOCK_PROCESS_CPUTIME_ID) - thread_s};
}

CoreWaits::CoreWaits() {
  sample();
  total_ = {};
}

void CoreWaits::sample() {
  std::map<std::string, ScheduledTimes> living;
  std::error_code error;
  for (std::filesystem::directory_iterator thread{"/proc/self/task", error}, end; !error && thread != end;
       thread.increment(error)) {
    const std::string file = thread->path() / "schedstat";
    const ScheduledTimes before = threads_[file], now = read_scheduled_times(file.c_str());
    if (now.ran_ns < before.ran_ns) continue;  // The thread has just ended.
    total_.ran_ns += now.ran_ns - before.ran_ns;
    total_.waited_ns += now.waited_ns - before.waited_ns;
    living[file] = now;
  }
  threads_ = std::move(living);
}

double CoreWaits::per_cpu_second() const {
  return total_.ran_ns > 0 ? static_cast<double>(total_.waited_ns) / static_cast<double>(total_.ran_ns) : 0;
}

}  // namespace stakemine::platform
