// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/through_tree.hpp"

#include "network/tree/tree_network.hpp"
#include "protocol/messages.hpp"
#include "protocol/shared_metrics.hpp"

namespace stakemine::protocol {

std::optional<Request> ThroughTree::route(const RoundState& round, std::optional<Request> request) {
  network::TreeNetwork& tree = *parts_.setup.tree;
  const bool has_targets = request && !request->targets.empty();
  is_in_tree_ = has_targets && miner_of(request->targets.front()) < tree.miners();  // Other nodes are validators.
  if (!is_in_tree_) return request;

  messages_before_ = round.record.metrics[kMessages].value_or(0);
  bytes_before_ = round.record.metrics[kBytes].value_or(0);
  if (request->tag == 0) request->tag = parts_.exchange.next_tag();  // The stage has left the tag open.

  // Announce the request to the tree, unless that has been done. A request for updates is announced where it is made,
  // because their sizes are known only there.
  const bool is_announced = request->tag == tree.request();
  if (!is_announced) tree.begin_round({.request = request->tag, .is_relayed = true});

  // Aggregators must be able to end the request early. Any `required` above 0 allows that, even the number of targets.
  const bool waits_for_all = request->required == 0;
  if (waits_for_all) request->required = request->targets.size();
  return request;
}

std::optional<Request> ThroughTree::on_responses(RoundState& round, const engine::Responses& responses,
                                                 engine::Context& context) {
  engine::Responses for_stage = responses;
  if (is_in_tree_) {
    // Replace the request's counts of messages, bytes and cancellations by those of all hops in the tree.
    parts_.setup.tree->end_round(context.now());
    const network::TreeTraffic traffic = parts_.setup.tree->round_traffic();
    round.record.metrics.set(kMessages, messages_before_ + static_cast<double>(traffic.messages));
    round.record.metrics.set(kBytes, bytes_before_ + static_cast<double>(traffic.bytes));
    for_stage.cancelled = traffic.cancelled;
  }
  return route(round, stage_->on_responses(round, for_stage, context));
}

}  // namespace stakemine::protocol
