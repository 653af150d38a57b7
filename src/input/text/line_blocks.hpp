// SPDX-License-Identifier: Apache-2.0
/// Reads the lines of a text in independent blocks of bytes.
#pragma once

#include "stakemine/core/byte_source.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Iterates over the lines that begin in the byte range [begin, end) of a text of known size. Memory: a buffer for the
/// longest of these lines.
class LineReader {
 public:
  /// A longer line is refused with a UserError.
  static constexpr std::size_t kMostLineBytes = std::size_t{64} << 20;

  LineReader(const ByteSource& text, std::uint64_t begin, std::uint64_t end);

  /// Reads the next line. \param[out] line without its '\n' and without the text's UTF-8 byte order mark; valid until
  /// the next call. \return false at the end; a final '\n' does not begin another line.
  [[nodiscard]] bool next(std::string_view& line);

 private:
  /// Reads more bytes and keeps those not yet returned. \return false at the end of the text.
  bool refill();
  bool read_line(std::string_view& line);
  void skip_line();

  const ByteSource& text_;
  std::uint64_t buffer_begin_, end_;
  std::vector<char> buffer_;
  std::size_t cursor_ = 0, filled_ = 0;
};

/// Divides a text into blocks of equal size; a line belongs to the block in which it begins.
struct LineBlocks {
  const ByteSource& text;
  std::size_t bytes;  ///< of a block, ≥ 1

  [[nodiscard]] std::size_t count() const { return static_cast<std::size_t>((*text.size() + bytes - 1) / bytes); }
  [[nodiscard]] LineReader lines(std::size_t block) const {
    const std::uint64_t begin = std::uint64_t{block} * bytes;
    return {text, begin, std::min(*text.size(), begin + bytes)};
  }
};

}  // namespace stakemine::config
