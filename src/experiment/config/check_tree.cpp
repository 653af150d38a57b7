// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/check_tree.hpp"

#include "experiment/config/check_config.hpp"
#include "experiment/config/conflicts.hpp"
#include "experiment/config/refusals.hpp"
#include "experiment/run/population.hpp"
#include "network/tree/tree.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr std::uint64_t kMaxMinersOfTree = 1'000'000'000;

// Absent if placing so many miners must wait for the check of the memory.
std::optional<std::uint32_t> count_aggregators(const ExperimentConfig& config, const network::TreeOptions& options) {
  const auto model = config.network.make();
  std::vector<std::uint64_t> miners(model->places().size());
  if (miners.empty()) return network::TreeShape{options, std::vector{config.miner_count()}}.aggregators();
  if (config.miner_count() + config.validator_count() > kMaxPlacedAhead) return std::nullopt;
  const NodeColumns nodes{config};
  const std::vector<double> zeros(nodes.group.size());
  const std::vector<std::uint32_t> regions = model->place_of_nodes({.latency_s = zeros,
                                                                    .bandwidth_bps = zeros,
                                                                    .group = nodes.group,
                                                                    .groups = nodes.names,
                                                                    .listed_place = nodes.places});
  for (const std::uint32_t region : std::span{regions}.first(config.miner_count())) ++miners[region];
  return network::TreeShape{options, miners}.aggregators();
}

}  // namespace

void check_aggregators(const ExperimentConfig& config, std::uint32_t count, config::Reader& reader) {
  for (std::size_t index = 0; index < config.faults.churn.size(); ++index)
    if (const auto& named = config.faults.churn[index].aggregators; named && std::ranges::max(*named) >= count)
      refuse(reader, fmt::format("/faults/churn/{}/aggregators", index),
             count == 0 ? R"(needs aggregators; choose the type "tree" in "exchange", or remove it)"
                        : fmt::format("there is no aggregator {}; expected numbers from 0 to {}",
                                      std::ranges::max(*named), count - 1));
}

void check_tree(const ExperimentConfig& config, config::Reader& reader) {
  const auto* const options = config.exchange.pattern.options_as<network::TreeOptions>();
  if (options == nullptr) {
    check_aggregators(config, 0, reader);
    return;
  }
  if (config.miner_count() > kMaxMinersOfTree) {
    refuse(reader, "/miners", fmt::format("has too many miners for a tree; expected at most {}", kMaxMinersOfTree));
    return;
  }
  const auto names_aggregators = [](const network::ChurnConfig& churn) { return churn.aggregators.has_value(); };
  // Placing miners throws if the regions do not fit them.
  if (reader.error_count() == 0 && std::ranges::any_of(config.faults.churn, names_aggregators))
    if (const auto count = count_aggregators(config, *options)) check_aggregators(config, *count, reader);
}

std::string_view reader_of_single_updates(const ExperimentConfig& config) {
  // Sums are sent after the checks. But any rule other than a plain mean must still see each miner's sum.
  const bool adds_sums = config.protocol.accumulate && config.aggregation.pre.empty() &&
                         config.aggregation.rule.make()->is_weighted_mean();
  if (config.protocol.verification && !adds_sums) return "/protocol/verification";
  if (config.protocol.replication.copies > 1) return "/protocol/replication";
  if (config.consensus && config.consensus.make()->ratings()) return "/consensus";
  return config.incentives.reward.make()->needs_single_updates() ? "/incentives/reward" : "";
}

UpdatesAtOnce updates_at_once(const ExperimentConfig& config) {
  const std::uint64_t miners = config.miner_count();
  if (const auto* const gossip = config.exchange.pattern.options_as<network::GossipOptions>()) {
    const std::uint64_t size = std::min(miners, gossip->size);
    return {size, std::min(miners, 2 * size - 1)};  // Miners that are left over join the groups.
  }
  const auto* const options = config.exchange.pattern.options_as<network::TreeOptions>();
  if (options == nullptr || miners == 0 || miners > kMaxMinersOfTree) return {miners, miners};
  if (!reader_of_single_updates(config).empty()) return {miners, miners};
  const std::uint64_t regions = std::clamp<std::uint64_t>(config.network.make()->places().size(), 1, miners);
  const network::TreeShape shape{*options, std::vector<std::uint64_t>(regions, miners / regions)};
  UpdatesAtOnce updates{.fewest = miners, .most = 1};
  for (std::uint32_t level = 1; level <= shape.levels() + 1; ++level)  // A single update is passed on in any case.
    if (const auto children = shape.children_in(level); children.most > 1)
      updates = {std::min(updates.fewest, std::max<std::uint64_t>(2, children.fewest)),
                 std::max(updates.most, children.most)};
  return updates;
}

}  // namespace stakemine::experiment
