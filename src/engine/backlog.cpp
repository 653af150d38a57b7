// SPDX-License-Identifier: Apache-2.0
#include "engine/backlog.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::engine {

void Backlog::add(const Entry& entry) {
  std::size_t node = unused_;
  if (node == kNone) {
    node = nodes_.size();
    nodes_.emplace_back();
  }
  unused_ = nodes_[node].next;
  nodes_[node] = {entry, kNone};
  const std::size_t index = entry.message.target - first_actor_;
  Queue& queue = queues_[index];
  if (queue.weight == 0) ++actors_with_mail_;
  (queue.weight == 0 ? queue.oldest : nodes_[queue.newest].next) = node;
  queue.newest = node;
  queue.weight += entry.weight;
  weight_ += entry.weight;
  if (!std::exchange(queue.has_turn, true)) turns_.push_back(index);
  if (fullest_ != kNone && queue.weight > queues_[fullest_].weight) fullest_ = kNone;
}

Backlog::Entry Backlog::take_in_turn() {
  STAKEMINE_ASSERT(!empty());
  while (true) {
    const std::size_t index = turns_.front();
    turns_.pop_front();
    Queue& queue = queues_[index];
    queue.has_turn = queue.weight > 0;
    if (!queue.has_turn) continue;
    turns_.push_back(index);
    return take(queue);
  }
}

Backlog::Entry Backlog::take_from_fullest() {
  STAKEMINE_ASSERT(is_crowded());
  if (fullest_ == kNone || queues_[fullest_].weight < 2)
    fullest_ = static_cast<std::size_t>(std::ranges::max_element(queues_, {}, &Queue::weight) - queues_.begin());
  return take(queues_[fullest_]);
}

Backlog::Entry Backlog::take(Queue& queue) {
  Node& node = nodes_[queue.oldest];
  unused_ = std::exchange(queue.oldest, std::exchange(node.next, unused_));
  queue.weight -= node.entry.weight;
  weight_ -= node.entry.weight;
  if (queue.weight == 0) --actors_with_mail_;
  return node.entry;
}

}  // namespace stakemine::engine
