// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/result_figures.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/protocol/round_metrics.hpp"

#include "report/store/figure_table.hpp"
#include "report/store/work_metric_path.hpp"

#include <algorithm>
#include <limits>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::string_view kRoundColumns = "rounds.csv/", kCombinedColumns = "metrics/";

std::string_view combination_of(protocol::Combine combine) {
  switch (combine) {
    case protocol::Combine::sum:
      return "sum over all rounds";
    case protocol::Combine::mean:
      return "mean over all rounds";
    case protocol::Combine::last:
      return "last value";
    case protocol::Combine::maximum:
      return "maximum over all rounds";
  }
  STAKEMINE_ASSERT(false, "all values of Combine are handled");
}

FigureUnit figure_unit_of(const protocol::Metric& metric) {
  if (metric.unit.empty()) return FigureUnit::signed_number;
  if (metric.unit == "s") return FigureUnit::seconds;
  return metric.unit == "bytes" ? FigureUnit::bytes : FigureUnit::count;
}

// Describes a column of rounds.csv under its old name too, and its value for the whole run in summary.json.
void derive_from_column(const protocol::Metric& metric, std::vector<ResultFigure>& figures) {
  const std::string path = fmt::format("{}{}", kRoundColumns, metric.name);
  if (!metric.label.empty())
    figures.push_back(
        {path, std::string{metric.label}, figure_unit_of(metric), Better::neither, std::string{metric.meaning}});
  const auto found = std::ranges::find(figures, path, &ResultFigure::path);
  if (found == figures.end()) return;
  ResultFigure column = *found, combined = *found;
  combined.path = fmt::format("{}{}", kCombinedColumns, metric.name);
  combined.meaning = fmt::format("The {} of this column of rounds.csv.", combination_of(metric.combine));
  if (metric.combine != protocol::Combine::last) combined.label += fmt::format(" ({})", combination_of(metric.combine));
  if (metric.combine == protocol::Combine::sum && combined.unit == FigureUnit::flag) combined.unit = FigureUnit::count;
  figures.push_back(std::move(combined));
  if (metric.old_name.empty()) return;
  column.path = fmt::format("{}{}", kRoundColumns, metric.old_name);
  column.meaning = fmt::format("An old name of `{}`.", metric.name);
  figures.push_back(std::move(column));
}

std::string_view file_of(const ResultFigure& figure) {
  const std::string_view first = std::string_view{figure.path}.substr(0, figure.path.find('/'));
  return first.ends_with(".csv") ? first : "summary.json";
}

std::string_view direction_of(Better better) {
  if (better == Better::neither) return "";
  return better == Better::higher ? "higher" : "lower";
}

// Whether the pattern is that of a list of objects. Their names may stand for their indices.
bool is_list_of_objects(const std::string& pattern) {
  static const std::set<std::string> kLists = [] {
    std::set<std::string> lists;
    for (const std::string& path : summary_patterns())
      if (const std::size_t star = path.find("/*/"); star != std::string::npos) lists.insert(path.substr(0, star));
    return lists;
  }();
  return kLists.contains(pattern);
}

}  // namespace

void FigureTable::add(std::string_view prefix, std::initializer_list<Row> rows) {
  for (const Row& row : rows)
    figures_.push_back({std::string{prefix} + row.name, row.label, row.unit, row.better, row.meaning});
}

void FigureTable::repeat(std::string_view prefix, const Likeness& likeness,
                         std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    const auto found = std::ranges::find(figures_, fmt::format("{}{}", likeness.from, name), &ResultFigure::path);
    STAKEMINE_ASSERT(found != figures_.end(), "a repeated figure was added before");
    ResultFigure figure = *found;
    figure.path = fmt::format("{}{}", prefix, name);
    if (!likeness.whose.empty()) figure.label += fmt::format(" {}", likeness.whose);
    figure.meaning = fmt::format("As `{}`, {}.", found->path, likeness.remark);
    figures_.push_back(std::move(figure));
  }
}

void FigureTable::add_inequality(std::string_view prefix, std::string_view quantity) {
  using enum FigureUnit;
  using enum Better;
  const std::size_t first = figures_.size();
  add(prefix, {{"gini", "Gini coefficient", score, lower, "0 if all miners have the same, near 1 if one has all."},
               {"hhi", "Herfindahl index", score, lower, "The sum of the miners' squared shares."},
               {"nakamoto", "Nakamoto coefficient", count, higher, "The fewest miners that have more than half."},
               {"entropy", "entropy", number, higher, "The Shannon entropy of the miners' shares."},
               {"theil", "Theil index", number, lower, "0 if all miners have the same."},
               {"jain", "Jain's index", score, higher, "1 if all miners have the same."}});
  for (std::size_t i = first; i < figures_.size(); ++i) figures_[i].label += fmt::format(" of {}", quantity);
}

const std::vector<ResultFigure>& result_figures() {
  static const std::vector<ResultFigure> kFigures = [] {
    FigureTable table;
    add_summary_figures(table);
    add_money_figures(table);
    add_column_figures(table);
    std::vector<ResultFigure> figures = table.take();
    for (const protocol::Metric& metric : protocol::round_metrics()) derive_from_column(metric, figures);
    std::ranges::stable_partition(figures, [](const ResultFigure& one) { return file_of(one) == "summary.json"; });
    return figures;
  }();
  return kFigures;
}

std::string pattern_of(std::string_view path) {
  if (path.starts_with('/')) path.remove_prefix(1);
  std::string pattern;
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::string_view token = path.substr(begin, path.find('/', begin) - begin);
    const bool is_index = !token.empty() && token.find_first_not_of("0123456789") == std::string_view::npos &&
                          (token == "0" || token.front() != '0');
    pattern += fmt::format("{}{}", begin == 0 ? "" : "/", is_index || is_list_of_objects(pattern) ? "*" : token);
    begin += token.size() + 1;
  }
  return pattern;
}

const ResultFigure* find_figure(std::string_view path) {
  const auto found = std::ranges::find(result_figures(), pattern_of(path), &ResultFigure::path);
  return found == result_figures().end() ? nullptr : &*found;
}

ResultFigure figure_of(std::string_view path) {
  if (const ResultFigure* const figure = find_figure(path)) {
    ResultFigure found = *figure;
    if (const std::string_view name = work_metric_in(path); !name.empty()) found.label = name;
    return found;
  }
  return {.path = std::string{path},
          .label = std::string{own_figure_in(path).empty() ? path : own_figure_in(path)},
          .unit = FigureUnit::signed_number,
          .better = Better::neither,
          .meaning = {}};
}

study::Estimator estimator_of(std::string_view path) {
  return {study::pooling_of(path), range_of(figure_of(path).unit)};
}

std::string_view name_of(FigureUnit unit) {
  switch (unit) {
    case FigureUnit::count:
      return "count";
    case FigureUnit::number:
      return "number";
    case FigureUnit::signed_number:
      return "signed number";
    case FigureUnit::score:
      return "score";
    case FigureUnit::share:
      return "share";
    case FigureUnit::percent:
      return "ratio";
    case FigureUnit::signed_percent:
      return "signed ratio";
    case FigureUnit::flag:
      return "flag";
    case FigureUnit::seconds:
      return "seconds";
    case FigureUnit::bytes:
      return "bytes";
    case FigureUnit::tokens:
      return "tokens";
    case FigureUnit::money:
      return "money";
  }
  STAKEMINE_ASSERT(false, "all values of FigureUnit are handled");
}

statistics::Interval range_of(FigureUnit unit) {
  constexpr double kUnlimited = std::numeric_limits<double>::infinity();
  if (unit == FigureUnit::signed_number || unit == FigureUnit::signed_percent) return {-kUnlimited, kUnlimited};
  const bool ends_at_one = unit == FigureUnit::score || unit == FigureUnit::share || unit == FigureUnit::flag;
  return {0, ends_at_one ? 1 : kUnlimited};
}

std::string results_reference() {
  std::string text =
      "# Results\n\n"
      "`stakemine list results` prints this page. It describes every number that a run writes.\n\n"
      "- A sweep takes each path of `summary.json` as a metric, except `wall_time_s`, and each column of `rounds.csv`. "
      "For `*`, write an index from 0, or the element's name.\n"
      "- A sweep recommends an option only if its first metric has a better direction.\n"
      "- A study takes the mean of a figure over the seeds, unless its meaning says otherwise "
      "([how seeds combine](../experiments/sweeps-and-scaling.md#how-seeds-combine)).\n"
      "- A run has only the figures that apply to it. `metrics/NAME` combines the column NAME over all rounds.\n"
      "- Shares and scores lie between 0 and 1; pages show shares and ratios in percent. Money is counted in units of "
      "1e-9 token. A flag counts as 0 or 1.\n";
  for (const std::string_view file :
       {"summary.json", "rounds.csv", "waits.csv", "miners.csv", "validators.csv", "links.csv", "baselines.csv"}) {
    text +=
        fmt::format("\n## {}\n\n| name | label | unit | better | meaning |\n| --- | --- | --- | --- | --- |\n", file);
    for (const ResultFigure& figure : result_figures()) {
      if (file_of(figure) != file || figure.path.starts_with(kCombinedColumns)) continue;
      const std::size_t name_begins = figure.path.starts_with(file) ? file.size() + 1 : 0;
      text += fmt::format("| `{}` | {} | {} | {} | {}{} |\n", figure.path.substr(name_begins), figure.label,
                          name_of(figure.unit), direction_of(figure.better), figure.meaning,
                          study::pooling_of(figure.path) == study::Pooling::rate ? " Seeds are weighted by time." : "");
    }
  }
  return text;
}

}  // namespace stakemine::report
