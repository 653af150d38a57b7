// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/assumed_hardware.hpp"

#include "stakemine/input/units.hpp"

#include "experiment/config/defaults.hpp"
#include "experiment/config/fixed_defaults.hpp"
#include "experiment/config/leaders.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/summary/assumed_values.hpp"

#include <algorithm>
#include <span>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

std::string audit_speed_text(double flops) {
  return "coordinator_speed " + config::format_quantity(flops, config::Dimension::speed);
}

std::string aggregator_bandwidth_text(double bps) {
  return "aggregators' bandwidth " + config::format_quantity(bps, config::Dimension::bandwidth);
}

std::string aggregator_latency_text(double latency_s) {
  return "aggregators' latency " + config::format_quantity(latency_s, config::Dimension::duration);
}

double time_on_critical_path_s(const Summary& summary, protocol::WaitKind kind) {
  if (!summary.waits) return 0;
  return summary.waits->times_s.at(static_cast<std::size_t>(kind));
}

// A link that is busy while the last miner computes does not decide that time.
double at_most_idle_time_s(const Summary& summary, double busy_s) {
  return std::min(busy_s, summary.virtual_time_s - time_on_critical_path_s(summary, protocol::WaitKind::compute));
}

void add_assumed_audits(const Network& network, const RunResult& result, std::vector<AssumedPart>& parts) {
  const ExperimentConfig& config = network.config;
  if (config.protocol.coordinator_speed_flops && !is_fixed(config, kAuditSpeedKey)) return;
  const std::optional<double> speed_flops = resolved_protocol(config, network.population).coordinator_speed_flops;
  if (!speed_flops) return;
  // The time for checks also has the retries of the work that failed an audit.
  const double checking_s = result.totals["checking_s"].sum.value();
  parts.push_back(
      {audit_speed_text(*speed_flops) + " (the median miner's)", at_most_idle_time_s(result.summary, checking_s)});
}

void add_assumed_aggregators(const Network& network, const Summary& summary, std::vector<AssumedPart>& parts) {
  const ExperimentConfig& config = network.config;
  const auto* const written = config.exchange.pattern.options_as<network::TreeOptions>();
  const std::optional<network::TreeOptions> tree = resolved_tree(config, network.population);
  if (!tree || !summary.tree) return;

  if (!written->bandwidth_bps || is_fixed(config, kAggregatorBandwidthKey)) {
    // The model passes the levels one after another, and then the updates do.
    double busy_share = 0;
    for (const auto& level : summary.tree->by_level)
      busy_share += level.utilisation_to_children + level.utilisation_from_children;
    parts.push_back({aggregator_bandwidth_text(tree->bandwidth_bps.value_or(0)) + " (the hub's)",
                     at_most_idle_time_s(summary, busy_share * summary.virtual_time_s)});
  }
  if (!written->latency_s || is_fixed(config, kAggregatorLatencyKey)) {
    // The model enters and leaves an aggregator of each level, and so does the update.
    constexpr double kPassagesOfLevel = 4;
    const double latency_s = tree->latency_s.value_or(0);
    const double passages = kPassagesOfLevel * static_cast<double>(summary.tree->levels * summary.rounds);
    parts.push_back({aggregator_latency_text(latency_s) + " (the median miner's)",
                     at_most_idle_time_s(summary, passages * latency_s)});
  }
}

// Whether the config chooses the leaders' own links, and also states their bandwidth.
bool states_link_of_leaders(const ExperimentConfig& config) {
  if (!is_written(config, "/consensus/leader/link") && !is_written(config, "/consensus/quorum/leader/link"))
    return false;
  const auto has_bandwidth = [](const ValidatorGroupConfig& group) { return group.bandwidth.has_value(); };
  return is_written(config, "/network/link/bandwidth") || std::ranges::all_of(config.validators, has_bandwidth);
}

void add_assumed_leader(const Network& network, const Summary& summary, std::vector<AssumedPart>& parts) {
  const ExperimentConfig& config = network.config;
  if (!leaders_use_own_links(config) || states_link_of_leaders(config) || !summary.hub) return;
  const protocol::Population& population = network.population;
  const auto [slowest_bps, fastest_bps] =
      std::ranges::minmax(std::span{population.bandwidth_bps}.subspan(population.size()));
  std::string text = "leader's link (each validator's own)";
  if (slowest_bps == fastest_bps)
    text = fmt::format("leader's link {} (a validator's own)",
                       config::format_quantity(slowest_bps, config::Dimension::bandwidth));
  const double busy_share = summary.hub->utilisation_to_nodes + summary.hub->utilisation_to_hub;
  parts.push_back({text, at_most_idle_time_s(summary, busy_share * summary.virtual_time_s)});
}

}  // namespace

std::vector<AssumedPart> assumed_parts(const Network& network, const RunResult& result) {
  std::vector<AssumedPart> parts;
  add_assumed_audits(network, result, parts);
  add_assumed_aggregators(network, result.summary, parts);
  add_assumed_leader(network, result.summary, parts);
  return parts;
}

std::vector<std::string> fixed_values(const ExperimentConfig& config) {
  std::vector<std::string> texts;
  const auto add = [&](std::string_view pointer, const std::optional<double>& value, const auto& text_of) {
    if (value && is_fixed(config, pointer)) texts.push_back(text_of(*value));
  };
  add(kAuditSpeedKey, config.protocol.coordinator_speed_flops, audit_speed_text);
  if (const auto* const tree = config.exchange.pattern.options_as<network::TreeOptions>()) {
    add(kAggregatorBandwidthKey, tree->bandwidth_bps, aggregator_bandwidth_text);
    add(kAggregatorLatencyKey, tree->latency_s, aggregator_latency_text);
  }
  if (is_fixed(config, kNoticeLeaveKey))
    texts.emplace_back(config.protocol.notices_leave() ? "notice_leave on" : "notice_leave off");
  return texts;
}

}  // namespace stakemine::experiment
