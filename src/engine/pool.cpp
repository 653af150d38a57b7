// SPDX-License-Identifier: Apache-2.0
#include "engine/pool.hpp"

#include <cstddef>
#include <memory>
#include <mutex>
#include <utility>

#include <oneapi/tbb/global_control.h>
#include <oneapi/tbb/parallel_for.h>
#include <oneapi/tbb/partitioner.h>
#include <oneapi/tbb/task_arena.h>
#include <oneapi/tbb/task_group.h>

namespace stakemine::engine {

// TBB has one limit of threads for the whole process, by default the number of cores. It must leave room for all pools
// that exist at the same time: of several limits TBB takes the lowest, so that there is only one, their sum.
class SharedThreads {
 public:
  explicit SharedThreads(std::size_t count) : count_(count) { change(count); }
  ~SharedThreads() { change(-count_); }
  SharedThreads(const SharedThreads&) = delete;
  SharedThreads& operator=(const SharedThreads&) = delete;

  // oneTBB 2021.8 reads the limit without a lock when an arena starts, so no other pool may change it meanwhile.
  static oneapi::tbb::task_arena& started(oneapi::tbb::task_arena& arena) {
    if (arena.is_active()) return arena;
    const std::lock_guard lock{mutex};
    arena.initialize();
    return arena;
  }

 private:
  using Limit = oneapi::tbb::global_control;
  static inline std::mutex mutex;

  static void change(std::size_t by) {
    static std::size_t total = 0;
    static std::unique_ptr<Limit> limit;
    const std::lock_guard lock{mutex};
    total += by;
    limit = total > 0 ? std::make_unique<Limit>(Limit::max_allowed_parallelism, total) : nullptr;
  }

  std::size_t count_;
};

struct Pool::Arena {
  // TBB counts the calling thread.
  Arena(unsigned threads, Callers callers)
      : threads_of_process(callers == Callers::help ? threads : threads + 1),
        arena(static_cast<int>(threads), callers == Callers::help ? 1 : 0) {}

  SharedThreads threads_of_process;
  oneapi::tbb::task_arena arena;
};

Pool::Pool(unsigned threads, Callers callers) : arena_(std::make_unique<Arena>(threads, callers)) {}

Pool::~Pool() = default;

// A thread that waits in oneTBB takes other tasks of its arena, unless it is isolated (its guide, "Work Isolation").
void Pool::Job::run_isolated(std::size_t index) {
  oneapi::tbb::this_task_arena::isolate([&] { run(index); });
}

void Pool::enqueue(Job& job, std::size_t index) {
  SharedThreads::started(arena_->arena).enqueue([&job, index] { job.run_isolated(index); });
}

void Pool::run_all(Job& job, std::size_t first, std::size_t last, const std::function<void()>& beside) {
  SharedThreads::started(arena_->arena).execute([&] {
    oneapi::tbb::task_group group;
    group.run([&] {
      oneapi::tbb::parallel_for(
          first, last, [&job](std::size_t index) { job.run_isolated(index); }, oneapi::tbb::simple_partitioner{});
    });
    oneapi::tbb::this_task_arena::isolate(beside);
    group.wait();
  });
}

std::size_t Pool::slot() {
  return static_cast<std::size_t>(oneapi::tbb::this_task_arena::current_thread_index());
}

// An arena without a place reserved for callers has one more place than threads, and uses it.
std::size_t Pool::slot_count() const noexcept {
  return static_cast<std::size_t>(arena_->arena.max_concurrency()) + 1;
}

}  // namespace stakemine::engine
