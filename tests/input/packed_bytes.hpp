// SPDX-License-Identifier: Apache-2.0
/// Writes the containers in which tests put their tables.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include <zlib.h>

namespace stakemine::test {

inline std::string little_endian(std::uint64_t number, std::size_t bytes) {
  std::string text;
  for (std::size_t i = 0; i < bytes; ++i) text += static_cast<char>(i < 8 ? number >> (8 * i) & 0xFFU : 0);
  return text;
}

inline std::string gzipped(std::string text) {
  z_stream stream{};
  deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, 16 + MAX_WBITS, 8, Z_DEFAULT_STRATEGY);
  std::string packed(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(text.data());
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  deflate(&stream, Z_FINISH);
  packed.resize(stream.total_out);
  deflateEnd(&stream);
  return packed;
}

/// A zip archive without compression.
inline std::string zipped(const std::map<std::string, std::string>& files) {
  std::string bytes, directory;
  for (const auto& [name, content] : files) {
    const uLong sum = crc32(0, reinterpret_cast<const Bytef*>(content.data()), static_cast<uInt>(content.size()));
    const std::string about = little_endian(20, 10) + little_endian(sum, 4) + little_endian(content.size(), 4) +
                              little_endian(content.size(), 4) + little_endian(name.size(), 4);
    directory.append("PK\1\2").append(little_endian(20, 2)).append(about).append(little_endian(0, 10));
    directory.append(little_endian(bytes.size(), 4)).append(name);
    bytes.append("PK\3\4").append(about).append(name).append(content);
  }
  return bytes + directory + "PK\5\6" + little_endian(0, 4) + little_endian(files.size(), 2) +
         little_endian(files.size(), 2) + little_endian(directory.size(), 4) + little_endian(bytes.size(), 6);
}

/// \param text UTF-8 with characters below U+0100 only. \return one byte for each character.
inline std::string in_latin_1(std::string_view text) {
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto first = static_cast<unsigned char>(text[i]);
    bytes += first < 0x80 ? text[i] : static_cast<char>(first << 6U | (static_cast<unsigned char>(text[++i]) & 0x3FU));
  }
  return bytes;
}

/// Little-endian, with a byte order mark. \param text as for in_latin_1().
inline std::string in_utf_16(std::string_view text) {
  std::string bytes = "\xFF\xFE";
  for (const char byte : in_latin_1(text)) bytes.append({byte, '\0'});
  return bytes;
}

}  // namespace stakemine::test
