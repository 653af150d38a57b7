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

namespace stakemine::study {
namespace {

class SharedQueue {
 public:
  // Null outside the parts, so that a run may make a study of its own.
  static SharedQueue*& current() {
    thread_local SharedQueue* of_thread = nullptr;
    return of_thread;
  }

  void serve(const BatchLimits& limits, const std::function<void()>& search, const BatchRunner& runner) {
    if (!start(search, std::nullopt)) {
      search();
      return;
    }
    for (wake_parts(); !parts_.empty(); wake_parts()) {
      const bool can_go_on = !is_stopped_ && (failure_ || !runs_.empty());
      STAKEMINE_ASSERT(can_go_on, "parts wait only for runs and for each other");
      if (!failure_) noting_failure([&] { is_stopped_ = !runner(as_batch(), limits); });
      // Only now may a part give up its batch, because no run uses it any longer.
      if (failure_) is_stopped_ = true;
      runs_.clear();
    }
    rethrow_failure();
  }

  void fork_and_join(const std::vector<std::function<void()>>& bodies) {
    std::size_t open = bodies.size();
    for (std::size_t index = 0; index < bodies.size(); ++index) {
      const auto body = [&, index] {
        noting_failure(bodies[index]);
        --open;
      };
      if (!start(body, awake_->priority.value_or(index))) body();
    }
    sleep_until([&] { return open == 0; });
    rethrow_failure();
  }

  bool join(const RunBatch& batch) {
    if (is_stopped_) return false;
    std::size_t open = batch.count;
    for (std::size_t index = 0; index < batch.count; ++index) {
      const std::scoped_lock lock{mutex_};
      runs_.push_back({&batch, index, awake_->priority.value_or(0), &open});
    }
    return wait([&] { return open == 0; });
  }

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
    std::size_t index = 0, priority = 0;
    std::size_t* open = nullptr;  // counts the runs of that batch
  };

  // Returns false if there is no room for a further stack. The caller then does the work itself.
  bool start(const auto& body, std::optional<std::size_t> priority) {
    constexpr std::size_t kMostParts = 256;
    if (parts_.size() >= kMostParts) return false;
    try {
      parts_.push_back({priority, std::make_unique<platform::Fiber>([this, body] { noting_failure(body); })});
    } catch (const std::bad_alloc&) {
      return false;
    }
    return true;
  }

  void sleep_until(const std::function<bool()>& condition) {
    if (condition()) return;
    awake_->may_wake = condition;
    awake_->fiber->suspend();
  }

  // Returns when all parts sleep or have ended.
  void wake_parts() {
    for (auto part = parts_.begin(); part != parts_.end();) {
      if (!part->may_wake()) {
        ++part;
        continue;
      }
      awake_ = &*part;
      current() = this;
      if (!part->fiber->resume()) parts_.erase(part);
      current() = nullptr;
      part = parts_.begin();
    }
  }

  [[nodiscard]] QueuedRun run_at(std::size_t index) {
    const std::scoped_lock lock{mutex_};
    return runs_[index];
  }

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
      run.batch->run({run.index, grant.threads, grant.is_alone}, result);
    };
    all.store = [this](std::size_t index, Archive& result) {
      const QueuedRun run = run_at(index);
      run.batch->store(run.index, result);
      --*run.open;
    };
    all.grow = [this] {
      wake_parts();
      rethrow_failure();
      return runs_.size();
    };
    return all;
  }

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
  return has_shared_queue() ? SharedQueue::current()->wait(condition) : condition();
}

bool has_shared_queue() {
  return SharedQueue::current() != nullptr;
}

bool join_shared_queue(const RunBatch& batch) {
  return SharedQueue::current()->join(batch);
}

}  // namespace stakemine::study
