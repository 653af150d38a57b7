// SPDX-License-Identifier: Apache-2.0
/// Builds the objects of one run from its network: the workload, the rules, the links and the protocol.
#pragma once

#include "experiment/run/network_run.hpp"
#include "experiment/setup/tcp_pauses.hpp"
#include "network/rings/region_hops.hpp"
#include "network/tree/tree_network.hpp"
#include "protocol/protocol_run.hpp"

#include <memory>
#include <optional>

namespace stakemine::experiment {

/// The objects that the protocol of one run uses.
struct NetworkParts {
  std::unique_ptr<protocol::Workload> workload;
  std::unique_ptr<protocol::Verification> verification;
  std::unique_ptr<consensus::ConsensusRule> consensus;
  std::unique_ptr<aggregation::Aggregator> aggregator;
  protocol::ValidatorPopulation validators;
  std::optional<protocol::PrivacySetup> privacy;
  std::optional<network::RegionHops> region_hops;
  std::optional<TcpPauses> tcp{};
  std::shared_ptr<network::TreeNetwork> tree{};
};

/// \throws UserError if the parts do not fit the data. \throws Interrupted
[[nodiscard]] NetworkParts build_parts(const Network& network, const SimulateOptions& options);
/// The tree of the parts, or else new links.
[[nodiscard]] std::shared_ptr<network::Network> links_of(const Network& network, const NetworkParts& parts);
/// \throws UserError if a time limit is shorter than the minimum latency of the links.
void check_deadlines(const ExperimentConfig& config, const consensus::ConsensusRule* consensus,
                     const network::Network& links);
/// The setup without its faults, its clock and its checkpoints. It refers to the network and the parts.
[[nodiscard]] protocol::ProtocolSetup setup_of(const Network& network, const NetworkParts& parts,
                                               const SimulateOptions& options);
/// \throws UserError that names the config's file.
[[nodiscard]] protocol::ProtocolRun build_protocol(const ExperimentConfig& config, const protocol::ProtocolSetup& setup,
                                                   protocol::Workload& workload);

}  // namespace stakemine::experiment
