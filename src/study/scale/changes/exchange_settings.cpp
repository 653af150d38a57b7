// SPDX-License-Identifier: Apache-2.0
// Lists the settings that change how results travel: servers, shared links, trees, rings and compression.
#include "stakemine/config/description.hpp"
#include "stakemine/network/tree.hpp"
#include "stakemine/tasks/timing_task.hpp"

#include "study/judge/score.hpp"
#include "study/scale/changes/graph_changes.hpp"
#include "study/scale/changes/scaled_values.hpp"
#include "study/scale/changes/setting_values.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// Returns a round number near nodes^power. In a tree of two levels, the square root gives every parent equally many
// children.
std::uint64_t near_power_of_nodes(const Draft& draft, double power) {
  const double value = std::pow(static_cast<double>(draft.written().miner_count()), power);
  return static_cast<std::uint64_t>(std::round(round_number(step_at_most(1.1 * value))));
}

// Returns the change to another exchange. The keys of the written one would be illegal there, except that all direct
// exchanges have a handshake. \param flag is a key that the new exchange turns on, if it is not empty.
Change other_exchange(const Draft& draft, const config::FieldOptions& field, std::string_view type,
                      const std::string& flag = {}) {
  const protocol::ExchangeConfig& exchange = draft.written().exchange;
  const config::ObjectDescription& description = protocol::ExchangeConfig::description();
  config::ValueBuilder builder;
  description.write(&exchange, builder);
  const config::Value written = builder.take();
  const auto is_on = [&](std::string_view key) {
    return written.find(key) != nullptr && written.find(key)->is_bool() && written.find(key)->boolean();
  };
  Change change = set_field<std::string_view>(field, "/exchange/type", exchange.pattern.name(), type);
  const bool has_other_type = !change.empty();
  if (!flag.empty() && !is_on(flag)) change = change + set_fields(field, {{"/exchange/" + flag, true}});
  for (const config::Entry& entry : written.object()) {
    const bool stays = entry.key == "type" || entry.key == flag || description.find(entry.key) != nullptr ||
                       (entry.key == "handshake" && type.starts_with("all_"));
    if (!stays && (has_other_type || is_on(entry.key)))
      change = change + set_fields(field, {{"/exchange/" + entry.key, config::Value{}}});
  }
  return change;
}

Change tree_shape(const std::string& key, config::Value value) {
  static const config::FieldOptions kShape{.relief = config::becomes("", "the shape of the tree")};
  return set_fields(kShape, {{"/exchange/" + key, std::move(value)}});
}

// Lists of stakes are often sorted, and then a few aggregators would get all the miners that work.
Change miners_in_turn(const experiment::ExperimentConfig& config) {
  const auto is_listed = [](const experiment::MinerGroup& group) { return group.stake.value_or(1).length() > 1U; };
  return std::ranges::any_of(config.miners, is_listed) ? tree_shape("assignment", "round_robin") : Change{};
}

// New aggregators get the link of the coordinator or of a miner, whichever is faster. With their default, a tree would
// hide a purchase in a slow network, and be useless in a fast one. A ring does not use the coordinator's link.
double link_of_new_aggregators(const WrittenSize& size) {
  const experiment::ExperimentConfig& config = size.config;
  if (!config.exchange.is_hub()) {
    const config::Quantity own = config.miners.front().bandwidth.value_or(config.network.make()->link().bandwidth_bps);
    if (own.is_constant()) return own.constant();
  }
  std::map<std::string, double> of_hub;
  if (config.exchange.is_hub())
    for (const FieldChange& one : of_limit(size.reliefs, name_of(Limit::hub))) of_hub[one.path.back()] = one.current;
  double link_bps = 0;
  for (const char* const way : {"upload", "download"})
    link_bps = std::max(link_bps, of_hub[of_hub.contains(way) ? way : "bandwidth"]);
  for (const FieldChange& one : size.reliefs)
    if (one.path == std::vector<std::string>{"network", "link", "bandwidth"})
      link_bps = std::max(link_bps, one.current);
  return link_bps;
}

void add_new_trees(const Draft& draft, SettingValues& values) {
  static const config::FieldOptions kForHub{
      .relief = config::becomes("", name_of(Limit::hub), "Further machines act as trusted aggregators.")},
      kForRing{.relief =
                   config::becomes("", "the ring", "Further machines act as trusted coordinator and aggregators.")};
  const experiment::ExperimentConfig& config = draft.written();
  const bool is_hub = config.exchange.is_hub();
  const std::string link = quantity_word(link_of_new_aggregators(draft.size()), config::Dimension::bandwidth);
  const Change tree = other_exchange(draft, is_hub ? kForHub : kForRing, "tree") + tree_shape("bandwidth", link) +
                      miners_in_turn(config);
  const auto add = [&](const char* name, const Change& shape, double counted_changes) {
    values.push_back({.name = name,
                      .change = tree + shape,
                      .role = DesignRole::hardware,
                      .counted_changes = counted_changes,
                      .companions = {{{Setting::queue, "none"}}}});
    if (is_hub) values.back().relieves = {name_of(Limit::hub), name_of(Limit::messages), name_of(Limit::links)};
  };
  // Further levels need many more machines, so they must gain as much as a further line of the answer.
  add("deep tree", tree_shape("fan_in", std::max<std::uint64_t>(2, near_power_of_nodes(draft, 0.25))),
      1 + std::log(kGainOfFurtherLine) / std::log(kGainPerChange));
  // A tree sends one sum for each aggregator across the border of a region, so one aggregator there sends least.
  if (!config.network.make()->places().empty()) add("smallest tree", tree_shape("aggregators", 1), 1);
  add("small tree", tree_shape("aggregators", near_power_of_nodes(draft, 1.0 / 3)), 1.5);
  add("tree", tree_shape("aggregators", near_power_of_nodes(draft, 0.5)), 2);
}

// Another shape is a setting if it needs no further aggregators.
void add_tree_shapes(const Draft& draft, const network::TreeOptions& tree, SettingValues& values) {
  const std::uint64_t nodes = draft.written().miner_count();
  const std::uint64_t lowest = tree.aggregators.value_or((nodes - 1) / tree.fan_in.value_or(nodes) + 1);
  const auto add = [&](std::string name, Change shape, bool needs_more, double counted_changes) {
    const std::string group = shape.front().path.back();
    values.push_back({.name = std::move(name),
                      .change = std::move(shape),
                      .role = needs_more ? DesignRole::hardware : DesignRole::setting,
                      .counted_changes = counted_changes,
                      .group = group});
  };
  for (const int sixths : {2, 3, 4}) {
    const std::uint64_t count = near_power_of_nodes(draft, sixths / 6.0);
    if (count != lowest)
      add(fmt::format("aggregators {}/6", sixths), tree_shape("aggregators", count), count > lowest, sixths / 2.0);
    add(fmt::format("fan-in {}/6", sixths), tree_shape("fan_in", count), !tree.fan_in || count <= *tree.fan_in,
        3 - sixths / 2.0);
  }
  for (const int levels : {3, 4})
    add(fmt::format("{} levels", levels),
        tree_shape("aggregators", near_power_of_nodes(draft, 1 - 1.0 / levels)) +
            tree_shape("fan_in", near_power_of_nodes(draft, 1.0 / levels)),
        true, 1 + levels / 2.0);
}

bool trains_model(const experiment::ExperimentConfig& config) {
  return config.task.is<tasks::TimingTask>() || config.task.is<tasks::LearningTask>() ||
         config.task.make()->miners_hold_data();
}

// A direct exchange leaves the sum with the miners, so it suits only those that train a model themselves. Under
// privacy, the exchange decides who sees an update.
DesignRole role_of_other_exchange(const experiment::ExperimentConfig& config) {
  return trains_model(config) && !config.privacy ? DesignRole::setting : DesignRole::trade_off;
}

// The hub may replace a tree for any task, because the results reach the coordinator in both.
DesignRole role_of_hub(const experiment::ExperimentConfig& config) {
  if (config.exchange.is_tree() && !config.privacy) return DesignRole::setting;
  return role_of_other_exchange(config);
}

// A sum passes the link of each miner twice, and half of these links have at least the median latency.
double least_time_in_ring(const experiment::ExperimentConfig& config) {
  double latency_s = INFINITY;
  for (const Peer& peer : peers_of(config))
    if (const std::vector<std::string>& path = peer.change.path;
        path.back() == "latency" && (path.front() == "miners" || path[1] == "link"))
      latency_s = std::min(latency_s, peer.change.current);
  return std::isinf(latency_s) ? 0 : latency_s;
}

void add_direct_exchanges(const Draft& draft, SettingValues& values) {
  static const config::FieldOptions kRing{
      .relief = config::becomes("", name_of(Limit::hub),
                                "Miners must reach and trust each other, and one that fails breaks the ring.")},
      kRingForResults{
          .relief = config::becomes(
              "", name_of(Limit::hub),
              "Results must add up. Miners must reach and trust each other, and one that fails breaks the ring.")},
      kOtherRing{.relief = config::becomes("", "the ring")};
  const experiment::ExperimentConfig& config = draft.written();
  const bool is_direct = config.exchange.is_direct();
  // The pieces of a direct exchange take no `message_time`, so a new one would gain that for nothing.
  if (config.protocol.message_time_s > 0 && !is_direct) return;
  const config::FieldOptions& new_ring = trains_model(config) ? kRing : kRingForResults;
  const auto add = [&](const char* name, std::string_view type, const std::string& flag) {
    values.push_back({.name = name,
                      .change = other_exchange(draft, is_direct ? kOtherRing : new_ring, type, flag),
                      .role = role_of_other_exchange(config),
                      .group = name});
    if (!is_direct) values.back().relieves = {name_of(Limit::hub)};
    if (draft.has_shards() && type == "all_reduce") values.back().companions.push_back({{Setting::sums, "on"}});
  };
  add("ring", "all_reduce", "");
  // As a trade-off, the ring stands for all direct exchanges.
  if (role_of_other_exchange(config) != DesignRole::setting && !is_direct) {
    values.back().min_s_per_miner = least_time_in_ring(config);
    return;
  }
  add(kAllToAll, "all_reduce", "all_to_all");
  values.back().counted_changes = 1.5;
  if (config.exchange.selects_numbers()) add("gathering ring", "all_gather", "ring");  // Such updates have no sums.
}

}  // namespace

// Any other rule than the mean would give other results in a tree or a ring, and so would gossip anywhere else.
SettingValues exchange_values(const Draft& draft) {
  static const config::FieldOptions kHub{
      .relief = config::becomes("", "the exchange",
                                "The coordinator then combines all updates, over its link `/network/hub`.")},
      kHubForRing{.relief = config::becomes("", "the ring", kHub.relief.caution)};
  const experiment::ExperimentConfig& config = draft.written();
  const auto* const tree = config.exchange.pattern.options_as<network::TreeOptions>();
  SettingValues values;
  if (tree != nullptr) add_tree_shapes(draft, *tree, values);
  if (!config.aggregation.make()->is_weighted_mean() || config.exchange.is_gossip() ||
      !config.exchange.pattern.info().is_built_in)
    return values;
  values.push_back(
      {.name = kHubExchange,
       .change = other_exchange(draft, config.exchange.is_direct() ? kHubForRing : kHub, "hub"),
       .is_default = true,
       .role = role_of_hub(config),
       .companions = {{}, {{Setting::queue, "guided"}, {Setting::backups, "4"}, {Setting::heartbeats, "on"}}},
       .group = "hub"});
  add_direct_exchanges(draft, values);
  if (tree == nullptr) add_new_trees(draft, values);
  return values;
}

SettingValues tree_order_values(const Draft& draft) {
  if (!draft.written().exchange.is_tree() || !draft.has_tree()) return {};
  return {{"in turn", miners_in_turn(draft.written())}};
}

SettingValues server_values(FieldChange parts) {
  SettingValues values;
  for (const int factor : {3, 10}) {
    parts.target = std::min(factor * parts.current, parts.field->range.maximum);
    values.push_back({.name = fmt::format("{} times", factor),
                      .change = {parts},
                      .role = DesignRole::hardware,
                      .counted_changes = 1 + static_cast<double>(values.size()) / 2,
                      .relieves = {parts.limit()}});
  }
  return values;
}

// Makes the shared links that limit the config as written ten times as fast, or all of them.
SettingValues shared_link_values(const Draft& draft) {
  const auto faster = [](const char* name, const Change& fields, double counted_changes) {
    return SettingValue{.name = name,
                        .change = within_factor(shared_links_among(fields), kLargestPurchase),
                        .role = DesignRole::hardware,
                        .counted_changes = counted_changes};
  };
  return {faster("limiting", draft.size().limiting.shared_links, 1), faster("all", draft.size().reliefs, 1.5)};
}

// Only a target shows what rounding costs.
SettingValues compression_values(const Draft& draft) {
  static const config::FieldOptions kRounding{
      .relief = config::becomes("", "large messages",
                                "Rounding changes what a model learns; only a task that learns shows how.")};
  static const config::FieldOptions kTestedRounding{.relief = config::becomes("", "large messages")};
  const bool has_target = draft.size().has_target;
  const auto rounding = [&](std::string_view pointer, int bits) {
    return set_fields(
        has_target ? kTestedRounding : kRounding,
        {{pointer, config::Value::Array{config::Value::make_object({{"type", "quantize"}, {"bits", bits}})}}});
  };
  const auto if_legal = [&](const Change& change) { return is_legal(draft.written(), change) ? change : Change{}; };
  const protocol::ExchangeConfig& exchange = draft.written().exchange;
  const config::Value* const type = draft.changed("/exchange/type");
  const bool sends_model =
      type != nullptr ? !type->string().starts_with("all_") : exchange.is_hub() || exchange.is_tree();
  SettingValues values;
  for (const int bits : {16, 8}) {
    Change change;
    if (exchange.compression.empty()) change = if_legal(rounding("/exchange/compression", bits));
    if (sends_model && !exchange.compresses_downloads())
      change = change + if_legal(rounding("/exchange/download_compression", bits));
    values.push_back({.name = fmt::format("{} bits", bits),
                      .change = std::move(change),
                      .role = has_target ? DesignRole::setting : DesignRole::trade_off,
                      .counted_changes = 1 + static_cast<double>(values.size()) / 2,
                      .relieves = {name_of(Limit::hub), name_of(Limit::links), "the aggregators' links"}});
  }
  return values;
}

}  // namespace stakemine::study
