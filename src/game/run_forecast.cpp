// SPDX-License-Identifier: Apache-2.0
#include "game/run_forecast.hpp"

#include "game/certify.hpp"

#include <algorithm>

namespace stakemine::game {

RunForecast::RunForecast(const Study& study)
    : game_(study.rules.game), coalitions_(static_cast<double>(study.options.size())), profitable_(coalitions_) {
  constexpr double kMinPairs = 16, kMaxPerCandidate = 20, kMaxMeanPairs = 400;
  for (const Option& option : study.options) {
    const auto candidates = static_cast<double>(grid_of(option.change, "").size());
    first_.least += static_cast<double>(kFirstPairs) * (candidates - 1) + kMinPairs;
    first_.most += kMaxPerCandidate * candidates + std::min(kMaxMeanPairs, static_cast<double>(game_.pairs));
  }
}

void RunForecast::learn(std::span<const Candidate> best) {
  const auto profitable = static_cast<double>(std::ranges::count_if(best, is_profitable));
  if (profitable > 0) {
    is_exploitable_ = true;
    profitable_ = profitable;
  }
  coalitions_ = static_cast<double>(std::ranges::count_if(
      best, [](const Candidate& candidate) { return changes_behavior(candidate) && !is_profitable(candidate); }));
}

void RunForecast::begin(Part part, std::uint64_t runs) {
  if (part_ == Part::deviations) {
    first_.least = first_.most = static_cast<double>(runs);
    is_exploitable_ = is_exploitable_.value_or(false);
  }
  part_ = part;
  part_began_ = runs;
}

RunForecast::Range RunForecast::runs_of(Part part, Range first) const {
  constexpr Range kPerCoalition{32, 500}, kDynamics{0.3, 2}, kRepairs{0.2, 3};
  const auto if_exploitable = [&](Range times) {
    return Range{is_exploitable_.value_or(false) ? times.least * first.least : 0,
                 is_exploitable_.value_or(true) ? times.most * first.most : 0};
  };
  switch (part) {
    case Part::deviations:
      return first;
    case Part::coalitions:
      if (!game_.coalitions) return {};
      return {part_ == Part::deviations ? 0 : kPerCoalition.least * coalitions_, kPerCoalition.most * coalitions_};
    case Part::dynamics:
      return game_.dynamics ? if_exploitable(kDynamics) : Range{};
    case Part::repairs:
      break;
  }
  // Gains near a threshold need many pairs, however clear the present ones are. The config's own rules get more pairs.
  constexpr double kMaxOfBuiltIn = 4000, kStepsOfRule = 16, kMinPairsOfStep = 256;
  Range repairs = if_exploitable(kRepairs);
  if (repairs.most == 0 || (game_.repairs && game_.repairs->empty())) return {};
  const double pairs = std::max(kMinPairsOfStep, static_cast<double>(game_.pairs));
  // If no rule stops all strategies, each gets its own search, and is tested again when the repairs are combined.
  const double searches = profitable_ > 1 ? 1 + 2 * profitable_ : 1;
  const double of_rules =
      game_.repairs ? static_cast<double>(game_.repairs->size()) * kStepsOfRule * pairs : searches * kMaxOfBuiltIn;
  repairs.most = std::max(repairs.most, of_rules);
  return repairs;
}

RunsLeft RunForecast::runs_left(std::uint64_t runs) const {
  const auto done = static_cast<double>(runs - std::min(runs, part_began_));
  // A part that takes longer than expected may go on for a while.
  const auto with_progress = [&](Range whole) {
    return Range{std::max(whole.least, done), std::max(whole.most, 2 * done)};
  };
  const Range first = part_ == Part::deviations ? with_progress(first_) : first_;
  const Range present = with_progress(runs_of(part_, first));
  Range left{present.least - done, present.most - done};
  for (const Part later : {Part::coalitions, Part::dynamics, Part::repairs}) {
    if (later <= part_) continue;
    left.least += runs_of(later, first).least;
    left.most += runs_of(later, first).most;
  }
  return {static_cast<std::uint64_t>(left.least), static_cast<std::uint64_t>(left.most)};
}

}  // namespace stakemine::game
