// SPDX-License-Identifier: Apache-2.0
#include "study/judge/run_share.hpp"

#include "stakemine/statistics/statistics.hpp"
#include "stakemine/study/plan.hpp"

#include "core/special_functions.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

constexpr double kRiskOfStudy = 1 - statistics::kConfidence;
constexpr double kRiskOfShareTest = kRiskOfStudy / kMaxShareTests;

}  // namespace

bool RunShare::reaches(double share) const {
  return misses() <= tolerated_misses(runs, share);
}

double RunShare::lower_bound() const {
  if (held == 0) return 0;
  return beta_quantile(static_cast<double>(held), static_cast<double>(misses() + 1), kRiskOfShareTest);
}

double RunShare::upper_bound() const {
  if (misses() == 0) return 1;
  return beta_quantile(static_cast<double>(held + 1), static_cast<double>(misses()), 1 - kRiskOfStudy / 2);
}

std::uint64_t tolerated_misses(std::uint64_t runs, double share) {
  constexpr double kRounding = 1e-12;  // In floating point, 10 · (1 − 0.9) is less than 1.
  return static_cast<std::uint64_t>(static_cast<double>(runs) * (1 - share + kRounding));
}

std::uint64_t fewest_seeds_for(double share) {
  return static_cast<std::uint64_t>(std::ceil(std::log(kRiskOfShareTest) / std::log(share)));
}

std::uint64_t wanted_seeds_for(double share) {
  constexpr double kMinSeeds = 320;
  constexpr double kMissesAtLimit = 16;
  const double seeds = std::round(kMissesAtLimit / (1 - share));
  return static_cast<std::uint64_t>(std::clamp(seeds, kMinSeeds, double{kMostPlanSeeds}));
}

}  // namespace stakemine::study
