// SPDX-License-Identifier: Apache-2.0
/// A plan of one field: a plan with one axis, whose objective is an end of that axis. A bisection searches it.
#pragma once

#include "stakemine/config/axis.hpp"
#include "stakemine/core/content_hash.hpp"
#include "stakemine/study/sweep_config.hpp"

#include <optional>
#include <string>
#include <vector>

namespace stakemine::study {

/// The folder of such a plan has this as plan.json.
struct FieldPlan {
  PlanGoal goal = PlanGoal::least;
  std::string pointer;     ///< of the field
  config::Value from, to;  ///< from < to: two numbers, or two quantities of one dimension
  bool whole = false;      ///< whether the field takes only whole numbers
  std::string require;     ///< the condition, as the user wrote it
  std::uint64_t seeds = 5;
  std::uint64_t first_seed = 0;
  std::optional<std::vector<std::string>> also_require{};  ///< further conditions
  /// Values between the ends are rounded to so many digits, unless the field takes only whole numbers. Absent: six.
  std::optional<std::uint64_t> digits{};
  std::optional<double> in_runs{};  ///< as in SweepConfig

  [[nodiscard]] std::vector<std::string> conditions() const;
  /// Its points are the first values of the search, before they are rounded.
  [[nodiscard]] config::AxisConfig axis() const;
  /// The sweep that has this axis, these conditions and these seeds. It lacks its base.
  [[nodiscard]] SweepConfig sweep() const;
  /// Covers everything that the numbers of the runs depend on, except the network.
  [[nodiscard]] NamedHash identity() const;

  static const config::ObjectDescription& description();
};

}  // namespace stakemine::study
