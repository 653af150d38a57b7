// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_network.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/now_ns.hpp"
#include "stakemine/protocol/link_delay.hpp"

#include "protocol/live/real_time.hpp"
#include "protocol/transport/queue_times.hpp"

namespace stakemine::protocol {
namespace {

void count_wait_for_thread(const LiveErrand& errand, bool has_begun, const RealTime& time) {
  constexpr std::int64_t kLeastWait_ns = 1'000'000, kShareDivisor = 5;
  if (time.waits_for_threads == nullptr || !errand.compute || errand.copies == 0) return;
  const std::int64_t spent_ns = now_ns() - errand.posted_ns;
  const std::int64_t waited_ns = has_begun ? errand.started_ns - errand.posted_ns : spent_ns;
  if (waited_ns >= kLeastWait_ns && waited_ns >= spent_ns / kShareDivisor) ++*time.waits_for_threads;
}

}  // namespace

LiveNetwork::LiveNetwork(RunParts& parts, TimerQueue& timers, std::function<void(LiveErrand&)> post)
    : parts_(parts),
      timers_(timers),
      recording_(parts.setup.recording),
      post_(std::move(post)),
      queue_(parts.setup.real_time->spends_time() ? parts.setup.protocol.message_time() : Duration{0}),
      on_stop_(parts.setup.real_time->stop, [this] { abandon(); }) {}

Duration LiveNetwork::link_time(const LiveErrand& errand, network::Direction direction) const {
  if (!parts_.setup.real_time->spends_time()) return {};
  const auto bytes = direction == network::Direction::to_node
                         ? Population::LinkBytes{.to_node = static_cast<double>(errand.bytes)}
                         : Population::LinkBytes{.from_node = static_cast<double>(errand.response_bytes)};
  return duration_from_seconds(
      parts_.population.latency_s[errand.node] +
      own_link_s(parts_.population, errand.tcp.value_or(parts_.setup.tcp), errand.node, bytes));
}

LiveNetwork::Passage LiveNetwork::carry(const LiveErrand& errand, network::Direction direction, VirtualTime departure) {
  const bool is_request = direction == network::Direction::to_node;
  if (!(is_request ? requests_travel(errand.travelling) : responses_travel(errand.travelling))) return {departure};
  const RealTime& time = *parts_.setup.real_time;
  const Duration takes = link_time(errand, direction);
  network::MessageFaults* const faults = parts_.setup.messages;
  if (faults == nullptr) return {later(departure, takes)};
  network::MessageFate fate = faults->fate(errand.node, direction, errand.tag, departure);
  if (!time.spends_time()) fate.jitter = {};
  const VirtualTime arrival = faults->arrival_on(faults->hop_of(errand.node), fate, departure, takes);
  if (!fate.plain()) (*time.tallies)[errand.tag].count(fate);
  return {arrival, static_cast<std::uint8_t>(fate.duplicated ? 2 : 1)};
}

void LiveNetwork::send_all(std::span<const Handle> errands, const network::SendingOrder& order) {
  std::vector<VirtualTime> departures(errands.size(), timers_.now());
  if (has_queue() && requests_travel(errands.front()->travelling)) queue_.send_all(timers_.now(), order, departures);
  // Threads serve the requests in the order in which they leave. So that the same nodes do not always wait, the first
  // one moves on by the golden ratio each time.
  constexpr std::uint64_t kGoldenStep = 0x9E3779B9;  // of 2^32
  if (errands.size() > 1) first_share_ = (first_share_ + kGoldenStep) & 0xFFFFFFFF;
  const std::size_t first = first_share_ * errands.size() >> 32;
  for (std::size_t step = 0; step < errands.size(); ++step) {
    const std::size_t i = (first + step) % errands.size();
    depart(errands[i], departures[i]);
  }
}

void LiveNetwork::depart(const Handle& errand, VirtualTime departure) {
  errand->id = ++errands_;
  errand->sent = timers_.now();
  errand->departed = departure;
  if (parts_.setup.messages != nullptr) errand->leader = parts_.setup.messages->leader();
  if (QueueTimes* const times = parts_.setup.real_time->queue_times; times != nullptr && has_queue())
    times->note_request(errand->node, errand->tag, departure - errand->sent);
  const Passage passage = carry(*errand, network::Direction::to_node, departure);
  errand->is_under_way = passage.arrival != kNever;
  if (passage.arrival == errand->sent) {
    at_once_.emplace_back(errand, passage);
  } else {
    timers_.at(passage.arrival, [this, errand, passage](VirtualTime) { deliver(errand, passage); });
  }
}

void LiveNetwork::deliver_at_once() {
  for (; !at_once_.empty(); at_once_.pop_front()) deliver(at_once_.front().first, at_once_.front().second);
}

void LiveNetwork::deliver(const Handle& errand, const Passage& passage) {
  errand->began = passage.arrival;
  if (!errand->is_served_by_node && !errand->is_cancelled) errand->busy = errand->serve(passage.arrival);
  errand->copies = passage.copies;
  errand->posted_ns = now_ns();
  {
    const std::lock_guard lock{mutex_};
    posted_.emplace(errand->id, errand);
  }
  for (std::uint8_t copy = 0; copy < passage.copies && !replays(); ++copy) post_(*errand);
}

bool LiveNetwork::take_reply(std::uint64_t id, VirtualTime finished) {
  const auto found = posted_.find(id);
  if (found == posted_.end()) return false;
  const Handle errand = found->second;
  const bool is_first = !errand->is_collected;
  collect(*errand);
  if (is_first && !errand->is_cancelled) respond(errand, finished);
  if (++errand->replies > 1) ++provoked_.duplicates;
  if (errand->replies < errand->copies) return true;
  show_delivery(*errand, network::Direction::to_node, errand->began);
  if (errand->is_cancelled && errand->done == kNever) ++provoked_.late;
  const std::lock_guard lock{mutex_};
  posted_.erase(id);
  return true;
}

// The response leaves when both the real and the simulated work are done.
void LiveNetwork::respond(const Handle& errand, VirtualTime finished) {
  const std::optional<Duration> busy = errand->busy;
  errand->is_under_way = false;
  if (!busy) return;
  const VirtualTime ready = std::max(finished, later(errand->began, std::max(*busy, Duration{1})));
  // A response that does not travel only marks the end of a transfer, also to a node that is down.
  const bool travels = responses_travel(errand->travelling);
  errand->done = travels ? parts_.faults.work(errand->node, errand->sent, ready, {}).done : ready;
  if (errand->done == kNever) return;
  const Passage passage = carry(*errand, network::Direction::to_hub, errand->done);
  const VirtualTime arrival = std::max(passage.arrival, timers_.reached());
  if (travels && parts_.faults.fails_at(errand->node, errand->sent) < arrival) return;
  errand->is_under_way = arrival != kNever;
  for (std::uint8_t copy = 0; copy < passage.copies; ++copy)
    timers_.at(arrival, [this, errand, passage](VirtualTime due) {
      if (++errand->responses == passage.copies) show_delivery(*errand, network::Direction::to_hub, due);
      if (errand->responses == 1) {
        queue_response(errand, due);
        return;
      }
      ++provoked_.duplicates;
    });
}

// As in virtual time, only the asynchronous coordinator spends time on a response for which it no longer waits.
void LiveNetwork::queue_response(const Handle& errand, VirtualTime arrival) {
  const bool is_ignored = errand->is_cancelled && !parts_.setup.protocol.is_asynchronous();
  if (!has_queue() || is_ignored || !responses_travel(errand->travelling)) {
    hand_over(*errand, arrival);
    return;
  }
  QueueTimes* const times = parts_.setup.real_time->queue_times;
  if (times != nullptr) times->note_response(errand->node, errand->tag, arrival);
  timers_.at(queue_.receive(arrival, times != nullptr ? &times->depth() : nullptr),
             [this, errand](VirtualTime handled) { hand_over(*errand, handled); });
}

void LiveNetwork::hand_over(LiveErrand& errand, VirtualTime arrival) {
  errand.is_under_way = false;
  if (errand.is_cancelled) ++provoked_.late;
  errand.on_response(errand, arrival);
}

void LiveNetwork::show_delivery(const LiveErrand& errand, network::Direction direction, VirtualTime arrival) const {
  if (recording_ == nullptr || !recording_->on_delivery) return;
  const bool is_request = direction == network::Direction::to_node;
  if (!(is_request ? requests_travel(errand.travelling) : responses_travel(errand.travelling))) return;
  recording_->on_delivery({.node = errand.node,
                           .tag = errand.tag,
                           .link_time = link_time(errand, direction),
                           .is_request = is_request,
                           .ready = is_request ? errand.sent : later(errand.began, *errand.busy),
                           .departure = is_request ? errand.departed : errand.done,
                           .arrival = arrival,
                           .copies = is_request ? errand.replies : errand.responses,
                           .leader = errand.leader});
}

bool LiveNetwork::decide(Recording::Kind kind, const LiveErrand& errand, bool value) {
  return recording_ == nullptr ? value : recording_->decide({kind, errand.id, value ? 1U : 0U}) != 0;
}

void LiveNetwork::replay_serving(LiveErrand& errand) const {
  if (replays() && errand.state.exchange(LiveErrand::State::finished) == LiveErrand::State::waiting &&
      errand.is_served_by_node)
    errand.busy = errand.serve(errand.began);
}

void LiveNetwork::collect(LiveErrand& errand) {
  if (std::exchange(errand.is_collected, true)) return;
  replay_serving(errand);
  errand.state.wait(LiveErrand::State::computing);
  if (errand.failure) std::rethrow_exception(errand.failure);
  if (recording_ == nullptr || !errand.compute || !decide(Recording::Kind::computed, errand, errand.has_computed))
    return;
  if (replays()) errand.compute_again(parts_.workload);
  recording_->witness({Recording::Kind::update, errand.node, hash_numbers(errand.values)});
}

void LiveNetwork::cancel(const Handle& errand) {
  errand->is_cancelled = true;
  if (errand->is_collected) return;
  const bool has_begun = !replays() && errand->withdraw();
  if (!replays()) count_wait_for_thread(*errand, has_begun, *parts_.setup.real_time);
  if (!decide(Recording::Kind::served, *errand, has_begun)) {
    errand->is_collected = true;
    return;
  }
  replay_serving(*errand);
  if (recording_ != nullptr)
    recording_->witness({Recording::Kind::busy, errand->node,
                         static_cast<std::uint64_t>(errand->busy.value_or(Duration::max()).count())});
  unsettled_.push_back(errand);
}

// The simulated work goes on while the real one waits.
void LiveNetwork::note_wait_for_thread(const LiveErrand& errand) const {
  if (errand.node >= parts_.population.size()) return;
  Duration wait{};
  if (!replays() && errand.copies > 0) {
    const Duration real{(errand.started_ns != 0 ? errand.started_ns : now_ns()) - errand.posted_ns};
    const VirtualTime simulated = later(errand.began, errand.busy.value_or(Duration{0}));
    wait = std::clamp(std::min(errand.done, timers_.now()) - simulated, Duration{0},
                      duration_from_seconds(seconds(real) / parts_.setup.real_time->factor()));
  }
  parts_.path.note_wait_for_thread(errand.node, wait);
}

void LiveNetwork::empty_queue() {
  queue_.drop_after(timers_.now());
  if (QueueTimes* const times = parts_.setup.real_time->queue_times) times->depth().drop_after(timers_.now());
}

void LiveNetwork::settle() {
  for (const Handle& errand : std::exchange(unsettled_, {})) collect(*errand);
}

void LiveNetwork::abandon() {
  const std::lock_guard lock{mutex_};
  for (const auto& [id, errand] : posted_) errand->is_cancelled = true;
}

}  // namespace stakemine::protocol
