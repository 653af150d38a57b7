// SPDX-License-Identifier: Apache-2.0
/// Tells what an unknown key may have meant. The text of a field may end with "Example: " and members of the whole
/// document, which work as they stand. The hints quote these, so that a guess is right at the second try.
#pragma once

#include "stakemine/config/description.hpp"

namespace stakemine::config {

/// Finding a hint takes long, and a reader shows no more errors than this.
inline constexpr std::size_t kMostHints = 50;

struct UnknownKey {
  const Entry& entry;
  const Value& object;  ///< which has the entry
  const std::vector<std::string_view>& legal;
  const ObjectDescription* section = nullptr;
  const MemberInfo* member = nullptr;  ///< that of the section's own "type"
};

/// Suggests a key or an example only if it fits the section. Otherwise it lists the legal keys.
[[nodiscard]] std::string hint_for(const UnknownKey& unknown, const Reader& reader);
/// Continues the error of an illegal name with the field that accepts it, or else with an example; may be empty.
[[nodiscard]] std::string hint_for_name(const std::string& name, const Reader& reader);

/// Continues an error with the example of the field that is being read; empty if it has none.
[[nodiscard]] std::string example_of_place(const Reader& reader);
/// The same, but prefers the example of one of this member's options.
[[nodiscard]] std::string example_of_member(const MemberInfo& member, const Reader& reader);

/// Keeps each example only in the first error that has it.
void shorten_repeated_examples(std::vector<std::string>& errors);

}  // namespace stakemine::config
