// SPDX-License-Identifier: Apache-2.0
/// Lists the released topics of plans, scaling studies and stress tests. Those of sweeps have their own file.
#include "stakemine/report/advice.hpp"
#include "stakemine/report/plan_report.hpp"
#include "stakemine/report/scale_report.hpp"
#include "stakemine/report/stress_report.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/designs.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/answer/verdicts.hpp"
#include "report/compat/figure_topics.hpp"
#include "report/compat/stored_findings.hpp"
#include "report/text/stress_words.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause stored_mean_of_design(const DesignStudy& designs, const study::Design& design, const study::GoalFigure& figure) {
  const MeanColumn column{figure.path, designs.currency, designs.is_plan ? "plan.csv" : "sweep.csv",
                          designs.metrics[figure.metric]};
  std::vector<std::uint64_t> rows;
  rows.reserve(design.runs.size());
  for (const study::RunView& run : design.runs) rows.push_back(run.row);
  return column.cell(design.observations(figure.metric), rows.size(), config::Value::make_object(), rows)
      .of(designs.name_of(design));
}

void keep_chosen_design(const DesignStudy& designs, Findings& findings) {
  using enum FindingRank;
  const study::Design& chosen = designs.chosen_design();
  std::vector<const study::GoalFigure*> asked{&designs.goal.objective};
  for (const study::Requirement& requirement : designs.goal.requirements)
    if (!requirement.is_implied) asked.push_back(&requirement.figure);
  std::vector<Clause> figures;
  for (const study::GoalFigure* figure : asked) {
    const Clause mean = stored_mean_of_design(designs, chosen, *figure);
    findings.keep(topic_of_figure(figure->path), card, mean);
    figures.push_back(say("{} {}", figure->path, mean));
  }
  findings.keep("machines", card, format_count(designs.servers + designs.aggregators()));
  if (!designs.is_met()) {
    findings.keep("figures", answer, join_clauses(figures, ", "));
    return;
  }
  for (const study::RunView& run : chosen.runs) {
    keep_untimed_messages(run.notes, findings);
    keep_forgery(run.key_figures, findings);
  }
  std::vector<Clause> tied;
  for (const study::Design& other : designs.result.designs)
    if (&other != &chosen && other.has_all_seeds && tied.empty() &&
        study::standing_of(designs.goal, other) == study::standing_of(designs.goal, designs.chosen))
      for (const study::Design* design : {&chosen, &other})
        tied.push_back(
            say("`{}` {}", designs.name_of(*design), stored_mean_of_design(designs, *design, *asked.front())));
  findings.keep("tie", answer, join_clauses(tied, ", "));
}

// Such as "8 nodes: 40.1 ms".
Clause stored_mean_of_size(const ScaleSize& size, const std::string& column) {
  const std::optional<double> mean = size.mean(column);
  if (!mean || !std::isfinite(*mean)) return {};
  const config::Value row = config::Value::make_object({{"nodes", std::to_string(size.nodes())}, {"measure", column}});
  const std::string path = column.starts_with("wait_") ? "round_s" : path_of_scale_column(column);
  return say("{}: {}", plural(size.nodes(), "node"),
             figure_in_table("summary.csv", "estimate", row, *mean, format_result(path, *mean)));
}

Clause stored_curve(const std::vector<ScaleSize>& sizes, const std::string& column) {
  std::vector<Clause> means;
  means.reserve(sizes.size());
  for (const ScaleSize& size : sizes) means.push_back(stored_mean_of_size(size, column));
  return join_clauses(means, ", ");
}

// The sizes that are not clearly slower than the fastest one, if that has such a rival.
std::vector<ScaleSize> sizes_that_tie(const ScaleReport& report, std::vector<ScaleSize> sizes, const char* column) {
  std::erase_if(sizes, [&](const ScaleSize& size) { return report.target && !size.always_reaches_target(); });
  if (sizes.empty() || (!report.target && report.fits.kind != study::ScalingKind::strong)) return {};
  const ScaleSize best = std::ranges::min(sizes, {}, [&](const ScaleSize& size) { return size.mean(column); });
  std::erase_if(sizes, [&](const ScaleSize& size) {
    return study::is_clearly_more(size.estimate(column), best.estimate(column));
  });
  return sizes.size() > 1 ? sizes : std::vector<ScaleSize>{};
}

// The longest come first.
Clause stored_waits(const ScaleReport& report, const ScaleSize& size) {
  std::vector<std::string> columns = report.network.measures;
  std::erase_if(columns,
                [&](const std::string& column) { return !column.starts_with("wait_") || size.mean(column) <= 0.0; });
  std::ranges::stable_sort(columns, std::greater{}, [&](const std::string& column) { return size.mean(column); });
  std::vector<Clause> waits;
  waits.reserve(columns.size());
  for (const std::string& column : columns) waits.push_back(say("{} of {}", column, stored_mean_of_size(size, column)));
  return join_clauses(waits, ", ");
}

void keep_design_change(const study::SizeLimits& size, Findings& findings) {
  const auto change = std::ranges::find(size.remedies, std::optional{study::AdviceKind::design}, &study::Remedy::kind);
  if (change != size.remedies.end() && size.remedies.front().kind == study::AdviceKind::purchase)
    findings.keep("design", FindingRank::basis, set_arguments(change->set));
}

Clause stored_figure_of_cell(const StressReport& report, const stress::StressCell& cell, const char* key,
                             double value) {
  return say("{} {}", key,
             figure_in_summary(fmt::format("cells/{}/{}", &cell - report.cells.data(), key), value,
                               format_count(static_cast<std::uint64_t>(std::llround(value)))));
}

}  // namespace

void keep_untimed_messages(std::span<const experiment::RunNote> notes, Findings& findings) {
  for (const experiment::RunNote& note : notes)
    if (note.kind == "untimed_messages") findings.keep("coordinator", FindingRank::warning, note.text, note.kind);
}

void keep_forgery(std::span<const experiment::KeyFigure> figures, Findings& findings) {
  for (const experiment::KeyFigure& figure : figures)
    if (figure.path.starts_with("quorum/forge") && figure.value > 0)
      findings.keep("forgery", FindingRank::warning, "the chosen design commits forged rounds", "forged_commit");
}

Findings stored_findings(const PlanReport& report) {
  Findings findings = findings_of(report);
  if (report.result.meets)
    for (const study::PlanRun& run : report.result.meets->runs) keep_untimed_messages(run.notes, findings);
  findings.keep("basis", FindingRank::basis, plural(report.plan.seeds, "seed"));
  return findings;
}

Findings stored_findings(const DesignStudy& designs) {
  Findings findings = findings_of(designs);
  if (designs.chosen) keep_chosen_design(designs, findings);
  if (!designs.chosen) findings.keep("outcome", FindingRank::answer, "no design has a result");
  findings.keep(
      "basis", FindingRank::basis,
      say("{}, {}", plural(designs.sweep->sweep_config().repetitions, "seed"), plural(designs.run_count(), "run")));
  return findings;
}

Findings stored_findings(const ScaleReport& report) {
  using enum FindingRank;
  Findings findings = findings_of(report);
  std::vector<ScaleSize> sizes;
  for (std::size_t index = 0; index < report.network.cells.size(); ++index)
    if (const ScaleSize size{report.network, index}; size.runs() > 0) sizes.push_back(size);
  if (sizes.empty()) return findings;
  const char* const measure = report.target ? "time_to_target_s" : "round_time_s";
  findings.keep("time", answer, stored_mean_of_size(sizes.back(), "round_time_s"));
  findings.keep("efficiency", basis, stored_curve(sizes, "efficiency"));
  findings.keep("waits", basis, stored_waits(report, sizes.back()));
  if (report.is_in_real_time) {
    findings.keep("basis", basis, "real times, " + plural(sizes.front().runs(), "seed"));
  } else {
    findings.keep("tie", basis, stored_curve(sizes_that_tie(report, sizes, measure), measure));
  }
  for (const study::TrialRecord& record : report.network.records) keep_untimed_messages(record.notes, findings);
  if (report.search.sizes.empty()) return findings;
  findings.keep("limit", answer, stored_mean_of_size(sizes.back(), "round_time_s"));
  if (report.target) findings.keep("sizes", answer, stored_curve(sizes, measure));
  keep_design_change(report.search.sizes.front(), findings);
  return findings;
}

Findings stored_findings(const StressReport& report) {
  using enum FindingRank;
  Findings findings = findings_of(report);
  std::vector<Clause> rates;
  for (const stress::StressCell& cell : report.cells) {
    rates.push_back(stored_figure_of_cell(report, cell, "messages_a_second", cell.messages_a_second));
    if (report.load == "network" && cell.is_out_of_time)
      findings.keep("duration", basis,
                    stored_figure_of_cell(report, cell, "messages", static_cast<double>(cell.messages)));
  }
  if (rates.size() > 1) findings.keep("spread", basis, join_clauses(rates, ", "));
  if (const stress::StressCell* const cell = fullest_cell(report)) {
    const auto figure = [&](const char* key, std::uint64_t count) {
      return stored_figure_of_cell(report, *cell, key, static_cast<double>(count));
    };
    findings.keep("mailboxes", line,
                  say("{}, {}, {}", figure("mailboxes/capacity", cell->queues->bounds->capacity),
                      figure("mailboxes/deepest", cell->queues->deepest),
                      figure("mailboxes/mailbox_bound", cell->queues->bounds->mailbox_bound)));
  }
  return findings;
}

}  // namespace stakemine::report
