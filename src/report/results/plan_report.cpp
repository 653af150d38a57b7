// SPDX-License-Identifier: Apache-2.0
/// Writes and reads the files of a plan.
#include "stakemine/report/plan_report.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/metrics.hpp"

#include "core/did_you_mean.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/goal.hpp"
#include "report/page_data/page_json.hpp"
#include "report/results/conclusions.hpp"
#include "report/store/csv_writer.hpp"
#include "report/store/json_members.hpp"
#include "report/store/work_metric_path.hpp"
#include "study/judge/field_goal.hpp"
#include "study/old_formats.hpp"

#include <functional>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

void write_plan_csv(std::ostream& out, const PlanReport& report) {
  CsvWriter csv{out};
  const study::RecordLayout layout = study::goal_of_plan(report.plan, report.condition).layout;
  const std::size_t further = report.plan.further_conditions.size();
  for (const char* name : {"value", "seed", "figure", "mean", "meets", "failure", "lost_share"}) csv.cell(name);
  for (std::size_t i = 0; i < further; ++i) csv.cell(fmt::format("figure_{}", i + 2));
  csv.end_row();
  // An early run belongs to no attempt, so it has neither a mean nor a verdict.
  const auto write_row = [&](double value, std::uint64_t repetition, const study::TrialRecord& record,
                             const study::PlanAttempt* attempt) {
    const study::RunView run = layout.view(record);
    csv.cell(value);
    csv.cell(report.plan.first_seed + repetition);
    csv.cell(run.values.front());
    csv.cell(attempt != nullptr ? attempt->mean : std::nullopt);
    if (attempt != nullptr) {
      csv.cell(attempt->meets ? 1 : 0);
    } else {
      csv.cell("");
    }
    csv.cell(run.failure);
    csv.cell(run.judgement.lost_share);
    for (std::size_t i = 0; i < further; ++i) csv.cell(run.values[i + 1]);
    csv.end_row();
  };
  for (const study::PlanAttempt& attempt : report.result.attempts)
    for (std::size_t repetition = 0; repetition < attempt.runs.size(); ++repetition)
      write_row(attempt.number, repetition, attempt.runs[repetition], &attempt);
  for (const study::EarlyPlanRun& early : report.result.early_runs)
    write_row(early.number, early.repetition, early.run, nullptr);
}

void write_end_of_bracket(config::JsonWriter& json, const char* key, const std::optional<study::PlanAttempt>& attempt) {
  if (!attempt) return;
  PageMembers members{json};
  members.object(key, [&] {
    members.number("value", attempt->number);
    json.key("mean");
    if (attempt->mean) {
      json.number(*attempt->mean);
    } else {
      json.null();
    }
    if (!attempt->further_means.empty()) members.column("further_means", attempt->further_means, std::identity{});
  });
}

void write_plan_summary(config::JsonWriter& json, const PlanReport& report) {
  JsonMembers members{json};
  json.begin_object();
  members.text("outcome", study::name_of(report.result.outcome));
  write_end_of_bracket(json, "meets", report.result.meets);
  write_end_of_bracket(json, "fails", report.result.fails);
  write_end_of_bracket(json, "check", report.result.check);
  write_end_of_bracket(json, "safer", report.result.safer);
  write_end_of_bracket(json, "slower", report.result.slower);
  write_end_of_bracket(json, "unconfirmed", report.result.unconfirmed);
  members.flag("confirmed", report.result.is_confirmed);
  members.flag("monotonic", report.result.monotonic);
  members.text("pointer", report.plan.pointer);
  members.text("require", report.plan.require);
  if (report.plan.also_require) members.texts("also_require", *report.plan.also_require);
  members.count("seeds", report.plan.seeds);
  members.text("answer", findings_of(report).answer().text);
  json.end_object();
}

}  // namespace

config::Condition read_requirement(const std::string& text, const std::string& place) {
  std::string figure{config::figure_of_condition(text)};
  if (figure.starts_with('/')) figure.erase(0, 1);
  if (figure == "wall_time_s")
    throw UserError(
        fmt::format("{}: wall_time_s is no result of the simulation; {}", place, did_you_mean_any("virtual_time_s")));
  if (!figure.empty()) check_summary_number(figure, place);
  std::optional<config::Condition> condition =
      config::parse_condition(text.substr(0, text.size() - currency_in(text).size()), dimension_of_figure(figure));
  if (!condition && figure.starts_with("cost/"))
    throw UserError(fmt::format(R"({}: "{}" is not legal; expected <= or >=, and a number, such as )"
                                R"("{} <= 20")",
                                place, text, figure));
  if (const std::string_view own_figure = own_figure_in(figure); !condition && !own_figure.empty())
    throw UserError(fmt::format(R"({}: "{}" is not legal; expected <= or >=, and a number as your figure returns it, )"
                                R"(without a unit, such as "{} <= 0.5")",
                                place, text, own_figure));
  if (figure.empty() || !condition)
    throw UserError(fmt::format(R"({}: "{}" is not legal; expected a number of summary.json, <= or >=, and a limit in )"
                                R"(a unit of that number, such as "virtual_time_s <= 20 s")",
                                place, text));
  if (figure.ends_with("lost_share") && condition->limit > 1)
    throw UserError(
        fmt::format(R"({}: "{}" is not legal; expected a share of at most 1, such as 0.05 or "5 %")", place, text));
  condition->figure = figure;
  return *condition;
}

void read_further_requirements(study::PlanConfig& plan, const std::string& place) {
  constexpr std::size_t kMaxConditions = 32;
  if (!plan.also_require) return;
  if (plan.also_require->size() >= kMaxConditions)
    throw UserError(fmt::format("{}: has too many conditions; expected at most {}", place, kMaxConditions));
  for (const std::string& text : *plan.also_require) plan.further_conditions.push_back(read_requirement(text, place));
}

void write_plan_files(const StudyDirectory& directory, const PlanReport& report, std::string_view resolved_config,
                      Manifest manifest) {
  const StudyFiles files{directory, manifest};
  files.write_json("plan.json",
                   [&](config::JsonWriter& json) { study::PlanConfig::description().write(&report.plan, json); });
  files.write("config.json", [&](std::ostream& out) { out << resolved_config; });
  files.write("plan.csv", write_plan_csv, report);
  files.write_json("summary.json", [&](config::JsonWriter& json) { write_plan_summary(json, report); });
  files.write(kFindingsName, [&](std::ostream& out) { findings_of(report).write_file(out); });
  files.conclude([&](std::ostream& out) { render_plan_page(out, report, resolved_config, manifest); });
}

PlanReport read_plan_report(const std::filesystem::path& folder) {
  const study::StoredTrials stored = study::Journal::read(folder / kJournalName);  // refuses a newer format
  const std::string file = (folder / "plan.json").string();
  PlanReport report;
  config::Reader reader{file, folder};
  config::read_document_file(file, {}, study::PlanConfig::description(), &report.plan, reader);
  reader.throw_if_errors();
  if (!stored.identity.empty() && stored.identity.front() != study::identity_of(report.plan))
    throw UserError(fmt::format("{}: differs from the plan of the runs in {}; undo the change", file, kJournalName));
  report.condition = read_requirement(report.plan.require, file + ": /require");
  read_further_requirements(report.plan, file + ": /also_require");
  report.plan.has_old_journal = study::predates_table_of_figures(stored.identity);
  report.result = study::follow_plan(report.plan, report.condition, stored.records);
  return report;
}

}  // namespace stakemine::report
