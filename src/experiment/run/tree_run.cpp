// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/tree_run.hpp"

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "experiment/config/check_tree.hpp"
#include "experiment/config/defaults.hpp"
#include "network/star.hpp"

#include <algorithm>

namespace stakemine::experiment {

std::unique_ptr<network::TreeNetwork> build_tree(const Network& network, const network::TcpConnections& tcp) {
  const ExperimentConfig& config = network.config;
  const protocol::Population& population = network.population;
  const std::optional<network::TreeOptions> options = resolved_tree(config, population);
  if (!options) return nullptr;
  const auto of_miners = [&](const auto& of_nodes) {
    return std::span{of_nodes}.first(std::min<std::size_t>(of_nodes.size(), population.size()));
  };
  network::TreeSetup setup{
      .options = *options,
      .miners = {.latency_s = of_miners(population.latency_s),
                 .bandwidth_bps = of_miners(population.bandwidth_bps),
                 .upload_bps = of_miners(population.upload_bps),
                 .seed = config.seed,
                 .tcp = tcp},
      .regions = config.network.options_as<network::Regions::Options>(),
      .churn = config.faults.churn,
      .deadline = config.protocol.deadline(),
      .required = [&config](std::uint64_t participants) { return config.protocol.required_responses(participants); },
      .keeps_response_times = config.allocation_or_default().speed_source() == stake::SpeedSource::measured};
  setup.relays_updates = !reader_of_single_updates(config).empty();
  setup.message_time = config.protocol.message_time();
  if (config.protocol.quorum > 1) setup.quorum = config.protocol.required_responses(population.size());
  if (const auto* const star = config.network.options_as<network::Star::Options>()) {
    setup.hub = star->hub;
    return std::make_unique<network::TreeNetwork>(setup);
  }
  const std::vector<std::uint32_t> regions = places_of_nodes(network);
  setup.miners.place = of_miners(regions);
  setup.hub = static_cast<const network::HubConfig&>(setup.regions->hub);
  auto tree = std::make_unique<network::TreeNetwork>(setup);
  config::Reader reader{config.file, {}};
  check_aggregators(config, tree->shape().aggregators(), reader);
  reader.throw_if_errors();
  return tree;
}

std::string explain_late_updates(const ExperimentConfig& config, const network::TreeNetwork& tree, double assignments) {
  constexpr double kNotableShare = 0.01;
  const auto share = [&](std::uint64_t updates) { return static_cast<double>(updates) / assignments; };
  const network::TreeLateness late = tree.lateness();
  const std::uint64_t at_deadline = late.held + late.on_the_way;
  const bool has_wait = config.exchange.may_end_early();
  const double tolerated = has_wait ? kToleratedLoss : kNotableShare;  // A wait is there to cut off a few miners.
  if (late.after_wait > at_deadline && share(late.after_wait) > tolerated) {
    if (has_wait) return "updates missed their aggregator's wait (/exchange/wait)";
    return "updates missed their aggregator's cutoff, which leaves time for the sums to meet /protocol/deadline";
  }
  if (at_deadline == 0 || share(at_deadline) <= kNotableShare) return {};
  if (late.on_the_way > late.held)
    return "updates had left their aggregators, but were still on their way at the deadline (/protocol/deadline)";
  return std::string{"updates reached their aggregators in time, but were not passed on before the deadline; "} +
         (has_wait ? "/exchange/wait leaves too little of /protocol/deadline"
                   : "/protocol/deadline leaves too little time for their sums");
}

double imbalance_of_aggregators(const network::TreeNetwork& tree, std::span<const std::uint64_t> updates) {
  const network::TreeShape& shape = tree.shape();
  std::vector<double> served(shape.aggregators() + 1), in_region;
  for (std::uint32_t miner = 0; miner < updates.size(); ++miner)
    served[tree.parent_of_miner(miner)] += static_cast<double>(updates[miner]);
  served.resize(shape.size_of(1));
  const auto busiest = static_cast<std::uint32_t>(std::ranges::max_element(served) - served.begin());
  for (std::uint32_t other = 0; other < served.size(); ++other)
    if (shape.region_of(other) == shape.region_of(busiest)) in_region.push_back(served[other]);
  return served[busiest] > 0 ? served[busiest] / statistics::mean(in_region) : 1;
}

TreeReport report_tree(const network::TreeNetwork& tree, double time_s) {
  const network::TreeShape& shape = tree.shape();
  const auto share_of_run = [&](double busy_s) { return time_s > 0 ? std::min(1.0, busy_s / time_s) : 0; };
  TreeReport report{.aggregators = shape.aggregators(), .levels = shape.levels()};
  for (std::uint32_t level = 1; level <= shape.levels(); ++level) {
    const network::TreeLoad load = tree.load_of(level);
    report.by_level.push_back({.aggregators = shape.size_of(level),
                               .most_children = shape.children_in(level).most,
                               .bytes_to_children = load.to_children,
                               .bytes_from_children = load.from_children,
                               .utilisation_to_children = share_of_run(load.busy_to_children_s),
                               .utilisation_from_children = share_of_run(load.busy_from_children_s)});
  }
  return report;
}

}  // namespace stakemine::experiment
