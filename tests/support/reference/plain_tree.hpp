// SPDX-License-Identifier: Apache-2.0
/// A round of a tree of aggregators as single messages. All nodes react to one event at a time, and after each event
/// the rates of all messages are computed again, over the links of all levels and both directions together.
#pragma once

#include "support/reference/fluid_reference.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace stakemine::reference {

inline constexpr long double kNoTime = std::numeric_limits<long double>::infinity();

/// The coordinator, an aggregator or a miner. Rates are in bytes per second.
struct PlainNode {
  std::size_t parent = 0, region = 0;
  bool is_miner = false;
  long double out = 0, in = 0, latency = 0;
  long double wait = kNoTime;  ///< of a parent; the coordinator's is the deadline
  double quorum = 1;           ///< the share of its children at which a parent stops
  long double down_from = kNoTime, down_until = kNoTime;
  bool takes_part = false;  ///< of a miner
  long double compute = 0;  ///< kNoTime: the miner does not answer
  std::uint64_t shard_bytes = 0;
};

struct PlainTree {
  std::vector<PlainNode> nodes;                          ///< the coordinator is the first
  std::vector<std::vector<long double>> latency, limit;  ///< between regions
  std::vector<long double> uplink, downlink;             ///< of the regions; kNoTime: unlimited
  std::uint64_t model_bytes = 0, update_bytes = 0, result_bytes = 0;
  bool has_cutoffs = false;  ///< aggregators forward in time for the deadline
};

class PlainRound {
 public:
  PlainRound(const PlainTree& tree, long double start)
      : arrival(tree.nodes.size(), kNoTime), tree_(tree), states_(tree.nodes.size()), now_(start) {
    for (const PlainNode& node : tree.nodes) capacities_.insert(capacities_.end(), {node.out, node.in});
    for (std::size_t region = 0; region < tree.uplink.size(); ++region)
      capacities_.insert(capacities_.end(), {tree.uplink[region], tree.downlink[region]});
    deadline_ = start + tree.nodes[0].wait;
    if (tree.has_cutoffs) set_cutoffs();
    receive_message(0);
    while (step()) {
    }
  }

  std::vector<long double> arrival;  ///< [nodes] when a miner's update reaches the coordinator
  bool is_complete = false;          ///< whether all children of the coordinator have answered
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0, bytes_to_hub = 0;            ///< of the messages that have arrived
  std::uint64_t sent_bytes = 0, sent_bytes_to_hub = 0;  ///< also of those that were cancelled

 private:
  struct Message {
    std::size_t from = 0, to = 0;
    std::uint64_t bytes = 0;
    std::vector<std::size_t> updates;  // the miners in an answer; empty on the way down, or if it has none
    FluidTask flow;                    // its `work` is what is left
  };
  struct State {
    bool waits = false;
    std::size_t asked = 0, answered = 0;
    long double gives_up = kNoTime, fails = kNoTime;
    long double cutoff = kNoTime;  // It forwards its sum then, if it has an update.
    std::vector<std::size_t> updates;
  };

  [[nodiscard]] std::vector<std::size_t> participants_below(std::size_t node) const {
    std::vector<std::size_t> found;
    for (std::size_t miner = 0; miner < tree_.nodes.size(); ++miner)
      for (std::size_t above = miner; tree_.nodes[miner].takes_part && above != 0; above = tree_.nodes[above].parent)
        if (above == node) found.push_back(miner);
    return found;
  }

  [[nodiscard]] bool is_answer(const Message& message) const {
    return message.from != 0 && tree_.nodes[message.from].parent == message.to;
  }

  [[nodiscard]] FluidTask flow_of(std::size_t from, std::size_t to, std::uint64_t size, long double at) const {
    const PlainNode &a = tree_.nodes[from], &b = tree_.nodes[to];
    const long double latency = a.latency + b.latency + tree_.latency[a.region][b.region];
    FluidTask flow{.start = at + latency,
                   .work = static_cast<long double>(size),
                   .bound = tree_.limit[a.region][b.region],
                   .penalty = latency,
                   .uses = {{2 * from, 1}, {2 * to + 1, 1}}};
    const std::size_t borders = 2 * tree_.nodes.size();
    if (a.region != b.region)
      flow.uses.insert(flow.uses.end(), {{borders + 2 * a.region, 1}, {borders + 2 * b.region + 1, 1}});
    return flow;
  }

  // Returns the aggregators with participants that are so many hops below the coordinator.
  [[nodiscard]] std::vector<std::size_t> aggregators_at(std::size_t depth) const {
    std::vector<std::size_t> found;
    for (std::size_t node = 1; node < tree_.nodes.size(); ++node) {
      std::size_t hops = 0;
      for (std::size_t above = node; above != 0; above = tree_.nodes[above].parent) ++hops;
      if (hops == depth && !tree_.nodes[node].is_miner && !participants_below(node).empty()) found.push_back(node);
    }
    return found;
  }

  // Leaves 2 % of the deadline, and for each level the time in which all its sums arrive if they leave together.
  void set_cutoffs() {
    std::size_t levels = 0;
    while (!aggregators_at(levels + 1).empty()) ++levels;
    long double cutoff = deadline_;
    for (std::size_t depth = 1; depth <= levels; ++depth) {
      std::vector<FluidTask> sums;
      for (const std::size_t node : aggregators_at(depth))
        sums.push_back(flow_of(node, tree_.nodes[node].parent, tree_.result_bytes, 0));
      cutoff -= std::ranges::max(finish_times(sums, capacities_)) + 0.02L * tree_.nodes[0].wait / levels;
      for (const std::size_t node : aggregators_at(depth)) states_[node].cutoff = cutoff;
    }
  }

  void send(std::size_t from, std::size_t to, std::uint64_t size, std::vector<std::size_t> updates, long double at) {
    sent_bytes += size;
    if (to == 0) sent_bytes_to_hub += size;
    in_transit_.push_back({from, to, size, std::move(updates), flow_of(from, to, size, at)});
  }

  void receive_message(std::size_t index) {
    const PlainNode& node = tree_.nodes[index];
    if (node.is_miner) {
      if (states_[node.parent].waits) send(index, node.parent, tree_.update_bytes, {index}, now_ + node.compute);
      return;
    }
    State& state = states_[index];
    if (state.fails <= now_) return;
    state.waits = true;
    state.gives_up = now_ + node.wait;
    for (std::size_t child = 1; child < tree_.nodes.size(); ++child) {
      const std::vector<std::size_t> miners = participants_below(child);
      if (tree_.nodes[child].parent != index || miners.empty()) continue;
      std::uint64_t size = tree_.model_bytes;
      for (const std::size_t miner : miners) size += tree_.nodes[miner].shard_bytes;
      send(index, child, size, {}, now_);
      ++state.asked;
      ++messages;
      if (tree_.nodes[child].down_until > now_) states_[child].fails = std::max(now_, tree_.nodes[child].down_from);
    }
  }

  void receive_answer(const Message& message) {
    if (states_[message.from].fails < now_) return;
    bytes += message.bytes;
    State& state = states_[message.to];
    ++messages;
    if (now_ < state.cutoff) state.gives_up = std::min(state.gives_up, state.cutoff);
    state.updates.insert(state.updates.end(), message.updates.begin(), message.updates.end());
    if (message.to == 0) {
      bytes_to_hub += message.bytes;
      for (const std::size_t miner : message.updates) arrival[miner] = now_;
    }
    if (static_cast<double>(++state.answered) < tree_.nodes[message.to].quorum * static_cast<double>(state.asked))
      return;
    is_complete = is_complete || message.to == 0;
    answer(message.to);
  }

  void stop(std::size_t index) {
    states_[index].waits = false;
    std::erase_if(in_transit_,
                  [&](const Message& message) { return (is_answer(message) ? message.to : message.from) == index; });
  }

  void answer(std::size_t index) {
    stop(index);
    const std::size_t parent = tree_.nodes[index].parent;
    const bool has_updates = !states_[index].updates.empty();
    if (index != 0 && (has_updates || parent == 0) && states_[parent].waits)
      send(index, parent, has_updates ? tree_.result_bytes : 0, states_[index].updates, now_);
  }

  // Advances to the next event and handles it. Returns false if there is none.
  bool step() {
    std::vector<FluidTask> flows;
    std::vector<std::size_t> active;
    long double next = kNoTime;
    for (const Message& message : in_transit_) {
      if (message.flow.start <= now_) active.push_back(flows.size());
      if (message.flow.start > now_) next = std::min(next, message.flow.start);
      flows.push_back(message.flow);
    }
    std::vector<long double> rates(flows.size());
    fill(flows, active, capacities_, rates);
    std::size_t first = flows.size();
    for (const State& state : states_)
      if (state.waits) next = std::min({next, state.gives_up, state.fails});
    for (const std::size_t i : active)
      if (const long double end = now_ + flows[i].work / rates[i]; end < next) {
        next = end;
        first = i;
      }
    if (next >= deadline_) return false;
    for (const std::size_t i : active)
      in_transit_[i].flow.work = std::max(0.0L, flows[i].work - rates[i] * (next - now_));
    now_ = next;
    if (first < flows.size()) {
      const Message message = in_transit_[first];
      in_transit_.erase(in_transit_.begin() + static_cast<std::ptrdiff_t>(first));
      if (!is_answer(message)) bytes += message.bytes;
      if (is_answer(message)) {
        receive_answer(message);
      } else {
        receive_message(message.to);
      }
    }
    for (std::size_t index = 0; index < states_.size(); ++index) {
      if (states_[index].waits && states_[index].fails <= now_) stop(index);
      if (states_[index].waits && states_[index].gives_up <= now_) answer(index);
    }
    return true;
  }

  const PlainTree& tree_;
  std::vector<long double> capacities_;
  std::vector<State> states_;
  std::vector<Message> in_transit_;
  long double now_, deadline_ = kNoTime;
};

}  // namespace stakemine::reference
