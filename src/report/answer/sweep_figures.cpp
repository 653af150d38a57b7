// SPDX-License-Identifier: Apache-2.0
#include "report/answer/sweep_figures.hpp"

#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/text/judgement_words.hpp"

#include <numeric>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

config::Value rows_with_labels(const study::Sweep& sweep, std::uint64_t cell, const std::vector<std::size_t>& axes) {
  config::Value labels = config::Value::make_object();
  for (const std::size_t axis : axes)
    labels.set(sweep.axes()[axis].name, sweep.axes()[axis].points[sweep.points(cell)[axis]].label);
  return labels;
}

// As in the charts, the mean of a cell is that of all its runs that have the first metric.
Clause card_of_cell(const SweepReport& report, const JudgedSweep& judged, std::uint64_t cell) {
  const study::Sweep& sweep = judged.sweep();
  const double mean = report.result.summary(cell, 0).mean;
  ShownFigure figure = figure_in_table(
      "sweep.csv", report.result.measures.front(), rows_with_labels(sweep, cell, all_axes(sweep)), mean,
      with_currency(format_result(judged.figure().path, mean), judged.figure().path, judged.currency()));
  figure.subject = sweep.name(cell);
  return say("{}: {}{}", figure, sweep.name(cell),
             judged.gains_from_loss() ? loss_beside(failed_runs_of(judged, cell).lost_share()) : "");
}

}  // namespace

std::string figure_name(const JudgedSweep& judged) {
  return judged.replacement().empty() ? metric_name(judged, 0) : judged.figure().label;
}

std::string metric_name(const JudgedSweep& judged, std::size_t metric) {
  const study::MetricConfig& given = judged.sweep().sweep_config().metrics[metric];
  const ResultFigure figure = figure_of(figure_path_of(given));
  if (figure.path.find('*') != std::string::npos)
    return fmt::format("`{}`", given.name.empty() ? figure_path_of(given) : given.name);
  return figure.label + (given.round ? fmt::format(" in round {}", *given.round) : "");
}

Clause mean_of_candidate(const SweepReport& report, const JudgedSweep& judged, const Candidate& candidate,
                         const std::vector<std::size_t>& axes) {
  return mean_of_metric(report, judged, candidate, axes, 0);
}

Clause mean_of_metric(const SweepReport& report, const JudgedSweep& judged, const Candidate& candidate,
                      const std::vector<std::size_t>& axes, std::size_t metric) {
  const ResultFigure figure =
      metric == 0 ? judged.figure() : figure_of(figure_path_of(judged.sweep().sweep_config().metrics[metric]));
  std::vector<double> by_seed;
  for (const auto& [seed, value] : candidate.means) by_seed.push_back(value);
  Clause mean = with_currency(
      format_estimate(figure.path, candidate.mean, statistics::student_interval(by_seed, range_of(figure.unit))),
      figure.path, judged.currency());
  if (metric > 0 || judged.replacement().empty()) {  // Otherwise only the journal has the figure.
    ShownFigure shown =
        figure_in_table(report.is_check ? kNewSeedsName : "sweep.csv", report.result.measures[metric],
                        rows_with_labels(judged.sweep(), candidate.cell, axes), candidate.mean, mean.text);
    shown.subject = candidate.name;
    if (report.is_check || candidate.rows.size() < candidate.failures.runs)
      shown.place.set("rows", config::Value::Array(candidate.rows.begin(), candidate.rows.end()));
    mean.figures.push_back(std::move(shown));
  }
  const bool shows_loss = judged.gains_from_loss() || experiment::gains_from_loss(figure.path);
  return mean += shows_loss ? loss_beside(candidate.lost_share) : "";
}

std::vector<std::size_t> all_axes(const study::Sweep& sweep) {
  std::vector<std::size_t> axes(sweep.axes().size());
  std::iota(axes.begin(), axes.end(), std::size_t{0});
  return axes;
}

void find_sweep_cards(const SweepReport& report, const JudgedSweep& judged, Findings& findings) {
  const Better better = judged.figure().better;
  const auto merit = [&](std::uint64_t cell) {
    return (better == Better::lower ? -1 : 1) * report.result.summary(cell, 0).mean;
  };
  std::optional<std::uint64_t> best, worst, first_failed;
  std::uint64_t failed = 0;
  for (std::uint64_t cell = 0; cell < judged.sweep().cell_count(); ++cell) {
    const bool has_failed = failed_runs_of(judged, cell).failed > 0;
    if (has_failed && failed++ == 0) first_failed = cell;
    if (report.result.summary(cell, 0).count == 0 || !judged.replacement().empty()) continue;
    if ((!has_failed || better == Better::neither) && (!best || merit(cell) > merit(*best))) best = cell;
    if (!worst || merit(cell) < merit(*worst)) worst = cell;
  }
  std::string name = figure_name(judged);
  std::erase(name, '`');
  if (best)
    findings.add((better == Better::neither ? "highest " : "best ") + name, FindingRank::card,
                 card_of_cell(report, judged, *best));
  if (worst && worst != best)
    findings.add((better == Better::neither ? "lowest " : "worst ") + name, FindingRank::card,
                 card_of_cell(report, judged, *worst));
  Clause failures = say("{} of {}", format_count(failed), format_count(judged.sweep().cell_count()));
  if (first_failed)
    failures += say(": {} {}", judged.sweep().name(*first_failed), failed_runs_of(judged, *first_failed).text());
  findings.add("cells with failed runs", FindingRank::card, failures);
}

}  // namespace stakemine::report
