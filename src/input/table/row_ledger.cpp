// SPDX-License-Identifier: Apache-2.0
#include "input/table/row_ledger.hpp"

#include "core/input_notes.hpp"
#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

constexpr std::size_t kMaxLedgerEntries = 5;

void count_text(std::map<std::string, std::uint64_t, std::less<>>& counts, std::string_view text, std::uint64_t rows) {
  const auto known = counts.find(text);
  (known != counts.end() ? known : counts.emplace(text, 0).first)->second += rows;
}

std::string rows_in_words(std::uint64_t rows) {
  return fmt::format("{} row{}", rows, rows == 1 ? "" : "s");
}

}  // namespace

void RowLedger::leave_out(std::size_t column, std::string_view text) {
  ++rows_left_out_;
  count_text(reasons_[column], text, 1);
}

void RowLedger::lose_value(std::size_t column, std::string_view value) {
  count_text(lost_values_[column], value, 1);
}

void RowLedger::add(const RowLedger& part) {
  rows_ += part.rows_;
  rows_left_out_ += part.rows_left_out_;
  for (const auto& [column, counts] : part.reasons_)
    for (const auto& [text, count] : counts) count_text(reasons_[column], text, count);
  for (const auto& [column, counts] : part.lost_values_)
    for (const auto& [text, count] : counts) count_text(lost_values_[column], text, count);
}

void RowLedger::tell(const std::string& file, const std::vector<std::string>& header) const {
  if (rows_left_out_ == 0) return;
  std::vector<std::pair<std::uint64_t, std::string>> entries;
  for (const auto& [column, counts] : reasons_)
    for (const auto& [text, count] : counts)
      entries.emplace_back(
          count, fmt::format(R"({} with {} in "{}")", count, text.empty() ? "no value" : '"' + shown_text(text) + '"',
                             shown_text(header[column])));
  std::ranges::stable_sort(entries, std::greater<>{}, &std::pair<std::uint64_t, std::string>::first);
  const double share = static_cast<double>(rows_left_out_) / static_cast<double>(rows_);
  std::string line = fmt::format("{} read, {} used, {} left out ({:.3g} %)", rows_in_words(rows_),
                                 rows_ - rows_left_out_, rows_left_out_, 100 * share);
  std::uint64_t others = rows_left_out_;
  for (std::size_t i = 0; i < std::min(kMaxLedgerEntries, entries.size()); ++i) {
    line.append(i == 0 ? ": " : ", ").append(entries[i].second);
    others -= entries[i].first;
  }
  if (others > 0) line += fmt::format(", {} with other missing values", others);
  (share > kHarmlessShare ? warn_of_input : note_input)(file, line);
}

void RowLedger::warn_of_vanished(const std::string& file, const std::vector<std::string>& header, std::size_t column,
                                 std::string_view kind, const std::vector<std::string>& used) const {
  std::vector<std::string> lines;
  if (const auto lost = lost_values_.find(column); lost != lost_values_.end()) {
    RowsByText vanished = lost->second;
    for (const std::string& text : used) vanished.erase(text);
    for (const auto& [text, count] : vanished)
      lines.push_back(fmt::format(R"(the {} "{}" vanishes, because all its rows are left out ({}))", kind,
                                  shown_text(text), rows_in_words(count)));
  }
  if (const auto reasons = reasons_.find(column); reasons != reasons_.end())
    for (const auto& [text, count] : reasons->second) {
      double placeholder = 0;
      if (text.empty() || is_usual_missing_text(text) || parse_number(text, placeholder)) continue;
      lines.push_back(fmt::format(R"("{}" counts as missing, and its rows are left out ({}); if it is a {}, remove it )"
                                  "from the texts that stand for missing values",
                                  shown_text(text), rows_in_words(count), kind));
    }
  if (lines.size() > kMaxLedgerEntries) {
    lines[kMaxLedgerEntries] = fmt::format("{} more values vanish like these", lines.size() - kMaxLedgerEntries);
    lines.resize(kMaxLedgerEntries + 1);
  }
  for (const std::string& line : lines)
    warn_of_input(file, fmt::format(R"(column "{}": {})", shown_text(header[column]), line));
}

}  // namespace stakemine::config
