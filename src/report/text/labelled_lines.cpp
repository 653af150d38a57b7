// SPDX-License-Identifier: Apache-2.0
#include "report/text/labelled_lines.hpp"

#include "stakemine/report/closing_summary.hpp"

#include "report/text/table.hpp"

#include <sstream>

#include <fmt/core.h>

namespace stakemine::report {

std::string labelled_lines(std::string_view label, const std::string& text) {
  const std::string head = fmt::format("  {:<12} ", label);
  return indented_lines(head.size(), text).replace(0, head.size(), head);
}

std::string indented_lines(std::size_t indent, const std::string& text) {
  std::istringstream wrapped{wrapped_text(text)};
  std::string lines;
  for (std::string line; std::getline(wrapped, line);)
    if (!line.empty()) lines += std::string(indent, ' ') + line + '\n';
  return lines;
}

std::string narrow_lines(const std::string& text, std::size_t indent) {
  return text.empty() ? "" : wrapped_lines(std::string(indent, ' '), text, indent);
}

}  // namespace stakemine::report
