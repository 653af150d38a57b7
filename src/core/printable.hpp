// SPDX-License-Identifier: Apache-2.0
/// Keeps names and other texts of users' files from steering a terminal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace stakemine {

/// Turns the marks that change the direction of all further text, U+202A to U+202E and U+2066 to U+2069, into invisible
/// characters of the same length. It gets the bytes of a UTF-8 text one by one.
class DirectionFilter {
 public:
  [[nodiscard]] char apply(char byte);

 private:
  std::uint32_t last_bytes_ = 0;
};

/// Applies DirectionFilter, and replaces each control character of a stream by `?`, except line feeds and tabs. Control
/// characters are U+0000 to U+001F and U+007F to U+009F, and the bytes 0x80 to 0x9F outside a UTF-8 sequence. A piece
/// of the stream may end within a character. Allocates no memory. Not thread-safe.
class ControlFilter {
 public:
  /// \param out has room for one byte more than `piece`. \return the number of bytes in `out`.
  [[nodiscard]] std::size_t apply(std::string_view piece, std::span<char> out);

 private:
  DirectionFilter directions_;
  int missing_bytes_ = 0;    // of the current UTF-8 sequence
  bool holds_lead_ = false;  // whether the last byte was 0xC2, with which U+0080 to U+009F begin
};

/// A text of several lines, as ControlFilter leaves it.
[[nodiscard]] std::string printable_lines(std::string_view text);

/// A text for one line or one cell of a table: line feeds and tabs become `?`, too.
[[nodiscard]] std::string printable(std::string_view text);

}  // namespace stakemine
