// SPDX-License-Identifier: Apache-2.0
/// Writes figures with their units and intervals, and says where they are stored.
#pragma once

#include "stakemine/input/units.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "report/answer/finding.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace stakemine::report {

/// A value with half of the width of its interval: "88 % ± 1", "12.3 s ± 0.4 s". The margin has one significant digit,
/// and the value no finer digits than its margin, but at least two. If a margin would reach beyond the values that the
/// figure can have, it is "12 s (3 to 40)". \param path of the value's description (result_figures.hpp).
[[nodiscard]] Clause number_cell(std::string_view path, double value,
                                 const std::optional<statistics::Interval>& interval = {},
                                 std::optional<double> limit = {});
/// Writes all numbers of these cells in the unit in which they are shortest, and all intervals alike. Returns the texts.
std::map<CellNumber, std::string> give_one_notation(std::span<Clause* const> cells);
/// Returns a unit, in seconds, for these times and for others that may be a hundred times shorter. Requires a time.
[[nodiscard]] double common_time_unit(std::span<const double> times_s);
/// Writes the times of a clause in a result of common_time_unit(). They keep this unit in a table. 0 fixes none.
[[nodiscard]] Clause in_time_unit(Clause clause, double unit_s);
/// The text of a value without an interval.
[[nodiscard]] std::string format_result(std::string_view path, double value);
/// The same for a value that the reader compares with a limit. It has the digits that tell the two apart.
[[nodiscard]] std::string format_beside_limit(std::string_view path, double value, double limit);
/// A ratio: "0.042×", "1.25×", "6.9×", "14×".
[[nodiscard]] std::string factor_text(double factor);
/// The dimension in which users write a limit of this figure.
[[nodiscard]] config::Dimension dimension_of_figure(std::string_view path);
/// A number of summary.json.
[[nodiscard]] ShownFigure figure_in_summary(std::string_view path, double value, std::string text);
/// The mean of a column over the rows that match `where`.
[[nodiscard]] ShownFigure figure_in_table(std::string file, std::string column, config::Value where, double value,
                                          std::string text);

/// Whether figures with this unit are written in per cent.
[[nodiscard]] bool is_percentage(FigureUnit unit);

}  // namespace stakemine::report
