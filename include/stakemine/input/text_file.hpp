// SPDX-License-Identifier: Apache-2.0
/// Opens a user's file as text. It unpacks gzip and a zip archive with one table, turns a sheet of an xlsx workbook
/// into CSV, and converts a stated encoding to UTF-8. All of these are held in memory; any other text is read from the
/// file as it is.
#pragma once

#include "stakemine/core/byte_source.hpp"
#include "stakemine/input/table_format.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace stakemine::config {

/// The most bytes of text that a compressed or converted file may give.
inline constexpr std::uint64_t kMostUnpackedBytes = std::uint64_t{1} << 30;

struct TextRequest {
  enum class Extent {
    whole,
    head,  ///< the caller reads only the first records, so the text may end after ByteSource::kHeadBytes
  };
  TableFormat format{};
  std::string column{};                  ///< a column that the caller needs; it helps to find the sheet and the header
  std::optional<double> memory_bytes{};  ///< for a text in memory; absent: the usable memory
  Extent extent = Extent::whole;
  ByteSource::Pipes pipes = ByteSource::Pipes::keep_head;  ///< keep_head or buffer
};

struct TextFile {
  std::shared_ptr<const ByteSource> bytes;
  std::uint64_t whole_bytes = 0;  ///< the size of the whole text, estimated if only its head was asked for; 0: unknown
};

/// \throws UserError if the file cannot be read or passes a limit. For a file that is no text, such as Parquet, the
/// error names the format and says how to make CSV of it.
[[nodiscard]] TextFile open_text_file(const std::string& path, const TextRequest& request = {});

}  // namespace stakemine::config
