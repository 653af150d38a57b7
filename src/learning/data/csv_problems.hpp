// SPDX-License-Identifier: Apache-2.0
/// Collects the problems of a CSV file, so that the user sees them at once.
#pragma once

#include "stakemine/core/error.hpp"

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::learning {

class CsvProblems {
 public:
  /// A column with that many problems is not checked any more, so that a long file is read to its end in a short time.
  static constexpr std::size_t kMostOfColumn = 1000;
  static constexpr std::size_t kRecord = static_cast<std::size_t>(-1);

  /// \param column of the file; kRecord for a problem of a whole record.
  void add(std::size_t column, const UserError& problem) {
    const std::string& line = problem.lines().front();
    ++columns_[column];
    // What follows the value in a message says what is wrong with it.
    const Kind kind{column, column == kRecord ? std::string{} : line.substr(line.rfind('"') + 1)};
    if (++counts_[kind] <= kShownOfKind) lines_.emplace_back(kind, line);
  }
  [[nodiscard]] bool any() const { return !columns_.empty(); }
  [[nodiscard]] bool has_enough(std::size_t column) const {
    const auto found = columns_.find(column);
    return found != columns_.end() && found->second >= kMostOfColumn;
  }

  /// \throws UserError if there are any. Of many problems of one kind in a column it has the first and their number.
  void throw_if_any(const std::string& file) const {
    if (!any()) return;
    std::vector<std::string> shown;
    std::map<Kind, bool> is_summarised;
    for (const auto& [kind, line] : lines_) {
      const std::size_t count = counts_.at(kind);
      if (is_summarised[kind]) continue;
      if (shown.size() == kShown) {
        shown.push_back(fmt::format("{}: there are more problems", file));
        break;
      }
      is_summarised[kind] = count > kShownOfKind;
      shown.push_back(is_summarised[kind]
                          ? fmt::format("{} (and {}{} more like it{})", line, has_enough(kind.first) ? "at least " : "",
                                        count - 1, kind.first == kRecord ? "" : " in this column")
                          : line);
    }
    if (columns_.begin()->first != kRecord)
      shown.push_back(fmt::format(
          "{}: \"stakemine inspect\" proposes a config for files with text, dates and missing values", file));
    throw UserError(std::move(shown));
  }

 private:
  using Kind = std::pair<std::size_t, std::string>;  // column, what is wrong
  static constexpr std::size_t kShownOfKind = 5, kShown = 50;

  std::map<std::size_t, std::size_t> columns_;  // number of problems
  std::map<Kind, std::size_t> counts_;
  std::vector<std::pair<Kind, std::string>> lines_;  // in the order of the file
};

}  // namespace stakemine::learning
