// SPDX-License-Identifier: Apache-2.0
/// The threads of a run in virtual time. Decides when using more than one of them pays.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/time.hpp"

#include "engine/fork_join.hpp"
#include "engine/pool.hpp"

#include <atomic>
#include <cstddef>
#include <functional>

namespace stakemine::engine {

/// Runs lists of tasks, in parallel if that is faster: waking a thread costs as much as thousands of instructions. The
/// measured time only decides on which thread a task runs, never what it does.
class Crew final : private Pool::Job {
 public:
  /// Recent cost of one kind of task.
  struct Cost {
    double ns_per_task = 0;  ///< 0: unknown
  };

  /// \param sequential_below lists with a lower predicted cost run on the calling thread only.
  Crew(unsigned threads, Duration sequential_below);

  /// May be fewer than were asked for, if the system limits threads.
  [[nodiscard]] unsigned threads() const noexcept { return threads_; }

  /// Slots are numbered 0 … slot_count() − 1. Tasks that run at the same time have different slots. The calling thread
  /// uses the last slot while it works alone.
  [[nodiscard]] std::size_t slot_count() const noexcept { return pool_.slot_count() + 1; }

  using Task = std::function<void(std::size_t index, std::size_t slot)>;
  /// Runs task(0 … count − 1) in any order, and `beside`, unless it is empty, on the calling thread. Tasks must not
  /// throw.
  void run(std::size_t count, const Task& task, const std::function<void()>& beside, Cost& cost);
  /// Implements BlockRunner.
  void run_blocks(std::size_t count, const BlockWork& work, Cost& cost);
  /// Implements Context::run_beside. The caller has judged that both are worth a thread.
  void run_beside(const std::function<void()>& own, const std::function<void()>& other);
  /// Whether other threads work on a list now. No further list may begin then. Only for the calling thread.
  [[nodiscard]] bool is_sharing() const noexcept { return task_ != nullptr; }

 private:
  [[nodiscard]] bool worth_sharing(std::size_t tasks, const Cost& cost) const;
  [[nodiscard]] std::size_t run_alone(std::size_t count, const Task& task, Cost& cost);
  void share(std::size_t first, std::size_t count, const Task& task, const std::function<void()>& beside, Cost& cost);
  void run(std::size_t index) override;

  unsigned threads_;
  Duration sequential_below_;
  Pool pool_;
  const Task* task_ = nullptr;
  std::atomic<Duration::rep> sampled_ns_{0};
  std::atomic<std::size_t> samples_{0};
  ForkJoin<> parallel_part_;
};

}  // namespace stakemine::engine
