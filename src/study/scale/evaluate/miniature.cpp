// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/miniature.hpp"

#include "stakemine/study/limit_search.hpp"
#include "stakemine/tasks/task.hpp"

#include "experiment/setup/listed_nodes.hpp"
#include "network/graph.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"
#include "network/tree/tree.hpp"
#include "study/judge/run_length.hpp"
#include "study/runs/random_draws.hpp"
#include "tasks/draw_lengths.hpp"

#include <algorithm>
#include <cmath>
#include <memory>

namespace stakemine::study {
namespace {

constexpr std::uint64_t kDefaultMiniature = 400;
constexpr std::uint64_t kMinShrinkage = 2;

// Whether the number of shards can shrink. It cannot if it follows from a log of lengths, with one row for each shard.
bool has_countable_shards(const tasks::SyntheticTask::Options& task) {
  const bool has_drawn_times = task.shard_time_s && !task.shard_time_s->is_constant();
  const bool has_drawn_lengths = task.work_distribution || task.size_distribution || has_drawn_times;
  const bool states_shards = task.shards || task.shards_per_miner;
  return states_shards || !has_drawn_lengths;  // Any drawn lengths may come from a log.
}

// Whether shrink_network() can reach all links that miners share.
bool has_known_links(const experiment::ExperimentConfig& config) {
  if (config.network.is<network::Star>() || config.network.is<network::Regions>()) return true;
  const auto* const graph = config.network.options_as<network::Graph::Options>();
  // A graph must list its links itself, and not take them from a topology.
  return graph != nullptr && !graph->topology;
}

// Whether a smaller network can stand for this one. The quality of a model, the steps of a ring, a trace and a count of
// responses all change their meaning with the size.
bool can_shrink(const experiment::ExperimentConfig& config) {
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr || !has_countable_shards(*task) || !has_known_links(config)) return false;
  if (!config.exchange.is_hub() && !config.exchange.is_tree()) return false;
  // A quorum above 1 is a number of responses, and not a share.
  const bool counts_responses = config.protocol.is_asynchronous() || config.protocol.quorum.value_or(1) > 1;
  if (counts_responses) return false;
  return config.validators.empty() && !config.stop_when && !depends_on_rounds(config) && !has_users_code(config);
}

// Replaces the options of a choice by an edited copy. Does nothing if they have another type.
template <class Options>
void edit_options(auto& choice, const auto& edit) {
  const auto* const present = choice.template options_as<Options>();
  if (present == nullptr) return;
  auto edited = std::make_shared<Options>(*present);
  edit(*edited);
  choice = choice.with_options(std::move(edited));
}

// Holds the factors by which the load of a miniature is smaller.
struct Shrinkage {
  double of_miners;
  double of_results = of_miners;   // that reach the coordinator
  double of_messages = of_miners;  // at the coordinator or at an aggregator, whichever is less
};

// Gives a tree fewer aggregators, which keep their capacity per miner, and updates the other factors of `shrinkage`.
void shrink_tree(network::TreeOptions& tree, double real_miners, Shrinkage& shrinkage) {
  double real_aggregators = 1;
  if (tree.aggregators) {
    real_aggregators = static_cast<double>(*tree.aggregators);
  } else if (tree.fan_in) {
    real_aggregators = std::ceil(real_miners / static_cast<double>(*tree.fan_in));
  }
  const double kept_aggregators = std::ceil(real_aggregators / shrinkage.of_miners);
  tree.aggregators = static_cast<std::uint64_t>(kept_aggregators);

  // The number of aggregators was rounded up, so each has fewer miners than before. Slow its link down by that factor.
  const double shrinkage_of_aggregator = shrinkage.of_miners * kept_aggregators / real_aggregators;
  if (tree.bandwidth_bps) *tree.bandwidth_bps /= shrinkage_of_aggregator;

  // The coordinator gets one result from each aggregator of the top level. A fan-in limits that level at any size, so
  // these results are then taken not to shrink.
  shrinkage.of_results = tree.fan_in ? 1 : real_aggregators / kept_aggregators;
  shrinkage.of_messages = std::min(shrinkage.of_results, shrinkage_of_aggregator);
}

// Slows each direction of the coordinator's link down by the factor by which its load shrinks.
void shrink_hub(network::HubConfig& hub, const Shrinkage& shrinkage) {
  // The bandwidths are those of one server. If each miner has a server, the servers shrink with the miners, and the
  // link must not be slowed by that factor again.
  const double of_servers = hub.has_server_per_miner ? shrinkage.of_miners : 1;
  // The coordinator uploads to all miners, and downloads the results.
  hub.upload_bps = hub.upload_bps.value_or(hub.bandwidth_bps) * of_servers / shrinkage.of_miners;
  hub.download_bps = hub.download_bps.value_or(hub.bandwidth_bps) * of_servers / shrinkage.of_results;
}

// Slows down all links that miners share.
void shrink_network(config::Choice<network::NetworkModel>& model, const Shrinkage& shrinkage) {
  edit_options<network::Star::Options>(model, [&](auto& star) { shrink_hub(star.hub, shrinkage); });
  edit_options<network::Regions::Options>(model, [&](auto& regions) {
    shrink_hub(regions.hub, shrinkage);
    for (network::RegionConfig& region : regions.regions) {
      if (region.uplink_bps) *region.uplink_bps /= shrinkage.of_results;
      if (region.downlink_bps) *region.downlink_bps /= shrinkage.of_miners;
    }
  });
  edit_options<network::Graph::Options>(model, [&](auto& graph) {
    shrink_hub(graph.hub, shrinkage);
    for (network::GraphLinkConfig& link : graph.links) link.bandwidth_bps /= shrinkage.of_miners;
  });
}

}  // namespace

bool is_large(const ScaleStudy& study, std::uint64_t nodes) {
  const std::uint64_t miniature = study.options().miniature.value_or(kDefaultMiniature);
  return nodes / kMinShrinkage >= miniature;
}

bool is_large(const ScaleStudy& study) {
  return is_large(study, study.sizes().back());
}

std::uint64_t miners_of_miniature(const ScaleStudy& study, std::uint64_t nodes) {
  constexpr double kMinOfPart = 8;    // miners in each group and at each site
  constexpr double kMinShards = 200;  // With so many, it does no harm to round their number.
  const experiment::ExperimentConfig& config = study.base();
  if (!study.options().seeks_advice || !is_large(study) || !can_shrink(config)) return nodes;

  // Begin with the wanted miners, or with more if the miniature would have fewer than kMinShards.
  const auto& task = *config.task.options_as<tasks::SyntheticTask::Options>();
  const auto shards = static_cast<double>(tasks::shards_of(task, nodes));
  const auto wanted_miners = static_cast<double>(study.options().miniature.value_or(kDefaultMiniature));
  const double miners_for_min_shards = kMinShards * static_cast<double>(nodes) / shards;
  double miners = std::max(wanted_miners, miners_for_min_shards);

  // Grow until each group and each site of the network keeps kMinOfPart miners.
  const auto grow_for_part = [&](std::uint64_t part, std::uint64_t whole) {
    if (part > 0) miners = std::max(miners, kMinOfPart * static_cast<double>(whole) / static_cast<double>(part));
  };
  for (const experiment::MinerGroup& group : config.miners) grow_for_part(group.nodes(), config.miner_count());
  const std::uint64_t largest = study.sizes().back();
  for (const auto& [place, count] : experiment::nodes_by_place(base_of_size(study, largest)))
    grow_for_part(count, largest);

  const bool is_small_enough = miners * kMinShrinkage <= static_cast<double>(nodes);
  return is_small_enough ? static_cast<std::uint64_t>(miners) : nodes;
}

bool keeps_miniature(std::span<const config::Override> changes) {
  const auto sets_exchange_among_miners = [](const config::Override& change) {
    const bool sets_exchange = change.path == std::vector<std::string>{"exchange", "type"} && change.value.is_string();
    return sets_exchange && change.value.string() != "hub" && change.value.string() != "tree";
  };
  return std::ranges::none_of(changes, sets_exchange_among_miners);
}

experiment::ExperimentConfig miniature_of(experiment::ExperimentConfig config, std::uint64_t miners) {
  const auto real_miners = static_cast<double>(config.miner_count());
  Shrinkage shrinkage{real_miners / static_cast<double>(miners)};
  // Shrink the tree first, because it decides how many results and messages reach the coordinator.
  edit_options<network::TreeOptions>(config.exchange.pattern,
                                     [&](auto& tree) { shrink_tree(tree, real_miners, shrinkage); });
  shrink_network(config.network, shrinkage);
  edit_options<tasks::SyntheticTask::Options>(config.task, [&](auto& task) {
    if (!task.shards) return;
    const double shards = static_cast<double>(*task.shards) / shrinkage.of_miners;
    task.shards = static_cast<std::uint64_t>(std::round(shards));
  });
  // Slow the processors down by the factors by which their loads shrink.
  if (config.protocol.message_time_s) *config.protocol.message_time_s *= shrinkage.of_messages;
  if (config.protocol.coordinator_speed_flops) *config.protocol.coordinator_speed_flops /= shrinkage.of_miners;
  rescale(config, miners);
  return config;
}

Probe enlarged(Probe run, double times) {
  run.work *= times;
  run.shards *= times;
  run.messages *= times;
  const auto enlarge = [times](std::optional<double>& amount) {
    if (amount) *amount *= times;
  };
  enlarge(run.speed_up);
  enlarge(run.useful_rate);
  enlarge(run.useful_shards);
  enlarge(run.useful_flop);
  enlarge(run.participants);
  return run;
}

}  // namespace stakemine::study
