// SPDX-License-Identifier: Apache-2.0
#include "engine/pool.hpp"

#include "stakemine/core/error.hpp"

#include "core/platform/thread_room.hpp"
#include "engine/thread_limits.hpp"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <memory>
#include <mutex>
#include <set>
#include <utility>

#include <fmt/core.h>
#include <oneapi/tbb/global_control.h>
#include <oneapi/tbb/info.h>
#include <oneapi/tbb/parallel_for.h>
#include <oneapi/tbb/partitioner.h>
#include <oneapi/tbb/task.h>
#include <oneapi/tbb/task_arena.h>
#include <oneapi/tbb/task_group.h>

namespace stakemine::engine {

// TBB has one limit of threads for the whole process, by default the number of cores. It must leave room for all pools
// that exist at the same time: of several limits TBB takes the lowest, so that there is only one, their sum. The pools
// in which one run helps take turns, so only the largest of them counts.
//
// The limit also applies to the host program, so it is only raised, unless keep_limit_of_workers() was called.
class SharedThreads {
 public:
  // TBB counts the calling thread.
  SharedThreads(unsigned threads, Pool::Callers callers)
      : claim_(callers == Pool::Callers::help ? Claim{thread_of_run(), threads} : Claim{kNoRun, threads + 1}) {
    // A run on the wall clock cannot go on with fewer threads, and its timers need one more.
    if (claim_.first == kNoRun && platform::room_for_threads(threads + 1) <= threads) throw OutOfThreads{};
    if (claim_.first == kNoRun) keep_limit_if_scarce(threads);
    const std::lock_guard lock{mutex};
    claims().insert(claim_);
    set_limit();
  }
  ~SharedThreads() {
    const std::lock_guard lock{mutex};
    claims().erase(claims().find(claim_));
    set_limit();
  }
  SharedThreads(const SharedThreads&) = delete;
  SharedThreads& operator=(const SharedThreads&) = delete;

  // oneTBB 2021.8 reads the limit without a lock when an arena starts, so no other pool may change it meanwhile.
  static oneapi::tbb::task_arena& started(oneapi::tbb::task_arena& arena) {
    if (arena.is_active()) return arena;
    const std::lock_guard lock{mutex};
    arena.initialize();
    return arena;
  }

  static inline std::atomic<bool> keeps_limit = false;

 private:
  using Limit = oneapi::tbb::global_control;
  using Claim = std::pair<std::thread::id, std::size_t>;
  static inline const std::thread::id kNoRun{};
  static inline std::mutex mutex;

  static std::multiset<Claim, std::greater<>>& claims() {
    static auto& all = *new std::multiset<Claim, std::greater<>>;  // A pool may outlive the static variables.
    return all;
  }

  struct Demand {
    std::size_t of_helped_pools = 0, of_other_pools = 0;
  };

  static Demand demand() {
    Demand all;
    std::thread::id previous = kNoRun;
    for (const auto& [run, threads] : claims()) {
      if (run == kNoRun) {
        all.of_other_pools += threads;
      } else if (run != previous) {
        all.of_helped_pools += threads;
      }
      previous = run;
    }
    return all;
  }

  // A caller that helps needs no worker, so its pool shares those of the host. The other pools need workers of their
  // own, because all of the host's may be waiting for them. Returns 0 if the host's limit suffices.
  static std::size_t raised_limit(const Demand& demand, std::size_t of_host) {
    const std::size_t needed = std::max(of_host, demand.of_helped_pools) + demand.of_other_pools;
    return needed > of_host ? needed : 0;
  }

  static std::size_t kept_limit(const Demand& demand, std::size_t highest) {
    const std::size_t total = demand.of_helped_pools + demand.of_other_pools;
    return total == 0 && highest > 1 ? highest : total;
  }

  static void set_limit() {
    static auto& limit = *new std::unique_ptr<Limit>;  // Lifting it at the exit would start threads.
    static std::size_t highest = 0, of_host = 0;
    if (limit == nullptr) {
      const auto cores = static_cast<std::size_t>(oneapi::tbb::info::default_concurrency());
      of_host = std::max(cores, Limit::active_value(Limit::max_allowed_parallelism));
    }
    const Demand now = demand();
    highest = std::max(highest, now.of_helped_pools + now.of_other_pools);
    const std::size_t threads = keeps_limit ? kept_limit(now, highest) : raised_limit(now, of_host);
    limit = threads > 0 ? std::make_unique<Limit>(Limit::max_allowed_parallelism, threads) : nullptr;
  }

  platform::OwnThreads workers_;
  Claim claim_;
};

void keep_limit_of_workers() {
  SharedThreads::keeps_limit = true;
}

bool keeps_limit_of_workers() {
  return SharedThreads::keeps_limit;
}

namespace {

std::atomic<unsigned> waiting_tasks{0};
std::atomic<unsigned> waiting_workers{0};
thread_local unsigned waits_of_this_worker = 0;  // A study and its run may both wait.

// Asking for the context of a thread that oneTBB does not know would make an arena for it.
bool is_in_task() {
  return oneapi::tbb::this_task_arena::current_thread_index() != oneapi::tbb::task_arena::not_initialized &&
         oneapi::tbb::task::current_context() != nullptr;
}

// oneTBB keeps as many workers awake as all arenas ask for. A worker that waits for a run counts among them, even if
// its own arena asks for none. A pool without a helping caller then needs one more, or it may get none.
unsigned spare_workers(Pool::Callers callers) {
  return callers == Pool::Callers::stay_outside && waiting_tasks > 0 ? 1 : 0;
}

// oneTBB obeys the lowest of all limits, so that of a host program cannot be raised. If all workers that it allows wait
// for runs, a pool without a helping caller would never get one.
void refuse_pool_without_workers() {
  using Limit = oneapi::tbb::global_control;
  const std::size_t limit = Limit::active_value(Limit::max_allowed_parallelism);
  const std::size_t waiting = waiting_workers;
  if (waiting == 0 || waiting + 1 < limit) return;
  throw UserError(fmt::format(
      "/runtime/clock: a run on the wall clock needs workers of oneTBB, but your program's global_control allows {} "
      "threads, and all its workers wait for runs; remove that limit, or start the runs from threads of your own",
      limit));
}

}  // namespace

// The first slot of an arena is that of the thread that has entered it.
WaitingCaller::WaitingCaller() : is_in_task_(is_in_task()), is_worker_(is_in_task_ && Pool::slot() > 0) {
  if (is_in_task_) ++waiting_tasks;
  if (is_worker_ && waits_of_this_worker++ == 0) ++waiting_workers;
}

WaitingCaller::~WaitingCaller() {
  if (is_in_task_) --waiting_tasks;
  if (is_worker_ && --waits_of_this_worker == 0) --waiting_workers;
}

struct Pool::Arena {
  Arena(unsigned threads, Callers callers)
      : threads_of_process(threads, callers),
        arena(static_cast<int>(threads), callers == Callers::help ? 1 : 0) {}

  SharedThreads threads_of_process;
  oneapi::tbb::task_arena arena;
};

Pool::Pool(unsigned threads, Callers callers)
    : arena_(std::make_unique<Arena>(threads + spare_workers(callers), callers)) {
  if (callers == Callers::stay_outside) refuse_pool_without_workers();
}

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
