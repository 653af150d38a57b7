// SPDX-License-Identifier: Apache-2.0
/// A logical process in virtual time.
#pragma once

#include "engine/event_queue.hpp"
#include "engine/exchange.hpp"
#include "engine/logical_process.hpp"
#include "engine/outbox.hpp"

#include <atomic>
#include <exception>
#include <memory>
#include <optional>
#include <vector>

namespace stakemine::engine {

struct ScatterRound;
class VirtualLp;

/// Operations of the whole run that an LP may call.
class RunServices {
 public:
  virtual ~RunServices() = default;
  /// \param caller the LP that is running.
  [[nodiscard]] virtual std::optional<RunState> at_rest(const VirtualLp& caller) const = 0;
  virtual void after_window(const std::function<void(const RunState&)>& save) = 0;
  /// Implements Context::run_blocks.
  virtual void run_blocks(const VirtualLp& caller, std::size_t count, const BlockWork& work) = 0;
  /// Implements Context::run_beside.
  virtual void run_beside(const VirtualLp& caller, const std::function<void()>& own,
                          const std::function<void()>& other) = 0;
};

/// Data shared by the LPs of a run. Written only between windows, except for `lost`.
struct VirtualRun {
  std::uint64_t seed = 0;
  const LpTable* table = nullptr;
  const Delay* delay = nullptr;  ///< null: messages go to the exchange's transport
  Exchange* exchange = nullptr;
  std::size_t transport_lane = 0;
  Totals totals;              ///< of all completed windows
  bool keeps_events = false;  ///< whether there is an observer
  const RunState* begin = nullptr;
  RunServices* services = nullptr;
  mutable std::atomic<std::uint64_t> lost{0};  ///< messages that the delay has lost

  /// Counts a message that never arrives as lost, unless it departs too late to arrive within virtual time.
  void count_lost(VirtualTime departure) const;
  /// Sends a message whose `time` is its departure.
  void depart(Message message, Outbox& outbox) const;
  /// Sends all messages of a scatter request one by one.
  void depart(OpenRequest& open, Outbox& outbox) const;
};

class VirtualLp final : public LogicalProcess {
 public:
  VirtualLp(const LpSlice& slice, const VirtualRun& run);

  /// Handles all events before `until`, from the mailbox and from timers, in commit order. One thread at a time;
  /// `outbox` belongs to that thread. Sent messages stay in the outbox unless a chunk is full.
  void run_window(VirtualTime until, Outbox& outbox);
  /// Runs this LP's part of a batched scatter request (scatter_round.hpp): handles its messages and other events in
  /// commit order until all responses are sent. Responses go to the outbox, as in run_window.
  void run_request(ScatterRound& round, Outbox& outbox);
  /// Does the same for one message of the request.
  void run_message(ScatterRound& round, std::uint64_t index, Outbox& outbox);
  /// Commits the responses of this LP's actors, except the one that ends the request.
  void commit_responses(const ScatterRound& round);

  // To be called between windows:
  /// Time of the earliest event in its queue.
  [[nodiscard]] VirtualTime head() const noexcept { return queue_.head(); }
  /// Counters since the last call.
  [[nodiscard]] Totals take_totals() noexcept;
  /// Time at which an actor first requested the end of the run; kNever: none did.
  [[nodiscard]] VirtualTime stop_requested() const noexcept { return stop_requested_; }
  /// The exception that an actor threw, and the event that caused it. The LP has done nothing since.
  [[nodiscard]] std::exception_ptr failure() const noexcept { return failure_; }
  [[nodiscard]] const Message& failed_at() const noexcept { return event_; }
  /// Time of the latest event so far.
  [[nodiscard]] VirtualTime last_time() const noexcept { return last_time_; }
  /// Appends the events since the last call.
  void take_events(std::vector<Message>& events);
  /// A request of the last window whose messages have not been sent yet; null if there is none. The caller must send
  /// them.
  [[nodiscard]] OpenRequest* take_unsent_request() noexcept { return std::exchange(unsent_request_, nullptr); }
  /// Adds an event that does not come through the mailbox.
  void enqueue(const Message& event) { queue_.push(event); }
  /// Gives a request of this LP a deadline, or an earlier one.
  void end_request_at(OpenRequest& open, VirtualTime time);

  // Context:
  [[nodiscard]] VirtualTime now() const override { return event_.time; }
  Sent send(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes, Duration after) override;
  TimerId set_timer(Duration after, std::uint32_t kind, const Body& body) override;
  bool cancel(TimerId timer) override { return queue_.cancel(self(), timer); }
  void note(std::uint64_t value) override;
  void stop() override;
  [[nodiscard]] Totals totals() const override { return run_.totals; }
  [[nodiscard]] std::optional<RunState> at_rest() const override { return run_.services->at_rest(*this); }
  void after_window(const std::function<void(const RunState&)>& save) override;
  void end_window() override { until_ = now(); }
  void run_blocks(std::size_t count, const BlockWork& work) override { run_.services->run_blocks(*this, count, work); }
  void run_beside(const std::function<void()>& own, const std::function<void()>& other) override {
    run_.services->run_beside(*this, own, other);
  }
  /// Counters of the current window, and whether events or requests of its own actors are pending.
  [[nodiscard]] const Totals& tally() const noexcept { return tally_; }
  [[nodiscard]] bool waits() const noexcept { return !queue_.empty() || !requests_.empty(); }
  [[nodiscard]] bool has_open_request() const noexcept { return !requests_.empty(); }
  [[nodiscard]] const EventQueue& queue() const noexcept { return queue_; }

 private:
  void dispatch(OpenRequest& open) override;
  TimerId set_deadline(Duration after, std::uint32_t kind, const Body& body) override;
  TimerId push_timer(Duration after, Origin origin, std::uint32_t kind, const Body& body);

  void absorb_mail();
  void run_events_of_window();
  void run_next();
  void run_messages(ScatterRound& round, OpenRequest::Range indices);
  void receive_one_by_one(std::uint64_t first, std::uint64_t last);
  [[nodiscard]] bool receive_at_once(std::uint64_t first, std::uint64_t last);
  void respond(std::uint32_t kind, const Body& body, std::uint64_t bytes, Duration after);
  void commit(const Message& event);
  void fail();

  const VirtualRun& run_;
  EventQueue queue_;
  Message event_;  ///< the event being delivered
  VirtualTime last_time_{};
  VirtualTime until_{};  ///< end of the window
  Outbox* outbox_ = nullptr;
  std::vector<Message> events_;
  std::exception_ptr failure_;
  VirtualTime stop_requested_ = kNever;
  OpenRequest* unsent_request_ = nullptr;
  // While a batched request runs:
  ScatterRound* round_ = nullptr;
  std::uint64_t missing_responses_ = 0;  ///< responses that its actors still have to send
};

}  // namespace stakemine::engine
