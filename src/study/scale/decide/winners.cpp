// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/winners.hpp"

#include "study/scale/decide/climb.hpp"
#include "study/scale/evaluate/comparison.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace stakemine::study {
namespace {

// They lie far behind the seeds of the curve and of the promise.
SeedRange seeds_of_race(const Designs& runs, std::uint64_t count) {
  constexpr std::uint64_t kDistance = 1000;
  return {2 * runs.study().options().repetitions.value_or(0) + kDistance, count};
}

// These seeds also confirm the entry in advice.json, so both share their runs.
std::uint64_t first_seed_of_promise(Designs& runs, const ScaleDesign& design) {
  const std::uint64_t of_curve = runs.study().repetitions(std::min(design.nodes, runs.largest()));
  return std::max(kSearchSeeds, first_unused_seed(runs.change_of(design).value_or(Change{}), of_curve));
}

Winner promised(Designs& runs, ScaleDesign design) {
  constexpr int kMostMargins = 4;
  while (design.margins < kMostMargins && !runs.has_margin(design)) ++design.margins;
  const std::uint64_t first = first_seed_of_promise(runs, design);
  const auto run = [&](std::uint64_t seeds) { return runs.run(design, {first, seeds}, runs.whole_rounds()); };
  Winner winner{design, measure_promise(run, runs.study().repetitions(design.nodes), runs.scorer())};
  winner.seeds = {first, winner.promise.runs.size()};
  winner.cost = runs.scorer().cost(winner.promise.runs);
  return winner;
}

Winner winner_of(Designs& runs, const std::vector<Screened>& finalists) {
  double messages = 0;
  for (const Screened& one : finalists) messages = std::max(messages, one.runs.front().messages);
  const std::uint64_t rounds = runs.race_rounds(messages);
  std::vector<Entrant> field;
  field.reserve(finalists.size());
  for (const Screened& one : finalists)
    field.push_back({runs.menu(one.design.nodes).price(one.design), one.runs, [&](std::uint64_t seeds) {
                       return runs.run_unless_vetoed(one.design, seeds_of_race(runs, seeds), rounds);
                     }});
  Winner winner;
  if (const std::optional<std::size_t> place = race(field, runs.scorer()))
    winner = promised(runs, finalists[*place].design);
  // A late veto or a failed run may leave no winner. The config as written needs no evidence.
  for (const Screened& one : finalists)
    if (std::isinf(winner.cost) && one.design.moves.empty()) winner = promised(runs, one.design);
  return winner;
}

}  // namespace

std::optional<ScaleDesign> best_trade_off(Designs& runs, const Winner& winner) {
  if (std::isinf(winner.cost)) return std::nullopt;
  Screened best;
  const double wanted_cost = runs.screen(winner.design).cost / kGainOfFurtherLine;
  for (const ScaleDesign& start :
       std::set{winner.design, runs.resized(winner.design, runs.largest()), ScaleDesign{runs.largest()}}) {
    const Screened from = runs.screen(start);
    const auto try_move = [&](const Move& move) {
      const bool applies = move.role > MoveRole::hardware && std::isfinite(from.cost);
      return applies ? runs.try_move(from, move, from.cost / wanted_cost) : Screened{};
    };
    for (const Screened& one : map_together(runs.menu(start.nodes).all(), try_move))
      if (one.score < best.score) best = one;
  }
  return best.cost < wanted_cost ? std::optional{best.design} : std::nullopt;
}

Winners choose_winners(Designs& runs) {
  const Climb climb{runs};
  const std::vector<Screened> plain = climb.finalists(MoveRole::setting);
  std::vector<Screened> with_hardware = climb.finalists(MoveRole::hardware);
  // New seeds may add to a gain, but hardly half of it on a logarithmic scale.
  const auto gains_little = [&](const Screened& one) {
    return std::sqrt(kGainOfFurtherLine) * one.cost > plain.front().cost;
  };
  if (!plain.empty()) std::erase_if(with_hardware, gains_little);
  Winner own, hardware, trade_off;
  together({[&] {
              own = winner_of(runs, plain);
              if (const std::optional<ScaleDesign> changed = best_trade_off(runs, own))
                trade_off = promised(runs, *changed);
            },
            [&] { hardware = winner_of(runs, with_hardware); }});
  for (Winner* const further : {&hardware, &trade_off})
    if (kGainOfFurtherLine * further->cost > own.cost) *further = {};
  return {own, hardware, trade_off};
}

}  // namespace stakemine::study
