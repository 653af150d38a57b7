// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/levelling.hpp"

#include "stakemine/consensus/rater.hpp"

#include <algorithm>
#include <map>

namespace stakemine::study {
namespace {

// Holds one field of all elements of a list.
using SameField = std::vector<const Peer*>;

// Whether the field belongs to an element of a list, and its relief says which values are better.
bool can_be_levelled(const Peer& peer) {
  using Kind = config::Relief::Kind;
  const Kind kind = peer.change.kind();
  const std::vector<std::string>& path = peer.change.path;
  // Leave out the diagonal of a matrix, because the path within a region is not like those between regions.
  const bool is_diagonal = path.size() >= 2 && path.back() == path[path.size() - 2];
  const bool is_in_list = peer.list_weight > 0;
  const bool has_better_direction =
      kind == Kind::rises || kind == Kind::falls || kind == Kind::catches_up || kind == Kind::becomes;
  return is_in_list && !is_diagonal && has_better_direction;
}

// Whether the peer is the evaluation time of validators that evaluate nothing. They need no time for it, which is no
// level that the others could reach.
bool is_of_idle_validators(const Peer& peer, const experiment::ExperimentConfig& config) {
  const std::vector<std::string>& path = peer.change.path;
  if (path.front() != "validators" || path.back() != "evaluation_time") return false;
  const auto& group = config.validators.at(std::stoul(path[1]));
  return !group.behavior.make()->evaluates();
}

// Returns the value of the elements that leave this field out, which is that of the network's link. It is absent if
// they have no limit.
std::optional<double> inherited_value(const FieldChange& field, std::span<const Peer> peers) {
  if (field.path.front() == "network") return std::nullopt;
  const auto value_of_link = [&](const std::string& key) -> std::optional<double> {
    const std::vector<std::string> path{"network", "link", key};
    for (const Peer& peer : peers)
      if (peer.change.path == path) return peer.change.current;
    return std::nullopt;
  };
  const std::optional<double> same_key = value_of_link(field.path.back());
  if (same_key) return same_key;
  // Let the link's bandwidth stand for an upload or a download.
  if (field.field->dimension == config::Dimension::bandwidth) return value_of_link("bandwidth");
  return std::nullopt;
}

// Whether the first value of this field is worse than the second.
bool is_worse_level(const FieldChange& field, double first, double second) {
  using Kind = config::Relief::Kind;
  const bool is_more_better = field.kind() == Kind::rises || field.kind() == Kind::catches_up;
  return is_more_better ? first < second : first > second;
}

// Holds the two values to which the elements of a list can be levelled.
struct FieldLevels {
  double typical = 0;  // the weighted median
  double best = 0;
  bool are_most_worse_than_best = false;  // over two thirds of the weight
};

// Finds the typical and the best value of one field. \param peers all fields of the config.
FieldLevels levels_of_field(const SameField& same, std::span<const Peer> peers) {
  using Kind = config::Relief::Kind;
  const FieldChange& field = same.front()->change;
  // Collect the values of the elements that have this field.
  using ValueAndWeight = std::pair<double, double>;
  std::vector<ValueAndWeight> values;
  double total_weight = 0;
  double list_weight = 0;
  for (const Peer* const peer : same) {
    values.emplace_back(peer->change.current, peer->weight);
    total_weight += peer->weight;
    list_weight = std::max(list_weight, peer->list_weight);
  }

  // Add the elements that leave the field out, with the value that they imply. A switch is then off, which is its
  // target. Any other field has the value of the network's link. If that has none, these elements are unlimited and do
  // not count, because nobody can buy such a value.
  const bool is_switch = field.kind() == Kind::becomes;
  const std::optional<double> implied = is_switch ? field.target : inherited_value(field, peers);
  const bool is_left_out = total_weight < list_weight;
  const bool is_speed_or_cores = field.kind() == Kind::catches_up;  // These imply no value.
  if (is_left_out && !is_speed_or_cores && implied) {
    values.emplace_back(*implied, list_weight - total_weight);
    total_weight = list_weight;
  }

  // Sum the weights of the values that are worse than the best, from the worst on. The median is the value at which
  // the sum passes half of the total weight, or else the best.
  const auto is_worse = [&](double first, double second) { return is_worse_level(field, first, second); };
  std::ranges::sort(values, is_worse, &ValueAndWeight::first);
  const double best = values.back().first;
  double typical = best;
  double worse_weight = 0;
  for (const auto& [value, weight] : values) {
    if (!is_worse(value, best)) break;
    const bool passes_half = 2 * worse_weight <= total_weight && 2 * (worse_weight + weight) > total_weight;
    if (passes_half) typical = value;
    worse_weight += weight;
  }
  return {.typical = typical, .best = best, .are_most_worse_than_best = 3 * worse_weight > 2 * total_weight};
}

// Adds the changes for the elements whose value of one field is worse than the typical value, or than the best.
void add_levellings(const SameField& same, std::span<const Peer> peers, double max_factor, Levellings& found) {
  const FieldLevels levels = levels_of_field(same, peers);
  for (const Peer* const peer : same) {
    // Add the change to the typical value.
    FieldChange change = peer->change;
    change.target = levels.typical;
    if (is_worse_level(change, change.current, change.target)) found.to_typical.push_back(change);

    // Add the change to the best value. Speeds and cores (`catches_up`) keep the typical value as their target.
    if (change.kind() != config::Relief::Kind::catches_up) change.target = levels.best;
    if (!is_worse_level(change, change.current, change.target)) continue;
    if (levels.are_most_worse_than_best) change = within_factor({change}, max_factor).front();
    found.to_best.push_back(std::move(change));
  }
}

}  // namespace

Levellings levellings_of(const experiment::ExperimentConfig& config, double max_factor) {
  const std::vector<Peer> peers = peers_of(config);
  // Group the peers by their field. The groups keep the order of the config, so that a change is written alike in every
  // run of the program.
  std::map<const config::FieldOptions*, std::size_t> index_by_field;
  std::vector<SameField> fields;
  for (const Peer& peer : peers) {
    if (!can_be_levelled(peer) || is_of_idle_validators(peer, config)) continue;
    const auto [entry, is_new] = index_by_field.try_emplace(peer.change.field, fields.size());
    if (is_new) fields.emplace_back();
    fields[entry->second].push_back(&peer);
  }
  Levellings found;
  for (const SameField& same : fields) add_levellings(same, peers, max_factor, found);
  return found;
}

}  // namespace stakemine::study
