// SPDX-License-Identifier: Apache-2.0
/// Quotes what users paste. report::shell_command is the same function under its public name.
#pragma once

#include <string>
#include <vector>

namespace stakemine {

/// Joins arguments, with quotes where a shell needs them.
[[nodiscard]] std::string shell_words(const std::vector<std::string>& arguments);

}  // namespace stakemine
