// SPDX-License-Identifier: Apache-2.0
/// Tells what an unknown key may have meant. The text of a field may end with "Example: " and members of the whole
/// document, which work as they stand. The hints quote these, so that a guess is right at the second try.
#pragma once

#include "stakemine/config/description.hpp"

namespace stakemine::config {

struct UnknownKey {
  const Entry& entry;
  const Value& object;  ///< which has the entry
  const std::vector<std::string_view>& legal;
  const ObjectDescription* section = nullptr;
  const MemberInfo* member = nullptr;  ///< that of the section's own "type"
};

[[nodiscard]] std::string hint_for(const UnknownKey& unknown, const Reader& reader);

/// Continues an error with the example of the field that is being read; empty if it has none.
[[nodiscard]] std::string example_of_place(const Reader& reader);
/// The same, but prefers the example of one of this member's options.
[[nodiscard]] std::string example_of_member(const MemberInfo& member, const Reader& reader);

/// Keeps each example only in the first error that has it.
void shorten_repeated_examples(std::vector<std::string>& errors);

}  // namespace stakemine::config
