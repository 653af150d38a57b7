// SPDX-License-Identifier: Apache-2.0
// Lists the moves that change how results travel: servers, shared links, trees, rings and compression.
#include "stakemine/config/description.hpp"
#include "stakemine/network/tree.hpp"

#include "study/judge/score.hpp"
#include "study/scale/changes/graph_changes.hpp"
#include "study/scale/changes/scaled_values.hpp"
#include "study/scale/changes/split_settings.hpp"
#include "study/scale/explain/relief_search.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

void add_servers(const MoveContext& context, Moves& moves) {
  for (FieldChange parts : multipliers_of(context.config)) {
    Move& move = moves.emplace_back(Move{.name = parts.path.back(),
                                         .variants = {},
                                         .slots = {MoveSlot::servers},
                                         .role = MoveRole::hardware,
                                         .relieves = {parts.limit()}});
    for (const double factor : {3, 10}) {
      parts.target = std::min(factor * parts.current, parts.field->range.maximum);
      move.variants.push_back({parts});
    }
  }
}

// Makes the shared links that limit the config as written ten times as fast, or all of them.
Move faster_shared_links(const MoveContext& context) {
  return {.name = "shared links",
          .variants = {within_factor(shared_links_among(context.tuned), kLargestPurchase),
                       within_factor(shared_links_among(context.reliefs), kLargestPurchase)},
          .role = MoveRole::hardware};
}

// Returns a round number near nodes^power. In a tree of two levels, the square root gives every parent equally many
// children.
std::uint64_t near_power_of_nodes(const MoveContext& context, double power) {
  const double value = std::pow(static_cast<double>(context.config.miner_count()), power);
  return static_cast<std::uint64_t>(std::round(round_number(step_at_most(1.1 * value))));
}

// The keys of the present exchange would be illegal in another one.
Change other_exchange(const MoveContext& context, const config::FieldOptions& field, const char* type) {
  Change change = settings(field, {{"/exchange/type", type}});
  if (context.is_legal(change)) return change;
  const config::ObjectDescription& description = decltype(context.config.exchange)::description();
  config::ValueBuilder builder;
  description.write(&context.config.exchange, builder);
  const config::Value present = builder.take();
  for (const config::Entry& entry : present.object())
    if (description.find(entry.key) == nullptr)
      change = change + settings(field, {{"/exchange/" + entry.key, config::Value{}}});
  return change;
}

Change tree_shape(const std::string& key, config::Value value) {
  static const config::FieldOptions kShape{.relief = config::becomes("", "the shape of the tree")};
  return settings(kShape, {{"/exchange/" + key, std::move(value)}});
}

// Lists of stakes are often sorted, and then a few aggregators would get all the miners that work.
Change miners_in_turn(const experiment::ExperimentConfig& config) {
  const auto is_listed = [](const experiment::MinerGroup& group) { return group.stake.value_or(1).length() > 1U; };
  return std::ranges::any_of(config.miners, is_listed) ? tree_shape("assignment", "round_robin") : Change{};
}

// New aggregators get the link of the coordinator or of a miner, whichever is faster. With their default, a tree would
// hide a purchase in a slow network, and be useless in a fast one. A ring does not use the coordinator's link.
double link_of_new_aggregators(const MoveContext& context) {
  const experiment::ExperimentConfig& config = context.config;
  if (!config.exchange.is_hub()) {
    const config::Quantity own = config.miners.front().bandwidth.value_or(config.network.make()->link().bandwidth_bps);
    if (own.is_constant()) return own.constant();
  }
  std::map<std::string, double> of_hub;
  if (config.exchange.is_hub())
    for (const FieldChange& one : of_limit(context.reliefs, name_of(Limit::hub))) of_hub[one.path.back()] = one.current;
  double link_bps = 0;
  for (const char* const way : {"upload", "download"})
    link_bps = std::max(link_bps, of_hub[of_hub.contains(way) ? way : "bandwidth"]);
  for (const FieldChange& one : context.reliefs)
    if (one.path == std::vector<std::string>{"network", "link", "bandwidth"})
      link_bps = std::max(link_bps, one.current);
  return link_bps;
}

void add_new_tree(const MoveContext& context, Moves& moves) {
  static const config::FieldOptions kForHub{
      .relief = config::becomes("", name_of(Limit::hub), "Further machines act as trusted aggregators.")},
      kForRing{.relief =
                   config::becomes("", "the ring", "Further machines act as trusted coordinator and aggregators.")};
  const bool is_hub = context.config.exchange.is_hub();
  const std::string link = quantity_word(link_of_new_aggregators(context), config::Dimension::bandwidth);
  const Change tree = other_exchange(context, is_hub ? kForHub : kForRing, "tree") + tree_shape("bandwidth", link) +
                      miners_in_turn(context.config);
  if (!context.is_legal(tree)) return;
  const auto with_aggregators = [&](double power) {
    return tree + tree_shape("aggregators", near_power_of_nodes(context, power));
  };
  // A tree sends one sum for each aggregator across the border of a region, so one aggregator there sends least.
  const bool has_regions = !context.config.network.make()->places().empty();
  Move move{
      .name = "tree",
      .variants = {has_regions ? with_aggregators(0) : Change{}, with_aggregators(1.0 / 3), with_aggregators(0.5)},
      .slots = {MoveSlot::exchange, MoveSlot::queue},
      .role = MoveRole::hardware,
      .gives = MoveFeature::tree};
  if (is_hub) move.relieves = {name_of(Limit::hub), name_of(Limit::messages), name_of(Limit::links)};
  // Further levels need many more machines, so they must gain as much as a further line of the answer.
  Move deep = move;
  deep.name = "deep tree";
  deep.variants = {tree + tree_shape("fan_in", std::max<std::uint64_t>(2, near_power_of_nodes(context, 0.25)))};
  deep.steps += std::log(kGainOfFurtherLine) / std::log(kMovePrice);
  moves.insert(moves.end(), {deep, move});
}

// Another shape is a setting if it needs no further aggregators.
void add_tree_shapes(const MoveContext& context, const network::TreeOptions& tree, Moves& moves) {
  const std::uint64_t nodes = context.config.miner_count();
  const std::uint64_t lowest = tree.aggregators.value_or((nodes - 1) / tree.fan_in.value_or(nodes) + 1);
  Move fewer{"fewer aggregators", {}, {MoveSlot::exchange}},
      more{"more aggregators", {}, {MoveSlot::exchange}, MoveRole::hardware},
      deeper{"more levels", {}, {MoveSlot::exchange}, MoveRole::hardware};
  for (const double power : {1.0 / 3, 0.5, 2.0 / 3}) {
    const std::uint64_t count = near_power_of_nodes(context, power);
    const Change aggregators = tree_shape("aggregators", count), fan_in = tree_shape("fan_in", count);
    const bool is_flatter = tree.fan_in && count > *tree.fan_in;
    fewer.variants.insert(fewer.variants.end(),
                          {count < lowest ? aggregators : Change{}, is_flatter ? fan_in : Change{}});
    more.variants.push_back(count > lowest ? aggregators : Change{});
    deeper.variants.insert(deeper.variants.begin(), is_flatter ? Change{} : fan_in);
  }
  for (const double power : {1.0 / 3, 0.25})
    deeper.variants.push_back(tree_shape("aggregators", near_power_of_nodes(context, 1 - power)) +
                              tree_shape("fan_in", near_power_of_nodes(context, power)));
  moves.insert(moves.end(), {fewer, more, deeper, {"miners in turn", {miners_in_turn(context.config)}}});
}

// A ring leaves the sum with the miners, so it suits only those that train a model themselves.
void add_ring(const MoveContext& context, Moves& moves) {
  const experiment::ExperimentConfig& config = context.config;
  static const config::FieldOptions kRing{
      .relief = config::becomes("", name_of(Limit::hub),
                                "Miners must reach and trust each other, and one that fails breaks the ring.")};
  // Pieces in a ring take no `message_time`, so the ring would gain that for nothing.
  if (config.protocol.message_time_s > 0 || !(config.task.make()->miners_hold_data() || has_sharded_batch(config)))
    return;
  const Change ring = other_exchange(context, kRing, "all_reduce");
  moves.push_back({.name = "ring",
                   .variants = {ring, has_sharded_batch(config) ? ring + accumulation(config) : Change{}},
                   .slots = {MoveSlot::exchange, MoveSlot::servers},
                   .role = config.privacy ? MoveRole::trade_off : MoveRole::setting,
                   .relieves = {name_of(Limit::hub)}});
}

// The steps of a direct exchange grow with its members, and the slowest link delays each of them.
Move through_coordinator(const MoveContext& context) {
  static const config::FieldOptions kHub{
      .relief =
          config::becomes("", "the ring", "The coordinator then combines all updates, over its link `/network/hub`.")};
  return {.name = "hub",
          .variants = {other_exchange(context, kHub, "hub")},
          .slots = {MoveSlot::exchange},
          .gives = MoveFeature::hub};
}

// Only a target shows what rounding costs.
Move compression(const MoveContext& context) {
  static const config::FieldOptions kRounding{
      .relief = config::becomes("", "large messages",
                                "Rounding changes what a model learns; only a task that learns shows how.")};
  static const config::FieldOptions kTestedRounding{.relief = config::becomes("", "large messages")};
  const auto rounding = [&](std::string_view pointer, int bits) {
    return settings(
        context.has_target ? kTestedRounding : kRounding,
        {{pointer, config::Value::Array{config::Value::make_object({{"type", "quantize"}, {"bits", bits}})}}});
  };
  Move move{.name = "compression",
            .variants = std::vector<Change>(2),
            .role = context.has_target ? MoveRole::setting : MoveRole::trade_off,
            .relieves = {name_of(Limit::hub), name_of(Limit::links), "the aggregators' links"}};
  const auto add_direction = [&](std::string_view pointer) {
    if (context.is_legal(rounding(pointer, 8)))
      move.variants = {move.variants[0] + rounding(pointer, 16), move.variants[1] + rounding(pointer, 8)};
  };
  if (context.config.exchange.compression.empty()) add_direction("/exchange/compression");
  if (!context.config.exchange.compresses_downloads()) add_direction("/exchange/download_compression");
  return move;
}

}  // namespace

void add_exchange_moves(const MoveContext& context, Moves& moves) {
  const experiment::ExperimentConfig& config = context.config;
  add_servers(context, moves);
  moves.push_back(faster_shared_links(context));
  if (const auto* const tree = config.exchange.pattern.options_as<network::TreeOptions>())
    add_tree_shapes(context, *tree, moves);
  // Any other rule would give other results in a tree or a ring.
  if (config.aggregation.make()->is_weighted_mean()) {
    const bool is_direct = config.exchange.is_direct() && !config.exchange.is_gossip();
    if (is_direct) moves.push_back(through_coordinator(context));
    if (config.exchange.is_hub() || is_direct) add_new_tree(context, moves);
    if (config.exchange.is_hub() || (is_direct && !config.exchange.is_all_reduce())) add_ring(context, moves);
  }
  moves.push_back(compression(context));
}

}  // namespace stakemine::study
