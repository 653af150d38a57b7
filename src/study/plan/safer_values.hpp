// SPDX-License-Identifier: Apache-2.0
/// Finds the successors of the answer of a plan of one field: ever further values, in steps that double.
#pragma once

#include "study/judge/design_check.hpp"
#include "study/judge/field_plan.hpp"

namespace stakemine::study {

class SaferValues final : public Successors {
 public:
  /// \param result has the designs of a finished bisection. All arguments must outlive this.
  SaferValues(const FieldPlan& plan, const Goal& goal, SearchResult& result);

  void teach(Judge& judge) override;
  std::optional<std::size_t> safer(Judge& judge) override;
  std::optional<std::size_t> bolder() override;

 private:
  [[nodiscard]] bool is_beyond(double number, double other) const;
  [[nodiscard]] const Design* safest_design(const JudgeRules& rules) const;
  [[nodiscard]] std::vector<config::Value> values_to_check(const JudgeRules& rules) const;
  [[nodiscard]] std::optional<config::Value> value_between_rejected(Judge& judge) const;
  [[nodiscard]] std::size_t add_design(const config::Value& value);

  const FieldPlan& plan_;
  const Goal& goal_;
  SearchResult& result_;
  std::vector<config::Value> values_;  // that are left to test, the safest first
  int added_values_ = 0;               // between rejected ones
  int bolder_values_ = 0;
};

}  // namespace stakemine::study
