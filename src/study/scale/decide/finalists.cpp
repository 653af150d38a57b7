// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/finalists.hpp"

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
  const double price = price_of_start(route.start);
  result.end.score *= price;
  for (Screened& one : result.seen) one.score *= price;
  return result;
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

// Collects the finalists of one line. A design enters once, with the best of the scores that its starts give it.
class FinalistList {
 public:
  FinalistList(Designs& designs, DesignRole role) : designs_(designs), role_(role) {}

  void add(const std::vector<Screened>& candidates) {
    for (const Screened& candidate : candidates)
      if (std::isfinite(candidate.score) && designs_.applied(candidate.design).role == role_)
        candidates_.push_back(candidate);
  }

  [[nodiscard]] std::vector<Screened> best_first() const {
    std::vector<Screened> ranked = candidates_;
    std::ranges::stable_sort(ranked, {}, &Screened::score);
    std::set<std::pair<std::uint64_t, std::string>> known;
    std::vector<Screened> distinct;
    for (Screened& candidate : ranked) {
      const bool is_new = known.emplace(candidate.design.nodes, designs_.applied(candidate.design).text).second;
      if (is_new) distinct.push_back(std::move(candidate));
    }
    return distinct;
  }

 private:
  Designs& designs_;
  DesignRole role_;
  std::vector<Screened> candidates_;
};

std::vector<Screened> ranked_designs(Designs& designs, const std::vector<ClimbResult>& climbs, DesignRole role) {
  FinalistList all{designs, role};
  for (const ClimbResult& climb : climbs) all.add(climb.seen);
  return all.best_first();
}

std::vector<Screened> best_of_each_kind(Designs& designs, const std::vector<Screened>& ranked) {
  constexpr std::size_t kMaxKinds = 5;
  std::vector<Screened> best;
  std::set<ScaleDesign> kinds;
  for (const Screened& candidate : ranked) {
    if (best.size() == kMaxKinds) break;
    const bool is_new_kind = kinds.insert(kind_of(designs.applied(candidate.design), candidate.design.nodes)).second;
    if (is_new_kind) best.push_back(candidate);
  }
  return best;
}

std::vector<Screened> ends_of(const std::vector<ClimbResult>& climbs) {
  std::vector<Screened> ends;
  for (const ClimbResult& climb : climbs) ends.push_back(climb.end);
  return ends;
}

// Returns one design, or none.
std::vector<Screened> best_where(Designs& designs, const std::vector<Screened>& ranked,
                                 const std::function<bool(const AppliedDesign&)>& holds) {
  for (const Screened& candidate : ranked)
    if (holds(designs.applied(candidate.design))) return {candidate};
  return {};
}

bool is_as_written(const AppliedDesign& applied) {
  return applied.change.empty();
}

// A queue or a tree may fit into the memory only as a miniature, so further hardware also races without both.
bool is_plain_star(const AppliedDesign& applied) {
  const auto changes_exchange = [](const AppliedDesign::Entry& entry) {
    return entry.setting == "exchange" && !entry.value.change.empty();
  };
  return !applied.has_queue && std::ranges::none_of(applied.entries, changes_exchange);
}

// The standard designs are added to each start, at the listed sizes and at that of the climbs' best design.
std::vector<StandardBase> bases_among_sizes(Designs& designs, const std::vector<Screened>& ranked) {
  const std::span<const std::uint64_t> listed = designs.evaluator().study().sizes();
  std::set<std::uint64_t> sizes(listed.begin(), listed.end());
  if (!ranked.empty()) sizes.insert(ranked.front().design.nodes);
  std::vector<StandardBase> bases;
  for (const ScaleDesign& start : starts_of(designs))
    for (const std::uint64_t nodes : sizes) bases.push_back({resized(start, nodes), start});
  return bases;
}

// With more hardware, they are added to the best design of its climb, which is the last one.
std::vector<StandardBase> bases_with_hardware(const std::vector<ClimbResult>& climbs,
                                              const std::vector<Screened>& ranked) {
  if (ranked.empty()) return {};
  return {{ranked.front().design, climbs.back().start}};
}

std::vector<Screened> finalists_of(Designs& designs, const std::vector<ClimbResult>& climbs, DesignRole role) {
  const std::vector<Screened> ranked = ranked_designs(designs, climbs, role);
  const std::vector<StandardBase> bases =
      role == DesignRole::hardware ? bases_with_hardware(climbs, ranked) : bases_among_sizes(designs, ranked);
  FinalistList field{designs, role};
  field.add(best_of_each_kind(designs, ranked));
  field.add(ends_of(climbs));
  field.add(best_where(designs, ranked, is_as_written));
  field.add(best_where(designs, ranked, &AppliedDesign::has_queue));
  if (role == DesignRole::hardware) field.add(best_where(designs, ranked, is_plain_star));
  field.add(standard_designs(designs, bases, role));
  return field.best_first();
}

}  // namespace

Finalists find_finalists(Designs& designs) {
  if (designs.menu(designs.evaluator().largest()) == nullptr) return {};
  std::vector<ClimbResult> climbs = map_together(
      routes_of(designs), [&](const Route& route) { return climb_along(designs, route, DesignRole::setting); });
  const auto best = std::ranges::min_element(climbs, {}, [](const ClimbResult& one) { return one.end.score; });
  if (best != climbs.end() && best->end.design.nodes > 0) climbs.push_back(climb_with_hardware(designs, *best));
  return {finalists_of(designs, climbs, DesignRole::setting), finalists_of(designs, climbs, DesignRole::hardware)};
}

}  // namespace stakemine::study
