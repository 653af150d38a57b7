// SPDX-License-Identifier: Apache-2.0
/// Measures texts and lines in the columns of a terminal.
#pragma once

#include <cstddef>
#include <string_view>

namespace stakemine::report {

/// The width of a text that is stored, or that goes to no terminal.
inline constexpr std::size_t kStandardWidth = 80;

/// The width to which printed results are laid out. The program sets it once, before any thread starts.
[[nodiscard]] std::size_t& terminal_width();

/// The columns that a UTF-8 text fills. East Asian wide characters and emoji take two, and combining marks none.
[[nodiscard]] std::size_t width_of_text(std::string_view text);

}  // namespace stakemine::report
