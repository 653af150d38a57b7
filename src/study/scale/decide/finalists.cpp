// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/finalists.hpp"

#include "study/batch/together.hpp"
#include "study/scale/decide/climb.hpp"
#include "study/scale/decide/standard_designs.hpp"
#include "study/scale/decide/starts.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>

namespace stakemine::study {
namespace {

struct Route {
  ScaleDesign start;  // Changes are counted against it, but its size does not matter.
  ScaleDesign first;  // The climb begins here.
};

struct ClimbResult {
  ScaleDesign start{};
  Screened end{};
  std::vector<Screened> seen{};
};

// Climbs without regard to vetoes, and once more with them if it has ended at a vetoed design. If the second climb
// ends at one too, the result has an empty `end`.
ClimbResult climb_along(Screening& screening, const Route& route, DesignRole role, double messages) {
  ClimbResult result{route.start};
  for (const Climb::Vetoes vetoes : {Climb::Vetoes::ignored, Climb::Vetoes::obeyed}) {
    Account account{messages};  // The second climb repeats many runs of the first.
    Climb climb{screening, route.start, role, vetoes, account};
    result.end = climb.from(route.first);
    result.seen = climb.seen();
    const bool ends_at_veto = std::isfinite(result.end.penalised_time) && screening.is_vetoed(result.end.design);
    if (!ends_at_veto) break;
    result.end = {};
  }

  // Add the penalty of the start itself, so that climbs from different starts can be compared.
  const double required_gain = required_gain_of_start(route.start);
  result.end.penalised_time *= required_gain;
  for (Screened& candidate : result.seen) candidate.penalised_time *= required_gain;
  return result;
}

Screened at_best_listed_size(Screening& screening, const ScaleDesign& start) {
  const auto screen_size = [&](std::uint64_t nodes) { return screening.screen(resized(start, nodes), start); };
  const std::vector<Screened> sizes = map_together(screening.study().sizes(), screen_size);
  return std::ranges::min(sizes, {}, &Screened::penalised_time);
}

// Whether a design misses the target although it loses no work. No setting can then bring it there.
bool cannot_reach_target(Screening& screening, const ScaleDesign& design) {
  const Screened result = screening.screen(design, /*start=*/design);
  const bool misses_target = screening.scorer().has_target() && !result.is_usable();
  return misses_target && mean_of_runs(result.runs, &Probe::loss) == 0;
}

// Lists the climbs to make. Each start gets up to two: from its best listed size, and from the largest size.
std::vector<Route> routes_of(Screening& screening) {
  const std::vector<ScaleDesign> starts = starts_of(screening);
  const std::vector<Screened> best_sizes =
      map_together(starts, [&](const ScaleDesign& start) { return at_best_listed_size(screening, start); });
  std::vector<Route> routes;
  for (std::size_t index = 0; index < starts.size(); ++index) {
    const ScaleDesign& start = starts[index];
    const Screened& best = best_sizes[index];
    // Climb from the best size, if it does useful work.
    if (best.is_usable()) routes.push_back({.start = start, .first = best.design});

    // Skip the largest size if no setting can help it.
    const ScaleDesign& at_largest = start;  // starts_of() gives each start the largest size.
    if (cannot_reach_target(screening, at_largest)) continue;

    // Climb from the largest size if no size does useful work. Settings may also relieve an overloaded size, so always
    // do so for the last start, to which the most settings apply.
    const bool is_last_start = index + 1 == starts.size();
    const bool also_tries_largest = is_last_start && best.design != at_largest;
    if (!best.is_usable() || also_tries_largest) routes.push_back({.start = start, .first = at_largest});
  }
  return routes;
}

// Returns the design with these values, or unchanged if they are illegal or change the job.
ScaleDesign with_values_keeping_job(SettingMenu& menu, const ScaleDesign& design, const NamedValues& values) {
  const std::optional<ScaleDesign> changed = menu.with(design, values);
  const bool keeps_job = changed && menu.apply(*changed).role <= DesignRole::hardware;
  return keeps_job ? *changed : design;
}

// Lists the designs from which the climb with hardware may begin. Each has all hardware at once, because one limit can
// hide another.
std::vector<ScaleDesign> with_all_hardware(Screening& screening, const ScaleDesign& without_hardware) {
  SettingMenu& menu = *screening.menu(without_hardware.nodes);
  // Begin with a star, unless the user has written a tree.
  const bool has_written_tree = screening.study().base().exchange.is_tree();
  ScaleDesign star = without_hardware;
  if (!has_written_tree) star = with_values_keeping_job(menu, star, {{Setting::exchange, kHubExchange}});

  // Give the star the most hardware of each kind. Set aside the value of the exchange, which adds aggregators.
  NamedValues tree_values{{Setting::queue, "none"}};  // A tree allows no queue.
  for (const NamedValue& value : menu.most_hardware(without_hardware)) {
    if (value.setting == Setting::exchange) {
      tree_values.push_back(value);
    } else {
      star = with_values_keeping_job(menu, star, {value});
    }
  }
  // The tree has the hardware of the star, and the aggregators.
  const ScaleDesign tree = with_values_keeping_job(menu, star, tree_values);

  // Return the star and the tree, each also with work by speed. More servers may gain only with a queue, so add the
  // star with a queue too.
  const NamedValues queue{{Setting::queue, "guided"}, {Setting::backups, "4"}, {Setting::heartbeats, "on"}};
  const NamedValues by_speed{{Setting::rounding, "D'Hondt"}, {Setting::weighting, "speed"}};
  return {with_values_keeping_job(menu, star, queue), star, with_values_keeping_job(menu, star, by_speed), tree,
          with_values_keeping_job(menu, tree, by_speed)};
}

// Adds hardware to the end of a climb, at its size and at the largest one. Returns an empty result if that gains
// little.
ClimbResult climb_with_hardware(Screening& screening, const ClimbResult& without_hardware, double messages) {
  // Collect the designs to begin with.
  std::vector<ScaleDesign> firsts;
  for (const std::uint64_t nodes : std::set{without_hardware.end.design.nodes, screening.largest()}) {
    if (screening.menu(nodes) == nullptr) continue;  // The size cannot be run.
    const ScaleDesign design = resized(without_hardware.end.design, nodes);
    // More hardware can at best keep all miners busy. Require that this would earn a further line of the answer.
    const double max_gain = screening.scorer().max_gain(screening.screen(design).runs);
    if (max_gain >= kGainOfFurtherLine)
      std::ranges::copy(with_all_hardware(screening, design), std::back_inserter(firsts));
  }
  if (firsts.empty()) return {};

  // Climb from the best of them, if it gains as much as one change must.
  const std::vector<Screened> results =
      map_together(firsts, [&](const ScaleDesign& first) { return screening.screen(first, without_hardware.start); });
  const Screened best = std::ranges::min(results, {}, &Screened::penalised_time);
  if (kGainPerChange * best.effective_time >= without_hardware.end.effective_time) return {};
  return climb_along(screening, {.start = without_hardware.start, .first = best.design}, DesignRole::hardware,
                     messages);
}

// Reduces a design to its *kind*: its size, and its changes of the settings that affect a network most.
ScaleDesign kind_of(const AppliedDesign& applied, std::uint64_t nodes) {
  ScaleDesign kind{nodes};
  for (const auto& [setting, value] : applied.entries) {
    const bool changes_much = setting == Setting::queue || setting == Setting::chunk || setting == Setting::deadline;
    if (changes_much && !value.change.empty()) kind.values[setting] = value.name;
  }
  return kind;
}

// Collects the usable designs that have one role.
class FinalistList {
 public:
  FinalistList(Screening& screening, DesignRole role) : screening_(screening), role_(role) {}

  void add(const std::vector<Screened>& candidates) {
    for (const Screened& candidate : candidates)
      if (std::isfinite(candidate.penalised_time) && candidate.role == role_) candidates_.push_back(candidate);
  }

  // Sorts the designs by their penalised times. Of those that give the same config, it keeps only the best.
  [[nodiscard]] std::vector<Screened> best_first() const {
    std::vector<Screened> ranked = candidates_;
    std::ranges::stable_sort(ranked, {}, &Screened::penalised_time);
    std::set<std::pair<std::uint64_t, std::string>> known;
    std::vector<Screened> distinct;
    for (Screened& candidate : ranked) {
      const bool is_new = known.emplace(candidate.design.nodes, screening_.applied(candidate.design).text).second;
      if (is_new) distinct.push_back(std::move(candidate));
    }
    return distinct;
  }

 private:
  Screening& screening_;
  DesignRole role_;
  std::vector<Screened> candidates_;
};

std::vector<Screened> ranked_designs(Screening& screening, const std::vector<ClimbResult>& climbs, DesignRole role) {
  FinalistList all{screening, role};
  for (const ClimbResult& climb : climbs) all.add(climb.seen);
  return all.best_first();
}

std::vector<Screened> best_of_each_kind(Screening& screening, const std::vector<Screened>& ranked) {
  constexpr std::size_t kMaxKinds = 5;
  std::vector<Screened> best;
  std::set<ScaleDesign> kinds;
  for (const Screened& candidate : ranked) {
    if (best.size() == kMaxKinds) break;
    const bool is_new_kind = kinds.insert(kind_of(screening.applied(candidate.design), candidate.design.nodes)).second;
    if (is_new_kind) best.push_back(candidate);
  }
  return best;
}

std::vector<Screened> ends_of(const std::vector<ClimbResult>& climbs) {
  std::vector<Screened> ends;
  for (const ClimbResult& climb : climbs) ends.push_back(climb.end);
  return ends;
}

// Returns the first of the ranked designs that meets a condition, or an empty list.
std::vector<Screened> best_where(Screening& screening, const std::vector<Screened>& ranked,
                                 const std::function<bool(const AppliedDesign&)>& holds) {
  for (const Screened& candidate : ranked)
    if (holds(screening.applied(candidate.design))) return {candidate};
  return {};
}

// Under faults, crashes may have struck all short runs of the largest size, and none of a smaller one. Returns the best
// ranked design of that size, so that the further seeds of the race can correct this.
std::vector<Screened> best_of_largest_size(Screening& screening, const std::vector<Screened>& ranked) {
  if (!screening.study().base().faults.can_lose()) return {};
  for (const Screened& candidate : ranked)
    if (candidate.design.nodes == screening.largest()) return {candidate};
  return {};
}

bool is_as_written(const AppliedDesign& applied) {
  return applied.change.empty();
}

// Whether a design has no queue, and keeps the written exchange.
bool is_plain_star(const AppliedDesign& applied) {
  const auto changes_exchange = [](const AppliedDesign::Entry& entry) {
    return entry.setting == Setting::exchange && !entry.value.change.empty();
  };
  return !applied.has_queue && std::ranges::none_of(applied.entries, changes_exchange);
}

// Lists the bases of the standard designs: each start, at the listed sizes and at the size of the best ranked design.
std::vector<StandardBase> bases_among_sizes(Screening& screening, const std::vector<Screened>& ranked) {
  const std::span<const std::uint64_t> listed = screening.study().sizes();
  std::set<std::uint64_t> sizes(listed.begin(), listed.end());
  if (!ranked.empty()) sizes.insert(ranked.front().design.nodes);
  std::vector<StandardBase> bases;
  for (const ScaleDesign& start : starts_of(screening))
    for (const std::uint64_t nodes : sizes) bases.push_back({resized(start, nodes), start});
  return bases;
}

// Returns the best ranked design as the only base of the standard designs. The last climb is the one with hardware.
std::vector<StandardBase> bases_with_hardware(const std::vector<ClimbResult>& climbs,
                                              const std::vector<Screened>& ranked) {
  if (ranked.empty()) return {};
  return {{.design = ranked.front().design, .start = climbs.back().start}};
}

std::vector<Screened> finalists_of(Screening& screening, const std::vector<ClimbResult>& climbs, DesignRole role) {
  const std::vector<Screened> ranked = ranked_designs(screening, climbs, role);
  FinalistList finalists{screening, role};
  finalists.add(best_of_each_kind(screening, ranked));
  finalists.add(ends_of(climbs));
  finalists.add(best_where(screening, ranked, is_as_written));
  finalists.add(best_where(screening, ranked, &AppliedDesign::has_queue));
  if (role == DesignRole::hardware) {
    // Add a plain star, because a queue or a tree may not fit into the memory at the real size.
    finalists.add(best_where(screening, ranked, is_plain_star));
    finalists.add(standard_designs(screening, bases_with_hardware(climbs, ranked), role));
  } else {
    finalists.add(best_of_largest_size(screening, ranked));
    finalists.add(standard_designs(screening, bases_among_sizes(screening, ranked), role));
  }
  return finalists.best_first();
}

}  // namespace

Finalists find_finalists(Screening& screening) {
  if (screening.menu(screening.largest()) == nullptr) return {};  // The largest size cannot be run.
  const std::vector<Route> routes = routes_of(screening);
  // Divide the budget among these climbs and the one with hardware.
  const double messages = screening.budget().of_climbs() / static_cast<double>(routes.size() + 1);
  const auto climb_settings = [&](const Route& route) {
    return climb_along(screening, route, DesignRole::setting, messages);
  };
  std::vector<ClimbResult> climbs = map_together(routes, climb_settings);

  // Add one climb with hardware, from the best end. A climb without an end has a design of 0 nodes.
  const auto time_at_end = [](const ClimbResult& climb) { return climb.end.penalised_time; };
  const auto best = std::ranges::min_element(climbs, {}, time_at_end);
  const bool has_end = best != climbs.end() && best->end.design.nodes > 0;
  if (has_end) climbs.push_back(climb_with_hardware(screening, *best, messages));
  return {finalists_of(screening, climbs, DesignRole::setting), finalists_of(screening, climbs, DesignRole::hardware)};
}

}  // namespace stakemine::study
