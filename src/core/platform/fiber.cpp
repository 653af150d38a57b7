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
  State(std::function<void()> body, std::size_t stack_bytes)
      : body_(std::move(body)),
        bytes_(stack_bytes),
        stack_(::mmap(nullptr, bytes_, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0)) {
    if (stack_ == MAP_FAILED) throw std::bad_alloc{};
    ::mprotect(stack_, kGuardBytes, PROT_NONE);
    ::madvise(stack_, bytes_, MADV_NOHUGEPAGE);  // Clearing a huge page would take longer than most bodies.
    ::getcontext(&inside_.context);
    inside_.context.uc_stack.ss_sp = stack_;
    inside_.context.uc_stack.ss_size = bytes_;
    ::makecontext(&inside_.context, &begin, 0);
#ifdef STAKEMINE_ASAN
    inside_.stack = stack_;
    inside_.bytes = bytes_;
#endif
#ifdef STAKEMINE_TSAN
    inside_.fiber = __tsan_create_fiber(0);
#endif
  }
  State(const State&) = delete;
  State& operator=(const State&) = delete;

  ~State() {
#ifdef STAKEMINE_TSAN
    __tsan_destroy_fiber(inside_.fiber);
#endif
#ifdef STAKEMINE_ASAN
    __asan_unpoison_memory_region(stack_, bytes_);
#endif
    ::munmap(stack_, bytes_);
  }

  bool resume() {
    Side outside;
    enter(outside, outside);
    return !outside.came_from->has_ended;
  }

  void suspend() { change_stack(inside_, *outside_); }

  void pass_to(State& next) { next.enter(inside_, *outside_); }

 private:
  static constexpr std::size_t kGuardBytes = std::size_t{64} << 10;

  // The C++ runtime keeps this for each thread, but it belongs to a stack (`__cxa_eh_globals` of the Itanium C++ ABI).
  struct OpenExceptions {
    void* caught;
    unsigned uncaught;
  };

  // What a stack needs to continue.
  struct Side {
    ucontext_t context{};
    OpenExceptions exceptions{};
    Side* came_from = nullptr;
    bool has_ended = false;
#ifdef STAKEMINE_ASAN
    const void* stack = nullptr;
    std::size_t bytes = 0;
#endif
#ifdef STAKEMINE_TSAN
    void* fiber = __tsan_get_current_fiber();
#endif
  };

  static State*& resumed() {
    thread_local State* state = nullptr;
    return state;
  }

  static void begin() noexcept {
    State& state = *resumed();
#ifdef STAKEMINE_ASAN
    __sanitizer_finish_switch_fiber(nullptr, &state.inside_.came_from->stack, &state.inside_.came_from->bytes);
#endif
    state.body_();
    state.inside_.has_ended = true;
    state.suspend();
  }

  void enter(Side& from, Side& outside) {
    outside_ = &outside;
    resumed() = this;
    change_stack(from, inside_);
  }

  static void change_stack(Side& from, Side& to) {
    std::memcpy(&from.exceptions, abi::__cxa_get_globals(), sizeof from.exceptions);
    std::memcpy(abi::__cxa_get_globals(), &to.exceptions, sizeof to.exceptions);
    to.came_from = &from;
#ifdef STAKEMINE_ASAN
    void* fake_stack = nullptr;
    __sanitizer_start_switch_fiber(from.has_ended ? nullptr : &fake_stack, to.stack, to.bytes);
#endif
#ifdef STAKEMINE_TSAN
    __tsan_switch_to_fiber(to.fiber, 0);
#endif
    ::swapcontext(&from.context, &to.context);
#ifdef STAKEMINE_ASAN
    __sanitizer_finish_switch_fiber(fake_stack, &from.came_from->stack, &from.came_from->bytes);
#endif
  }

  std::function<void()> body_;
  std::size_t bytes_;
  void* stack_;
  Side inside_;
  Side* outside_ = nullptr;  // of the call of resume() that waits
};

Fiber::Fiber(std::function<void()> body, std::size_t stack_bytes)
    : state_(std::make_unique<State>(std::move(body), stack_bytes)) {}

Fiber::~Fiber() = default;

bool Fiber::resume() {
  return state_->resume();
}

void Fiber::suspend() {
  state_->suspend();
}

void Fiber::pass_to(Fiber& next) {
  state_->pass_to(*next.state_);
}

}  // namespace stakemine::platform
