// SPDX-License-Identifier: Apache-2.0
#include "game/long_run_gain.hpp"

#include "game/certify.hpp"
#include "game/members.hpp"
#include "game/strategies.hpp"
#include "study/judge/judge.hpp"
#include "study/judge/run_length.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::game {
namespace {

// Profits can be compared only over equal rounds, so the horizon becomes a number of rounds. 0: there is no longer run.
std::uint64_t rounds_of_long_game(const experiment::ExperimentConfig& rules, const experiment::Summary& run) {
  const auto rounds = static_cast<double>(run.rounds);
  const double assignments = std::max(rounds, static_cast<double>(run.messages) / 2);
  const auto longer = study::longer_length(rules, {rounds, run.virtual_time_s, assignments},
                                           study::kMaxAssignments / (2 * kSecondPairs));
  if (!longer) return 0;
  const double to_horizon = std::ceil(rounds * longer->horizon_s / run.virtual_time_s);
  return static_cast<std::uint64_t>(longer->stops_at_horizon ? std::min(longer->rounds, to_horizon) : longer->rounds);
}

// A few pairs show whether the strategy is worth certifying.
bool gains_certainly(Candidate& candidate, const std::shared_ptr<const Setting>& setting, PairedRuns& runs) try {
  Deviation& deviation = candidate.deviation;
  deviation.setting = baseline_of(setting, deviation.group);
  deviation.alternative = std::make_shared<const experiment::ExperimentConfig>(
      with_group_changes(setting->config, deviation.group, candidate.changes));
  const double tolerance = setting->config.game.tolerance;
  candidate.pairs.clear();
  candidate.gaining.clear();
  extend(runs, std::array{&candidate}, kFirstPairs, tolerance);
  if (gain_of(candidate) <= tolerance) return false;
  const Precision precision{.looks = {kSecondPairs}, .comparisons = kTestComparisons, .tolerance = tolerance};
  candidate.measured = measure(runs, {&deviation, 1}, precision).front();
  return is_profitable(candidate);
} catch (const UserError&) {  // A mitigation may make the strategy impossible.
  return false;
}

}  // namespace

std::optional<LongRunGain> gain_in_long_run(const Study& study, const experiment::ExperimentConfig& rules,
                                            const experiment::Summary& honest_run,
                                            std::span<const Candidate> strategies) try {
  constexpr std::size_t kMaxStrategies = 3;
  const std::uint64_t rounds = rounds_of_long_game(rules, honest_run);
  if (rounds == 0) return std::nullopt;
  const auto setting = Setting::of_rules(0, experiment::edit_config(rules, {{{"rounds"}, rounds}}));
  const PlayOptions& play = study.play;
  PairedRuns runs{setting->config,
                  {.seed = rules.seed, .threads = play.threads, .stop = play.stop, .progress = {}, .data = play.data}};
  for (Candidate candidate : strategies.first(std::min(kMaxStrategies, strategies.size())))
    if (gains_certainly(candidate, setting, runs)) return LongRunGain{rounds, row_of(candidate)};
  return std::nullopt;
} catch (const UserError& error) {
  note_input(rules.file, "the gains were not tested in longer runs: " + error.lines().front());
  return std::nullopt;
}

}  // namespace stakemine::game
