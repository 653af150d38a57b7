// SPDX-License-Identifier: Apache-2.0
#include "report/text/result_text.hpp"

#include "core/printable.hpp"
#include "report/text/table.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace stakemine::report {
namespace {

using ResultParts = std::vector<const ResultPart*>;

// Rows with labels form one paragraph, and so do verdicts and warnings. A footnote belongs to the part before it.
bool continues_paragraph(const ResultPart& before, const ResultPart& part) {
  if (part.rank == FindingRank::basis) return true;
  if (before.topic == kCommandTopic || part.topic == kDecisionTopic) return false;
  if (before.is_table() || part.is_table() || part.topic == kRoundsTopic) return false;
  return before.label.empty() == part.label.empty() && (!part.label.empty() || before.rank == part.rank);
}

ResultPart without_columns(ResultPart table, const std::vector<std::string>& heads) {
  for (const std::string& head : heads) {
    const std::ptrdiff_t column = std::ranges::find(table.heads, head) - table.heads.begin();
    if (column == std::ssize(table.heads)) continue;
    table.heads.erase(table.heads.begin() + column);
    for (std::vector<std::string>& row : table.rows) row.erase(row.begin() + column);
  }
  return table;
}

// The columns that answer a question stay side by side, unless they exceed the width by more than half.
std::size_t width_for_one_piece(const ResultPart& table, std::size_t width) {
  for (std::size_t wider = width; !table.spare.empty() && 2 * wider <= 3 * width; ++wider)
    if (fits_in_one_piece(table.cells(), wider)) return wider;
  return width;
}

// Shows each spare column for which there is room, and names the others.
std::string brief_table_text(const ResultPart& table, std::size_t width) {
  std::vector<std::string> omitted = table.heads;
  std::erase_if(omitted, [&](const std::string& head) { return std::ranges::count(table.spare, head) == 0; });
  for (const std::string& head : table.spare) {
    std::vector<std::string> others = omitted;
    std::erase(others, head);
    if (fits_in_one_piece(without_columns(table, others).cells(), width)) omitted = others;
  }
  const ResultPart shown = without_columns(table, omitted);
  return table_text(shown, width_for_one_piece(shown, width)) +
         (omitted.empty() ? "" : wrapped_lines("  more with --verbose: ", listed_words(omitted), 4, width));
}

// An assignment is never broken, so that it can be copied. The words of a long one stand below it.
std::string settings_text(const ResultPart& table, std::size_t width) {
  constexpr std::size_t kMaxRows = 24;
  const std::span rows = std::span{table.rows}.first(std::min(kMaxRows, table.rows.size()));
  const auto assignment_of = [](const std::vector<std::string>& row) { return printable(row[0] + "=" + row[1]); };
  std::size_t column = 0;
  for (const std::vector<std::string>& row : rows)
    if (const std::size_t length = width_of_text(assignment_of(row)); 2 * length <= width)
      column = std::max(column, length);
  std::string text;
  for (const std::vector<std::string>& row : rows) {
    std::string start = assignment_of(row);
    if (width_of_text(start) > column) text += "  " + std::exchange(start, {}) + '\n';
    text +=
        wrapped_lines("  " + start + std::string(column + 2 - width_of_text(start), ' '), row[2], column + 4, width);
  }
  if (rows.size() < table.rows.size())
    text += "  and " + std::to_string(table.rows.size() - rows.size()) + " more, which the page lists\n";
  return text;
}

std::string paragraph_text(const ResultParts& parts, Verbosity verbosity, std::size_t width) {
  constexpr std::size_t kShortestLabel = 11;
  std::size_t labels = kShortestLabel;
  for (const ResultPart* part : parts) labels = std::max(labels, width_of_text(part->label));
  std::string text;
  for (const ResultPart* part : parts) {
    if (part->topic == kSettingsTopic && part->is_table()) {
      text += settings_text(*part, width);
    } else if (part->is_table()) {
      text += verbosity == Verbosity::brief ? brief_table_text(*part, width) : table_text(*part, width);
    } else if (!part->label.empty()) {
      const std::string gap(labels + 2 - width_of_text(part->label), ' ');
      text += wrapped_lines("  " + printable(part->label) + gap, part->text, labels + 4, width);
    } else if (part->rank == FindingRank::answer) {
      text += wrapped_lines("", join_clauses({part->title, part->text}, ": ").text, 0, width);
    } else if (part->topic == kCommandTopic) {
      text += "  " + printable(part->text) + '\n';
    } else {
      text += wrapped_lines(part->rank == FindingRank::warning ? "warning: " : "  ", part->text, 2, width);
    }
  }
  return text;
}

}  // namespace

std::string with_config_name(const std::string& name, const std::string& text) {
  const std::size_t end = std::min(text.find("\n\n"), text.size() - 1);
  std::string title = text.substr(0, end);
  std::ranges::replace(title, '\n', ' ');
  return wrapped_lines(printable(name) + ": ", title, 0) + text.substr(end + 1);
}

std::string table_text(const ResultPart& table, std::size_t width) {
  const std::string caption = table.text.empty() ? "" : wrapped_lines("  ", table.text, 2, width);
  if (!table.has_commands) return caption + aligned_table(table.cells(), width);
  std::vector<std::string> heads{"#"};
  heads.insert(heads.end(), table.heads.begin(), table.heads.end() - 1);
  TextRows rows;
  std::string commands;
  const std::size_t indent = std::to_string(table.rows.size()).size() + 4;
  for (const std::vector<std::string>& row : table.rows) {
    const std::string number = std::to_string(rows.size() + 1);
    rows.emplace_back(row.begin(), row.end() - 1);
    rows.back().insert(rows.back().begin(), number);
    if (!row.back().empty())
      commands +=
          wrapped_lines(std::string(indent - 2 - number.size(), ' ') + number + "  ", row.back(), indent, width);
  }
  return caption + aligned_table({heads, rows, table.words}, width) + '\n' + commands;
}

std::string table_text(ResultTable table) {
  Findings findings;
  findings.add(std::move(table));
  return result_text(findings, Verbosity::verbose);
}

std::string result_text(const Findings& findings, Verbosity verbosity) {
  return result_text(findings.title(), findings.parts(), verbosity, terminal_width());
}

std::string result_text(const std::string& title, std::span<const ResultPart> parts, Verbosity verbosity,
                        std::size_t width) {
  std::vector<ResultParts> paragraphs;
  for (const ResultPart& part : parts) {
    if (part.rank == FindingRank::story || (part.rank == FindingRank::detail && verbosity == Verbosity::brief))
      continue;
    if (paragraphs.empty() || !continues_paragraph(*paragraphs.back().back(), part)) paragraphs.emplace_back();
    paragraphs.back().push_back(&part);
  }
  std::string text = title.empty() ? "" : wrapped_lines("", title, 0, width);
  for (const ResultParts& paragraph : paragraphs)
    text += (text.empty() ? "" : "\n") + paragraph_text(paragraph, verbosity, width);
  return text;
}

}  // namespace stakemine::report
