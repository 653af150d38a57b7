// SPDX-License-Identifier: Apache-2.0
#include "engine/serial_threads.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/digest.hpp"

#include "core/platform/fiber.hpp"
#include "core/platform/thread_room.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::engine {
namespace {

constexpr std::size_t kNobody = ~std::size_t{0};

// An actor gets as much stack as on a real thread. If the address space is limited, it gets a 512th of it.
std::size_t stack_bytes_of_actors() {
  constexpr std::size_t kStackOfThread = std::size_t{8} << 20, kMaxThreads = 64;
  const std::size_t stacks = std::min(platform::room_for_stacks().value_or(kMaxThreads), kMaxThreads);
  return std::max(platform::Fiber::kSmallStackBytes, stacks * (kStackOfThread / kMaxThreads));
}

}  // namespace

struct SerialThreads::Thread {
  enum class State { ready, asleep, done };

  Thread(std::function<void()> body, std::int64_t first_priority)
      : fiber(std::move(body), stack_bytes_of_actors()), priority(first_priority) {}

  platform::Fiber fiber;
  State state = State::ready;
  std::int64_t priority;
};

SerialThreads::SerialThreads(const Options& options) : options_(options), random_(options.seed, Purpose::test) {
  for (std::uint64_t i = 1; i < options_.depth; ++i)
    change_points_.push_back(1 + random_.below(std::max<std::uint64_t>(1, options_.expected_steps)));
  std::ranges::sort(change_points_);
}

SerialThreads::~SerialThreads() = default;

void SerialThreads::spawn(std::function<void()> body) {
  const auto priority = static_cast<std::int64_t>(1 + random_.below(std::uint64_t{1} << 40));
  threads_.push_back(std::make_unique<Thread>(std::move(body), priority));
}

SerialThreads::Rest SerialThreads::run() {
  STAKEMINE_ASSERT(running_ == nullptr, "one schedule at a time on a real thread");
  running_ = this;
  while (!stuck_) {
    const std::size_t next = choose(Turn::fair);
    if (next == kNobody) break;
    current_ = next;
    // Threads pass control to each other, so another one may be the current one afterwards.
    if (!threads_[next]->fiber.resume()) threads_[current_]->state = Thread::State::done;
  }
  running_ = nullptr;
  if (stuck_) return Rest::stuck;
  const bool done = std::ranges::all_of(threads_, [](const auto& each) { return each->state == Thread::State::done; });
  return done ? Rest::done : Rest::asleep;
}

// Returns to run(), which chooses the next thread.
void SerialThreads::leave() {
  threads_[current_]->fiber.suspend();
}

void SerialThreads::step(const Where& where, Turn turn) {
  ++steps_;
  note([&] {
    std::string_view file = where.file_name();
    file.remove_prefix(file.rfind('/') + 1);
    return fmt::format("at {}:{}", file, where.line());
  });
  const std::size_t next = choose(turn);
  const std::array<std::uint64_t, 2> taken{hash_, next};
  hash_ = hash_bytes(std::as_bytes(std::span{taken}));
  if (steps_ > options_.steps_at_most) {
    stuck_ = true;
    leave();
  } else if (next != current_) {
    threads_[std::exchange(current_, next)]->fiber.pass_to(threads_[next]->fiber);
  }
}

std::size_t SerialThreads::choose(Turn turn) {
  std::array<std::size_t, 64> ready{};
  std::size_t count = 0;
  for (std::size_t i = 0; i < threads_.size() && count < ready.size(); ++i)
    if (threads_[i]->state == Thread::State::ready) ready[count++] = i;
  if (count == 0) return kNobody;
  if (options_.depth == 0) {
    std::size_t next = ready[random_.below(count)];
    if (turn == Turn::after_others && count > 1 && next == current_) next = ready[random_.below(count)];
    return next;
  }
  // A thread that waits in a loop must lose its priority, or it would run forever.
  const bool falls_behind = !change_points_.empty() && change_points_.front() <= steps_;
  if (falls_behind) change_points_.erase(change_points_.begin());
  if (falls_behind || turn == Turn::after_others) threads_[current_]->priority = --lowest_;
  return *std::max_element(ready.begin(), ready.begin() + static_cast<std::ptrdiff_t>(count),
                           [&](std::size_t a, std::size_t b) { return threads_[a]->priority < threads_[b]->priority; });
}

void SerialThreads::sleep() {
  threads_[current_]->state = Thread::State::asleep;
  leave();
}

void SerialThreads::wake_all() {
  for (const auto& thread : threads_)
    if (thread->state == Thread::State::asleep) thread->state = Thread::State::ready;
}

void SerialThreads::keep(const std::string& line) {
  trace_.push_back(fmt::format("step {}: thread {} {}", steps_, current_, line));
}

}  // namespace stakemine::engine
