// SPDX-License-Identifier: Apache-2.0
/// A sweep file: the configs of a sweep, the number of repetitions, and the metrics.
///
///     {"base": "../star-scaling.json",
///      "set": {"/rounds": 5},
///      "axes": [{"name": "hub", "pointer": "/network/hub/bandwidth",
///                "range": {"from": "1 Gbit/s", "to": "100 Gbit/s", "count": 5, "spacing": "logarithmic"}}],
///      "repetitions": 10,
///      "metrics": ["virtual_time_s", {"column": "duration_s", "round": 1}]}
#pragma once

#include "stakemine/config/axis.hpp"
#include "stakemine/config/changes.hpp"
#include "stakemine/config/forward.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/input/input_file.hpp"
#include "stakemine/study/plan.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::study {

/// A metric of a run: a field of summary.json, or a column of rounds.csv in one round. A plain string is a field.
struct MetricConfig {
  std::string name;    ///< empty: the field, or the column (with the round)
  std::string field;   ///< a field of summary.json, such as "test_accuracy" or "/rewards/gini"
  std::string column;  ///< a column of rounds.csv
  std::optional<std::uint64_t> round;

  std::uint32_t line = 0;  ///< line in the sweep file, for errors

  static const config::ObjectDescription& description();
};

/// Which run directories are kept in addition to the tables.
enum class KeepRuns { none, first, all };
[[nodiscard]] std::span<const std::pair<std::string_view, KeepRuns>> enum_names(KeepRuns);

struct SweepConfig {
  std::string schema;
  std::string description_text;
  config::InputFile base;
  config::Changes set;
  std::vector<config::AxisConfig> axes;
  std::uint64_t repetitions = 5;
  std::optional<std::uint64_t> seed;  ///< seed of repetition 0; absent: that of the base config
  std::vector<MetricConfig> metrics;
  std::optional<double> target;  ///< test accuracy; the metrics then contain the time and the bytes until it is reached
  config::Value baseline;        ///< axis name → one of its values; null: the first value of each axis
  KeepRuns keep_runs = KeepRuns::none;

  /// Name of the sweep file. Not part of the document.
  std::string file;

  /// The goal: conditions such as "round_s <= 60 s", and the number of summary.json that is to be least or most.
  std::optional<std::vector<std::string>> require{};
  std::optional<std::string> least{}, most{};
  std::optional<bool> new_seeds{};  ///< whether a sweep measures its recommendation again; absent: yes
  /// Not part of the document: whether a release before 0.16.0 ran the cells, which then get the defaults of that time.
  bool has_old_defaults = false;
  /// The share of the runs in which the conditions must hold. Absent: they must hold for the means.
  std::optional<double> in_runs{};
  /// Not part of the document: a plan of one field has a single axis, and this end of it is its objective.
  std::optional<PlanGoal> preferred_end{};

  [[nodiscard]] bool has_goal() const { return least || most || preferred_end; }
  static const config::ObjectDescription& description();
};

/// Reads a sweep file and checks everything that does not depend on the base config. \throws UserError with all errors.
[[nodiscard]] SweepConfig read_sweep_config(const std::filesystem::path& file,
                                            const std::vector<config::Override>& overrides = {});

/// Whether a file is a sweep (its root has the key "base") and not the config of a network. Reads at most up to the
/// first miner. Also false if the file cannot be read or is not JSON.
[[nodiscard]] bool is_sweep_file(const std::filesystem::path& file);

/// Writes the sweep including all defaults. Reading it gives the same sweep.
void write_sweep_config(const SweepConfig& sweep, config::JsonWriter& writer);

}  // namespace stakemine::study
