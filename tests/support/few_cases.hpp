// SPDX-License-Identifier: Apache-2.0
/// Slow tests try a fixed part of their cases, unless STAKEMINE_ALL_CASES is 1. few_cases.py does the same in Python.
#pragma once

#include <cstddef>
#include <cstdlib>
#include <string_view>

namespace stakemine::test {

template <class T>
[[nodiscard]] T few_or_all(T few, T all) {
  const char* const given = std::getenv("STAKEMINE_ALL_CASES");
  return given != nullptr && std::string_view{given} == "1" ? all : few;
}

/// Whether to leave out this case, if only every `step`-th is tried.
[[nodiscard]] inline bool is_left_out(std::size_t number, std::size_t step) {
  return few_or_all(number % step != 0, false);
}

}  // namespace stakemine::test
