// SPDX-License-Identifier: Apache-2.0
#include "report/text/scale_terminal.hpp"

#include "stakemine/report/advice.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/scale_advice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/labelled_lines.hpp"
#include "report/text/limit_words.hpp"
#include "report/text/text_width.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr const char* kNoValue = "–";

std::ptrdiff_t line_count(const std::string& text) {
  return std::ranges::count(text, '\n');
}

std::string paragraph_of(const std::vector<std::string>& sentences) {
  return narrow_lines(join_clauses({sentences.begin(), sentences.end()}, " ").text);
}

// It has a row for each size. Under the wall clock, each number of threads has its own.
class CurveTable {
 public:
  explicit CurveTable(const ScaleReport& report) : report_(report) {
    const std::size_t threads = std::max<std::size_t>(1, report.network_by_threads.size());
    for (std::size_t size = 0; size < report.network.cells.size(); ++size)
      for (std::size_t place = 0; place < threads; ++place)
        rows_.emplace_back(threads > 1 ? report.network_by_threads[place] : report.network, size);
    lines_.resize(1 + rows_.size());
    add("nodes", [](const ScaleSize& size) { return format_count(size.nodes()); });
    if (threads > 1)
      add("threads", [&](const ScaleSize& size) {
        return report.simulator.cells[static_cast<std::size_t>(&size - rows_.data())][1];
      });
    add("round", [&](const ScaleSize& size) {
      return size.runs() > 0 ? mean_time_text(report, size.summary("round_time_s")) : kNoValue;
    });
    add_mean("speed-up", "speed_up", cost_figure);
    add_mean("efficiency", "efficiency", efficiency_text);
    const auto loses = [](const ScaleSize& size) { return is_loss_shown(size.mean("lost_share").value_or(0)); };
    if (std::ranges::any_of(rows_, loses)) add_mean("shards lost", "lost_share", format_loss);
    if (report.target) add_target();
    if (!report.quality.empty())
      add_mean(quality_label(report), report.quality, [&](double value) { return quality_text(report, value); });
  }

  [[nodiscard]] std::string text() const {
    std::string text;
    for (const std::string& line : lines_) text += line.substr(0, line.find_last_not_of(' ') + 1) + '\n';
    return text;
  }

 private:
  enum class Align : std::uint8_t { right, left };

  void add(const std::string& head, const std::function<std::string(const ScaleSize&)>& cell_of,
           Align align = Align::right) {
    std::vector<std::string> cells{head};
    for (const ScaleSize& size : rows_) cells.push_back(cell_of(size));
    const std::size_t width = width_of_text(std::ranges::max(cells, {}, width_of_text));
    for (std::size_t row = 0; row < cells.size(); ++row) {
      const std::string gap(width - width_of_text(cells[row]), ' ');
      lines_[row] += (align == Align::right ? gap + cells[row] : cells[row] + gap) + "  ";
    }
  }

  // Leaves the column out if no size has the figure.
  void add_mean(const std::string& head, const std::string& measure, const std::function<std::string(double)>& write) {
    if (std::ranges::none_of(rows_, [&](const ScaleSize& size) { return size.mean(measure).has_value(); })) return;
    add(head, [&](const ScaleSize& size) { return size.mean(measure) ? write(*size.mean(measure)) : kNoValue; });
  }

  [[nodiscard]] std::string time_to_target(const ScaleSize& size) const {
    const study::MeasureSummary time_s = size.summary("time_to_target_s");
    if (size.runs() == 0) return kNoValue;
    if (size.always_reaches_target()) return mean_time_text(report_, time_s);
    if (time_s.count > 0) return fmt::format("reached in {} of {}", time_s.count, plural(size.runs(), "run"));
    const std::optional<double> quality = size.mean(report_.quality);
    return quality ? fmt::format("not reached ({})", quality_text(report_, *quality)) : "not reached";
  }

  void add_target() {
    add("rounds", [](const ScaleSize& size) {
      const std::optional<double> rounds = size.mean(size.always_reaches_target() ? "rounds_to_target" : "rounds");
      return rounds ? cost_figure(*rounds) : kNoValue;
    });
    const std::string target = target_words(report_);
    add(
        target.starts_with('`') ? "time to target" : "time to " + target,
        [&](const ScaleSize& size) { return time_to_target(size); }, Align::left);
  }

  const ScaleReport& report_;
  std::vector<ScaleSize> rows_;
  std::vector<std::string> lines_;
};

// The factor, and beside it the arguments. They continue on further lines as in a shell.
std::string lines_of_change(const std::string& factor, const study::Remedy& remedy) {
  constexpr std::size_t kWidth = 98;
  constexpr std::ptrdiff_t kMostLines = 3;
  const std::string start = fmt::format("  {}  ", factor), indent(width_of_text(start), ' ');
  std::string text, line = start;
  for (const config::Override& change : remedy.set) {
    const std::string argument = set_arguments({&change, 1});
    if (&change != &remedy.set.front() && width_of_text(line) + width_of_text(argument) > kWidth)
      text += std::exchange(line, indent) + "\\\n";
    line += argument + ' ';
  }
  line.back() = '\n';
  text += line;
  if (line_count(text) > kMostLines || width_of_text(line) > kWidth + 3)
    text = fmt::format("{}{}: see {}\n", start, plural(remedy.set.size(), "field"), kAdviceName);
  const std::string loss = loss_words(remedy.lost_share);
  const std::string note = join_clauses({loss.empty() ? "" : "With " + loss + ".", remedy.caution}, " ").text;
  return text + narrow_lines(note, indent.size());
}

std::string factor_of_change(const RankedRemedy& one) {
  if (!one.remedy->factor) return "does useful work";
  std::string factor = factor_text(one.remedy->factor->value) + " times as fast";
  if (!one.time_to_target_s) return factor;
  return fmt::format("{} in {}, {}", plural(one.nodes, "node"), format_duration(*one.time_to_target_s), factor);
}

}  // namespace

std::vector<std::string> thread_sentences(const ScaleReport& report) {
  const StudyResult& runs = report.simulator;
  const std::uint64_t threads = runs.cells.size() / report.network.cells.size(), first = runs.cells.size() - threads;
  const auto on_threads = [&](std::uint64_t cell) {
    const study::MeasureSummary& time_s = runs.summary(cell, 0);
    return fmt::format("{} on {}", format_estimate("round_s", time_s.mean, time_s.student),
                       runs.cells[cell][1] == "all" ? "all cores" : plural(std::stoull(runs.cells[cell][1]), "thread"));
  };
  std::uint64_t fewest = first;  // It is compared with itself.
  for (std::uint64_t cell = first; cell < runs.cells.size(); ++cell)
    if (runs.summary(cell, runs.measures.size() - 1).mean == 1) fewest = cell;
  std::vector<std::string> sentences;
  for (std::uint64_t cell = first; cell < runs.cells.size(); ++cell) {
    const study::MeasureSummary &base = runs.summary(fewest, 0), &own = runs.summary(cell, 0);
    if (cell == fewest || base.count == 0 || own.count == 0) continue;
    std::string verdict = "single runs show no spread, so use more `--repetitions`";
    if (base.student && own.student) {
      const bool differs = own.student->high < base.student->low || base.student->high < own.student->low;
      verdict = differs ? format_significant(base.mean / own.mean) + " times as fast" : "no clear difference";
    }
    sentences.push_back(fmt::format("Simulating {} takes {}, and {}: {}.",
                                    plural(std::stoull(runs.cells[cell][0]), "node"), on_threads(fewest),
                                    on_threads(cell), verdict));
  }
  return sentences;
}

std::string curve_text(const ScaleReport& report) {
  using enum FindingRank;
  const Findings findings = curve_findings(report);
  std::string text = paragraph_of(findings.texts({answer, warning})) + '\n' + CurveTable{report}.text();
  text += paragraph_of(findings.texts({basis}));
  if (const std::string threads = paragraph_of(thread_sentences(report)); !threads.empty()) text += '\n' + threads;
  return text;
}

std::string advice_text(const ScaleReport& report) {
  // The curve of four sizes, the advice and two lines about the page together fill a terminal.
  constexpr std::ptrdiff_t kLinesOfAnswer = 22, kUsualSizes = 4;
  constexpr std::size_t kMostChanges = 3;
  const ScaleAdvice advice = advice_of(report);
  const std::vector<RankedRemedy>& changes = advice.changes;
  const std::string nodes = changes.empty() ? "" : plural(changes.front().nodes, "node");
  const bool names_size =
      changes.empty() || changes.front().time_to_target_s || advice.limit.find(nodes) != std::string::npos;
  std::string text = paragraph_of({advice.limit, names_size ? "" : "With " + nodes + ":"});
  const std::string end = paragraph_of({advice.missed, advice.noise});
  const std::ptrdiff_t room = kLinesOfAnswer - 1 - line_count(curve_text(report)) - line_count(end) +
                              std::max<std::ptrdiff_t>(0, std::ssize(report.network.cells) - kUsualSizes);
  std::size_t width = 0;
  const std::span shown = std::span{changes}.first(std::min(kMostChanges, changes.size()));
  for (const RankedRemedy& one : shown) width = std::max(width, factor_of_change(one).size());
  for (const RankedRemedy& one : shown) {
    const std::string lines = lines_of_change(fmt::format("{:>{}}", factor_of_change(one), width), *one.remedy);
    if (&one != &shown.front() && line_count(text) + line_count(lines) > room) break;
    text += lines;
  }
  text += end;
  return text.empty() ? text : '\n' + text;
}

std::string details_text(const ScaleReport& report) {
  const std::vector<std::string> shown = curve_findings(report).texts({FindingRank::basis});
  std::vector<std::string> basis = findings_of(report).texts({FindingRank::basis});
  std::erase_if(basis, [&](const std::string& sentence) { return std::ranges::count(shown, sentence) > 0; });
  std::string text;
  for (const std::string& part : {paragraph_of(basis), limits_table(report)})
    if (!part.empty()) text += '\n' + part;
  text += '\n' + scale_table_head();
  for (std::uint64_t cell = 0; cell < report.simulator.cells.size(); ++cell) text += scale_table_line(report, cell);
  std::vector<std::string> sentences = describe(report);
  sentences.resize(sentences.size() - thread_sentences(report).size());  // They follow the curve.
  return text + '\n' + paragraph_of(sentences);
}

}  // namespace stakemine::report
