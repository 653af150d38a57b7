// SPDX-License-Identifier: Apache-2.0
#include "network/tree/tree_path.hpp"

#include "network/tree/tree_relay.hpp"

#include <algorithm>

namespace stakemine::network {

// If an answer is missing, the parent has waited for the child that is furthest from giving one.
void TreeNetwork::State::note_awaited(const HopTransfers& transfers, std::span<const VirtualTime> ends) {
  Parent& parent = parents[transfers.parent];
  const auto last = std::ranges::find(transfers.arrivals, parent.stops);
  const auto child =
      static_cast<std::size_t>(last != transfers.arrivals.end() ? last - transfers.arrivals.begin()
                                                                : std::ranges::max_element(ends) - ends.begin());
  const MessageFate drawn = fate_of(parent, child);
  parent.awaited = {.child = children[parent.first + child],
                    .is_lost = drawn.lost,
                    .passed = ends[child],
                    .handled = transfers.arrivals[child],
                    .delay = drawn.delay(),
                    .bytes = transfers.bytes[child]};
}

std::optional<std::uint32_t> TreeNetwork::awaited_index() const {
  if (state_->relay != nullptr) return std::nullopt;
  std::uint32_t node = shape().coordinator();
  for (std::uint32_t level = 0; level <= shape().levels(); ++level) {
    const State::Parent& parent = state_->parents[node];
    node = parent.awaited.child.value_or(state_->children[parent.first]);
  }
  return node;
}

TreeLeg TreeNetwork::State::leg_down(std::uint32_t parent, std::uint32_t child) const {
  const bool is_miner = parent < shape.first_of(2);
  const std::uint32_t index = is_miner ? index_of_miner[child] : child;
  const Download& download = (is_miner ? of_miners : of_aggregators)[index];
  TreeLeg leg{.due = parents[parent].received};
  if (leg.due == kNever) return leg;
  leg.departed = leg.due;
  if (message_time > Duration{0}) {
    std::vector<VirtualTime> departures;
    queue_messages(parent, departures);
    const std::span<const std::uint32_t> child_indices = children_of(parent);
    leg.departed =
        departures[static_cast<std::size_t>(std::ranges::find(child_indices, index) - child_indices.begin())];
  }
  leg.passed = download.ends;
  leg.handled = is_miner ? leg.passed : later(leg.passed, message_time);
  leg.alone = hops.time_alone(Direction::to_node, parent, child, download.bytes);
  leg.is_lost = is_miner ? own_hops[index].lost_request : parents[child].has_lost_request;
  return leg;
}

TreeLeg TreeNetwork::State::leg_up(std::uint32_t parent, std::uint32_t child) const {
  const Awaited& answer = parents[parent].awaited;
  return {.departed = parent < shape.first_of(2) ? kNever : parents[child].answers,
          .passed = answer.passed,
          .handled = answer.handled,
          .alone = duration_from_seconds(seconds(hops.time_alone(Direction::to_hub, parent, child, answer.bytes)) +
                                         seconds(answer.delay)),
          .is_lost = answer.is_lost};
}

TreeLeg TreeNetwork::State::Relay::leg_up(std::uint32_t parent, std::uint32_t index) const {
  if (parent >= inboxes_.size()) return {};
  const Inbox& inbox = inboxes_[parent];
  const HopTransfers& transfers = inbox.transfers;
  const auto upload = std::ranges::find(inbox.uploads, index, &Upload::index);
  if (upload == inbox.uploads.end()) return {};
  const auto i = static_cast<std::size_t>(upload - inbox.uploads.begin());
  const Duration alone = tree_.hops.time_alone(Direction::to_hub, parent, transfers.children[i], transfers.bytes[i]);
  return {.departed = upload->departure,
          .passed = (inbox.before_queue.empty() ? transfers.arrivals : inbox.before_queue)[i],
          .handled = transfers.arrivals[i],
          .alone = duration_from_seconds(seconds(alone) + seconds(upload->fate.delay())),
          .is_lost = upload->fate.lost};
}

TreePath TreeNetwork::path_of(std::uint32_t miner, VirtualTime end) {
  State& tree = *state_;
  const auto ends_pause = [&](std::uint32_t aggregator, VirtualTime time) {
    return time != kNever && time > tree.began && aggregator != shape().coordinator() &&
           tree.availability.down_at(aggregator, WhenDown::pause, time - Duration{1}) < time;
  };
  TreePath path;
  for (std::uint32_t child = miner, level = 0; level <= shape().levels(); ++level) {
    const std::uint32_t parent = level == 0 ? parent_of_miner(miner) : parent_of(child);
    TreeStep step{.down = tree.leg_down(parent, child),
                  .up = tree.relay != nullptr ? tree.relay->leg_up(parent, tree.index_of_miner[miner])
                                              : tree.leg_up(parent, child),
                  .stops = tree.parents[parent].stops,
                  .fails = level == 0 ? kNever : tree.parents[child].fails};
    // An aggregator that has the update and sends nothing is busy, or pauses, until it falls silent.
    if (level > 0 && step.up.departed == kNever && path.steps.front().up.handled < tree.parents[child].gives_up)
      step.up.departed = tree.parents[child].falls_silent;
    step.down.follows_pause = ends_pause(parent, step.down.due);
    step.up.follows_pause = level > 0 && ends_pause(child, step.up.departed);
    if (step.up.departed != kNever) step.up.due = step.up.follows_pause ? step.up.departed : tree.began;
    // Only the hops above the lowest aggregators share borders.
    std::vector<TreeHops::Ends> hops{{parent, child}};
    for (std::uint32_t other = 0; level == 1 && other < shape().size_of(1); ++other)
      if (other != child && tree.parents[other].count > 0) hops.push_back({parent_of(other), other});
    step.down.link = tree.hops.fullest_link(Direction::to_node, hops.front(), hops);
    step.up.link = tree.hops.fullest_link(Direction::to_hub, hops.front(), hops);
    path.steps.insert(path.steps.begin(), std::move(step));
    child = parent;
  }
  tree.hub_queue.drop_after(end);
  path.deepest_queue = tree.hub_queue.take(end);
  return path;
}

}  // namespace stakemine::network
