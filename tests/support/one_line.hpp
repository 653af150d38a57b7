// SPDX-License-Identifier: Apache-2.0
/// Lets tests read printed tables, whatever the width of their columns.
#pragma once

#include <sstream>
#include <string>

namespace stakemine::test {

/// The words of the text, with one space between them.
inline std::string one_line(const std::string& text) {
  std::istringstream words{text};
  std::string line;
  for (std::string word; words >> word;) line.append(line.empty() ? "" : " ").append(word);
  return line;
}

}  // namespace stakemine::test
