// SPDX-License-Identifier: Apache-2.0
#include "network/tree_state.hpp"

#include "stakemine/core/interruption.hpp"

#include "network/carried_bytes.hpp"
#include "network/tcp_network.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::network {
namespace {

constexpr std::size_t kChildrenOfBlock = 8192;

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
  of_miners.assign(batch.nodes.size(), {});
  of_aggregators.assign(parents.size(), {});
  was_taken.assign(batch.nodes.size(), 0);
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
  for (std::size_t i = 0; i < own.size(); ++i) {
    (pass.level == 1 ? of_miners : of_aggregators)[own[i]] = {transfers.arrivals[i], transfers.bytes[i]};
    const bool is_lost = !delays.empty() && delays[parent.first + i] == kLost;
    if (pass.level > 1) {
      parents[own[i]].has_lost_request = is_lost;
      parents[own[i]].fails = availability.next_down(own[i], began, parent.received);
    }
    const VirtualTime arrival = is_lost ? transfers.arrivals[i] : delayed(transfers.arrivals[i], parent, i);
    if (arrival >= parent.gives_up) {
      if (!is_lost) ++parent.traffic.cancelled;
      continue;
    }
    if (is_lost) continue;
    if (pass.level == 1) {
      pass.arrivals[own[i]] = arrival;
    } else {
      receive(own[i], pass.level - 1, arrival);
    }
  }
  parent.traffic.messages += own.size();
}

void TreeNetwork::State::receive(std::uint32_t aggregator, std::uint32_t level, VirtualTime time) {
  Parent& own = parents[aggregator];
  if (own.fails <= time) return;
  own.received = time;
  own.falls_silent = std::min(own.fails, parents.back().falls_silent);
  own.gives_up = std::min(own.falls_silent, wait_s ? later(time, duration_from_seconds(level * *wait_s)) : kNever);
}

std::size_t TreeNetwork::State::wanted_updates(const Pass& pass, std::size_t participants) const {
  if (pass.level > 1) return participants;
  const std::uint64_t all = pass.batch.nodes.size();
  if (quorum) return (std::min(*quorum, all) * participants + all - 1) / all;
  return required ? std::min(participants, required(participants)) : participants;
}

void TreeNetwork::State::break_uploads(const Pass& pass, HopTransfers& transfers) {
  if (pass.level == 1 && !miner_fails_at) return;
  const std::span<const std::uint32_t> own = children_of(transfers.parent);
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (transfers.starts[i] == kNever) continue;
    const VirtualTime fails = pass.level == 1 ? miner_fails_at(transfers.children[i], pass.batch.starts[own[i]])
                                              : parents[own[i]].falls_silent;
    if (fails < std::min(transfers.arrivals[i], transfers.cancelled))
      transfers.starts[i] = transfers.arrivals[i] = kNever;
  }
}

void TreeNetwork::State::count_bytes(const Pass& pass, const HopTransfers& transfers,
                                     std::span<const VirtualTime> ends) {
  Parent& parent = parents[transfers.parent];
  const std::span<const std::uint32_t> own = children_of(transfers.parent);
  CarriedBytes down{parent.stops}, up{parent.stops};
  for (std::size_t i = 0; i < own.size(); ++i) {
    const Download& download = (pass.level == 1 ? of_miners : of_aggregators)[own[i]];
    down.add(parent.received, download.ends, download.bytes);
    up.add(transfers.starts[i], ends[i], transfers.bytes[i]);
  }
  const bool is_hub = transfers.parent == shape.coordinator();
  const double sent = down.finished() + down.partial(is_hub ? hub.from_hub_bps() : usable_bps);
  const double received = up.finished() + up.partial(is_hub ? hub.to_hub_bps() : usable_bps);
  bytes_to_children[transfers.parent] += sent;
  bytes_from_children[transfers.parent] += received;
  parent.traffic.bytes += byte_count(sent + received);
}

void TreeNetwork::State::take_updates(const Pass& pass, HopTransfers& transfers) {
  Parent& parent = parents[transfers.parent];
  const std::span<const std::uint32_t> own = children_of(transfers.parent);
  const std::size_t wanted = wanted_updates(pass, own.size());
  break_uploads(pass, transfers);
  const std::vector<VirtualTime> ends = transfers.arrivals;
  const VirtualTime stops = keep_first_arrivals(transfers.arrivals, wanted, parent.gives_up, round.tie_seed);
  parent.stops = stops;
  count_bytes(pass, transfers, ends);
  std::uint64_t taken = 0;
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
    if (pass.level == 1) was_taken[own[i]] = 1;
    if (pass.level > 1) parents[own[i]].taken = transfers.arrivals[i];
  }
  parent.missing = wanted - taken;
  const bool is_awaited_forever = !deadline && pass.level == shape.levels();
  if ((taken > 0 || is_awaited_forever) && stops < parent.falls_silent) parent.answers = stops;
  parent.traffic.messages += taken;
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

}  // namespace stakemine::network
