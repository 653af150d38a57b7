// SPDX-License-Identifier: Apache-2.0
/// Builds the table of figures (figures.hpp). A new figure gets a row in summary_figures.cpp, in money_figures.cpp
/// or, if it is a column of a CSV file, in column_figures.cpp. A stage may instead describe its column in its own row
/// (protocol::Metric); the traits then follow from its unit and from how its rounds combine.
#pragma once

#include "experiment/figures/figures.hpp"

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

class FigureTable {
 public:
  /// The meaning comes last, so a row that leaves out a trait does not compile.
  struct Row {
    const char* name;
    const char* label;
    FigureUnit unit;
    Better better;
    FigureKind kind;
    LostWork lost_work;
    const char* meaning;
  };
  /// Says how figures of another part differ from those that they repeat.
  struct Likeness {
    std::string_view from;      ///< the prefix of the repeated figures
    std::string_view whose;     ///< follows their labels, such as "without privacy"
    std::string_view remark;    ///< follows their meanings
    bool is_other_run = false;  ///< its quality says nothing about the work of the main run
    bool is_of_round = false;   ///< they describe a single round
  };

  /// Describes the figures `prefix` + name.
  void add(std::string_view prefix, std::initializer_list<Row> rows);
  /// Describes the figures `prefix` + name like those that were added before under the same names.
  void repeat(std::string_view prefix, const Likeness& likeness, std::initializer_list<std::string_view> names);
  /// Describes the six measures of inequality, such as `prefix` + "gini". \param quantity such as "rewards".
  void add_inequality(std::string_view prefix, std::string_view quantity, FigureKind kind);

  [[nodiscard]] std::vector<DescribedFigure> take() { return std::move(figures_); }

 private:
  std::vector<DescribedFigure> figures_;
};

void add_summary_figures(FigureTable& table);
void add_service_figures(FigureTable& table);
void add_money_figures(FigureTable& table);
/// Requires the figures of the summary, some of which it repeats.
void add_column_figures(FigureTable& table);

}  // namespace stakemine::experiment
