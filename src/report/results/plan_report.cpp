// SPDX-License-Identifier: Apache-2.0
#include "report/results/plan_report.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/report/metrics.hpp"

#include "report/answer/design_doubts.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/goal.hpp"
#include "report/page_data/design_page.hpp"
#include "report/results/conclusions.hpp"
#include "report/results/field_files.hpp"
#include "report/results/stored_base.hpp"
#include "report/store/csv_writer.hpp"
#include "report/text/judgement_words.hpp"
#include "study/plan/plan_search.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

using config::Value;

// A design that the config refuses has one row without a seed.
void write_design_rows(CsvWriter& csv, const DesignStudy& designs, const PlanStep& step) {
  const study::Design& design = *step.design;
  const bool is_known = &design != &designs.other_runs;
  const char* const meets = study::standing_of(designs.goal, design).meets() ? "1" : "0";
  std::vector<study::RunView> refused(1);
  refused.front().failure = design.refusal;
  for (const study::RunView& run : design.refusal.empty() ? design.runs : refused) {
    for (std::size_t axis = 0; axis < designs.sweep->axes().size(); ++axis)
      csv.cell(is_known ? design.labels[axis] : "");
    csv.cell(design.refusal.empty() ? step.name : "skipped");
    csv.cell(design.refusal.empty() && is_known ? std::to_string(run.seed) : "");
    for (std::size_t i = 0; i < designs.metrics.size(); ++i)
      csv.cell(i < run.values.size() ? run.values[i] : std::nullopt);
    csv.cell(is_known ? meets : "");
    csv.cell(has_worked(run) || !run.failure.empty() ? std::string_view{run.failure}
                                                     : outcome_words(run.judgement.outcome));
    csv.end_row();
  }
}

void write_designs_csv(std::ostream& out, const DesignStudy& designs) {
  CsvWriter csv{out};
  std::vector<std::string> others{"step", "seed", "meets", "failure"};
  others.insert(others.begin() + 2, designs.metrics.begin(), designs.metrics.end());
  for (const config::Axis& axis : designs.sweep->axes())
    csv.cell(std::ranges::count(others, axis.name) > 0 ? axis.name + "_axis" : axis.name);
  for (const std::string& name : others) csv.cell(name);
  csv.end_row();
  for (const PlanStep& step : steps_of_plan(designs)) write_design_rows(csv, designs, step);
}

// Numbers the runs as write_designs_csv() lists them.
void number_design_rows(study::SearchResult& result) {
  std::uint64_t row = 0;
  for (study::Design& design : result.designs) {
    row += design.refusal.empty() ? 0 : 1;
    for (study::RunView& run : design.runs) run.row = row++;
  }
}

Value figures_as_json(const study::Goal& goal, const study::Design& design) {
  Value figures = Value::make_object();
  for (const auto& [name, mean] : goal_figures_of(goal, design)) figures.set(name, mean);
  return figures;
}

Value design_as_json(const DesignStudy& designs, const study::Design& design) {
  Value set = Value::make_object();
  for (const config::Override& change : designs.changes_of(design)) {
    // A later change of the same field must also stay behind the changes between the two.
    const std::string pointer = config::pointer_of(change.path);
    std::erase_if(set.object(), [&](const config::Entry& entry) { return entry.key == pointer; });
    set.set(pointer, change.value);
  }
  return Value::make_object({{"set", set}, {"figures", figures_as_json(designs.goal, design)}});
}

Value conditions_as_json(const DesignStudy& designs, const study::Criteria& chosen) {
  Value::Array conditions;
  for (std::size_t i = 0; i < designs.goal.requirements.size(); ++i) {
    const study::Requirement& requirement = designs.goal.requirements[i];
    Value& entry = conditions.emplace_back(Value::make_object({{"require", requirement.text},
                                                               {"implied", requirement.is_implied},
                                                               {"meets", requirement.holds(chosen[i + 1])}}));
    if (designs.trade_offs.empty()) continue;
    entry.set("binds", designs.trade_offs[i].binds);
    if (requirement.is_implied) continue;
    const auto add = [&](const char* key, std::optional<std::size_t> best, double share) {
      Value other = best ? design_as_json(designs, designs.result.designs[*best]) : Value::make_object();
      other.set("limit", designs.goal.loosened(i, share).requirements[i].condition.limit);
      entry.set(key, std::move(other));
    };
    add("looser", designs.trade_offs[i].looser, study::kLimitStep);
    add("tighter", designs.trade_offs[i].tighter, -study::kLimitStep);
  }
  return conditions;
}

Value check_as_json(const DesignStudy& designs) {
  const study::DesignCheck& of_chosen = *designs.result.check_of(designs.result.chosen);
  const study::Design& fresh = of_chosen.design;
  Value::Array seeds;
  for (const study::RunView& run : fresh.runs) seeds.emplace_back(run.seed);
  Value check = Value::make_object({{"seeds", seeds},
                                    {"meets", study::standing_of(designs.goal, fresh).meets()},
                                    {"figures", figures_as_json(designs.goal, fresh)}});
  check.set("confirmed", of_chosen.doubts.is_confirmed());
  if (!of_chosen.slower.runs.empty()) check.set("slower", figures_as_json(designs.goal, of_chosen.slower));
  if (&of_chosen == designs.result.checks.data()) return check;
  check.set("safer", design_as_json(designs, designs.chosen_design()));
  check.set("rejected", design_as_json(designs, designs.result.designs[designs.result.checks.front().index]));
  return check;
}

void add_design_keys(const DesignStudy& designs, Value& summary) {
  if (designs.chosen) {
    const Value chosen = design_as_json(designs, designs.chosen_design());
    for (const config::Entry& entry : chosen.object()) summary.set(entry.key, entry.value);
    summary.set("machines", Value::make_object({{"total", designs.servers + designs.aggregators()},
                                                {"servers", designs.servers},
                                                {"aggregators", designs.aggregators()}}));
    summary.set("conditions", conditions_as_json(designs, *designs.chosen));
  }
  if (!designs.result.checks.empty()) summary.set("check", check_as_json(designs));
  summary.set("runs", designs.run_count());
  summary.set("designs", std::uint64_t{designs.result.designs.size()} - designs.skipped_count());
  summary.set("skipped", designs.skipped_count());
}

Value runs_as_json(const DesignStudy& designs) {
  const study::RunShare share = runs_of_answer(designs);
  Value runs = Value::make_object({{"runs", share.runs}, {"held", share.held}});
  if (!designs.goal.in_runs) return runs;
  runs.set("required", *designs.goal.in_runs);
  const study::DesignCheck* const check = designs.result.check_of(designs.result.chosen);
  if (check != nullptr && check->doubts.ruling == study::Ruling::confirmed)
    runs.set("at_least", check->rules.is_stochastic ? share.lower_bound() : 1.0);
  return runs;
}

Value summary_of_plan(const DesignStudy& designs, const Findings& findings) {
  Value summary = Value::make_object({{"outcome", study::name_of(designs.result.outcome)}});
  if (designs.field != nullptr) {
    add_field_keys(designs, summary);
  } else {
    add_design_keys(designs, summary);
  }
  if (designs.is_met() || designs.result.is_share_refuted()) summary.set("in_runs", runs_as_json(designs));
  summary.set("seeds", designs.sweep->sweep_config().repetitions);
  summary.set("answer", findings.answer().text);
  return summary;
}

}  // namespace

DesignStudy begin_plan(const study::Sweep& sweep, const study::FieldPlan* field) {
  return {.sweep = &sweep,
          .goal = read_goal(sweep),
          .metrics = Metrics{sweep.sweep_config()}.names(),
          .is_plan = true,
          .field = field};
}

DesignStudy follow_plan(const study::Sweep& sweep, const study::FieldPlan* field, study::SearchRuns& runs,
                        std::size_t width) {
  DesignStudy designs = begin_plan(sweep, field);
  designs.result = study::search_plan({.goal = designs.goal, .runs = {sweep, runs}, .field = field, .width = width});
  number_design_rows(designs.result);
  complete_study(designs);
  return designs;
}

std::map<std::string, double> goal_figures_of(const study::Goal& goal, const study::Design& design) {
  std::map<std::string, double> figures;
  const auto add = [&](const study::GoalFigure& figure) {
    if (const std::optional<double> mean = design.mean(figure.metric)) figures[figure.name] = *mean;
  };
  if (!goal.objective.path.empty()) add(goal.objective);
  for (const study::Requirement& requirement : goal.requirements)
    if (!requirement.is_implied) add(requirement.figure);
  return figures;
}

void write_plan_files(const StudyDirectory& directory, const DesignStudy& designs, std::string_view resolved_config,
                      Manifest manifest) {
  const Findings findings = findings_of(designs);
  const StudyFiles files{directory, manifest};
  if (designs.field != nullptr) {
    files.write_json("plan.json",
                     [&](config::JsonWriter& json) { study::FieldPlan::description().write(designs.field, json); });
    files.write("config.json", [&](std::ostream& out) { out << resolved_config; });
    files.write("plan.csv", write_field_csv, designs);
  } else {
    files.write_json("plan.json",
                     [&](config::JsonWriter& json) { study::write_sweep_config(designs.sweep->sweep_config(), json); });
    list_stored_base(directory, manifest);
    files.write("plan.csv", write_designs_csv, designs);
  }
  files.write_json("summary.json", [&](config::JsonWriter& json) { json.value(summary_of_plan(designs, findings)); });
  files.write(kFindingsName, [&](std::ostream& out) { findings.write_file(out); });
  files.conclude([&](std::ostream& out) {
    if (designs.field != nullptr) {
      render_field_page(out, designs, resolved_config, manifest);
    } else {
      render_sizing_page(out, designs, manifest);
    }
  });
}

}  // namespace stakemine::report
