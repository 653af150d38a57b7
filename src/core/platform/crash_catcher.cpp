// SPDX-License-Identifier: Apache-2.0
#include "core/platform/crash_catcher.hpp"

#include <array>
#include <atomic>
#include <csignal>
#include <ctime>
#include <mutex>
#include <utility>
#include <vector>

#include <unistd.h>

namespace stakemine::platform {
namespace {

constexpr std::array<std::pair<int, std::string_view>, 6> kCrashSignals{{{SIGSEGV, "a segmentation fault"},
                                                                         {SIGBUS, "a bus error"},
                                                                         {SIGFPE, "an arithmetic error"},
                                                                         {SIGILL, "an illegal instruction"},
                                                                         {SIGTRAP, "a trap"},
                                                                         {SIGABRT, "an abort"}}};

// A signal handler gets no arguments, so these belong to the process.
struct CaughtCrash {
  std::atomic<pid_t> process{0};
  std::atomic<bool> is_taken{false};
  std::atomic<const void*> mark{nullptr};
  std::atomic<int> signal{0};
  std::mutex mutex;  // guards the member below
  int catchers = 0;
};
CaughtCrash caught_crash;
constinit thread_local std::atomic<const void*> mark_of_thread{nullptr};

void hold_crashed_thread(int signal) {
  if (::getpid() != caught_crash.process) ::_exit(1);
  if (!caught_crash.is_taken.exchange(true)) {
    caught_crash.mark = mark_of_thread.load();
    caught_crash.signal = signal;
  }
  // The report may need a lock that this thread holds.
  for (timespec left{10, 0}; ::nanosleep(&left, &left) != 0;) {
  }
  constexpr std::string_view kLine =
      "stakemine: the test failed: your code has most likely crashed and damaged the memory; build it with "
      "-fsanitize=address to find the line\n";
  exit_with_text(kLine);
}

void replace_crash_handlers(void (*from)(int), void (*to)(int)) {
  for (const auto& [signal, cause] : kCrashSignals) {
    struct sigaction action {};
    if (::sigaction(signal, nullptr, &action) != 0 || action.sa_handler != from) continue;
    action.sa_handler = to;
    action.sa_flags = SA_ONSTACK;
    ::sigaction(signal, &action, nullptr);
  }
}

class SignalStack {
 public:
  SignalStack() {
    constexpr std::size_t kStackBytes = 64 << 10;
    stack_t stack{};
    if (::sigaltstack(nullptr, &stack) != 0 || stack.ss_flags != SS_DISABLE) return;
    bytes_.resize(kStackBytes);
    stack = {.ss_sp = bytes_.data(), .ss_flags = 0, .ss_size = bytes_.size()};
    ::sigaltstack(&stack, nullptr);
  }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;
  ~SignalStack() {
    const stack_t none{.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
    if (!bytes_.empty()) ::sigaltstack(&none, nullptr);
  }

 private:
  std::vector<char> bytes_;
};

}  // namespace

void exit_with_text(std::string_view text) {
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, text.data(), text.size());
  ::_exit(1);
}

CrashCatcher::CrashCatcher() {
  const std::scoped_lock lock{caught_crash.mutex};
  caught_crash.process = ::getpid();
  if (caught_crash.catchers++ == 0) replace_crash_handlers(SIG_DFL, hold_crashed_thread);
}

CrashCatcher::~CrashCatcher() {
  const std::scoped_lock lock{caught_crash.mutex};
  if (--caught_crash.catchers == 0) replace_crash_handlers(hold_crashed_thread, SIG_DFL);
}

void CrashCatcher::mark_thread(const void* mark) {
  thread_local const SignalStack stack;
  mark_of_thread.store(mark, std::memory_order_relaxed);
}

std::optional<CrashCatcher::Crash> CrashCatcher::first_crash() {
  for (const auto& [signal, cause] : kCrashSignals)
    if (signal == caught_crash.signal) return Crash{cause, caught_crash.mark};
  return std::nullopt;
}

}  // namespace stakemine::platform
