// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/through_tree.hpp"

#include "stakemine/network/tree_network.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/shared_metrics.hpp"

namespace stakemine::protocol {

std::optional<Request> ThroughTree::route(const RoundState& round, std::optional<Request> request) {
  network::TreeNetwork& tree = *parts_.setup.tree;
  is_in_tree_ = false;
  if (!request || request->targets.empty() || miner_of(request->targets.front()) >= tree.miners()) return request;
  is_in_tree_ = true;
  messages_ = round.record.metrics[kMessages].value_or(0);
  bytes_ = round.record.metrics[kBytes].value_or(0);
  if (request->tag == 0) request->tag = parts_.exchange.next_tag();
  // WorkExchange has announced a request for updates, with the sizes that only it knows.
  if (request->tag != tree.request()) tree.begin_round({.request = request->tag, .is_relayed = true});
  if (request->required == 0) request->required = request->targets.size();  // Aggregators may end it early.
  return request;
}

std::optional<Request> ThroughTree::on_responses(RoundState& round, const engine::Responses& responses,
                                                 engine::Context& context) {
  engine::Responses of_hops = responses;
  if (is_in_tree_) {
    parts_.setup.tree->end_round(context.now());
    const network::TreeTraffic traffic = parts_.setup.tree->round_traffic();
    round.record.metrics.set(kMessages, messages_ + static_cast<double>(traffic.messages));
    round.record.metrics.set(kBytes, bytes_ + static_cast<double>(traffic.bytes));
    of_hops.cancelled = traffic.cancelled;
  }
  return route(round, stage_->on_responses(round, of_hops, context));
}

}  // namespace stakemine::protocol
