// SPDX-License-Identifier: Apache-2.0
#include "report/answer/decision_effects.hpp"

#include "stakemine/config/changes.hpp"

#include "experiment/summary/key_figures.hpp"
#include "input/text/known_units.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/long_run.hpp"
#include "study/runs/changes.hpp"

#include <algorithm>
#include <array>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::DecisionLine;
using study::Harm;

// A line states these figures whether or not they get worse (decision_notes.cpp).
bool is_always_stated(const ScaleReport& report, const Harm& harm) {
  constexpr std::array kStated{"lost_share", "lost_work_share", "verification/error_rate", "cost/total",
                               experiment::kMissedRatingsPath};
  const bool is_quality = !report.quality.empty() && harm.figure == path_of_scale_column(report.quality);
  return is_quality || std::ranges::count(kStated, harm.figure) > 0;
}

// A line has other words for these warnings.
bool is_always_stated(const experiment::RunNote& warning) {
  constexpr std::array kStated{"idle_miners", "unusual_outages"};
  return std::ranges::count(kStated, warning.kind) > 0;
}

Clause changed_figure(const Harm& change) {
  const std::string& path = change.figure;
  return say("{} {} instead of {}", figure_of(path).label, format_result(path, change.mean.after),
             format_result(path, change.mean.before));
}

Clause harms_of_settings(const ScaleReport& report, const DecisionLine& line) {
  std::vector<Clause> figures;
  for (const Harm& harm : line.side_effects.harms)
    if (!is_always_stated(report, harm)) figures.push_back(changed_figure(harm));
  return figures.empty() ? Clause{} : say("Worse than as written: {}.", join_clauses(figures, "; "));
}

// Quotes a single warning. Several would fill the screen, and a run of the design prints them.
Clause new_warnings_of_line(const DecisionLine& line) {
  std::vector<experiment::RunNote> warnings = line.side_effects.new_warnings;
  std::erase_if(warnings, [](const experiment::RunNote& warning) { return is_always_stated(warning); });
  if (warnings.empty()) return {};
  if (warnings.size() == 1) return say("New warning `{}`: {}.", warnings.front().kind, warnings.front().text);
  std::vector<std::string> kinds;
  for (const experiment::RunNote& warning : warnings) kinds.push_back("`" + warning.kind + "`");
  return say("New warnings, which its run explains: {}.", listed_words(kinds));
}

// Names the size of the table at which the settings of the line save the most work. It is empty if they save none.
Clause work_saved_at_other_size(const ScaleReport& report, const DecisionLine& line) {
  Clause text;
  double most = study::kLeastDifference;
  for (std::size_t index = 0; index < report.network.cells.size(); ++index) {
    const ScaleSize size{report.network, index};
    const auto changed = std::ranges::find(line.curve, size.nodes(), &study::CurvePoint::nodes);
    const double written = size.mean("lost_work_share").value_or(size.mean("lost_share").value_or(0));
    if (changed == line.curve.end() || written - changed->lost_work <= most) continue;
    most = written - changed->lost_work;
    text = say("at {}, the lost work falls from {} to {}", plural(size.nodes(), "node"), format_percent(written),
               format_percent(changed->lost_work));
  }
  return text;
}

bool adds_retries(const config::Override& change) {
  return config::pointer_of(change.path) == "/protocol/reassign" && change.value.number() > 0;
}

// Returns the round time that the size of the line has as written in longer runs, if a warm-up hides it.
std::optional<double> written_long_run_s(const ScaleReport& report, const DecisionLine& line) {
  const auto size = std::ranges::find(report.search.sizes, line.design.nodes, &study::SizeLimits::nodes);
  if (size == report.search.sizes.end() || size->long_run == nullptr) return std::nullopt;
  return size->long_run->differing_value("round_s");
}

// Returns the gain of a line that a warm-up hides; empty if it has none.
Clause gain_in_longer_runs(const ScaleReport& report, const DecisionLine& line) {
  const double later_s = line.long_run_s.value_or(line.design.time_s);
  const std::optional<double> written_later_s = written_long_run_s(report, line);
  if (line.longer == nullptr || !written_later_s) return {};
  if (*written_later_s <= (1 + study::kNotableDrift) * later_s) return {};
  return say("{} a round in longer runs instead of {}", decided_time(report, later_s),
             decided_time(report, *written_later_s));
}

// A small gain does not explain a change whose real gain shows only in longer runs.
Clause reason_with_small_gain(const ScaleReport& report, const DecisionLine& line, double written_s) {
  if (written_s > (1 + study::kNotableDrift) * line.design.time_s) return {};
  const Clause gain = gain_in_longer_runs(report, line);
  if (gain.empty()) return {};
  return say("It saves little time in these runs, but it takes {}.", gain);
}

std::vector<Clause> benefits_of_line(const ScaleReport& report, const DecisionLine& line,
                                     const study::CurvePoint& written) {
  std::vector<Clause> benefits;
  if (const Clause gain = gain_in_longer_runs(report, line); !gain.empty()) benefits.push_back(gain);
  if (!report.target && written.throughput > 0 && line.throughput > (1 + study::kLeastDifference) * written.throughput)
    benefits.push_back(say("{} the useful work in a second", factor_text(line.throughput / written.throughput)));
  if (written.lost_work > line.design.lost_work_share)
    benefits.push_back(changed_figure({"lost_share", {written.lost_work, line.design.lost_work_share}}));
  if (written.wrong_share > line.wrong_share + study::kLeastDifference)
    benefits.push_back(say("wrong or unused work {} instead of {}", format_percent(line.wrong_share),
                           format_percent(written.wrong_share)));
  for (const Harm& benefit : line.side_effects.benefits)
    if (!benefit.figure.starts_with("lost_")) benefits.push_back(changed_figure(benefit));
  return benefits;
}

// Returns the point of the next smaller listed size with the settings of the line; null if there is none.
const study::CurvePoint* next_smaller_size(const study::Decision& decision, const DecisionLine& line) {
  const study::CurvePoint* found = nullptr;
  for (const study::CurvePoint& point : line.design.set.empty() ? decision.as_written : line.curve)
    if (point.nodes < line.design.nodes && point.throughput > 0) found = &point;
  return found;
}

}  // namespace

bool is_ranked_by_throughput(const ScaleReport& report) {
  return !report.target && report.network.cells.size() > 1 && report.fits.kind != study::ScalingKind::strong;
}

std::string throughput_words(const ScaleReport& report, double throughput) {
  if (!report.search.decision->counts_flop) return format_result("useful_rate", throughput) + " shards/s";
  return config::format_rounded_quantity(study::with_digits(throughput, 3), config::Dimension::speed);
}

Clause throughput_of_line(const ScaleReport& report, const DecisionLine& line) {
  if (!is_ranked_by_throughput(report)) return {};
  Clause text = say("Its throughput is {}", throughput_words(report, line.throughput));
  // A further line is compared with the decision, and not with its own smaller size.
  const study::Decision& decision = *report.search.decision;
  const study::CurvePoint* const smaller = &line == &*decision.own ? next_smaller_size(decision, line) : nullptr;
  if (smaller != nullptr)
    text += say(", {} that of {}{}", factor_text(line.throughput / smaller->throughput), plural(smaller->nodes, "node"),
                line.design.set.empty() ? "" : " with the same changes");
  return text += ".";
}

std::vector<Clause> side_effects_of_line(const ScaleReport& report, const DecisionLine& line) {
  std::vector<Clause> notes{harms_of_settings(report, line)};
  for (const auto& [harm, nodes] : line.side_effects.harms_of_size)
    if (!is_always_stated(report, harm))
      notes.push_back(say("Worse than with {}: {}.", plural(nodes, "node"), changed_figure(harm)));
  notes.push_back(new_warnings_of_line(line));
  return notes;
}

// Under faults, the search prefers retries even if none of its runs needs them.
Clause reason_without_gain(const ScaleReport& report, const DecisionLine& line) {
  const study::DecidedDesign& design = line.design;
  if (!line.as_written) return {};
  const study::CurvePoint& written = *line.as_written;
  const bool saves_time = written.time_s > (1 + study::kLeastDifference) * design.time_s;
  if (saves_time) return reason_with_small_gain(report, line, written.time_s);
  // Its rounds may be longer only because they hold more work.
  if (is_ranked_by_throughput(report) && written.throughput > 0 &&
      line.throughput > (1 + study::kNotableDrift) * written.throughput)
    return say("It does {} the useful work in a second.", factor_text(line.throughput / written.throughput));
  const bool is_slower = design.time_s > (1 + study::kLeastDifference) * written.time_s;
  Clause fact =
      design.set.size() == 1 ? "The change saves no time in these runs" : "The changes save no time in these runs";
  if (is_slower) fact = say("It is slower than as written, by {}", format_percent(design.time_s / written.time_s - 1));
  const std::vector<Clause> benefits = benefits_of_line(report, line, written);
  if (!benefits.empty()) return say("{}. In return: {}.", fact, join_clauses(benefits, "; "));
  const Clause purpose = std::ranges::any_of(design.set, adds_retries) ? "retries protect against your faults" : "";
  const Clause reason = join_clauses({purpose, work_saved_at_other_size(report, line)}, ": ");
  // Runs that have missed a fault cannot show what the changes save when it strikes.
  if (reason.empty() && !is_slower && line.doubts.ruling == study::Ruling::rare_fault) return {};
  return say("{}{}{}.", fact, reason.empty() ? "" : ", but ", reason);
}

}  // namespace stakemine::report
