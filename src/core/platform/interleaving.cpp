// SPDX-License-Identifier: Apache-2.0
#include "core/platform/interleaving.hpp"

#include <atomic>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <mutex>

#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

namespace stakemine::platform {

struct Interleaving::Timer {
  timer_t id{};
  std::int64_t turn_ns = 0;
  std::atomic<bool>* has_failed_call = nullptr;

  void begin_turn() {
    constexpr std::int64_t kSecond_ns = 1'000'000'000, kGrowthDivisor = 6;
    const itimerspec once{.it_interval = {}, .it_value = {turn_ns / kSecond_ns, turn_ns % kSecond_ns}};
    turn_ns += turn_ns / kGrowthDivisor;
    ::timer_settime(id, 0, &once, nullptr);
  }
};

namespace {

// A signal handler gets no arguments, so these belong to the process.
struct Turns {
  std::atomic<std::uint64_t> begun{0};
  std::mutex mutex;  // guards the members below
  int threads = 0;
  struct sigaction earlier_action {};
};
Turns turns_of_threads;
constinit thread_local std::atomic<Interleaving::Timer*> timer_of_thread{nullptr};

// Before the handler runs, the kernel has put the result of an interrupted system call into its register.
bool may_return_eintr([[maybe_unused]] const ucontext_t& interrupted) {
#if defined(__x86_64__)
  return interrupted.uc_mcontext.gregs[REG_RAX] == -EINTR;
#elif defined(__aarch64__)
  return static_cast<std::int64_t>(interrupted.uc_mcontext.regs[0]) == -EINTR;
#else
  return true;
#endif
}

void end_turn(int /*signal*/, siginfo_t* /*details*/, void* context) {
  constexpr int kMaxPauses = 20;
  constexpr timespec kPause{0, 20'000};
  Interleaving::Timer* const timer = timer_of_thread;
  if (timer == nullptr) return;
  if (may_return_eintr(*static_cast<const ucontext_t*>(context))) *timer->has_failed_call = true;
  const int error = errno;
  const std::uint64_t seen = ++turns_of_threads.begun;
  for (int pause = 0; pause < kMaxPauses && turns_of_threads.begun == seen; ++pause) ::nanosleep(&kPause, nullptr);
  timer->begin_turn();
  errno = error;
}

}  // namespace

Interleaving::Interleaving(std::int64_t first_turn_ns, std::atomic<bool>& has_failed_call)
    : timer_(new Timer{.turn_ns = first_turn_ns, .has_failed_call = &has_failed_call}) {
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = SIGURG;
  event._sigev_un._tid = static_cast<pid_t>(::syscall(SYS_gettid));
  if (::timer_create(CLOCK_MONOTONIC, &event, &timer_->id) != 0) {
    timer_.reset();
    return;
  }
  {
    struct sigaction action {};
    action.sa_sigaction = end_turn;
    action.sa_flags = SA_RESTART | SA_SIGINFO;
    const std::scoped_lock lock{turns_of_threads.mutex};
    if (turns_of_threads.threads++ == 0) ::sigaction(SIGURG, &action, &turns_of_threads.earlier_action);
  }
  timer_of_thread = timer_.get();
  timer_->begin_turn();
}

Interleaving::~Interleaving() {
  if (timer_ == nullptr) return;
  timer_of_thread = nullptr;
  ::timer_delete(timer_->id);
  ++turns_of_threads.begun;
  const std::scoped_lock lock{turns_of_threads.mutex};
  if (--turns_of_threads.threads == 0) ::sigaction(SIGURG, &turns_of_threads.earlier_action, nullptr);
}

}  // namespace stakemine::platform
