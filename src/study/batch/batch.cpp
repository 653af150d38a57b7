// SPDX-License-Identifier: Apache-2.0
// The messages of a batch: each other rank tells the first its resources. It then gets grants, and answers each with a
// result. An empty message ends the grants, and a broadcast of all results follows.
#include "study/batch/batch.hpp"

#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "engine/thread_limits.hpp"
#include "engine/workers.hpp"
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
constexpr std::chrono::microseconds kShortestPause{20};
constexpr std::chrono::microseconds kLongestPause{1000};
// Stands for the run's index if a failure belongs to no run. It is the largest index, so a run's failure is preferred.
constexpr std::size_t kNoRunIndex = SIZE_MAX;
constexpr std::size_t kFirstRankIndex = 0;

void store_ended_run(const RunBatch& batch, const EndedRun& run) {
  Archive result{run.result};
  batch.store(run.grant.index, result);
  result.finish();
}

// Returns how long to sleep before the next poll, since MPI itself can wait only by spinning. The pauses grow with the
// wait, so they lengthen it by a few percent at most.
BatchClock::duration pause_of_wait(BatchClock::time_point began) {
  constexpr int kWaitPerPause = 16;
  const BatchClock::duration waited = BatchClock::now() - began;
  return std::clamp<BatchClock::duration>(waited / kWaitPerPause, kShortestPause, kLongestPause);
}

// Polls for the next message of a rank. Throws Interrupted if a stop is requested before it arrives.
std::string wait_for_rank_message(StudyRanks& ranks, std::size_t rank, const std::stop_token& stop) {
  const auto began = BatchClock::now();
  while (!stop.stop_requested()) {
    std::optional<std::string> message = ranks.receive(rank);
    if (message) return std::move(*message);
    std::this_thread::sleep_for(pause_of_wait(began));
  }
  throw Interrupted{};
}

// Waits for a run of this rank to end, but only briefly, because the caller must also poll for messages. An idle rank
// polls sooner, since only a message can bring it work.
std::optional<EndedRun> next_ended_on_rank(RunThreads& local_runs, BatchClock::time_point idle_since) {
  const BatchClock::duration patience = local_runs.is_idle() ? pause_of_wait(idle_since) : kLongestPause;
  return local_runs.next_ended(patience);
}

// Returns the threads for the runs of this process. A rank gets at most an equal share of its machine's memory.
RunThreads local_run_threads(const RunBatch& batch, const BatchLimits& limits, const StudyRanks* ranks) {
  if (ranks == nullptr) return {batch, limits.threads, limits.memory_bytes};
  const double share_bytes = ranks->machine().memory_bytes / static_cast<double>(ranks->count_on_machine());
  return {batch, limits.threads, std::min(limits.memory_bytes, share_bytes)};
}

RankResources local_resources(const BatchLimits& limits, const StudyRanks* ranks) {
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
        local_runs_(local_run_threads(batch, limits, ranks)) {}

  void run() {
    while (expects_results()) noting_failure(kNoRunIndex, [this] { serve(); });
    if (failure_) std::rethrow_exception(failure_);
    if (stored_ < queue_.size()) throw Interrupted{};  // A stop has left some runs without a result.
    // End the grants with an empty message, and then send all results to the other ranks.
    for (std::size_t rank = 1; rank < rank_count_; ++rank) ranks_->send(rank, "");
    copy_from_first_rank(ended_);
  }

 private:
  [[nodiscard]] std::vector<RunNeeds> needs_of_runs(std::size_t first, std::size_t end) const {
    std::vector<RunNeeds> needs;
    for (std::size_t index = first; index < end; ++index) needs.push_back(batch_.needs(index));
    return needs;
  }

  // Waits until each other rank has reported its resources, and checks that its batch has as many runs as this one.
  [[nodiscard]] std::vector<RankResources> resources_of_ranks() const {
    std::vector<RankResources> resources{local_resources(limits_, ranks_)};
    for (std::size_t rank = 1; rank < rank_count_; ++rank) {
      const std::string message = wait_for_rank_message(*ranks_, rank, limits_.stop);
      // A rank that has finished its study sends an empty message. It asks for no runs, so it fails the check below.
      const bool has_finished_study = message.empty();
      std::size_t run_count = 0;
      if (!has_finished_study) {
        RankResources& of_rank = resources.emplace_back();
        Archive{message}(run_count, of_rank);
      }
      if (run_count != batch_.count)
        throw UserError(fmt::format("rank {} asks for other runs than rank 0; give all ranks the same command", rank));
    }
    return resources;
  }

  // One pass of the main loop: collects the results of the other ranks, hands out runs, and waits for a local run.
  void serve() {
    for (std::size_t rank = 1; rank < rank_count_; ++rank) noting_failure(kNoRunIndex, [&] { collect_results(rank); });
    hand_out_runs();
    if (has_given_up()) local_runs_.drop_waiting_runs();
    if (!expects_results()) return;
    std::optional<EndedRun> ended = wait_for_local_run();
    if (ended) noting_failure(ended->grant.index, [&] { store(kFirstRankIndex, std::move(*ended)); });
  }

  // A single process may wait longer than a rank, because it has no messages to look for.
  [[nodiscard]] std::optional<EndedRun> wait_for_local_run() {
    if (ranks_ == nullptr) return local_runs_.next_ended(std::chrono::seconds{1});
    return next_ended_on_rank(local_runs_, last_stored_);
  }

  // Calls the step and catches its exception. Of several exceptions, that of the run with the lowest index is kept.
  void noting_failure(std::size_t index, const std::function<void()>& step) {
    try {
      step();
    } catch (...) {
      if (!failure_ || index < failed_index_) {
        failure_ = std::current_exception();
        failed_index_ = index;
      }
    }
  }

  [[nodiscard]] bool may_grow() const { return batch_.grow && ranks_ == nullptr; }
  [[nodiscard]] bool has_given_up() const { return failure_ || limits_.stop.stop_requested(); }

  // Whether a result is still to come. After a stop or a failure, only those of the local runs count.
  [[nodiscard]] bool expects_results() const {
    if (!local_runs_.is_idle()) return true;
    return stored_ < queue_.size() && !has_given_up();
  }

  // Stores the results that have arrived from this rank, without waiting for further ones.
  void collect_results(std::size_t rank) {
    while (queue_.is_busy(rank)) {
      const std::optional<std::string> message = ranks_->receive(rank);
      if (!message) return;
      EndedRun ended;
      Archive{*message}(ended);
      store(rank, std::move(ended));
    }
  }

  // Grants runs until no rank has room for the next one. The ranks take turns, so that a few runs spread over all of
  // them.
  void hand_out_runs() {
    if (has_given_up()) return;
    bool has_granted = true;
    while (has_granted) {
      has_granted = false;
      for (std::size_t rank = 0; rank < rank_count_; ++rank) {
        std::optional<RunGrant> grant = queue_.take(rank);
        if (!grant) continue;
        if (rank == kFirstRankIndex) {
          local_runs_.add(*grant);
        } else {
          ranks_->send(rank, packed(*grant));
        }
        has_granted = true;
      }
    }
  }

  // Stores the result of a run that `rank` has made, frees its resources, and lets the batch add further runs.
  void store(std::size_t rank, EndedRun ended) {
    if (ended.failure) std::rethrow_exception(ended.failure);
    store_ended_run(batch_, ended);
    last_stored_ = BatchClock::now();
    queue_.end(rank, ended.grant);
    ++stored_;
    if (ranks_ != nullptr) ended_.push_back(std::move(ended));
    if (!may_grow() || has_given_up()) return;
    const std::size_t new_count = batch_.grow();
    queue_.add(needs_of_runs(queue_.size(), new_count));
  }

  const RunBatch& batch_;
  const BatchLimits& limits_;
  StudyRanks* ranks_;  // may be null
  std::size_t rank_count_;
  RunQueue queue_;
  RunThreads local_runs_;
  BatchClock::time_point last_stored_ = BatchClock::now();
  std::vector<EndedRun> ended_;  // all results, which the other ranks get at the end
  std::size_t stored_ = 0;
  std::size_t failed_index_ = 0;
  std::exception_ptr failure_;
};

// Makes the runs that the first rank grants and sends back their results, until an empty message ends the grants.
void make_granted_runs(RunThreads& local_runs, StudyRanks& ranks) {
  auto last_sent = BatchClock::now();
  while (true) {
    if (const std::optional<std::string> message = ranks.receive(kFirstRankIndex)) {
      if (message->empty()) return;
      RunGrant grant;
      Archive{*message}(grant);
      local_runs.add(grant);
      continue;
    }
    std::optional<EndedRun> ended = next_ended_on_rank(local_runs, last_sent);
    if (!ended) continue;
    if (ended->failure) std::rethrow_exception(ended->failure);
    ranks.send(kFirstRankIndex, packed(*ended));
    last_sent = BatchClock::now();
  }
}

// The part of every other rank: it reports its resources, makes its runs, and then stores the results of all ranks.
void work_for_first_rank(const RunBatch& batch, const BatchLimits& limits, StudyRanks& ranks) {
  std::size_t run_count = batch.count;
  RankResources resources = local_resources(limits, &ranks);
  ranks.send(kFirstRankIndex, packed(run_count, resources));

  RunThreads local_runs = local_run_threads(batch, limits, &ranks);
  make_granted_runs(local_runs, ranks);

  std::vector<EndedRun> all_runs;
  copy_from_first_rank(all_runs);
  for (const EndedRun& ended : all_runs) store_ended_run(batch, ended);
}

}  // namespace

bool run_batch(const RunBatch& batch, const BatchLimits& limits) try {
  if (batch.count == 0) return true;
  if (has_shared_queue()) return join_shared_queue(batch);
  if (!ranks_of_study().is_connected()) return false;  // An earlier batch was interrupted.

  const engine::WaitingCaller waiting;  // It tells the engine that this thread may block while others make the runs.
  const BatchLimits allowed{engine::affordable_threads(limits.threads), limits.memory_bytes, limits.stop};
  if (ranks_of_study().is_first()) {
    FirstRank{batch, allowed, StudyRanks::current()}.run();
  } else {
    work_for_first_rank(batch, allowed, *StudyRanks::current());
  }
  return true;
} catch (const Interrupted&) {
  ranks_of_study().disconnect();  // The ranks are out of step, so they must exchange no further messages.
  return false;
}

unsigned batch_threads(unsigned threads) {
  const StudyRanks* const ranks = StudyRanks::current();
  if (threads == 0 && ranks != nullptr) return ranks->cores();
  return engine::worker_count(threads);
}

std::size_t batch_width(unsigned threads) {
  std::size_t width = batch_threads(threads) * ranks_of_study().count();
  copy_from_first_rank(width);  // The ranks may differ in their cores, but must agree on the width.
  return width;
}

}  // namespace stakemine::study
