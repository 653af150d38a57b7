// SPDX-License-Identifier: Apache-2.0
/// Sets stored stress tests side by side, for `diff` and `report`.
#pragma once

#include "stakemine/input/value.hpp"

#include "report/answer/finding.hpp"

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::report {

struct StoredStress {
  /// \throws UserError if the folder is not that of a stress test.
  explicit StoredStress(const std::filesystem::path& folder);

  std::string name;
  config::Value summary;
  std::vector<Finding> warnings;

  [[nodiscard]] const config::Value::Array& cells() const { return summary.find("cells")->array(); }
  /// "passed", "failed", "interrupted" or "partly checked".
  [[nodiscard]] std::string verdict() const;
};

/// A figure of a cell that two tests have.
struct StressChange {
  std::string cell;    ///< such as "100 nodes on 2 threads"
  std::string figure;  ///< "rate", "p50", "p99", or the messages that were "dropped" or "refused" in a repetition
  double before = 0, after = 0;
  std::optional<bool> is_clear;  ///< beyond the spread of the repetitions; absent if a test has none
  bool is_apart = false;         ///< all repetitions of one test lie above those of the other

  [[nodiscard]] Clause text_of(double value) const;
  /// Such as "+12 %".
  [[nodiscard]] std::string change() const;
  /// Such as "within the spread".
  [[nodiscard]] std::string_view certainty() const;
};

/// Pairs the cells with equal nodes and threads. Two tests of one cell each are always a pair.
[[nodiscard]] std::vector<StressChange> stress_changes(const StoredStress& before, const StoredStress& after);

/// Compares each test with the first.
[[nodiscard]] Findings findings_of(std::span<const StoredStress> tests);

}  // namespace stakemine::report
