// SPDX-License-Identifier: Apache-2.0
// A library that tests load into the program with LD_PRELOAD. It imitates a large server with a limit of threads.
//   IMITATED_CORES    the number of cores, which is required; a process that is bound to one core stays so
//   IMITATED_THREADS  the most threads that the process may have at once
//   IMITATED_STARTS   the number of threads that can be started at all, as if other processes took each one that ends
//   IMITATED_LATE     if set, a worker of oneTBB fails to start another one while the process ends
//   IMITATED_PEAKS    a file that receives the most threads and the most resident kibibytes when the process ends
#include <atomic>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <fstream>
#include <new>
#include <stdexcept>
#include <string>
#include <string_view>

#include <dlfcn.h>
#include <pthread.h>
#include <sched.h>
#include <sys/sysinfo.h>
#include <unistd.h>

namespace stakemine::imitated_server {

template <class Function>
Function* next_definition(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

int number_in(const char* variable) {
  const char* const text = std::getenv(variable);
  return text == nullptr ? INT_MAX : std::stoi(text);
}

struct Threads {
  std::atomic<int> alive = 1, peak = 1, started = 0;
} threads;

struct Start {
  void* (*function)(void*);
  void* argument;
};

void* run_counted(void* start) {
  void* const result = static_cast<Start*>(start)->function(static_cast<Start*>(start)->argument);
  --threads.alive;
  return result;  // The Start is not freed, because that would give every thread a heap.
}

[[gnu::destructor]] void write_peaks() {
  const char* const file = std::getenv("IMITATED_PEAKS");
  if (file == nullptr) return;
  std::ifstream status{"/proc/self/status"};
  for (std::string word; status >> word;)
    if (word == "VmHWM:" && status >> word) std::ofstream{file} << threads.peak << ' ' << word << '\n';
}

[[gnu::destructor]] void fail_late() {
  if (std::getenv("IMITATED_LATE") == nullptr) return;
  try {
    throw std::runtime_error("pthread_create has failed");
  } catch (const std::runtime_error&) {
    std::terminate();
  }
}

}  // namespace stakemine::imitated_server

namespace server = stakemine::imitated_server;

// The C library gives these parameters reserved names.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" {

int get_nprocs() noexcept {
  return server::number_in("IMITATED_CORES");
}

long sysconf(int name) noexcept {
  const bool asks_cores = name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF;
  return asks_cores ? get_nprocs() : server::next_definition<long(int)>("sysconf")(name);
}

int sched_getaffinity(pid_t process, std::size_t bytes, cpu_set_t* mask) noexcept {
  const int result =
      server::next_definition<int(pid_t, std::size_t, cpu_set_t*)>("sched_getaffinity")(process, bytes, mask);
  if (result != 0 || CPU_COUNT_S(bytes, mask) == 1) return result;
  for (std::size_t core = 0; CPU_COUNT_S(bytes, mask) < get_nprocs() && core < CHAR_BIT * bytes; ++core)
    CPU_SET_S(core, bytes, mask);
  return 0;
}

int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*function)(void*),
                   void* argument) noexcept {
  using server::threads;
  auto* const create =
      server::next_definition<int(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*)>("pthread_create");
  auto* const start = new (std::nothrow) server::Start{function, argument};
  const int alive = ++threads.alive;
  const bool is_allowed = start != nullptr && alive <= server::number_in("IMITATED_THREADS") &&
                          threads.started++ < server::number_in("IMITATED_STARTS");
  const int error = is_allowed ? create(thread, attributes, server::run_counted, start) : EAGAIN;
  if (error == 0) {
    for (int peak = threads.peak; peak < alive;) threads.peak.compare_exchange_weak(peak, alive);
  } else {
    --threads.alive;
    delete start;
  }
  return error;
}

// A study resets the peak of memory before each run that it measures, which would hide earlier peaks.
std::FILE* fopen64(const char* path, const char* mode) {
  const bool resets_peak =
      std::string_view{path} == "/proc/self/clear_refs" && std::getenv("IMITATED_PEAKS") != nullptr;
  return server::next_definition<std::FILE*(const char*, const char*)>("fopen64")(resets_peak ? "/dev/null" : path,
                                                                                  mode);
}

}  // extern "C"
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
