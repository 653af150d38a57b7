// SPDX-License-Identifier: Apache-2.0
#include "config/field_places.hpp"

#include "stakemine/config/quantity.hpp"

#include "config/spellings.hpp"
#include "config/synonyms.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// The names and keys of distributions would fit in too many places.
const FamilyBase* family_of_field(const Field& field) {
  const FamilyBase* const family = field.nested() != nullptr ? field.nested()->inline_choice().family : field.family();
  return family == &Distribution::family() ? nullptr : family;
}

std::vector<const Field*> fields_within(const Field& field) {
  std::vector<const Field*> fields;
  const auto add = [&](const ObjectDescription& section) {
    for (const auto& inner : section.fields()) fields.push_back(inner.get());
  };
  if (field.nested() != nullptr) add(*field.nested());
  if (const FamilyBase* const family = family_of_field(field))
    for (std::size_t member = 0; member < family->size(); ++member) add(*family->info(member).options);
  return fields;
}

}  // namespace

std::vector<FieldPlace> field_places(const ObjectDescription& root) {
  constexpr int kLevels = 3;
  std::vector<FieldPlace> places;
  for (const auto& field : root.fields()) places.push_back({"/" + field->name(), field.get()});
  std::size_t next = 0;
  for (int level = 1; level < kLevels; ++level)
    for (const std::size_t end = places.size(); next < end; ++next) {
      const FieldPlace outer = places[next];
      const char* const element = outer.field->type_text().starts_with("list of") ? "/0" : "";
      for (const Field* const inner : fields_within(*outer.field))
        places.push_back({fmt::format("{}{}/{}", outer.pointer, element, inner->name()), inner});
    }
  return places;
}

std::vector<std::string_view> keys_within(const Field& field) {
  std::vector<std::string_view> keys;
  if (family_of_field(field) != nullptr) keys.emplace_back("type");
  for (const Field* const inner : fields_within(field)) keys.emplace_back(inner->name());
  return keys;
}

std::string choice_for(const Field& field, std::string_view name) {
  std::vector<std::string> names = synonyms_of(name);
  names.emplace(names.begin(), name);
  if (const FamilyBase* const family = family_of_field(field)) {
    const std::vector<std::string_view> members = family->names();
    for (const std::string& candidate : names)
      if (const auto found = find_spelling(members, candidate)) return std::string{members[*found]};
  } else if (const std::string text = field.type_text(); text.starts_with('"')) {  // It lists an enumeration.
    for (const std::string& candidate : names)
      if (text.find('"' + candidate + '"') != std::string::npos) return candidate;
  }
  return {};
}

std::string_view section_of(std::string_view pointer) {
  if (!pointer.empty()) pointer.remove_prefix(1);
  return pointer.substr(0, pointer.find('/'));
}

bool are_related_sections(std::string_view written, std::string_view other) {
  using Related = std::pair<std::string_view, std::string_view>;
  constexpr std::array kRelated{Related{"miners", " faults network protocol exchange incentives prices privacy "},
                                Related{"validators", " faults network consensus "},
                                Related{"network", " faults protocol exchange prices "},
                                Related{"faults", " miners protocol "},
                                Related{"task", " exchange aggregation privacy protocol allocation "},
                                Related{"protocol", " faults exchange allocation aggregation privacy incentives "},
                                Related{"allocation", " protocol "},
                                Related{"aggregation", " privacy exchange protocol "},
                                Related{"incentives", " protocol prices "}};
  const auto* const row = std::ranges::find(kRelated, written, &Related::first);
  return written.empty() || written == other ||
         (row != kRelated.end() && row->second.find(fmt::format(" {} ", other)) != std::string_view::npos);
}

}  // namespace stakemine::config
