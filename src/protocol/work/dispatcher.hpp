// SPDX-License-Identifier: Apache-2.0
/// Hands out all chunks of a round (/protocol/dispatch): first work, retries, backups, replicas and the copies of
/// verification. A WorkQueue says which chunk comes next. This class knows who is present, who is trusted, and whether
/// the leader lives.
///
/// A *worker* fetches chunks. It is a miner, or with `per_core` one of its cores.
#pragma once

#include "stakemine/protocol/round_stage.hpp"
#include "stakemine/protocol/run_outcome.hpp"

#include "protocol/run_parts.hpp"
#include "protocol/transport/post.hpp"
#include "protocol/work/chunk_book.hpp"
#include "protocol/work/work_queue.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// It lasts for one round.
class Dispatcher final : private Conversation {
 public:
  /// \param miners those that may get work, in a drawn order that decides all ties. The other parameters must outlive
  /// this.
  Dispatcher(RunParts& parts, RoundState& round, DispatchTotals& totals, std::vector<MinerIndex> miners);

  /// [places]
  [[nodiscard]] std::span<const MinerIndex> miners() const { return miners_; }
  /// Whether the miner is present, is not silent, and has a worker that is not overdue.
  [[nodiscard]] bool is_available(std::uint32_t place, VirtualTime now) const;
  /// Whether a miner outside these distinct places may take a retry, now or after its present work.
  [[nodiscard]] bool others_can_work(std::span<const std::uint32_t> places) const;

  /// Returns the request that hands out the queue's chunks. They are appended to the round's plan. \param queue must
  /// live until it has ended. \param most_chunks as in ChunkBook::begin(). \param sizes decides the sizes of the
  /// chunks; null: the config's `chunk` does.
  [[nodiscard]] Request hand_out(WorkQueue& queue, std::uint64_t most_chunks, VirtualTime now,
                                 Scheduler* sizes = nullptr);
  /// Call it when that request has ended. Only the chunks that count stay in the plan.
  void collect(engine::Context& context) { book_.collect(context); }

 private:
  static constexpr std::uint32_t kNoWorker = ~std::uint32_t{0};
  struct Worker {
    MinerIndex miner = 0;
    std::uint32_t place = 0;
    std::uint32_t next_of_miner = kNoWorker;
    std::uint32_t listings = 0;                         // Only its latest entry in a list is valid.
    std::uint8_t open = 0;                              // chunks
    std::uint8_t listed = 0;                            // 1 + its open chunks if it waits in a list; else 0
    std::uint8_t missed_chunks = 0, missed_probes = 0;  // in a row
    bool is_trusted = true;
    bool is_overdue = false;  // and has not been heard of since
    bool is_away = false;     // it has left, and a reminder of its return is set
    bool is_probed = false;
    bool is_passed_over = false;  // a policy has given it no shards
    bool is_counted = false;      // as present, by the scheduler

    [[nodiscard]] bool is_usable() const { return !is_overdue && !is_away && !is_passed_over; }
  };
  struct Machine {
    VirtualTime last_heard{};
    std::uint32_t usable = 0;  // workers
    bool is_silent = false;    // None of its workers has been heard of since an overdue chunk was sent.
  };
  struct Timing {
    Absence absence{};          // the next one; a reminder is set for its `known`
    VirtualTime due = kNever;   // with prefetching: of its oldest chunk
    VirtualTime back = kNever;  // while it is away
  };
  struct Listing {
    std::uint32_t worker = 0, number = 0;
  };
  enum class Event : std::uint8_t { returns, absence_known, overdue, leader_given_up };

  void begin(Post& post, VirtualTime now) override;
  void on_response(const Errand& errand, Post& post, VirtualTime now) override;
  void on_overdue(const Errand& errand, Post& post, VirtualTime now) override;
  void on_reminder(std::uint64_t key, Post& post, VirtualTime now) override;
  [[nodiscard]] bool is_complete() const override { return is_complete_; }
  void end(Post& post, VirtualTime now) override;
  [[nodiscard]] std::optional<Duration> serve(const Errand& errand, VirtualTime arrival) override;
  [[nodiscard]] std::uint64_t response_bytes(const Errand& errand) const override;
  [[nodiscard]] std::optional<network::TcpConnections> connection(const Errand& errand) const override;
  [[nodiscard]] bool keeps_order() const override { return depth_ > 1; }
  [[nodiscard]] bool needs_message_ends() const override { return false; }
  [[nodiscard]] std::size_t slots() const override { return offers_.size(); }
  void prefetch(std::uint32_t slot) const override;
  void prefetch_rest(std::uint32_t slot, MessageKind kind) const override;
  [[nodiscard]] Computation computation(const Errand& errand) override;
  void take_values(const Errand& errand, std::vector<double>& values) override;

  // Who gets work (dispatcher.cpp):
  [[nodiscard]] WorkQueue::Taker taker(const Worker& worker) const;
  /// Whether shards wait that are the worker's own by stake.
  [[nodiscard]] bool has_own_shards(const Worker& worker) const;
  /// Returns false if there is no work for the worker yet.
  bool offer_work(std::uint32_t index);
  void send_chunk(std::uint32_t index, std::uint64_t most);
  void make_free(std::uint32_t index);
  void list(std::uint32_t index);
  void employ_idle_workers();
  [[nodiscard]] bool employ_from(std::deque<Listing>& waiting, std::uint32_t open);
  void call(std::uint32_t place);
  template <class Change>
  void change_state(Worker& worker, const Change& change) {
    const bool was_usable = worker.is_usable();
    change(worker);
    if (worker.is_usable() != was_usable) count_change(worker);
    worker.listed = 0;
    if (sizes_ != nullptr) count_presence(worker);
  }
  /// Counts a worker that has become usable or unusable.
  void count_change(const Worker& worker);
  /// Begins an event. Returns false if the leader has failed, and so does not notice it.
  [[nodiscard]] bool enter(Post& post, VirtualTime now);
  void check_end();

  // These functions choose the size of a chunk. They are defined in dispatcher_sizes.cpp.
  [[nodiscard]] std::uint64_t cores_of(const Worker& worker) const;
  [[nodiscard]] std::uint64_t largest_chunk() const;
  /// Returns 0 if the worker shall stay idle.
  [[nodiscard]] std::uint64_t size_of_chunk(Worker& worker);
  /// The worker has missed the deadline with so many shards. Returns whether its further chunks will be smaller.
  [[nodiscard]] bool shrink_chunks(const Worker& worker, std::uint64_t missed);
  void count_presence(Worker& worker);
  void pass_over(std::uint32_t index);
  /// Offers work to the workers that were passed over, if the others cannot do it as planned.
  void ask_again();
  /// Ends the run if shards are left only because the policy gave them to nobody.
  void refuse_unsent_shards() const;

  // What becomes of work that does not arrive (dispatcher_faults.cpp):
  void remind(Event event, std::uint32_t index, VirtualTime due);
  /// The slot of its oldest open chunk; its first slot if none is open.
  [[nodiscard]] std::uint32_t oldest_slot(std::uint32_t index) const;
  void restart_deadline(std::uint32_t index);
  /// Ends the worker's chunks that were sent before this time. Only the oldest uses a retry.
  void lose_chunks(std::uint32_t index, VirtualTime sent_before);
  void miss_deadline(std::uint32_t index);
  /// Sets a reminder for the time at which the coordinator will learn of the worker's next absence.
  void watch(std::uint32_t index, VirtualTime from);
  void learn_of_absence(std::uint32_t index);
  void await_return(std::uint32_t index);
  [[nodiscard]] bool expects_a_return() const;
  /// Asks an overdue worker whether it is there.
  void send_probe(std::uint32_t index);
  void end_probe(Worker& worker);
  /// Returns how many chunks or probes in a row a worker may miss.
  [[nodiscard]] std::uint32_t patience() const { return parts_.setup.protocol.reassign + 2; }

  RunParts& parts_;
  RoundState& round_;
  DispatchTotals& totals_;
  DispatchConfig rules_;
  std::optional<Duration> deadline_;
  std::uint32_t depth_;  // slots of each worker
  std::vector<MinerIndex> miners_;
  std::vector<Worker> workers_;  // the first ones of all miners by their places, then the second ones, and so on
  std::vector<Timing> timings_;  // [workers]; empty if no miner can fail and none prefetches
  std::vector<WorkQueue::Offer> offers_;  // [slots]
  ChunkBook book_;
  std::vector<Machine> machines_;         // [places]; empty without `per_core`
  std::size_t usable_ = 0, trusted_ = 0;  // the usable workers, and the trusted ones among them
  std::uint64_t largest_chunk_ = 0;
  std::vector<std::uint64_t> shrunk_chunks_;  // [places] replaces that; empty until a deadline is missed

  // These members describe the current request.
  WorkQueue* queue_ = nullptr;
  Scheduler* sizes_ = nullptr;
  std::vector<std::uint32_t> passed_over_;  // has these workers, and some that have got work since
  Post* post_ = nullptr;
  VirtualTime now_{};
  // [open chunks] the workers without work of their own, the one that has waited longest first.
  std::vector<std::deque<Listing>> idle_, distrusted_;
  std::uint64_t awaited_ = 0;  // errands for which the round waits
  Duration waited_for_leaver_{};
  bool is_complete_ = false;
};

}  // namespace stakemine::protocol
