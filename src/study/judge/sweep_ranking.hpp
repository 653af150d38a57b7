// SPDX-License-Identifier: Apache-2.0
/// Ranks the values of a sweep's axes.
///
/// An *option* gives values to the axes that the designer of a network chooses, and a *setting* to the other axes. Each
/// is identified by the first cell with its values. The sum of these two numbers is the cell that combines them.
#pragma once

#include "study/judge/judge.hpp"
#include "study/judge/sweep_trials.hpp"

namespace stakemine::study {

/// Says how an option compares with the best one.
enum class RankPlace : std::uint8_t {
  best,
  tie,        ///< within kLeastDifference
  undecided,  ///< further away, but the seeds cannot separate the two
  worse,
  set_aside,  ///< it fails more often
};

/// A cell, or a combination of values of some axes.
struct SweepOption {
  std::uint64_t cell = 0;  ///< the first one with these values
  std::string name{};
  FailedRuns failures{};
  FigureEstimate estimate{};
  std::vector<std::uint64_t> rows{};  ///< of all its runs in sweep.csv
  std::uint64_t missing = 0;          ///< the runs that lack the figure, or whose failure may have improved it
  RankPlace place = RankPlace::worse;
};

/// Whether a fault that has struck none of its runs might change the place of an option.
[[nodiscard]] inline bool may_owe_place_to_rare_fault(const SweepOption& option) {
  return option.place != RankPlace::set_aside && option.estimate.may_hide_rare_fault;
}

/// Returns the first of the cells that differ from this one only by an axis of seeds. It stands for all of them.
[[nodiscard]] std::uint64_t network_of_cell(const Sweep& sweep, std::uint64_t cell);

/// Collects the runs of a single cell, and estimates its figure.
[[nodiscard]] SweepOption cell_candidate(const SweepTrials& judged, std::uint64_t cell);

/// Compares the figure of an option with that of the best one. It never returns `set_aside`.
[[nodiscard]] RankPlace rank_beside(const SweepOption& best, const SweepOption& other);

/// Orders the options of a sweep.
struct SweepRanking {
  std::vector<std::size_t> axes;  ///< those of the options
  /// The first cell of each setting.
  std::vector<std::uint64_t> settings{};
  bool is_averaged = false;               ///< whether the grid has several settings
  bool skips_failed_cells = false;        ///< whether those are left out in which every run fails
  std::vector<SweepOption> ranked{};      ///< by their failures, and then by their means; at least two
  std::vector<std::string> exceptions{};  ///< the cells that are clearly better than the best option in their setting

  [[nodiscard]] const SweepOption& best() const { return ranked.front(); }
  /// The best one, and the nearest that is clearly worse if there is one. Empty if no option is rejected.
  [[nodiscard]] std::vector<const SweepOption*> to_confirm() const;
};

/// Returns nothing if the figure has no better direction, or if fewer than two options can be compared.
[[nodiscard]] std::optional<SweepRanking> rank_options(const SweepTrials& judged);

/// Collects the runs of an option in these settings, and estimates its figure from them.
[[nodiscard]] SweepOption candidate_in(const SweepTrials& judged, std::uint64_t option,
                                       std::span<const std::uint64_t> settings);
/// By how much the first value is larger, as a share of the larger one.
[[nodiscard]] double relative_lead(double first, double second);
/// The changes by which the axes of the options give this one its values.
[[nodiscard]] std::vector<config::Override> changes_of_option(const Sweep& sweep, const SweepRanking& ranking,
                                                              const SweepOption& option);

}  // namespace stakemine::study
