// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_network.hpp"

#include "stakemine/core/digest.hpp"

#include "core/platform/now_ns.hpp"
#include "protocol/link_delay.hpp"
#include "protocol/live/real_time.hpp"
#include "protocol/transport/queue_times.hpp"

namespace stakemine::protocol {
namespace {

// Counts a cancelled computation if it has waited for a thread for 1 ms or more, and for at least a fifth of the real
// time since it was posted.
void count_wait_for_thread(const LiveErrand& errand, bool has_begun, const RealTime& time) {
  constexpr std::int64_t kMinWait_ns = 1'000'000;
  constexpr std::int64_t kShareDivisor = 5;
  const bool was_posted = errand.copies > 0;
  if (time.waits_for_threads == nullptr || !errand.compute || !was_posted) return;
  const std::int64_t spent_ns = now_ns() - errand.posted_ns;
  const std::int64_t waited_ns = has_begun ? errand.started_ns - errand.posted_ns : spent_ns;
  if (waited_ns >= kMinWait_ns && waited_ns >= spent_ns / kShareDivisor) ++*time.waits_for_threads;
}

// Whether the errand's message in this direction uses the network.
bool live_message_travels(const LiveErrand& errand, network::Direction direction) {
  if (direction == network::Direction::to_node) return requests_travel(errand.travelling);
  return responses_travel(errand.travelling);
}

std::uint64_t live_message_bytes(const LiveErrand& errand, network::Direction direction) {
  return direction == network::Direction::to_node ? errand.bytes : errand.response_bytes;
}

}  // namespace

LiveNetwork::LiveNetwork(RunParts& parts, TimerQueue& timers, std::function<void(LiveErrand&)> post)
    : parts_(parts),
      timers_(timers),
      recording_(parts.setup.recording),
      post_(std::move(post)),
      queue_(parts.setup.real_time->spends_time() ? parts.setup.protocol.message_time() : Duration{0}),
      on_stop_(parts.setup.real_time->stop, [this] { abandon(); }) {}

double LiveNetwork::sending_s(const LiveErrand& errand, network::Direction direction) const {
  if (!parts_.setup.real_time->spends_time()) return 0;  // The run does not simulate the times of links.
  Population::LinkBytes bytes{};
  if (direction == network::Direction::to_node) {
    bytes.to_node = static_cast<double>(errand.bytes);
  } else {
    bytes.from_node = static_cast<double>(errand.response_bytes);
  }
  return own_link_s(parts_.population, errand.tcp.value_or(parts_.setup.tcp), errand.node, bytes);
}

Duration LiveNetwork::link_time(const LiveErrand& errand, network::Direction direction) const {
  if (!parts_.setup.real_time->spends_time()) return {};
  return duration_from_seconds(parts_.population.latency_s[errand.node] + sending_s(errand, direction));
}

LiveNetwork::Passage LiveNetwork::carry(const LiveErrand& errand, network::Direction direction, VirtualTime departure) {
  if (!live_message_travels(errand, direction)) return {.arrival = departure};
  const RealTime& time = *parts_.setup.real_time;
  const Duration takes = link_time(errand, direction);
  network::MessageFaults* const faults = parts_.setup.messages;
  if (faults == nullptr) return {.arrival = later(departure, takes)};
  network::MessageFate fate = faults->fate(errand.node, direction, errand.tag, departure);
  // If the run does not simulate the times of links, it has no jitter either.
  if (!time.spends_time()) fate.jitter = {};
  const Duration repeats_take = duration_from_seconds(fate.repeats * sending_s(errand, direction));
  const VirtualTime arrival = faults->arrival_on(faults->hop_of(errand.node), fate, departure, takes + repeats_take);
  if (!fate.plain()) (*time.tallies)[errand.tag].count(fate);  // Faults are counted by request.
  if (time.repeated_bytes != nullptr)
    *time.repeated_bytes += fate.repeated_bytes(live_message_bytes(errand, direction));
  return {.arrival = arrival, .copies = static_cast<std::uint8_t>(fate.duplicated ? 2 : 1)};
}

void LiveNetwork::send_all(std::span<const Handle> errands, const network::SendingOrder& order) {
  // All requests depart now, unless the coordinator's queue sends them one after another.
  std::vector<VirtualTime> departures(errands.size(), timers_.now());
  if (has_queue() && requests_travel(errands.front()->travelling)) queue_.send_all(timers_.now(), order, departures);

  // Begin with another errand in each call, so that it is not always the same nodes that wait longest for a thread.
  // The start moves on by 0.618 of the list (the golden ratio), which spreads the starts evenly.
  constexpr int kShareBits = 32;  // A share is a fraction of 2^32.
  constexpr std::uint64_t kShareMask = 0xFFFFFFFF;
  constexpr std::uint64_t kGoldenStep = 0x9E3779B9;  // 0.618 of 2^32
  if (errands.size() > 1) first_share_ = (first_share_ + kGoldenStep) & kShareMask;
  const std::size_t first = (first_share_ * errands.size()) >> kShareBits;
  for (std::size_t step = 0; step < errands.size(); ++step) {
    const std::size_t index = (first + step) % errands.size();
    depart(errands[index], departures[index]);
  }
}

void LiveNetwork::depart(const Handle& errand, VirtualTime departure) {
  ++errands_;
  errand->id = errands_;
  errand->sent = timers_.now();
  errand->departed = departure;
  if (parts_.setup.messages != nullptr) errand->leader = parts_.setup.messages->leader();
  QueueTimes* const times = parts_.setup.real_time->queue_times;
  if (times != nullptr && has_queue()) times->note_request(errand->node, errand->tag, departure - errand->sent);

  // Schedule the delivery. For a lost request, `at(kNever)` does nothing.
  const Passage passage = carry(*errand, network::Direction::to_node, departure);
  errand->is_under_way = passage.arrival != kNever;
  if (passage.arrival == errand->sent) {
    at_once_.emplace_back(errand, passage);
  } else {
    timers_.at(passage.arrival, [this, errand, passage](VirtualTime) { deliver(errand, passage); });
  }
}

void LiveNetwork::deliver_at_once() {
  while (!at_once_.empty()) {
    const auto& [errand, passage] = at_once_.front();
    deliver(errand, passage);
    at_once_.pop_front();
  }
}

void LiveNetwork::deliver(const Handle& errand, const Passage& passage) {
  errand->began = passage.arrival;
  // Call `serve` here if it must run on the coordinator's thread.
  if (!errand->is_served_by_node && !errand->is_cancelled) errand->busy = errand->serve(passage.arrival);
  errand->copies = passage.copies;
  errand->posted_ns = now_ns();
  {
    const std::lock_guard lock{mutex_};
    posted_.emplace(errand->id, errand);
  }
  if (replays()) return;  // A replay has no mailboxes.
  for (std::uint8_t copy = 0; copy < passage.copies; ++copy) post_(*errand);
}

bool LiveNetwork::take_reply(std::uint64_t id, VirtualTime finished) {
  const auto found = posted_.find(id);
  if (found == posted_.end()) return false;
  const Handle errand = found->second;
  const bool is_first = !errand->is_collected;
  collect(*errand);
  if (is_first && !errand->is_cancelled) respond(errand, finished);
  ++errand->replies;
  if (errand->replies > 1) ++provoked_.duplicates;
  if (errand->replies < errand->copies) return true;  // The reply to another copy will follow.

  // Forget the errand. The node has handled all copies of the request, and so refers to it no more.
  show_delivery(*errand, network::Direction::to_node, errand->began);
  const bool was_cancelled_before_done = errand->is_cancelled && errand->done == kNever;
  if (was_cancelled_before_done) ++provoked_.late;
  const std::lock_guard lock{mutex_};
  posted_.erase(id);
  return true;
}

void LiveNetwork::respond(const Handle& errand, VirtualTime finished) {
  const std::optional<Duration> busy = errand->busy;
  errand->is_under_way = false;
  if (!busy) return;  // The node does not respond.
  // The response is ready when both the real and the simulated work are done. The latter takes at least one tick.
  const VirtualTime simulated_end = later(errand->began, std::max(*busy, Duration{1}));
  const VirtualTime ready = std::max(finished, simulated_end);
  // Let the node's outages delay or prevent a response that crosses the network. Any other response only marks the end
  // of a transfer, and so comes even from a node that is down.
  const bool travels = responses_travel(errand->travelling);
  errand->done = travels ? parts_.faults.work(errand->node, errand->sent, ready, Duration{0}).done : ready;
  if (errand->done == kNever) return;  // The node has failed.
  const Passage passage = carry(*errand, network::Direction::to_hub, errand->done);
  const VirtualTime arrival = std::max(passage.arrival, timers_.reached());  // No timer may lie in the past.
  // Drop the response if the node fails before it has arrived.
  if (travels && parts_.faults.fails_at(errand->node, errand->sent) < arrival) return;
  errand->is_under_way = arrival != kNever;
  for (std::uint8_t copy = 0; copy < passage.copies; ++copy)
    timers_.at(arrival, [this, errand, passage](VirtualTime due) { receive_copy(errand, passage, due); });
}

void LiveNetwork::receive_copy(const Handle& errand, const Passage& passage, VirtualTime arrival) {
  ++errand->responses;
  if (errand->responses == passage.copies) show_delivery(*errand, network::Direction::to_hub, arrival);
  if (errand->responses == 1) {
    queue_response(errand, arrival);
  } else {
    ++provoked_.duplicates;
  }
}

void LiveNetwork::queue_response(const Handle& errand, VirtualTime arrival) {
  // As in virtual time, only an asynchronous coordinator spends time on the response to a cancelled errand.
  const bool is_ignored = errand->is_cancelled && !parts_.setup.protocol.is_asynchronous();
  const bool costs_no_time = !has_queue() || is_ignored || !responses_travel(errand->travelling);
  if (costs_no_time) {
    hand_over(*errand, arrival);
    return;
  }

  QueueTimes* const times = parts_.setup.real_time->queue_times;
  if (times != nullptr) times->note_response(errand->node, errand->tag, arrival);
  network::QueueDepth* const depth = times != nullptr ? &times->depth() : nullptr;
  const VirtualTime handled = queue_.receive(arrival, depth);
  timers_.at(handled, [this, errand](VirtualTime due) { hand_over(*errand, due); });
}

void LiveNetwork::hand_over(LiveErrand& errand, VirtualTime arrival) {
  errand.is_under_way = false;
  if (errand.is_cancelled) ++provoked_.late;
  errand.on_response(errand, arrival);
}

void LiveNetwork::show_delivery(const LiveErrand& errand, network::Direction direction, VirtualTime arrival) const {
  if (recording_ == nullptr || !recording_->on_delivery) return;
  if (!live_message_travels(errand, direction)) return;
  DeliveredMessage message{.node = errand.node,
                           .tag = errand.tag,
                           .link_time = link_time(errand, direction),
                           .sending_s = sending_s(errand, direction),
                           .is_request = direction == network::Direction::to_node,
                           .arrival = arrival,
                           .leader = errand.leader};
  if (message.is_request) {
    message.ready = errand.sent;
    message.departure = errand.departed;
    message.copies = errand.replies;
  } else {
    message.ready = later(errand.began, *errand.busy);
    message.departure = errand.done;
    message.copies = errand.responses;
  }
  recording_->on_delivery(message);
}

bool LiveNetwork::decide(Recording::Kind kind, const LiveErrand& errand, bool value) {
  if (recording_ == nullptr) return value;
  const Recording::Entry entry{.kind = kind, .subject = errand.id, .value = value ? 1U : 0U};
  return recording_->decide(entry) != 0;
}

void LiveNetwork::replay_serving(LiveErrand& errand) const {
  if (!replays()) return;
  const LiveErrand::State before = errand.state.exchange(LiveErrand::State::finished);
  if (before == LiveErrand::State::waiting && errand.is_served_by_node) errand.busy = errand.serve(errand.began);
}

void LiveNetwork::collect(LiveErrand& errand) {
  if (errand.is_collected) return;
  errand.is_collected = true;
  replay_serving(errand);
  errand.state.wait(LiveErrand::State::computing);  // This blocks for as long as the node computes.
  if (errand.failure) std::rethrow_exception(errand.failure);

  // Record the hash of a finished computation. A replay computes the result again, and compares the hashes.
  if (recording_ == nullptr || !errand.compute) return;
  const bool has_computed = decide(Recording::Kind::computed, errand, errand.has_computed);
  if (!has_computed) return;
  if (replays()) errand.compute_again(parts_.workload);
  recording_->witness({Recording::Kind::update, errand.node, hash_numbers(errand.values)});
}

void LiveNetwork::cancel(const Handle& errand) {
  errand->is_cancelled = true;
  if (errand->is_collected) return;
  // Find out whether the node has begun. A replay reads that from the recording.
  bool has_begun = false;
  if (!replays()) {
    has_begun = errand->withdraw();
    count_wait_for_thread(*errand, has_begun, *parts_.setup.real_time);
  }
  has_begun = decide(Recording::Kind::served, *errand, has_begun);
  if (!has_begun) {
    errand->is_collected = true;  // The node will write nothing.
    return;
  }
  replay_serving(*errand);
  if (recording_ != nullptr) {
    // Record the node's busy time, which a replay must get again. The maximum stands for "does not respond".
    const Duration busy = errand->busy.value_or(Duration::max());
    recording_->witness({Recording::Kind::busy, errand->node, static_cast<std::uint64_t>(busy.count())});
  }
  unsettled_.push_back(errand);  // Its computation may still run.
}

void LiveNetwork::note_wait_for_thread(const LiveErrand& errand) const {
  const bool is_miner = errand.node < parts_.population.size();
  if (!is_miner) return;
  Duration delay{};
  const bool was_posted = errand.copies > 0;
  if (!replays() && was_posted) {
    // Measure the wait from the mailbox to a thread, and convert it to the seconds of the config.
    const bool has_started = errand.started_ns != 0;
    const std::int64_t waited_until_ns = has_started ? errand.started_ns : now_ns();
    const Duration real_wait{waited_until_ns - errand.posted_ns};
    const Duration wait = duration_from_seconds(seconds(real_wait) / parts_.setup.real_time->factor());
    // The simulated work goes on during the wait. So count the wait only as far as the errand has outlasted that work.
    const VirtualTime simulated_end = later(errand.began, errand.busy.value_or(Duration{0}));
    const Duration overrun = std::min(errand.done, timers_.now()) - simulated_end;
    delay = std::clamp(overrun, Duration{0}, wait);
  }
  parts_.path.note_wait_for_thread(errand.node, delay);
}

void LiveNetwork::empty_queue() {
  queue_.drop_after(timers_.now());
  QueueTimes* const times = parts_.setup.real_time->queue_times;
  if (times != nullptr) times->depth().drop_after(timers_.now());
}

void LiveNetwork::settle() {
  const std::vector<Handle> errands = std::exchange(unsettled_, {});
  for (const Handle& errand : errands) collect(*errand);
}

void LiveNetwork::abandon() {
  const std::lock_guard lock{mutex_};
  for (const auto& [id, errand] : posted_) errand->is_cancelled = true;
}

}  // namespace stakemine::protocol
