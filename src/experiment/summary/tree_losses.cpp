// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/tree_losses.hpp"

#include "stakemine/network/tree.hpp"

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

std::string updates_held_in_tree(const Network& network, const NetworkRun& run) {
  constexpr double kNotableShare = 0.01;
  const ExperimentConfig& config = network.config;
  const auto* const options = config.exchange.pattern.options_as<network::TreeOptions>();
  if (options == nullptr || !run.tree || run.tree->by_level.empty() || !config.protocol.deadline_s ||
      run.tree->by_level.front().bytes_from_children == 0 || run.totals["late_messages"].count() == 0)
    return {};
  const auto total = [&](const char* column) { return run.totals[column].sum.value(); };
  // The messages are the assignments, at most two for each aggregator and round, and the updates that aggregators took.
  // Those of validators would count too, so with them only a run without any update is explained.
  const double taken =
      total("messages") - total("participants") - 2 * static_cast<double>(run.tree->aggregators * run.totals.rounds());
  const bool holds_many = config.validators.empty() && taken - total("results") > kNotableShare * total("participants");
  if (total("results") > 0 && !holds_many) return {};
  // The messages do not tell where an update has ended.
  if (options->wait_s && *options->wait_s < *config.protocol.deadline_s)
    return "updates missed their aggregator's wait, or its message was late or lost; lengthen /exchange/wait and "
           "/protocol/deadline, or add aggregators";
  return std::string{"updates reached their aggregators in time, but were not passed on before the deadline; "} +
         (options->wait_s ? "shorten /exchange/wait, or lengthen /protocol/deadline"
                          : "set /exchange/wait, so that an aggregator goes on without its late miners");
}

}  // namespace stakemine::experiment
