// SPDX-License-Identifier: Apache-2.0
#include "report/answer/stress_comparison.hpp"

#include "stakemine/core/error.hpp"

#include "config/json_file.hpp"
#include "core/printable.hpp"
#include "input/json/json.hpp"
#include "report/answer/choice.hpp"
#include "report/text/stress_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <tuple>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Checks the members that the script of the page expects.
bool is_stress_summary(const config::Value& summary) {
  const auto is_array = [](const config::Value& object, std::string_view key) {
    const config::Value* const value = object.find(key);
    return value != nullptr && value->is_array();
  };
  return is_array(summary, "cells") && is_array(summary, "quantiles") && is_array(summary, "invariants") &&
         std::ranges::all_of(summary.find("cells")->array(), [&](const config::Value& cell) {
           return is_array(cell, "latency_s") && is_array(cell, "corrected_latency_s");
         });
}

// 0 if the cell or the repetition has not measured it. \param quantile absent: the rate.
double speed_figure_of(const config::Value& cell, std::optional<std::size_t> quantile) {
  const config::Value* value = cell.find(quantile ? "corrected_latency_s" : "messages_a_second");
  if (value != nullptr && quantile)
    value = value->is_array() && *quantile < value->array().size() ? &value->array()[*quantile] : nullptr;
  return value != nullptr && value->is_number() ? std::clamp(value->number(), 0.0, 1e15) : 0;
}

std::vector<double> repeated_figure_of(const config::Value& cell, std::optional<std::size_t> quantile) {
  std::vector<double> values;
  if (const config::Value* const list = cell.find("repetitions"); list != nullptr && list->is_array())
    for (const config::Value& repetition : list->array()) values.push_back(speed_figure_of(repetition, quantile));
  return values;
}

bool ranges_lie_apart(const std::vector<double>& a, const std::vector<double>& b) {
  if (a.empty() || b.empty()) return false;
  return std::ranges::max(a) < std::ranges::min(b) || std::ranges::max(b) < std::ranges::min(a);
}

std::uint64_t count_of_stored_cell(const config::Value& cell, std::string_view key) {
  const config::Value* const value = cell.find(key);
  return value != nullptr && value->is_unsigned_integer() ? value->unsigned_integer() : 0;
}

std::string name_of_stored_cell(const config::Value& cell) {
  return plural(count_of_stored_cell(cell, "nodes"), "node") + " on " +
         plural(count_of_stored_cell(cell, "threads"), "thread");
}

constexpr std::array<std::string_view, 2> kUndeliveredFigures{"dropped", "refused"};

bool counts_undelivered(const StressChange& change) {
  return std::ranges::find(kUndeliveredFigures, change.figure) != kUndeliveredFigures.end();
}

// The mean of the repetitions, rounded up.
double undelivered_in(const config::Value& cell, std::string_view figure) {
  const config::Value* const mailboxes = cell.find("mailboxes");
  const config::Value* const count = mailboxes != nullptr ? mailboxes->find(figure) : nullptr;
  if (count == nullptr || !count->is_number()) return 0;
  const auto repetitions = static_cast<double>(repeated_figure_of(cell, {}).size());
  return std::ceil(std::clamp(count->number(), 0.0, 1e15) / std::max(1.0, repetitions));
}

ResultTable table_of_tests(std::span<const StoredStress> tests) {
  ResultTable table{.topic = "invariants",
                    .heads = {"test", "nodes", "threads", "rate", "p50", "p99", "outcome"},
                    .words = {"test", "outcome"}};
  for (const StoredStress& test : tests)
    for (const config::Value& cell : test.cells()) {
      const auto time = [&](std::size_t quantile) {
        const double time_s = speed_figure_of(cell, quantile);
        return time_s > 0 ? number_cell("round_s", time_s) : "–";
      };
      const auto rate = static_cast<std::uint64_t>(std::llround(speed_figure_of(cell, {})));
      table.rows.push_back({test.name, format_count(count_of_stored_cell(cell, "nodes")),
                            format_count(count_of_stored_cell(cell, "threads")), format_count(rate) + "/s", time(0),
                            time(2), test.verdict()});
    }
  return table;
}

// The folders of early releases have no findings.
std::vector<Finding> stored_warnings_of_test(const std::filesystem::path& file) {
  std::vector<Finding> warnings;
  const config::Value stored = std::filesystem::exists(file) ? config::parse_json_file(file.string()) : config::Value{};
  if (!stored.is_array()) return warnings;
  for (const config::Value& finding : stored.array()) {
    const auto text = [&](std::string_view key) {
      const config::Value* const value = finding.find(key);
      return value != nullptr && value->is_string() ? printable(value->string()) : std::string{};
    };
    if (text("rank") == "warning" && finding.find("shown") == nullptr)
      warnings.push_back({text("topic"), FindingRank::warning, text("clause"), text("kind")});
  }
  return warnings;
}

// A warning that all tests have is given once, and without a name.
void repeat_warnings_of_tests(std::span<const StoredStress> tests, Findings& findings) {
  for (const StoredStress& test : tests)
    for (Finding warning : test.warnings) {
      const auto is_same = [&](const Finding& other) { return other.clause.text == warning.clause.text; };
      const bool is_common = std::ranges::all_of(
          tests, [&](const StoredStress& other) { return std::ranges::any_of(other.warnings, is_same); });
      if (!is_common) warning.clause.text = fmt::format("`{}`: {}", test.name, warning.clause.text);
      if (!is_common || &test == tests.data()) findings.add(std::move(warning), Verbosity::brief);
    }
}

}  // namespace

StoredStress::StoredStress(const std::filesystem::path& folder) : name(printable(folder.string())) {
  if (!is_stress_directory(folder))
    throw UserError(fmt::format("{}: is no stress test; a stress test can be compared only with another one", name));
  const std::string file = (folder / "summary.json").string();
  summary = config::parse_json_file(file);
  if (!is_stress_summary(summary)) throw UserError(fmt::format("{}: not a summary of `stakemine stress`", file));
  warnings = stored_warnings_of_test(folder / "findings.json");
}

std::string StoredStress::verdict() const {
  const auto is_set = [this](std::string_view key) {
    const config::Value* const value = summary.find(key);
    return value != nullptr && (value->is_bool() ? value->boolean() : value->is_array() && !value->array().empty());
  };
  if (!is_set("clean") || is_set("failed_limits")) return "failed";
  if (is_set("interrupted")) return "interrupted";
  return is_set("unchecked") ? "partly checked" : "passed";
}

Clause StressChange::text_of(double value) const {
  if (counts_undelivered(*this)) return format_count(static_cast<std::uint64_t>(value));
  return figure == "rate" ? format_count(static_cast<std::uint64_t>(std::llround(value))) + "/s"
                          : number_cell("round_s", value);
}

std::string StressChange::change() const {
  if (before == 0) return "+" + text_of(after).text;
  return fmt::format("{:+.1f} %", 100 * (after / before - 1));
}

std::string_view StressChange::certainty() const {
  if (!is_clear) return "spread unknown";
  if (counts_undelivered(*this)) return "only in one test";
  if (*is_clear) return "beyond the spread";
  return is_apart ? "needs more repetitions" : "within the spread";
}

std::vector<StressChange> stress_changes(const StoredStress& before, const StoredStress& after) {
  constexpr std::pair<const char*, std::optional<std::size_t>> kFigures[] = {{"rate", {}}, {"p50", 0}, {"p99", 2}};
  const bool is_single = before.cells().size() == 1 && after.cells().size() == 1;
  std::vector<StressChange> changes;
  for (const config::Value& first : before.cells()) {
    std::string cell = name_of_stored_cell(first);
    const auto second = is_single ? after.cells().begin() : std::ranges::find(after.cells(), cell, name_of_stored_cell);
    if (second == after.cells().end()) continue;
    if (const std::string other = name_of_stored_cell(*second); other != cell)
      cell = fmt::format("{} against {}", other, cell);
    for (const auto& [figure, quantile] : kFigures) {
      const double from = speed_figure_of(first, quantile), to = speed_figure_of(*second, quantile);
      const auto earlier = repeated_figure_of(first, quantile), later = repeated_figure_of(*second, quantile);
      if (from > 0 && to > 0)
        changes.push_back(
            {cell, figure, from, to, differ_beyond_spread(earlier, later), ranges_lie_apart(earlier, later)});
    }
    for (const std::string_view figure : kUndeliveredFigures) {
      const double from = undelivered_in(first, figure), to = undelivered_in(*second, figure);
      if (from + to > 0)
        changes.push_back({cell, std::string{figure}, from, to, from * to == 0 ? std::optional{true} : std::nullopt});
    }
  }
  return changes;
}

Findings findings_of(std::span<const StoredStress> tests) {
  const StoredStress& first = tests.front();
  Findings findings{fmt::format("{} stress tests, each compared with {}", tests.size(), first.name)};
  findings.add(table_of_tests(tests));
  std::string verdict = "These tests have measured no rate with the same nodes and threads.";
  std::tuple largest{false, false, -1.0};  // A clear change comes first, and one within the spread last.
  for (const StoredStress& other : tests.subspan(1)) {
    ResultTable table{.topic = "spread",
                      .caption = fmt::format("{} against {}", other.name, first.name),
                      .heads = {"size", "figure", "baseline", "this test", "change", "significance"},
                      .words = {"size", "figure", "significance"}};
    for (const StressChange& change : stress_changes(first, other)) {
      table.rows.push_back({change.cell, change.figure, change.text_of(change.before), change.text_of(change.after),
                            change.change(), change.certainty()});
      const bool is_noise = !change.is_clear.value_or(true) && !change.is_apart;
      const std::tuple size{change.is_clear.value_or(false), !is_noise,
                            std::abs(std::log(change.after / change.before))};
      if (change.figure != "rate" || size <= largest) continue;
      largest = size;
      verdict = is_noise ? "No rate differs by more than the spread of the repetitions."
                         : fmt::format("Change of the rate in `{}`: {} with {} ({}).", other.name, change.change(),
                                       change.cell, change.certainty());
    }
    if (first.cells().size() == 1 && other.cells().size() == 1) {  // The table of the tests has their sizes.
      table.heads.erase(table.heads.begin());
      for (std::vector<Clause>& row : table.rows) row.erase(row.begin());
    }
    findings.add(std::move(table));
  }
  repeat_warnings_of_tests(tests, findings);
  if (const auto failed = std::ranges::find(tests, "failed", &StoredStress::verdict); failed != tests.end())
    findings.add("invariants", FindingRank::answer, say("`{}` failed.", failed->name));
  findings.add("spread", FindingRank::answer, verdict);
  return findings;
}

}  // namespace stakemine::report
