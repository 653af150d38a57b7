// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace stakemine::report {

/// The first word of a command for users to paste. A program with its own work sets it before it starts threads.
[[nodiscard]] inline std::string& program_name() {
  static std::string name = "stakemine";
  return name;
}

}  // namespace stakemine::report
