// SPDX-License-Identifier: Apache-2.0
#include "game/members.hpp"

#include "core/tree_sum.hpp"
#include "experiment/run/population.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <numeric>
#include <optional>

#include <fmt/core.h>

namespace stakemine::game {

struct MemberProperty {
  const char* name;
  std::vector<double> protocol::Population::*column;
};

namespace {

using experiment::ExperimentConfig;
using MaybeQuantity = std::optional<config::Quantity>;

constexpr std::uint64_t kStrata = 8;

constexpr std::array<MemberProperty, 6> kMemberProperties{{{"speed", &protocol::Population::speed_flops},
                                                           {"bandwidth", &protocol::Population::bandwidth_bps},
                                                           {"upload", &protocol::Population::upload_bps},
                                                           {"latency", &protocol::Population::latency_s},
                                                           {"work cost", &protocol::Population::work_cost},
                                                           {"capacity", &protocol::Population::capacity}}};

protocol::Population population_under(ExperimentConfig config, std::uint64_t seed) {
  config.seed = seed;
  return experiment::build_population(config, config.network.make()->link());
}

// The mean over each owner's identities. Nodes that lack the property have 0.
std::vector<double> mean_by_owner(const ExperimentConfig& config, std::string_view group, std::vector<double> nodes) {
  nodes.resize(config.miner_count() + config.validator_count());
  std::vector<double> means = experiment::sum_by_owner(config, group, nodes);
  std::ranges::fill(nodes, 1);
  std::ranges::transform(means, experiment::sum_by_owner(config, group, nodes), means.begin(), std::divides<>{});
  return means;
}

// [owners] indices into the places of the network. An owner with several identities is where its middle one is.
std::vector<double> regions_of_owners(const ExperimentConfig& config, std::string_view group) {
  const experiment::NodeColumns nodes{config};
  std::vector<double> numbers(nodes.group.size());
  const std::vector<std::uint32_t> places = config.network.make()->place_of_nodes({.latency_s = numbers,
                                                                                   .bandwidth_bps = numbers,
                                                                                   .group = nodes.group,
                                                                                   .groups = nodes.names,
                                                                                   .listed_place = nodes.places});
  std::iota(numbers.begin(), numbers.end(), 0.0);
  std::vector<double> regions = mean_by_owner(config, group, numbers);
  for (double& node : regions) node = places[static_cast<std::size_t>(node)];
  return regions;
}

bool is_listed(const MaybeQuantity& quantity) {
  return quantity && quantity->length().has_value();
}

bool is_drawn(const MaybeQuantity& quantity) {
  return quantity && !quantity->is_constant() && !is_listed(quantity);
}

bool has_recorded_weights(const experiment::ValidatorGroupConfig& group) {
  const auto rater = group.behavior.make();
  return rater->rates_all() && !rater->evaluates();
}

// Returns how the members of a group are told apart; nothing if they are alike.
std::optional<Deviators> difference_of(const ExperimentConfig& config, std::string_view name) {
  for (const experiment::ValidatorGroupConfig& group : config.validators) {
    if (group.name != name) continue;
    if (is_drawn(group.stake)) return Deviators::by_stake;
    if (is_listed(group.stake) || is_listed(group.latency) || is_listed(group.bandwidth) || has_recorded_weights(group))
      return Deviators::listed;
  }
  for (const experiment::MinerGroup& group : config.miners) {
    if (group.name != name) continue;
    const std::initializer_list<MaybeQuantity> columns{group.stake,    group.work_cost,     group.speed,
                                                       group.latency,  group.bandwidth,     group.upload,
                                                       group.download, group.capacity.get()};
    // The search itself tries the largest and the smallest stake, so any other difference comes first.
    if (!group.work_cost.is_constant() && (is_drawn(group.work_cost) || *group.count > kMaxSingleMembers))
      return Deviators::by_cost;
    if (is_drawn(group.stake) && std::ranges::none_of(columns, is_listed)) return Deviators::by_stake;
    if (std::ranges::any_of(columns, is_listed) || std::ranges::any_of(config.validators, has_recorded_weights) ||
        config.task.make()->miners_hold_data())
      return Deviators::listed;
  }
  return std::nullopt;
}

// Draws one member, half of the time in proportion to stake.
ChosenMembers choose_member(std::span<const std::uint64_t> members, std::span<const double> stakes,
                            KeyedRandom random) {
  const double total = sum_of(stakes, members);
  std::uint64_t chosen = members[random.below(members.size())];
  if (total <= 0) return {{chosen}};
  if (random.uniform() < 0.5) {
    double rest = random.uniform() * total;
    const auto holds = [&](std::uint64_t member) { return (rest -= stakes[member]) < 0; };
    const auto found = std::ranges::find_if(members, holds);
    chosen = found == members.end() ? members.back() : *found;
  }
  return {{chosen}, 2 / (1 + static_cast<double>(members.size()) * stakes[chosen] / total)};
}

void put_in_order(std::vector<std::uint64_t>& members, Deviators who, const OwnerFigures& owners) {
  const auto stake = [&](std::uint64_t member) { return owners.stake[member]; };
  const auto cost = [&](std::uint64_t member) { return owners.pay[member] - owners.profit[member]; };
  switch (who) {
    case Deviators::smallest_first:
      std::ranges::stable_sort(members, {}, stake);
      break;
    case Deviators::largest:
    case Deviators::largest_first:
    case Deviators::by_stake:
      std::ranges::stable_sort(members, std::greater<>{}, stake);
      break;
    case Deviators::by_cost:
      std::ranges::stable_sort(members, std::greater<>{}, cost);
      break;
    case Deviators::by_property:
      std::ranges::stable_sort(members, std::greater<>{},
                               [&](std::uint64_t member) { return owners.property[member]; });
      break;
    case Deviators::random:
    case Deviators::listed:
      break;
  }
}

}  // namespace

std::uint64_t owners_of(const ExperimentConfig& config, std::string_view group) {
  std::uint64_t count = 0;
  for (const experiment::MinerGroup& miners : config.miners) count += miners.name == group ? *miners.count : 0;
  for (const experiment::ValidatorGroupConfig& validators : config.validators)
    count += validators.name == group ? validators.count : 0;
  return count;
}

std::uint64_t identities_of(const Deviation& deviation) {
  const auto& miners = deviation.alternative->miners;
  const auto group = std::ranges::find(miners, deviation.group, &experiment::MinerGroup::name);
  return group == miners.end() ? 1 : group->identities;
}

bool stakes_differ(const ExperimentConfig& config, std::string_view group) {
  const auto differs = [&](const auto& candidate) {
    const MaybeQuantity stake = candidate.stake;
    return candidate.name == group && stake && !stake->is_constant();
  };
  return std::ranges::any_of(config.miners, differs) || std::ranges::any_of(config.validators, differs);
}

std::vector<Deviation> for_each_member(const ExperimentConfig& config, const Deviation& deviation) {
  const std::uint64_t size = owners_of(config, deviation.group);
  std::optional<Deviators> who = difference_of(config, deviation.group);
  if (!who || size < 2) return {};
  const std::uint64_t parts = size <= kMaxSingleMembers ? size : kStrata;
  if (parts < size && who == Deviators::listed && stakes_differ(config, deviation.group)) who = Deviators::by_stake;
  std::vector<Deviation> each(parts, deviation);
  for (std::uint64_t part = 0; part < parts; ++part) {
    each[part].who = *who;
    each[part].place = part * size / parts;
    each[part].span = (part + 1) * size / parts - each[part].place;
  }
  return each;
}

std::optional<Deviation> for_smallest_miner(const ExperimentConfig& config, const Deviation& deviation) {
  if (!stakes_differ(config, deviation.group) ||
      std::ranges::count(config.miners, deviation.group, &experiment::MinerGroup::name) == 0)
    return std::nullopt;
  std::vector<Deviation> each = for_each_member(config, deviation);
  if (each.empty()) return std::nullopt;
  each.back().who = Deviators::by_stake;
  return std::move(each.back());
}

std::vector<Deviation> extreme_members(const ExperimentConfig& config, const std::string& group, std::uint64_t seed,
                                       std::uint64_t other_seed) {
  constexpr std::uint64_t kPartsOfLargeGroup = 100;  // Several of its members deviate in one run.
  Deviation deviation;
  deviation.group = group;
  std::vector<Deviation> extremes;
  if (auto smallest = for_smallest_miner(config, deviation)) extremes.push_back(std::move(*smallest));
  const protocol::Population population = population_under(config, seed);
  const protocol::Population redrawn = population_under(config, other_seed);
  for (const MemberProperty& property : kMemberProperties) {
    const std::vector<double> values = mean_by_owner(config, group, population.*property.column);
    if (std::ranges::adjacent_find(values, std::not_equal_to<>{}) == values.end()) continue;
    const bool keeps_numbers =
        values.size() <= kMaxSingleMembers && values == mean_by_owner(config, group, redrawn.*property.column);
    deviation.who = keeps_numbers ? Deviators::listed : Deviators::by_property;
    deviation.property = &property;
    deviation.span = is_large(config, group) ? values.size() / kPartsOfLargeGroup : 1;
    const auto [least, most] = std::ranges::minmax_element(values);
    for (const auto end : {most, least}) {
      const std::uint64_t rank = end == most ? 0 : values.size() - deviation.span;
      deviation.place = keeps_numbers ? static_cast<std::uint64_t>(end - values.begin()) : rank;
      if (std::ranges::count(extremes, member_name(deviation), member_name) == 0) extremes.push_back(deviation);
    }
  }
  return extremes;
}

std::vector<Deviation> members_by_region(const ExperimentConfig& config, const std::string& group,
                                         std::span<const double> profits) {
  constexpr std::ptrdiff_t kAtEachEnd = 3;
  const std::vector<std::string> names = config.network.make()->places();
  const std::vector<double> regions = regions_of_owners(config, group);
  std::map<double, std::vector<std::uint64_t>, std::greater<>> owners;  // in the order of put_in_order()
  for (std::uint64_t owner = 0; owner < regions.size(); ++owner) owners[regions[owner]].push_back(owner);
  if (owners.size() < 2) return {};
  std::vector<Deviation> each;
  std::map<std::string, double> mean_profit;
  Deviation deviation;
  deviation.who = Deviators::by_property;
  for (const auto& [region, members] : owners) {
    deviation.region = names[static_cast<std::size_t>(region)];
    deviation.span = members.size();
    mean_profit[deviation.region] = sum_of(profits, members) / static_cast<double>(members.size());
    each.push_back(deviation);
    deviation.place += deviation.span;
  }
  std::ranges::stable_sort(each, {}, [&](const Deviation& members) { return mean_profit.at(members.region); });
  if (std::ssize(each) > 2 * kAtEachEnd) each.erase(each.begin() + kAtEachEnd, each.end() - kAtEachEnd);
  return each;
}

std::vector<double> property_of_owners(const Deviation& deviation, std::uint64_t seed) {
  if (deviation.who != Deviators::by_property) return {};
  const ExperimentConfig& config = deviation.setting->config;
  if (deviation.property == nullptr) return regions_of_owners(config, deviation.group);
  return mean_by_owner(config, deviation.group, population_under(config, seed).*deviation.property->column);
}

std::string member_name(const Deviation& deviation) {
  if (!deviation.has_place()) return deviation.who == Deviators::largest ? "largest" : "random";
  if (deviation.who == Deviators::by_property && deviation.property == nullptr) return "members in " + deviation.region;
  const std::uint64_t first = deviation.place, last = first + deviation.span - 1;
  if (deviation.who == Deviators::listed)
    return first == last ? fmt::format("member {}", first) : fmt::format("members {} to {}", first, last);
  const char* order = deviation.who == Deviators::by_stake ? "stake" : "cost";
  if (deviation.who == Deviators::by_property) order = deviation.property->name;
  return first == last ? fmt::format("rank {} by {}", first + 1, order)
                       : fmt::format("ranks {} to {} by {}", first + 1, last + 1, order);
}

ChosenMembers choose_members(const Deviation& deviation, std::uint64_t count, const OwnerFigures& owners,
                             KeyedRandom random, const std::set<std::uint64_t>& taken) {
  std::vector<std::uint64_t> members = deviation.eligible;
  if (members.empty()) {
    members.resize(owners.stake.size());
    std::iota(members.begin(), members.end(), std::uint64_t{0});
  }
  put_in_order(members, deviation.who, owners);
  if (deviation.has_place()) {
    members.erase(members.begin(), members.begin() + static_cast<std::ptrdiff_t>(deviation.place));
    members.resize(deviation.span);
  }
  if (!taken.empty()) std::erase_if(members, [&](std::uint64_t member) { return taken.contains(member); });
  if (deviation.who == Deviators::random && count == 1) return choose_member(members, owners.stake, random);
  const std::size_t chosen = std::min<std::size_t>(count, members.size());
  if (deviation.who == Deviators::random || deviation.has_place())
    for (std::size_t i = 0; i < chosen; ++i) std::swap(members[i], members[i + random.below(members.size() - i)]);
  members.resize(chosen);
  std::ranges::sort(members);
  return {std::move(members)};
}

double sum_of(std::span<const double> column, std::span<const std::uint64_t> members) {
  std::vector<double> picked;
  for (const std::uint64_t member : members) picked.push_back(column[member]);
  return tree_sum(picked);
}

}  // namespace stakemine::game
