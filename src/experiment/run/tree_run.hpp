// SPDX-License-Identifier: Apache-2.0
/// Builds the tree of aggregators of a run, and reports on it.
#pragma once

#include "stakemine/experiment/tree_report.hpp"

#include "experiment/run/network_run.hpp"
#include "network/tree/tree_network.hpp"

#include <memory>
#include <span>
#include <string>

namespace stakemine::experiment {

/// Returns null unless the config has the exchange "tree". \param network, tcp what they refer to must outlive it.
[[nodiscard]] std::unique_ptr<network::TreeNetwork> build_tree(const Network& network,
                                                               const network::TcpConnections& tcp);

/// A clause that names the time limit which has cost most updates, and its remedy; empty if none has cost many.
[[nodiscard]] std::string explain_late_updates(const ExperimentConfig& config, const network::TreeNetwork& tree,
                                               double assignments);

/// The updates that the busiest of the lowest aggregators has served, over the mean of those in its region.
/// \param updates [miners]
[[nodiscard]] double imbalance_of_aggregators(const network::TreeNetwork& tree, std::span<const std::uint64_t> updates);

/// \param time_s the simulated time of the run.
[[nodiscard]] TreeReport report_tree(const network::TreeNetwork& tree, double time_s);

}  // namespace stakemine::experiment
