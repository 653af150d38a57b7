// SPDX-License-Identifier: Apache-2.0
#include "report/text/result_text.hpp"

#include "core/printable.hpp"
#include "report/text/table.hpp"
#include "report/text/text_width.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

using ResultParts = std::vector<const ResultPart*>;

// Rows with labels form one paragraph, and so do verdicts and warnings. A footnote belongs to the part before it.
bool continues_paragraph(const ResultPart& before, const ResultPart& part) {
  if (part.rank == FindingRank::basis) return true;
  if (before.is_table() || part.is_table() || part.topic == kRoundsTopic) return false;
  return before.label.empty() == part.label.empty() && (!part.label.empty() || before.rank == part.rank);
}

std::string paragraph_text(const ResultParts& parts) {
  constexpr std::size_t kShortestLabel = 11;
  std::size_t width = kShortestLabel;
  for (const ResultPart* part : parts) width = std::max(width, width_of_text(part->label));
  std::string text;
  for (const ResultPart* part : parts) {
    if (part->is_table()) {
      text += table_text(*part);
    } else if (!part->label.empty()) {
      const std::string gap(width + 2 - width_of_text(part->label), ' ');
      text += wrapped_lines("  " + printable(part->label) + gap, part->text, width + 4);
    } else if (part->rank == FindingRank::answer) {
      text += wrapped_lines("", part->text, 0);
    } else {
      text += wrapped_lines(part->rank == FindingRank::warning ? "warning: " : "  ", part->text, 2);
    }
  }
  return text;
}

}  // namespace

std::string table_text(const ResultPart& table) {
  return (table.text.empty() ? "" : wrapped_lines("  ", table.text, 2)) + aligned_table(table.heads, table.rows);
}

std::string result_text(const Findings& findings, Verbosity verbosity) {
  std::vector<ResultParts> paragraphs;
  for (const ResultPart& part : findings.parts()) {
    if (part.rank == FindingRank::story || (part.rank == FindingRank::detail && verbosity == Verbosity::brief))
      continue;
    if (paragraphs.empty() || !continues_paragraph(*paragraphs.back().back(), part)) paragraphs.emplace_back();
    paragraphs.back().push_back(&part);
  }
  std::string text = findings.title().empty() ? "" : wrapped_lines("", findings.title(), 0);
  for (const ResultParts& paragraph : paragraphs) text += (text.empty() ? "" : "\n") + paragraph_text(paragraph);
  return text;
}

}  // namespace stakemine::report
