// SPDX-License-Identifier: Apache-2.0
/// Functions of the Python module that take the place of a strategy.
#pragma once

#include <string_view>

namespace stakemine::config {

/// Stored configs contain the name of such a function, followed by this mark. Only the Python module can run them.
inline constexpr std::string_view kPythonMark = " (Python)";

}  // namespace stakemine::config
