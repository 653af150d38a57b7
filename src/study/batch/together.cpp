// SPDX-License-Identifier: Apache-2.0
#include "study/batch/together.hpp"

#include "stakemine/core/assert.hpp"

#include "core/platform/fiber.hpp"

#include <exception>
#include <list>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <utility>

namespace stakemine::study {
namespace {

// Schedules the parts of a search as fibers, and collects the runs of all their batches in one queue.
class SharedQueue {
 public:
  // The queue of the part that is awake. It is null outside the parts, so that a run may make a study of its own.
  static SharedQueue*& current() {
    thread_local SharedQueue* of_thread = nullptr;
    return of_thread;
  }

  // Starts the search as the first part. Then wakes the parts and makes their runs in turn, until all parts have ended.
  void serve(const BatchLimits& limits, const std::function<void()>& search, const BatchRunner& runner) {
    const bool has_fiber = start(search, /*priority=*/std::nullopt);
    if (!has_fiber) {
      search();  // There is no room for a stack, so the search runs without a shared queue.
      return;
    }
    const auto make_queued_runs = [&] {
      const bool is_complete = runner(as_batch(), limits);
      is_stopped_ = !is_complete;
    };
    wake_parts();
    while (!parts_.empty()) {
      // All parts sleep. Only a queued run can wake one, or the stop that follows a failure.
      const bool can_go_on = !is_stopped_ && (failure_ || !runs_.empty());
      STAKEMINE_ASSERT(can_go_on, "parts wait only for runs and for each other");
      if (!failure_) noting_failure(make_queued_runs);
      // After a failure, stop the parts. A stopped part destroys its batch, so this must wait until no run is active.
      if (failure_) is_stopped_ = true;
      runs_.clear();
      wake_parts();
    }
    rethrow_failure();
  }

  // Starts a part for each body, and sleeps until all of these have ended.
  void fork_and_join(const std::vector<std::function<void()>>& bodies) {
    std::size_t open_parts = bodies.size();
    for (std::size_t index = 0; index < bodies.size(); ++index) {
      const auto body = [&, index] {
        noting_failure(bodies[index]);
        --open_parts;
      };
      // An outermost part has its index as its priority. An inner part inherits the priority of its parent.
      const std::size_t priority = awake_->priority.value_or(index);
      const bool has_fiber = start(body, priority);
      if (!has_fiber) body();  // There is no room for a further stack, so the calling part does the work itself.
    }
    sleep_until([&] { return open_parts == 0; });
    rethrow_failure();
  }

  // Queues the runs of the batch, and sleeps until their results are stored. Returns false if the queue stops first.
  bool join(const RunBatch& batch) {
    if (is_stopped_) return false;
    std::size_t open_runs = batch.count;
    const std::size_t priority = awake_->priority.value_or(0);  // The search itself has none.
    for (std::size_t index = 0; index < batch.count; ++index) {
      const std::scoped_lock lock{mutex_};
      runs_.push_back({.batch = &batch, .index = index, .priority = priority, .open_runs = &open_runs});
    }
    return wait([&] { return open_runs == 0; });
  }

  // Sleeps until the condition holds or the queue stops. Returns whether the condition holds.
  bool wait(const std::function<bool()>& condition) {
    sleep_until([&] { return is_stopped_ || condition(); });
    return condition();
  }

 private:
  struct SearchPart {
    std::optional<std::size_t> priority;  // absent for the whole search
    std::unique_ptr<platform::Fiber> fiber;
    std::function<bool()> may_wake = [] { return true; };
  };

  struct QueuedRun {
    const RunBatch* batch = nullptr;
    std::size_t index = 0;  // in that batch
    std::size_t priority = 0;
    std::size_t* open_runs = nullptr;  // counts the runs of that batch whose results are not stored yet
  };

  // Adds a part, which begins in wake_parts(). Returns false if there is no room for a further stack. The caller then
  // does the work itself.
  bool start(const auto& body, std::optional<std::size_t> priority) {
    constexpr std::size_t kMaxParts = 256;
    if (parts_.size() >= kMaxParts) return false;
    try {
      auto fiber = std::make_unique<platform::Fiber>([this, body] { noting_failure(body); });
      parts_.push_back({priority, std::move(fiber)});
    } catch (const std::bad_alloc&) {
      return false;
    }
    return true;
  }

  // Suspends the part that is awake, unless the condition holds already. wake_parts() resumes it once it does.
  void sleep_until(const std::function<bool()>& condition) {
    if (condition()) return;
    awake_->may_wake = condition;
    awake_->fiber->suspend();
  }

  // Resumes the parts whose conditions hold, one at a time. Returns when all parts sleep or have ended.
  void wake_parts() {
    auto part = parts_.begin();
    while (part != parts_.end()) {
      if (!part->may_wake()) {
        ++part;
        continue;
      }
      awake_ = &*part;
      current() = this;
      const bool has_ended = !part->fiber->resume();
      if (has_ended) parts_.erase(part);
      current() = nullptr;
      // Start over, because this part may have made the condition of an earlier one true.
      part = parts_.begin();
    }
  }

  [[nodiscard]] QueuedRun run_at(std::size_t index) {
    const std::scoped_lock lock{mutex_};
    return runs_[index];
  }

  // Presents the queue as one batch, which forwards each call to the batch of the run. After each result it wakes the
  // parts, and grows by the runs that they add.
  [[nodiscard]] RunBatch as_batch() {
    RunBatch all;
    all.count = runs_.size();
    all.needs = [this](std::size_t index) {
      const QueuedRun run = run_at(index);
      RunNeeds needs = run.batch->needs(run.index);
      needs.priority = run.priority;
      return needs;
    };
    all.run = [this](const RunGrant& grant, Archive& result) {
      const QueuedRun run = run_at(grant.index);
      const RunGrant grant_in_batch{.index = run.index, .threads = grant.threads, .is_alone = grant.is_alone};
      run.batch->run(grant_in_batch, result);
    };
    all.store = [this](std::size_t index, Archive& result) {
      const QueuedRun run = run_at(index);
      run.batch->store(run.index, result);
      --*run.open_runs;
    };
    all.grow = [this] {
      wake_parts();
      rethrow_failure();
      return runs_.size();
    };
    return all;
  }

  // Calls the step and catches its exception. Only the first exception of the search is kept.
  void noting_failure(const auto& step) {
    try {
      step();
    } catch (...) {
      if (!failure_) failure_ = std::current_exception();
    }
  }

  void rethrow_failure() const {
    if (failure_) std::rethrow_exception(failure_);
  }

  std::list<SearchPart> parts_;
  SearchPart* awake_ = nullptr;
  std::mutex mutex_;  // lets runs read `runs_` while a part appends to it
  std::vector<QueuedRun> runs_;
  bool is_stopped_ = false;
  std::exception_ptr failure_;
};

}  // namespace

void with_one_queue(const BatchLimits& limits, const std::function<void()>& search, const BatchRunner& runner) {
  if (has_shared_queue()) {
    search();
  } else {
    SharedQueue{}.serve(limits, search, runner);
  }
}

void together(const std::vector<std::function<void()>>& parts) {
  if (has_shared_queue() && parts.size() > 1) {
    SharedQueue::current()->fork_and_join(parts);
    return;
  }
  for (const std::function<void()>& part : parts) part();
}

bool wait_for_other_parts(const std::function<bool()>& condition) {
  if (!has_shared_queue()) return condition();
  return SharedQueue::current()->wait(condition);
}

bool has_shared_queue() {
  return SharedQueue::current() != nullptr;
}

bool join_shared_queue(const RunBatch& batch) {
  return SharedQueue::current()->join(batch);
}

}  // namespace stakemine::study
