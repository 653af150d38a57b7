// SPDX-License-Identifier: Apache-2.0
/// Estimates Shapley values of games that are too large to enumerate by sampling orders of arrival (Castro, Gómez and
/// Tejada 2009, "Polynomial calculation of the Shapley value based on sampling"). An order is truncated when the rest
/// can add little (truncated Monte Carlo: Ghorbani and Zou 2019, "Data Shapley").
#pragma once

#include "stakemine/core/random.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace stakemine::incentive {

/// The value v of a coalition, given as its players in their order of arrival. Must be a pure function of the set:
/// equal sets give bit-identical values.
using CoalitionValue = std::function<double(std::span<const std::uint32_t> coalition)>;

struct SampledShapleyOptions {
  std::uint64_t permutations = 100;  ///< ≥ 2, as standard errors require
  /// An order is cut off when the coalition's value is within this distance of v(all), ≥ 0; later players add 0 to this
  /// sample. With 0 this is exact if v never decreases; otherwise it causes a bias that standard errors do not include.
  double truncation = 0;
};

/// Random orders are keyed by KeyedRandom(seed, purpose, order, round).
struct SamplingKey {
  std::uint64_t seed = 0;
  Purpose purpose = Purpose::test;
  std::uint64_t round = 0;
};

struct SampledShapley {
  std::vector<double> values;  ///< [players]; without truncation their sum is v(all) − v(none), up to rounding
  std::vector<double> standard_errors;  ///< [players] standard error of the mean, estimated from the samples
  std::uint64_t evaluations = 0;        ///< calls of v
};

/// Calls `worth` at most O(permutations · players) times. \throws UserError naming `permutations` or `truncation`.
[[nodiscard]] SampledShapley sampled_shapley(std::size_t players, const CoalitionValue& worth,
                                             const SampledShapleyOptions& options, const SamplingKey& key);

}  // namespace stakemine::incentive
