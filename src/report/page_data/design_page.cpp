// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/design_page.hpp"

#include "stakemine/report/json_members.hpp"
#include "stakemine/report/metrics.hpp"

#include "core/text_stream.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/page_parts.hpp"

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
    const study::Requirement& one = goal.requirements[i];
    const double value = (*designs.chosen)[i + 1];
    const study::TradeOff trade_off =
        designs.is_met() ? designs.trade_offs[i] : study::TradeOff{.binds = !one.holds(value)};
    const std::optional<double> looser =
        trade_off.looser ? designs.result.designs[*trade_off.looser].mean(goal.objective.metric) : std::nullopt;
    keys.emplace_back(one.is_implied, !trade_off.binds, looser ? -goal.gain(*looser, designs.chosen->front()) : 0,
                      one.distance(value), i);
  }
  std::ranges::sort(keys);
  std::vector<std::size_t> order;
  order.reserve(keys.size());
  for (const auto& key : keys) order.push_back(std::get<std::size_t>(key));
  return order;
}

void write_design_of_page(config::JsonWriter& json, const DesignStudy& designs, const study::Design& design) {
  JsonMembers members{json};
  json.begin_object();
  members.texts("labels", design.labels);
  members.count("seeds", design.runs.size());
  members.text("fault", designs.fault_of(design));
  members.text("verdict", designs.verdict_on(design));
  if (designs.result.chosen && &design == &designs.chosen_design()) members.flag("chosen", true);
  if (const std::optional<study::Criteria> criteria = study::criteria_of(designs.goal, design)) {
    members.numbers("figures", *criteria);
    members.counts("missed", study::missed_requirements(designs.goal, *criteria));
  }
  json.end_object();
}

}  // namespace

void write_trade_off(config::JsonWriter& json, const DesignStudy& designs) {
  constexpr std::size_t kMostDesigns = 5000;
  JsonMembers members{json};
  json.key("trade_off");
  json.begin_object();
  members.text("objective", designs.goal.objective.path);
  members.flag("least", designs.goal.direction == study::PlanGoal::least);
  members.text("currency", designs.currency);
  members.counts("tightest", requirements_by_tightness(designs));
  json.key("requirements");
  json.begin_array();
  for (const study::Requirement& requirement : designs.goal.requirements) {
    json.begin_object();
    members.text("figure", requirement.figure.path);
    members.text("text", requirement.text);
    if (requirement.work) members.text("label", requirement.figure.name);
    members.number("limit", requirement.condition.limit);
    members.flag("is_upper", requirement.is_upper_limit());
    json.end_object();
  }
  json.end_array();
  std::vector<std::string> axes;
  for (const config::Axis& axis : designs.sweep->axes()) axes.push_back(axis.name);
  members.texts("axes", axes);
  std::vector<const study::Design*> ranked = designs.ranked();
  members.count("total", ranked.size());
  ranked.resize(std::min(ranked.size(), kMostDesigns));
  json.key("designs");
  json.begin_array();
  for (const study::Design* one : ranked) write_design_of_page(json, designs, *one);
  json.end_array();
  json.end_object();
}

void render_sizing_page(std::ostream& out, const DesignStudy& designs, const Manifest& manifest) {
  const study::SweepConfig& definition = designs.sweep->sweep_config();
  TextStream text;
  config::JsonTextWriter json{text, config::Layout::compact};
  JsonMembers members{json};
  json.begin_object();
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
  write_page_origin(json, manifest);
  json.end_object();
  assemble_page(out, PageKind::sizing, without_markup(std::move(text).str()));
}

}  // namespace stakemine::report
