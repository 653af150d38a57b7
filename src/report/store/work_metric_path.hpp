// SPDX-License-Identifier: Apache-2.0
/// Names the places in the results that hold the metrics of a user's own work, and a user's own figures.
#pragma once

#include <string>
#include <string_view>

namespace stakemine::report {

/// Begins the path in summary.json, and the name of such a column in a stored sweep.
inline constexpr std::string_view kWorkMetrics = "own_work/metrics/";

/// The name of the metric; empty for the path of another figure.
[[nodiscard]] inline std::string_view work_metric_in(std::string_view path) {
  if (path.starts_with('/')) path.remove_prefix(1);
  if (!path.starts_with(kWorkMetrics)) return {};
  path.remove_prefix(kWorkMetrics.size());
  return path.substr(0, path.find('/'));
}

/// Begins the field of a study::OwnFigure in a stored sweep.
inline constexpr std::string_view kOwnFigures = "own/";

/// The name of that figure; empty for the path of another one.
[[nodiscard]] inline std::string_view own_figure_in(std::string_view path) {
  return path.starts_with(kOwnFigures) ? path.substr(kOwnFigures.size()) : std::string_view{};
}

}  // namespace stakemine::report
