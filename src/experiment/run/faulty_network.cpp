// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/faulty_network.hpp"

#include "experiment/config/leaders.hpp"
#include "experiment/run/population.hpp"
#include "network/readers/whole_graph.hpp"
#include "network/regions.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

// A transfer waits for as long as the protocol would wait for its message.
network::TcpPatience patience_of_tcp(const ExperimentConfig& config) {
  const Duration deadline = config.protocol.deadline().value_or(Duration{0});
  if (const auto leaders = leader_options(config))
    return {.of_work = deadline, .of_validators = duration_from_seconds(leaders->timeout_s)};
  const auto ratings = config.consensus ? config.consensus.make()->ratings() : std::nullopt;
  return {.of_work = deadline, .of_validators = ratings ? ratings->deadline.value_or(deadline) : deadline};
}

}  // namespace

std::string place_of_hub(const ExperimentConfig& config) {
  if (const auto* const options = config.network.options_as<network::Regions::Options>())
    return options->hub.region.value_or(options->regions.empty() ? "" : options->regions.front().name);
  const auto* const options = config.network.options_as<network::Graph::Options>();
  if (options == nullptr) return {};
  const network::Graph::Options graph = network::with_topology(*options);
  return graph.hub.node.value_or(graph.nodes.empty() ? "" : graph.nodes.front().name);
}

bool has_hub_inside(const network::PartitionConfig& partition, const ExperimentConfig& config,
                    const protocol::Population& population, std::span<const std::uint32_t> places,
                    std::span<const std::string> place_names) {
  if (partition.regions.empty()) return false;
  const auto is_named = [&](const std::string& place) { return std::ranges::count(partition.regions, place) > 0; };
  if (!leader_options(config)) return is_named(place_of_hub(config));
  std::uint64_t inside = 0, outside = 0;
  for (std::uint32_t validator = 0; validator < population.validators.size(); ++validator)
    (is_named(place_names[places[population.size() + validator]]) ? inside : outside) +=
        population.validators.stake_units[validator];
  return inside > outside;
}

FaultyNetwork::FaultyNetwork(const ExperimentConfig& config, const network::NetworkModel& model,
                             const protocol::Population& population, network::FaultStrikes* strikes)
    : population_(population), faults_(config.faults) {
  const network::FaultsConfig& faults = config.faults;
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
  nodes_.strikes = strikes;
  messages_.emplace(faults, nodes_, jitter_s_);
  if (config.protocol.has_heartbeats()) messages_->wait_out_cuts(*config.protocol.deadline());
  if (model.tcp() != nullptr) messages_->use_tcp(patience_of_tcp(config));
  for (std::size_t index = 0; index < faults.partitions.size(); ++index)
    if (has_hub_inside(faults.partitions[index], config, population, place_, place_names_))
      messages_->put_hub_inside(index);
  if (faults.churn.empty()) return;
  miners_.emplace(faults.churn, nodes_);
  if (std::ranges::any_of(faults.churn,
                          [](const network::ChurnConfig& churn) { return churn.effect == network::WhenDown::leave; }))
    known_.emplace(faults.churn, nodes_);
}

protocol::RunInfo FaultyNetwork::run_info() {
  protocol::RunInfo info{.population = population_};
  if (faults_.concern_messages() || jitter_s_ != nullptr) info.messages = &observed_messages_.emplace(*messages_);
  if (miners_) info.availability = &observed_miners_.emplace(faults_.churn, nodes_);
  return info;
}

engine::Transport& FaultyNetwork::around(engine::Transport& proper) {
  if (!messages_) return proper;
  transport_.emplace(proper, *messages_, faults_by_request_);
  if (miners_) transport_->fail_with(*miners_);
  return *transport_;
}

engine::Transport& FaultyNetwork::within(network::TreeNetwork& tree, engine::Transport& proper, const Wrapper& queued) {
  if (miners_)
    tree.fail_with_miners([this](std::uint32_t miner, VirtualTime from) { return miners_->fails_at(miner, from); });
  const bool leader_may_pause = nodes_.validators > 0 && std::ranges::any_of(faults_.churn, [](const auto& churn) {
                                  return churn.effect == network::WhenDown::pause && !churn.groups.empty();
                                });
  has_faulty_hops_ = faults_.concern_messages() || jitter_s_ != nullptr || leader_may_pause;
  if (has_faulty_hops_) add_faults_to_hops(tree);
  if (tree.attached() == nullptr) return proper;
  return tree_transport_.emplace(proper, tree.miners(), queued(around(to_validators_.emplace(*tree.attached()))));
}

// The lowest aggregators are inside their regions, and the others are with the coordinator.
network::MessageHop FaultyNetwork::hop_in(const network::TreeNetwork& tree, const network::TreeMessage& message) const {
  const auto end_of = [&](std::uint32_t parent) -> network::MessageEnd {
    return {.place = tree.shape().region_of(parent), .is_hub = parent == tree.shape().coordinator()};
  };
  const std::uint32_t child = message.child;
  if (message.child_is_miner) return {messages_->end_of(child), end_of(tree.parent_of_miner(child)), child};
  return {end_of(child), end_of(tree.parent_of(child)), message.relayed_for.value_or(child)};
}

network::MessageFate FaultyNetwork::fate_in(const network::TreeNetwork& tree, const network::TreeMessage& message) {
  // No request has such numbers, so the draws of all hops differ.
  constexpr std::uint64_t kOfAggregator = std::uint64_t{1} << 62, kOfLevel = std::uint64_t{1} << 56;
  std::uint64_t number = message.request;
  if (!message.child_is_miner)
    number += kOfAggregator + (message.relayed_for ? kOfLevel * tree.shape().level_of(message.child) : 0);
  return messages_->fate_on(hop_in(tree, message), message.direction, number, message.departure);
}

void FaultyNetwork::add_faults_to_hops(network::TreeNetwork& tree) {
  const auto count = [this, &tree](const network::MessageFate& fate) {
    if (!fate.plain()) faults_by_request_[tree.request()].count(fate);
    return fate;
  };
  tree.lose_messages([this, &tree, count](const auto& message) { return count(fate_in(tree, message)); });
  if (!messages_->has_cuts()) return;
  tree.cut_transfers([this, &tree, count](const auto& message, network::MessageFate& fate, Duration takes) {
    const network::MessageFate drawn = fate;
    const network::MessageHop hop = messages_->with_leader(hop_in(tree, message));
    const VirtualTime arrival = messages_->arrival_on(hop, fate, message.departure, takes);
    count({.lost = fate.lost,
           .retransmissions = fate.retransmissions - drawn.retransmissions,
           .retransmission_delay = fate.retransmission_delay - drawn.retransmission_delay});
    return arrival;
  });
}

protocol::MessageTally FaultyNetwork::tally() const {
  protocol::MessageTally total;
  for (const auto& request : faults_by_request_) total.add(request.second);
  return total;
}

void FaultyNetwork::note_absences(VirtualTime end, std::uint32_t aggregators) const {
  using enum network::WhenDown;
  if (!miners_ || nodes_.strikes == nullptr) return;
  network::Availability of_tree = network::Availability::of_aggregators(faults_.churn, aggregators, nodes_.seed);
  of_tree.report_strikes_to(nodes_.strikes);
  for (const network::WhenDown effect : {crash, pause, leave}) {
    for (std::uint32_t node = effect == leave ? 0 : population_.size(); node < group_.size(); ++node)
      miners_->note_strikes(node, effect, {{}, end});
    for (std::uint32_t node = 0; node < aggregators; ++node) of_tree.note_strikes(node, effect, {{}, end});
  }
}

std::vector<double> FaultyNetwork::absent_s(VirtualTime end) const {
  std::vector<double> total_s(population_.groups.size());
  for (MinerIndex miner = 0; known_ && miner < population_.size(); ++miner)
    total_s[population_.group[miner]] += seconds(known_->time_down(miner, network::WhenDown::leave, {{}, end}));
  return total_s;
}

}  // namespace stakemine::experiment
