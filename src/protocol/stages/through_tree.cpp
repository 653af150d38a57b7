// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/through_tree.hpp"

#include "stakemine/network/tree_network.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/shared_metrics.hpp"

namespace stakemine::protocol {

std::optional<Request> ThroughTree::route(const RoundState& round, std::optional<Request> request) {
  network::TreeNetwork& tree = *parts_.setup.tree;
  const bool has_targets = request && !request->targets.empty();
  is_in_tree_ = has_targets && miner_of(request->targets.front()) < tree.miners();
  if (!is_in_tree_) return request;

  messages_before_ = round.record.metrics[kMessages].value_or(0);
  bytes_before_ = round.record.metrics[kBytes].value_or(0);
  if (request->tag == 0) request->tag = parts_.exchange.next_tag();

  // Announce the request to the tree, unless it asks for updates. WorkExchange has announced such a request already,
  // with the sizes that only it knows.
  const bool is_announced = request->tag == tree.request();
  if (!is_announced) tree.begin_round({.request = request->tag, .is_relayed = true});

  // Write "all responses" as a number, which marks a request that may end early. Aggregators can end it early.
  if (request->required == 0) request->required = request->targets.size();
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
