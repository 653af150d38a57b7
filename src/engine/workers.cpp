// SPDX-License-Identifier: Apache-2.0
#include "engine/workers.hpp"

#include "stakemine/engine/runtime.hpp"

#include "engine/crew.hpp"
#include "engine/job_numbers.hpp"
#include "engine/parallel_meter.hpp"
#include "engine/thread_count.hpp"
#include "engine/thread_limits.hpp"

#include <algorithm>
#include <exception>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

namespace stakemine::engine {
namespace {

class Jobs {
 public:
  Jobs(std::uint64_t count, const std::stop_token& stop, const Job& job)
      : count_(count), stop_(stop), job_(job), numbers_(count) {}

  void work() {
    while (run_next()) continue;
  }

  // Returns false if no further job may start.
  bool run_next() {
    const std::optional<std::uint64_t> index = stop_.stop_requested() ? std::nullopt : numbers_.take();
    if (!index) return false;
    try {
      const auto deliver = job_(*index);
      const std::scoped_lock one_at_a_time{results_};
      deliver();
      ++done_;
    } catch (...) {
      const std::scoped_lock one_at_a_time{results_};
      if (!failure_ || *index < failed_index_) {
        failure_ = std::current_exception();
        failed_index_ = *index;
      }
      numbers_.close();
    }
    return true;
  }

  bool outcome() const {
    if (failure_) std::rethrow_exception(failure_);
    return done_ == count_;
  }

 private:
  std::uint64_t count_;
  const std::stop_token& stop_;
  const Job& job_;
  JobNumbers<> numbers_;
  std::mutex results_;  ///< guards the members below, and the functions that process results
  std::uint64_t done_ = 0;
  std::exception_ptr failure_;
  std::uint64_t failed_index_ = 0;
};

}  // namespace

bool run_jobs(std::uint64_t count, unsigned threads, const std::stop_token& stop, const Job& job) {
  Jobs jobs{count, stop, job};
  if (ParallelMeter* const meter = ParallelMeter::current()) {
    meter->run(count, [&jobs](std::size_t) { jobs.run_next(); });
  } else {
    constexpr unsigned kSmallTeam = 4;  // The checks for data races need so many threads.
    auto size = static_cast<unsigned>(std::min<std::uint64_t>(threads, count));
    if (size > kSmallTeam) size = std::max(kSmallTeam, affordable_threads(size));
    const WaitingCaller waiting;
    std::vector<std::jthread> team;
    try {
      while (team.size() + 1 < size) team.push_back(start_thread([&jobs] { jobs.work(); }));
    } catch (const OutOfThreads&) {  // The threads that have started do all jobs.
    }
    jobs.work();
  }
  return jobs.outcome();
}

unsigned worker_count(unsigned threads) {
  return thread_count(threads);
}

BlockRunner block_runner(unsigned threads) {
  if (ParallelMeter* const meter = ParallelMeter::current()) return std::bind_front(&ParallelMeter::run, meter);
  if (worker_count(threads) == 1) return {};
  struct Team {
    explicit Team(unsigned threads) : crew(threads, RuntimeOptions{}.sequential_below) {}
    Crew crew;
    Crew::Cost cost;
  };
  const auto team = std::make_shared<Team>(worker_count(threads));
  return [team](std::size_t count, const BlockWork& work) { team->crew.run_blocks(count, work, team->cost); };
}

}  // namespace stakemine::engine
