// SPDX-License-Identifier: Apache-2.0
#include "report/answer/best_curve.hpp"

#include "report/answer/decision_effects.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/text/wording.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace stakemine::report {
namespace {

using study::BestPoint;

std::string words_of_settings(const study::Decision& decision, const BestPoint& best) {
  if (best.settings == BestPoint::Settings::as_written) return "as written";
  if (best.settings == BestPoint::Settings::of_decision) return "of the decision";
  return "of " + plural(decision.fastest_nodes, "node");
}

}  // namespace

void add_best_curve(const ScaleReport& report, Findings& findings) {
  const study::Decision& decision = *report.search.decision;
  const std::vector<BestPoint>& curve = decision.best_curve;
  const auto is_as_written = [](const BestPoint& best) { return best.settings == BestPoint::Settings::as_written; };
  if (curve.size() < 2 || std::ranges::all_of(curve, is_as_written)) return;

  const auto has_loss = [](const BestPoint& best) { return best.point.lost_work > 0; };
  const std::string time = report.target ? "time to " + target_words(report) : "round time";
  ResultTable table{.topic = "best curve", .caption = time + " with the best settings that were tried at each size"};
  const auto is_slower = [](const BestPoint& best) { return best.written_s && best.point.time_s > *best.written_s; };
  if (std::ranges::any_of(curve, is_slower)) table.caption += "; slower settings are better if they lose less work";
  table.add_column("nodes", curve, [](const BestPoint& best) { return format_count(best.point.nodes); });
  table.add_column("as written", curve,
                   [&](const BestPoint& best) { return best.written_s ? decided_time(report, *best.written_s) : "–"; });
  table.add_column("best", curve, [&](const BestPoint& best) { return decided_time(report, best.point.time_s); });
  if (is_ranked_by_throughput(report))
    table.add_column("throughput", curve,
                     [&](const BestPoint& best) { return throughput_words(report, best.point.throughput); });
  if (std::ranges::any_of(curve, has_loss))
    table.add_column("lost work", curve, [](const BestPoint& best) { return format_percent(best.point.lost_work); });
  table.add_words("settings", curve, [&](const BestPoint& best) { return words_of_settings(decision, best); });
  findings.add(std::move(table));
}

std::vector<CellColumn> columns_of_best_curve(const ScaleReport& report) {
  const study::Decision* const decision = report.search.decision.get();
  if (decision == nullptr || !decision->own) return {};
  CellColumn times{report.target ? "best_time_to_target_s" : "best_round_time_s", {}};
  CellColumn settings{"best_settings", {}};
  for (std::size_t cell = 0; cell < report.network.cells.size(); ++cell) {
    const auto nodes_of_point = [](const BestPoint& best) { return best.point.nodes; };
    const auto best = std::ranges::find(decision->best_curve, ScaleSize{report.network, cell}.nodes(), nodes_of_point);
    const bool has_result = best != decision->best_curve.end();
    times.texts.push_back(has_result ? fmt::to_string(best->point.time_s) : "");
    settings.texts.push_back(has_result ? words_of_settings(*decision, *best) : "");
  }
  return {times, settings};
}

}  // namespace stakemine::report
