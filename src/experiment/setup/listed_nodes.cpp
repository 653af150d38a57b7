// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/listed_nodes.hpp"

#include "stakemine/core/ids.hpp"
#include "stakemine/network/full_mesh.hpp"
#include "stakemine/stake/apportionment.hpp"

#include "experiment/config/node_table.hpp"
#include "experiment/run/population.hpp"
#include "experiment/setup/row_orders.hpp"
#include "network/graph.hpp"
#include "network/outage/drawn_rows.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::experiment {
namespace {

using ListedTexts = std::span<const std::string>;

// Collects a text for each node, group by group. It allocates nothing for the nodes after the last text.
class NodeTexts {
 public:
  enum class BeyondRows : std::uint8_t { empty, repeated };
  NodeTexts(const ExperimentConfig& config, BeyondRows beyond) : orders_(config), beyond_(beyond) {}

  void add(const MinerGroup& group, ListedTexts of_rows) {
    add(group, group.count.value_or(0), group.identities, of_rows);
  }
  void add(const ValidatorGroupConfig& group, ListedTexts of_rows) { add(group, group.count, 1, of_rows); }
  void add(const auto& group, std::uint64_t owners, std::uint64_t identities, ListedTexts of_rows) {
    const std::uint64_t before = std::exchange(nodes_, nodes_ + owners * identities);
    if (of_rows.empty()) return;
    texts_.resize(before);
    const std::span<const std::uint32_t> rows = orders_.rows(group.rows, group.first_member, owners);
    for (std::uint64_t owner = 0; owner < owners; ++owner) {
      const std::uint64_t row = rows.empty() ? group.first_member + owner : rows[owner];
      const bool has_text = row < of_rows.size() || beyond_ == BeyondRows::repeated;
      texts_.insert(texts_.end(), identities, has_text ? of_rows[row % of_rows.size()] : "");
    }
  }

  std::vector<std::string> take() {
    if (!texts_.empty()) texts_.resize(nodes_);
    return std::move(texts_);
  }

 private:
  RowOrders orders_;
  BeyondRows beyond_;
  std::uint64_t nodes_ = 0;
  std::vector<std::string> texts_;
};

ListedTexts names_of_rows(const auto& group) {
  if (group.table != nullptr && !group.table->names.empty()) return group.table->names;
  return group.rows.names != nullptr ? *group.rows.names : ListedTexts{};
}

ListedTexts places_of_rows(const auto& group) {
  return group.table != nullptr ? group.table->places : ListedTexts{};
}

template <class Base, class Options>
void replace_options(config::Choice<Base>& choice, Options options) {
  choice = choice.with_options(std::make_shared<const Options>(std::move(options)));
}

// The nodes that neither their group nor their table places.
std::uint64_t count_unplaced(const ExperimentConfig& config, const std::set<std::string>& placed_groups) {
  const std::vector<std::string> listed = listed_places(config);
  std::uint64_t first = 0, unplaced = 0;
  const auto add = [&](const std::string& group, std::uint64_t nodes) {
    if (!placed_groups.contains(group))
      unplaced += listed.empty()
                      ? nodes
                      : static_cast<std::uint64_t>(std::ranges::count(std::span{listed}.subspan(first, nodes), ""));
    first += nodes;
  };
  for (const MinerGroup& group : config.miners) add(group.name, group.nodes());
  for (const ValidatorGroupConfig& group : config.validators) add(group.name, group.count);
  return unplaced;
}

template <class Options, class Place>
void fit_counts_of(ExperimentConfig& config, std::vector<Place> Options::*list) {
  if (config.network.options_as<Options>() == nullptr) return;
  Options options = *config.network.options_as<Options>();
  std::vector<std::uint64_t> counts;
  std::set<std::string> placed_groups;
  for (const Place& place : options.*list) {
    counts.push_back(place.count.value_or(0));
    placed_groups.insert(place.groups.begin(), place.groups.end());
  }
  if (counts.empty() || std::ranges::max(counts) == 0 || std::ranges::max(counts) > kMaximumMiners) return;
  const std::uint64_t nodes = count_unplaced(config, placed_groups);
  if (nodes == 0 || nodes > kMaximumMiners) return;
  std::vector<std::uint64_t> fitted(counts.size());
  stake::Apportionment::family().choose("largest_remainder").make()->apportion(nodes, counts, {}, fitted);
  for (std::size_t i = 0; i < counts.size(); ++i)
    if (counts[i] > 0) (options.*list)[i].count = fitted[i];
  replace_options(config.network, std::move(options));
}

template <class Model>
void fit_servers_of(ExperimentConfig& config) {
  const auto* const given = config.network.options_as<typename Model::Options>();
  if (given == nullptr || !given->hub.has_server_per_miner) return;
  auto options = *given;
  options.hub.servers = static_cast<std::uint32_t>(std::clamp<std::uint64_t>(config.miner_count(), 1, kMaximumMiners));
  replace_options(config.network, std::move(options));
}

// The names that the miners have if their groups have these sizes. Those that the seed assigns are left out.
std::vector<std::string> names_in_trace(const ExperimentConfig& config, std::span<const std::uint64_t> counts) {
  constexpr std::uint64_t kMaxNamedMiners = 10'000'000;  // Nothing has checked the memory yet.
  NodeTexts names{config, NodeTexts::BeyondRows::empty};
  std::uint64_t total = 0;
  auto count = counts.begin();
  for (const MinerGroup& group : config.miners) {
    if (group.first_member > 0 || count == counts.end()) continue;
    if (*count > kMaxNamedMiners - total) return {};
    total += *count;
    names.add(group, *count++ / group.identities, group.identities,
              are_drawn(group.rows) ? ListedTexts{} : names_of_rows(group));
  }
  std::vector<std::string> all = names.take();
  const auto loses_names = [](const MinerGroup& group) {
    return (group.table != nullptr && group.table->draw) || (are_drawn(group.rows) && !names_of_rows(group).empty());
  };
  if (std::ranges::any_of(config.miners, loses_names)) all.emplace_back(network::kMarkOfDrawnRows);
  return all;
}

}  // namespace

std::vector<std::string> names_of_miners(const ExperimentConfig& config) {
  NodeTexts names{config, NodeTexts::BeyondRows::empty};
  for (const MinerGroup& group : config.miners) names.add(group, names_of_rows(group));
  return names.take();
}

std::vector<std::string> names_of_validators(const ExperimentConfig& config) {
  NodeTexts names{config, NodeTexts::BeyondRows::empty};
  for (const ValidatorGroupConfig& group : config.validators)
    names.add(group, group.table != nullptr ? names_of_rows(group) : ListedTexts{});
  return names.take();
}

std::vector<std::string> listed_places(const ExperimentConfig& config) {
  NodeTexts places{config, NodeTexts::BeyondRows::repeated};
  for (const MinerGroup& group : config.miners) places.add(group, places_of_rows(group));
  for (const ValidatorGroupConfig& group : config.validators) places.add(group, places_of_rows(group));
  return places.take();
}

std::vector<std::uint64_t> miners_by_group(const ExperimentConfig& config) {
  std::vector<std::uint64_t> counts;
  for (const MinerGroup& group : config.miners) {
    if (group.first_member == 0 || counts.empty()) counts.push_back(0);
    counts.back() += group.nodes();
  }
  return counts;
}

void name_miners_in_traces(ExperimentConfig& config) {
  for (network::ChurnConfig& churn : config.faults.churn) {
    const auto* const trace = churn.process.options_as<network::TraceOutages::Options>();
    if (trace == nullptr || churn.aggregators) continue;
    network::TraceOutages::Options named = *trace;
    named.present_counts = miners_by_group(config);
    named.names = std::make_shared<const std::vector<std::string>>(
        names_in_trace(config, named.recorded_counts.value_or(named.present_counts)));
    replace_options(churn.process, std::move(named));
  }
}

bool resizes_only_groups(std::span<const config::Override> changes) {
  bool resizes = false;
  for (const config::Override& change : changes) {
    const std::vector<std::string>& path = change.path;
    if (path.empty()) return false;
    const std::string& key = path.back();
    if (path[0] == "network" && (path.size() == 1 || key == "count" || key == "regions" || key == "nodes"))
      return false;
    resizes = resizes || (path.size() == 3 && (path[0] == "miners" || path[0] == "validators") && key == "count");
  }
  return resizes;
}

void fit_counts_of_places(ExperimentConfig& config) {
  fit_counts_of(config, &network::Regions::Options::regions);
  fit_counts_of(config, &network::Graph::Options::nodes);
}

void fit_servers_to_miners(ExperimentConfig& config) {
  fit_servers_of<network::Star>(config);
  fit_servers_of<network::FullMesh>(config);
  fit_servers_of<network::Regions>(config);
  fit_servers_of<network::Graph>(config);
}

std::vector<std::pair<std::string, std::uint64_t>> nodes_by_place(const ExperimentConfig& config) {
  const auto model = config.network.make();
  std::vector<std::pair<std::string, std::uint64_t>> counts;
  for (const std::string& name : model->places()) counts.emplace_back(name, 0);
  if (counts.empty()) return counts;
  const NodeColumns nodes{config};
  // The places depend only on the number of nodes and their groups, so latency and bandwidth do not matter here.
  const std::vector<double> zeros(nodes.group.size());
  const network::LinkColumns links{.latency_s = zeros,
                                   .bandwidth_bps = zeros,
                                   .group = nodes.group,
                                   .groups = nodes.names,
                                   .listed_place = nodes.places};
  for (const std::uint32_t place : model->place_of_nodes(links)) ++counts[place].second;
  return counts;
}

}  // namespace stakemine::experiment
