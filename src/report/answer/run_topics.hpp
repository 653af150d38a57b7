// SPDX-License-Identifier: Apache-2.0
/// The parts of a run's result. run.cpp says in which order they come.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"

#include "report/answer/finding.hpp"

#include <initializer_list>
#include <string>
#include <string_view>

namespace stakemine::report {

/// A run as its tables see it. They get a figure by its path in summary.json, so its number is the stored one.
class JudgedRun {
 public:
  using Paths = std::initializer_list<std::string_view>;

  /// \param run must outlive this.
  explicit JudgedRun(const experiment::RunResult& run);

  [[nodiscard]] std::optional<double> number(std::string_view path) const;
  /// The figure, written in its unit. It is empty if the run lacks the figure.
  [[nodiscard]] Clause at(std::string_view path) const;
  /// The figure, written as this text.
  [[nodiscard]] Clause at(std::string_view path, std::string text) const;
  /// Lists the figures `prefix` + path that the run has, each after its label. \param unless_zero further ones.
  [[nodiscard]] Clause labelled(const std::string& prefix, Paths paths, Paths unless_zero = {}) const;
  /// A table of the first elements of a list in summary.json. \param columns each a head and the key of a text or a
  /// figure.
  [[nodiscard]] ResultTable list(std::string topic, const std::string& path,
                                 std::initializer_list<std::pair<const char*, const char*>> columns) const;

  [[nodiscard]] bool has_model() const { return judgement.measure != experiment::Measure::time; }
  /// Whether the config is about who is paid, more than about its model or its time.
  [[nodiscard]] bool is_about_pay() const;
  [[nodiscard]] bool is_asynchronous() const { return result.totals["staleness_mean"].rounds > 0; }

  const experiment::RunResult& result;
  const experiment::Summary& summary;
  const experiment::Judgement judgement;

 private:
  config::Value document_;
};

/// A table in a terminal lists at most so many groups, miners or regions.
inline constexpr std::size_t kMostListed = 8;

/// Adds the rows with a label that follow the key figures: one or two for each feature of the run.
void add_feature_rows(const JudgedRun& run, Findings& findings);
/// Adds the tables of stake, work and pay.
void add_pay_tables(const JudgedRun& run, Findings& findings);
/// Adds the tables that compare the model with others: under other rules, without privacy, and trained alone.
void add_model_tables(const JudgedRun& run, Findings& findings);

/// Whether the run is about its time, and loses a notable part of it to load imbalance.
[[nodiscard]] bool has_notable_imbalance(const JudgedRun& run);

}  // namespace stakemine::report
