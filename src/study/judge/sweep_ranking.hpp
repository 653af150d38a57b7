// SPDX-License-Identifier: Apache-2.0
/// Ranks the values of a sweep's axes, and tests the best one on new seeds.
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

struct RankingCheck {
  /// Names what has decided the ruling.
  enum class Reason : std::uint8_t { none, own_failures, one_seed, rival_failures, lead };

  Ruling ruling = Ruling::untested;
  Reason reason = Reason::none;
  FailedRuns failures{};  ///< those that the reason names
};

/// Rules whether the best option is still the best under new seeds. The ruling is `untested` if runs are missing, and
/// `by_chance` if they are inconclusive. \param fresh the trials of SweepRanking::to_confirm() under these seeds.
[[nodiscard]] RankingCheck check_ranking(const SweepTrials& judged, const SweepRanking& ranking,
                                         const SweepTrials& fresh);

}  // namespace stakemine::study
