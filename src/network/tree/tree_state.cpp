// SPDX-License-Identifier: Apache-2.0
#include "network/tree/tree_state.hpp"

#include "core/interruption.hpp"
#include "network/carried_bytes.hpp"
#include "network/tcp_network.hpp"
#include "network/tree/tree_relay.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::network {
namespace {

constexpr std::size_t kChildrenOfBlock = 8192;

TreeShape shape_of(const TreeSetup& setup) {
  STAKEMINE_ASSERT(setup.options.bandwidth_bps && setup.options.latency_s, "the aggregators have a link");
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
      relays_updates(tree.relays_updates),
      hub(usable_hub(tree.hub, tree.miners)),
      usable_bps(payload_share(tree.miners) * *tree.options.bandwidth_bps),
      message_time(tree.message_time),
      substitute(shape.aggregators() + 1),
      index_of_miner(home_of_miner.size()),
      bytes_to_children(substitute.size()),
      bytes_from_children(substitute.size()) {
  std::iota(substitute.begin(), substitute.end(), 0U);
  if (deadline && !wait_s) forwarding.emplace(shape, hops, *deadline, message_time);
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
    const std::uint64_t models = round.models.empty() ? 1 : round.models[i];
    parent.shard_bytes +=
        batch.bytes[i] - std::min(batch.bytes[i], models * (lacks_model ? round.whole_model_bytes : round.model_bytes));
    index_of_miner[batch.nodes[i]] = static_cast<std::uint32_t>(i);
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
  if (message_time > Duration{0}) was_queued.assign(batch.nodes.size(), 0);
  of_miners.assign(batch.nodes.size(), {});
  of_aggregators.assign(parents.size(), {});
  own_hops.assign(batch.nodes.size(), {});
  if (fate) fates.resize(total);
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

std::vector<HopTransfers> TreeNetwork::State::all_sums() const {
  std::vector<HopTransfers> all;
  for (std::uint32_t parent = shape.first_of(2); parent <= shape.coordinator(); ++parent) {
    const std::span<const std::uint32_t> senders = children_of(parent);
    if (senders.empty()) continue;
    HopTransfers& sums = all.emplace_back();
    sums.parent = parent;
    sums.children.assign(senders.begin(), senders.end());
    sums.starts.assign(senders.size(), VirtualTime{});
    sums.bytes.assign(senders.size(), round.result_bytes);
  }
  return all;
}

bool TreeNetwork::State::carry_up(const TransferBatch& batch, std::span<VirtualTime> arrivals) {
  if (forwarding) forwarding->begin_request(all_sums(), began);
  std::fill(arrivals.begin(), arrivals.end(), kNever);
  for (std::uint32_t level = 1; level <= shape.levels() + 1; ++level)
    if (!carry_level({batch, arrivals, level})) return false;
  for (std::uint32_t aggregator = 0; aggregator < shape.aggregators(); ++aggregator) count_late_updates(aggregator);
  const auto top = children_of(shape.coordinator());
  has_all_updates = std::all_of(top.begin(), top.end(), [&](std::uint32_t child) {
    return parents[child].updates > 0 && parents[child].arrives != kNever;
  });
  if (!has_all_updates) {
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

// Parents that share no border do not affect each other, and are carried in parallel, unless hops can be cut.
bool TreeNetwork::State::carry_level(const Pass& pass) {
  const Direction direction = pass.batch.direction;
  const auto settle = [&](HopTransfers& transfers) {
    if (direction == Direction::to_node) {
      deliver_messages(pass, transfers);
    } else {
      take_updates(pass, transfers);
    }
  };
  std::vector<HopTransfers> together;
  std::vector<std::vector<std::uint32_t>> blocks;
  std::size_t in_block = 0;
  for (std::uint32_t parent = shape.first_of(pass.level); parent < shape.first_of(pass.level + 1); ++parent) {
    if (parents[parent].received == kNever) continue;
    if (fate) draw_fates(pass, parent);
    if (hops.has_borders()) {
      describe(pass, parent, together.emplace_back());
      if (hops.crosses_border(direction, together.back())) continue;
      together.pop_back();
    }
    if (blocks.empty() || (in_block >= kChildrenOfBlock && !arrival_with_cuts)) {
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

void TreeNetwork::State::draw_fates(const Pass& pass, std::uint32_t parent) {
  const std::span<const std::uint32_t> child_indices = children_of(parent);
  std::vector<VirtualTime> queued;
  if (pass.batch.direction == Direction::to_node && message_time > Duration{0}) queue_messages(parent, queued);
  for (std::size_t i = 0; i < child_indices.size(); ++i) {
    const VirtualTime departure = !queued.empty() ? queued[i] : departure_of(pass, parent, child_indices[i]);
    MessageFate& drawn = fates[parents[parent].first + i];
    drawn = {};
    if (departure == kNever) continue;
    drawn = fate({.child = pass.level == 1 ? pass.batch.nodes[child_indices[i]] : child_indices[i],
                  .child_is_miner = pass.level == 1,
                  .direction = pass.batch.direction,
                  .request = round.request,
                  .departure = departure});
    if (pass.level > 1) continue;
    OwnHop& hop = own_hops[child_indices[i]];
    (pass.batch.direction == Direction::to_node ? hop.lost_request : hop.lost_response) = drawn.lost;
  }
}

VirtualTime TreeNetwork::State::arrival_of(Direction direction, const HopTransfers& transfers, std::size_t index,
                                           VirtualTime departure, MessageFate& its_fate) const {
  if (its_fate.lost || transfers.arrivals[index] == kNever) return kNever;
  const Duration takes = transfers.arrivals[index] - transfers.starts[transfers.starts.size() == 1 ? 0 : index];
  if (!arrival_with_cuts) return later(later(departure, takes), its_fate.delay());
  return arrival_with_cuts({.child = transfers.children[index],
                            .child_is_miner = transfers.parent < shape.first_of(2),
                            .direction = direction,
                            .request = round.request,
                            .departure = departure},
                           its_fate, takes);
}

VirtualTime TreeNetwork::State::sends_at(std::uint32_t aggregator, VirtualTime ready) const {
  if (ready != kNever && aggregator != shape.coordinator()) ready = availability.after_pauses(aggregator, ready, {});
  return ready < parents[aggregator].falls_silent ? ready : kNever;
}

void TreeNetwork::State::describe(const Pass& pass, std::uint32_t parent, HopTransfers& transfers) const {
  const std::span<const std::uint32_t> child_indices = children_of(parent);
  const bool is_downward = pass.batch.direction == Direction::to_node;
  transfers.parent = parent;
  transfers.tie_seed = sending_seed(parent);
  transfers.broken.clear();
  transfers.cancelled = parents[parent].gives_up;
  transfers.children.resize(child_indices.size());
  transfers.bytes.resize(child_indices.size());
  transfers.starts.assign(is_downward ? 1 : child_indices.size(), parents[parent].received);
  if (is_downward && message_time > Duration{0}) queue_messages(parent, transfers.starts);
  for (std::size_t i = 0; i < child_indices.size(); ++i) {
    const std::uint32_t child = child_indices[i];
    if (pass.level == 1) {
      transfers.children[i] = pass.batch.nodes[child];
      transfers.bytes[i] = pass.batch.bytes[child];
    } else {
      transfers.children[i] = child;
      const std::uint64_t answer_bytes = parents[child].updates > 0 ? round.result_bytes : 0;
      // An aggregator that gets the whole model finds the change itself, by subtracting the model of the round before.
      const std::uint64_t change_bytes = parents[child].needs_model ? round.model_bytes : 0;
      const std::uint64_t model_bytes = parents[child].needs_whole_model ? round.whole_model_bytes : change_bytes;
      transfers.bytes[i] = is_downward ? model_bytes + parents[child].shard_bytes : answer_bytes;
    }
    const MessageFate drawn = fate_of(parents[parent], i);
    transfers.bytes[i] *= drawn.copies();
    if (!is_downward) transfers.starts[i] = drawn.start_on_links(Direction::to_hub, departure_of(pass, parent, child));
  }
}

void TreeNetwork::State::deliver_messages(const Pass& pass, const HopTransfers& transfers) {
  Parent& parent = parents[transfers.parent];
  const std::span<const std::uint32_t> child_indices = children_of(transfers.parent);
  for (std::size_t i = 0; i < child_indices.size(); ++i) {
    (pass.level == 1 ? of_miners : of_aggregators)[child_indices[i]] = {transfers.arrivals[i], transfers.bytes[i]};
    MessageFate drawn = fate_of(parent, i);
    const VirtualTime departure = transfers.starts[transfers.starts.size() == 1 ? 0 : i];
    const VirtualTime arrival =
        fate ? arrival_of(Direction::to_node, transfers, i, departure, drawn) : transfers.arrivals[i];
    if (pass.level > 1) {
      parents[child_indices[i]].has_lost_request = drawn.lost;
      availability.forget_before(child_indices[i], began);
      parents[child_indices[i]].fails = availability.fails_at(child_indices[i], parent.received);
    }
    if (arrival >= parent.gives_up) {
      if (!drawn.lost) ++parent.traffic.cancelled;
      continue;
    }
    if (pass.level == 1) {
      pass.arrivals[child_indices[i]] = arrival;
    } else {
      receive(child_indices[i], pass.level - 1, later(arrival, message_time));
    }
  }
  parent.traffic.messages += child_indices.size();
}

void TreeNetwork::State::receive(std::uint32_t aggregator, std::uint32_t level, VirtualTime time) {
  Parent& receiver = parents[aggregator];
  time = availability.after_pauses(aggregator, time, {});
  if (std::min(receiver.fails, parents.back().falls_silent) <= time) return;
  receiver.received = time;
  receiver.falls_silent = std::min(receiver.fails, parents.back().falls_silent);
  receiver.gives_up =
      std::min(receiver.falls_silent, wait_s ? later(time, duration_from_seconds(level * *wait_s)) : kNever);
}

std::size_t TreeNetwork::State::wanted_updates(const Pass& pass, std::size_t participants) const {
  if (pass.level > 1) return participants;
  const std::uint64_t all = pass.batch.nodes.size();
  const auto part_of = [&](std::uint64_t whole) { return (std::min(whole, all) * participants + all - 1) / all; };
  if (quorum) return part_of(round.required.value_or(*quorum));
  if (round.required && (!required || *round.required != std::min(all, required(all)))) return part_of(*round.required);
  return required ? std::min(participants, required(participants)) : participants;
}

void TreeNetwork::State::delay_uploads(const Pass& pass, HopTransfers& transfers) {
  const std::span<const std::uint32_t> child_indices = children_of(transfers.parent);
  for (std::size_t i = 0; i < child_indices.size(); ++i) {
    MessageFate& drawn = fates[parents[transfers.parent].first + i];
    transfers.arrivals[i] =
        arrival_of(Direction::to_hub, transfers, i, departure_of(pass, transfers.parent, child_indices[i]), drawn);
    if (drawn.lost) transfers.starts[i] = kNever;
  }
}

void TreeNetwork::State::break_uploads(const Pass& pass, HopTransfers& transfers) {
  if (pass.level == 1 && !miner_fails_at) return;
  const std::span<const std::uint32_t> child_indices = children_of(transfers.parent);
  for (std::size_t i = 0; i < child_indices.size(); ++i) {
    if (transfers.starts[i] == kNever) continue;
    const VirtualTime fails = pass.level == 1
                                  ? miner_fails_at(transfers.children[i], pass.batch.starts[child_indices[i]])
                                  : parents[child_indices[i]].falls_silent;
    if (fails < std::min(transfers.arrivals[i], transfers.cancelled)) transfers.break_off(i, fails);
  }
}

void TreeNetwork::State::count_bytes(const HopTransfers& transfers, std::span<const VirtualTime> ends) {
  Parent& parent = parents[transfers.parent];
  const std::span<const std::uint32_t> child_indices = children_of(transfers.parent);
  CarriedBytes down{parent.stops}, up{parent.stops};
  for (const std::uint32_t child : child_indices) {
    const Download& download = (transfers.parent < shape.first_of(2) ? of_miners : of_aggregators)[child];
    down.add(parent.received, download.ends, download.bytes);
  }
  for (std::size_t i = 0; i < ends.size(); ++i) up.add(transfers.starts[i], ends[i], transfers.bytes[i]);
  for (const HopTransfers::Broken& part : transfers.broken) up.add(part.start, part.end, part.bytes);
  const bool is_hub = transfers.parent == shape.coordinator();
  const double sent = down.finished() + down.partial(is_hub ? hub.from_hub_bps() : usable_bps);
  const double received = up.finished() + up.partial(is_hub ? hub.to_hub_bps() : usable_bps);
  bytes_to_children[transfers.parent] += sent;
  bytes_from_children[transfers.parent] += received;
  parent.traffic.bytes += byte_count(sent + received);
}

void TreeNetwork::State::take_updates(const Pass& pass, HopTransfers& transfers) {
  Parent& parent = parents[transfers.parent];
  const std::span<const std::uint32_t> child_indices = children_of(transfers.parent);
  const std::size_t wanted = wanted_updates(pass, child_indices.size());
  if (fate) delay_uploads(pass, transfers);
  break_uploads(pass, transfers);
  const std::vector<VirtualTime> ends = transfers.arrivals;
  if (message_time > Duration{0}) queue_updates(pass, transfers);
  if (forwarding && transfers.parent != shape.coordinator())
    parent.gives_up = std::min(parent.gives_up, forwarding->end_of_wait(transfers.parent, transfers.arrivals));
  const VirtualTime stops = keep_first_arrivals(transfers.arrivals, wanted, parent.gives_up, round.tie_seed);
  parent.stops = stops;
  note_awaited(transfers, ends);
  count_bytes(transfers, ends);
  std::uint64_t taken = 0;
  for (std::size_t i = 0; i < child_indices.size(); ++i) {
    if (transfers.arrivals[i] == kNever) {
      if (transfers.starts[i] != kNever) ++parent.traffic.cancelled;
      if (pass.level > 1) parents[child_indices[i]].has_lost_answer = transfers.starts[i] == kNever;
      continue;
    }
    ++taken;
    const std::uint32_t child = child_indices[i];
    if (pass.level == 1) {
      ++parent.updates;
      pass.arrivals[child] = transfers.arrivals[i];
      if (keeps_response_times) response_times[child] = transfers.arrivals[i] - parent.received;
      own_hops[child].was_taken = true;
    } else {
      parent.updates += parents[child].updates;
      parents[child].arrives = transfers.arrivals[i];
      parents[child].taken = transfers.arrivals[i];
    }
  }
  parent.missing = wanted - taken;
  if (taken > 0 || pass.level == shape.levels())
    parent.answers = sends_at(transfers.parent, later(stops, message_time));
  parent.traffic.messages += taken;
}

void TreeNetwork::State::count_late_updates(std::uint32_t aggregator) {
  const Parent &sender = parents[aggregator], &above = parents[substitute[shape.parent_of(aggregator)]];
  const auto ended_wait = [](const Parent& node) { return node.missing > 0 && node.gives_up < node.falls_silent; };
  const auto met_deadline = [&](const Parent& node) { return node.gives_up == parents.back().gives_up; };
  if (aggregator < shape.first_of(2) && ended_wait(sender))
    lateness.after_wait += std::min(sender.missing, sender.traffic.cancelled);
  if (sender.arrives != kNever) return;
  if (sender.answers == kNever) {
    if (met_deadline(sender)) lateness.held += sender.updates;
  } else if (!sender.has_lost_answer) {
    if (ended_wait(above)) lateness.after_wait += sender.updates;
    if (met_deadline(above)) lateness.on_the_way += sender.updates;
  }
}

}  // namespace stakemine::network
