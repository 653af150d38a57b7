// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/queued_transport.hpp"

#include "protocol/messages.hpp"
#include "protocol/transport/stopped_response.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

// Returns the tag of the request to which the message belongs.
std::uint64_t queued_tag(const engine::Message& message) {
  return message.body.as<engine::ScatterItem>().tag;
}

bool are_of_one_request(const engine::Message& first, const engine::Message& other) {
  return other.kind == static_cast<std::uint32_t>(MessageKind::request) && other.time == first.time &&
         queued_tag(other) == queued_tag(first);
}

}  // namespace

void QueuedTransport::queue_responses(VirtualTime latest) {
  while (!reached_.empty() && reached_.front().time <= latest) {
    const engine::Message& response = reached_.front();
    const VirtualTime handled = queue_.receive(response.time, depth());
    queued_.push_back(response);
    queued_.back().time = handled;
    reached_.pop_front();
  }
}

void QueuedTransport::queue_request(std::span<engine::Message> messages) {
  const VirtualTime due = messages.front().time;
  const std::uint64_t tag = queued_tag(messages.front());
  queue_responses(due);  // The responses that came first get their turns first.

  // Move each message to the time at which the coordinator has handled it, and record the delays of all but probes.
  departures_.resize(messages.size());
  queue_.send_all(due, {tag, tie_seed_}, departures_);
  for (std::size_t i = 0; i < messages.size(); ++i) {
    messages[i].time = departures_[i];
    const bool is_probe = messages[i].kind == static_cast<std::uint32_t>(MessageKind::probe);
    if (times_ != nullptr && !is_probe) times_->note_request(miner_of(messages[i].target), tag, departures_[i] - due);
  }
}

void QueuedTransport::send(std::span<const engine::Message> departures) {
  passing_.assign(departures.begin(), departures.end());
  // Delay the coordinator's messages, one request at a time. The messages of nodes pass unchanged.
  std::size_t first = 0;
  while (first < passing_.size()) {
    std::size_t end = first + 1;
    if (passing_[first].source == kCoordinator) {
      while (end < passing_.size() && are_of_one_request(passing_[first], passing_[end])) ++end;
      queue_request(std::span{passing_}.subspan(first, end - first));
    }
    first = end;
  }
  std::sort(passing_.begin(), passing_.end(), engine::CommitOrder{});
  inner_.send(passing_);
}

VirtualTime QueuedTransport::next_event() const {
  const VirtualTime on_links = inner_.next_event();
  // A response that has its turn is handled before any that has none yet.
  if (!queued_.empty()) return std::min(on_links, queued_.front().time);
  if (reached_.empty()) return on_links;
  const VirtualTime earliest_handling = later(reached_.front().time, queue_.message_time());
  return std::min(on_links, earliest_handling);
}

void QueuedTransport::advance(VirtualTime until, std::vector<engine::Message>& arrivals) {
  const std::ptrdiff_t earlier_arrivals = std::ssize(arrivals);
  passing_.clear();
  inner_.advance(until, passing_);
  for (const engine::Message& message : passing_) {
    const bool needs_handling = message.target == kCoordinator && message.kind != kStoppedResponse;
    if (!needs_handling) {
      arrivals.push_back(message);
      continue;
    }
    reached_.push_back(message);
    if (times_ != nullptr) times_->note_response(miner_of(message.source), queued_tag(message), message.time);
  }

  // Give turns only to the responses that came early enough to be handled before `until`. A later one must wait for
  // its turn, because a message that the coordinator has yet to send could get ahead of it.
  const VirtualTime latest_in_time = until - queue_.message_time() - Duration{1};
  queue_responses(latest_in_time);

  // Deliver the responses that the coordinator has handled by then.
  while (!queued_.empty() && queued_.front().time < until) {
    arrivals.push_back(queued_.front());
    queued_.pop_front();
  }
  std::sort(arrivals.begin() + earlier_arrivals, arrivals.end(), engine::CommitOrder{});
}

bool QueuedTransport::carry(const engine::Batch& batch, VirtualTime before, std::span<VirtualTime> arrivals) {
  if (batch.hub != kCoordinator) return false;
  // Refuse a batch with a time limit, because the queue may delay a message beyond it.
  if (before != kNever) return false;
  const bool has_waiting_responses = !reached_.empty() || !queued_.empty();
  if (has_waiting_responses) return false;
  if (batch.way == engine::Batch::Way::to_nodes) return carry_requests(batch, arrivals);
  return carry_responses(batch, arrivals);
}

bool QueuedTransport::carry_requests(const engine::Batch& batch, std::span<VirtualTime> arrivals) {
  const VirtualTime due = batch.departures.front();
  // Work on a copy of the queue, because the inner transport may refuse the batch.
  network::MessageQueue queue = queue_;
  departures_.resize(batch.nodes.size());
  queue.send_all(due, {batch.tag, tie_seed_}, departures_);
  engine::Batch delayed = batch;
  delayed.departures = departures_;
  const bool is_carried = inner_.carry(delayed, kNever, arrivals);
  if (!is_carried) return false;
  queue_ = queue;
  if (times_ == nullptr) return true;
  for (std::size_t i = 0; i < departures_.size(); ++i)
    times_->note_request(miner_of(batch.nodes[i]), batch.tag, departures_[i] - due);
  return true;
}

bool QueuedTransport::carry_responses(const engine::Batch& batch, std::span<VirtualTime> arrivals) {
  const bool is_carried = inner_.carry(batch, kNever, arrivals);
  if (!is_carried) return false;
  if (times_ != nullptr) {
    for (std::size_t i = 0; i < arrivals.size(); ++i) {
      const std::uint32_t node = miner_of(batch.nodes[i]);
      // note_response() needs an entry, which a request lacks if it did not travel over the links. So note it again.
      const Duration known_delay = times_->delay(node, batch.tag);  // 0 without an entry
      times_->note_request(node, batch.tag, known_delay);
      times_->note_response(node, batch.tag, arrivals[i]);
    }
  }
  // Delay each arrival until the coordinator has handled it.
  queue_.receive_all(arrivals, batch.runner, depth());
  return true;
}

std::optional<VirtualTime> QueuedTransport::next_response_of(engine::ActorId node, VirtualTime now) const {
  for (const engine::Message& message : queued_)
    if (message.source == node) return message.time;
  for (const engine::Message& message : reached_)
    if (message.source == node && message.time <= now) return later(message.time, queue_.message_time());
  return std::nullopt;
}

void QueuedTransport::begin_request(std::uint64_t tie_seed) {
  tie_seed_ = tie_seed;
  inner_.begin_request(tie_seed);
}

engine::CutTransfers QueuedTransport::end_request(VirtualTime end) {
  tie_seed_ = 0;
  queue_.drop_after(end);
  if (times_ != nullptr) times_->depth().drop_after(end);
  return inner_.end_request(end);
}

void QueuedTransport::serialize(Archive& archive) {
  queue_.serialize(archive);
  // Save or restore each deque by way of a vector.
  for (std::deque<engine::Message>* responses : {&reached_, &queued_}) {
    passing_.assign(responses->begin(), responses->end());
    archive(passing_);
    responses->assign(passing_.begin(), passing_.end());
  }
  if (times_ != nullptr) archive(*times_);
}

}  // namespace stakemine::protocol
