// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/winners.hpp"

#include "stakemine/core/assert.hpp"

#include "study/scale/decide/finalists.hpp"
#include "study/scale/decide/walk.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>
#include <set>

namespace stakemine::study {
namespace {

constexpr double kNoRequiredGain = 1;

std::uint64_t rounds_of_race(Designs& designs, std::span<const Screened> field) {
  std::vector<SizedChange> changes;
  for (const Screened& finalist : field)
    if (std::optional<Change> change = designs.change_of(finalist.design, Fidelity::miniature))
      changes.push_back({finalist.design.nodes, std::move(*change)});
  return designs.evaluator().rounds_of_race(changes);
}

// Prepares a finalist for a race, with a function that runs it at its real size.
Entrant entrant_of(Designs& designs, const Screened& finalist, double required_gain, std::uint64_t rounds) {
  STAKEMINE_ASSERT(!finalist.runs.empty(), "a finalist has been screened");
  const auto run = [&designs, design = finalist.design, rounds](std::uint64_t seeds) {
    const std::optional<Change> change = designs.change_of(design);
    if (!change) return std::vector<Probe>{};  // The design cannot be simulated.
    std::vector<Probe> runs = designs.evaluator().race_runs(design.nodes, *change, rounds, seeds);
    designs.offer(design, runs);  // for the display of the progress
    return runs;
  };
  const double messages_of_run = static_cast<double>(rounds) * finalist.runs.front().messages;
  return {.required_gain = required_gain,
          .screened = finalist.runs,
          .run = run,
          .seeds_of_lap = designs.evaluator().seeds_of_lap(messages_of_run)};
}

// Lowers the required gains, so that no much slower rival wins only by having fewer changes. A winner later drops the
// changes that it does not need.
void cap_required_gains(std::span<Entrant> entrants) {
  constexpr double kMaxCountedChanges = 3;  // An entrant pays for at most so many more than its simplest rival.
  if (entrants.empty()) return;
  const double least = std::ranges::min_element(entrants, {}, &Entrant::required_gain)->required_gain;
  const double cap = least * std::pow(kGainPerChange, kMaxCountedChanges);
  for (Entrant& entrant : entrants) entrant.required_gain = std::min(entrant.required_gain, cap);
}

// Returns the winner of a race. If it is vetoed, the race is repeated without it.
std::optional<Screened> race_among(Designs& designs, std::vector<Screened> field, std::uint64_t rounds) {
  for (;;) {
    std::vector<Entrant> entrants;
    for (const Screened& finalist : field)
      entrants.push_back(entrant_of(designs, finalist, finalist.required_gain(), rounds));
    cap_required_gains(entrants);
    const std::optional<std::size_t> winner = race(entrants, designs.scorer());
    if (!winner) return std::nullopt;
    if (!designs.is_vetoed(field[*winner].design)) return field[*winner];
    field.erase(field.begin() + static_cast<std::ptrdiff_t>(*winner));
  }
}

// Whether faults have struck the winner under the seeds of a whole first lap. \param entrant the winner, as it races.
bool has_shown_effect_of_faults(Designs& designs, const Screened& winner, const Entrant& entrant) {
  const auto is_struck = [](const Probe& run) { return has_observed_faults({&run, 1}); };
  // A large network races under few seeds, so also require that faults have struck each run of its miniature.
  const bool is_large_network = designs.evaluator().has_miniature(winner.design.nodes);
  if (is_large_network && !std::ranges::all_of(winner.runs, is_struck)) return false;
  return has_observed_faults(entrant.run(kSeedsOfLap));
}

// Returns the winner with one setting as written, if that wins a race against the winner itself.
std::optional<Screened> without_change(Designs& designs, const Screened& winner, const AppliedDesign::Entry& entry,
                                       std::uint64_t rounds) {
  // Screen the design without this value. It must stay in the same line of the answer.
  ScaleDesign design = winner.design;
  design.values.erase(entry.setting);
  if (designs.applied(design).role != designs.applied(winner.design).role) return std::nullopt;
  Screened simpler = designs.screen(design);
  if (!simpler.is_usable() || simpler.role != winner.role) return std::nullopt;

  // To stay, the change must gain kGainPerChange over the simpler design.
  Entrant with_value = entrant_of(designs, winner, kGainPerChange, rounds);
  Entrant without_value = entrant_of(designs, simpler, kNoRequiredGain, rounds);

  // Treat a protection against faults, such as retries or a deadline, by rules of its own.
  const SettingValue& value = entry.value;
  // Asynchronous miners that wait for a long deadline add up only over many rounds, so no race shows its gain there.
  const bool is_synchronous = !designs.study().base().protocol.is_asynchronous();
  const bool is_protective_deadline = value.is_protection && value.fitted_to == FittedTo::round && is_synchronous;
  if (is_protective_deadline && has_shown_effect_of_faults(designs, winner, with_value)) {
    // Faults have struck, so the race can measure the gain of the deadline. Keep its required gain, and use all seeds
    // of a lap whatever the budget.
    with_value.seeds_of_lap = kSeedsOfLap;
    without_value.seeds_of_lap = kSeedsOfLap;
  } else if (value.is_protection) {
    // The runs may lack the faults. Require a gain below 1, so that the protection stays even if it is a little slower.
    with_value.required_gain = std::pow(kGainPerChange, -value.counted_changes);
  }

  // Race the two, unless the simpler design has clearly lost in its screening.
  if (has_lost_screening(without_value, with_value, designs.scorer())) return std::nullopt;
  constexpr std::size_t kIndexOfSimpler = 1;
  const bool simpler_wins = race(std::array{with_value, without_value}, designs.scorer()) == kIndexOfSimpler;
  if (!simpler_wins || designs.is_vetoed(design)) return std::nullopt;
  return simpler;
}

// Puts settings back to their written values until each remaining one is needed.
ScaleDesign with_fewest_changes(Designs& designs, Screened winner, std::uint64_t rounds) {
  for (;;) {
    const ScaleDesign before = winner.design;
    // Go backwards, because a setting depends on those before it.
    for (const AppliedDesign::Entry& entry : std::views::reverse(designs.applied(before).entries)) {
      if (entry.value.change.empty()) continue;  // It has the written value.
      std::optional<Screened> simpler = without_change(designs, winner, entry, rounds);
      if (simpler) winner = std::move(*simpler);
    }
    if (winner.design == before) return winner.design;
  }
}

// Runs a design under new seeds, and returns it as a winner with that promise.
Winner measure_winner(Designs& designs, const ScaleDesign& design) {
  Evaluator& evaluator = designs.evaluator();
  const std::optional<Change> change = designs.change_of(design);
  if (!change) return {};  // The design cannot be simulated.
  const bool changes_only_settings = designs.screen(design).role == DesignRole::setting;
  if (changes_only_settings) evaluator.progress().begin(SearchStage::promise);
  Winner winner{design, evaluator.promise(design.nodes, *change)};
  winner.effective_time = designs.scorer().effective_time(winner.promise.runs);
  winner.fastest = design;

  // Show a winner of the main line as the best design so far, unless an interruption has left runs missing.
  constexpr double kUnbeatableTime = 0;
  if (changes_only_settings && winner.exists() && evaluator.has_all_runs())
    evaluator.progress().offer(kUnbeatableTime,
                               design_of_runs(evaluator, design.nodes, winner.promise.change, winner.promise.runs));
  return winner;
}

// Walks down from a design, and measures the one with the fewest nodes.
Winner winner_with_fewest_nodes(Designs& designs, const ScaleDesign& design, std::uint64_t rounds) {
  const bool is_main_line = designs.screen(design).role == DesignRole::setting;
  Walk walk{designs, design, rounds, is_main_line ? Walk::Settings::climbed : Walk::Settings::kept};
  const ScaleDesign smallest = walk.down().design;
  if (smallest != design) {
    // Fewer nodes may not need all changes.
    const ScaleDesign simpler = with_fewest_changes(designs, designs.screen(smallest), rounds);
    if (simpler != smallest) walk.try_design(designs.screen(simpler));
  }
  Winner winner = measure_winner(designs, walk.knee().design);
  if (!winner.exists()) return measure_winner(designs, design);
  winner.fastest = walk.knee().fastest;
  winner.slowdown = walk.knee().slowdown;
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
  return winner_with_fewest_nodes(designs, with_fewest_changes(designs, *result.best, result.rounds), result.rounds);
}

// Returns the winner of the main line.
Winner decision_of(Designs& designs, const RaceResult& result) {
  Winner winner = winner_of(designs, result);
  if (winner.exists()) return winner;

  // A run that fails or diverges may leave no winner. Fall back on the best listed size as written whose runs succeed.
  const auto screen_as_written = [&](std::uint64_t nodes) { return designs.screen(ScaleDesign{nodes}); };
  std::vector<Screened> sizes = map_together(designs.study().sizes(), screen_as_written);
  std::ranges::stable_sort(sizes, {}, &Screened::penalised_time);
  for (const Screened& size : sizes) {
    if (size.is_usable()) winner = measure_winner(designs, size.design);
    if (winner.exists()) break;
  }
  return winner;
}

double time_in_first_lap(Designs& designs, const Screened& finalist, std::uint64_t rounds) {
  const Entrant entrant = entrant_of(designs, finalist, kNoRequiredGain, rounds);
  return designs.scorer().effective_time(entrant.run(entrant.seeds_of_lap));
}

// Races the finalists that add hardware. \param of_settings the race for the main line.
Winner winner_with_hardware(Designs& designs, const std::vector<Screened>& finalists, const RaceResult& of_settings) {
  if (finalists.empty()) return {};
  // Give up if, in the first lap, no finalist comes near the gain that a further line needs over the main line.
  if (of_settings.best) {
    const std::uint64_t rounds = rounds_of_race(designs, finalists);
    const std::vector<double> times =
        map_together(finalists, [&](const Screened& finalist) { return time_in_first_lap(designs, finalist, rounds); });
    const double gain = time_in_first_lap(designs, *of_settings.best, of_settings.rounds) / std::ranges::min(times);
    const double hoped_gain = kGainPerChange * gain;  // with a small allowance for chance
    if (hoped_gain < kGainOfFurtherLine) return {};
  }
  return winner_of(designs, race_of(designs, finalists));
}

// Drops the finalists with hardware that gain too little over the best finalist without it.
void drop_weak_hardware(Finalists& finalists) {
  if (finalists.settings.empty()) return;
  const double time_without = finalists.settings.front().effective_time;
  // Require only the square root of the gain that a further line needs, because new seeds may add to a gain.
  const double min_gain = std::sqrt(kGainOfFurtherLine);
  std::erase_if(finalists.hardware,
                [&](const Screened& finalist) { return min_gain * finalist.effective_time > time_without; });
}

}  // namespace

std::optional<ScaleDesign> best_trade_off(Designs& designs, const Winner& winner) {
  if (!winner.exists()) return std::nullopt;
  // Collect the neighbours of three bases that gain enough over the winner. The bases are the winner, its settings at
  // the largest size, and that size as written.
  const double wanted_time = designs.screen(winner.fastest).effective_time / kGainOfFurtherLine;
  const std::set bases{winner.fastest, resized(winner.fastest, designs.largest()), ScaleDesign{designs.largest()}};
  const RoleRange roles{DesignRole::trade_off, DesignRole::levelling};
  std::vector<Screened> candidates;
  for (const ScaleDesign& design : bases) {
    const Screened base = designs.screen(design);
    if (!base.is_usable()) continue;
    const double min_gain = base.effective_time / wanted_time;
    Account account{designs.budget().of_side_search()};
    for (const auto& [neighbour, result] : designs.screen_neighbours(base, /*start=*/{}, roles, account, min_gain))
      if (result.effective_time < wanted_time) candidates.push_back(result);
  }

  // Take the best one that has no veto.
  std::ranges::stable_sort(candidates, {}, &Screened::penalised_time);
  for (const Screened& candidate : candidates) {
    if (designs.is_vetoed(candidate.design)) continue;
    return with_fewest_changes(designs, candidate, rounds_of_race(designs, {&candidate, 1}));
  }
  return std::nullopt;
}

Winners choose_winners(Designs& designs) {
  SearchProgress& progress = designs.evaluator().progress();
  progress.begin(SearchStage::climb);
  Finalists finalists = find_finalists(designs);
  drop_weak_hardware(finalists);
  progress.begin(SearchStage::race);
  const RaceResult race_of_settings = race_of(designs, finalists.settings);

  Winners winners;
  const auto choose_decision_and_trade_off = [&] {
    winners.decision = decision_of(designs, race_of_settings);
    const std::optional<ScaleDesign> trade_off = best_trade_off(designs, winners.decision);
    if (!trade_off) return;
    const std::uint64_t rounds = rounds_of_race(designs, std::array{designs.screen(*trade_off)});
    winners.trade_off = winner_with_fewest_nodes(designs, *trade_off, rounds);
  };
  const auto choose_hardware = [&] {
    winners.hardware = winner_with_hardware(designs, finalists.hardware, race_of_settings);
  };
  together({choose_decision_and_trade_off, choose_hardware});

  // Drop a further line that gains too little over the fastest design of the main line.
  for (Winner* const further : {&winners.hardware, &winners.trade_off}) {
    const bool gains_little = kGainOfFurtherLine * further->time_of_fastest() > winners.decision.time_of_fastest();
    if (gains_little) *further = {};
  }
  if (winners.decision.exists())
    STAKEMINE_ASSERT(designs.screen(winners.decision.design).role == DesignRole::setting,
                     "the decision keeps the machines and the job");
  return winners;
}

}  // namespace stakemine::study
