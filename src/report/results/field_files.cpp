// SPDX-License-Identifier: Apache-2.0
#include "report/results/field_files.hpp"

#include "report/store/csv_writer.hpp"

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using config::Value;

// Returns the metric of each written condition.
std::vector<std::size_t> metrics_of_conditions(const study::Goal& goal) {
  std::vector<std::size_t> metrics;
  for (const study::Requirement& requirement : goal.requirements)
    if (!requirement.is_implied) metrics.push_back(requirement.figure.metric);
  return metrics;
}

Value value_as_json(const study::Goal& goal, const study::Design& design) {
  Value::Array means;
  for (const std::size_t metric : metrics_of_conditions(goal)) {
    const std::optional<double> mean = design.pooled(metric);
    means.push_back(mean ? Value{*mean} : Value{});
  }
  Value json = Value::make_object({{"value", design.number}, {"mean", means.front()}});
  if (means.size() > 1) json.set("further_means", Value::Array(means.begin() + 1, means.end()));
  return json;
}

// Adds the runs of the search's answer on new seeds, and those of the value to use instead.
void add_checks_of_field(const DesignStudy& designs, Value& summary) {
  const study::DesignCheck& first = designs.result.checks.front();
  if (first.rules.is_stochastic) summary.set("check", value_as_json(designs.goal, first.design));
  if (!first.slower.runs.empty()) summary.set("slower", value_as_json(designs.goal, first.slower));
  const study::DesignCheck* const best = designs.result.best_check();
  if (best == nullptr || first.doubts.is_confirmed()) return;
  // With `same_draws` a value has passed too, although a rule of the user may have ignored the seeds.
  const bool has_passed =
      best != &first && best->doubts.ruling >= study::Ruling::same_draws && !best->doubts.is_transient;
  summary.set(has_passed ? "safer" : "unconfirmed", value_as_json(designs.goal, best->judged()));
}

}  // namespace

void write_field_csv(std::ostream& out, const DesignStudy& designs) {
  const std::vector<std::size_t> metrics = metrics_of_conditions(designs.goal);
  CsvWriter csv{out};
  for (const char* name : {"value", "seed", "figure", "mean", "meets", "failure", "lost_share"}) csv.cell(name);
  for (std::size_t i = 1; i < metrics.size(); ++i) csv.cell(fmt::format("figure_{}", i + 1));
  csv.cell("step");
  csv.end_row();
  for (const PlanStep& step : steps_of_plan(designs)) {
    const study::Design& design = *step.design;
    const bool is_known = &design != &designs.other_runs;
    // A value that still lacks seeds of the search has neither a mean nor a verdict.
    const bool is_judged = is_known && (design.has_all_seeds || step.name != kSearchStep);
    const std::optional<double> mean = is_judged ? design.pooled(metrics.front()) : std::nullopt;
    const char* const meets = study::standing_of(designs.goal, design).meets() ? "1" : "0";
    for (const study::RunView& run : design.runs) {
      csv.cell(is_known ? std::optional{design.number} : std::nullopt);
      csv.cell(is_known ? std::to_string(run.seed) : "");
      csv.cell(run.values[metrics.front()]);
      csv.cell(mean);
      csv.cell(is_judged ? meets : "");
      csv.cell(run.failure);
      csv.cell(run.judgement.lost_share.value_or(0));
      for (const std::size_t metric : std::span{metrics}.subspan(1)) csv.cell(run.values[metric]);
      csv.cell(step.name);
      csv.end_row();
    }
  }
}

void add_field_keys(const DesignStudy& designs, Value& summary) {
  const study::SearchResult& result = designs.result;
  const study::FieldPlan& plan = *designs.field;
  if (designs.is_met()) {
    summary.set("meets", value_as_json(designs.goal, result.boundary()));
    if (result.neighbour) summary.set("fails", value_as_json(designs.goal, result.designs[*result.neighbour]));
  } else if (result.chosen) {
    summary.set("fails", value_as_json(designs.goal, result.chosen_design()));
  }
  if (result.chosen)
    summary.set("set", Value::make_object({{plan.pointer, result.chosen_design().changes.front().value}}));
  if (!result.checks.empty()) add_checks_of_field(designs, summary);
  summary.set("confirmed", !result.checks.empty() && result.checks.front().doubts.is_confirmed());
  summary.set("monotonic", result.is_monotonic);
  summary.set("pointer", plan.pointer);
  summary.set("require", plan.require);
  if (plan.also_require)
    summary.set("also_require", Value::Array(plan.also_require->begin(), plan.also_require->end()));
}

}  // namespace stakemine::report
