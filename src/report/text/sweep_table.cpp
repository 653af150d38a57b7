// SPDX-License-Identifier: Apache-2.0
/// The table of a sweep for the terminal.
#include "stakemine/report/sweep_report.hpp"
#include "stakemine/report/wording.hpp"

#include "core/printable.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/designs.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/text_width.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::size_t kTableWidth = 120, kColumnGap = 2;

// Keeps both ends, since long labels often differ only at one of them.
std::string shortened_text(const std::string& text, std::size_t most) {
  const std::size_t width = width_of_text(text);
  if (width <= most) return text;
  std::string start, end;
  std::size_t place = 0;
  for (const char byte : text) {
    if (begins_character(byte)) ++place;
    if (place <= (most - 1) / 2) start += byte;
    if (place > width - most / 2) end += byte;
  }
  return start + "…" + end;
}

struct TableColumn {
  std::vector<std::string> cells;  // the head first
  bool gains_from_loss = false;

  [[nodiscard]] std::size_t width() const { return width_of_text(std::ranges::max(cells, {}, width_of_text)); }
  [[nodiscard]] bool is_blank() const {
    return std::all_of(cells.begin() + 1, cells.end(), std::mem_fn(&std::string::empty));
  }
};
using TableColumns = std::vector<TableColumn>;

std::size_t width_of_columns(const TableColumns& columns) {
  std::size_t width = 0;
  for (const TableColumn& column : columns) width += (width > 0 ? kColumnGap : 0) + column.width();
  return width;
}

// Shortens the widest column until all fit.
void narrow_columns(TableColumns& columns, std::size_t most) {
  constexpr std::size_t kNarrowest = 5;
  const TableColumns whole = columns;
  while (width_of_columns(columns) > most) {
    const auto widest = std::ranges::max_element(columns, {}, &TableColumn::width);
    const std::size_t width = widest->width();
    if (width <= kNarrowest) return;
    const std::size_t narrower = std::max(kNarrowest, std::min(width - 1, most));
    std::ranges::transform(whole[static_cast<std::size_t>(widest - columns.begin())].cells, widest->cells.begin(),
                           [&](const std::string& cell) { return shortened_text(cell, narrower); });
  }
}

// Rows that have nothing but their first `axes` columns are left out.
std::string lines_of_columns(const TableColumns& columns, std::size_t axes) {
  std::vector<std::string> lines(columns.front().cells.size());
  for (const TableColumn& column : columns) {
    const std::size_t width = column.width() + (&column == &columns.front() ? 0 : kColumnGap);
    for (std::size_t row = 0; row < lines.size(); ++row)
      lines[row] += std::string(width - width_of_text(column.cells[row]), ' ') + column.cells[row];
  }
  std::string text;
  for (std::size_t row = 0; row < lines.size(); ++row)
    if (std::any_of(columns.begin() + static_cast<std::ptrdiff_t>(axes), columns.end(),
                    [&](const TableColumn& column) { return !column.cells[row].empty(); }))
      text += lines[row].substr(0, lines[row].find_last_not_of(' ') + 1) + '\n';
  return text;
}

// Shares differ by percentage points.
std::string difference_to_baseline(const std::string& path, const study::MeasureSummary& summary) {
  if (!summary.difference) return "";
  const bool is_share = figure_of(path).unit == FigureUnit::share;
  const auto with_sign = [&](double value) {
    if (is_share) return fmt::format("{:+.1f}", 100 * value);
    return (value < 0 ? "-" : value > 0 ? "+" : "") + format_result(path, std::abs(value));
  };
  std::string mean = with_sign(*summary.difference) + (is_share ? " points" : "");
  const auto& interval = summary.difference_student;
  if (!interval || with_sign(interval->low) == with_sign(interval->high)) return mean;
  return fmt::format("{} ({} to {})", mean, with_sign(interval->low), with_sign(interval->high));
}

class SweepColumns {
 public:
  SweepColumns(const SweepReport& report, std::uint64_t rows) : report_(report), judged_(report), rows_(rows) {}

  [[nodiscard]] TableColumns axes() const {
    TableColumns columns;
    for (std::size_t axis = 0; axis < report_.result.axes.size(); ++axis)
      columns.push_back(column(report_.result.axes[axis], [&](auto cell) { return report_.result.cells[cell][axis]; }));
    return columns;
  }

  [[nodiscard]] TableColumn losses() const {
    return column("shards lost", [&](auto cell) {
      const double lost = failed_runs_of(judged_, cell).lost_share();
      return is_loss_shown(lost) ? format_loss(lost) : "";
    });
  }

  // Only the first metric has a column of differences, since a terminal is narrow.
  [[nodiscard]] TableColumns metrics() const {
    const StudyResult& result = report_.result;
    const std::vector<study::MetricConfig>& metrics = report_.sweep->sweep_config().metrics;
    TableColumns columns;
    for (std::size_t measure = 0; measure < result.measures.size(); ++measure) {
      const std::string path = measure < metrics.size() ? figure_path_of(metrics[measure]) : result.measures[measure];
      columns.push_back(column(result.measures[measure], [&](auto cell) {
        const study::MeasureSummary& summary = result.summary(cell, measure);
        return summary.count == 0
                   ? "–"
                   : with_currency(format_estimate(path, summary.mean, summary.student), path, judged_.currency());
      }));
      columns.back().gains_from_loss = experiment::gains_from_loss(path);
      if (measure > 0 || result.cells.size() < 2) continue;
      columns.push_back(column("to baseline", [&](auto cell) {
        return cell == result.baseline ? "baseline" : difference_to_baseline(path, result.summary(cell, measure));
      }));
    }
    // The column of losses explains the runs that only lost too much.
    const TableColumn failures = column("failures", [&](auto cell) {
      const FailedRuns runs = failed_runs_of(judged_, cell);
      return runs.failed > runs.lossy ? runs.text() : "";
    });
    if (!failures.is_blank()) columns.push_back(failures);
    return columns;
  }

 private:
  [[nodiscard]] TableColumn column(const std::string& head,
                                   const std::function<std::string(std::uint64_t)>& text) const {
    TableColumn made{.cells = {printable(head)}};
    for (std::uint64_t cell = 0; cell < rows_; ++cell) made.cells.push_back(printable(text(cell)));
    return made;
  }

  const SweepReport& report_;
  JudgedSweep judged_;
  std::uint64_t rows_;
};

}  // namespace

std::string sweep_table(const SweepReport& report, std::size_t most) {
  if (report.sweep->sweep_config().has_goal()) return design_table(designs_of_sweep(report));
  constexpr std::size_t kWidthOfAxes = 64;
  const std::size_t cells = report.result.cells.size();
  const SweepColumns source{report, std::min(cells, most)};
  TableColumns axes = source.axes();
  narrow_columns(axes, kWidthOfAxes);
  const TableColumn losses = source.losses();
  // Each table repeats the axes, and has the losses if one of its figures gains from them.
  const auto table_of = [&](const TableColumns& metrics) {
    TableColumns columns = axes;
    columns.insert(columns.end(), metrics.begin(), metrics.end());
    if (!losses.is_blank() && std::ranges::any_of(metrics, &TableColumn::gains_from_loss)) columns.push_back(losses);
    return columns;
  };
  std::vector<TableColumns> parts(1);
  for (const TableColumn& metric : source.metrics()) {
    parts.back().push_back(metric);
    if (parts.back().size() == 1 || width_of_columns(table_of(parts.back())) <= kTableWidth) continue;
    parts.back().pop_back();
    parts.push_back({metric});
  }
  std::string text;
  for (const TableColumns& part : parts) {
    TableColumns columns = table_of(part);
    narrow_columns(columns, kTableWidth);
    text += (text.empty() ? "" : "\n") + lines_of_columns(columns, axes.size());
  }
  if (cells > most) text += fmt::format("… and {}: see summary.csv\n", plural(cells - most, "more cell"));
  return text;
}

}  // namespace stakemine::report
