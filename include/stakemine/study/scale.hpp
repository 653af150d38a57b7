// SPDX-License-Identifier: Apache-2.0
/// Scaling studies: run a network with different numbers of nodes, and the simulator with different numbers of threads.
#pragma once

#include "stakemine/statistics/fits.hpp"
#include "stakemine/study/limits.hpp"
#include "stakemine/study/own_figure.hpp"
#include "stakemine/study/study.hpp"

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::tasks {
class WorkOutline;
}  // namespace stakemine::tasks

namespace stakemine::study {

struct ScaleOptions {
  std::vector<std::uint64_t> nodes;          ///< different sizes, each ≥ 1
  std::vector<std::uint32_t> threads = {0};  ///< different numbers; 0: one per core
  /// Number of runs of each size, with the seeds seed, seed + 1, … Default: one to five, so that the runs of a size
  /// have together at most 100,000 miners if possible.
  std::optional<std::uint64_t> repetitions;
  /// Returns what a run costs, which the advice then shows. Null, or absent for a run: it shows no cost.
  std::function<std::optional<double>(const experiment::Summary&)> cost{};
  /// A test accuracy. Sizes and advice are ranked by the time to reach it. Absent: a `stop_when` on the quality of the
  /// model is the target, if the config has one.
  std::optional<double> target_accuracy{};
  bool seeks_advice = true;  ///< false: the study has only its grid
  /// Further columns of the curve. A ScaleJob takes the name of any metric of a sweep, such as "rewards/gini".
  std::vector<std::string> metrics{};
  std::vector<OwnFigure> figures{};  ///< further columns, behind those of `metrics`
  /// The search screens designs on copies of the network with about so many miners. Default: 400. If this is at least
  /// the largest size, all runs have their real size, and there is no default budget.
  std::optional<std::uint64_t> miniature{};
  /// The messages that the search divides among its questions. Default: ten times those of the curve, and at least
  /// four million.
  std::optional<std::uint64_t> budget{};
};

/// Changes the counts of all groups proportionally to a total of `nodes`, rounded by largest remainder (Hamilton).
/// \throws UserError if a group's lists have fewer values than it now has miners.
void rescale(experiment::ExperimentConfig& config, std::uint64_t nodes);

/// The first columns of scale.csv, which each trial stores under these names.
inline constexpr std::array<std::string_view, 14> kScaleMeasures{
    "round_time_s",  // mean over the rounds
    "work_flop",     // per round
    "speed_up",      // work per second divided by that of the median miner with its cores; absent without work
    "efficiency",    // speed-up per miner
    "shards",        // per round
    "participants",  // miners with work, mean over the rounds
    "messages",      // per round
    "bytes",         // per round
    "hub_utilisation_to_nodes",  // used share of the hub's bandwidth
    "hub_utilisation_to_hub",    // the same in the other direction
    "hub_limit_speed_up",        // speed-up if the busier direction of the hub's link were always fully used
    "compute_s",                 // computing time of the last miner to respond in a round, mean over the rounds
    "transfer_s",                // the same for its messages on its own link
    "hub_s"};                    // the rest of the round's time: the hub's link, and waiting for it

/// Has a cell for each size and number of threads, in ascending order of size. These cells are the grid. Behind it is a
/// cell for each limit of the network, which runs the largest size without that limit. Attackers remain attackers, but
/// attack baselines are not run.
class ScaleStudy final : public Study {
 public:
  /// Checks all sizes. \throws UserError if a size is not legal.
  ScaleStudy(experiment::ExperimentConfig config, ScaleOptions options);

  struct Cell {
    std::uint64_t nodes = 0;
    std::uint32_t threads = 0;
    std::optional<Limit> without = std::nullopt;
  };
  [[nodiscard]] Cell cell(std::uint64_t index) const;
  [[nodiscard]] std::uint64_t grid_cells() const { return options_.nodes.size() * options_.threads.size(); }
  /// Number of trials of the grid, which come before all others.
  [[nodiscard]] std::uint64_t grid_trials() const { return grid_trials_; }
  [[nodiscard]] std::span<const std::uint64_t> sizes() const { return options_.nodes; }
  [[nodiscard]] std::span<const std::uint32_t> threads() const { return options_.threads; }
  [[nodiscard]] const ScaleOptions& options() const { return options_; }
  [[nodiscard]] const experiment::ExperimentConfig& base() const { return base_; }
  /// What the search knows of a user's own work, so that it need not compute it; null for other tasks.
  [[nodiscard]] const std::shared_ptr<tasks::WorkOutline>& work_outline() const { return outline_; }
  [[nodiscard]] std::uint64_t repetitions(std::uint64_t nodes) const;

  [[nodiscard]] std::vector<NamedHash> identity() const override;
  [[nodiscard]] std::uint64_t cell_count() const override { return grid_cells() + limits_.size(); }
  [[nodiscard]] std::uint64_t trial_count() const override { return trials_.size(); }
  [[nodiscard]] Trial trial(std::uint64_t index) const override { return trials_[index]; }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t cell) const override;
  /// Only a trial of the grid has those of ScaleOptions::figures.
  [[nodiscard]] Figures measure(const Trial& trial,
                                const experiment::ExperimentConfig& config,
                                const experiment::RunResult& result) const override;

 private:
  experiment::ExperimentConfig base_;
  std::shared_ptr<tasks::WorkOutline> outline_;
  ScaleOptions options_;
  std::vector<Limit> limits_;
  std::vector<Trial> trials_;
  std::uint64_t grid_trials_ = 0;
};

/// Describes how the assigned work of a round grows with the number of nodes.
enum class ScalingKind {
  weak,    ///< proportionally (Gustafson 1988)
  strong,  ///< not at all (Amdahl 1967)
  mixed,   ///< otherwise
};

/// The laws fitted to the records of a scaling study.
struct ScaleFits {
  ScalingKind kind = ScalingKind::mixed;
  statistics::Fitted<statistics::UniversalScalability> universal;
  statistics::Fitted<statistics::AmdahlLaw> amdahl;
  /// Growth of a run's median real time, for each entry of ScaleStudy::threads(). Excludes sizes below 100 nodes or a
  /// thousandth of the largest size, where fixed costs dominate.
  std::vector<statistics::Fitted<statistics::PowerLaw>> cost_growth;
  /// Whether the median miner, which is the unit of the speed-up, differs between sizes by more than a factor of two.
  /// Their speed-ups cannot be compared then, and no law is fitted.
  bool has_unlike_medians = false;
};
/// Ignores records that are not of the grid.
[[nodiscard]] ScaleFits fit_scale(const ScaleStudy& study, std::span<const TrialRecord> records);

}  // namespace stakemine::study
