// SPDX-License-Identifier: Apache-2.0
/// Keeps a design from being the best by time, bytes or cost because it does less than the others.
///
/// Lost work *flatters* a figure if it makes the figure look better, as it does with the time of a round.
/// experiment::LostWork says for each figure what lost work does to it.
#pragma once

#include "stakemine/config/axis.hpp"
#include "stakemine/config/condition.hpp"
#include "stakemine/experiment/judgement.hpp"

#include "experiment/figures/figures.hpp"
#include "study/runs/run_work.hpp"

#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::study {

class Sweep;

/// Whether numbers of shards cannot be compared between these runs, because a shard is more work in some of them.
[[nodiscard]] bool have_different_shards(std::span<const RunWork> runs);

/// One way in which the work of designs is compared.
struct WorkMeasure {
  enum class Basis : std::uint8_t {
    run,       ///< the useful work of a whole run
    round,     ///< that of a mean round
    assigned,  ///< the useful share of the assigned work
    region,    ///< the share that one region has not lost
    ratings,   ///< the share that was rated in time
  };
  Basis basis = Basis::run;
  bool allows_loss = false;       ///< a condition of the user limits lost shards, so they count as done
  bool allows_lost_work = false;  ///< one limits the lost work, so long lost shards count as done too
  std::size_t figure = 0;         ///< for a region: its index in RunWork::lost_in_region
  std::string region{};           ///< such as "regions/asia"
  bool in_flop = false;           ///< for a run or round whose shards take any work; else it counts shards

  /// Returns how much work a run has done by this measure: shards or flop for `run` and `round`, and otherwise a share.
  [[nodiscard]] double of(const RunWork& work) const;
};

/// A figure that a study judges by.
struct JudgedFigure {
  std::string path;
  std::size_t metric = 0;                                   ///< its index among the study's metrics
  experiment::Better wanted = experiment::Better::neither;  ///< by the objective, or by the side of a limit
  experiment::FigureTraits traits = experiment::traits_of(path);
};

/// The side of its limit on which a condition wants its figure.
[[nodiscard]] experiment::Better wanted_by(const config::Condition& condition);

enum class ProblemSize : std::uint8_t {
  fixed,
  varies,
  other_shards,  ///< their number stays, but a shard may be more work
};
/// The size varies with the number of miners or shards. Work is then compared as a share of what was assigned.
[[nodiscard]] ProblemSize problem_size_of(std::span<const config::Axis> axes);
/// The same for configs that differ in the fields with these paths.
[[nodiscard]] ProblemSize problem_size_of(std::span<const std::vector<std::string>> paths);

/// Whether the fields with these paths change the number of miners, and nothing of the task. If the quorum is a count,
/// further miners are then only spares, and the problem size is fixed.
[[nodiscard]] bool adds_only_miners(std::span<const std::vector<std::string>> paths);
/// The paths of the fields that differ between the cells.
[[nodiscard]] std::vector<std::vector<std::string>> varied_paths(std::span<const config::Axis> axes);
/// Whether the cells differ in their rounds. The user then studies the length of a run, and needs no longer one.
[[nodiscard]] bool varies_rounds(std::span<const config::Axis> axes);

/// The figure in flop that stands for an objective which counts useful shards, if an axis may change the work of a
/// shard. Otherwise it is empty. A search must know that before its first run.
[[nodiscard]] std::string_view objective_in_flop(const Sweep& sweep);

/// The comparisons that these figures imply; none if one of them demands a quality of the result.
/// \param figures the objective first.
[[nodiscard]] std::vector<WorkMeasure> implied_measures(std::span<const JudgedFigure> figures, ProblemSize size);

/// Work that no validator rates in time is not paid, so it is lost too. Neither a quality of the result nor the useful
/// shards show this loss. Returns whether a design could improve one of these figures by not waiting for its ratings.
[[nodiscard]] bool gains_from_missed_ratings(std::span<const JudgedFigure> figures);
inline const WorkMeasure kMeasureOfRatings{.basis = WorkMeasure::Basis::ratings};

/// The share by which `work` is less than `most`; 1 if there is no work.
[[nodiscard]] double shortfall_of(double work, double most);

}  // namespace stakemine::study
