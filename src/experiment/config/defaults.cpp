// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/defaults.hpp"

#include "stakemine/statistics/statistics.hpp"

#include "core/input_transcript.hpp"
#include "experiment/config/features.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "experiment/config/usable_cores.hpp"
#include "experiment/run/population.hpp"
#include "experiment/summary/cost.hpp"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Results and commands show this value, so a median of drawn numbers is rounded.
double short_median(const std::vector<double>& values) {
  const auto [least, most] = std::ranges::minmax(values);
  if (least == most) return least;
  const std::string digits = fmt::format("{:.3g}", statistics::median(values));
  return std::strtod(digits.c_str(), nullptr);
}

double median_speed_flops(const ExperimentConfig& config, const protocol::Population& population) {
  std::vector<double> speeds;
  speeds.reserve(population.size());
  for (MinerIndex miner = 0; miner < population.size(); ++miner) {
    const auto cores = static_cast<double>(usable_cores(config, config.miners[population.group[miner]]));
    speeds.push_back(cores * population.speed_flops[miner]);
  }
  return short_median(speeds);
}

// The column has the validators behind the miners.
double median_latency_s(const protocol::Population& population) {
  const auto first = population.latency_s.begin();
  return short_median({first, first + population.size()});
}

double bandwidth_of_one_server_bps(const ExperimentConfig& config) {
  const network::HubConfig hub = hub_of_config(config);
  return std::min(hub.upload_bps.value_or(hub.bandwidth_bps), hub.download_bps.value_or(hub.bandwidth_bps));
}

// Whether a row of the table forbids "notice_leave" beside a feature that the config has.
bool forbids_notice_of_leave(const Conflict& row, const FeatureFacts& facts) {
  // Each source has its own copy of a feature, so features are compared by their names.
  const auto is_notice = [](const Feature* feature) { return feature->name == features::kNoticeLeave.name; };
  if (std::ranges::any_of(row.refused, is_notice)) return row.with->is_on(facts);
  if (!is_notice(row.with)) return false;
  return std::ranges::any_of(row.refused, [&](const Feature* refused) { return refused->is_on(facts); });
}

}  // namespace

AssumedHardware assumed_hardware(const ExperimentConfig& config, const protocol::Population& population) {
  return {.audit_speed_flops = median_speed_flops(config, population),
          .aggregator_bandwidth_bps = bandwidth_of_one_server_bps(config),
          .aggregator_latency_s = median_latency_s(population)};
}

AssumedHardware assumed_hardware(const ExperimentConfig& config) {
  // Nothing has checked yet that the network fits into memory, so a part of each group stands for a huge one.
  constexpr std::uint64_t kMaxDrawnMiners = 2'000'000;
  const std::uint64_t divisor = (config.miner_count() + kMaxDrawnMiners - 1) / kMaxDrawnMiners;
  ExperimentConfig sample = config;
  for (MinerGroup& group : sample.miners) group.count = (group.count.value_or(0) + divisor - 1) / divisor;
  const MutedInputNotes repeated_by_each_run;
  return assumed_hardware(sample, build_population(sample, sample.network.make()->link()));
}

double aggregator_bandwidth_bps(const ExperimentConfig& config) {
  const auto* const tree = config.exchange.pattern.options_as<network::TreeOptions>();
  if (tree != nullptr && tree->bandwidth_bps) return *tree->bandwidth_bps;
  return bandwidth_of_one_server_bps(config);
}

bool has_timed_audits(const ExperimentConfig& config) {
  const protocol::ProtocolConfig& rules = config.protocol;
  if (!rules.verification || !rules.verification.make()->audits()) return false;
  // Without a delay_scale, the wall clock ignores the speeds of miners, so none of them is a measure for audits.
  const bool simulates_speeds = config.runtime.clock == Clock::simulated || config.runtime.delay_scale > 0;
  return simulates_speeds || rules.coordinator_speed_flops.has_value();
}

bool miners_can_leave(const ExperimentConfig& config) {
  return std::ranges::any_of(config.faults.churn, [&](const network::ChurnConfig& churn) {
    if (churn.effect != network::WhenDown::leave || churn.aggregators) return false;
    const auto is_named = [&](const MinerGroup& group) { return std::ranges::count(churn.groups, group.name) > 0; };
    return churn.groups.empty() || std::ranges::any_of(config.miners, is_named);
  });
}

bool can_notice_leave(const ExperimentConfig& config) {
  if (config.protocol.dispatch) return true;  // A queue notices goodbyes under every exchange that allows a queue.
  const auto task = config.task.make();
  const FeatureFacts facts{.config = config, .task = *task};
  return std::ranges::none_of(conflicts(), [&](const Conflict& row) { return forbids_notice_of_leave(row, facts); });
}

bool notices_leave(const ExperimentConfig& config) {
  const protocol::ProtocolConfig& rules = config.protocol;
  if (rules.notice_leave || rules.dispatch) return rules.notices_leave();
  return miners_can_leave(config) && can_notice_leave(config);
}

bool retries_only_after_leaves(const ExperimentConfig& config) {
  const protocol::ProtocolConfig& rules = config.protocol;
  return rules.reassign > 0 && !rules.deadline_s && !rules.notices_leave() && notices_leave(config);
}

protocol::ProtocolConfig resolved_protocol(const ExperimentConfig& config, const protocol::Population& population) {
  protocol::ProtocolConfig rules = protocol_with_defaults(config);
  if (!rules.coordinator_speed_flops && has_timed_audits(config))
    rules.coordinator_speed_flops = median_speed_flops(config, population);
  if (!rules.notices_leave() && notices_leave(config)) rules.notice_leave = true;
  return rules;
}

std::optional<network::TreeOptions> resolved_tree(const ExperimentConfig& config,
                                                  const protocol::Population& population) {
  const auto* const written = config.exchange.pattern.options_as<network::TreeOptions>();
  if (written == nullptr) return std::nullopt;
  network::TreeOptions tree = *written;
  tree.bandwidth_bps = aggregator_bandwidth_bps(config);
  if (!tree.latency_s) tree.latency_s = median_latency_s(population);
  return tree;
}

}  // namespace stakemine::experiment
