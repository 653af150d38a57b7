// SPDX-License-Identifier: Apache-2.0
#include "protocol/virtual_carrier.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/interruption.hpp"
#include "stakemine/protocol/messages.hpp"
#include "stakemine/protocol/network_transport.hpp"

#include "core/tie_rank.hpp"
#include "protocol/queued_transport.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <queue>
#include <tuple>

namespace stakemine::protocol {
namespace {

class VirtualPost final : public Post {
 public:
  VirtualPost(Conversation& conversation, engine::Transport& transport, VirtualTime now)
      : conversation_(conversation), transport_(transport), now_(now) {}

  void send(const Errand& errand) override {
    if (errand.target >= latest_.size()) latest_.resize(errand.target + std::size_t{1});
    STAKEMINE_ASSERT(!latest_[errand.target].is_open, "a node has one errand at a time");
    const VirtualTime due = errand.timeout ? later(now_, *errand.timeout) : kNever;
    latest_[errand.target] = {errand, due, true};
    if (due != kNever) timers_.emplace(due, errand.id, errand.target);
    departing_.push_back({.time = now_,
                          .sequence = errand.id,
                          .bytes = errand.bytes,
                          .source = kCoordinator,
                          .target = errand.target,
                          .kind = errand.is_probe() ? kProbeKind : static_cast<std::uint32_t>(MessageKind::new_request),
                          .body = engine::Body::of(engine::ScatterItem{errand.tag, errand.id})});
    count(departing_.back());
  }

  void remind(engine::ActorId target, VirtualTime due) override {
    if (due != kNever) timers_.emplace(due, kReminder, target);
  }

  // Returns when the conversation is complete; kNever if that is beyond the end of virtual time.
  VirtualTime run() {
    conversation_.begin(*this, now_);
    while (!conversation_.is_complete()) {
      interruption_point();
      hand_over();
      const VirtualTime next = std::min(transport_.next_event(), next_timeout());
      if (next == kNever) return kNever;
      const VirtualTime until = later(next, transport_.lookahead());
      advance(until);
      for (const engine::Message& message : arriving_) fetch(std::max(message.source, message.target));
      order_simultaneous_responses();
      for (const engine::Message& message : arriving_) {
        expire(message.time);
        deliver(message);
      }
      expire(until - Duration{1});
    }
    return now_;
  }

  // Lets the other transfers end, so that the transport can tell how far they had come.
  void finish(MetricRow& metrics, engine::Context& context) {
    hand_over();
    advance(kNever);
    const engine::CutTransfers cut = transport_.end_request(now_);
    metrics.add(kMessages, messages_);
    metrics.add(kLateMessages, late_messages_ + arriving_.size());
    metrics.add(kBytes, std::max(0.0, bytes_ - cut.unsent_bytes) + cut.received_bytes.value());
    context.note(hash_);
  }

 private:
  struct Latest {
    Errand errand{};
    VirtualTime due = kNever;
    bool is_open = false;
  };
  using Timer = std::tuple<VirtualTime, std::uint64_t, engine::ActorId>;  // with the errand's id and target
  static constexpr std::uint64_t kReminder = ~std::uint64_t{0};           // in the place of an id

  [[nodiscard]] bool is_open(engine::ActorId target, std::uint64_t id) const {
    return latest_[target].is_open && latest_[target].errand.id == id;
  }

  void count(const engine::Message& message) {
    ++messages_;
    if (message.source == kCoordinator) bytes_ += static_cast<double>(message.bytes);
    const auto time_ns = static_cast<std::uint64_t>(message.time.time_since_epoch().count());
    for (const std::uint64_t part : {time_ns, message.bytes, std::uint64_t{message.source} + message.target})
      hash_ = tie_rank(hash_, part);
  }

  void hand_over() {
    if (departing_.empty()) return;
    std::sort(departing_.begin(), departing_.end(), engine::CommitOrder{});
    transport_.send(departing_);
    departing_.clear();
  }

  void advance(VirtualTime until) {
    arriving_.clear();
    transport_.advance(until, arriving_);
  }

  // With many nodes, these cache misses overlap.
  [[gnu::always_inline]] void fetch(engine::ActorId node) const {
    __builtin_prefetch(&latest_[node]);
    __builtin_prefetch(&latest_[node].is_open);
    conversation_.prefetch(node);
  }

  void order_simultaneous_responses() {
    const auto is_first = [this](const engine::Message& a, const engine::Message& b) {
      if (a.time != b.time) return a.time < b.time;
      return std::tie(latest_[a.source].errand.rank, a.sequence) < std::tie(latest_[b.source].errand.rank, b.sequence);
    };
    if (!std::is_sorted(arriving_.begin(), arriving_.end(), is_first))
      std::sort(arriving_.begin(), arriving_.end(), is_first);
  }

  VirtualTime next_timeout() {
    for (; !timers_.empty(); timers_.pop())
      if (const auto& [due, id, target] = timers_.top(); id == kReminder || is_open(target, id)) return due;
    return kNever;
  }

  Errand close(engine::ActorId target, VirtualTime time) {
    now_ = time;
    latest_[target].is_open = false;
    return latest_[target].errand;
  }

  void expire(VirtualTime time) {
    while (next_timeout() <= time && !conversation_.is_complete()) {
      const auto [due, id, target] = timers_.top();
      timers_.pop();
      now_ = due;
      id == kReminder ? conversation_.on_reminder(target, *this, due)
                      : conversation_.on_overdue(close(target, due), *this, due);
    }
  }

  void deliver(const engine::Message& message) {
    const bool is_response = message.target == kCoordinator, is_over = conversation_.is_complete();
    const Latest& own = latest_[is_response ? message.source : message.target];
    if (is_response && !is_over) count(message);
    if (is_over || !is_open(own.errand.target, message.sequence)) {
      ++late_messages_;
    } else if (is_response) {
      conversation_.on_response(close(message.source, message.time), *this, message.time);
    } else if (const auto busy = conversation_.serve(own.errand, message.time);
               busy && later(message.time, *busy) < own.due) {
      departing_.push_back({.time = message.time + *busy,
                            .sequence = message.sequence,
                            .bytes = own.errand.response_bytes,
                            .source = message.target,
                            .target = kCoordinator,
                            .kind = static_cast<std::uint32_t>(MessageKind::response),
                            .body = message.body});
    }
  }

  Conversation& conversation_;
  engine::Transport& transport_;
  VirtualTime now_;             // of the coordinator's latest event
  std::vector<Latest> latest_;  // by actor
  std::priority_queue<Timer, std::vector<Timer>, std::greater<>> timers_;
  std::vector<engine::Message> departing_, arriving_;
  std::uint64_t messages_ = 0, late_messages_ = 0, hash_ = 1;
  double bytes_ = 0;
};

}  // namespace

Duration VirtualCarrier::carry(Conversation& conversation, MetricRow& metrics, engine::Context& context) const {
  STAKEMINE_ASSERT(links->next_event() == kNever, "a conversation begins on idle links");
  // The engine's transports must not count messages that the engine has not sent, so these are new ones.
  NetworkTransport plain{*links};
  std::optional<FaultyTransport> faulty;
  std::optional<QueuedTransport> queued;
  engine::Transport* transport = &plain;
  if (messages != nullptr) transport = &faulty.emplace(*transport, *messages, *tallies);
  if (nodes != nullptr) faulty->fail_with(*nodes);
  if (message_time > Duration{0}) transport = &queued.emplace(*transport, message_time, queue_times);

  links->rewind();
  transport->begin_request(0);
  VirtualPost post{conversation, *transport, context.now()};
  const VirtualTime end = post.run();
  post.finish(metrics, context);
  links->rewind();
  return end - context.now();
}

}  // namespace stakemine::protocol
