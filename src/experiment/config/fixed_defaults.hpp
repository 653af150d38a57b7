// SPDX-License-Identifier: Apache-2.0
/// Keeps defaults equal in all runs that a study compares (rule 4 of defaults.hpp). Without this, a sweep of the hub's
/// bandwidth would also change all aggregators, and a tree would be compared with a star that notices goodbyes.
#pragma once

#include "stakemine/config/changes.hpp"
#include "stakemine/experiment/config.hpp"

#include "experiment/config/defaults.hpp"

#include <functional>
#include <optional>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

/// First show it the cells of a study with add_cell(), and then pass the config of each run through applied().
class FixedDefaults {
 public:
  /// Learns what a cell needs. \param hardware_of_base is called for the first cell that needs assumed hardware.
  void add_cell(const ExperimentConfig& cell, const std::function<AssumedHardware()>& hardware_of_base);

  /// Whether no cell gets a change.
  [[nodiscard]] bool is_empty() const { return !hardware_ && !ignores_leaves(); }
  /// Whether "notice_leave" is turned off in a cell, because it is illegal in another one.
  [[nodiscard]] bool ignores_leaves() const { return has_noticed_leaves_ && has_illegal_notice_; }

  /// Returns the values for `--set` that write the fixed defaults which this cell leaves out.
  [[nodiscard]] std::vector<config::Override> changes_of(const ExperimentConfig& cell) const;
  /// Returns the cell with these values, which ExperimentConfig::fixed then lists.
  /// \throws UserError if the cell is illegal without "notice_leave".
  [[nodiscard]] ExperimentConfig applied(ExperimentConfig cell) const;

 private:
  std::optional<AssumedHardware> hardware_;
  bool has_noticed_leaves_ = false;
  bool has_illegal_notice_ = false;
};

/// Returns the base config of a study that makes its other configs by editing this one. A second call changes nothing.
[[nodiscard]] ExperimentConfig with_fixed_defaults(ExperimentConfig base);

/// Whether a study has given this key its value.
[[nodiscard]] bool is_fixed(const ExperimentConfig& config, std::string_view pointer);

}  // namespace stakemine::experiment
