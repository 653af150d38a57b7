// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/finalists.hpp"

#include "study/scale/decide/climb.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace stakemine::study {
namespace {

struct Route {
  ScaleDesign start;  // Its size does not count.
  ScaleDesign first;
};

struct ClimbResult {
  ScaleDesign start{};
  Screened end{};
  std::vector<Screened> seen{};
};

// A climb may pass through designs that are vetoed. Only if it ends at one is it repeated without them.
ClimbResult climb_along(Designs& designs, const Route& route, DesignRole role) {
  ClimbResult result{route.start};
  for (const Climb::Vetoes vetoes : {Climb::Vetoes::ignored, Climb::Vetoes::obeyed}) {
    Climb climb{designs, route.start, role, vetoes};
    result.end = climb.from(route.first);
    result.seen = climb.seen();
    if (std::isinf(result.end.score) || !designs.is_vetoed(result.end.design)) break;
    result.end = {};
  }
  // Another start changes at least one setting of the user's config, and loses a tie against a single change.
  const double price = route.start.values.empty() ? 1 : std::pow(kPriceOfStep, 1.25);
  result.end.score *= price;
  for (Screened& one : result.seen) one.score *= price;
  return result;
}

// The starts are the config as written, and the same with the default settings, which include the hub. A batch without
// shards also starts with some, because only shards allow a queue and retries.
std::vector<ScaleDesign> starts_of(Designs& designs) {
  const ScaleDesign written{designs.evaluator().largest()};
  SettingMenu& menu = *designs.menu(written.nodes);
  std::vector<ScaleDesign> all{written, menu.with_defaults(written)};
  if (designs.evaluator().study().base().task.make()->miners_hold_data())
    if (const auto sharded = menu.with(all.back(), {{"shards", "20 per miner"}, {"rounding", "D'Hondt"}}))
      all.push_back(menu.with_defaults(*sharded));
  std::set<std::string> known;
  std::erase_if(all, [&](const ScaleDesign& one) { return !known.insert(menu.apply(one).text).second; });
  return all;
}

Screened at_best_listed_size(Designs& designs, const ScaleDesign& start) {
  const std::vector<Screened> sizes = map_together(designs.evaluator().study().sizes(), [&](std::uint64_t nodes) {
    return designs.screen(resized(start, nodes), start);
  });
  return std::ranges::min(sizes, {}, &Screened::score);
}

// Each start climbs from its best size. Settings may help a size that is overloaded without them, so the last start,
// which leaves most to choose, also climbs from the largest size.
std::vector<Route> routes_of(Designs& designs) {
  const std::vector<ScaleDesign> starts = starts_of(designs);
  const std::vector<Screened> best =
      map_together(starts, [&](const ScaleDesign& start) { return at_best_listed_size(designs, start); });
  std::vector<Route> routes;
  for (std::size_t place = 0; place < starts.size(); ++place) {
    const ScaleDesign& start = starts[place];
    const Screened largest = designs.screen(start, start);
    // If a network loses no work, no setting brings it to a target that it misses.
    const bool is_hopeless = designs.evaluator().scorer().has_target() && std::isinf(largest.cost) &&
                             mean_of_runs(largest.runs, &Probe::loss) == 0;
    const bool has_best = std::isfinite(best[place].score);
    if (has_best) routes.push_back({start, best[place].design});
    if (!is_hopeless && (!has_best || (place + 1 == starts.size() && best[place].design != start)))
      routes.push_back({start, start});
  }
  return routes;
}

// One limit can hide another, so the climb with hardware begins with all of it. Servers may pay only with a queue. A
// tree allows none, so it may need another division of the work.
std::vector<ScaleDesign> with_all_hardware(Designs& designs, const ScaleDesign& plain) {
  SettingMenu& menu = *designs.menu(plain.nodes);
  const auto with = [&](const ScaleDesign& design, const NamedValues& values) {
    const std::optional<ScaleDesign> changed = menu.with(design, values);
    return changed && menu.apply(*changed).role <= DesignRole::hardware ? *changed : design;
  };
  ScaleDesign star = designs.evaluator().study().base().exchange.is_tree() ? plain : with(plain, {{"exchange", "hub"}});
  NamedValues tree{{"queue", "none"}};
  for (const NamedValue& value : menu.most_hardware(plain)) {
    if (value.setting == "exchange") {
      tree.push_back(value);
    } else {
      star = with(star, {value});
    }
  }
  std::vector<ScaleDesign> all{with(star, {{"queue", "guided"}, {"backups", "4"}, {"heartbeats", "on"}})};
  for (const ScaleDesign& one : {star, with(star, tree)})
    all.insert(all.end(), {one, with(one, {{"rounding", "D'Hondt"}, {"weighting", "speed"}})});
  return all;
}

ClimbResult climb_with_hardware(Designs& designs, const ClimbResult& plain) {
  const Evaluator& evaluator = designs.evaluator();
  std::vector<ScaleDesign> firsts;
  for (const std::uint64_t nodes : std::set{plain.end.design.nodes, evaluator.largest()}) {
    const ScaleDesign design = resized(plain.end.design, nodes);
    if (designs.menu(nodes) != nullptr &&
        evaluator.scorer().most_gain(designs.screen(design).runs) >= kGainOfFurtherLine)
      std::ranges::copy(with_all_hardware(designs, design), std::back_inserter(firsts));
  }
  Screened best;
  for (const Screened& one :
       map_together(firsts, [&](const ScaleDesign& one) { return designs.screen(one, plain.start); }))
    if (one.score < best.score) best = one;
  if (kPriceOfStep * best.cost >= plain.end.cost) return {};
  return climb_along(designs, {plain.start, best.design}, DesignRole::hardware);
}

// Designs of one kind have the same size, and the same values of the settings that change a network most.
ScaleDesign kind_of(const AppliedDesign& applied, std::uint64_t nodes) {
  ScaleDesign kind{nodes};
  for (const auto& [setting, value] : applied.entries)
    if (!value.change.empty() && (setting == "queue" || setting == "chunk" || setting == "deadline"))
      kind.values[setting] = value.name;
  return kind;
}

std::vector<Screened> best_few(Designs& designs, const std::vector<ClimbResult>& climbs, DesignRole role) {
  constexpr std::size_t kFinalists = 5;
  std::vector<const Screened*> ranked;
  std::set<ScaleDesign> ends;
  for (const ClimbResult& climb : climbs) {
    ends.insert(climb.end.design);
    for (const Screened& one : climb.seen)
      if (designs.applied(one.design).role == role) ranked.push_back(&one);
  }
  std::ranges::stable_sort(ranked, {}, &Screened::score);
  std::vector<Screened> field;
  std::set<ScaleDesign> kinds;
  std::set<std::pair<std::uint64_t, std::string>> known;
  bool has_written = false, has_queue = false, has_plain = false;
  for (const Screened* const one : ranked) {
    const AppliedDesign& applied = designs.applied(one->design);
    if (!known.emplace(one->design.nodes, applied.text).second) continue;
    const bool is_best_written = applied.change.empty() && !std::exchange(has_written, true);
    const bool is_best_queue = applied.has_queue && !std::exchange(has_queue, true);
    // A queue or a tree may fit into the memory only as a miniature.
    const bool is_best_plain = !applied.has_queue && !one->design.values.contains("exchange") &&
                               designs.evaluator().has_miniature(one->design.nodes) && !std::exchange(has_plain, true);
    const bool is_of_new_kind = kinds.insert(kind_of(applied, one->design.nodes)).second;
    if ((is_of_new_kind && field.size() < kFinalists) || is_best_written || is_best_queue || is_best_plain ||
        ends.contains(one->design))
      field.push_back(*one);
  }
  return field;
}

// A climb drops backups and heartbeats if its short runs have met no fault, so the best queue also races with them.
std::vector<Screened> with_protected_queue(Designs& designs, std::vector<Screened> field) {
  const auto queue =
      std::ranges::find_if(field, [&](const Screened& one) { return designs.applied(one.design).has_queue; });
  if (queue == field.end() || !designs.evaluator().study().base().faults.can_lose()) return field;
  const std::optional<ScaleDesign> safer =
      designs.menu(queue->design.nodes)->with(queue->design, {{"backups", "4"}, {"heartbeats", "on"}});
  if (!safer || designs.applied(*safer).text == designs.applied(queue->design).text) return field;
  Screened rival = designs.screen(*safer);
  rival.score *= queue->score / designs.screen(queue->design).score;  // as priced against the start of its climb
  if (std::isfinite(rival.score)) field.push_back(std::move(rival));
  return field;
}

}  // namespace

Finalists find_finalists(Designs& designs) {
  if (designs.menu(designs.evaluator().largest()) == nullptr) return {};
  std::vector<ClimbResult> climbs = map_together(
      routes_of(designs), [&](const Route& route) { return climb_along(designs, route, DesignRole::setting); });
  const auto best = std::ranges::min_element(climbs, {}, [](const ClimbResult& one) { return one.end.score; });
  if (best != climbs.end() && best->end.design.nodes > 0) climbs.push_back(climb_with_hardware(designs, *best));
  return {with_protected_queue(designs, best_few(designs, climbs, DesignRole::setting)),
          with_protected_queue(designs, best_few(designs, climbs, DesignRole::hardware))};
}

}  // namespace stakemine::study
