// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/miniature.hpp"

#include "stakemine/network/graph.hpp"
#include "stakemine/network/regions.hpp"
#include "stakemine/network/star.hpp"
#include "stakemine/network/tree.hpp"
#include "stakemine/study/limit_search.hpp"
#include "stakemine/tasks/task.hpp"

#include "experiment/setup/listed_nodes.hpp"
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

// A log without a number of shards has one shard for each of its rows.
bool has_countable_shards(const tasks::SyntheticTask::Options& task) {
  const bool has_lengths =
      task.work_distribution || task.size_distribution || (task.shard_time_s && !task.shard_time_s->is_constant());
  return task.shards || task.shards_per_miner || !has_lengths;
}

bool has_known_links(const experiment::ExperimentConfig& config) {
  const auto* const graph = config.network.options_as<network::Graph::Options>();
  return config.network.is<network::Star>() || config.network.is<network::Regions>() ||
         (graph != nullptr && !graph->topology);
}

// The quality of a model, the steps of a ring, a trace and a count of responses all change their meaning with the size.
bool can_shrink(const experiment::ExperimentConfig& config) {
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr || !has_countable_shards(*task) || !has_known_links(config)) return false;
  if (!config.exchange.is_hub() && !config.exchange.is_tree()) return false;
  if (config.protocol.is_asynchronous() || config.protocol.quorum.value_or(1) > 1) return false;
  return config.validators.empty() && !config.stop_when && !depends_on_rounds(config) && !has_users_code(config);
}

template <class Options>
void edit_options(auto& choice, const auto& edit) {
  if (const auto* const present = choice.template options_as<Options>()) {
    auto edited = std::make_shared<Options>(*present);
    edit(*edited);
    choice = choice.with_options(std::move(edited));
  }
}

// Holds the factors by which the load of a miniature is smaller.
struct Shrinkage {
  double of_miners;
  double of_results = of_miners;   // that reach the coordinator
  double of_messages = of_miners;  // at the coordinator or at an aggregator, whichever is less
};

// The aggregators become fewer, and keep their capacity per miner. With a fan-in, the top of the tree stays the same.
void shrink_tree(network::TreeOptions& tree, double real_miners, Shrinkage& shrinkage) {
  const double by_fan_in = tree.fan_in ? std::ceil(real_miners / static_cast<double>(*tree.fan_in)) : 1;
  const double real = tree.aggregators ? static_cast<double>(*tree.aggregators) : by_fan_in;
  const double fewer = std::ceil(real / shrinkage.of_miners), of_aggregator = shrinkage.of_miners * fewer / real;
  tree.aggregators = static_cast<std::uint64_t>(fewer);
  tree.bandwidth_bps /= of_aggregator;
  shrinkage.of_results = tree.fan_in ? 1 : real / fewer;
  shrinkage.of_messages = std::min(shrinkage.of_results, of_aggregator);
}

// If each miner has a server, the servers already become fewer with the miners.
void shrink_hub(network::HubConfig& hub, const Shrinkage& shrinkage) {
  const double of_servers = hub.has_server_per_miner ? shrinkage.of_miners : 1;
  hub.upload_bps = hub.upload_bps.value_or(hub.bandwidth_bps) * of_servers / shrinkage.of_miners;
  hub.download_bps = hub.download_bps.value_or(hub.bandwidth_bps) * of_servers / shrinkage.of_results;
}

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

bool is_large(const ScaleStudy& study) {
  return study.sizes().back() / kMinShrinkage >= study.options().miniature.value_or(kDefaultMiniature);
}

// A miniature grows until each group and each place keeps its share of the miners, and until the rounding of its shards
// is harmless.
std::uint64_t miners_of_miniature(const ScaleStudy& study, std::uint64_t nodes) {
  constexpr double kMinOfPart = 8, kMinShards = 200;
  const experiment::ExperimentConfig& config = study.base();
  if (!study.options().seeks_advice || !is_large(study) || !can_shrink(config)) return nodes;
  const auto shards = tasks::shards_of(*config.task.options_as<tasks::SyntheticTask::Options>(), nodes);
  double miners = std::max(static_cast<double>(study.options().miniature.value_or(kDefaultMiniature)),
                           kMinShards * static_cast<double>(nodes) / static_cast<double>(shards));
  const auto keep_part = [&](std::uint64_t part, std::uint64_t whole) {
    if (part > 0) miners = std::max(miners, kMinOfPart * static_cast<double>(whole) / static_cast<double>(part));
  };
  for (const experiment::MinerGroup& group : config.miners) keep_part(group.nodes(), config.miner_count());
  const std::uint64_t largest = study.sizes().back();
  for (const auto& [place, count] : experiment::nodes_by_place(base_of_size(study, largest))) keep_part(count, largest);
  return miners * kMinShrinkage <= static_cast<double>(nodes) ? static_cast<std::uint64_t>(miners) : nodes;
}

bool keeps_miniature(std::span<const config::Override> changes) {
  return std::ranges::none_of(changes, [](const config::Override& one) {
    return one.path == std::vector<std::string>{"exchange", "type"} && one.value.is_string() &&
           one.value.string() != "hub" && one.value.string() != "tree";
  });
}

experiment::ExperimentConfig miniature_of(experiment::ExperimentConfig config, std::uint64_t miners) {
  const auto real_miners = static_cast<double>(config.miner_count());
  Shrinkage shrinkage{real_miners / static_cast<double>(miners)};
  edit_options<network::TreeOptions>(config.exchange.pattern,
                                     [&](auto& tree) { shrink_tree(tree, real_miners, shrinkage); });
  shrink_network(config.network, shrinkage);
  edit_options<tasks::SyntheticTask::Options>(config.task, [&](auto& task) {
    if (task.shards)
      task.shards = static_cast<std::uint64_t>(std::round(static_cast<double>(*task.shards) / shrinkage.of_miners));
  });
  if (config.protocol.message_time_s) *config.protocol.message_time_s *= shrinkage.of_messages;
  if (config.protocol.coordinator_speed_flops) *config.protocol.coordinator_speed_flops /= shrinkage.of_miners;
  rescale(config, miners);
  return config;
}

Probe enlarged(Probe run, double times) {
  for (double* const amount : {&run.work, &run.shards, &run.messages}) *amount *= times;
  for (std::optional<double>* const amount :
       {&run.speed_up, &run.useful_rate, &run.useful_shards, &run.useful_flop, &run.participants})
    if (*amount) **amount *= times;
  return run;
}

}  // namespace stakemine::study
