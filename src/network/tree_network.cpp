// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/tree_network.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/interruption.hpp"
#include "stakemine/network/availability.hpp"

#include "network/fluid_units.hpp"
#include "network/tcp_network.hpp"
#include "network/tree_hops.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace stakemine::network {
namespace {

constexpr std::size_t kChildrenOfBlock = 8192;
constexpr Duration kLost = Duration::max();

TreeShape shape_of(const TreeSetup& setup) {
  if (setup.regions == nullptr) return {setup.options, std::vector<std::uint64_t>{setup.miners.latency_s.size()}};
  std::vector<std::uint64_t> miners(setup.regions->regions.size());
  for (const std::uint32_t region : setup.miners.place) ++miners[region];
  return {setup.options, miners};
}

std::vector<std::uint32_t> homes_of_miners(const TreeSetup& setup, const TreeShape& shape) {
  std::vector<std::uint32_t> homes(setup.miners.latency_s.size());
  std::vector<std::uint64_t> placed(setup.regions == nullptr ? 1 : setup.regions->regions.size());
  for (std::size_t miner = 0; miner < homes.size(); ++miner) {
    const std::uint32_t region = setup.regions == nullptr ? 0 : setup.miners.place[miner];
    homes[miner] = shape.parent_of_miner(region, placed[region]++);
  }
  return homes;
}

}  // namespace

class TreeNetwork::State {
 public:
  explicit State(const TreeSetup& tree);

  void plan(const TransferBatch& batch);
  [[nodiscard]] bool carry_down(const TransferBatch& batch, std::span<VirtualTime> arrivals);
  [[nodiscard]] bool carry_up(const TransferBatch& batch, std::span<VirtualTime> arrivals);

  /// A parent in the current round.
  struct Parent {
    std::uint32_t first = 0, count = 0;  ///< its children with participants, in `children`
    std::uint64_t shard_bytes = 0;       ///< of all participants below it
    VirtualTime received = kNever;       ///< its message; kNever also if it was down then
    VirtualTime falls_silent = kNever;   ///< it fails, or the deadline ends the round
    VirtualTime gives_up = kNever;       ///< the same, or its time to wait ends
    VirtualTime answers = kNever;        ///< its update departs
    VirtualTime arrives = kNever;        ///< its parent takes the update; in the end: the coordinator does
    std::uint64_t updates = 0;           ///< of miners, in its own; if 0, it can only answer with an empty message
    std::uint64_t missing = 0;           ///< answers that it still wanted at `gives_up`
    bool has_lost_answer = false;
    bool needs_model = false, needs_whole_model = false;  ///< for a participant below it, as in TreeRound
    TreeTraffic traffic;
  };

  TreeShape shape;
  std::vector<std::uint32_t> home_of_miner;  ///< [miners] its parent while that has not left
  TreeHops hops;
  Availability availability;
  std::optional<double> wait_s;
  std::optional<Duration> deadline;
  std::function<std::uint64_t(std::uint64_t)> required;
  std::optional<std::uint64_t> quorum;
  std::function<MessageFate(const TreeMessage&)> fate;  ///< null: no message is lost
  bool keeps_response_times;
  HubConfig hub;      ///< its usable part
  double usable_bps;  ///< of an aggregator's link

  // These members describe the current round.
  TreeRound round;
  VirtualTime began{};
  std::vector<std::uint32_t> substitute;  ///< [parents] who has the children of each
  std::vector<Parent> parents;            ///< [parents]
  std::vector<std::uint32_t> children;    ///< by parent: indices of the batch at the lowest level, else aggregators
  std::vector<Duration> response_times;   ///< [batch], if they are kept
  std::vector<Duration> delays;           ///< like `children`: by retransmissions, or kLost; empty without losses
  bool has_all_updates = false;           ///< each child of the coordinator has sent one
  VirtualTime ends_at = kNever;           ///< the last answer to the coordinator, if some answers are empty

  // Of the whole run:
  std::vector<std::uint64_t> bytes_to_children, bytes_from_children;  ///< [parents]
  std::uint64_t dropped = 0;
  TreeLateness lateness;

 private:
  /// A batch on its way through one level.
  struct Pass {
    const TransferBatch& batch;
    std::span<VirtualTime> arrivals;
    std::uint32_t level = 1;
  };

  void choose_substitutes(std::uint32_t level);
  [[nodiscard]] std::span<const std::uint32_t> children_of(std::uint32_t parent) const {
    return std::span{children}.subspan(parents[parent].first, parents[parent].count);
  }
  [[nodiscard]] bool carry_level(const Pass& pass);
  [[nodiscard]] VirtualTime departure_of(const Pass& pass, std::uint32_t parent, std::uint32_t child) const;
  void draw_losses(const Pass& pass, std::uint32_t parent);
  /// Adds the delay of the message between the parent and its child `index`; kNever if the message is lost.
  [[nodiscard]] VirtualTime delayed(VirtualTime time, const Parent& parent, std::size_t index) const {
    if (delays.empty() || time == kNever) return time;
    return delays[parent.first + index] == kLost ? kNever : later(time, delays[parent.first + index]);
  }
  [[nodiscard]] std::size_t wanted_updates(const Pass& pass, std::size_t participants) const;
  void describe(const Pass& pass, std::uint32_t parent, HopTransfers& transfers) const;
  void deliver_messages(const Pass& pass, const HopTransfers& transfers);
  void receive(std::uint32_t aggregator, std::uint32_t level, VirtualTime time);
  void take_updates(const Pass& pass, HopTransfers& transfers);
  void count_late_updates(std::uint32_t aggregator);
};

TreeNetwork::State::State(const TreeSetup& tree)
    : shape(shape_of(tree)),
      home_of_miner(homes_of_miners(tree, shape)),
      hops(tree, shape, home_of_miner),
      availability(Availability::of_aggregators(tree.churn, shape.aggregators(), tree.miners.seed)),
      wait_s(tree.options.wait_s),
      deadline(tree.deadline),
      required(tree.required),
      quorum(tree.quorum),
      keeps_response_times(tree.keeps_response_times),
      hub(usable_hub(tree.hub, tree.miners)),
      usable_bps(payload_share(tree.miners) * tree.options.bandwidth_bps),
      substitute(shape.aggregators() + 1),
      bytes_to_children(substitute.size()),
      bytes_from_children(substitute.size()) {
  std::iota(substitute.begin(), substitute.end(), 0U);
}

// If a whole level has left, its children have nowhere to go.
void TreeNetwork::State::choose_substitutes(std::uint32_t level) {
  const std::uint32_t first = shape.first_of(level), end = shape.first_of(level + 1);
  std::uint32_t next = first;
  while (next < end && availability.has_left(next, began)) ++next;
  const bool all_have_left = next == end;
  for (std::uint32_t aggregator = end; aggregator-- > first;) {
    if (all_have_left || !availability.has_left(aggregator, began)) next = aggregator;
    substitute[aggregator] = next;
  }
}

// Finds the children with participants of each parent, and sorts them by parent.
void TreeNetwork::State::plan(const TransferBatch& batch) {
  began = batch.starts.front();
  for (std::uint32_t level = 1; level <= shape.levels(); ++level) choose_substitutes(level);
  for (std::size_t i = 0; i < batch.nodes.size(); ++i) {
    Parent& parent = parents[substitute[home_of_miner[batch.nodes[i]]]];
    ++parent.count;
    const bool lacks_model = !round.lacks_model.empty() && round.lacks_model[batch.nodes[i]] != 0;
    (lacks_model ? parent.needs_whole_model : parent.needs_model) = true;
    parent.shard_bytes +=
        batch.bytes[i] - std::min(batch.bytes[i], lacks_model ? round.whole_model_bytes : round.model_bytes);
  }
  for (std::uint32_t child = 0; child < shape.aggregators(); ++child) {
    if (parents[child].count == 0) continue;
    Parent& parent = parents[substitute[shape.parent_of(child)]];
    ++parent.count;
    parent.shard_bytes += parents[child].shard_bytes;
    parent.needs_model |= parents[child].needs_model;
    parent.needs_whole_model |= parents[child].needs_whole_model;
  }
  std::vector<std::uint32_t> next(parents.size());
  std::uint32_t total = 0;
  for (std::size_t parent = 0; parent < parents.size(); ++parent) {
    next[parent] = parents[parent].first = total;
    total += parents[parent].count;
  }
  children.resize(total);
  if (fate) delays.resize(total);
  if (keeps_response_times) response_times.resize(batch.nodes.size());
  for (std::uint32_t i = 0; i < batch.nodes.size(); ++i)
    children[next[substitute[home_of_miner[batch.nodes[i]]]]++] = i;
  for (std::uint32_t child = 0; child < shape.aggregators(); ++child)
    if (parents[child].count > 0) children[next[substitute[shape.parent_of(child)]]++] = child;
}

bool TreeNetwork::State::carry_down(const TransferBatch& batch, std::span<VirtualTime> arrivals) {
  Parent& coordinator = parents.back();
  coordinator.received = began;
  coordinator.gives_up = coordinator.falls_silent = deadline ? later(began, *deadline) : kNever;
  std::fill(arrivals.begin(), arrivals.end(), kNever);
  for (std::uint32_t level = shape.levels() + 1; level > 0; --level)
    if (!carry_level({batch, arrivals, level})) return false;
  dropped += static_cast<std::uint64_t>(std::count(arrivals.begin(), arrivals.end(), kNever));
  return true;
}

bool TreeNetwork::State::carry_up(const TransferBatch& batch, std::span<VirtualTime> arrivals) {
  std::fill(arrivals.begin(), arrivals.end(), kNever);
  for (std::uint32_t level = 1; level <= shape.levels() + 1; ++level)
    if (!carry_level({batch, arrivals, level})) return false;
  for (std::uint32_t aggregator = 0; aggregator < shape.aggregators(); ++aggregator) count_late_updates(aggregator);
  const auto top = children_of(shape.coordinator());
  has_all_updates = std::all_of(top.begin(), top.end(), [&](std::uint32_t child) {
    return parents[child].updates > 0 && parents[child].arrives != kNever;
  });
  if (!has_all_updates && !deadline) {
    ends_at = began;
    for (const std::uint32_t child : top) ends_at = std::max(ends_at, parents[child].arrives);
  }
  // What a parent has taken reaches the coordinator with that parent's own update.
  for (std::uint32_t parent = shape.aggregators(); parent-- > 0;)
    for (const std::uint32_t child : children_of(parent)) {
      VirtualTime& arrival = parent < shape.first_of(2) ? arrivals[child] : parents[child].arrives;
      if (arrival != kNever) arrival = parents[parent].arrives;
    }
  for (std::size_t i = 0; i < arrivals.size(); ++i)
    if (batch.starts[i] != kNever && arrivals[i] == kNever) ++dropped;
  return true;
}

// Parents that share no border do not affect each other, and are carried in parallel.
bool TreeNetwork::State::carry_level(const Pass& pass) {
  const Direction direction = pass.batch.direction;
  const auto settle = [&](HopTransfers& transfers) {
    direction == Direction::to_node ? deliver_messages(pass, transfers) : take_updates(pass, transfers);
  };
  std::vector<HopTransfers> together;
  std::vector<std::vector<std::uint32_t>> blocks;
  std::size_t in_block = kChildrenOfBlock;
  for (std::uint32_t parent = shape.first_of(pass.level); parent < shape.first_of(pass.level + 1); ++parent) {
    if (parents[parent].received == kNever) continue;
    if (fate) draw_losses(pass, parent);
    if (hops.has_borders()) {
      describe(pass, parent, together.emplace_back());
      if (hops.crosses_border(direction, together.back())) continue;
      together.pop_back();
    }
    if (in_block >= kChildrenOfBlock) {
      blocks.emplace_back();
      in_block = 0;
    }
    blocks.back().push_back(parent);
    in_block += parents[parent].count;
  }
  hops.carry_together(direction, together);
  for (HopTransfers& transfers : together) settle(transfers);

  const BlockRunner within_star = blocks.size() == 1 ? pass.batch.runner : BlockRunner{};
  std::vector<std::uint8_t> never_ends(blocks.size());
  run_blocks(pass.batch.runner, blocks.size(), [&](std::size_t block) {
    HopTransfers transfers;
    for (const std::uint32_t parent : blocks[block]) {
      interruption_point();
      describe(pass, parent, transfers);
      if (hops.carry(direction, transfers, within_star)) {
        settle(transfers);
      } else {
        never_ends[block] = 1;
      }
    }
  });
  return std::count(never_ends.begin(), never_ends.end(), 1) == 0;
}

VirtualTime TreeNetwork::State::departure_of(const Pass& pass, std::uint32_t parent, std::uint32_t child) const {
  if (pass.batch.direction == Direction::to_node) return parents[parent].received;
  return pass.level == 1 ? pass.batch.starts[child] : parents[child].answers;
}

void TreeNetwork::State::draw_losses(const Pass& pass, std::uint32_t parent) {
  const std::span<const std::uint32_t> own = children_of(parent);
  for (std::size_t i = 0; i < own.size(); ++i) {
    const VirtualTime departure = departure_of(pass, parent, own[i]);
    if (departure == kNever) continue;
    const MessageFate drawn = fate({.child = pass.level == 1 ? pass.batch.nodes[own[i]] : own[i],
                                    .child_is_miner = pass.level == 1,
                                    .direction = pass.batch.direction,
                                    .request = round.request,
                                    .departure = departure});
    delays[parents[parent].first + i] = drawn.lost ? kLost : drawn.retransmission_delay;
  }
}

void TreeNetwork::State::describe(const Pass& pass, std::uint32_t parent, HopTransfers& transfers) const {
  const std::span<const std::uint32_t> own = children_of(parent);
  const bool is_downward = pass.batch.direction == Direction::to_node;
  transfers.parent = parent;
  transfers.cancelled = parents[parent].gives_up;
  transfers.children.resize(own.size());
  transfers.bytes.resize(own.size());
  transfers.starts.assign(is_downward ? 1 : own.size(), parents[parent].received);
  for (std::size_t i = 0; i < own.size(); ++i) {
    const std::uint32_t child = own[i];
    if (pass.level == 1) {
      transfers.children[i] = pass.batch.nodes[child];
      transfers.bytes[i] = pass.batch.bytes[child];
    } else {
      transfers.children[i] = child;
      const std::uint64_t answer_bytes = parents[child].updates > 0 ? round.result_bytes : 0;
      const std::uint64_t model_bytes = (parents[child].needs_model ? round.model_bytes : 0) +
                                        (parents[child].needs_whole_model ? round.whole_model_bytes : 0);
      transfers.bytes[i] = is_downward ? model_bytes + parents[child].shard_bytes : answer_bytes;
    }
    if (!is_downward) transfers.starts[i] = delayed(departure_of(pass, parent, child), parents[parent], i);
  }
}

void TreeNetwork::State::deliver_messages(const Pass& pass, const HopTransfers& transfers) {
  Parent& parent = parents[transfers.parent];
  const std::span<const std::uint32_t> own = children_of(transfers.parent);
  std::uint64_t sent = 0, delivered = 0;
  for (std::size_t i = 0; i < own.size(); ++i) {
    sent += transfers.bytes[i];
    const bool is_lost = !delays.empty() && delays[parent.first + i] == kLost;
    const VirtualTime arrival = is_lost ? transfers.arrivals[i] : delayed(transfers.arrivals[i], parent, i);
    if (arrival >= parent.gives_up) {
      if (!is_lost) ++parent.traffic.cancelled;
      continue;
    }
    delivered += transfers.bytes[i];
    if (is_lost) continue;
    if (pass.level == 1) {
      pass.arrivals[own[i]] = arrival;
    } else {
      receive(own[i], pass.level - 1, arrival);
    }
  }
  parent.traffic.messages += own.size();
  parent.traffic.bytes += sent;
  bytes_to_children[transfers.parent] += delivered;
}

void TreeNetwork::State::receive(std::uint32_t aggregator, std::uint32_t level, VirtualTime time) {
  const VirtualTime fails = availability.next_down(aggregator, began, time);
  if (fails == time) return;
  Parent& own = parents[aggregator];
  own.received = time;
  own.falls_silent = std::min(fails, parents.back().falls_silent);
  own.gives_up = std::min(own.falls_silent, wait_s ? later(time, duration_from_seconds(level * *wait_s)) : kNever);
}

std::size_t TreeNetwork::State::wanted_updates(const Pass& pass, std::size_t participants) const {
  if (pass.level > 1) return participants;
  const std::uint64_t all = pass.batch.nodes.size();
  if (quorum) return (std::min(*quorum, all) * participants + all - 1) / all;
  return required ? std::min(participants, required(participants)) : participants;
}

void TreeNetwork::State::take_updates(const Pass& pass, HopTransfers& transfers) {
  Parent& parent = parents[transfers.parent];
  const std::span<const std::uint32_t> own = children_of(transfers.parent);
  const std::size_t wanted = wanted_updates(pass, own.size());
  const VirtualTime stops = keep_first_arrivals(transfers.arrivals, wanted, parent.gives_up);
  std::uint64_t taken = 0, bytes = 0;
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (transfers.arrivals[i] == kNever) {
      if (transfers.starts[i] != kNever) ++parent.traffic.cancelled;
      if (pass.level > 1) parents[own[i]].has_lost_answer = transfers.starts[i] == kNever;
      continue;
    }
    parent.updates += pass.level == 1 ? 1 : parents[own[i]].updates;
    (pass.level == 1 ? pass.arrivals[own[i]] : parents[own[i]].arrives) = transfers.arrivals[i];
    if (pass.level == 1 && keeps_response_times) response_times[own[i]] = transfers.arrivals[i] - parent.received;
    ++taken;
    bytes += transfers.bytes[i];
  }
  parent.missing = wanted - taken;
  const bool is_awaited_forever = !deadline && pass.level == shape.levels();
  if ((taken > 0 || is_awaited_forever) && stops < parent.falls_silent) parent.answers = stops;
  parent.traffic.messages += taken;
  parent.traffic.bytes += bytes;
  bytes_from_children[transfers.parent] += bytes;
}

void TreeNetwork::State::count_late_updates(std::uint32_t aggregator) {
  const Parent &own = parents[aggregator], &above = parents[substitute[shape.parent_of(aggregator)]];
  const auto ended_wait = [](const Parent& one) { return one.missing > 0 && one.gives_up < one.falls_silent; };
  const auto met_deadline = [&](const Parent& one) { return one.gives_up == parents.back().gives_up; };
  if (aggregator < shape.first_of(2) && ended_wait(own))
    lateness.after_wait += std::min(own.missing, own.traffic.cancelled);
  if (own.arrives != kNever) return;
  if (own.answers == kNever) {
    if (met_deadline(own)) lateness.held += own.updates;
  } else if (!own.has_lost_answer) {
    if (ended_wait(above)) lateness.after_wait += own.updates;
    if (met_deadline(above)) lateness.on_the_way += own.updates;
  }
}

TreeNetwork::TreeNetwork(const TreeSetup& setup)
    : Network(static_cast<std::uint32_t>(setup.miners.latency_s.size())), state_(std::make_unique<State>(setup)) {}

TreeNetwork::~TreeNetwork() = default;

void TreeNetwork::lose_messages(std::function<MessageFate(const TreeMessage&)> fate) {
  state_->fate = std::move(fate);
}

void TreeNetwork::begin_round(const TreeRound& round) {
  state_->round = round;
  state_->parents.assign(state_->substitute.size(), {});
  state_->has_all_updates = false;
  state_->ends_at = kNever;
}

bool TreeNetwork::carry(const TransferBatch& batch, VirtualTime before, std::span<VirtualTime> arrivals) {
  STAKEMINE_ASSERT(before == kNever, "a request over a tree may end early");
  STAKEMINE_ASSERT(state_->parents.size() == state_->substitute.size(), "a round has begun");
  if (batch.direction == Direction::to_hub) return state_->carry_up(batch, arrivals);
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

TreeLoad TreeNetwork::load_of(std::uint32_t level) const {
  TreeLoad load;
  const auto busy_s = [&](std::uint64_t bytes) {
    return kBitsPerByte * static_cast<double>(bytes) / state_->usable_bps;
  };
  for (std::uint32_t parent = shape().first_of(level); parent < shape().first_of(level + 1); ++parent) {
    load.to_children += state_->bytes_to_children[parent];
    load.from_children += state_->bytes_from_children[parent];
    load.busy_to_children_s = std::max(load.busy_to_children_s, busy_s(state_->bytes_to_children[parent]));
    load.busy_from_children_s = std::max(load.busy_from_children_s, busy_s(state_->bytes_from_children[parent]));
  }
  return load;
}

TreeLateness TreeNetwork::lateness() const {
  return state_->lateness;
}

HubTraffic TreeNetwork::traffic() const {
  const std::uint64_t down = state_->bytes_to_children.back(), up = state_->bytes_from_children.back();
  return {down, up, kBitsPerByte * static_cast<double>(down) / state_->hub.from_hub_bps(),
          kBitsPerByte * static_cast<double>(up) / state_->hub.to_hub_bps()};
}

std::uint64_t TreeNetwork::dropped() const {
  return state_->dropped;
}

Duration TreeNetwork::lookahead() const {
  return state_->hops.shortest_latency();
}

void TreeNetwork::serialize(Archive& archive) {
  archive(state_->bytes_to_children, state_->bytes_from_children, state_->dropped);
  archive(state_->lateness.after_wait, state_->lateness.held, state_->lateness.on_the_way);
}

}  // namespace stakemine::network
