// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/faulty_network.hpp"

#include "stakemine/experiment/population.hpp"

#include <algorithm>

namespace stakemine::experiment {

FaultyNetwork::FaultyNetwork(const network::FaultsConfig& faults, const network::NetworkModel& model,
                             const protocol::Population& population)
    : population_(population), faults_(faults) {
  if (const auto& jitter = model.link().jitter_s) jitter_s_ = jitter->make();
  if (!faults.any() && jitter_s_ == nullptr) return;
  const NodeColumns columns{population};
  group_ = columns.group;
  names_.assign(columns.names.begin(), columns.names.end());
  place_ = model.place_of_nodes(network::LinkColumns{.latency_s = population.latency_s,
                                                     .bandwidth_bps = population.bandwidth_bps,
                                                     .group = columns.group,
                                                     .groups = columns.names,
                                                     .listed_place = columns.places});
  place_names_ = model.places();
  nodes_ = {.seed = population.seed, .group = group_, .names = names_, .place = place_, .place_names = place_names_};
  nodes_.validators = group_.size() - population.size();
  messages_.emplace(message_faults());
  if (faults.churn.empty()) return;
  miners_.emplace(faults.churn, nodes_);
  if (std::ranges::any_of(faults.churn,
                          [](const network::ChurnConfig& churn) { return churn.effect == network::WhenDown::leave; }))
    known_.emplace(faults.churn, nodes_);
}

protocol::RunInfo FaultyNetwork::run_info() {
  protocol::RunInfo info{.population = population_};
  if (faults_.concern_messages() || jitter_s_ != nullptr) info.messages = &observed_messages_.emplace(message_faults());
  if (miners_) info.availability = &observed_miners_.emplace(faults_.churn, nodes_);
  return info;
}

engine::Transport& FaultyNetwork::around(engine::Transport& proper) {
  if (!messages_) return proper;
  transport_.emplace(proper, *messages_, faults_by_request_);
  if (miners_) transport_->fail_with(*miners_);
  return *transport_;
}

engine::Transport& FaultyNetwork::within(network::TreeNetwork& tree, engine::Transport& proper) {
  if (miners_)
    tree.fail_with_miners([this](std::uint32_t miner, VirtualTime from) { return miners_->fails_at(miner, from); });
  if (!faults_.concern_messages()) return proper;
  // Aggregators are in no group, so only the windows for everybody concern them.
  network::FaultsConfig for_all;
  for_all.loss = faults_.loss;
  std::erase_if(for_all.loss.windows, [](const network::FaultWindow& window) { return !window.groups.empty(); });
  group_of_aggregators_.assign(tree.shape().aggregators(), 0);
  of_aggregators_.emplace(for_all,
                          network::FaultyNodes{.seed = nodes_.seed, .group = group_of_aggregators_, .names = names_});
  tree.lose_messages([this](const network::TreeMessage& message) {
    // No request has such a number, so an aggregator's draws differ from those of the miner with its index.
    constexpr std::uint64_t kOfAggregator = std::uint64_t{1} << 62;
    network::MessageFaults& faults = message.child_is_miner ? *messages_ : *of_aggregators_;
    const network::MessageFate fate =
        faults.fate(message.child, message.direction, message.request + (message.child_is_miner ? 0 : kOfAggregator),
                    message.departure);
    if (!fate.plain()) faults_by_request_[message.request].count(fate);
    return fate;
  });
  return proper;
}

protocol::MessageTally FaultyNetwork::tally() const {
  protocol::MessageTally total;
  for (const auto& request : faults_by_request_) total.add(request.second);
  return total;
}

double FaultyNetwork::absent_s(VirtualTime end) const {
  double total_s = 0;
  for (MinerIndex miner = 0; known_ && miner < population_.size(); ++miner)
    total_s += seconds(known_->time_down(miner, network::WhenDown::leave, {{}, end}));
  return total_s;
}

}  // namespace stakemine::experiment
