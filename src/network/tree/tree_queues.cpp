// SPDX-License-Identifier: Apache-2.0
// The time that the parents of a tree need for the messages of their children.
#include "core/tie_rank.hpp"
#include "network/tree/tree_relay.hpp"

#include <deque>

namespace stakemine::network {
namespace {

// Aggregators pass responses on at the same pace, so that many reach their parent together.
std::vector<KeyedIndex> in_order_with_drawn_ties(std::span<const VirtualTime> arrivals, std::uint64_t sending_seed) {
  if (sending_seed == 0) return in_order_of_time(arrivals);
  std::vector<KeyedIndex> order = in_drawn_order(arrivals.size(), {.tie_seed = tie_rank(sending_seed, 0)});
  for (KeyedIndex& entry : order)
    entry.key = static_cast<std::uint64_t>(arrivals[entry.index].time_since_epoch().count());
  radix_sort(order);
  return order;
}

}  // namespace

std::uint64_t TreeNetwork::State::sending_seed(std::uint32_t parent) const {
  return round.tie_seed == 0 ? 0 : tie_rank(round.tie_seed, parent);
}

MessageQueue TreeNetwork::State::queue_messages(std::uint32_t parent, std::vector<VirtualTime>& departures) const {
  MessageQueue queue{message_time};
  departures.resize(parents[parent].count);
  queue.send_all(parents[parent].received, {round.request, sending_seed(parent)}, departures);
  return queue;
}

void TreeNetwork::State::queue_updates(const Pass& pass, HopTransfers& transfers) {
  const Parent& parent = parents[transfers.parent];
  const std::span<const std::uint32_t> child_indices = children_of(transfers.parent);
  std::vector<VirtualTime> departures;
  MessageQueue queue = queue_messages(transfers.parent, departures);
  for (std::size_t i = 0; pass.level == 1 && i < child_indices.size(); ++i) {
    const Duration delay = departures[i] - parent.received;
    const bool is_explained = transfers.arrivals[i] != kNever ? transfers.arrivals[i] - delay < parent.gives_up
                                                              : delay > (parent.gives_up - parent.received) / 2;
    was_queued[child_indices[i]] = is_explained ? 1 : 0;
  }
  queue.receive_all(transfers.arrivals, {}, transfers.parent == shape.coordinator() ? &hub_queue : nullptr);
}

// A response that has been handled is due to be passed on, behind those that have arrived meanwhile.
VirtualTime TreeNetwork::State::Relay::queue_uploads(std::uint32_t parent) {
  const Parent& receiver = tree_.parents[parent];
  Inbox& inbox = inboxes_[parent];
  std::vector<VirtualTime>& arrivals = inbox.transfers.arrivals;
  std::vector<VirtualTime> departures;
  inbox.queue = tree_.queue_messages(parent, departures);
  inbox.queue.drop_after(receiver.gives_up);
  inbox.passed_on.assign(arrivals.size(), kNever);
  inbox.before_queue = arrivals;
  std::deque<std::size_t> due;
  const auto pass_on_before = [&](VirtualTime time) {
    for (; !due.empty() && arrivals[due.front()] < time; due.pop_front())
      inbox.passed_on[due.front()] = inbox.queue.handle(arrivals[due.front()]);
  };
  VirtualTime last = receiver.received;
  const std::span<const std::uint32_t> below = tree_.children_of(parent);
  for (const KeyedIndex& next : in_order_with_drawn_ties(arrivals, tree_.sending_seed(parent))) {
    const std::size_t i = next.index;
    const std::uint32_t index = inbox.uploads[i].index;
    if (arrivals[i] == kNever) break;
    if (is_lowest(parent)) {
      const auto position = static_cast<std::size_t>(std::ranges::lower_bound(below, index) - below.begin());
      tree_.was_queued[index] = arrivals[i] - (departures[position] - receiver.received) < receiver.gives_up ? 1 : 0;
    }
    pass_on_before(arrivals[i]);
    MessageQueue queue = inbox.queue;
    last = arrivals[i] = queue.receive(arrivals[i], parent == tree_.shape.coordinator() ? &tree_.hub_queue : nullptr);
    if (last < receiver.gives_up) {
      inbox.queue = queue;
      if (index != kNotice && parent != tree_.shape.coordinator()) due.push_back(i);
    } else if (index != kNotice) {
      drops_[index] = {.time = receiver.gives_up, .has_failed = receiver.fails <= receiver.gives_up};
    }
  }
  pass_on_before(kNever);
  return last;
}

}  // namespace stakemine::network
