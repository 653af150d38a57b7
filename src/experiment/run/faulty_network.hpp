// SPDX-License-Identifier: Apache-2.0
/// The simulated faults of one run, built from its config.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/network/availability.hpp"
#include "stakemine/network/network_model.hpp"
#include "stakemine/protocol/network_transport.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/round_record.hpp"

#include "network/tree/tree_network.hpp"
#include "protocol/faulty_transport.hpp"
#include "protocol/transport/tree_transport.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// The name of the hub's region or node; empty if the network has no places.
[[nodiscard]] std::string place_of_hub(const ExperimentConfig& config);
/// Whether the partition names the hub's place. With leaders, the hub is no machine: the side with most of the
/// validators' stake goes on. \param places [miners + validators] as indices into `place_names`.
[[nodiscard]] bool has_hub_inside(const network::PartitionConfig& partition, const ExperimentConfig& config,
                                  const protocol::Population& population, std::span<const std::uint32_t> places,
                                  std::span<const std::string> place_names);

class FaultyNetwork {
 public:
  using Wrapper = std::function<engine::Transport&(engine::Transport&)>;

  /// \param population, model must outlive this. \param strikes may be null.
  FaultyNetwork(const ExperimentConfig& config, const network::NetworkModel& model,
                const protocol::Population& population, network::FaultStrikes* strikes = nullptr);

  /// Returns a transport that adds the message faults to `proper`, or `proper` itself if there are none. \param proper
  /// must outlive the run.
  [[nodiscard]] engine::Transport& around(engine::Transport& proper);
  /// Takes the place of around() for a tree, which has faults on each of its hops.
  /// \param queued wraps the transport to the validators.
  [[nodiscard]] engine::Transport& within(network::TreeNetwork& tree, engine::Transport& proper, const Wrapper& queued);
  /// Two equal schedules of when miners are down, for the miners' threads and for the coordinator's; null if they never
  /// are.
  [[nodiscard]] network::Availability* of_miners() { return miners_ ? &*miners_ : nullptr; }
  [[nodiscard]] network::Availability* known() { return known_ ? &*known_ : nullptr; }
  /// Null without any faults.
  [[nodiscard]] network::MessageFaults* of_messages() { return messages_ ? &*messages_ : nullptr; }
  /// For each group, the sum of the times for which its miners had left, up to `end`.
  [[nodiscard]] std::vector<double> absent_s(VirtualTime end) const;
  /// Notes the outages that strike without hitting an assignment: miners that leave, and validators and aggregators,
  /// which are on duty all the time. Call it at the end of the run.
  void note_absences(VirtualTime end, std::uint32_t aggregators) const;

  /// As in FaultyTransport.
  [[nodiscard]] double take_uncounted_bytes(VirtualTime now) {
    return transport_ ? transport_->take_uncounted_bytes(now) : 0;
  }

  /// Saves or restores the state between rounds. Call after around().
  void serialize(Archive& archive) {
    if (transport_) transport_->serialize(archive);
    if (has_faulty_hops_) archive(faults_by_request_);
  }
  /// Information for observers of the run.
  [[nodiscard]] protocol::RunInfo run_info();

  /// Counts of message faults: in total, and for each request with faults.
  [[nodiscard]] protocol::MessageTally tally() const;
  [[nodiscard]] const protocol::RequestFaults& faults_by_request() const { return faults_by_request_; }
  [[nodiscard]] protocol::RequestFaults& faults_by_request() { return faults_by_request_; }

 private:
  [[nodiscard]] network::MessageHop hop_in(const network::TreeNetwork& tree, const network::TreeMessage& message) const;
  [[nodiscard]] network::MessageFate fate_in(const network::TreeNetwork& tree, const network::TreeMessage& message);
  void add_faults_to_hops(network::TreeNetwork& tree);

  const protocol::Population& population_;
  network::FaultsConfig faults_;
  std::vector<std::uint32_t> group_, place_;  // [miners + validators]
  std::vector<std::string> names_, place_names_;
  network::FaultyNodes nodes_;
  std::shared_ptr<const config::Distribution> jitter_s_;
  std::optional<network::MessageFaults> messages_;
  std::optional<network::MessageFaults> observed_messages_;
  std::optional<network::Availability> miners_, known_, observed_miners_;
  protocol::RequestFaults faults_by_request_;
  std::optional<protocol::FaultyTransport> transport_;
  bool has_faulty_hops_ = false;                             // of a tree
  std::optional<protocol::NetworkTransport> to_validators_;  // beside a tree
  std::optional<protocol::TreeTransport> tree_transport_;
};

}  // namespace stakemine::experiment
