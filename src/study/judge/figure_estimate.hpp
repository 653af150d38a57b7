// SPDX-License-Identifier: Apache-2.0
/// Combines the values that a figure has under several seeds, and decides whether one estimate is clearly larger than
/// another. All tables, conditions and confirmations of studies use these functions.
#pragma once

#include "stakemine/statistics/statistics.hpp"
#include "stakemine/study/cell_summary.hpp"

#include "experiment/figures/figures.hpp"
#include "study/runs/run_facts.hpp"

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::study {

using experiment::FigureKind;
using experiment::traits_of;

struct Estimator {
  FigureKind kind = FigureKind::plain;
  /// The values that the figure can have. Intervals end there.
  statistics::Interval range{-std::numeric_limits<double>::infinity(), std::numeric_limits<double>::infinity()};
};

[[nodiscard]] Estimator estimator_of(std::string_view path);

/// So many seeds show a fault that strikes 2 % of the runs, with a probability of 96 %.
inline constexpr std::uint64_t kSeedsWithoutLoss = 160;
/// Whether a fault has struck none of these runs of one config, and they are too few to call it negligible.
[[nodiscard]] bool may_hide_rare_fault(std::span<const RunFacts> runs);

/// The value of a figure in one run.
struct Observation {
  double value = 0;
  std::uint64_t seed = 0;
  RunFacts run{};
  std::uint64_t setting = 0;  ///< runs of different configs are pooled separately, and the results averaged
};

/// The estimate for the runs of one setting. Equal values give exactly that value. \param runs at least one.
[[nodiscard]] double pooled_value(FigureKind kind, std::span<const Observation> runs);
/// [runs] how much each run counts. The weights of a setting have the mean 1.
[[nodiscard]] std::vector<double> weights_of(FigureKind kind, std::span<const Observation> runs);
/// [runs] numbers whose mean is the estimate, and whose spread gives its error, so that tests of means apply to them.
/// They are the values themselves, except for a rate R: there they are R + weight · (value − R), the linearised ratio
/// estimator (the delta method). A run with much of both the time and the work pulls R towards its own value, so its
/// deviation is enlarged as in the jackknife.
[[nodiscard]] std::vector<double> linearised(FigureKind kind, std::span<const Observation> runs);

struct FigureEstimate {
  double value = 0;
  std::optional<statistics::Interval> interval{};  ///< 95 %; absent for one seed
  std::map<std::uint64_t, double> by_seed{};       ///< linearised, and averaged over the settings
  bool has_random_draws = false;                   ///< its runs depend on their seeds
  bool has_chance_faults = false;                  ///< faults may strike its runs by chance
  bool may_hide_rare_fault = false;                ///< no comparison with such an estimate is confirmed

  [[nodiscard]] bool rests_on_one_seed() const { return has_random_draws && by_seed.size() == 1; }
};
/// Estimates a figure and its interval from several runs. \param runs have finite values.
[[nodiscard]] FigureEstimate estimate_figure(const Estimator& estimator, std::span<const Observation> runs);

/// Two estimates that differ by at most this share are equal.
inline constexpr double kLeastDifference = 0.01;
/// Whether the first estimate is larger by over kLeastDifference, with 95 % confidence. Runs with the same seed are
/// compared in pairs. With random draws, a single run decides only if it lies far outside the other sample.
[[nodiscard]] bool is_clearly_more(const FigureEstimate& more, const FigureEstimate& less);

/// [cells · measures] each. They differ only for rates, whose `means` do not weigh the runs.
struct CellSummaries {
  std::vector<MeasureSummary> means, estimates;
};
/// As summarise_cells(). \param facts [records] \param estimators [measures]
[[nodiscard]] CellSummaries summarise_figures(std::span<const Trial> trials, std::span<const TrialRecord> records,
                                              std::span<const FigureValues> values, std::span<const RunFacts> facts,
                                              std::uint64_t cell_count, std::span<const Estimator> estimators,
                                              std::optional<std::uint64_t> baseline, std::uint64_t seed);

}  // namespace stakemine::study
