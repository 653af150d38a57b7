// SPDX-License-Identifier: Apache-2.0
/// Statistics over the repetitions of each cell of a study.
#pragma once

#include "stakemine/statistics/statistics.hpp"
#include "stakemine/study/study.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::study {

/// Statistics of one measure in one cell. Missing and non-finite values are ignored.
struct MeasureSummary {
  std::uint64_t count = 0;  ///< number of values, one per repetition
  double mean = 0, median = 0;
  std::optional<double> deviation;                         ///< standard deviation
  std::optional<statistics::Interval> student, bootstrap;  ///< confidence intervals of the mean
  /// Mean difference to the baseline cell with the same seed, over the `pairs` seeds that both cells have. With the
  /// same seed both draw the same stakes, speeds and data, so the difference varies less than the values (common random
  /// numbers).
  std::uint64_t pairs = 0;
  std::optional<double> difference;
  std::optional<statistics::Interval> difference_student, difference_bootstrap;
};

/// Returns [cell_count, measure_count]. A measure without a negative value is taken to be positive. \param trials the
/// trials to which the records refer by index. \param values [records][measure_count] \param baseline a cell, which gets
/// no differences itself, or nothing. \param seed for the bootstrap, whose draws are keyed by (seed, cell, measure).
/// Takes about 4 µs per value and interval; cells are processed in parallel, with one thread per core.
[[nodiscard]] std::vector<MeasureSummary> summarise_cells(std::span<const Trial> trials,
                                                          std::span<const TrialRecord> records,
                                                          std::span<const FigureValues> values,
                                                          std::uint64_t cell_count, std::size_t measure_count,
                                                          std::optional<std::uint64_t> baseline, std::uint64_t seed);

}  // namespace stakemine::study
