// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/winners.hpp"

#include "stakemine/core/assert.hpp"

#include "study/scale/decide/finalists.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>
#include <set>

namespace stakemine::study {
namespace {

std::uint64_t rounds_of_race(Designs& designs, std::span<const Screened> field) {
  std::vector<SizedChange> changes;
  for (const Screened& finalist : field)
    if (std::optional<Change> change = designs.change_of(finalist.design, Fidelity::miniature))
      changes.push_back({finalist.design.nodes, std::move(*change)});
  return designs.evaluator().rounds_of_race(changes);
}

Entrant entrant_of(Designs& designs, const Screened& finalist, double price, std::uint64_t rounds) {
  const auto run = [&designs, design = finalist.design, rounds](std::uint64_t seeds) {
    const std::optional<Change> change = designs.change_of(design);
    if (!change) return std::vector<Probe>{};
    std::vector<Probe> runs = designs.evaluator().race_runs(design.nodes, *change, rounds, seeds);
    designs.offer(design, runs);
    return runs;
  };
  const double messages = static_cast<double>(rounds) * finalist.runs.front().messages;
  return {price, finalist.runs, run, designs.evaluator().seeds_of_lap(messages)};
}

// Only a winner is tested for a veto.
std::optional<Screened> race_among(Designs& designs, std::vector<Screened> field, std::uint64_t rounds) {
  for (;;) {
    std::vector<Entrant> entrants;
    for (const Screened& finalist : field)
      entrants.push_back(entrant_of(designs, finalist, finalist.score / finalist.cost, rounds));
    const std::optional<std::size_t> index = race(entrants, designs.evaluator().scorer());
    if (!index) return std::nullopt;
    if (!designs.is_vetoed(field[*index].design)) return field[*index];
    field.erase(field.begin() + static_cast<std::ptrdiff_t>(*index));
  }
}

// The race of a large network has few seeds, so its faults must be frequent enough to strike each run of the miniature.
bool has_shown_cost_of_faults(Designs& designs, const Screened& winner, const Entrant& entrant) {
  const auto is_struck = [](const Probe& run) { return has_observed_faults({&run, 1}); };
  if (designs.evaluator().has_miniature(winner.design.nodes) && !std::ranges::all_of(winner.runs, is_struck))
    return false;
  return has_observed_faults(entrant.run(kSeedsOfLap));
}

// Returns the winner with one setting as written, if that scores no worse. A fitted deadline is the default only as
// long as no runs have shown what the faults cost.
std::optional<Screened> without_change(Designs& designs, const Screened& winner, const AppliedDesign::Entry& entry,
                                       std::uint64_t rounds) {
  ScaleDesign design = winner.design;
  design.values.erase(entry.setting);
  if (designs.applied(design).role != designs.applied(winner.design).role) return std::nullopt;
  Screened rest = designs.screen(design);
  if (std::isinf(rest.cost)) return std::nullopt;

  Entrant with_change = entrant_of(designs, winner, 1, rounds);
  Entrant as_written = entrant_of(designs, rest, 1, rounds);
  const bool is_protection = entry.value.steps < 0;
  const bool tests_protection = is_protection && entry.value.fitted_to == FittedTo::round &&
                                has_shown_cost_of_faults(designs, winner, with_change);
  with_change.price = std::pow(kPriceOfStep, is_protection && !tests_protection ? entry.value.steps : 1);
  if (tests_protection) with_change.seeds_of_lap = as_written.seeds_of_lap = kSeedsOfLap;

  const Scorer& scorer = designs.evaluator().scorer();
  if (has_lost_screening(as_written, with_change, scorer)) return std::nullopt;
  const bool scores_better = race(std::array{with_change, as_written}, scorer) == 1U;
  if (!scores_better || designs.is_vetoed(design)) return std::nullopt;
  return rest;
}

// The settings that depend on others are later in the table, so they go first.
ScaleDesign with_fewest_changes(Designs& designs, Screened winner, std::uint64_t rounds) {
  for (ScaleDesign before; before != winner.design;) {
    before = winner.design;
    for (const AppliedDesign::Entry& entry : std::views::reverse(designs.applied(before).entries)) {
      if (entry.value.change.empty()) continue;
      if (std::optional<Screened> rest = without_change(designs, winner, entry, rounds)) winner = std::move(*rest);
    }
  }
  return winner.design;
}

Winner promised(Designs& designs, const ScaleDesign& design) {
  Evaluator& evaluator = designs.evaluator();
  const std::optional<Change> change = designs.change_of(design);
  if (!change) return {};
  const bool is_decision = designs.applied(design).role == DesignRole::setting;
  if (is_decision) evaluator.progress().begin(SearchStage::promise);
  Winner winner{design, evaluator.promise(design.nodes, *change)};
  winner.cost = evaluator.scorer().cost(winner.promise.runs);
  if (is_decision && std::isfinite(winner.cost) && evaluator.has_all_runs())
    evaluator.progress().offer(0, design_of_runs(evaluator, design.nodes, winner.promise.change, winner.promise.runs));
  return winner;
}

struct RaceResult {
  std::optional<Screened> best{};
  std::uint64_t rounds = 0;
};

RaceResult race_of(Designs& designs, const std::vector<Screened>& finalists) {
  const std::uint64_t rounds = rounds_of_race(designs, finalists);
  return {race_among(designs, finalists, rounds), rounds};
}

Winner winner_of(Designs& designs, const RaceResult& result) {
  if (!result.best) return {};
  return promised(designs, with_fewest_changes(designs, *result.best, result.rounds));
}

// A run that fails or diverges may leave no winner. The listed sizes as written need no evidence, so the best one whose
// runs all succeed takes its place.
Winner decision_of(Designs& designs, const RaceResult& result) {
  Winner winner = winner_of(designs, result);
  if (std::isfinite(winner.cost)) return winner;
  std::vector<Screened> sizes = map_together(designs.evaluator().study().sizes(),
                                             [&](std::uint64_t nodes) { return designs.screen(ScaleDesign{nodes}); });
  std::ranges::stable_sort(sizes, {}, &Screened::score);
  for (const Screened& size : sizes)
    if (std::isinf(winner.cost) && std::isfinite(size.score)) winner = promised(designs, size.design);
  return winner;
}

double cost_in_first_lap(Designs& designs, const Screened& finalist, std::uint64_t rounds) {
  const Entrant entrant = entrant_of(designs, finalist, 1, rounds);
  return designs.evaluator().scorer().cost(entrant.run(entrant.seeds_of_lap));
}

// The line with more hardware is printed only if it gains enough. Its race is not worth finishing if no entrant comes
// near that gain in the first lap.
Winner winner_with_hardware(Designs& designs, const std::vector<Screened>& finalists, const RaceResult& own) {
  if (finalists.empty()) return {};
  if (own.best) {
    const std::uint64_t rounds = rounds_of_race(designs, finalists);
    const std::vector<double> costs =
        map_together(finalists, [&](const Screened& finalist) { return cost_in_first_lap(designs, finalist, rounds); });
    const double gain = cost_in_first_lap(designs, *own.best, own.rounds) / std::ranges::min(costs);
    if (kPriceOfStep * gain < kGainOfFurtherLine) return {};
  }
  return winner_of(designs, race_of(designs, finalists));
}

}  // namespace

std::optional<ScaleDesign> best_trade_off(Designs& designs, const Winner& winner) {
  if (std::isinf(winner.cost)) return std::nullopt;
  const std::uint64_t largest = designs.evaluator().largest();
  const double wanted_cost = designs.screen(winner.design).cost / kGainOfFurtherLine;
  std::vector<Screened> good;
  for (const ScaleDesign& first : std::set{winner.design, resized(winner.design, largest), ScaleDesign{largest}}) {
    const Screened from = designs.screen(first);
    if (std::isinf(from.cost)) continue;
    for (const ScreenedNeighbour& one :
         designs.screen_neighbours(from, {}, {DesignRole::trade_off, DesignRole::levelling}, from.cost / wanted_cost))
      if (one.result.cost < wanted_cost) good.push_back(one.result);
  }
  std::ranges::stable_sort(good, {}, &Screened::score);
  for (const Screened& one : good)
    if (!designs.is_vetoed(one.design)) return with_fewest_changes(designs, one, rounds_of_race(designs, {&one, 1}));
  return std::nullopt;
}

Winners choose_winners(Designs& designs) {
  SearchProgress& progress = designs.evaluator().progress();
  progress.begin(SearchStage::climb);
  Finalists finalists = find_finalists(designs);
  progress.begin(SearchStage::race);
  // New seeds may add to a gain, but hardly half of it on a logarithmic scale.
  const auto gains_little = [&](const Screened& one) {
    return std::sqrt(kGainOfFurtherLine) * one.cost > finalists.own.front().cost;
  };
  if (!finalists.own.empty()) std::erase_if(finalists.hardware, gains_little);
  const RaceResult own_race = race_of(designs, finalists.own);
  Winner own, hardware, trade_off;
  together({[&] {
              own = decision_of(designs, own_race);
              if (const std::optional<ScaleDesign> changed = best_trade_off(designs, own))
                trade_off = promised(designs, *changed);
            },
            [&] { hardware = winner_with_hardware(designs, finalists.hardware, own_race); }});
  for (Winner* const further : {&hardware, &trade_off})
    if (kGainOfFurtherLine * further->cost > own.cost) *further = {};
  if (std::isfinite(own.cost))
    STAKEMINE_ASSERT(designs.applied(own.design).role == DesignRole::setting,
                     "the decision keeps the machines and the job");
  return {own, hardware, trade_off};
}

}  // namespace stakemine::study
