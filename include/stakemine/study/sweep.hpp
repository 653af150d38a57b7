// SPDX-License-Identifier: Apache-2.0
/// A sweep: runs a base config with all combinations of the values of some axes.
#pragma once

#include "stakemine/study/study.hpp"
#include "stakemine/study/sweep_config.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {
class FixedDefaults;
}

namespace stakemine::study {

/// Computes the metrics of a finished run. Called from several threads at once.
using Meter = std::function<Figures(const Trial&, const experiment::ExperimentConfig&, const experiment::RunResult&)>;

/// Makes the config of a cell that JSON cannot describe, such as one with Python functions. It is called for each
/// trial, and from several threads at once. A thread uses only the config that it has asked for last.
using CellMaker = std::function<experiment::ExperimentConfig(std::uint64_t cell)>;

/// The same for a plan, whose designs need not be cells. It gets the changes of the axes, which may be none.
using DesignMaker = std::function<experiment::ExperimentConfig(const std::vector<config::Override>& of_axes)>;

/// In the numbering of cells, the last axis changes fastest. Trials are ordered by cell. Without axes there is one
/// cell. A sweep with a goal (SweepConfig::has_goal()) skips the cells that the config refuses.
///
/// Hardware that a cell leaves out, such as the link of aggregators, follows from the base config, and not from the
/// axes. If one cell cannot notice that a miner leaves, no cell does so by default.
class Sweep final : public Study {
 public:
  /// Reads the base config and the axes, and checks each value of each axis separately. \throws UserError that names
  /// the place in the sweep file.
  explicit Sweep(SweepConfig config);
  /// The same for a base config that has been parsed already. `config.base` only names it, for errors and relative
  /// paths.
  Sweep(SweepConfig config, config::Value base);
  /// The same if one of these functions makes the configs. The base and the axes then only describe them.
  Sweep(SweepConfig config, config::Value base, CellMaker make_cell, DesignMaker make_design = {});

  [[nodiscard]] const SweepConfig& sweep_config() const { return config_; }
  /// The base config as it was read, without the changes of SweepConfig::set.
  [[nodiscard]] const config::Value& base_document() const { return unchanged_base_ ? *unchanged_base_ : base_; }
  [[nodiscard]] const std::vector<config::Axis>& axes() const { return axes_; }
  /// [axes] indices of the cell's points.
  [[nodiscard]] std::vector<std::size_t> points(std::uint64_t cell) const;
  [[nodiscard]] std::uint64_t baseline_cell() const { return baseline_; }
  /// The seed of repetition 0 in the baseline. Other cells have the same, unless an axis changes /seed.
  [[nodiscard]] std::uint64_t first_seed() const { return first_seed_; }
  /// Returns a name such as "hub = 1 Gbit/s, alpha = 2".
  [[nodiscard]] std::string name(std::uint64_t cell) const;
  /// The changes that turn the base config into the cell's config, without the seed. They end with the defaults that
  /// the sweep has fixed.
  [[nodiscard]] std::vector<config::Override> changes(std::uint64_t cell) const;
  /// The same with these changes in place of a cell's.
  [[nodiscard]] std::vector<config::Override> all_changes(const std::vector<config::Override>& of_axes) const;
  /// Only the changes that the axes make.
  [[nodiscard]] std::vector<config::Override> axis_changes(std::uint64_t cell) const;
  /// The config with these changes in place of a cell's. \throws UserError if it is invalid.
  [[nodiscard]] experiment::ExperimentConfig config_with(const std::vector<config::Override>& of_axes) const;
  /// The first line of that error; empty if the config is valid.
  [[nodiscard]] std::string refusal_of(const std::vector<config::Override>& of_axes) const;
  /// A cell that the config accepts: the first, unless the sweep skips that.
  [[nodiscard]] std::uint64_t valid_cell() const { return valid_cell_; }
  /// Lists all cells in an order of which any beginning is spread over the grid.
  [[nodiscard]] std::uint64_t spread_cell(std::uint64_t index) const;
  /// Whether the axis is a range of whole numbers, because the file says so or its field takes no others.
  [[nodiscard]] bool has_whole_range(std::size_t axis) const { return whole_ranges_[axis]; }
  void measure_by(Meter meter) { meter_ = std::move(meter); }
  /// Replaces the metrics of sweep_config().
  void set_metrics(std::vector<MetricConfig> metrics) { config_.metrics = std::move(metrics); }
  /// Names the file that a base config was written to. Relative paths then begin in its folder.
  void set_base_file(const std::string& file) { config_.base = {file, file}; }
  /// Does not run attack baselines, which take three more runs. For sweeps without metrics that need them.
  void leave_out_attack_baselines() { attack_baselines_ = false; }

  [[nodiscard]] std::vector<NamedHash> identity() const override;
  [[nodiscard]] std::uint64_t cell_count() const override { return cell_count_; }
  [[nodiscard]] std::uint64_t trial_count() const override { return cell_count_ * config_.repetitions; }
  [[nodiscard]] Trial trial(std::uint64_t index) const override;
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t cell) const override;
  [[nodiscard]] std::vector<Round> wanted_rounds() const override;
  [[nodiscard]] Figures measure(const Trial& trial,
                                const experiment::ExperimentConfig& config,
                                const experiment::RunResult& result) const override {
    return meter_(trial, config, result);
  }
  [[nodiscard]] bool skips(std::uint64_t cell) const override;

 private:
  [[nodiscard]] experiment::ExperimentConfig read_cell(const std::vector<std::size_t>& points) const;
  [[nodiscard]] experiment::ExperimentConfig read_with_changes(const std::vector<config::Override>& of_axes) const;
  [[nodiscard]] experiment::ExperimentConfig with_fixed_values(experiment::ExperimentConfig cell) const;
  [[nodiscard]] bool takes_only_whole_numbers(std::size_t axis) const;
  void check_axes() const;
  void keep_recorded_counts();
  void find_valid_cell();
  void fix_defaults();
  void add_goal_metrics();
  void find_baseline();
  void find_seeds();

  SweepConfig config_;
  config::Value base_;
  std::optional<config::Value> unchanged_base_;  ///< absent if nothing has changed it
  std::vector<config::Axis> axes_;
  std::uint64_t cell_count_ = 1;
  std::uint64_t baseline_ = 0;
  std::uint64_t first_seed_ = 0;
  bool attack_baselines_ = true;
  Meter meter_;
  CellMaker make_cell_;
  DesignMaker make_design_;
  std::size_t seed_axis_ = 0;
  std::vector<std::uint64_t> first_seeds_;  ///< [points of the axis that changes /seed]; empty if none does
  std::vector<bool> whole_ranges_;
  std::uint64_t valid_cell_ = 0;
  std::shared_ptr<const experiment::FixedDefaults> fixed_;  ///< null if no cell needs any
};

}  // namespace stakemine::study
