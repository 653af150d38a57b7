// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/winners.hpp"

#include "stakemine/core/assert.hpp"

#include "study/scale/decide/finalists.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <set>

namespace stakemine::study {
namespace {

double most_messages(std::span<const Screened> field) {
  double messages = 0;
  for (const Screened& one : field) messages = std::max(messages, one.runs.front().messages);
  return messages;
}

// \param messages decide how long the runs are.
Entrant entrant_of(Designs& designs, const Screened& one, double price, double messages) {
  return {price, one.runs, [&designs, design = one.design, messages](std::uint64_t seeds) {
            const std::optional<Change> change = designs.change_of(design);
            if (!change) return std::vector<Probe>{};
            std::vector<Probe> runs = designs.evaluator().entrant(design.nodes, *change, messages)(seeds);
            designs.offer(design, runs);
            return runs;
          }};
}

// Only a winner is tested for a veto.
std::optional<Screened> race_among(Designs& designs, std::vector<Screened> field, double messages) {
  for (;;) {
    std::vector<Entrant> entrants;
    for (const Screened& one : field) entrants.push_back(entrant_of(designs, one, one.score / one.cost, messages));
    const std::optional<std::size_t> place = race(entrants, designs.evaluator().scorer());
    if (!place) return std::nullopt;
    if (!designs.is_vetoed(field[*place].design)) return field[*place];
    field.erase(field.begin() + static_cast<std::ptrdiff_t>(*place));
  }
}

bool has_observed_faults(const Entrant& entrant) {
  std::vector<RunFacts> facts;
  for (const Probe& run : entrant.run(kSeedsOfLap)) facts.push_back(run.facts);
  return !may_hide_rare_fault(facts);
}

// Returns the winner with one setting as written, if that scores no worse. A fitted deadline is the default only as
// long as no run has shown what the faults cost, and the budget leaves a large network too few runs for that.
std::optional<Screened> without_change(Designs& designs, const Screened& winner, const AppliedDesign::Entry& entry,
                                       double messages) {
  ScaleDesign design = winner.design;
  design.values.erase(entry.setting);
  const AppliedDesign& applied = designs.applied(design);
  if (applied.role != designs.applied(winner.design).role) return std::nullopt;
  Screened rest = designs.screen(design);
  if (std::isinf(rest.cost)) return std::nullopt;
  Entrant changed = entrant_of(designs, winner, 1, messages);
  const bool must_gain =
      entry.value.steps > 0 ||
      (entry.value.fitted_to == FittedTo::round && !designs.evaluator().has_miniature(design.nodes) && has_observed_faults(changed));
  changed.price = std::pow(kPriceOfStep, must_gain ? 1 : entry.value.steps);
  const std::array field{changed, entrant_of(designs, rest, 1, messages)};
  if (race(field, designs.evaluator().scorer()) != 1U || designs.is_vetoed(design)) return std::nullopt;
  return rest;
}

// The settings that depend on others are later in the table, so they go first.
ScaleDesign with_fewest_changes(Designs& designs, Screened winner, double messages) {
  for (ScaleDesign before; before != winner.design;) {
    before = winner.design;
    for (const AppliedDesign::Entry& entry : std::views::reverse(designs.applied(before).entries)) {
      if (entry.value.change.empty()) continue;
      if (std::optional<Screened> rest = without_change(designs, winner, entry, messages)) winner = std::move(*rest);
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

Winner winner_of(Designs& designs, const std::vector<Screened>& finalists) {
  const double messages = most_messages(finalists);
  Winner winner;
  if (const std::optional<Screened> best = race_among(designs, finalists, messages))
    winner = promised(designs, with_fewest_changes(designs, *best, messages));
  // A failed run may leave no winner. The config as written needs no evidence.
  for (const Screened& one : finalists)
    if (std::isinf(winner.cost) && designs.applied(one.design).change.empty()) winner = promised(designs, one.design);
  return winner;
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
    if (!designs.is_vetoed(one.design)) return with_fewest_changes(designs, one, most_messages({&one, 1}));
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
  Winner own, hardware, trade_off;
  together({[&] {
              own = winner_of(designs, finalists.own);
              if (const std::optional<ScaleDesign> changed = best_trade_off(designs, own))
                trade_off = promised(designs, *changed);
            },
            [&] { hardware = winner_of(designs, finalists.hardware); }});
  for (Winner* const further : {&hardware, &trade_off})
    if (kGainOfFurtherLine * further->cost > own.cost) *further = {};
  if (std::isfinite(own.cost))
    STAKEMINE_ASSERT(designs.applied(own.design).role == DesignRole::setting,
                     "the decision keeps the machines and the job");
  return {own, hardware, trade_off};
}

}  // namespace stakemine::study
