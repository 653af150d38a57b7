// SPDX-License-Identifier: Apache-2.0
/// Finds where a key belongs that was written one level too high or too low.
#pragma once

#include "stakemine/config/description.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// While it lives, this thread reads the fields of a section at the reader's current place.
class OpenSection {
 public:
  OpenSection(const ObjectDescription& section, const Reader& reader);
  ~OpenSection();
  OpenSection(const OpenSection&) = delete;
  OpenSection& operator=(const OpenSection&) = delete;

  /// The pointer of a key in the section around the reader's place; empty if that has no such key.
  [[nodiscard]] static std::string place_above(std::string_view key, const Reader& reader);

  /// The outermost section of the reader's document; null if none is open.
  [[nodiscard]] static const ObjectDescription* root(const Reader& reader);
  /// The fields within which the reader is, the innermost first.
  [[nodiscard]] static std::vector<const Field*> open_fields(const Reader& reader);

 private:
  const ObjectDescription& section_;
  const Reader& reader_;
  std::size_t pointer_length_;
  const OpenSection* outer_;
};

/// The places one level above or below the reader's at which the key is legal, with any member of a family.
/// \param member that of the section's own "type"; may be null.
[[nodiscard]] std::vector<std::string> adjacent_places(std::string_view key, const ObjectDescription& section,
                                                       const MemberInfo* member, const Reader& reader);

/// The nearest places below a section at which the key is legal.
[[nodiscard]] std::vector<std::string> places_below(const ObjectDescription& section, const std::string& pointer,
                                                    std::string_view key);

}  // namespace stakemine::config
