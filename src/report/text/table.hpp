// SPDX-License-Identifier: Apache-2.0
/// Lays out tables and paragraphs for a terminal. Each line ends with a line feed, and has no control character.
#pragma once

#include "report/text/text_width.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace stakemine::report {

using TextRows = std::vector<std::vector<std::string>>;

struct TextTable {
  std::vector<std::string> heads{};  ///< may be empty
  TextRows rows{};                   ///< have equal lengths
  std::vector<std::string> words{};  ///< the heads of the columns that hold words; the others hold numbers
  std::size_t leading_words = 0;     ///< in a table without heads, so many of the first columns hold words
};

/// Wraps a text between words, but never within a number or an option. \param start begins the first line.
/// \param indent the number of spaces before each further line.
[[nodiscard]] std::string wrapped_lines(const std::string& start, const std::string& text, std::size_t indent,
                                        std::size_t width = terminal_width());
/// The same after a label of at most twelve characters.
[[nodiscard]] std::string labelled_lines(const std::string& label, const std::string& text);
/// A path after such a label. It is never wrapped. With the label "report", this is the last line of every command.
[[nodiscard]] std::string path_line(const std::string& label, const std::string& path);

/// Aligns the columns: numbers to the right, and texts to the left. A table that is too wide gets heads of two lines,
/// then wraps its long texts, and then continues below with the columns that name its rows. A long text in the last
/// column stands below its row.
[[nodiscard]] std::string aligned_table(const TextTable& table, std::size_t width = terminal_width());
[[nodiscard]] bool fits_in_one_piece(const TextTable& table, std::size_t width);

}  // namespace stakemine::report
