// SPDX-License-Identifier: Apache-2.0
#include "game/run_forecast.hpp"

#include <algorithm>
#include <numeric>

namespace stakemine::game {

RunForecast::RunForecast(const Study& study) : game_(study.rules.game) {
  constexpr double kPerCandidate = 10, kPerCertification = 100;
  for (const Option& option : study.options)
    search_ += kPerCandidate * static_cast<double>(grid_of(option.change, "").size());
  const auto deviations = static_cast<double>(study.options.size());
  expected_[0] = search_ + kPerCertification * deviations;
  expect(deviations / 3, deviations * 2 / 3);
}

void RunForecast::learn(std::span<const Candidate> best) {
  const auto profitable = static_cast<double>(std::ranges::count_if(best, is_profitable));
  expect(profitable, static_cast<double>(best.size()) - profitable);
}

void RunForecast::expect(double profitable, double others) {
  constexpr double kPerCoalition = 80, kMoves = 4, kBuiltInRules = 5, kPerRule = 100, kPerRepair = 250;
  const double rules = game_.repairs ? static_cast<double>(game_.repairs->size()) : kBuiltInRules;
  const bool is_exploitable = profitable > 0;
  expected_[1] = game_.coalitions ? kPerCoalition * others : 0;
  expected_[2] = game_.dynamics && is_exploitable ? kMoves * (search_ + kPerCoalition) : 0;
  expected_[3] = is_exploitable && rules > 0 ? kPerRule * rules + kPerRepair * profitable + search_ : 0;
}

void RunForecast::begin(Part part, std::uint64_t runs) {
  part_ = static_cast<std::size_t>(part);
  part_began_ = runs;
}

std::uint64_t RunForecast::runs_left(std::uint64_t runs) const {
  // A part that takes longer than expected will probably go on for a while.
  constexpr double kLeastRest = 0.25;
  const auto done = static_cast<double>(runs - std::min(runs, part_began_));
  const std::span later = std::span{expected_}.subspan(part_ + 1);
  return static_cast<std::uint64_t>(
      std::accumulate(later.begin(), later.end(), std::max(expected_[part_] - done, kLeastRest * done)));
}

}  // namespace stakemine::game
