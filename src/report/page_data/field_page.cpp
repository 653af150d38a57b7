// SPDX-License-Identifier: Apache-2.0
/// The data of the page of a plan of one field.
#include "report/page_data/design_page.hpp"
#include "report/page_data/page_json.hpp"
#include "report/text/judgement_words.hpp"

namespace stakemine::report {
namespace {

void write_value_of_page(PageMembers& members, const DesignStudy& designs, const study::Design& design) {
  const std::size_t metric = designs.goal.requirements.front().figure.metric;
  members.text("label", designs.name_of(design));
  members.number("value", design.number);
  members.number("mean", design.pooled(metric));
  members.flag("meets", study::standing_of(designs.goal, design).meets());
  double mean_loss = 0;
  for (const study::RunView& run : design.runs)
    mean_loss += run.judgement.lost_share.value_or(0) / static_cast<double>(design.runs.size());
  members.text("loss", loss_words(mean_loss));
  members.column("figures", design.observations(metric), [](const study::Observation& run) { return run.value; });
}

}  // namespace

void render_field_page(std::ostream& out, const DesignStudy& designs, std::string_view resolved_config,
                       const Manifest& manifest) {
  const study::SearchResult& result = designs.result;
  const config::Condition& first = designs.goal.requirements.front().condition;
  std::vector<const study::Design*> searched;
  for (const study::Design& design : result.designs)
    if (design.has_all_seeds) searched.push_back(&design);
  write_whole_page(out, PageKind::plan, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    const auto write_value = [&](const study::Design* design) { write_value_of_page(members, designs, *design); };
    write_page_findings(json, findings_of(designs));
    members.text("outcome", study::name_of(result.outcome));
    members.text("pointer", designs.field->pointer);
    members.text("figure", first.figure);
    members.number("limit", first.limit);
    members.count("seeds", designs.field->seeds);
    members.objects("attempts", searched, write_value);
    if (!result.checks.empty() && result.chosen != result.checks.front().index) {
      members.object("advised", [&] { write_value(&designs.chosen_design()); });
      members.object("rejected", [&] { write_value(&result.checks.front().design); });
    }
    write_page_figures(json, {first.figure}, designs.currency);
    write_page_config(json, resolved_config);
  });
}

}  // namespace stakemine::report
