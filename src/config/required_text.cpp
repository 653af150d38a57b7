// SPDX-License-Identifier: Apache-2.0
#include "config/required_text.hpp"

#include "core/nearest_name.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Field::type_text() begins with these words for a list and for a whole number.
constexpr std::string_view kListOf = "list of: ", kWholeNumber = "a whole number";

struct Wanted {
  std::string words;    // such as "a list of objects"
  std::string example;  // JSON
};

// A description may contain itself, so examples end at this depth.
constexpr int kDeepestExample = 4;

Wanted wanted_for(const Field& field, const Reader& reader, int depth);

bool is_required_field(const std::unique_ptr<Field>& field) {
  return field->options().required;
}

double typical_number(Dimension dimension) {
  constexpr double kBandwidth = 1e8, kFlops = 1e9, kBytes = 1e6;
  if (dimension == Dimension::bandwidth) return kBandwidth;
  if (dimension == Dimension::speed || dimension == Dimension::work) return kFlops;
  return dimension == Dimension::size ? kBytes : 1;
}

Wanted wanted_number(const FieldOptions& options) {
  const Range& range = options.range;
  double number = typical_number(options.dimension);
  if (!range.contains(number))
    number = std::isfinite(range.maximum) ? (std::max(0.0, range.minimum) + range.maximum) / 2 : range.minimum + 1;
  const std::string legal = range.text(options.dimension);
  if (base_unit(options.dimension).empty())
    return {legal.empty() ? "a number" : "a number " + legal, fmt::format("{}", number)};
  return {
      fmt::format("a number in {} or with a unit{}", base_unit(options.dimension), legal.empty() ? "" : ", " + legal),
      fmt::format("\"{}\"", format_quantity(number, options.dimension))};
}

// Returns the required fields with examples. If there are none and `keys` is empty, a whole number stands for them.
// NOLINTNEXTLINE(misc-no-recursion): descriptions are nested.
std::string object_example(std::string keys, const ObjectDescription& object, const Reader& reader, int depth) {
  const bool needs_key = keys.empty() && std::ranges::none_of(object.fields(), is_required_field);
  for (const auto& field : object.fields()) {
    const bool is_shown = needs_key ? keys.empty() && field->type_text().starts_with(kWholeNumber)
                                    : is_required_field(field) && depth < kDeepestExample;
    if (!is_shown) continue;
    keys += fmt::format("{}\"{}\": {}", keys.empty() ? "" : ", ", field->name(),
                        wanted_for(*field, reader, depth + 1).example);
  }
  return "{" + keys + "}";
}

// The example is the first member that needs the fewest options.
// NOLINTNEXTLINE(misc-no-recursion): descriptions are nested.
Wanted wanted_member(const FamilyBase& family, const Reader& reader, int depth) {
  const auto needs = [&](std::size_t index) {
    return std::ranges::count_if(family.info(index).options->fields(), is_required_field);
  };
  std::size_t simplest = 0;
  for (std::size_t index = 1; index < family.size(); ++index)
    if (needs(index) < needs(simplest)) simplest = index;
  const MemberInfo& member = family.info(simplest);
  return {"one of " + quoted_list(family.names()),
          object_example(fmt::format(R"("type": "{}")", member.name), *member.options, reader, depth)};
}

// \param type the text of the field's type, or of the type of its elements.
// NOLINTNEXTLINE(misc-no-recursion): descriptions are nested.
Wanted wanted_element(const Field& field, std::string_view type, const Reader& reader, int depth) {
  constexpr double kTypicalCount = 10;
  if (type.starts_with("number") || type.starts_with("share")) return wanted_number(reader.resolve(field.options()));
  if (type.starts_with(kWholeNumber)) {
    const Range& range = field.options().range;
    return {std::string{type}, fmt::format("{}", std::clamp(kTypicalCount, range.minimum, range.maximum))};
  }
  if (type.starts_with('"')) return {std::string{type}, std::string{type.substr(0, type.find('"', 1) + 1)}};
  if (field.nested() != nullptr) return {"an object", object_example("", *field.nested(), reader, depth)};
  if (field.family() != nullptr) return wanted_member(*field.family(), reader, depth);
  if (type.starts_with("true")) return {std::string{type}, "true"};
  if (type.starts_with("path")) return {"the " + std::string{type}, "\"FILE\""};
  if (type.starts_with("text")) return {"a text", "\"NAME\""};
  return {"a value", "1"};
}

// NOLINTNEXTLINE(misc-no-recursion): descriptions are nested.
Wanted wanted_for(const Field& field, const Reader& reader, int depth) {
  const std::string whole_type = field.type_text();
  std::string_view type = whole_type;
  std::size_t lists = 0;
  for (; type.starts_with(kListOf); ++lists) type.remove_prefix(kListOf.size());
  Wanted wanted = wanted_element(field, type, reader, depth);
  if (lists == 0) return wanted;
  return {fmt::format("a list {}in which each entry is {}", lists > 1 ? "of lists " : "", wanted.words),
          std::string(lists, '[') + wanted.example + std::string(lists, ']')};
}

// The first sentence of a field's text, as a part of another sentence.
std::string meaning_of(const Field& field) {
  std::string text = field.text().substr(0, field.text().find(". "));
  if (text.ends_with('.')) text.pop_back();
  const auto letter = [&](std::size_t index) { return static_cast<unsigned char>(text[index]); };
  if (text.size() > 1 && std::isupper(letter(1)) == 0) text[0] = static_cast<char>(std::tolower(letter(0)));
  return text;
}

}  // namespace

std::string required_text(const Field& field, const Reader& reader) {
  const Wanted wanted = wanted_for(field, reader, 0);
  return fmt::format("is required: {}. Write {}, such as \"{}\": {}", meaning_of(field), wanted.words, field.name(),
                     wanted.example);
}

std::string choice_text(const FamilyBase& family, const Reader& reader) {
  const Wanted wanted = wanted_member(family, reader, 0);
  return fmt::format("{}, such as {}", wanted.words, wanted.example);
}

}  // namespace stakemine::config
