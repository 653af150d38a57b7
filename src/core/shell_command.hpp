// SPDX-License-Identifier: Apache-2.0
/// Quotes what users paste.
#pragma once

#include <string>
#include <vector>

namespace stakemine {

/// Quotes one argument, if a shell needs that.
[[nodiscard]] std::string shell_word(const std::string& argument);
/// Joins the quoted arguments. A Python script as the first one gets its interpreter.
[[nodiscard]] std::string shell_command(const std::vector<std::string>& arguments);

}  // namespace stakemine
