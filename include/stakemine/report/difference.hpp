// SPDX-License-Identifier: Apache-2.0
/// Finds the differences between runs: in their configs, results, rounds and files.
#pragma once

#include "stakemine/input/value.hpp"
#include "stakemine/report/stored_run.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

/// The config of a run with the keys and defaults of this release, so that it can be compared with others. The stored
/// text if the config cannot be read, for example because its data are gone.
[[nodiscard]] std::string current_config_text(const StoredRun& run);

/// A field in which configs differ. Values are JSON, or empty if a config does not have the field.
struct ConfigDifference {
  std::string pointer;
  std::vector<std::string> values;  ///< one per config
  /// Whether the field can change a result. Descriptions, threads, memory limits and report options cannot.
  bool changes_results = true;
};
/// Differences in the order of the fields in the first config, followed by fields that only others have.
[[nodiscard]] std::vector<ConfigDifference> config_differences(const std::vector<const config::Value*>& configs);

/// A number of summary.json that differs. The real time of the run is not compared.
struct MetricDifference {
  std::string path;
  std::optional<double> left, right;
  /// (right − left) / |left|, or nullopt if that is not a finite number.
  [[nodiscard]] std::optional<double> relative() const;
};
[[nodiscard]] std::vector<MetricDifference> metric_differences(const config::Value& left, const config::Value& right);

/// The number (from 1) of the first round whose digests differ or that only one run has; nullopt if the runs are equal.
[[nodiscard]] std::optional<std::uint64_t> first_different_round(const StoredRun& left, const StoredRun& right);

}  // namespace stakemine::report
