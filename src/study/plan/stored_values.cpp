// SPDX-License-Identifier: Apache-2.0
#include "study/plan/stored_values.hpp"

#include "input/json/json.hpp"
#include "study/plan/design_runs.hpp"
#include "study/plan/field_values.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

class StoredValueFinder {
 public:
  StoredValueFinder(const FieldPlan& plan, const StudyMetrics& metrics, const StoredTrials& stored)
      : plan_(plan), metrics_(metrics), stored_(stored) {}

  std::vector<Design> find() && {
    const std::vector<config::Value> values = first_values(plan_);
    for (const config::Value& value : values) add(value);
    for (std::size_t i = 1; i < values.size(); ++i) add_between(values[i - 1], values[i]);
    return std::move(designs_);
  }

 private:
  // Formats before 12 have numbered the runs of such a plan by the value alone.
  [[nodiscard]] std::uint64_t number_of_run(const Design& design, std::uint64_t repetition) const {
    if (stored_.has_current_format()) return number_of_design_run(design, repetition);
    return search_trial_number(fmt::format("{} {}", config::to_json(value_of(design)), repetition));
  }

  // Returns whether the journal has a run of this value.
  bool add(const config::Value& value) {
    Design design = design_with(plan_, value);
    for (std::uint64_t repetition = 0; repetition < plan_.seeds; ++repetition) {
      const std::uint64_t number = number_of_run(design, repetition);
      const auto record = std::ranges::lower_bound(stored_.records, number, {}, &TrialRecord::trial);
      if (record != stored_.records.end() && record->trial == number)
        design.runs.push_back(metrics_.view(*record, plan_.first_seed + repetition));
    }
    if (design.runs.empty()) return false;
    design.has_all_seeds = design.runs.size() == plan_.seeds;
    designs_.push_back(std::move(design));
    return true;
  }

  void add_between(const config::Value& left, const config::Value& right) {
    for (const config::Value& middle : next_middles(plan_, left, right, /*max_count=*/1)) {
      if (!add(middle)) return;
      add_between(left, middle);
      add_between(middle, right);
    }
  }

  const FieldPlan& plan_;
  const StudyMetrics& metrics_;
  const StoredTrials& stored_;
  std::vector<Design> designs_;
};

}  // namespace

std::vector<Design> values_in_journal(const FieldPlan& plan, const StudyMetrics& metrics, const StoredTrials& stored) {
  return StoredValueFinder{plan, metrics, stored}.find();
}

}  // namespace stakemine::study
