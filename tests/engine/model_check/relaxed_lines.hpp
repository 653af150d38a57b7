// SPDX-License-Identifier: Apache-2.0
/// Checks that models execute every relaxed access of a source file of the engine.
#pragma once

#include "engine/model_check/model_check.hpp"

#include <cstddef>
#include <fstream>
#include <map>
#include <string>

#include <gtest/gtest.h>

namespace stakemine::model_check {

/// Lines of source, by their numbers.
using Lines = std::map<std::size_t, std::string>;

/// \param file a path relative to src/engine.
[[nodiscard]] inline Lines relaxed_lines(const std::string& file) {
  std::ifstream text(STAKEMINE_SOURCE_DIR "/src/engine/" + file);
  EXPECT_TRUE(text) << file;
  Lines lines;
  std::size_t number = 1;
  for (std::string line; std::getline(text, line); ++number)
    if (line.find("order_relaxed") != std::string::npos || line.find("order::relaxed") != std::string::npos)
      lines.emplace(number, line);
  return lines;
}

/// Returns those of relaxed_lines(file) that none of the programs executes.
template <class... Suites>
[[nodiscard]] Lines unreached_relaxed_lines(const std::string& file) {
  const std::string source = "src/engine/" + file;
  ReachedLines::watch(source);
  ((void)check<Suites>(1'000), ...);
  Lines lines = relaxed_lines(file);
  std::erase_if(lines, [](const auto& line) { return ReachedLines::contains(line.first); });
  ReachedLines::watch({});
  return lines;
}

}  // namespace stakemine::model_check
