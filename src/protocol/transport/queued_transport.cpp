// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/queued_transport.hpp"

#include "stakemine/protocol/messages.hpp"

#include "protocol/transport/stopped_response.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

std::uint64_t queued_tag(const engine::Message& message) {
  return message.body.as<engine::ScatterItem>().tag;
}

bool are_of_one_request(const engine::Message& first, const engine::Message& other) {
  return other.kind == static_cast<std::uint32_t>(MessageKind::request) && other.time == first.time &&
         queued_tag(other) == queued_tag(first);
}

}  // namespace

void QueuedTransport::queue_responses(VirtualTime latest) {
  for (; !reached_.empty() && reached_.front().time <= latest; reached_.pop_front())
    queued_.emplace_back(reached_.front()).time = queue_.receive(reached_.front().time, depth());
}

void QueuedTransport::queue_request(std::span<engine::Message> messages) {
  const VirtualTime due = messages.front().time;
  const std::uint64_t tag = queued_tag(messages.front());
  queue_responses(due);
  departures_.resize(messages.size());
  queue_.send_all(due, {tag, tie_seed_}, departures_);
  for (std::size_t i = 0; i < messages.size(); ++i) {
    messages[i].time = departures_[i];
    if (times_ != nullptr && messages[i].kind != static_cast<std::uint32_t>(MessageKind::probe))
      times_->note_request(miner_of(messages[i].target), tag, departures_[i] - due);
  }
}

void QueuedTransport::send(std::span<const engine::Message> departures) {
  passing_.assign(departures.begin(), departures.end());
  for (std::size_t first = 0, end = 1; first < passing_.size(); first = end++) {
    if (passing_[first].source != kCoordinator) continue;
    while (end < passing_.size() && are_of_one_request(passing_[first], passing_[end])) ++end;
    queue_request(std::span{passing_}.subspan(first, end - first));
  }
  std::sort(passing_.begin(), passing_.end(), engine::CommitOrder{});
  inner_.send(passing_);
}

VirtualTime QueuedTransport::next_event() const {
  const VirtualTime on_links = inner_.next_event();
  if (!queued_.empty()) return std::min(on_links, queued_.front().time);
  return reached_.empty() ? on_links : std::min(on_links, later(reached_.front().time, queue_.message_time()));
}

void QueuedTransport::advance(VirtualTime until, std::vector<engine::Message>& arrivals) {
  const std::ptrdiff_t earlier = std::ssize(arrivals);
  passing_.clear();
  inner_.advance(until, passing_);
  for (const engine::Message& message : passing_) {
    if (message.target != kCoordinator || message.kind == kStoppedResponse) {
      arrivals.push_back(message);
      continue;
    }
    reached_.push_back(message);
    if (times_ != nullptr) times_->note_response(miner_of(message.source), queued_tag(message), message.time);
  }
  // All that the coordinator has sent before these responses is known.
  queue_responses(until - queue_.message_time() - Duration{1});
  for (; !queued_.empty() && queued_.front().time < until; queued_.pop_front()) arrivals.push_back(queued_.front());
  std::sort(arrivals.begin() + earlier, arrivals.end(), engine::CommitOrder{});
}

bool QueuedTransport::carry(const engine::Batch& batch, VirtualTime before, std::span<VirtualTime> arrivals) {
  // The queue may delay a message beyond `before`.
  if (batch.hub != kCoordinator || before != kNever || !reached_.empty() || !queued_.empty()) return false;
  return batch.way == engine::Batch::Way::to_nodes ? carry_requests(batch, arrivals) : carry_responses(batch, arrivals);
}

bool QueuedTransport::carry_requests(const engine::Batch& batch, std::span<VirtualTime> arrivals) {
  const VirtualTime due = batch.departures.front();
  network::MessageQueue queue = queue_;
  departures_.resize(batch.nodes.size());
  queue.send_all(due, {batch.tag, tie_seed_}, departures_);
  engine::Batch delayed = batch;
  delayed.departures = departures_;
  if (!inner_.carry(delayed, kNever, arrivals)) return false;
  queue_ = queue;
  for (std::size_t i = 0; times_ != nullptr && i < departures_.size(); ++i)
    times_->note_request(miner_of(batch.nodes[i]), batch.tag, departures_[i] - due);
  return true;
}

bool QueuedTransport::carry_responses(const engine::Batch& batch, std::span<VirtualTime> arrivals) {
  if (!inner_.carry(batch, kNever, arrivals)) return false;
  for (std::size_t i = 0; times_ != nullptr && i < arrivals.size(); ++i) {
    const std::uint32_t node = miner_of(batch.nodes[i]);
    times_->note_request(node, batch.tag, times_->delay(node, batch.tag));  // Not every request travels.
    times_->note_response(node, batch.tag, arrivals[i]);
  }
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
  for (std::deque<engine::Message>* responses : {&reached_, &queued_}) {
    passing_.assign(responses->begin(), responses->end());
    archive(passing_);
    responses->assign(passing_.begin(), passing_.end());
  }
  if (times_ != nullptr) archive(*times_);
}

}  // namespace stakemine::protocol
