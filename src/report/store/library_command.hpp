// SPDX-License-Identifier: Apache-2.0
/// A study tells its own runs from the user's by their command lines. These stand in if a C++ job is given none.
#pragma once

#include <string>
#include <vector>

namespace stakemine::report {

inline constexpr const char* kLibraryCaller = "C++";
/// The command line of a study that the Python module starts.
inline constexpr const char* kPythonCaller = "python";

[[nodiscard]] inline std::vector<std::string> command_of_single_run(const std::vector<std::string>& given) {
  if (!given.empty()) return given;
  return {std::string{kLibraryCaller}, std::string{"run"}};
}

[[nodiscard]] inline std::vector<std::string> command_of_kept_run(const std::vector<std::string>& given) {
  if (!given.empty()) return given;
  return {std::string{kLibraryCaller}, std::string{"plan"}};
}

}  // namespace stakemine::report
