// SPDX-License-Identifier: Apache-2.0
/// Reads a whole document into a described struct, from a file or a text, with overrides.
#pragma once

#include "stakemine/config/forward.hpp"
#include "stakemine/input/value.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// `--set /pointer=value`: replaces or adds one value before the document is read; null removes a key.
struct Override {
  std::vector<std::string> path;  ///< the tokens of the JSON pointer (RFC 6901)
  Value value;

  /// The part after "=" is read as JSON, or as text if it is not valid JSON. \throws UserError if `text` does not have
  /// the form `/pointer=value`.
  [[nodiscard]] static Override parse(std::string_view text);
};

/// Reads the struct that `description` describes. Lists of objects directly in the root are read element by element and
/// never stored as JSON. Errors are reported to `reader`. \throws UserError if the document is not JSON.
void read_document_file(const std::string& path, const std::vector<Override>& overrides,
                        const ObjectDescription& description, void* object, Reader& reader);
void read_document_text(std::string_view text, const std::vector<Override>& overrides,
                        const ObjectDescription& description, void* object, Reader& reader);

/// Writes `original` and reads the result with overrides. Errors have no line numbers, because there is no file.
/// Members that are in no table stay chosen, unless an override replaces them.
void read_document_again(const void* original, const std::vector<Override>& overrides,
                         const ObjectDescription& description, void* object, Reader& reader);

/// Sets the value at the override's path. Missing objects on the path are created, and a bare name on the path
/// ("allocation": "systematic") becomes the object that it abbreviates. \throws UserError if a list on the path has no
/// such element. \param from number of leading tokens of the path that lead to `root` itself.
void apply_override(Value& root, const Override& change, std::size_t from = 0);

}  // namespace stakemine::config
