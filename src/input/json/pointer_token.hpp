// SPDX-License-Identifier: Apache-2.0
/// Formats places in a document for error messages.
#pragma once

#include <string>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::config {

/// Formats a key as a token of a JSON pointer (RFC 6901) and escapes control characters, so that an error stays on one
/// line.
[[nodiscard]] inline std::string shown_token(std::string_view key) {
  std::string text;
  for (const char c : key) {
    if (c == '~') {
      text += "~0";
    } else if (c == '/') {
      text += "~1";
    } else if (static_cast<unsigned char>(c) < 0x20) {
      text += fmt::format("\\x{:02x}", c);
    } else {
      text += c;
    }
  }
  return text;
}

}  // namespace stakemine::config
