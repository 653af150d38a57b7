// SPDX-License-Identifier: Apache-2.0
#include "network/tree/tree_network.hpp"

#include "stakemine/core/assert.hpp"

#include "network/carried_bytes.hpp"
#include "network/tree/tree_relay.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::network {

TreeNetwork::TreeNetwork(const TreeSetup& setup)
    : Network(static_cast<std::uint32_t>(setup.miners.latency_s.size())), state_(std::make_unique<State>(setup)) {}

TreeNetwork::~TreeNetwork() = default;

void TreeNetwork::lose_messages(std::function<MessageFate(const TreeMessage&)> fate) {
  state_->fate = std::move(fate);
}

void TreeNetwork::fail_with_miners(std::function<VirtualTime(std::uint32_t, VirtualTime)> fails_at) {
  state_->miner_fails_at = std::move(fails_at);
}

void TreeNetwork::cut_transfers(std::function<VirtualTime(const TreeMessage&, MessageFate&, Duration)> arrival) {
  state_->arrival_with_cuts = std::move(arrival);
}

void TreeNetwork::attach(std::unique_ptr<Network> direct_links) {
  state_->attached = std::move(direct_links);
}

Network* TreeNetwork::attached() const {
  return state_->attached.get();
}

std::uint32_t TreeNetwork::miners() const {
  return static_cast<std::uint32_t>(state_->home_of_miner.size());
}

bool TreeNetwork::relays_updates() const {
  return state_->relays_updates;
}

VirtualTime TreeNetwork::sent_to(std::uint32_t miner) const {
  return state_->parents[parent_of_miner(miner)].received;
}

TreePassage TreeNetwork::passage_of(std::uint32_t miner) const {
  // A leader that has failed sends nothing.
  if (state_->parents.back().received == kNever) return {.fate = TreePassage::Fate::failed, .stopped = {}};
  const std::uint32_t index = state_->index_of_miner[miner];
  TreePassage passage = state_->passage_of(parent_of_miner(miner), index);
  if (state_->relay != nullptr) passage.fate = state_->relay->fate_of(index, passage);
  return passage;
}

const TreeNetwork::State::Parent& TreeNetwork::State::first_to_stop(std::uint32_t from) const {
  std::uint32_t first = from;
  for (std::uint32_t above = from; above != shape.coordinator();) {
    above = substitute[shape.parent_of(above)];
    if (parents[above].stops < parents[first].stops) first = above;
  }
  return parents[first];
}

// The lowest hop that an update has not passed decides. A parent that stops also ends all waits below it.
TreePassage TreeNetwork::State::passage_of(std::uint32_t aggregator, std::uint32_t index) const {
  using Fate = TreePassage::Fate;
  const auto parent_of = [&](std::uint32_t child) { return substitute[shape.parent_of(child)]; };
  const auto has_crashed = [](const State::Parent& node) { return node.fails <= node.stops; };
  const State::Parent &lowest = parents[aggregator], &ender = first_to_stop(aggregator);
  TreePassage passage{.fate = has_crashed(ender) ? Fate::failed : Fate::held_up,
                      .was_taken = own_hops[index].was_taken,
                      .stopped = ender.stops,
                      .received_share = carried_share(lowest.received, of_miners[index].ends, ender.stops),
                      .lost_request = own_hops[index].lost_request,
                      .lost_response = own_hops[index].lost_response};
  if (forwarding && relay == nullptr) passage.due = parents.back().gives_up;
  if (!passage.was_taken && lowest.received <= ender.stops) {
    if (&ender == &lowest && !has_crashed(lowest)) passage.fate = lowest.missing > 0 ? Fate::missed : Fate::not_needed;
    if (passage.fate == Fate::missed && !was_queued.empty() && was_queued[index] != 0) passage.fate = Fate::held_up;
    return passage;
  }
  for (std::uint32_t child = aggregator; child != shape.coordinator(); child = parent_of(child)) {
    const State::Parent &hop = parents[child], &above = first_to_stop(parent_of(child));
    if (hop.taken <= above.stops || parents[parent_of(child)].received > above.stops) continue;
    const bool is_lost = hop.has_lost_request || (hop.answers < above.stops && hop.has_lost_answer);
    passage.fate = is_lost || hop.fails <= above.stops || has_crashed(above) ? Fate::failed : Fate::held_up;
    break;
  }
  return passage;
}

void TreeNetwork::begin_round(const TreeRound& round) {
  state_->round = round;
  state_->parents.assign(state_->substitute.size(), {});
  state_->has_all_updates = false;
  state_->ends_at = kNever;
  state_->relay = round.is_relayed || relays_updates() ? std::make_unique<State::Relay>(*state_) : nullptr;
}

std::uint64_t TreeNetwork::request() const {
  return state_->round.request;
}

void TreeNetwork::end_round(VirtualTime end) {
  if (state_->relay != nullptr) state_->relay->end_at(end);
  state_->messages_of_aggregators += round_traffic().messages - state_->parents.back().traffic.messages;
}

bool TreeNetwork::carry(const TransferBatch& batch, VirtualTime before, std::span<VirtualTime> arrivals) {
  STAKEMINE_ASSERT(before == kNever, "a request over a tree may end early");
  STAKEMINE_ASSERT(state_->parents.size() == state_->substitute.size(), "a round has begun");
  if (batch.direction == Direction::to_hub)
    return state_->relay != nullptr ? state_->relay->carry_up(batch, arrivals) : state_->carry_up(batch, arrivals);
  state_->plan(batch);
  return state_->carry_down(batch, arrivals);
}

void TreeNetwork::do_submit(std::span<const Transfer> transfers) {
  STAKEMINE_ASSERT(transfers.empty(), "a tree carries only batches");
}

bool TreeNetwork::completes_request() const {
  return state_->has_all_updates;
}

VirtualTime TreeNetwork::request_ends_at() const {
  return state_->ends_at;
}

TreeTraffic TreeNetwork::round_traffic() const {
  TreeTraffic total;
  for (const State::Parent& parent : state_->parents) {
    total.messages += parent.traffic.messages;
    total.bytes += parent.traffic.bytes;
    total.cancelled += parent.traffic.cancelled;
  }
  return total;
}

std::span<const Duration> TreeNetwork::response_times() const {
  return state_->response_times;
}

const TreeShape& TreeNetwork::shape() const {
  return state_->shape;
}

std::uint32_t TreeNetwork::parent_of_miner(std::uint32_t miner) const {
  return state_->substitute[state_->home_of_miner[miner]];
}

std::uint32_t TreeNetwork::parent_of(std::uint32_t aggregator) const {
  return state_->substitute[state_->shape.parent_of(aggregator)];
}

RouteLink TreeNetwork::link_of_aggregator(std::uint32_t miner, Direction direction) const {
  const std::size_t way = direction == Direction::to_node ? 0 : 1;
  return {2 * std::size_t{parent_of_miner(miner)} + way, "aggregator", state_->usable_bps / kBitsPerByte};
}

double TreeNetwork::longest_wait_s() const {
  if (state_->forwarding && state_->relay == nullptr) return state_->forwarding->lowest_cutoff_s();
  return state_->wait_s.value_or(HUGE_VAL);
}

TreeLoad TreeNetwork::load_of(std::uint32_t level) const {
  TreeLoad load;
  const auto busy_s = [&](double bytes) { return kBitsPerByte * bytes / state_->usable_bps; };
  double to_children = 0, from_children = 0;
  for (std::uint32_t parent = shape().first_of(level); parent < shape().first_of(level + 1); ++parent) {
    to_children += state_->bytes_to_children[parent];
    from_children += state_->bytes_from_children[parent];
    load.busy_to_children_s = std::max(load.busy_to_children_s, busy_s(state_->bytes_to_children[parent]));
    load.busy_from_children_s = std::max(load.busy_from_children_s, busy_s(state_->bytes_from_children[parent]));
  }
  load.to_children = byte_count(to_children);
  load.from_children = byte_count(from_children);
  return load;
}

std::optional<std::uint64_t> TreeNetwork::messages_of_aggregators() const {
  if (state_->message_time == Duration{0}) return std::nullopt;
  return state_->messages_of_aggregators;
}

TreeLateness TreeNetwork::lateness() const {
  return state_->lateness;
}

HubTraffic TreeNetwork::traffic() const {
  const HubTraffic direct = attached() != nullptr ? attached()->traffic() : HubTraffic{};
  HubTraffic all = hub_traffic(state_->bytes_to_children.back() + direct.sent_bytes,
                               state_->bytes_from_children.back() + direct.received_bytes, state_->hub);
  all.busy_to_nodes_s += state_->earlier_hubs.busy_to_nodes_s;
  all.busy_to_hub_s += state_->earlier_hubs.busy_to_hub_s;
  return all;
}

void TreeNetwork::replace_hub(const HubConfig& hub) {
  const HubTraffic before = traffic();
  state_->hub = state_->hops.replace_hub(hub);
  state_->replaced_hub = hub;
  if (state_->forwarding) state_->forwarding->forget_times();
  const HubTraffic after = traffic();
  state_->earlier_hubs.busy_to_nodes_s += before.busy_to_nodes_s - after.busy_to_nodes_s;
  state_->earlier_hubs.busy_to_hub_s += before.busy_to_hub_s - after.busy_to_hub_s;
  if (attached() != nullptr) attached()->replace_hub(hub);
}

std::uint64_t TreeNetwork::dropped() const {
  return state_->dropped;
}

Duration TreeNetwork::lookahead() const {
  return std::min(state_->hops.shortest_latency(), attached() != nullptr ? attached()->lookahead() : Duration::max());
}

void TreeNetwork::serialize(Archive& archive) {
  archive(state_->bytes_to_children, state_->bytes_from_children, state_->dropped);
  archive(state_->lateness.after_wait, state_->lateness.held, state_->lateness.on_the_way);
  if (messages_of_aggregators()) archive(state_->messages_of_aggregators);
  if (attached() == nullptr) return;
  attached()->serialize(archive);
  archive(state_->replaced_hub, state_->earlier_hubs);
  if (archive.reads() && state_->replaced_hub) state_->hub = state_->hops.replace_hub(*state_->replaced_hub);
}

}  // namespace stakemine::network
