// SPDX-License-Identifier: Apache-2.0
// Aggregators stand between the coordinator and the miners (docs/network/trees-and-rings.md). The miners are level 0.
#include "system/round/reference/reference.hpp"

#include <cmath>

namespace reference {
namespace {

struct Position {
  std::size_t level = 0, index = 0;
};

const std::vector<Node>& nodes_of(const Network& network, std::size_t level) {
  return level == 0 ? network.miners : network.levels[level - 1];
}

std::vector<Position> children_of(const Network& network, Position parent) {
  const std::size_t nodes = nodes_of(network, parent.level - 1).size();
  const std::size_t parents = parent.level > network.levels.size() ? 1 : nodes_of(network, parent.level).size();
  std::vector<Position> children;
  for (std::size_t child = 0; child < nodes; ++child)
    if (child * parents / nodes == parent.index) children.push_back({parent.level - 1, child});
  return children;
}

std::vector<Range> shards_below(const Network& network, Position node) {
  if (node.level == 0) return {network.miners[node.index].shards};
  std::vector<Range> ranges;
  for (const Position child : children_of(network, node))
    for (const Range& range : shards_below(network, child)) ranges.push_back(range);
  return ranges;
}

// Returns when the aggregators of a level forward an incomplete sum, counted from the beginning of the round. Each
// level from there up leaves its part of the margin, and the time in which all its sums arrive if they leave together.
double cutoff_s(const Network& network, std::size_t level) {
  if (level > network.levels.size()) return network.deadline_s;
  const bool is_highest = level == network.levels.size();
  const Node& child = network.levels[level - 1].front();
  const Node& parent = is_highest ? network.hub : network.levels[level].front();
  const double parents = is_highest ? 1 : static_cast<double>(network.levels[level].size());
  const double sums = std::ceil(static_cast<double>(network.levels[level - 1].size()) / parents);
  const double rate_bps = std::min(child.bandwidth_bps, parent.bandwidth_bps / sums);
  const double sending_s =
      child.latency_s + parent.latency_s + 8 * static_cast<double>(network.update_bytes) / rate_bps;
  const double margin_s = 0.02 * network.deadline_s / static_cast<double>(network.levels.size());
  return cutoff_s(network, level + 1) - sending_s - (1 + sums) * network.message_s - margin_s;
}

// The work of an aggregator or of the coordinator. Returns whether it responds.
bool aggregate(const Network& network, std::size_t round, Position parent, Call& parent_call) {
  Caller caller{network};
  const std::vector<Position> children = children_of(network, parent);
  parent_call.below.resize(children.size());
  for (const std::size_t index : sending_order(round, children.size())) {
    const Position child = children[index];
    const Node& node = nodes_of(network, child.level)[child.index];
    const auto work = [&network, round, child](Call& call) {
      sg::this_actor::sleep_for(network.message_s);
      if (call.node->fails_s(call.sent_s) <= now_s() || !aggregate(network, round, child, call)) return false;
      sg::this_actor::sleep_for(network.message_s);
      return true;
    };
    parent_call.below[index] = child.level == 0 ? caller.call_miner(node, {node.shards})
                                                : caller.call(node, shards_below(network, child), work);
  }
  const bool is_coordinator = parent.level > network.levels.size();
  double limit_s = now_s() + (is_coordinator ? network.deadline_s : static_cast<double>(parent.level) * network.wait_s);
  const double fails_s = parent_call.node->fails_s(now_s());
  const std::size_t needed =
      parent.level == 1 ? quorum_of(network, parent_call.below.size()) : parent_call.below.size();
  std::size_t updates = 0;
  const bool has_cutoff = network.wait_s == kNever && network.deadline_s != kNever;
  const double turn_s = 1e-6 * static_cast<double>(parent.index);  // Simultaneous sums are handled by number.
  const double forwards_s = has_cutoff ? network.round_began_s + cutoff_s(network, parent.level) + turn_s : kNever;
  while (updates < needed && caller.next_response(std::min(limit_s, fails_s))) {
    ++updates;
    if (now_s() < forwards_s) limit_s = std::min(limit_s, forwards_s);
  }
  if (updates < needed && fails_s < limit_s) {
    end_calls(parent_call.below, "lost");
    return false;
  }
  end_calls(parent_call.below, updates == needed ? "not_needed" : "late");
  parent_call.response_bytes = updates > 0 ? network.update_bytes : 0;
  return updates > 0 || parent.level == network.levels.size();
}

// An update has the outcome of the lowest hop that it did not pass. \param call is null if the node was never called.
void print_below(const Network& network, std::size_t round, Position node, const Call* call, Times times) {
  if (call != nullptr && node.level == network.levels.size()) times.arrived_s = call->arrived_s;
  if (call != nullptr && call->outcome != "counted")
    times.outcome = node.level > 0 && call->outcome == "down" ? "lost" : call->outcome;
  if (node.level > 0) {
    const std::vector<Position> children = children_of(network, node);
    const bool has_called = call != nullptr && !call->below.empty();
    for (std::size_t child = 0; child < children.size(); ++child)
      print_below(network, round, children[child], has_called ? call->below[child].get() : nullptr, times);
    return;
  }
  const Node& miner = network.miners[node.index];
  if (call != nullptr) {
    times.began_s = call->began_s;
    times.done_s = call->done_s;
  } else if (miner.fails_s(times.sent_s) <= now_s()) {
    times.outcome = "down";
  }
  if (times.outcome != "counted") times.arrived_s = kNever;
  times.ended_s = std::min(times.arrived_s, now_s());
  print_row(network, round, miner, miner.shards, times);
}

}  // namespace

void run_tree(const Network& network) {
  Network of_round = network;
  const Position top{network.levels.size() + 1, 0};
  for (std::size_t round = 1; round <= network.rounds; ++round) {
    Call all;
    all.node = &network.hub;
    all.sent_s = now_s();
    of_round.round_began_s = now_s();
    all.outcome = "counted";
    const std::vector<Range> allocated = allocate(network, round);
    for (std::size_t miner = 0; miner < allocated.size(); ++miner) of_round.miners[miner].shards = allocated[miner];
    aggregate(of_round, round, top, all);
    print_below(of_round, round, top, &all, static_cast<const Times&>(all));
  }
}

}  // namespace reference
