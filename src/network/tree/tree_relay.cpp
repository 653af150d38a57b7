// SPDX-License-Identifier: Apache-2.0
#include "network/tree/tree_relay.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::network {

bool TreeNetwork::State::Relay::carry_up(const TransferBatch& batch, std::span<VirtualTime> arrivals) {
  const TreeShape& levels = tree_.shape;
  inboxes_.resize(tree_.parents.size());
  drops_.resize(arrivals.size());
  for (std::uint32_t parent = 0; is_lowest(parent); ++parent)
    for (const std::uint32_t index : tree_.children_of(parent))
      send(batch, parent, batch.nodes[index], {.index = index, .departure = batch.starts[index]});
  for (std::uint32_t level = 1; level <= levels.levels() + 1; ++level) {
    if (!carry_level(level, batch.runner)) return false;
    for (std::uint32_t parent = levels.first_of(level); parent < levels.first_of(level + 1); ++parent) {
      if (tree_.parents[parent].received != kNever) receive(parent);
      if (tree_.parents[parent].count > 0 && parent != levels.coordinator()) pass_on(batch, parent);
    }
  }

  std::ranges::fill(arrivals, kNever);
  const Inbox& top = inboxes_.back();
  for (std::size_t i = 0; i < top.uploads.size(); ++i)
    if (const std::uint32_t index = top.uploads[i].index; index != kNotice && drops_[index].time == kNever)
      arrivals[index] = top.transfers.arrivals[i];
  for (std::size_t i = 0; i < arrivals.size(); ++i)
    if (batch.starts[i] != kNever && arrivals[i] == kNever) ++tree_.dropped;
  tree_.has_all_updates = std::ranges::count(arrivals, kNever) == 0;
  if (!tree_.has_all_updates) tree_.ends_at = tree_.parents.back().stops;
  return true;
}

void TreeNetwork::State::Relay::send(const TransferBatch& batch, std::uint32_t parent, std::uint32_t child,
                                     Upload upload) {
  Inbox& inbox = inboxes_[parent];
  if (upload.departure == kNever) {
    inbox.hears_from_all = false;
    return;
  }
  const bool is_notice = upload.index == kNotice;
  if (tree_.fate) {
    TreeMessage message{.child = child,
                        .child_is_miner = is_lowest(parent),
                        .direction = Direction::to_hub,
                        .request = tree_.round.request,
                        .departure = upload.departure};
    if (!is_notice && !is_lowest(parent)) message.relayed_for = batch.nodes[upload.index];
    upload.fate = tree_.fate(message);
    if (is_lowest(parent)) tree_.own_hops[upload.index].lost_response = upload.fate.lost;
  }
  inbox.gets_notice |= is_notice;
  inbox.transfers.children.push_back(child);
  inbox.transfers.starts.push_back(upload.fate.start_on_links(Direction::to_hub, upload.departure));
  inbox.transfers.bytes.push_back(is_notice ? 0 : upload.fate.copies() * batch.bytes[upload.index]);
  inbox.uploads.push_back(upload);
}

bool TreeNetwork::State::Relay::carry_level(std::uint32_t level, const BlockRunner& runner) {
  std::vector<HopTransfers> together;
  for (std::uint32_t parent = tree_.shape.first_of(level); parent < tree_.shape.first_of(level + 1); ++parent) {
    interruption_point();
    HopTransfers& transfers = inboxes_[parent].transfers;
    transfers.parent = parent;
    transfers.cancelled = tree_.parents[parent].gives_up;
    if (transfers.children.empty()) continue;
    if (tree_.hops.has_borders() && tree_.hops.crosses_border(Direction::to_hub, transfers)) {
      together.push_back(std::move(transfers));
    } else if (!tree_.hops.carry(Direction::to_hub, transfers, runner)) {
      return false;
    }
  }
  tree_.hops.carry_together(Direction::to_hub, together);
  for (HopTransfers& transfers : together) std::swap(inboxes_[transfers.parent].transfers, transfers);
  return true;
}

void TreeNetwork::State::Relay::receive(std::uint32_t parent) {
  Parent& receiver = tree_.parents[parent];
  Inbox& inbox = inboxes_[parent];
  HopTransfers& transfers = inbox.transfers;
  VirtualTime last = inbox.hears_from_all ? receiver.received : kNever;
  for (std::size_t i = 0; i < inbox.uploads.size(); ++i) {
    Upload& upload = inbox.uploads[i];
    VirtualTime& arrival = transfers.arrivals[i];
    arrival = tree_.arrival_of(Direction::to_hub, transfers, i, upload.departure, upload.fate);
    VirtualTime fails = is_lowest(parent) ? kNever : tree_.parents[transfers.children[i]].fails;
    if (is_lowest(parent) && tree_.miner_fails_at)
      fails = tree_.miner_fails_at(transfers.children[i], upload.departure);
    if (upload.fate.lost) fails = upload.departure;

    Drop drop;
    if (fails < std::min(arrival, receiver.gives_up)) {
      transfers.break_off(i, fails);
      drop = {.time = fails, .has_failed = true};
    } else if (arrival >= receiver.gives_up) {
      drop = {.time = receiver.gives_up, .has_failed = receiver.fails <= receiver.gives_up};
    }
    if (upload.index != kNotice) drops_[upload.index] = drop;
    last = std::max(last, arrival);
  }
  if (tree_.message_time > Duration{0}) last = std::max(last, queue_uploads(parent));
  receiver.stops = std::min(last, receiver.gives_up);
  receiver.missing = last >= receiver.gives_up || inbox.gets_notice ? 1 : 0;
}

void TreeNetwork::State::Relay::pass_on(const TransferBatch& batch, std::uint32_t aggregator) {
  const Parent& sender = tree_.parents[aggregator];
  Inbox& inbox = inboxes_[aggregator];
  const std::uint32_t parent = tree_.substitute[tree_.shape.parent_of(aggregator)];
  for (std::size_t i = 0; i < inbox.uploads.size(); ++i) {
    const std::uint32_t index = inbox.uploads[i].index;
    if (index == kNotice || drops_[index].time != kNever) continue;
    const VirtualTime departure =
        tree_.sends_at(aggregator, (inbox.passed_on.empty() ? inbox.transfers.arrivals : inbox.passed_on)[i]);
    if (departure == kNever)
      drops_[index] = {.time = sender.falls_silent, .has_failed = sender.fails <= sender.falls_silent};
    send(batch, parent, aggregator, {.index = index, .departure = departure});
  }
  const VirtualTime notice = sender.stops == kNever ? kNever : inbox.queue.handle(sender.stops);
  if (sender.missing > 0 || sender.received == kNever)
    send(batch, parent, aggregator, {.departure = tree_.sends_at(aggregator, notice)});
}

void TreeNetwork::State::Relay::end_at(VirtualTime end) {
  end_ = end;
  had_enough_ = end < tree_.parents.back().stops;
  for (std::uint32_t parent = 0; parent < inboxes_.size(); ++parent) {
    Parent& node = tree_.parents[parent];
    if (node.received > end) {
      node.traffic = {};
      continue;
    }
    node.stops = std::min(node.stops, end);
    count_traffic(parent);
  }
  inboxes_.clear();
  for (std::size_t index = 0; index < drops_.size(); ++index) {
    const Drop& drop = drops_[index];
    if (drop.has_failed || drop.time > end) continue;
    if (drop.time < tree_.parents.back().gives_up) {
      ++tree_.lateness.after_wait;
    } else if (tree_.own_hops[index].was_taken) {
      ++tree_.lateness.on_the_way;
    }
  }
}

void TreeNetwork::State::Relay::count_traffic(std::uint32_t parent) {
  Parent& receiver = tree_.parents[parent];
  const Inbox& inbox = inboxes_[parent];
  tree_.count_bytes(inbox.transfers, inbox.transfers.arrivals);
  for (std::size_t i = 0; i < inbox.uploads.size(); ++i) {
    const VirtualTime start = inbox.transfers.starts[i], arrival = inbox.transfers.arrivals[i];
    const bool is_taken = arrival < receiver.gives_up && arrival <= end_;
    if (is_taken) ++receiver.traffic.messages;
    if (!is_taken && (is_lowest(parent) ? start != kNever : start <= end_)) ++receiver.traffic.cancelled;
    if (!is_lowest(parent)) continue;
    const Upload& upload = inbox.uploads[i];
    tree_.own_hops[upload.index].was_taken = is_taken;
    if (is_taken && tree_.keeps_response_times) tree_.response_times[upload.index] = arrival - receiver.received;
  }
}

TreePassage::Fate TreeNetwork::State::Relay::fate_of(std::uint32_t index, const TreePassage& passage) const {
  using Fate = TreePassage::Fate;
  if (!passage.was_taken)
    return had_enough_ && passage.stopped >= end_ && passage.fate != Fate::failed ? Fate::not_needed : passage.fate;
  const Drop& drop = drops_[index];
  if (drop.time <= end_) return drop.has_failed ? Fate::failed : Fate::held_up;
  return had_enough_ || drop.time == kNever ? Fate::not_needed : Fate::held_up;
}

}  // namespace stakemine::network
