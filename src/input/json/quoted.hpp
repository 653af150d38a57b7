// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

namespace stakemine::config {

/// Formats the text as a JSON string with its quotes. Bytes that are not valid UTF-8 become U+FFFD.
[[nodiscard]] std::string quoted(std::string_view text);

}  // namespace stakemine::config
