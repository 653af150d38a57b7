// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/design_page.hpp"

#include "stakemine/report/metrics.hpp"

#include "core/text_stream.hpp"
#include "input/json/json.hpp"
#include "report/page_data/page_json.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace stakemine::report {
namespace {

// The requirements, the tightest first: those that bind or are missed, by what a looser limit gains, and then by the
// distance of the chosen design from the limit. Implied ones are last.
std::vector<std::size_t> requirements_by_tightness(const DesignStudy& designs) {
  const study::Goal& goal = designs.goal;
  std::vector<std::tuple<bool, bool, double, double, std::size_t>> keys;
  if (!designs.chosen) return {};
  for (const std::size_t i : designs.telling_requirements()) {
    const study::Requirement& requirement = goal.requirements[i];
    const double value = (*designs.chosen)[i + 1];
    const study::TradeOff trade_off =
        designs.is_met() ? designs.trade_offs[i] : study::TradeOff{.binds = !requirement.holds(value)};
    const std::optional<double> looser =
        trade_off.looser ? designs.result.designs[*trade_off.looser].mean(goal.objective.metric) : std::nullopt;
    keys.emplace_back(requirement.is_implied, !trade_off.binds,
                      looser ? -goal.gain(*looser, designs.chosen->front()) : 0, requirement.distance(value), i);
  }
  std::ranges::sort(keys);
  std::vector<std::size_t> order;
  order.reserve(keys.size());
  for (const auto& key : keys) order.push_back(std::get<std::size_t>(key));
  return order;
}

void write_design_of_page(PageMembers& members, const DesignStudy& designs, const study::Design& design) {
  members.texts("labels", design.labels);
  members.count("seeds", design.runs.size());
  members.text("fault", designs.fault_of(design));
  members.text("verdict", designs.verdict_on(design));
  if (designs.is_chosen(design)) members.flag("chosen", true);
  if (const std::optional<study::Criteria> criteria = study::criteria_of(designs.goal, design)) {
    members.numbers("figures", *criteria);
    members.counts("missed", study::missed_requirements(designs.goal, *criteria));
  }
}

}  // namespace

void write_trade_off(config::JsonWriter& json, const DesignStudy& designs) {
  constexpr std::size_t kMaxDesigns = 5000;
  PageMembers members{json};
  members.object("trade_off", [&] {
    members.text("objective", designs.goal.objective.path);
    members.flag("least", designs.goal.direction == study::PlanGoal::least);
    members.text("currency", designs.currency);
    members.counts("tightest", requirements_by_tightness(designs));
    members.objects("requirements", designs.goal.requirements, [&](const study::Requirement& requirement) {
      members.text("figure", requirement.figure.path);
      members.text("text", requirement.text);
      if (requirement.work) members.text("label", requirement.figure.name);
      members.number("limit", requirement.condition.limit);
      members.flag("is_upper", requirement.is_upper_limit());
    });
    members.column("axes", designs.sweep->axes(), [](const config::Axis& axis) { return axis.name; });
    std::vector<const study::Design*> ranked = designs.ranked();
    members.count("total", ranked.size());
    ranked.resize(std::min(ranked.size(), kMaxDesigns));
    members.objects("designs", ranked,
                    [&](const study::Design* design) { write_design_of_page(members, designs, *design); });
  });
}

void render_sizing_page(std::ostream& out, const DesignStudy& designs, const Manifest& manifest) {
  const study::SweepConfig& definition = designs.sweep->sweep_config();
  const auto write_data = [&](config::JsonWriter& json, PageMembers& members) {
    members.text("title", definition.description_text);
    write_page_findings(json, findings_of(designs));
    members.text("outcome", study::name_of(designs.result.outcome));
    members.count("runs", designs.run_count());
    write_trade_off(json, designs);
    std::set<std::string> paths;
    for (const study::MetricConfig& metric : definition.metrics) paths.insert(figure_path_of(metric));
    write_page_figures(json, paths);
    TextStream file;
    config::JsonTextWriter file_json{file, config::Layout::indented};
    study::write_sweep_config(definition, file_json);
    write_page_config(json, file.str());
  };
  PagePaths of_base;
  of_base.add_config(config::to_json(designs.sweep->base_document()));
  write_whole_page(out, PageKind::sizing, manifest, write_data, of_base);
}

}  // namespace stakemine::report
