// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decide/walk.hpp"

#include "study/scale/changes/setting_values.hpp"
#include "study/scale/decide/climb.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>

namespace stakemine::study {
namespace {

// Two sizes that differ by a smaller factor are equally good answers.
constexpr double kMinRatioOfSizes = 1.15;

double ratio_of_sizes(std::uint64_t larger, std::uint64_t smaller) {
  return static_cast<double>(larger) / static_cast<double>(smaller);
}

std::uint64_t round_size(double nodes) {
  return static_cast<std::uint64_t>(std::round(with_digits(nodes, 2)));
}

// Returns by what share the two seeds of a screening may have misjudged a time.
double scatter_of(const Screened& design, const Scorer& scorer) {
  constexpr double kMaxScatter = 0.15;
  const double first = scorer.effective_time({&design.runs.front(), 1});
  const double last = scorer.effective_time({&design.runs.back(), 1});
  if (std::isinf(first) || std::isinf(last)) return kMaxScatter;
  return std::min(kMaxScatter, std::abs(first - last) / design.effective_time);
}

}  // namespace

Walk::Walk(Designs& designs, const ScaleDesign& winner, std::uint64_t rounds, Settings settings)
    : designs_(designs),
      rounds_(rounds),
      settings_(settings),
      account_(designs.budget().of_side_search()),
      steps_{designs.screen(winner)},
      best_time_(steps_.front().effective_time),
      knee_{winner, winner} {}

Knee Walk::down() {
  if (!steps_.front().is_usable()) return knee_;
  compare_with_largest();
  halve();
  choose_fastest();
  std::optional<ScaleDesign> too_small;
  for (const Screened& step : std::views::reverse(steps_)) {
    if (step.design == knee_.design) break;
    if (try_best_of(step.design, resized(too_small.value_or(step.design), step.design.nodes))) break;
    // Keep the settings of the smallest step. They have been fitted to the fewest nodes.
    too_small = resized(too_small.value_or(step.design), step.design.nodes);
  }
  if (too_small) bisect(*too_small);
  drop_idle_nodes();
  return knee_;
}

bool Walk::looks_near(const Screened& candidate) const {
  if (!candidate.is_usable() || candidate.role != steps_.front().role) return false;
  const Scorer& scorer = designs_.scorer();
  const double scatter = std::max(scatter_of(candidate, scorer), scatter_of(steps_.front(), scorer));
  return candidate.effective_time <= (kNearlyAsFast + scatter) * best_time_;
}

bool Walk::try_design(const Screened& candidate) {
  if (!looks_near(candidate)) return false;
  const std::optional<Change> change = designs_.change_of(candidate.design);
  const std::optional<Change> of_fastest = designs_.change_of(knee_.fastest);
  if (!change || !of_fastest) return false;
  const std::optional<double> slowdown = designs_.evaluator().slowdown_if_near(
      {candidate.design.nodes, *change}, {knee_.fastest.nodes, *of_fastest}, rounds_);
  if (!slowdown || designs_.is_vetoed(candidate.design)) return false;
  knee_.design = candidate.design;
  knee_.slowdown = *slowdown;
  return true;
}

// Tries two designs of one size, the better one in the screening first. Its few seeds may hide a difference.
bool Walk::try_best_of(const ScaleDesign& first, const ScaleDesign& second) {
  if (first == second) return try_design(designs_.screen(first));
  std::vector<Screened> both =
      map_together(std::array{first, second}, [this](const ScaleDesign& design) { return designs_.screen(design); });
  std::ranges::stable_sort(both, {}, &Screened::penalised_time);
  return try_design(both.front()) || try_design(both.back());
}

// Returns the settings of the last step at this size, or better ones if these are too slow.
Screened Walk::at_size(std::uint64_t nodes) {
  const ScaleDesign kept = resized(steps_.back().design, nodes);
  Screened result = designs_.screen(kept);
  const bool is_slow = result.effective_time > kNearlyAsFast * best_time_;
  if (!is_slow || settings_ == Settings::kept || designs_.menu(nodes) == nullptr) return result;
  // No setting makes a size more efficient than 100 %.
  if (designs_.min_effective_time(nodes) > kNearlyAsFast * best_time_) return result;
  Climb climb{designs_, /*start=*/kept, DesignRole::setting, Climb::Vetoes::obeyed, account_};
  return designs_.screen(climb.from(kept, Climb::Sizes::only_first).design);
}

void Walk::halve() {
  const std::uint64_t smallest = designs_.study().sizes().front();
  while (steps_.back().design.nodes > smallest && looks_near(steps_.back())) {
    const std::uint64_t half = round_size(static_cast<double>(steps_.back().design.nodes) / 2);
    // Prefer the smallest listed size to one that is hardly larger.
    const bool is_last = ratio_of_sizes(half, smallest) < kMinRatioOfSizes;
    steps_.push_back(at_size(is_last ? smallest : half));
    if (looks_near(steps_.back())) best_time_ = std::min(best_time_, steps_.back().effective_time);
  }
}

double Walk::time_in_race(const Screened& design) {
  Evaluator& evaluator = designs_.evaluator();
  const std::optional<Change> change = designs_.change_of(design.design);
  if (!change) return INFINITY;
  const std::uint64_t seeds =
      evaluator.seeds_of_lap(static_cast<double>(rounds_) * steps_.front().runs.front().messages);
  return designs_.scorer().effective_time(evaluator.race_runs(design.design.nodes, *change, rounds_, seeds));
}

// The race charges a design for its nodes, so the largest size may be slightly faster than the winner.
void Walk::compare_with_largest() {
  const Screened& winner = steps_.front();
  if (winner.design.nodes >= designs_.largest()) return;
  const Screened largest = designs_.screen(resized(winner.design, designs_.largest()));
  if (!looks_near(largest)) return;
  const double slowdown = time_in_race(winner) / time_in_race(largest);
  const bool is_faster = std::isfinite(slowdown) && slowdown > 1;
  // A larger gap is luck, because the race would have preferred that size.
  if (is_faster && slowdown <= kNearlyAsFast) knee_ = {winner.design, largest.design, slowdown};
}

// A climb may have found settings with which fewer nodes beat the winner. The others must then come near that design.
void Walk::choose_fastest() {
  const auto best = std::ranges::find(steps_, best_time_, &Screened::effective_time);
  if (best == steps_.begin() || time_in_race(*best) >= time_in_race(designs_.screen(knee_.fastest))) return;
  if (try_design(*best)) knee_ = {best->design, best->design};
}

// Tries the settings of both ends in the middle of the gap.
void Walk::bisect(ScaleDesign too_small) {
  while (ratio_of_sizes(knee_.design.nodes, too_small.nodes) > kMinRatioOfSizes) {
    const double product = static_cast<double>(knee_.design.nodes) * static_cast<double>(too_small.nodes);
    const std::uint64_t nodes = round_size(std::sqrt(product));
    if (nodes <= too_small.nodes || nodes >= knee_.design.nodes) return;
    if (try_best_of(resized(knee_.design, nodes), resized(too_small, nodes))) continue;
    // Keep the winner if a size near it is far too slow already. The curve is steep there, so few nodes could go.
    const double time = designs_.screen(resized(knee_.design, nodes)).effective_time;
    const bool is_steep = time > kNearlyAsFast * kNearlyAsFast * best_time_;
    if (is_steep && knee_.design == steps_.front().design) return;
    too_small.nodes = nodes;
  }
}

// Tries the fewest nodes with which no core gets more shards than now.
void Walk::drop_idle_nodes() {
  const experiment::ExperimentConfig& config = designs_.study().base();
  const double cores_of_node = cores_of(config) / static_cast<double>(config.miner_count());
  const Screened present = designs_.screen(knee_.design);
  const double shards = mean_of_runs(present.runs, &Probe::shards);
  if (shards < 1 || config.protocol.is_asynchronous()) return;
  const double turns = std::ceil(shards / cores_of_node / static_cast<double>(knee_.design.nodes));
  const auto needed = static_cast<std::uint64_t>(std::ceil(shards / cores_of_node / turns));
  const std::uint64_t nodes = std::max(needed, designs_.study().sizes().front());
  const bool is_worthwhile = turns == 1 || ratio_of_sizes(knee_.design.nodes, nodes) > kMinRatioOfSizes;
  if (nodes < knee_.design.nodes && is_worthwhile) try_design(designs_.screen(resized(knee_.design, nodes)));
}

}  // namespace stakemine::study
