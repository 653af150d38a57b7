// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/limits.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/statistics/statistics.hpp"
#include "stakemine/study/scale.hpp"

#include "core/input_transcript.hpp"
#include "experiment/config/usable_cores.hpp"
#include "experiment/run/population.hpp"
#include "study/scale/changes/change.hpp"
#include "study/scale/changes/graph_changes.hpp"
#include "tasks/setup_of_task.hpp"

#include <algorithm>
#include <array>
#include <numeric>

namespace stakemine::study {
namespace {

using experiment::ExperimentConfig;
using experiment::MinerGroup;

// Whether all groups have the same constant. \param quantities one per group.
bool is_common(const std::vector<config::Quantity>& quantities) {
  return std::ranges::all_of(quantities, [&](const config::Quantity& quantity) {
    return quantity.is_constant() && quantities.front().is_constant() &&
           quantity.constant() == quantities.front().constant();
  });
}

double power_of(const ExperimentConfig& config, const MinerGroup& group) {
  return static_cast<double>(experiment::usable_cores(config, group)) * (1 - group.background);
}

bool has_unequal_work(const ExperimentConfig& config) {
  if (config.task.make()->miners_hold_data()) return false;
  std::vector<config::Quantity> stakes, capacities;
  for (const MinerGroup& group : config.miners) {
    stakes.push_back(*group.stake);
    capacities.push_back(group.capacity.get().value_or(1));
  }
  const auto weighting = config.allocation_or_default().weighting.make();
  const bool stakes_differ = !is_common(stakes) || !config.incentives.delegation.empty();
  return (weighting->reads_capacities() && !is_common(capacities)) || (weighting->reads_stakes() && stakes_differ);
}

bool has_unequal_speeds(const ExperimentConfig& config) {
  std::vector<config::Quantity> speeds;
  for (const MinerGroup& group : config.miners) speeds.push_back(group.speed);
  return !is_common(speeds) || std::ranges::any_of(config.miners, [&](const MinerGroup& group) {
    return !group.slowdown.make()->keeps_speed() || power_of(config, group) != power_of(config, config.miners.front());
  });
}

// A queue gives most work to the fast miners. If they are few, the median would take most of the network's speed away.
double common_speed(const ExperimentConfig& config, const std::vector<double>& speeds) {
  const double median = statistics::median(speeds);
  const bool has_queue = config.protocol.dispatch && config.protocol.dispatch->steal;
  if (!has_queue) return median;
  const double mean = std::accumulate(speeds.begin(), speeds.end(), 0.0) / static_cast<double>(speeds.size());
  return std::max(median, mean);
}

void give_equal_speeds(ExperimentConfig& config) {
  constexpr std::uint64_t kSample = 10'000;  // limits the memory, since nothing has checked the size yet
  ExperimentConfig sample = config;
  rescale(sample, std::min(config.miner_count(), kSample));
  const protocol::Population population = experiment::build_population(sample, config.network.make()->link());
  std::vector<double> speeds;
  for (MinerIndex miner = 0; miner < population.size(); ++miner)
    speeds.push_back(population.speed_flops[miner] * power_of(config, config.miners[population.group[miner]]));
  const double speed = common_speed(config, speeds);
  for (MinerGroup& group : config.miners) {
    group.speed = speed;
    group.cores = 1;
    group.background = 0;
    group.slowdown = network::Slowdown::family().choose("none");
  }
}

bool always(const ExperimentConfig&) {
  return true;
}

Change links_of_limit(Limit limit, const ExperimentConfig& config) {
  Change links = of_limit(reliefs_of(config), name_of(Limit::links));
  std::erase_if(links, [&](const FieldChange& link) { return limit_of_link(link) != limit; });
  return links;
}

template <Limit Kind>
bool has_links_of(const ExperimentConfig& config) {
  return !config.network.make()->places().empty() && !links_of_limit(Kind, config).empty();
}

// A study has fixed the speed of audits. They are no limit if it is already beyond the target of its relief.
bool has_slow_audits(const ExperimentConfig& config) {
  return config.protocol.coordinator_speed_flops && !of_limit(reliefs_of(config), name_of(Limit::audits)).empty();
}

struct LimitRow {
  Limit limit;
  std::string_view name;
  bool (*exists)(const ExperimentConfig&);
};

constexpr std::array kLimits{
    LimitRow{Limit::stake, "unequal stake", has_unequal_work},
    LimitRow{Limit::speed, "unequal speeds", has_unequal_speeds},
    LimitRow{Limit::hub, "the coordinator's link", always},
    LimitRow{Limit::links, "the nodes' links", always},
    LimitRow{Limit::latency, "latency", always},
    LimitRow{Limit::audits, "the coordinator's audits", has_slow_audits},
    LimitRow{Limit::graph, "the graph's links", has_links_of<Limit::graph>},
    LimitRow{Limit::regions, "the regions' links", has_links_of<Limit::regions>},
    LimitRow{Limit::messages, "the coordinator's time per message",
             [](const ExperimentConfig& config) { return config.protocol.message_time_s > 0; }},
    LimitRow{Limit::setup, "the miners' set-up",
             [](const ExperimentConfig& config) { return tasks::setup_of(config.task) != nullptr; }},
};

const LimitRow& row_of(Limit limit) {
  const auto* const row = std::ranges::find(kLimits, limit, &LimitRow::limit);
  STAKEMINE_ASSERT(row != kLimits.end(), "the table has every limit");
  return *row;
}

}  // namespace

std::string_view name_of(Limit limit) {
  return row_of(limit).name;
}

std::vector<Limit> limits_of(const ExperimentConfig& config) {
  std::vector<Limit> limits;
  for (const LimitRow& row : kLimits)
    if (row.exists(config)) limits.push_back(row.limit);
  return limits;
}

std::vector<config::Override> changes_without(Limit limit, const ExperimentConfig& config) {
  if (limit == Limit::links || limit == Limit::graph || limit == Limit::regions)
    return overrides_of(links_of_limit(limit, config));
  if (limit == Limit::setup) return {config::Override::parse("/task/setup=null")};
  std::vector<config::Override> changes;
  if (limit != Limit::speed) {
    changes = overrides_of(of_limit(reliefs_of(config), name_of(limit)));
    // A policy has the last word on the weights, and may read the stakes itself.
    if (limit == Limit::stake && config.allocation_or_default().has_policy())
      changes.push_back({{"allocation", "policy"}, "none"});
    return changes;
  }
  ExperimentConfig equal = config;
  give_equal_speeds(equal);
  for (std::size_t index = 0; index < config.miners.size(); ++index) {
    const MinerGroup& group = config.miners[index];
    const auto set = [&](const char* key, config::Value value) {
      changes.push_back({{"miners", std::to_string(index), key}, std::move(value)});
    };
    set("speed", equal.miners[index].speed.constant());
    if (experiment::usable_cores(config, group) != 1) set("cores", 1);
    if (group.background != 0) set("background", 0);
    if (!group.slowdown.make()->keeps_speed()) set("slowdown", "none");
  }
  return changes;
}

void lift(Limit limit, ExperimentConfig& config) {
  const MutedInputNotes of_changed_config;
  // Every other limit is lifted by its relief. This one also slows down the miners that are faster than the others.
  if (limit == Limit::speed) return give_equal_speeds(config);
  config = with_overrides(config, changes_without(limit, config));
}

}  // namespace stakemine::study
