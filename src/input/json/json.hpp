// SPDX-License-Identifier: Apache-2.0
/// Reads JSON from files that may be huge or malicious (RFC 8259, strict: no comments, no duplicate keys, valid UTF-8).
/// Nesting beyond 64 levels and tokens beyond 1 MiB are refused before they are stored.
#pragma once

#include "stakemine/input/json_writer.hpp"
#include "stakemine/input/value.hpp"

#include <cstddef>
#include <iosfwd>
#include <string>
#include <string_view>

namespace stakemine::config {

/// Receives the elements of arrays directly in the root object one by one, so that long arrays need not be stored.
class ElementSink {
 public:
  virtual ~ElementSink() = default;
  /// Whether this sink takes the elements of the array with this key.
  [[nodiscard]] virtual bool wants(std::string_view root_key) const = 0;
  /// Receives the next element of that array. In the finished document the array is empty.
  virtual void element(std::string_view root_key, std::size_t index, Value&& element) = 0;
};

/// Parses a document. \param source its name in error messages. \throws UserError `source:line: message`. Takes linear
/// time; memory: the values that no sink takes, and a buffer.
[[nodiscard]] Value parse_json(std::istream& in, const std::string& source, ElementSink* sink = nullptr);
[[nodiscard]] Value parse_json(std::string_view text, const std::string& source, ElementSink* sink = nullptr);
/// A file may also have comments (// and /* */), and may be UTF-16. \throws UserError also if it cannot be read.
[[nodiscard]] Value parse_commented_json(const std::string& path, ElementSink* sink = nullptr);
/// Whether the path is "-", and no file has that name.
[[nodiscard]] bool is_standard_input(const std::string& path);

[[nodiscard]] std::string to_json(const Value& value, Layout layout = Layout::compact);

}  // namespace stakemine::config
