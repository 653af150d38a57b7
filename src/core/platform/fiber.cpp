// SPDX-License-Identifier: Apache-2.0
#include "core/platform/fiber.hpp"

#include <cstddef>
#include <cstring>
#include <new>
#include <utility>

#include <cxxabi.h>
#include <sys/mman.h>
#include <ucontext.h>

// g++ announces a sanitizer with a macro, and clang++ with a feature.
#ifdef __has_feature
#define STAKEMINE_HAS_FEATURE(name) __has_feature(name)
#else
#define STAKEMINE_HAS_FEATURE(name) 0
#endif
#if defined(__SANITIZE_ADDRESS__) || STAKEMINE_HAS_FEATURE(address_sanitizer)
#define STAKEMINE_ASAN
#include <sanitizer/asan_interface.h>
#endif
#if defined(__SANITIZE_THREAD__) || STAKEMINE_HAS_FEATURE(thread_sanitizer)
#define STAKEMINE_TSAN
#include <sanitizer/tsan_interface.h>
#endif

namespace stakemine::platform {

class Fiber::State {
 public:
  explicit State(std::function<void()> body)
      : body_(std::move(body)),
        stack_(::mmap(nullptr, kStackBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0)) {
    if (stack_ == MAP_FAILED) throw std::bad_alloc{};
    ::mprotect(stack_, kGuardBytes, PROT_NONE);
    ::getcontext(&inside_);
    inside_.uc_stack.ss_sp = stack_;
    inside_.uc_stack.ss_size = kStackBytes;
    ::makecontext(&inside_, &begin, 0);
  }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  ~State() {
#ifdef STAKEMINE_TSAN
    __tsan_destroy_fiber(other_fiber_);
#endif
#ifdef STAKEMINE_ASAN
    __asan_unpoison_memory_region(stack_, kStackBytes);
#endif
    ::munmap(stack_, kStackBytes);
  }

  bool resume() {
    resumed() = this;
    change_stack(outside_, inside_);
    return !has_ended_;
  }

  void suspend() { change_stack(inside_, outside_); }

 private:
  // Stacks count against `ulimit -v` and `ulimit -d`, so they are far smaller than those of threads.
  static constexpr std::size_t kStackBytes = std::size_t{512} << 10, kGuardBytes = std::size_t{64} << 10;

  // The C++ runtime keeps this for each thread, but it belongs to a stack (`__cxa_eh_globals` of the Itanium C++ ABI).
  struct OpenExceptions {
    void* caught;
    unsigned uncaught;
  };

  static State*& resumed() {
    thread_local State* state = nullptr;
    return state;
  }

  static void begin() noexcept {
    State& state = *resumed();
#ifdef STAKEMINE_ASAN
    __sanitizer_finish_switch_fiber(nullptr, &state.other_stack_, &state.other_bytes_);
#endif
    state.body_();
    state.has_ended_ = true;
    state.suspend();
  }

  void change_stack(ucontext_t& from, const ucontext_t& to) {
    const OpenExceptions next = other_exceptions_;
    std::memcpy(&other_exceptions_, abi::__cxa_get_globals(), sizeof next);
    std::memcpy(abi::__cxa_get_globals(), &next, sizeof next);
#ifdef STAKEMINE_ASAN
    void* fake_stack = nullptr;
    __sanitizer_start_switch_fiber(has_ended_ ? nullptr : &fake_stack, other_stack_, other_bytes_);
#endif
#ifdef STAKEMINE_TSAN
    __tsan_switch_to_fiber(std::exchange(other_fiber_, __tsan_get_current_fiber()), 0);
#endif
    ::swapcontext(&from, &to);
#ifdef STAKEMINE_ASAN
    __sanitizer_finish_switch_fiber(fake_stack, &other_stack_, &other_bytes_);
#endif
  }

  std::function<void()> body_;
  void* stack_;
  ucontext_t inside_{}, outside_{};
  bool has_ended_ = false;
  // The members below describe the side that is not running.
  OpenExceptions other_exceptions_{};
#ifdef STAKEMINE_ASAN
  const void* other_stack_ = stack_;
  std::size_t other_bytes_ = kStackBytes;
#endif
#ifdef STAKEMINE_TSAN
  void* other_fiber_ = __tsan_create_fiber(0);
#endif
};

Fiber::Fiber(std::function<void()> body) : state_(std::make_unique<State>(std::move(body))) {}

Fiber::~Fiber() = default;

bool Fiber::resume() {
  return state_->resume();
}

void Fiber::suspend() {
  state_->suspend();
}

}  // namespace stakemine::platform
