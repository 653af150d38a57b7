// SPDX-License-Identifier: Apache-2.0
#include "stress/checker/outage_table.hpp"

#include "stakemine/network/availability.hpp"

#include "experiment/config/leaders.hpp"
#include "experiment/run/faulty_network.hpp"
#include "stress/checker/round_checker.hpp"

#include <algorithm>
#include <initializer_list>

namespace stakemine::stress::checker {
namespace {

constexpr std::size_t kMaxOutages = 5'000'000;

double outages_per_second(const std::vector<network::ChurnConfig>& churn) {
  double rate = 0;
  for (const network::ChurnConfig& entry : churn) {
    if (const auto* const means = entry.process.options_as<network::ExponentialOutages::Options>())
      rate += 1 / (means->up_s + means->down_s);
    if (const auto* const means = entry.process.options_as<network::WeibullOutages::Options>())
      rate += 1 / (means->up_s + means->down_s);
  }
  return rate;
}

// Outages are drawn by an entry's place in the list. So the other entries stay, but concern no miner.
std::vector<network::ChurnConfig> only_effects(std::vector<network::ChurnConfig> churn,
                                               std::initializer_list<network::WhenDown> effects) {
  for (network::ChurnConfig& entry : churn)
    if (std::ranges::find(effects, entry.effect) == effects.end()) entry.aggregators.emplace();
  return churn;
}

Periods periods_of(network::Availability& schedule, std::uint32_t miner, double end_s) {
  std::vector<Periods::Period> periods;
  for (const network::Outage& outage : schedule.outages(miner, {}, VirtualTime{duration_from_seconds(end_s + 1e-6)}))
    periods.push_back({seconds(outage.from), outage.until == kNever ? kNoTime : seconds(outage.until)});
  return Periods{std::move(periods)};
}

Periods outages_until(double end_s, const network::OutageProcess& process, const network::OutageKey& key) {
  std::vector<Periods::Period> periods;
  network::Outage outage = process.next(key, 0, {});
  for (; seconds(outage.from) <= end_s && periods.size() < kMaxOutages;
       outage = process.next(key, periods.size(), outage.until)) {
    periods.push_back({seconds(outage.from), outage.until == kNever ? kNoTime : seconds(outage.until)});
    if (outage.until == kNever) break;
  }
  return Periods{std::move(periods)};
}

}  // namespace

Periods::Periods(std::vector<Period> periods) {
  std::ranges::sort(periods, {}, &Period::from_s);
  for (const Period& period : periods) {
    if (periods_.empty() || period.from_s > periods_.back().until_s) periods_.push_back(period);
    periods_.back().until_s = std::max(periods_.back().until_s, period.until_s);
  }
}

double Periods::first_s(double from_s) const {
  const auto period = std::ranges::upper_bound(periods_, from_s, {}, &Period::until_s);
  if (period == periods_.end()) return kNoTime;
  return std::max(from_s, period->from_s);
}

double Periods::end_s(double from_s) const {
  const auto period = std::ranges::upper_bound(periods_, from_s, {}, &Period::until_s);
  return period != periods_.end() && period->from_s <= from_s ? period->until_s : from_s;
}

double Periods::length_s(double from_s, double until_s) const {
  double sum_s = 0;
  auto period = std::ranges::upper_bound(periods_, from_s, {}, &Period::until_s);
  for (; period != periods_.end() && period->from_s < until_s; ++period)
    sum_s += std::min(until_s, period->until_s) - std::max(from_s, period->from_s);
  return sum_s;
}

std::vector<Cut> list_cuts(const experiment::ExperimentConfig& config, const protocol::Population& population,
                           double end_s) {
  const network::FaultsConfig& faults = config.faults;
  if (!faults.can_lose_messages()) return {};
  const experiment::NodeColumns nodes{population};
  const auto model = config.network.make();
  const std::vector<std::string> place_names = model->places();
  const std::vector<std::uint32_t> places = model->place_of_nodes({.latency_s = population.latency_s,
                                                                   .bandwidth_bps = population.bandwidth_bps,
                                                                   .group = nodes.group,
                                                                   .groups = nodes.names,
                                                                   .listed_place = nodes.places});
  const auto named = [&](const std::vector<std::string>& groups, const std::vector<std::string>& regions) {
    std::vector<bool> inside(nodes.group.size(), groups.empty() && regions.empty());
    for (std::size_t node = 0; node < inside.size(); ++node)
      if (std::ranges::count(groups, nodes.names[nodes.group[node]]) > 0 ||
          (!places.empty() && std::ranges::count(regions, place_names[places[node]]) > 0))
        inside[node] = true;
    return inside;
  };
  std::vector<Cut> cuts;
  network::OutageKey key{.seed = config.seed, .stream = std::uint64_t{1} << 16};  // as the run draws them
  const auto add = [&](Cut::Kind kind, const network::OutageProcess& process, std::vector<bool> inside) {
    cuts.push_back({kind, outages_until(end_s, process, key), std::move(inside)});
    ++key.stream;
  };
  for (const auto& outage : faults.hub_outage) add(Cut::Kind::hub, *outage.process.make(), named({}, {}));
  for (const auto& partition : faults.partitions) {
    std::vector<bool> inside = named(partition.groups, partition.regions);
    if (!experiment::leader_options(config) &&
        std::ranges::count(partition.regions, experiment::place_of_hub(config)) > 0)
      inside.flip();
    add(Cut::Kind::partition, *partition.process.make(), std::move(inside));
  }
  for (const network::FaultWindow& window : faults.loss.windows)
    if (window.rate >= 1)
      cuts.push_back(
          {Cut::Kind::window, Periods{{{window.from_s, window.until_s.value_or(kNoTime)}}}, named(window.groups, {})});
  return cuts;
}

std::vector<MinerOutages> list_outages(const experiment::ExperimentConfig& config, double end_s) {
  using network::WhenDown;
  const auto& churn = config.faults.churn;
  const std::uint64_t count = config.miner_count() + config.validator_count();
  if (outages_per_second(churn) * end_s * static_cast<double>(count) > static_cast<double>(kMaxOutages)) return {};
  const experiment::NodeColumns columns{config};
  const std::vector<std::string> names(columns.names.begin(), columns.names.end());
  const network::FaultyNodes nodes{
      .seed = config.seed, .group = columns.group, .names = names, .validators = config.validator_count()};
  network::Availability failed{only_effects(churn, {WhenDown::crash, WhenDown::leave}), nodes};
  network::Availability away{only_effects(churn, {WhenDown::leave}), nodes};
  network::Availability paused{only_effects(churn, {WhenDown::pause}), nodes};
  std::vector<MinerOutages> table;
  table.reserve(count);
  for (std::uint32_t node = 0; node < count; ++node)
    table.push_back({periods_of(failed, node, end_s), periods_of(away, node, end_s), periods_of(paused, node, end_s)});
  return table;
}

}  // namespace stakemine::stress::checker
