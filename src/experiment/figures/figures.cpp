// SPDX-License-Identifier: Apache-2.0
// Printed answers, sweeps, pages and the hub all rely on this table and on judge(). However, the script of a page may
// use headings that differ from the table's labels. A run's printed result looks up each figure by its path in
// summary.json, so printed and stored values always agree.
#include "experiment/figures/figures.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/protocol/round_metrics.hpp"

#include "experiment/config/old_formats.hpp"
#include "experiment/figures/figure_table.hpp"

#include <algorithm>
#include <limits>
#include <set>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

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

// Whether the pattern is that of a list of objects. Their names may stand for their indices.
bool is_list_of_objects(const std::string& pattern) {
  static const std::set<std::string> kLists = [] {
    std::set<std::string> lists;
    for (const auto& [path, label, meaning, traits] : described_figures())
      if (const std::size_t star = path.find("/*/"); star != std::string::npos) lists.insert(path.substr(0, star));
    return lists;
  }();
  return kLists.contains(pattern);
}

// The traits of a column's value for the whole run.
FigureTraits combined_traits(FigureTraits traits, protocol::Combine combine) {
  if (combine == protocol::Combine::mean) traits.kind = FigureKind::steady;
  if (combine != protocol::Combine::sum) return traits;
  if (traits.unit == FigureUnit::flag) traits.unit = FigureUnit::count;
  if (traits.is_flattered()) traits.lost_work = LostWork::flatters_run;
  return traits;
}

// Describes a column of rounds.csv under its old name too, and its value for the whole run in summary.json.
void derive_from_column(const protocol::Metric& metric, std::vector<DescribedFigure>& figures) {
  const std::string path = fmt::format("rounds.csv/{}", metric.name);
  if (!metric.label.empty()) {
    const FigureUnit unit = figure_unit_of(metric);
    const bool is_effort = unit == FigureUnit::seconds || unit == FigureUnit::bytes;
    figures.push_back({path,
                       std::string{metric.label},
                       std::string{metric.meaning},
                       {.unit = unit, .lost_work = is_effort ? LostWork::flatters_round : LostWork::no_gain}});
  }
  const auto found = std::ranges::find(figures, path, &DescribedFigure::path);
  if (found == figures.end()) return;
  DescribedFigure combined = *found;
  combined.path = fmt::format("{}{}", kCombinedColumns, metric.name);
  combined.meaning = fmt::format("The {} of this column of rounds.csv.", combination_of(metric.combine));
  if (metric.combine != protocol::Combine::last) combined.label += fmt::format(" ({})", combination_of(metric.combine));
  combined.traits = combined_traits(found->traits, metric.combine);
  figures.push_back(std::move(combined));
}

}  // namespace

void FigureTable::add(std::string_view prefix, std::initializer_list<Row> rows) {
  for (const Row& row : rows)
    figures_.push_back(
        {std::string{prefix} + row.name, row.label, row.meaning, {row.unit, row.better, row.kind, row.lost_work}});
}

void FigureTable::repeat(std::string_view prefix, const Likeness& likeness,
                         std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    const auto found = std::ranges::find(figures_, fmt::format("{}{}", likeness.from, name), &DescribedFigure::path);
    STAKEMINE_ASSERT(found != figures_.end(), "a repeated figure was added before");
    DescribedFigure figure = *found;
    figure.path = fmt::format("{}{}", prefix, name);
    if (!likeness.whose.empty()) figure.label += fmt::format(" {}", likeness.whose);
    figure.meaning = fmt::format("As `{}`, {}.", found->path, likeness.remark);
    LostWork& lost_work = figure.traits.lost_work;
    if (likeness.is_other_run && lost_work == LostWork::harms) lost_work = LostWork::no_gain;
    if (likeness.is_of_round && lost_work == LostWork::flatters_run) lost_work = LostWork::flatters_round;
    if (likeness.is_of_round) figure.traits.kind = FigureKind::plain;
    figures_.push_back(std::move(figure));
  }
}

void FigureTable::add_inequality(std::string_view prefix, std::string_view quantity, FigureKind kind) {
  using enum FigureUnit;
  using enum Better;
  using enum LostWork;
  const std::size_t first = figures_.size();
  add(prefix, {{"gini", "Gini coefficient", score, lower, kind, no_gain,
                "0 if all miners have the same, near 1 if one has all."},
               {"hhi", "Herfindahl index", score, lower, kind, no_gain, "The sum of the miners' squared shares."},
               {"nakamoto", "Nakamoto coefficient", count, higher, kind, no_gain,
                "The fewest miners that have more than half."},
               {"entropy", "entropy", number, higher, kind, no_gain, "The Shannon entropy of the miners' shares."},
               {"theil", "Theil index", number, lower, kind, no_gain, "0 if all miners have the same."},
               {"jain", "Jain's index", score, higher, kind, no_gain, "1 if all miners have the same."}});
  for (std::size_t i = first; i < figures_.size(); ++i) figures_[i].label += fmt::format(" of {}", quantity);
}

const std::vector<DescribedFigure>& described_figures() {
  static const std::vector<DescribedFigure> kFigures = [] {
    FigureTable table;
    add_summary_figures(table);
    add_money_figures(table);
    add_column_figures(table);
    std::vector<DescribedFigure> figures = table.take();
    for (const protocol::Metric& metric : protocol::round_metrics()) derive_from_column(metric, figures);
    std::ranges::stable_partition(
        figures, [](const DescribedFigure& figure) { return file_of_figure(figure.path) == "summary.json"; });
    return figures;
  }();
  return kFigures;
}

std::string pattern_of_figure(std::string_view path) {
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

const DescribedFigure* find_description(std::string_view path) {
  const auto found =
      std::ranges::find(described_figures(), pattern_of_figure(current_figure_name(path)), &DescribedFigure::path);
  return found == described_figures().end() ? nullptr : &*found;
}

FigureTraits traits_of(std::string_view path) {
  const DescribedFigure* const figure = find_description(path);
  return figure != nullptr ? figure->traits : FigureTraits{};
}

std::string_view file_of_figure(std::string_view path) {
  const std::string_view first = path.substr(0, path.find('/'));
  return first.ends_with(".csv") ? first : "summary.json";
}

}  // namespace stakemine::experiment

stakemine::statistics::Interval stakemine::report::range_of(FigureUnit unit) {
  constexpr double kUnlimited = std::numeric_limits<double>::infinity();
  if (unit == FigureUnit::signed_number || unit == FigureUnit::signed_percent) return {-kUnlimited, kUnlimited};
  const bool ends_at_one = unit == FigureUnit::score || unit == FigureUnit::share || unit == FigureUnit::flag;
  return {0, ends_at_one ? 1 : kUnlimited};
}
