// SPDX-License-Identifier: Apache-2.0
/// Compares the runs of a network without and with a change, under the same seeds.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include "study/judge/judge.hpp"
#include "study/runs/scale_record.hpp"

#include <utility>

namespace stakemine::study {

/// A smaller share of lost shards is not worth an advice of its own.
inline constexpr double kNotableLoss = 0.05;

using ProbePair = std::pair<Probe, Probe>;

/// A figure of summary.json that tells the gain.
struct ComparedFigure {
  std::string_view metric;
  double before = 0, after = 0;
  double gain = 0;  ///< 0 if the change misses a target that was reached
};
[[nodiscard]] ComparedFigure compare(const Probe& before, const Probe& after);
/// Quotients are averaged as logarithms, so that twice as fast and half as fast cancel out.
[[nodiscard]] SpeedFactor mean_of_factors(std::vector<double> factors);
/// Absent if no pair has done work.
[[nodiscard]] std::optional<SpeedFactor> mean_factor(std::span<const ProbePair> pairs);

/// Whether the change does too little work in the mean, or under one seed loses ten points more than its mean shows.
[[nodiscard]] bool loses_work(std::span<const ProbePair> pairs);
[[nodiscard]] bool learns_less(std::span<const ProbePair> pairs);
/// The aim with the best evidence, and the constraint that the change achieves it.
[[nodiscard]] std::pair<AdviceAim, Constraint> best_aim(std::span<const ProbePair> pairs);

/// Returns a remedy in which only the factor and the means are set, also those of `check`. \param pairs at least one.
[[nodiscard]] Remedy remedy_of_means(std::span<const ProbePair> pairs, std::uint64_t nodes);

}  // namespace stakemine::study
