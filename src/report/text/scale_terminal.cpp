// SPDX-License-Identifier: Apache-2.0
#include "report/text/scale_terminal.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/result_text.hpp"
#include "report/text/table.hpp"
#include "report/text/wording.hpp"

#include <array>

namespace stakemine::report {

// Real times are no stored findings, because those depend on config and seed alone.
std::string curve_text(const ScaleReport& report) {
  Findings findings = curve_findings(report, CurveStage::measured);
  const StudyResult& runs = report.simulator;
  const std::size_t threads = runs.cells.size() / report.network.cells.size();
  ResultTable table{.topic = "threads",
                    .caption = "simulating " + plural(std::stoull(runs.cells.back()[0]), "node") + " on this machine",
                    .heads = {"threads", "real time", "speed-up by threads"}};
  for (std::size_t cell = runs.cells.size() - threads; threads > 1 && cell < runs.cells.size(); ++cell) {
    const study::MeasureSummary &time_s = runs.summary(cell, 0), &gain = runs.summary(cell, runs.measures.size() - 1);
    if (gain.count > 0)
      table.rows.push_back({runs.cells[cell][1], number_cell("round_s", time_s.mean, time_s.student),
                            number_cell("speed_up", gain.mean, gain.student)});
  }
  findings.add(std::move(table));
  return result_text(findings);
}

std::string advice_text(const ScaleReport& report, const std::string& folder, CommandLanguage language) {
  std::vector<ResultPart> parts = with_advice(report, long_run_findings(report), folder).parts();
  if (language == CommandLanguage::python) parts = with_python_calls(std::move(parts));
  const std::string text = result_text("", parts, Verbosity::brief, terminal_width());
  return text.empty() ? text : '\n' + text;
}

std::string progress_text(const study::SearchProgress& progress) {
  constexpr std::array kStages{"removing limits", "trying settings", "racing designs", "confirming", "listing changes"};
  std::string stage = kStages.at(static_cast<std::size_t>(progress.stage()));
  const std::optional<study::DecidedDesign>& best = progress.best();
  if (!best) return stage;
  return stage + "; best so far: " + plural(best->nodes, "node") + ", " + format_result("round_s", best->time_s);
}

std::string details_text(const ScaleReport& report) {
  std::vector<ResultPart> details = findings_of(report).parts();
  std::erase_if(details, [](const ResultPart& part) {
    return part.rank != FindingRank::detail &&
           (part.spare.empty() || fits_in_one_piece(part.cells(), terminal_width()));
  });
  std::string text = (details.empty() ? "" : "\n") + result_text("", details, Verbosity::verbose, terminal_width());
  ResultTable table{.heads = {"nodes", "threads", "round time", "speed-up", "parallel efficiency", "hub utilisation",
                              "messages per round", "bytes per round", "real time per run", "messages per second",
                              "real time per miner and round", "peak memory"}};
  for (std::uint64_t cell = 0; cell < report.simulator.cells.size(); ++cell)
    table.rows.push_back(simulator_row(report, cell));
  text += '\n' + table_text(std::move(table));
  for (const std::string& sentence : describe(report)) text += wrapped_lines("  ", sentence, 2);
  return text;
}

}  // namespace stakemine::report
