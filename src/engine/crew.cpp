// SPDX-License-Identifier: Apache-2.0
#include "engine/crew.hpp"

#include "stakemine/core/assert.hpp"

#include "core/interruption.hpp"
#include "engine/parallel_meter.hpp"
#include "engine/thread_limits.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <vector>

namespace stakemine::engine {
namespace {

using SteadyClock = std::chrono::steady_clock;

// Reading the clock costs as much as a small task, so only some tasks are timed.
constexpr std::size_t kSampleEvery = 8;

void learn(Crew::Cost& cost, double ns_per_task) {
  cost.ns_per_task = cost.ns_per_task == 0 ? ns_per_task : 0.5 * (cost.ns_per_task + ns_per_task);
}

// Keeps the exceptions of blocks, because the tasks of a pool must not throw.
class BlockFailures {
 public:
  BlockFailures(std::size_t count, const BlockWork& work) : work_(work), failures_(count) {}

  /// Runs a block on any thread, which can be interrupted like the thread that has created this object.
  void run(std::size_t block) {
    const Interruptible as_the_caller{abandoned_};
    try {
      interruption_point();
      work_(block);
    } catch (...) {
      failures_[block] = std::current_exception();
    }
  }
  void rethrow_first() const {
    for (const std::exception_ptr& failure : failures_)
      if (failure) std::rethrow_exception(failure);
  }

 private:
  const BlockWork& work_;
  const std::atomic<bool>* abandoned_ = Interruptible::flag();
  std::vector<std::exception_ptr> failures_;
};

}  // namespace

Crew::Crew(unsigned threads, Duration sequential_below)
    : threads_(affordable_threads(threads)), sequential_below_(sequential_below), pool_(threads_, Pool::Callers::help) {}

void Crew::run(std::size_t count, const Task& task, const std::function<void()>& beside, Cost& cost) {
  if (count == 0) {
    if (beside) beside();
    return;
  }
  if (worth_sharing(count + (beside ? 1 : 0), cost)) {
    share(0, count, task, beside, cost);
    return;
  }
  if (beside) beside();
  const std::size_t done = run_alone(count, task, cost);
  if (done < count) share(done, count, task, {}, cost);
}

void Crew::run_blocks(std::size_t count, const BlockWork& work, Cost& cost) {
  BlockFailures blocks{count, work};
  const Task run_block = [&](std::size_t block, std::size_t) { blocks.run(block); };
  run(count, run_block, {}, cost);
  blocks.rethrow_first();
}

void Crew::run_beside(const std::function<void()>& own, const std::function<void()>& other) {
  const BlockWork either = [&](std::size_t block) { block == 0 ? own() : other(); };
  Cost unknown;
  if (threads_ == 1) return run_blocks(2, either, unknown);  // A ParallelMeter sees the two as a list.
  BlockFailures blocks{2, either};
  const Task run_other = [&](std::size_t, std::size_t) { blocks.run(1); };
  const auto run_own = [&] { blocks.run(0); };
  share(0, 1, run_other, run_own, unknown);
  blocks.rethrow_first();
}

bool Crew::worth_sharing(std::size_t tasks, const Cost& cost) const {
  if (threads_ == 1 || tasks < 2) return false;
  return cost.ns_per_task == 0 ||
         cost.ns_per_task * static_cast<double>(tasks) >= static_cast<double>(sequential_below_.count());
}

std::size_t Crew::run_alone(std::size_t count, const Task& task, Cost& cost) {
  const std::size_t slot = slot_count() - 1;
  if (ParallelMeter* const meter = ParallelMeter::current()) {
    meter->run(count, [&](std::size_t index) { task(index, slot); });
    return count;
  }
  if (threads_ == 1) {
    for (std::size_t index = 0; index < count; ++index) task(index, slot);
    return count;
  }
  // If the list takes longer than predicted, the caller shares the rest with the other threads.
  const auto began = SteadyClock::now();
  std::size_t done = 0;
  Duration spent{0};
  while (done < count && spent < sequential_below_) {
    const std::size_t end = std::min(count, done + std::clamp<std::size_t>(done, 1, kSampleEvery));
    for (; done < end; ++done) task(done, slot);
    spent = SteadyClock::now() - began;
  }
  if (done > 0) learn(cost, static_cast<double>(spent.count()) / static_cast<double>(done));
  return done;
}

void Crew::share(std::size_t first, std::size_t count, const Task& task, const std::function<void()>& beside,
                 Cost& cost) {
  task_ = &task;
  sampled_ns_.store(0, std::memory_order_relaxed);
  samples_.store(0, std::memory_order_relaxed);
  parallel_part_.fork(first);
  pool_.run_all(*this, first, count, [&] {
    if (beside) beside();
  });
  STAKEMINE_ASSERT(parallel_part_.join() == count);
  task_ = nullptr;
  if (const std::size_t samples = samples_.load(std::memory_order_relaxed); samples > 0)
    learn(cost, static_cast<double>(sampled_ns_.load(std::memory_order_relaxed)) / static_cast<double>(samples));
}

void Crew::run(std::size_t index) {
  parallel_part_.begin_task();
  if (index % kSampleEvery == 0) {
    const auto began = SteadyClock::now();
    (*task_)(index, Pool::slot());
    sampled_ns_.fetch_add(Duration{SteadyClock::now() - began}.count(), std::memory_order_relaxed);
    samples_.fetch_add(1, std::memory_order_relaxed);
  } else {
    (*task_)(index, Pool::slot());
  }
  parallel_part_.end_task();
}

}  // namespace stakemine::engine
