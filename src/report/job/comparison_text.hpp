// SPDX-License-Identifier: Apache-2.0
/// The answer of a comparison, for a terminal.
#pragma once

#include <filesystem>
#include <string>

namespace stakemine::report {

/// Returns the result of a page that was just written.
[[nodiscard]] std::string comparison_text(const std::filesystem::path& page);

}  // namespace stakemine::report
