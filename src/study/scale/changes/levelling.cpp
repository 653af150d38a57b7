// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/levelling.hpp"

#include "stakemine/consensus/rater.hpp"

#include <algorithm>
#include <map>

namespace stakemine::study {
namespace {

using SameField = std::vector<const Peer*>;

bool can_be_levelled(const Peer& peer) {
  using Kind = config::Relief::Kind;
  const Kind kind = peer.change.kind();
  const std::vector<std::string>& path = peer.change.path;
  // The path within a region is not like those between regions.
  const bool is_diagonal = path.size() >= 2 && path.back() == path[path.size() - 2];
  return peer.list_weight > 0 && !is_diagonal &&
         (kind == Kind::rises || kind == Kind::falls || kind == Kind::catches_up || kind == Kind::becomes);
}

// Validators that evaluate nothing need no time for it, which is no level that the others could reach.
bool is_of_idle_validators(const Peer& peer, const experiment::ExperimentConfig& config) {
  const std::vector<std::string>& path = peer.change.path;
  if (path.front() != "validators" || path.back() != "evaluation_time") return false;
  return !config.validators.at(std::stoul(path[1])).behavior.make()->evaluates();
}

// The value of the elements that leave this field out. Absent if they have no limit.
std::optional<double> inherited_value(const FieldChange& field, std::span<const Peer> peers) {
  const auto of_link = [&](const std::string& name) {
    return std::ranges::find(peers, std::vector<std::string>{"network", "link", name},
                             [](const Peer& peer) -> const auto& { return peer.change.path; });
  };
  if (field.path.front() == "network") return std::nullopt;
  auto found = of_link(field.path.back());
  if (found == peers.end() && field.field->dimension == config::Dimension::bandwidth) found = of_link("bandwidth");
  return found != peers.end() ? std::optional{found->change.current} : std::nullopt;
}

void add_levellings(const SameField& same, std::span<const Peer> peers, double most_factor, Levellings& found) {
  using Kind = config::Relief::Kind;
  const FieldChange& first = same.front()->change;
  const bool is_more_better = first.kind() == Kind::rises || first.kind() == Kind::catches_up;
  const auto is_worse = [&](double a, double b) { return is_more_better ? a < b : a > b; };
  std::vector<std::pair<double, double>> values;  // with their weights
  double weight = 0, list_weight = 0;
  for (const Peer* const peer : same) {
    values.emplace_back(peer->change.current, peer->weight);
    weight += peer->weight;
    list_weight = std::max(list_weight, peer->list_weight);
  }
  // "No limit" is no value that anybody can buy. Only a fault or a load can simply be absent.
  const std::optional<double> inherited = first.kind() == Kind::becomes ? first.target : inherited_value(first, peers);
  if (weight < list_weight && first.kind() != Kind::catches_up && inherited) {
    values.emplace_back(*inherited, list_weight - weight);
    weight = list_weight;
  }
  std::ranges::sort(values, is_worse, &std::pair<double, double>::first);
  const double best = values.back().first;
  double typical = best, below_best = 0;
  for (const auto& [value, its_weight] : values) {
    if (!is_worse(value, best)) break;
    if (2 * below_best <= weight && 2 * (below_best + its_weight) > weight) typical = value;
    below_best += its_weight;
  }
  const bool is_for_most = 3 * below_best > 2 * weight;
  for (const Peer* const peer : same) {
    FieldChange change = peer->change;
    change.target = typical;
    if (is_worse(change.current, typical)) found.to_typical.push_back(change);
    change.target = first.kind() == Kind::catches_up ? typical : best;
    if (is_worse(change.current, change.target))
      found.to_best.push_back(is_for_most ? within_factor({change}, most_factor).front() : change);
  }
}

}  // namespace

Levellings levellings_of(const experiment::ExperimentConfig& config, double most_factor) {
  const std::vector<Peer> peers = peers_of(config);
  // The lists keep the order of the config, so that a change is written alike in every run of the program.
  std::map<const config::FieldOptions*, std::size_t> places;
  std::vector<SameField> fields;
  for (const Peer& peer : peers) {
    if (!can_be_levelled(peer) || is_of_idle_validators(peer, config)) continue;
    const auto [place, is_new] = places.try_emplace(peer.change.field, fields.size());
    if (is_new) fields.emplace_back();
    fields[place->second].push_back(&peer);
  }
  Levellings found;
  for (const SameField& same : fields) add_levellings(same, peers, most_factor, found);
  return found;
}

}  // namespace stakemine::study
