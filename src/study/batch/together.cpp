// SPDX-License-Identifier: Apache-2.0
#include "study/batch/together.hpp"

#include "stakemine/core/assert.hpp"

#include <chrono>
#include <condition_variable>
#include <exception>
#include <list>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>

namespace stakemine::study {
namespace {

// A function on a thread of its own, which runs only while another thread waits in resume().
class Coroutine {
 public:
  explicit Coroutine(const std::function<void()>& body)
      : thread_([this, body] {
          await(Turn::inside);
          body();
          pass(Turn::ended);
        }) {}

  // Returns false if the function has ended.
  bool resume() {
    pass(Turn::inside);
    return await(Turn::outside) != Turn::ended;
  }

  void suspend() {
    pass(Turn::outside);
    await(Turn::inside);
  }

 private:
  enum class Turn : std::uint8_t { outside, inside, ended };

  void pass(Turn turn) {
    const std::scoped_lock lock{mutex_};
    turn_ = turn;
    passed_.notify_one();
  }

  Turn await(Turn turn) {
    std::unique_lock lock{mutex_};
    // A wait without a time limit needs a newer C++ library than that of Red Hat 9.
    while (turn_ != turn && turn_ != Turn::ended) passed_.wait_for(lock, std::chrono::hours{1});
    return turn_;
  }

  std::mutex mutex_;
  std::condition_variable passed_;
  Turn turn_ = Turn::outside;
  std::jthread thread_;
};

class SharedQueue {
 public:
  // Null on the threads of runs, so that a run may make a study of its own.
  static SharedQueue*& current() {
    thread_local SharedQueue* of_thread = nullptr;
    return of_thread;
  }

  void serve(const BatchLimits& limits, const std::function<void()>& search, const BatchRunner& runner) {
    start(search, std::nullopt);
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
      start(body, awake_->priority.value_or(index));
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
    std::function<bool()> may_wake = [] { return true; };
    std::optional<Coroutine> coroutine;
  };

  struct QueuedRun {
    const RunBatch* batch = nullptr;
    std::size_t index = 0, priority = 0;
    std::size_t* open = nullptr;  // counts the runs of that batch
  };

  void start(const std::function<void()>& body, std::optional<std::size_t> priority) {
    SearchPart& part = parts_.emplace_back();
    part.priority = priority;
    try {
      part.coroutine.emplace([this, body] {
        current() = this;
        noting_failure(body);
      });
    } catch (const std::system_error&) {  // The system allows no further thread, so the caller does the work.
      parts_.pop_back();
      body();
    }
  }

  void sleep_until(const std::function<bool()>& condition) {
    if (condition()) return;
    awake_->may_wake = condition;
    awake_->coroutine->suspend();
  }

  // Returns when all parts sleep or have ended.
  void wake_parts() {
    for (auto part = parts_.begin(); part != parts_.end();) {
      if (!part->may_wake()) {
        ++part;
        continue;
      }
      awake_ = &*part;
      if (!part->coroutine->resume()) parts_.erase(part);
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

  void noting_failure(const std::function<void()>& step) {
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
  if (has_shared_queue()) return search();
  SharedQueue{}.serve(limits, search, runner);
}

void together(const std::vector<std::function<void()>>& parts) {
  if (has_shared_queue() && parts.size() > 1) return SharedQueue::current()->fork_and_join(parts);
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
