// SPDX-License-Identifier: Apache-2.0
/// The table of result figures (result_figures.hpp). A new figure gets a row in summary_figures.cpp, in
/// money_figures.cpp or, if it is a column of a CSV file, in column_figures.cpp. A stage may instead describe its
/// column in its own row (protocol::Metric). A rate or a rare loss also gets its name in study::pooling_of().
#pragma once

#include "stakemine/report/result_figures.hpp"

#include "study/judge/figure_estimate.hpp"

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

class FigureTable {
 public:
  struct Row {
    const char* name;
    const char* label;
    FigureUnit unit;
    Better better;
    const char* meaning;
  };
  /// Says how figures of another part differ from those that they repeat.
  struct Likeness {
    std::string_view from;    ///< the prefix of the repeated figures
    std::string_view whose;   ///< follows their labels, such as "without privacy"
    std::string_view remark;  ///< follows their meanings
  };

  /// Describes the figures `prefix` + name.
  void add(std::string_view prefix, std::initializer_list<Row> rows);
  /// Describes the figures `prefix` + name like those that were added before under the same names.
  void repeat(std::string_view prefix, const Likeness& likeness, std::initializer_list<std::string_view> names);
  /// Describes the six measures of inequality, such as `prefix` + "gini". \param quantity such as "rewards".
  void add_inequality(std::string_view prefix, std::string_view quantity);

  [[nodiscard]] std::vector<ResultFigure> take() { return std::move(figures_); }

 private:
  std::vector<ResultFigure> figures_;
};

/// Returns the rule by which studies combine the seeds of this figure.
[[nodiscard]] study::Estimator estimator_of(std::string_view path);

void add_summary_figures(FigureTable& table);
void add_money_figures(FigureTable& table);
/// Requires the figures of the summary, some of which it repeats.
void add_column_figures(FigureTable& table);

}  // namespace stakemine::report
