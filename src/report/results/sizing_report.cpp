// SPDX-License-Identifier: Apache-2.0
#include "report/results/sizing_report.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/report/metrics.hpp"

#include "report/answer/findings_of.hpp"
#include "report/answer/goal.hpp"
#include "report/page_data/design_page.hpp"
#include "report/results/conclusions.hpp"
#include "report/results/stored_base.hpp"
#include "report/store/csv_writer.hpp"
#include "report/text/judgement_words.hpp"
#include "study/old_formats.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

using config::Value;

// A design that the config refuses has one row without a seed.
void write_design_rows(CsvWriter& csv, const DesignStudy& designs, const study::Design& design, const char* step) {
  const bool meets = study::standing_of(designs.goal, design).meets();
  const std::vector<study::RunView> refused{{.failure = design.refusal}};
  for (const study::RunView& run : design.refusal.empty() ? design.runs : refused) {
    for (const std::string& label : design.labels) csv.cell(label);
    csv.cell(design.refusal.empty() ? step : "skipped");
    csv.cell(design.refusal.empty() ? std::to_string(run.seed) : "");
    for (std::size_t i = 0; i < designs.metrics.size(); ++i)
      csv.cell(i < run.values.size() ? run.values[i] : std::nullopt);
    csv.cell(meets ? 1U : 0U);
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
  for (const study::Design& design : designs.result.designs) write_design_rows(csv, designs, design, "search");
  for (const study::DesignCheck& check : designs.result.checks) {
    write_design_rows(csv, designs, check.design, "check");
    write_design_rows(csv, designs, check.slower, "slower");
    write_design_rows(csv, designs, check.long_limits, "slower, long limits");
  }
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
  check.set("confirmed", of_chosen.ruling == study::Ruling::confirmed);
  if (!of_chosen.slower.runs.empty()) check.set("slower", figures_as_json(designs.goal, of_chosen.slower));
  if (&of_chosen == designs.result.checks.data()) return check;
  check.set("safer", design_as_json(designs, designs.chosen_design()));
  check.set("rejected", design_as_json(designs, designs.result.designs[designs.result.checks.front().index]));
  return check;
}

Value sizing_summary(const DesignStudy& designs, const Findings& findings) {
  Value summary = Value::make_object({{"outcome", study::name_of(designs.result.outcome)}});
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
  summary.set("seeds", designs.sweep->sweep_config().repetitions);
  summary.set("answer", findings.answer().text);
  return summary;
}

}  // namespace

DesignStudy follow_sizing(const study::Sweep& sweep, study::DesignRuns& runs,
                          const std::optional<study::JudgeRules>& old_rules, study::RecordLayout::TraitsOf traits) {
  DesignStudy designs{
      .sweep = &sweep, .goal = read_goal(sweep, study::RecordLayout::Kind::sizing, traits), .is_plan = true};
  designs.metrics = Metrics{sweep.sweep_config()}.names();
  designs.result = study::search_designs(sweep, designs.goal, runs, old_rules);
  number_design_rows(designs.result);
  complete_study(designs);
  return designs;
}

std::map<std::string, double> goal_figures_of(const study::Goal& goal, const study::Design& design) {
  std::map<std::string, double> figures;
  const auto add = [&](const study::GoalFigure& figure) {
    if (const std::optional<double> mean = design.mean(figure.metric)) figures[figure.name] = *mean;
  };
  add(goal.objective);
  for (const study::Requirement& requirement : goal.requirements)
    if (!requirement.is_implied) add(requirement.figure);
  return figures;
}

void write_sizing_files(const StudyDirectory& directory, const DesignStudy& designs, Manifest manifest) {
  const study::Sweep& sweep = *designs.sweep;
  const Findings findings = findings_of(designs);
  const StudyFiles files{directory, manifest};
  files.write_json("plan.json",
                   [&](config::JsonWriter& json) { study::write_sweep_config(sweep.sweep_config(), json); });
  list_stored_base(directory, manifest);
  files.write("plan.csv", write_designs_csv, designs);
  files.write_json("summary.json", [&](config::JsonWriter& json) { json.value(sizing_summary(designs, findings)); });
  files.write(kFindingsName, [&](std::ostream& out) { findings.write_file(out); });
  files.conclude([&](std::ostream& out) { render_sizing_page(out, designs, manifest); });
}

void write_stored_sizing(const std::filesystem::path& folder, const StudyDirectory& directory,
                         const Manifest& manifest) {
  const study::StoredTrials stored = study::Journal::read(folder / kJournalName);  // refuses a newer format
  const study::Sweep sweep = read_stored_sweep(folder / "plan.json");
  study::DesignRuns runs{sweep, stored.records};
  const auto traits = study::predates_table_of_figures(stored.identity) ? study::traits_by_name : study::traits_of;
  write_sizing_files(directory, follow_sizing(sweep, runs, study::old_rules_of_designs(stored.format), traits),
                     manifest);
}

}  // namespace stakemine::report
