// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/node_faults.hpp"

#include "network/tree/tree_network.hpp"
#include "protocol/transport/queue_times.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {
namespace {

struct MissingMessage {
  network::Direction direction;
  VirtualTime departure;
  bool waits_in_queue;  // The response has reached the coordinator, which has not handled it yet.
};

// Returns the request or the response that has left its sender and is still awaited. There is none while the node
// computes. \param queue may be null.
std::optional<MissingMessage> missing_message(const Wait& wait, const AssignmentRecord& record,
                                              const QueueTimes* queue) {
  // The missing message is the request if the node has not begun, and otherwise the response.
  const bool is_request = record.began == kNever;
  // The request departs only when it has passed the coordinator's queue.
  const Duration request_delay = queue != nullptr ? queue->delay(wait.node, wait.tag) : Duration{0};
  const VirtualTime departure = is_request ? wait.sent + request_delay : std::max(wait.sent, record.done);
  const bool travels = is_request ? requests_travel(wait.travelling) : responses_travel(wait.travelling);
  if (!travels || departure > wait.ended) return std::nullopt;
  const network::Direction direction = is_request ? network::Direction::to_node : network::Direction::to_hub;
  const bool waits_in_queue = queue != nullptr && queue->has_reached(wait.node, wait.tag);
  return MissingMessage{direction, departure, waits_in_queue};
}

// Turns the coordinator's wait for a miner into the wait of the miner's aggregator.
// \param passed_on is when the aggregator sent the request to the miner.
Wait wait_of_aggregator(Wait wait, const network::TreePassage& passage, VirtualTime passed_on) {
  const VirtualTime aggregator_stopped = passage.stopped;
  if (passed_on <= aggregator_stopped) {
    wait.sent = passed_on;
    // If the aggregator stopped first, the miner's deadline was the aggregator's, which counts from `passed_on`.
    if (wait.alone && aggregator_stopped < wait.ended) wait.alone->from = passed_on;
    wait.ended = std::min(wait.ended, aggregator_stopped);
  } else {
    wait.times = {};  // The miner never got the request.
  }
  const bool is_needed = passage.fate != network::TreePassage::Fate::not_needed;
  wait.otherwise = is_needed ? WorkOutcome::late : WorkOutcome::not_needed;
  // Keep NodeFaults from drawing lost messages for this hop, because the passage says which were lost.
  wait.travelling = engine::Travelling::none;
  return wait;
}

}  // namespace

WorkTimes NodeFaults::work_with_outages(std::uint32_t node, VirtualTime sent, VirtualTime arrival,
                                        Duration takes) const {
  if (is_in_tree(node)) sent = tree_->sent_to(node);  // In a tree, the miner's aggregator sends the request.
  nodes_->forget_before(node, sent);                  // This only speeds up the searches below.
  const VirtualTime fails = nodes_->fails_at(node, sent);
  const VirtualTime began = nodes_->after_pauses(node, arrival, /*takes=*/{});
  if (fails <= began) return {};  // The node never begins.
  const VirtualTime done = nodes_->after_pauses(node, began, takes);
  const bool was_paused = done > later(arrival, takes);
  // Note which of the config's churn entries have caused the pause.
  if (was_paused) nodes_->note_strikes(node, network::WhenDown::pause, {arrival, done});
  return {began, fails < done ? kNever : done};
}

bool NodeFaults::is_in_tree(std::uint32_t node) const {
  return tree_ != nullptr && node < tree_->miners();
}

bool NodeFaults::is_cut_during(std::uint32_t node, const network::Outage& period) const {
  if (messages_ == nullptr) return false;
  network::MessageHop hop = messages_->hop_of(node);
  // In a tree, the other end of the hop is in the region of the miner's aggregator.
  if (is_in_tree(node)) hop.other = {.place = tree_->shape().region_of(tree_->parent_of_miner(node))};
  return messages_->stopping_cut(hop, period).time != kNever;
}

AssignmentRecord NodeFaults::judge(const Wait& wait) const {
  const bool is_missing_in_tree = wait.arrived == kNever && is_in_tree(wait.node);
  return is_missing_in_tree ? judge_in_tree(wait) : judge_own_hop(wait);
}

AssignmentRecord NodeFaults::judge_in_tree(const Wait& coordinator_wait) const {
  using Fate = network::TreePassage::Fate;
  // The passage says what became of the miner's messages in the tree.
  const network::TreePassage passage = tree_->passage_of(coordinator_wait.node);
  const VirtualTime passed_on = tree_->sent_to(coordinator_wait.node);  // when the miner's aggregator sent the request
  const bool was_asked = passed_on <= passage.stopped;  // `stopped` is when the aggregator ended its wait.
  const bool aggregator_has_update = passage.was_taken;

  // Judge the hop between the miner and its aggregator.
  const Wait wait = wait_of_aggregator(coordinator_wait, passage, passed_on);
  AssignmentRecord record = judge_own_hop(wait);
  record.sent = coordinator_wait.sent;

  // Keep that outcome if the miner failed before it had delivered, or if the leader failed before that wait ended.
  if (record.outcome == WorkOutcome::down && !aggregator_has_update) return record;
  if (leader_fails_ <= wait.ended) return record;

  // Excuse the miner if the cause lies above its hop.
  const bool have_aggregators_failed = passage.fate == Fate::failed;
  const bool have_aggregators_delayed = passage.fate == Fate::held_up;
  if (!was_asked || aggregator_has_update || have_aggregators_failed || have_aggregators_delayed) {
    // A delayed update is lost if the leader failed while the coordinator still waited for it.
    const bool finds_no_leader = have_aggregators_delayed && leader_fails_ <= coordinator_wait.ended;
    const bool is_lost = have_aggregators_failed || finds_no_leader;
    record.outcome = is_lost ? WorkOutcome::lost : wait.otherwise;
    record.is_missed = false;
    return record;
  }

  // An aggregator that forwards its sum early, to meet the deadline, does not shorten the miner's own deadline.
  if (record.is_missed && passage.due > wait.ended) {
    Wait until_deadline = coordinator_wait;
    until_deadline.ended = passage.due;
    record.is_missed = !excuses_lateness(until_deadline);
  }

  // Blame the miner if its hop has lost a message, or was cut after the missing message had departed.
  const bool has_lost_message = passage.lost_request || (passage.lost_response && record.done != kNever);
  const VirtualTime departure = record.began == kNever ? passed_on : record.done;
  if (has_lost_message || is_cut_during(wait.node, {departure, wait.ended})) {
    record.outcome = WorkOutcome::lost;
    record.is_missed = true;
  }
  return record;
}

bool NodeFaults::excuses_lateness(const Wait& wait) const {
  // If the node's times alone are unknown, or nothing takes simulated time, only a delay in the coordinator's queue
  // excuses the node.
  if (!wait.alone || !spends_time_) {
    if (queue_ == nullptr) return false;
    return queue_->explains_lateness(wait.node, wait.tag, wait.sent, wait.times.done, wait.ended);
  }
  // Follow the node's download, computing and upload as if it were alone on its link.
  const TimesAlone& alone = *wait.alone;
  const bool applies_faults = !is_in_tree(wait.node);  // A tree draws the faults of its messages itself.
  const auto arrival_of = [&](network::Direction direction, VirtualTime departure, Duration takes) {
    if (departure >= wait.ended) return kNever;
    if (!applies_faults) return later(departure, takes);
    return carry(wait.node, direction, wait.tag, departure, takes);
  };
  const VirtualTime begins = arrival_of(network::Direction::to_node, alone.from, alone.download);
  if (begins >= wait.ended) return false;
  VirtualTime done{};
  if (nodes_ != nullptr) {
    done = nodes_->after_pauses(wait.node, begins, alone.computing);
  } else {
    done = later(begins, alone.computing);
  }
  if (!alone.upload) return done < wait.ended;
  return arrival_of(network::Direction::to_hub, done, *alone.upload) < wait.ended;
}

AssignmentRecord NodeFaults::judge_own_hop(const Wait& wait) const {
  // Keep the record's times in order. A miner that overlaps computing with transfers may begin before it is asked, and
  // its response may arrive before it is done.
  AssignmentRecord record{.miner = wait.node,
                          .sent = std::min(wait.sent, wait.times.began),
                          .began = wait.times.began,
                          .done = wait.times.done,
                          .ended = wait.ended};
  if (wait.arrived != kNever) {
    record.arrived = std::max(wait.arrived, record.done);
    record.ended = record.arrived;
    return record;
  }

  // The response is missing. Drop the times that had not come when the wait ended, and look for the cause.
  if (record.began > wait.ended) record.began = kNever;
  if (record.done > wait.ended) record.done = kNever;
  if (nodes_ != nullptr) nodes_->forget_before(wait.node, record.sent);
  const VirtualTime fails = fails_at(wait.node, record.sent);
  const bool has_node_failed = fails < wait.ended || fails == record.sent;  // The wait may have the length 0.
  if (has_node_failed) {
    // Note which of the config's churn entries have caused the failure.
    nodes_->note_strikes(wait.node, network::WhenDown::crash, {record.sent, wait.ended});
    record.outcome = WorkOutcome::down;
    record.is_missed = true;
    return record;
  }
  if (leader_fails_ <= wait.ended) {
    record.outcome = WorkOutcome::lost;
    record.is_missed = false;
    return record;
  }
  // Neither the node nor the leader has failed. Blame the node if its response was needed, unless it has an excuse.
  record.outcome = wait.otherwise;
  record.is_missed = record.outcome != WorkOutcome::not_needed;
  if (record.outcome == WorkOutcome::late && excuses_lateness(wait)) record.is_missed = false;
  if (messages_ != nullptr) apply_message_faults(wait, record);
  return record;
}

void NodeFaults::apply_message_faults(const Wait& wait, AssignmentRecord& record) const {
  // Blame the node if its hop was cut while the missing message travelled, or if that message was lost.
  if (const std::optional<MissingMessage> message = missing_message(wait, record, queue_)) {
    const bool is_cut = !message->waits_in_queue && is_cut_during(wait.node, {message->departure, wait.ended});
    const bool is_lost = is_cut || messages_->fate(wait.node, message->direction, wait.tag, message->departure).lost;
    if (is_lost) {
      record.outcome = WorkOutcome::lost;
      record.is_missed = true;
    }
  }
  // Excuse the node if the hub or the leader was out of service during the wait.
  const VirtualTime hub_fails = messages_->hub_fails_at(wait.sent);
  if (hub_fails < wait.ended || hub_fails == wait.sent) record.is_missed = false;
  if (messages_->leader_hinders(wait.node, {wait.sent, wait.ended})) record.is_missed = false;
}

double NodeFaults::share_done(const AssignmentRecord& record, double takes_s) const {
  if (record.done != kNever) return 1;
  if (record.began == kNever || takes_s == 0) return 0;
  // The miner has worked until the wait ended or it failed, except during its pauses.
  const VirtualTime stopped = std::min(record.ended, fails_at(record.miner, record.began));
  Duration worked = stopped - record.began;
  if (nodes_ != nullptr) worked -= nodes_->time_down(record.miner, network::WhenDown::pause, {record.began, stopped});
  // Keep the share below 1, because the work has not finished. A real computation can outlast its simulated time.
  return std::min(std::nextafter(1.0, 0.0), seconds(worked) / takes_s);
}

VirtualTime NodeFaults::carry(std::uint32_t node, network::Direction direction, std::uint64_t tag,
                              VirtualTime departure, Duration takes) const {
  if (!spends_time_) takes = {};
  VirtualTime arrival = later(departure, takes);
  if (messages_ != nullptr) {
    network::MessageFate fate = messages_->fate(node, direction, tag, departure);
    arrival = messages_->arrival_on(messages_->hop_of(node), fate, departure, takes);
  }
  const bool sender_fails_first = direction == network::Direction::to_hub && fails_at(node, departure) < arrival;
  return sender_fails_first ? kNever : arrival;
}

VirtualTime NodeFaults::blocked_until(std::uint32_t node, VirtualTime time) const {
  const VirtualTime down_until = nodes_ != nullptr ? nodes_->down_until(node, time) : time;
  const VirtualTime cut_until = messages_ != nullptr ? messages_->cut_until(node, time) : time;
  return std::max(down_until, cut_until);
}

}  // namespace stakemine::protocol
