// SPDX-License-Identifier: Apache-2.0
/// The data of the page of a plan.
#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/plan_report.hpp"

#include "config/value_like.hpp"
#include "report/answer/findings_of.hpp"
#include "report/page_data/page_json.hpp"
#include "report/text/judgement_words.hpp"
#include "study/judge/field_goal.hpp"

namespace stakemine::report {
namespace {

void write_plan_attempt(PageMembers& members, const study::Goal& goal, const study::PlanAttempt& attempt) {
  members.text("label", config::label_of(config::in_large_unit(attempt.value)));
  members.number("value", attempt.number);
  members.number("mean", attempt.mean);
  members.flag("meets", attempt.meets);
  const std::vector<study::RunView> runs = design_of(goal, attempt).runs;
  double mean_loss = 0;
  for (const study::RunView& run : runs)
    mean_loss += run.judgement.lost_share.value_or(0) / static_cast<double>(runs.size());
  members.text("loss", loss_words(mean_loss));
  std::vector<double> figures;
  for (const study::RunView& run : runs)
    if (const std::optional<double> figure = run.values.front()) figures.push_back(*figure);
  members.numbers("figures", figures);
}

}  // namespace

void render_plan_page(std::ostream& out, const PlanReport& report, std::string_view resolved_config,
                      const Manifest& manifest) {
  const study::PlanResult& result = report.result;
  const study::Goal goal = study::goal_of_plan(report.plan, report.condition);
  write_whole_page(out, PageKind::plan, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    write_page_findings(json, findings_of(report));
    members.text("outcome", study::name_of(result.outcome));
    members.text("pointer", report.plan.pointer);
    members.text("figure", report.condition.figure);
    members.number("limit", report.condition.limit);
    members.count("seeds", report.plan.seeds);
    members.objects("attempts", result.attempts,
                    [&](const study::PlanAttempt& attempt) { write_plan_attempt(members, goal, attempt); });
    if (result.advised) {
      members.object("advised", [&] { write_plan_attempt(members, goal, *result.advised); });
      members.object("rejected", [&] { write_plan_attempt(members, goal, result.check.value_or(*result.meets)); });
    }
    write_page_figures(json, {report.condition.figure}, report.currency);
    write_page_config(json, resolved_config);
  });
}

}  // namespace stakemine::report
