// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/designs.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// Returns the changes that do not merely add fields to another one of the same size.
std::vector<Untried> simplest_untried(const std::vector<Untried>& all) {
  std::vector<Untried> simplest;
  for (const Untried& one : all) {
    const auto is_part = [&](const config::Override& field) {
      return std::ranges::count(one.set, field.path, &config::Override::path) > 0;
    };
    const auto is_within = [&](const Untried& other) {
      return other.nodes == one.nodes && other.set.size() < one.set.size() && std::ranges::all_of(other.set, is_part);
    };
    if (std::ranges::none_of(all, is_within)) simplest.push_back(one);
  }
  return simplest;
}

// Returns the part of a change that decides how many messages a round has.
Change cause_of_messages(const AppliedDesign& applied) {
  Change cause;
  for (const auto& [setting, value] : applied.entries)
    if (setting == "queue" || setting == "chunk" || value.name == "all to all") cause = cause + value.change;
  return cause.empty() ? applied.change : cause;
}

}  // namespace

SettingMenu* Designs::menu(std::uint64_t nodes) {
  if (!menus_.contains(nodes)) {
    const std::optional<Probe> base = evaluator_.first_run(nodes, {}, Length::screening);
    if (!base) {
      (void)evaluator_.screen(nodes, {});  // It notes a lack of memory.
      return nullptr;
    }
    experiment::ExperimentConfig config = base_of_size(evaluator_.study(), nodes);
    Change reliefs = reliefs_of(config);
    menus_.try_emplace(
        nodes, WrittenSize{std::move(config), *base, std::move(reliefs), tuned_, evaluator_.scorer().has_target()});
  }
  return &menus_.at(nodes);
}

const AppliedDesign& Designs::applied(const ScaleDesign& design) {
  STAKEMINE_ASSERT(menu(design.nodes) != nullptr, "only a size with a result has designs");
  return menu(design.nodes)->apply(design);
}

std::optional<Change> Designs::change_of(const ScaleDesign& design) {
  constexpr double kSilencesOfRound = 6;  // With heartbeats, a deadline limits only a silence.
  if (menu(design.nodes) == nullptr || !menu(design.nodes)->is_legal(design)) return std::nullopt;
  const AppliedDesign& values = applied(design);
  if (values.is_too_slow) {
    const std::vector<config::Override> cause = overrides_of(cause_of_messages(values));
    too_slow_[{design.nodes, text_of_changes(cause)}] = {design.nodes, cause};
    return std::nullopt;
  }
  Change change = values.change;
  for (const auto& [setting, value] : values.entries) {
    if (!value.is_fitted) continue;
    const std::optional<double> round_s = evaluator_.calm_round_s(design.nodes, values.change);
    if (!round_s) return std::nullopt;
    FieldChange& limit = *std::ranges::find(change, value.change.front().path, &FieldChange::path);
    limit.target = with_digits(limit.target * *round_s / (values.has_heartbeats ? kSilencesOfRound : 1), 2);
  }
  return change;
}

Screened Designs::screen(const ScaleDesign& design, const ScaleDesign& start) {
  const std::optional<Change> change = change_of(design);
  if (!change) return {design};
  std::vector<Probe> runs = evaluator_.screen(design.nodes, *change);
  if (evaluator_.learns_less(design.nodes, runs)) return {design};
  const double cost = evaluator_.scorer().cost(runs);
  return {design, std::move(runs), cost, cost * menu(design.nodes)->price(design, start)};
}

// In a small network, one crash or straggler under the first seed can hide a gain.
bool Designs::deserves_second_seed(const Screened& from, const ScaleDesign& changed, const ScaleDesign& start) {
  if (!evaluator_.has_dear_runs() || from.runs.empty()) return true;
  const std::optional<Change> change = change_of(changed);
  const std::optional<Probe> after =
      change ? evaluator_.first_run(changed.nodes, *change, Length::screening) : std::nullopt;
  if (!after) return true;  // The screening notes why it has no result.
  const Probe& before = from.runs.front();
  const auto score = [&](const ScaleDesign& design, const Probe& run) {
    return menu(design.nodes)->price(design, start) * evaluator_.scorer().cost({&run, 1});
  };
  return std::isinf(score(from.design, before)) || score(changed, *after) < score(from.design, before) ||
         compare(before, *after).gain >= kLeastGain;
}

std::vector<ScreenedNeighbour> Designs::screen_neighbours(const Screened& from, const ScaleDesign& start,
                                                          std::pair<DesignRole, DesignRole> roles, double least_gain) {
  SettingMenu* const all = menu(from.design.nodes);
  if (all == nullptr) return {};
  const bool loses_work = mean_of_runs(from.runs, [](const Probe& run) { return 1 - run.useful_share; }) > 0;
  const double most_gain = evaluator_.scorer().most_gain(from.runs), price = all->price(from.design, start);
  std::vector<Neighbour> neighbours = all->neighbours(from.design);
  std::erase_if(neighbours, [&](const Neighbour& one) {
    const DesignRole role = all->apply(one.design).role;
    const bool cannot_gain =
        role != DesignRole::levelling && most_gain < least_gain && all->price(one.design, start) > price;
    return role < roles.first || role > roles.second || cannot_gain || (one.needs_loss && !loses_work);
  });
  std::vector<ScreenedNeighbour> tried = map_together(neighbours, [&](const Neighbour& one) {
    return ScreenedNeighbour{one,
                             deserves_second_seed(from, one.design, start) ? screen(one.design, start) : Screened{}};
  });
  std::erase_if(tried, [](const ScreenedNeighbour& one) { return one.result.runs.empty(); });
  std::ranges::stable_sort(tried, {}, [](const ScreenedNeighbour& one) { return one.result.score; });
  return tried;
}

bool Designs::adds_wrong_work(const ScaleDesign& design) {
  const std::optional<Change> change = change_of(design);
  return change && evaluator_.adds_wrong_work(design.nodes, *change);
}

void Designs::name_untried(Decision& decision) const {
  for (const auto& one : too_slow_) decision.too_slow.push_back(one.second);
  decision.too_slow = simplest_untried(decision.too_slow);
  decision.too_large = simplest_untried(evaluator_.too_large());
}

}  // namespace stakemine::study
