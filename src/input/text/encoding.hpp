// SPDX-License-Identifier: Apache-2.0
/// Turns bytes into text. A file is UTF-8, unless its byte order mark, its format or its XML declaration names another
/// encoding. Nothing is guessed.
#pragma once

#include "stakemine/input/text_file.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::config {

/// Returns the encoding that a byte order mark at the beginning of these bytes states.
[[nodiscard]] std::optional<std::string> encoding_of_mark(std::string_view head);

/// Returns the encoding in an XML declaration at the beginning of these bytes, unless it is one of Unicode's.
[[nodiscard]] std::optional<std::string> encoding_of_declaration(std::string_view head);

/// Converts the file with iconv, in memory. \throws UserError `file:line: …` for bytes that are no text in `encoding`.
[[nodiscard]] TextFile convert_to_utf8(const TextFile& file, const std::string& encoding, const TextRequest& request);

/// \param first_line of the file, on which the text begins. \throws UserError `file:line: …` that says how to state
/// the encoding, unless the text is UTF-8.
void expect_utf8(const std::string& path, std::string_view text, std::uint64_t first_line = 1);

/// Returns the remedy for a file that may be in this encoding.
[[nodiscard]] std::string how_to_state_encoding(std::string_view encoding);

}  // namespace stakemine::config
