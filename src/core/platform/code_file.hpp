// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace stakemine::platform {

/// The file that has this library's code: the program, or a shared object such as the Python module.
[[nodiscard]] std::string code_file();

}  // namespace stakemine::platform
