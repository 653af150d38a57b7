// SPDX-License-Identifier: Apache-2.0
#include "report/text/limit_words.hpp"

#include "stakemine/report/advice.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/scale_report.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/finding.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::size_t kMostPrintedFields = 40;

std::string printed_change(const study::Remedy& remedy) {
  if (remedy.set.size() <= kMostPrintedFields) return set_arguments(remedy.set);
  return fmt::format("{}: see {}", plural(remedy.set.size(), "field"), kAdviceName);
}

// A change that is too long for the table stands below its row, with each --set on a line of its own.
std::string change_below_row(std::string change) {
  constexpr std::string_view kIndent = "            ";
  for (std::size_t next = change.find(" --set "); next != std::string::npos; next = change.find(" --set ", next + 1)) {
    change.replace(next, 1, fmt::format(" \\\n{}", kIndent));
    next += kIndent.size() + 3;
  }
  return fmt::format("{}{}\n", kIndent, change);
}

std::string before_and_after(const std::optional<study::BeforeAndAfter>& figure, std::string (*write)(double)) {
  return figure ? fmt::format("{} to {}", write(figure->before), write(figure->after)) : "";
}

// The columns between the factor and the change, without those that no row has.
std::vector<std::string> middle_columns(const std::vector<AdviceRow>& rows) {
  std::vector<std::string> lines(rows.size());
  for (const auto column : {&AdviceRow::round, &AdviceRow::cost, &AdviceRow::kind, &AdviceRow::limit}) {
    if (std::all_of(rows.begin() + 1, rows.end(), [&](const AdviceRow& row) { return (row.*column).empty(); }))
      continue;
    std::size_t width = 0;
    for (const AdviceRow& row : rows) width = std::max(width, (row.*column).size());
    for (std::size_t i = 0; i < rows.size(); ++i) lines[i] += fmt::format("{:<{}}  ", rows[i].*column, width);
  }
  return lines;
}

}  // namespace

std::string cost_figure(double cost) {
  return cost >= 999.5 && cost < 1e18 ? format_count(static_cast<std::uint64_t>(std::llround(cost)))
                                      : format_significant(cost);
}

std::string factor_text(double factor) {
  if (factor >= 999.5 && factor < 1e18) return format_count(static_cast<std::uint64_t>(std::llround(factor)));
  return factor < 0.995 ? format_significant(factor) : fmt::format("{:.{}f}", factor, factor < 9.95 ? 1 : 0);
}

std::vector<AdviceRow> advice_rows(const ScaleReport& report) {
  std::vector<AdviceRow> rows;
  if (!report.seeks_advice) return rows;
  for (const study::SizeLimits& size : report.search.sizes) {
    if (size.remedies.empty()) rows.push_back({size.nodes, "–", size.is_complete ? "none found" : "unknown", ""});
    for (const study::Remedy& remedy : size.remedies)
      rows.push_back({size.nodes, remedy.factor ? factor_text(remedy.factor->value) : "–",
                      listed_words(remedy.limits) + loss_beside(remedy.lost_share), printed_change(remedy),
                      remedy.kind ? std::string{study::name_of(*remedy.kind)} : "",
                      before_and_after(remedy.mean_round_s ? remedy.mean_round_s : remedy.round_s, format_duration),
                      before_and_after(remedy.mean_round_s ? remedy.mean_cost : remedy.cost, cost_figure)});
  }
  return rows;
}

bool is_clear_gain(const study::SpeedFactor& factor) {
  constexpr double kLeastShown = 1.01;
  return factor.value >= kLeastShown && (!factor.interval || factor.interval->low > 1);
}

std::string limit_name(const study::LimitGain& gain) {
  const auto is_between = [](const config::Override& change) {
    return change.path[0] == "network" && change.path[1] != "link";
  };
  const bool has_others =
      gain.limit == study::name_of(study::Limit::links) && std::ranges::any_of(gain.set, is_between);
  return gain.limit + (has_others ? " and those between regions or places" : "");
}

std::string limit_change(const study::LimitGain& gain) {
  if (gain.set.size() <= kMostPrintedFields) return set_arguments(gain.set);
  return fmt::format("{} and {}: see the page", set_arguments({gain.set.data(), 1}),
                     plural(gain.set.size() - 1, "similar field"));
}

std::string limits_table(const ScaleReport& report) {
  constexpr std::size_t kLongestLine = 120;
  std::vector<AdviceRow> rows = advice_rows(report);
  rows.insert(rows.begin(), AdviceRow{0, "times as fast", "limit", "simulated change", "kind", "round", "cost"});
  const std::vector<std::string> middle = middle_columns(rows);
  std::string text;
  for (std::size_t i = 0; rows.size() > 1 && i < rows.size(); ++i) {
    const AdviceRow& row = rows[i];
    const std::string start =
        fmt::format("{:>10} {:>14}  {}", i == 0 ? "nodes" : format_count(row.nodes), row.factor, middle[i]);
    const bool fits = start.size() + row.change.size() <= kLongestLine;
    text += fits ? start + row.change : start;
    text.erase(text.find_last_not_of(' ') + 1);
    text += '\n';
    if (!fits) text += change_below_row(row.change);
  }
  if (report.limits.empty()) return text;
  text += fmt::format("\nWith {} and one limit removed completely:\n",
                      plural(std::stoull(report.network.cells.back()[0]), "node"));
  std::vector<std::string> idle;
  for (const study::LimitGain& gain : report.limits) {
    if (!is_clear_gain(gain.factor)) {
      // Work that follows the speeds can gain although equal speeds do not.
      const auto is_advised = [&](const AdviceRow& row) { return row.limit == gain.limit; };
      if (std::ranges::none_of(rows, is_advised)) idle.push_back(gain.limit);
      continue;
    }
    text += fmt::format("{:>10.2f} times as fast without {}\n", gain.factor.value, limit_name(gain));
    if (!gain.set.empty()) text += change_below_row(limit_change(gain));
  }
  if (!idle.empty()) text += wrapped_text(fmt::format("No clear gain: {}.", listed_words(idle)));
  if (!text.ends_with('\n')) text += '\n';
  return text;
}

}  // namespace stakemine::report
