// SPDX-License-Identifier: Apache-2.0
// Lists the settings that change how results travel: servers, shared links, trees, rings and compression.
#include "stakemine/config/description.hpp"

#include "experiment/config/defaults.hpp"
#include "network/tree/tree.hpp"
#include "study/judge/score.hpp"
#include "study/scale/changes/graph_changes.hpp"
#include "study/scale/changes/scaled_values.hpp"
#include "study/scale/changes/setting_values.hpp"
#include "tasks/timing_task.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// Returns a round number near nodes^power. In a tree of two levels, the square root gives every parent equally many
// children.
std::uint64_t near_power_of_nodes(const Draft& draft, double power) {
  constexpr double kAllowedExcess = 1.1;
  const double exact = std::pow(static_cast<double>(draft.written().miner_count()), power);
  const double rounded = round_number(step_at_most(kAllowedExcess * exact));
  return static_cast<std::uint64_t>(std::round(rounded));
}

// Adds "notice_leave" to a change of the exchange, if the new type turns that switch on or off. The user then sees it.
Change with_notice_of_leave(const Draft& draft, const config::FieldOptions& label, std::string_view type,
                            Change change) {
  const experiment::ExperimentConfig& config = draft.written();
  if (!experiment::miners_can_leave(config)) return change;
  const auto with_notice = [&](bool is_on) {
    return change + set_fields(label, {{experiment::kNoticeLeaveKey, is_on}});
  };
  // A queue notices goodbyes in a ring too. A tree has no queue.
  const bool keeps_queue = draft.queue().has_value() && type != "tree";
  if (keeps_queue) return change;
  if (type != "hub") return experiment::notices_leave(config) ? with_notice(false) : change;
  const bool turns_on = !config.protocol.notice_leave && !experiment::notices_leave(config);
  return turns_on && is_legal(config, with_notice(true)) ? with_notice(true) : change;
}

// Returns the change to an exchange of this type.
// \param label holds the texts for the advice: the bottleneck that the change relieves, and its drawback.
// \param flag is a key that the new exchange turns on, if it is not empty.
Change other_exchange(const Draft& draft, const config::FieldOptions& label, std::string_view type,
                      const std::string& flag = {}) {
  // Turn the written exchange into a document, to see its keys.
  const protocol::ExchangeConfig& exchange = draft.written().exchange;
  const config::ObjectDescription& description = protocol::ExchangeConfig::description();
  config::ValueBuilder builder;
  description.write(&exchange, builder);
  const config::Value written = builder.take();
  const auto is_on = [&](std::string_view key) {
    const config::Value* const value = written.find(key);
    return value != nullptr && value->is_bool() && value->boolean();
  };

  // Set the type and the flag.
  const bool changes_type = exchange.pattern.name() != type;
  Change change;
  if (changes_type) change = set_fields(label, {{"/exchange/type", type}});
  if (!flag.empty() && !is_on(flag)) change = change + set_fields(label, {{"/exchange/" + flag, true}});

  // Remove the options of the written type: all of them if the type changes, and otherwise the flags that are on.
  for (const config::Entry& entry : written.object()) {
    const bool is_set_above = entry.key == "type" || entry.key == flag;
    // The description lists only the keys that all types share, and not the options of a single type.
    const bool is_of_all_types = description.find(entry.key) != nullptr;
    // Both "all_reduce" and "all_gather" have the option "handshake".
    const bool is_option_of_new_type = entry.key == "handshake" && type.starts_with("all_");
    if (is_set_above || is_of_all_types || is_option_of_new_type) continue;
    if (changes_type || is_on(entry.key))
      change = change + set_fields(label, {{"/exchange/" + entry.key, config::Value{}}});
  }
  if (!changes_type) return change;
  return with_notice_of_leave(draft, label, type, std::move(change));
}

// Returns the change that sets one key of a tree.
Change tree_shape(const std::string& key, config::Value value) {
  static const config::FieldOptions kShape{.relief = config::becomes("", "the shape of the tree")};
  return set_fields(kShape, {{"/exchange/" + key, std::move(value)}});
}

// Returns the change that assigns the miners to the aggregators in turn, if any group has a list of stakes. Such lists
// are often sorted, and then a few aggregators would get all the miners that work.
Change miners_in_turn(const experiment::ExperimentConfig& config) {
  const auto has_listed_stakes = [](const experiment::MinerGroup& group) {
    return group.stake.value_or(1).length() > 1U;
  };
  if (std::ranges::none_of(config.miners, has_listed_stakes)) return {};
  return tree_shape("assignment", "round_robin");
}

// Returns the bandwidth of the faster direction of the coordinator's link; 0 if the reliefs name none.
double faster_way_of_hub_bps(const Change& reliefs) {
  std::map<std::string, double> bps_by_key;
  for (const FieldChange& field : of_limit(reliefs, name_of(Limit::hub))) bps_by_key[field.path.back()] = field.current;
  double faster_bps = 0;
  for (const char* const way : {"upload", "download"}) {
    // A direction without its own key has the link's "bandwidth".
    const char* const key = bps_by_key.contains(way) ? way : "bandwidth";
    faster_bps = std::max(faster_bps, bps_by_key[key]);
  }
  return faster_bps;
}

// Returns the bandwidth for new aggregators: that of the coordinator or of a miner, whichever is faster. The advice
// lists it, because the user must buy these links.
double link_of_new_aggregators(const WrittenSize& size) {
  const experiment::ExperimentConfig& config = size.config;
  double link_bps = 0;
  if (config.exchange.is_hub()) {
    link_bps = faster_way_of_hub_bps(size.reliefs);
  } else {
    // A ring does not use the coordinator's link, so take that of the first group of miners.
    const config::Quantity of_miners =
        config.miners.front().bandwidth.value_or(config.network.make()->link().bandwidth_bps);
    if (of_miners.is_constant() && of_miners.constant() < network::kUnlimited_bps) return of_miners.constant();
    if (of_miners.is_constant()) link_bps = faster_way_of_hub_bps(size.reliefs);  // Only the paths limit the miners.
  }
  // Raise it to the bandwidth of the network's link, which is the miners' default.
  for (const FieldChange& field : size.reliefs) {
    const bool is_link_of_network = field.path == std::vector<std::string>{"network", "link", "bandwidth"};
    if (is_link_of_network) link_bps = std::max(link_bps, field.current);
  }
  return link_bps;
}

// Adds trees of several shapes for a config that has none.
void add_new_trees(const Draft& draft, SettingValues& values) {
  static const config::FieldOptions kForHub{
      .relief = config::becomes("", name_of(Limit::hub), "Further machines act as trusted aggregators.")};
  static const config::FieldOptions kForRing{
      .relief = config::becomes("", "the ring", "Further machines act as trusted coordinator and aggregators.")};
  const experiment::ExperimentConfig& config = draft.written();
  const bool is_hub = config.exchange.is_hub();
  const std::string link = quantity_word(link_of_new_aggregators(draft.size()), config::Dimension::bandwidth);
  Change tree = other_exchange(draft, is_hub ? kForHub : kForRing, "tree") + tree_shape("bandwidth", link) +
                miners_in_turn(config);
  if (const std::optional<double> latency_s = draft.size().aggregator_latency_s)
    tree = tree + tree_shape("latency", quantity_word(*latency_s, config::Dimension::duration));
  const auto add = [&](const char* name, const Change& shape, double counted_changes) {
    values.push_back({.name = name,
                      .change = tree + shape,
                      .role = DesignRole::hardware,
                      .counted_changes = counted_changes,
                      .companions = {{{Setting::queue, "none"}}}});
    if (is_hub) values.back().relieves = {name_of(Limit::hub), name_of(Limit::messages), name_of(Limit::links)};
  };

  // Add a deep tree. It needs many more machines, so it must gain an extra factor of kGainOfFurtherLine. Each counted
  // change requires the gain kGainPerChange, so the logarithms convert that factor to changes.
  const std::uint64_t fan_in = std::max<std::uint64_t>(2, near_power_of_nodes(draft, 0.25));
  const double extra_changes = std::log(kGainOfFurtherLine) / std::log(kGainPerChange);
  add("deep tree", tree_shape("fan_in", fan_in), 1 + extra_changes);

  // Add trees of one level; more aggregators count as more changes. With regions, begin with one aggregator in each,
  // because each aggregator sends a sum across the border of its region.
  const bool has_regions = !config.network.make()->places().empty();
  if (has_regions) add("smallest tree", tree_shape("aggregators", 1), /*counted_changes=*/1);
  add("small tree", tree_shape("aggregators", near_power_of_nodes(draft, 1.0 / 3)), /*counted_changes=*/1.5);
  add("tree", tree_shape("aggregators", near_power_of_nodes(draft, 0.5)), /*counted_changes=*/2);
}

// Adds other shapes for a written tree. A shape with more machines counts as more changes, and so must gain more.
void add_tree_shapes(const Draft& draft, const network::TreeOptions& tree, SettingValues& values) {
  const auto add = [&](std::string name, Change shape, DesignRole role, double counted_changes) {
    // Group the shapes by their first key, "aggregators" or "fan_in". Those of a group are alternatives in the advice.
    const std::string group = shape.front().path.back();
    values.push_back({.name = std::move(name),
                      .change = std::move(shape),
                      .role = role,
                      .counted_changes = counted_changes,
                      .group = group});
  };
  // Count the aggregators of the lowest level as written. Their default is nodes / fan_in, rounded up, or else 1.
  const std::uint64_t nodes = draft.written().miner_count();
  const std::uint64_t by_fan_in = (nodes - 1) / tree.fan_in.value_or(nodes) + 1;
  const std::uint64_t written_aggregators = tree.aggregators.value_or(by_fan_in);

  // Try nodes^(2/6) to nodes^(4/6), first as the number of aggregators, and then as the fan-in.
  for (const int sixths : {2, 3, 4}) {
    const std::uint64_t count = near_power_of_nodes(draft, sixths / 6.0);
    if (count != written_aggregators) {
      const DesignRole role = count > written_aggregators ? DesignRole::hardware : DesignRole::setting;
      const double counted_changes = sixths / 2.0;  // 1, 1.5, 2
      add(fmt::format("aggregators {}/6", sixths), tree_shape("aggregators", count), role, counted_changes);
    }
    // A wider fan-in than the written one needs no further aggregators. Any other counts as new hardware.
    const bool widens_fan_in = tree.fan_in && count > *tree.fan_in;
    const DesignRole role = widens_fan_in ? DesignRole::setting : DesignRole::hardware;
    const double counted_changes = 3 - sixths / 2.0;  // 2, 1.5, 1
    add(fmt::format("fan-in {}/6", sixths), tree_shape("fan_in", count), role, counted_changes);
  }

  // Try deeper trees, in which every parent has equally many children.
  for (const int levels : {3, 4}) {
    const std::uint64_t aggregators = near_power_of_nodes(draft, 1 - 1.0 / levels);
    const std::uint64_t fan_in = near_power_of_nodes(draft, 1.0 / levels);
    Change shape = tree_shape("aggregators", aggregators) + tree_shape("fan_in", fan_in);
    const double counted_changes = 1 + levels / 2.0;
    add(fmt::format("{} levels", levels), std::move(shape), DesignRole::hardware, counted_changes);
  }
}

bool trains_model(const experiment::ExperimentConfig& config) {
  return config.task.is<tasks::TimingTask>() || config.task.is<tasks::LearningTask>() ||
         config.task.make()->miners_hold_data();
}

// Returns the role of a change of the exchange. It is a setting only for miners that train a model themselves, because
// a direct exchange leaves the sum with them. Under privacy it is a trade-off, because it decides who sees an update.
DesignRole role_of_other_exchange(const experiment::ExperimentConfig& config) {
  return trains_model(config) && !config.privacy ? DesignRole::setting : DesignRole::trade_off;
}

// Returns the role of a change to the hub. The hub may replace a tree for any task, because the results reach the
// coordinator in both.
DesignRole role_of_hub(const experiment::ExperimentConfig& config) {
  if (config.exchange.is_tree() && !config.privacy) return DesignRole::setting;
  return role_of_other_exchange(config);
}

// Returns a lower bound for the time that each miner adds to a ring. It is the lowest median latency among the groups
// of miners and the network's link. Half of the links are at least so slow, and a sum passes each link twice.
double least_time_in_ring(const experiment::ExperimentConfig& config) {
  double latency_s = INFINITY;
  for (const Peer& peer : peers_of(config)) {
    const std::vector<std::string>& path = peer.change.path;
    if (path.back() != "latency") continue;
    const bool is_link_of_miners = path.front() == "miners" || path[1] == "link";
    if (is_link_of_miners) latency_s = std::min(latency_s, peer.change.current);
  }
  return std::isinf(latency_s) ? 0 : latency_s;
}

// Adds the exchanges in which the miners send their results to each other.
void add_direct_exchanges(const Draft& draft, SettingValues& values) {
  static const config::FieldOptions kRing{
      .relief = config::becomes("", name_of(Limit::hub),
                                "Miners must reach and trust each other, and one that fails breaks the ring.")};
  static const config::FieldOptions kRingForResults{
      .relief = config::becomes(
          "", name_of(Limit::hub),
          "Results must add up. Miners must reach and trust each other, and one that fails breaks the ring.")};
  static const config::FieldOptions kOtherRing{.relief = config::becomes("", "the ring")};
  const experiment::ExperimentConfig& config = draft.written();
  const bool is_direct = config.exchange.is_direct();
  // Offer no new direct exchange if the config has a `message_time`. Direct exchanges ignore that time, so they would
  // look faster than they are.
  if (config.protocol.message_time_s > 0 && !is_direct) return;

  // Choose the texts for the advice.
  const config::FieldOptions& new_ring = trains_model(config) ? kRing : kRingForResults;
  const config::FieldOptions& label = is_direct ? kOtherRing : new_ring;
  const DesignRole role = role_of_other_exchange(config);
  const auto add = [&](const char* name, std::string_view type, const std::string& flag) {
    SettingValue value{.name = name, .change = other_exchange(draft, label, type, flag), .role = role, .group = name};
    if (!is_direct) value.relieves = {name_of(Limit::hub)};
    // Also try an all-reduce together with sums, in which each miner adds up its own results first.
    if (draft.has_shards() && type == "all_reduce") value.companions.push_back({{Setting::sums, "on"}});
    values.push_back(std::move(value));
  };
  add(kRingExchange, "all_reduce", /*flag=*/"");
  // If a new direct exchange is a trade-off, offer only the ring. Its lower bound lets the search skip a hopeless one.
  if (role != DesignRole::setting && !is_direct) {
    values.back().min_s_per_miner = least_time_in_ring(config);
    return;
  }
  add(kAllToAll, "all_reduce", "all_to_all");
  values.back().counted_changes = 1.5;
  // Add a ring that gathers the updates if the compression makes them sparse, because such updates have no sums.
  if (config.exchange.selects_numbers()) add("gathering ring", "all_gather", "ring");
}

}  // namespace

// Lists the other shapes of a written tree, the hub, the direct exchanges and new trees.
SettingValues exchange_values(const Draft& draft) {
  static const config::FieldOptions kHub{
      .relief = config::becomes("", "the exchange",
                                "The coordinator then combines all updates, over its link `/network/hub`.")};
  static const config::FieldOptions kHubForRing{.relief = config::becomes("", "the ring", kHub.relief.caution)};
  const experiment::ExperimentConfig& config = draft.written();
  const auto* const tree = config.exchange.pattern.options_as<network::TreeOptions>();
  SettingValues values;
  if (tree != nullptr) add_tree_shapes(draft, *tree, values);

  // Offer no other type of exchange if it would give other results: under any aggregation rule but the mean, or in
  // place of gossip. A user's exchange stays too.
  const bool takes_mean = config.aggregation.make()->is_weighted_mean();
  if (!takes_mean || config.exchange.is_gossip() || !config.exchange.pattern.info().is_built_in) return values;

  // Try the hub alone, and with a guided queue.
  const config::FieldOptions& label = config.exchange.is_direct() ? kHubForRing : kHub;
  const NamedValues with_queue{{Setting::queue, "guided"}, {Setting::backups, "4"}, {Setting::heartbeats, "on"}};
  values.push_back({.name = kHubExchange,
                    .change = other_exchange(draft, label, "hub"),
                    .is_default = true,
                    .role = role_of_hub(config),
                    .companions = {NamedValues{}, with_queue},
                    .group = "hub"});
  add_direct_exchanges(draft, values);
  if (tree == nullptr) add_new_trees(draft, values);
  return values;
}

// Offers to assign the miners to the aggregators in turn, if the design keeps a written tree.
SettingValues tree_order_values(const Draft& draft) {
  if (!draft.written().exchange.is_tree() || !draft.has_tree()) return {};
  return {{.name = "in turn", .change = miners_in_turn(draft.written())}};
}

// Lists three and ten times the parts, within the range of their field. The second counts as half a change more.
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

// Lists two values that make shared links ten times as fast: only those that limit the config as written, or all.
SettingValues shared_link_values(const Draft& draft) {
  const auto faster = [](const char* name, const Change& fields, double counted_changes) {
    return SettingValue{.name = name,
                        .change = within_factor(shared_links_among(fields), kLargestPurchase),
                        .role = DesignRole::hardware,
                        .counted_changes = counted_changes};
  };
  return {faster("limiting", draft.size().limiting.shared_links, /*counted_changes=*/1),
          faster("all", draft.size().reliefs, /*counted_changes=*/1.5)};
}

// Lists the rounding of the messages to 16 and to 8 bits. It is a trade-off unless the study has a target, because only
// the time to a target shows how much it harms the model.
SettingValues compression_values(const Draft& draft) {
  static const config::FieldOptions kRounding{
      .relief = config::becomes("", "large messages",
                                "Rounding changes what a model learns; only a task that learns shows how.")};
  static const config::FieldOptions kTestedRounding{.relief = config::becomes("", "large messages")};
  const bool has_target = draft.size().has_target;
  const config::FieldOptions& field = has_target ? kTestedRounding : kRounding;
  const auto rounding_if_legal = [&](std::string_view pointer, int bits) -> Change {
    config::Value::Array steps{config::Value::make_object({{"type", "quantize"}, {"bits", bits}})};
    Change change = set_fields(field, {{pointer, std::move(steps)}});
    if (!is_legal(draft.written(), change)) return {};
    return change;
  };

  // Find out whether the design's exchange sends the model down to the miners. The direct ones, "all_*", do not.
  const protocol::ExchangeConfig& exchange = draft.written().exchange;
  bool sends_model = exchange.is_hub() || exchange.is_tree();
  const config::Value* const new_type = draft.changed("/exchange/type");
  if (new_type != nullptr) sends_model = !new_type->string().starts_with("all_");

  // Round each direction that has no compression yet.
  SettingValues values;
  for (const int bits : {16, 8}) {
    Change change;
    if (exchange.compression.empty()) change = rounding_if_legal("/exchange/compression", bits);
    if (sends_model && !exchange.compresses_downloads())
      change = change + rounding_if_legal("/exchange/download_compression", bits);
    values.push_back({.name = fmt::format("{} bits", bits),
                      .change = std::move(change),
                      .role = has_target ? DesignRole::setting : DesignRole::trade_off,
                      .counted_changes = 1 + static_cast<double>(values.size()) / 2,
                      .relieves = {name_of(Limit::hub), name_of(Limit::links), "the aggregators' links"}});
  }
  return values;
}

}  // namespace stakemine::study
