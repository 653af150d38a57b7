// SPDX-License-Identifier: Apache-2.0
/// The data of the page of a plan.
#include "stakemine/config/json_writer.hpp"
#include "stakemine/report/json_members.hpp"
#include "stakemine/report/plan_report.hpp"

#include "config/value_like.hpp"
#include "core/text_stream.hpp"
#include "report/answer/findings_of.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/page_parts.hpp"
#include "report/text/judgement_words.hpp"

namespace stakemine::report {
namespace {

void write_plan_attempt(config::JsonWriter& json, const study::PlanAttempt& attempt) {
  JsonMembers members{json};
  json.begin_object();
  members.text("label", config::label_of(config::in_large_unit(attempt.value)));
  members.number("value", attempt.number);
  members.number("mean", attempt.mean);
  members.flag("meets", attempt.meets);
  members.text("loss", loss_words(attempt.lost_share()));
  std::vector<double> figures;
  for (const study::PlanRun& run : attempt.runs)
    if (run.figure) figures.push_back(*run.figure);
  members.numbers("figures", figures);
  json.end_object();
}

}  // namespace

void render_plan_page(std::ostream& out, const PlanReport& report, std::string_view resolved_config,
                      const Manifest& manifest) {
  const study::PlanResult& result = report.result;
  TextStream text;
  config::JsonTextWriter json{text, config::Layout::compact};
  JsonMembers members{json};
  json.begin_object();
  write_page_findings(json, findings_of(report));
  members.text("outcome", study::name_of(result.outcome));
  members.text("pointer", report.plan.pointer);
  members.text("figure", report.condition.figure);
  members.number("limit", report.condition.limit);
  members.count("seeds", report.plan.seeds);
  json.key("attempts");
  json.begin_array();
  for (const study::PlanAttempt& attempt : result.attempts) write_plan_attempt(json, attempt);
  json.end_array();
  write_page_figures(json, {report.condition.figure}, report.currency);
  write_page_config(json, resolved_config);
  write_page_origin(json, manifest);
  json.end_object();
  assemble_page(out, PageKind::plan, without_markup(std::move(text).str()));
}

}  // namespace stakemine::report
