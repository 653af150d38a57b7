// SPDX-License-Identifier: Apache-2.0
// The messages of a batch: each other rank tells the first its resources. It then gets grants, and answers each with a
// result. An empty message ends the grants, and a broadcast of all results follows.
#include "study/batch/batch.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/interruption.hpp"
#include "stakemine/engine/ticker.hpp"
#include "stakemine/engine/workers.hpp"

#include "study/batch/run_queue.hpp"
#include "study/batch/study_ranks.hpp"
#include "study/batch/together.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <exception>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

constexpr std::chrono::microseconds kShortestPause{20}, kLongestPause{1000};

struct EndedRun {
  RunGrant grant;
  std::string result;

  void serialize(Archive& archive) { archive(grant, result); }
};

EndedRun make_granted_run(const RunBatch& batch, const RunGrant& grant) {
  Archive result;
  batch.run(grant, result);
  return {grant, std::move(result).bytes()};
}

void store_ended_run(const RunBatch& batch, const EndedRun& run) {
  Archive result{run.result};
  batch.store(run.grant.index, result);
  result.finish();
}

// MPI can wait only by spinning. These pauses grow with the wait, so they lengthen it by a few percent at most.
void sleep_until_true(const std::function<bool()>& is_done) {
  using std::chrono::steady_clock;
  constexpr int kWaitPerPause = 16;
  for (const auto began = steady_clock::now(); !is_done();)
    std::this_thread::sleep_for(std::clamp<steady_clock::duration>((steady_clock::now() - began) / kWaitPerPause,
                                                                   kShortestPause, kLongestPause));
}

// These threads are not oneTBB's. It would count a worker that is busy with a run as available to that run's own pool,
// so a run on the wall clock would wait for ever for its first thread.
void on_batch_threads(const RunBatch& batch, const BatchLimits& limits, const std::function<void()>& work) {
  const auto threads =
      batch.grow ? limits.threads : static_cast<unsigned>(std::min<std::size_t>(limits.threads, batch.count));
  (void)engine::run_jobs(threads, threads, {}, [&](std::uint64_t /*thread*/) -> std::function<void()> {
    work();
    return [] {};
  });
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
        queue_(needs_of_runs(0, batch.count), resources_of_ranks()) {}

  void run() {
    serve();
    {
      std::optional<engine::Ticker> server;
      if (ranks_ != nullptr) server.emplace(kLongestPause, [this] { serve(); });
      on_batch_threads(batch_, limits_, [this] { work(); });
    }
    sleep_until_true([this] {
      serve();
      return stored_ == queue_.size() || has_given_up();
    });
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

  void work() {
    while (const std::optional<RunGrant> grant = next_own_run()) {
      noting_failure(grant->index, [&] {
        EndedRun ended = make_granted_run(batch_, *grant);
        const std::scoped_lock lock{mutex_};
        store(0, std::move(ended));
      });
      serve();
    }
  }

  std::optional<RunGrant> next_own_run() {
    std::unique_lock lock{mutex_};
    const auto can_go_on = [this] { return !own_.empty() || !expects_runs() || failure_; };
    // A wait without a time limit needs a newer C++ library than that of Red Hat 9.
    while (!can_go_on() && !limits_.stop.stop_requested())
      changed_.wait_for(lock, limits_.stop, std::chrono::hours{1}, can_go_on);
    if (own_.empty() || has_given_up()) return std::nullopt;
    const RunGrant grant = own_.front();
    own_.pop_front();
    return grant;
  }

  void serve() {
    noting_failure(SIZE_MAX, [this] {
      const std::scoped_lock lock{mutex_};
      for (std::size_t rank = 1; rank < rank_count_; ++rank) collect_results(rank);
      hand_out_runs();
    });
  }

  void noting_failure(std::size_t index, const std::function<void()>& step) try { step(); } catch (...) {
    const std::scoped_lock lock{mutex_};
    if (!failure_ || index < failed_index_) {
      failure_ = std::current_exception();
      failed_index_ = index;
    }
    changed_.notify_all();
  }

  // The functions below need the mutex while there are other threads.
  [[nodiscard]] bool may_grow() const { return batch_.grow && ranks_ == nullptr; }
  [[nodiscard]] bool expects_runs() const { return may_grow() ? stored_ < queue_.size() : queue_.has_waiting_runs(); }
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
          own_.push_back(*grant);
        } else {
          ranks_->send(rank, packed(*grant));
        }
        changed_.notify_all();
        goes_on = true;
      }
  }

  void store(std::size_t rank, EndedRun ended) {
    store_ended_run(batch_, ended);
    queue_.end(rank, ended.grant);
    ++stored_;
    if (ranks_ != nullptr) ended_.push_back(std::move(ended));
    if (may_grow() && !has_given_up()) queue_.add(needs_of_runs(queue_.size(), batch_.grow()));
    if (!expects_runs()) changed_.notify_all();
  }

  const RunBatch& batch_;
  const BatchLimits& limits_;
  StudyRanks* ranks_;  // may be null
  std::size_t rank_count_;
  std::mutex mutex_;  // guards the members below, and RunBatch::store
  std::condition_variable_any changed_;
  RunQueue queue_;
  std::deque<RunGrant> own_;
  std::vector<EndedRun> ended_;  // for the other ranks
  std::size_t stored_ = 0, failed_index_ = 0;
  std::exception_ptr failure_;
};

void work_for_first_rank(const RunBatch& batch, const BatchLimits& limits, StudyRanks& ranks) {
  std::size_t count = batch.count;
  RankResources resources = own_resources(limits, &ranks);
  ranks.send(0, packed(count, resources));

  std::mutex receiving;
  std::atomic<bool> has_ended = false;
  const auto receive_grant = [&](RunGrant& grant) {
    const std::scoped_lock lock{receiving};
    std::optional<std::string> message;
    sleep_until_true([&] { return has_ended || (message = ranks.receive(0)).has_value(); });
    if (!message || message->empty()) {
      has_ended = true;
      return false;
    }
    Archive{*message}(grant);
    return true;
  };
  on_batch_threads(batch, limits, [&] {
    try {
      for (RunGrant grant; receive_grant(grant);) {
        EndedRun ended = make_granted_run(batch, grant);
        ranks.send(0, packed(ended));
      }
    } catch (...) {
      has_ended = true;
      throw;
    }
  });

  std::vector<EndedRun> all;
  copy_from_first_rank(all);
  for (const EndedRun& ended : all) store_ended_run(batch, ended);
}

}  // namespace

bool run_batch(const RunBatch& batch, const BatchLimits& limits) try {
  if (batch.count == 0) return true;
  if (has_shared_queue()) return join_shared_queue(batch);
  if (!ranks_of_study().is_connected()) return false;
  if (ranks_of_study().is_first()) {
    FirstRank{batch, limits, StudyRanks::current()}.run();
  } else {
    work_for_first_rank(batch, limits, *StudyRanks::current());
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
