// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/old_encodings.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/input/input_file.hpp"

#include "core/trial_reading.hpp"
#include "input/table/table_file.hpp"
#include "input/text/code_points.hpp"
#include "input/text/encoding.hpp"

#include <algorithm>
#include <array>

namespace stakemine::experiment {
namespace {

std::string bytes_from(const ByteSource& file, std::uint64_t offset, std::size_t count) {
  std::string bytes(count, '\0');
  bytes.resize(file.read(offset, bytes));
  return bytes;
}

// In UTF-16, most characters of a table have a zero as their first or their second byte.
std::optional<std::string> unmarked_utf16(std::string_view head) {
  std::array<std::size_t, 2> zeros{};
  for (std::size_t index = 0; index < head.size(); ++index)
    if (head[index] == '\0') ++zeros.at(index % 2);
  if (4 * std::ranges::max(zeros) <= head.size()) return std::nullopt;
  return zeros[1] > zeros[0] ? "UTF-16LE" : "UTF-16BE";
}

// Those releases also accepted the five bytes that Windows-1252 lacks. ISO 8859-1 has them, and the same letters.
std::optional<std::string> code_page_of(const ByteSource& file) {
  constexpr std::size_t kPieceBytes = std::size_t{1} << 20, kLongestCharacter = 4;
  bool is_utf8 = true, fits_windows = true;
  for (std::uint64_t offset = 0; offset < file.size();) {
    const std::string piece = bytes_from(file, offset, kPieceBytes);
    if (piece.empty()) break;
    const std::size_t valid = config::length_of_utf8(piece);
    const bool may_be_cut = piece.size() == kPieceBytes && valid + kLongestCharacter > piece.size();
    if (valid < piece.size() && !may_be_cut) is_utf8 = false;
    if (!config::is_ascii(piece) && piece.find_first_of("\x81\x8D\x8F\x90\x9D") != std::string::npos)
      fits_windows = false;
    offset += may_be_cut ? valid : piece.size();
  }
  if (is_utf8) return std::nullopt;
  return fits_windows ? "windows-1252" : "ISO-8859-1";
}

}  // namespace

std::optional<std::string> old_encoding_of(const std::string& path) try {
  constexpr std::size_t kHeadBytes = 512;
  if (!config::FileStamp::of(path).is_regular) return std::nullopt;
  const TrialReading silently;
  const config::TableFile file = config::unpack_table_file(path, {});
  if (file.sheet != nullptr) return std::nullopt;
  const std::string head = bytes_from(*file.text.bytes, 0, kHeadBytes);
  if (config::encoding_of_mark(head)) return std::nullopt;
  if (std::optional<std::string> wide = unmarked_utf16(head)) return wide;
  if (std::optional<std::string> code_page = code_page_of(*file.text.bytes)) return code_page;
  if (config::encoding_of_declaration(head)) return "UTF-8";  // They ignored the declaration.
  return std::nullopt;
} catch (const UserError&) {
  return std::nullopt;  // The reader of the file will say why.
}

}  // namespace stakemine::experiment
