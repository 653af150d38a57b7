// SPDX-License-Identifier: Apache-2.0
/// Reads a JSON list of objects as a table.
#pragma once

#include "stakemine/input/text_file.hpp"
#include "stakemine/input/value.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace stakemine::config {

/// A JSON table or a topology may have at most this many bytes. It is held in memory, where it takes up to 30 times as
/// much.
inline constexpr std::uint64_t kMaxDocumentBytes = std::uint64_t{64} << 20;

/// Maps the keys that lead to each part of a document to that part.
using JsonParts = std::map<std::string, const Value*>;

/// Returns the whole text in UTF-8, without a byte order mark. \throws UserError beyond kMaxDocumentBytes.
[[nodiscard]] std::string document_text(const ByteSource& bytes);
/// Returns the first bytes of the text, without the white space before them.
[[nodiscard]] std::string document_head(const ByteSource& bytes);

/// Returns a string as it is, an empty text for null, and JSON for any other value.
[[nodiscard]] std::string text_of_value(const Value& value);

[[nodiscard]] bool begins_like_json_table(const ByteSource& bytes);

/// Makes CSV of a list of objects at any depth, of an object of objects, or of a file with one object in each line.
/// Also reads amounts by name, lists of numbers or of lists, and genesis files. Nested keys are joined by full stops.
/// \param list as in TableFormat. Without it, warns if another part may be the table that was meant.
/// \throws UserError if no part fits, or several of one shape do.
[[nodiscard]] TextFile csv_of_json(const ByteSource& bytes, const std::optional<std::string>& list);

struct ProposedList {
  std::string name;
  bool is_guess = false;  ///< another table is as likely
};
/// Returns the largest table of a JSON file, if csv_of_json() would by default read its metadata or the object that
/// wraps it.
[[nodiscard]] std::optional<ProposedList> propose_json_list(const std::string& path, const TableFormat& format);
[[nodiscard]] TextFile csv_of_objects(const std::string& path, const Value::Array& objects);

}  // namespace stakemine::config
