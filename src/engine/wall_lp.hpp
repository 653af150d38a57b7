// SPDX-License-Identifier: Apache-2.0
/// A logical process of the wall-clock runtime, and the data that all LPs of a run share.
#pragma once

#include "stakemine/engine/runtime.hpp"

#include "engine/backlog.hpp"
#include "engine/claim.hpp"
#include "engine/flow_control.hpp"
#include "engine/logical_process.hpp"
#include "engine/outbox.hpp"
#include "engine/published_totals.hpp"
#include "engine/run_activity.hpp"
#include "engine/wall_timers.hpp"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_map>
#include <vector>

namespace stakemine::engine {

class WallLp;

/// The data of one thread that runs LPs.
struct alignas(64) WallThread {
  WallThread(std::size_t lp_count, ChunkDepot& depot) : outbox(lp_count, depot) {}

  Outbox outbox;
  std::vector<std::uint32_t> claimed;  ///< LPs that this thread has claimed and must schedule
  std::int64_t uncounted_claims = 0;   ///< claims taken minus claims released that are not yet counted in `activity`
  VirtualTime now{};       ///< time when it last read the clock; reading it costs as much as several messages
  std::uint32_t runs = 0;  ///< number of LPs that it has run
};

/// How the policy `block` uses the capacity. Messages in the threads' open chunks, and those that are delivered
/// directly, are in no mailbox's count. A large mailbox keeps room for them, and a small one does without them.
struct MailRoom {
  std::uint64_t full_from = UINT64_MAX;  ///< the load from which a mailbox is full
  std::uint64_t direct = 0;              ///< the most messages that may wait for an LP outside its mailbox
  bool is_small = false;                 ///< messages are handed over after each handler

  [[nodiscard]] static MailRoom of(const MailboxOptions& options, unsigned threads);
};

/// Data shared by all LPs, which it outlives.
struct WallRun {
  std::uint64_t seed = 0;
  std::chrono::steady_clock::time_point start;
  const LpTable* table = nullptr;
  std::vector<std::unique_ptr<WallLp>> lps;
  RunActivity<> activity;
  WallTimers* timers = nullptr;
  MailboxOptions mailbox;
  MailRoom room;
  const Delay* delay = nullptr;
  double delay_scale = 1;
  std::atomic<bool> is_punctual{false};  ///< as in RuntimeOptions
};

/// When an LP should run after mail was handed over to it.
enum class Urgency {
  now,    ///< at once; other threads may run it
  after,  ///< after the current LP is done; the same thread may then run it, if that is faster
};

/// Schedules LPs. Any thread.
class WallDelivery {
 public:
  virtual ~WallDelivery() = default;
  /// Pushes a chunk, for which room is reserved, into an LP's mailbox, and makes sure that the LP runs.
  virtual void push(std::size_t lp, Chunk* chunk, WallThread& thread, Urgency urgency) = 0;
  /// Delivers a chunk without the mailbox and without reserved room. Possible for an LP that has no mail and that no
  /// thread runs, or that belongs to the calling thread. Policy `block` only. False: not possible, and nothing was
  /// done.
  [[nodiscard]] virtual bool deliver_directly(std::size_t lp, Chunk* chunk, WallThread& thread, Urgency urgency) = 0;
  /// Like push(), for a chunk of the LP `sender` that fills the mailbox.
  virtual void push_and_mark(std::size_t sender, std::size_t lp, Chunk* chunk, WallThread& thread) = 0;
};

class WallLp final : public LogicalProcess {
 public:
  WallLp(std::size_t index, const LpSlice& slice, WallRun& run, WallDelivery& delivery)
      : LogicalProcess(slice, run.seed, run.mailbox),
        index_(index),
        start_due_(slice.starts_group),
        run_(run),
        delivery_(delivery) {}
  ~WallLp() override;

  /// Handles waiting messages, up to a limit, and then hands over the messages that were sent meanwhile. One thread at
  /// a time.
  void work(WallThread& thread, Turn turn);
  /// For FlowControl::admit(). If the LP is marked, its mail is sorted by actor.
  [[nodiscard]] Relief examine(bool is_marked, WallThread& thread);

  [[nodiscard]] Claim<>& claim() noexcept { return claim_; }
  // To be called by the thread that holds the claim, or by the coordinator's thread for LPs placed there:
  /// After work(): whether messages were taken or delivered directly that have not been handled.
  [[nodiscard]] bool unfinished() const noexcept {
    return inbox_ != nullptr || direct_inbox_ != nullptr || backlog_ != nullptr;
  }
  /// Limits mail that does not go through the mailbox.
  [[nodiscard]] bool has_direct_capacity(std::uint64_t weight) const noexcept {
    return direct_weight_ + weight <= run_.room.direct;
  }
  /// Adds a chunk that is handled before the mailbox.
  void deliver_directly(Chunk* chunk) noexcept;
  /// Counters of the mailbox and of direct delivery. Exact only while no thread uses the LP.
  [[nodiscard]] MailboxCounters counters() const noexcept {
    MailboxCounters counters = mailbox().counters();
    counters.pushed += direct_weight_;
    return counters;
  }
  /// The messages of its actors that the Delay has lost.
  [[nodiscard]] std::uint64_t lost() const noexcept { return lost_; }

  /// Any thread.
  [[nodiscard]] bool has_mail() noexcept { return !mailbox().empty(); }
  /// Frees the chunks that no one will handle.
  void discard_mail(ChunkCache& cache);
  [[nodiscard]] Totals published() const noexcept { return published_.read(); }
  /// For LPs on the coordinator's thread: the LP is claimed and should run.
  std::atomic<bool> ready{false};

  [[nodiscard]] VirtualTime now() const override;
  Sent send(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes, Duration after) override;
  TimerId set_timer(Duration after, std::uint32_t kind, const Body& body) override;
  bool cancel(TimerId timer) override;
  void note(std::uint64_t value) override;
  void stop() override { run_.activity.end(Ending::stopped); }
  [[nodiscard]] Totals totals() const override;

 private:
  /// The kind of a slice entry.
  static constexpr std::uint32_t kRequestSlice = 0, kResponseSlice = 1;
  /// The body of an entry that stands for the messages of a scatter request to one LP, or for that LP's responses.
  struct Slice {
    OpenRequest* open;
    std::uint32_t first, last;  ///< for responses: 0 and their number
    std::uint64_t bytes;        ///< total size of the responses
  };

  void receive_all(Turn turn);
  [[nodiscard]] Chunk* next_inbox();
  [[nodiscard]] bool receive_chunk();
  void release_capacity(const Chunk& chunk, std::uint64_t count);
  void receive_responses(const Slice& slice);
  void receive_requests(const Slice& slice, Chunk& chunk);
  /// Between two handlers: whether the turn must end, because the LP has filled a mailbox.
  [[nodiscard]] bool is_paused() { return (has_filled_ || flushes_) && must_end_turn(); }
  [[nodiscard]] bool must_end_turn();
  void sort_mail();
  void sort_chunk(Chunk& chunk);
  /// Returns whether the turn may go on with the mail that is not in the backlog.
  [[nodiscard]] bool receive_backlog(Turn turn, std::uint64_t until);
  void flush(Urgency urgency);
  /// \param spread messages of the chunk that are known to be the only ones for their actors.
  void hand_over(std::size_t lp, Chunk* chunk, Urgency urgency, std::uint64_t spread = 0);
  static void write_slice(Chunk& chunk, std::uint32_t kind, ActorId target, const Slice& slice);
  void put(std::size_t lp, std::uint32_t kind, ActorId target, const Slice& slice);
  [[gnu::noinline]] Chunk* open_chunk_for(ActorId target);
  [[gnu::noinline]] void hand_over_open(ActorId target);
  // Separate functions, so that the compiler keeps send() short.
  [[gnu::noinline]] bool respond_in_place(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes);
  [[gnu::noinline]] void send_delayed(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes);
  void delay_or_lose(const Message& message);
  void dispatch(OpenRequest& open) override;
  TimerId set_deadline(Duration after, std::uint32_t kind, const Body& body) override;
  TimerId push_timer(Duration after, Origin origin, std::uint32_t kind, const Body& body);

  std::size_t index_;
  bool start_due_;
  bool flushes_ = false;       ///< messages are handed over after each handler
  bool has_filled_ = false;    ///< a mailbox, in this turn
  bool is_relieving_ = false;  ///< the backlog must shrink to one message for each actor
  WallRun& run_;
  WallDelivery& delivery_;
  Claim<> claim_;
  PublishedTotals<> published_;
  WallThread* thread_ = nullptr;
  VirtualTime work_began_{};
  Chunk* inbox_ = nullptr;  ///< chunks taken from the mailbox and not yet handled
  Chunk *direct_inbox_ = nullptr, *last_direct_ = nullptr;
  std::uint64_t direct_weight_ = 0;
  std::unique_ptr<Backlog> backlog_;  ///< handled before all other mail; null if it is empty
  Message event_;                     ///< the last message read from inbox_
  // While a slice is handled:
  OpenRequest* open_ = nullptr;
  std::uint64_t item_ = 0;  ///< index of the current message
  bool item_has_response_ = false;
  std::uint64_t response_bytes_ = 0;
  /// With a delay: arrival of the last message, by source and target.
  std::unordered_map<std::uint64_t, VirtualTime> last_arrival_;
  std::uint64_t lost_ = 0;
};

}  // namespace stakemine::engine
