// SPDX-License-Identifier: Apache-2.0
/// Lines of a study for a terminal: a label, and beside it a text that is wrapped between words.
#pragma once

#include <string>
#include <string_view>

namespace stakemine::report {

/// Returns "  label        text", in lines of at most 120 characters that end with a line feed.
[[nodiscard]] std::string labelled_lines(std::string_view label, const std::string& text);
/// Returns the text in such lines, without a label and with this many spaces before each.
[[nodiscard]] std::string indented_lines(std::size_t indent, const std::string& text);
/// The same in lines of at most 100 characters, with the spaces. An empty text has no line.
[[nodiscard]] std::string narrow_lines(const std::string& text, std::size_t indent = 0);

}  // namespace stakemine::report
