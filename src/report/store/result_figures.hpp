// SPDX-License-Identifier: Apache-2.0
/// Describes each figure of a run once: its label, its unit, its meaning, and whether more is better. Sweeps, answers,
/// pages and docs/reference/results.md read these descriptions.
#pragma once

#include "stakemine/statistics/statistics.hpp"

#include "experiment/figures/figure_units.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

struct ResultFigure {
  /// A path in summary.json, in which `*` stands for any index, or a file and its column, such as "rounds.csv/bytes".
  std::string path;
  std::string label;  ///< as within a sentence, such as "accuracy" or "AUC"
  FigureUnit unit = FigureUnit::number;
  Better better = Better::neither;
  std::string meaning;  ///< a sentence
};

/// All descriptions: first those of summary.json, then those of the CSV files.
[[nodiscard]] const std::vector<ResultFigure>& result_figures();
/// Returns null if the figure has no description. \param path such as "/scores/classes/0/f1" or "rounds.csv/bytes".
[[nodiscard]] const ResultFigure* find_figure(std::string_view path);
/// The same, but a figure without a description is a signed number whose label is its path.
[[nodiscard]] ResultFigure figure_of(std::string_view path);

/// The paths of all numbers that a summary.json can have, with `*` for indices.
[[nodiscard]] const std::vector<std::string>& summary_patterns();
/// Replaces the indices and the names of elements in a path by `*`, and removes a slash at its beginning.
[[nodiscard]] std::string pattern_of(std::string_view path);

[[nodiscard]] std::string_view name_of(FigureUnit unit);

/// The text of docs/reference/results.md.
[[nodiscard]] std::string results_reference();

}  // namespace stakemine::report
