// SPDX-License-Identifier: Apache-2.0
// The messages of a batch: each other rank tells the first its resources. It then gets grants, and answers each with a
// result. An empty message ends the grants, and a broadcast of all results follows.
#include "study/batch/batch.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/interruption.hpp"
#include "stakemine/engine/workers.hpp"

#include "engine/thread_limits.hpp"
#include "study/batch/run_queue.hpp"
#include "study/batch/run_threads.hpp"
#include "study/batch/study_ranks.hpp"
#include "study/batch/together.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

using BatchClock = std::chrono::steady_clock;
constexpr std::chrono::microseconds kShortestPause{20}, kLongestPause{1000};

void store_ended_run(const RunBatch& batch, const EndedRun& run) {
  Archive result{run.result};
  batch.store(run.grant.index, result);
  result.finish();
}

// MPI can wait only by spinning. These pauses grow with the wait, so they lengthen it by a few percent at most.
BatchClock::duration pause_of_wait(BatchClock::time_point began) {
  constexpr int kWaitPerPause = 16;
  return std::clamp<BatchClock::duration>((BatchClock::now() - began) / kWaitPerPause, kShortestPause, kLongestPause);
}

void sleep_until_true(const std::function<bool()>& is_done) {
  for (const auto began = BatchClock::now(); !is_done();) std::this_thread::sleep_for(pause_of_wait(began));
}

// A rank looks for messages less often while its cores have work.
std::optional<EndedRun> next_ended_on_rank(RunThreads& own, BatchClock::time_point idle_since) {
  return own.next_ended(own.is_idle() ? pause_of_wait(idle_since) : kLongestPause);
}

RunThreads own_run_threads(const RunBatch& batch, const BatchLimits& limits, const StudyRanks* ranks) {
  if (ranks == nullptr) return {batch, limits.threads, limits.memory_bytes};
  const double share_bytes = ranks->machine().memory_bytes / static_cast<double>(ranks->count_on_machine());
  return {batch, limits.threads, std::min(limits.memory_bytes, share_bytes)};
}

RankResources own_resources(const BatchLimits& limits, const StudyRanks* ranks) {
  if (ranks == nullptr) return {limits.threads, limits.memory_bytes};
  const StudyRanks::Machine machine = ranks->machine();
  return {limits.threads, limits.memory_bytes, machine.name, machine.memory_bytes};
}

// Hands out the runs, makes some itself, and stores each result at once. A single process is such a rank, too.
class FirstRank {
 public:
  FirstRank(const RunBatch& batch, const BatchLimits& limits, StudyRanks* ranks)
      : batch_(batch),
        limits_(limits),
        ranks_(ranks),
        rank_count_(ranks != nullptr ? ranks->count() : 1),
        queue_(needs_of_runs(0, batch.count), resources_of_ranks()),
        own_(own_run_threads(batch, limits, ranks)) {}

  void run() {
    while (expects_results()) noting_failure(SIZE_MAX, [this] { serve(); });
    if (failure_) std::rethrow_exception(failure_);
    if (stored_ < queue_.size()) throw Interrupted{};
    for (std::size_t rank = 1; rank < rank_count_; ++rank) ranks_->send(rank, "");
    copy_from_first_rank(ended_);
  }

 private:
  [[nodiscard]] std::vector<RunNeeds> needs_of_runs(std::size_t first, std::size_t end) const {
    std::vector<RunNeeds> needs;
    for (std::size_t index = first; index < end; ++index) needs.push_back(batch_.needs(index));
    return needs;
  }

  [[nodiscard]] std::vector<RankResources> resources_of_ranks() const {
    std::vector<RankResources> resources{own_resources(limits_, ranks_)};
    for (std::size_t rank = 1; rank < rank_count_; ++rank) {
      std::optional<std::string> message;
      sleep_until_true([&] { return limits_.stop.stop_requested() || (message = ranks_->receive(rank)).has_value(); });
      if (!message) throw Interrupted{};
      std::size_t count = 0;
      if (!message->empty()) Archive{*message}(count, resources.emplace_back());
      if (count != batch_.count)
        throw UserError(fmt::format("rank {} asks for other runs than rank 0; give all ranks the same command", rank));
    }
    return resources;
  }

  void serve() {
    for (std::size_t rank = 1; rank < rank_count_; ++rank) noting_failure(SIZE_MAX, [&] { collect_results(rank); });
    hand_out_runs();
    if (has_given_up()) own_.drop_waiting_runs();
    if (!expects_results()) return;
    std::optional<EndedRun> ended =
        ranks_ != nullptr ? next_ended_on_rank(own_, last_stored_) : own_.next_ended(std::chrono::seconds{1});
    if (ended) noting_failure(ended->grant.index, [&] { store(0, std::move(*ended)); });
  }

  void noting_failure(std::size_t index, const std::function<void()>& step) try { step(); } catch (...) {
    if (!failure_ || index < failed_index_) {
      failure_ = std::current_exception();
      failed_index_ = index;
    }
  }

  [[nodiscard]] bool may_grow() const { return batch_.grow && ranks_ == nullptr; }
  [[nodiscard]] bool expects_results() const { return !own_.is_idle() || (stored_ < queue_.size() && !has_given_up()); }
  [[nodiscard]] bool has_given_up() const { return failure_ || limits_.stop.stop_requested(); }

  void collect_results(std::size_t rank) {
    while (queue_.is_busy(rank)) {
      const std::optional<std::string> message = ranks_->receive(rank);
      if (!message) return;
      EndedRun ended;
      Archive{*message}(ended);
      store(rank, std::move(ended));
    }
  }

  // The ranks take turns, so that a few runs spread over all of them.
  void hand_out_runs() {
    for (bool goes_on = !has_given_up(); std::exchange(goes_on, false);)
      for (std::size_t rank = 0; rank < rank_count_; ++rank) {
        std::optional<RunGrant> grant = queue_.take(rank);
        if (!grant) continue;
        if (rank == 0) {
          own_.add(*grant);
        } else {
          ranks_->send(rank, packed(*grant));
        }
        goes_on = true;
      }
  }

  void store(std::size_t rank, EndedRun ended) {
    if (ended.failure) std::rethrow_exception(ended.failure);
    store_ended_run(batch_, ended);
    last_stored_ = BatchClock::now();
    queue_.end(rank, ended.grant);
    ++stored_;
    if (ranks_ != nullptr) ended_.push_back(std::move(ended));
    if (may_grow() && !has_given_up()) queue_.add(needs_of_runs(queue_.size(), batch_.grow()));
  }

  const RunBatch& batch_;
  const BatchLimits& limits_;
  StudyRanks* ranks_;  // may be null
  std::size_t rank_count_;
  RunQueue queue_;
  RunThreads own_;
  BatchClock::time_point last_stored_ = BatchClock::now();
  std::vector<EndedRun> ended_;  // for the other ranks
  std::size_t stored_ = 0, failed_index_ = 0;
  std::exception_ptr failure_;
};

void work_for_first_rank(const RunBatch& batch, const BatchLimits& limits, StudyRanks& ranks) {
  std::size_t count = batch.count;
  RankResources resources = own_resources(limits, &ranks);
  ranks.send(0, packed(count, resources));

  RunThreads own = own_run_threads(batch, limits, &ranks);
  for (auto last_sent = BatchClock::now();;) {
    if (const std::optional<std::string> message = ranks.receive(0)) {
      if (message->empty()) break;
      RunGrant grant;
      Archive{*message}(grant);
      own.add(grant);
    } else if (std::optional<EndedRun> ended = next_ended_on_rank(own, last_sent)) {
      if (ended->failure) std::rethrow_exception(ended->failure);
      ranks.send(0, packed(*ended));
      last_sent = BatchClock::now();
    }
  }

  std::vector<EndedRun> all;
  copy_from_first_rank(all);
  for (const EndedRun& ended : all) store_ended_run(batch, ended);
}

}  // namespace

bool run_batch(const RunBatch& batch, const BatchLimits& limits) try {
  if (batch.count == 0) return true;
  if (has_shared_queue()) return join_shared_queue(batch);
  if (!ranks_of_study().is_connected()) return false;
  const engine::WaitingCaller waiting;
  const BatchLimits allowed{engine::affordable_threads(limits.threads), limits.memory_bytes, limits.stop};
  if (ranks_of_study().is_first()) {
    FirstRank{batch, allowed, StudyRanks::current()}.run();
  } else {
    work_for_first_rank(batch, allowed, *StudyRanks::current());
  }
  return true;
} catch (const Interrupted&) {
  ranks_of_study().disconnect();
  return false;
}

unsigned batch_threads(unsigned threads) {
  const StudyRanks* const ranks = StudyRanks::current();
  return threads == 0 && ranks != nullptr ? ranks->cores() : engine::worker_count(threads);
}

std::size_t batch_width(unsigned threads) {
  std::size_t width = batch_threads(threads) * ranks_of_study().count();
  copy_from_first_rank(width);
  return width;
}

}  // namespace stakemine::study
