// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/family.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/nearest_name.hpp"

#include "config/quoted.hpp"
#include "config/required_text.hpp"
#include "config/spellings.hpp"
#include "config/synonyms.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Reads the name of a member. If other names have this one as a word, the error suggests the first of them, such as
// `coordinate_median` for `median`, although `mean` would be nearer.
std::optional<std::size_t> read_member(const FamilyBase& family, const Value& value, Reader& reader) {
  const auto names = family.names();
  const auto has_word = [&](std::string_view name) {
    return fmt::format("_{}_", name).find(fmt::format("_{}_", value.string())) != std::string::npos;
  };
  if (!value.is_string() || find_spelling(names, value.string())) return read_name(value, names, reader);
  const std::vector<std::string> synonyms = synonyms_of(value.string());
  auto meant = std::find_first_of(names.begin(), names.end(), synonyms.begin(), synonyms.end());
  if (meant == names.end()) meant = std::ranges::find_if(names, has_word);
  if (meant == names.end()) return read_name(value, names, reader);
  reader.error(value, fmt::format("{} is not legal; expected {} (did you mean \"{}\"?)", config::quoted(value.string()),
                                  quoted_list(names), *meant));
  return std::nullopt;
}

}  // namespace

const ObjectDescription& NoOptions::description() {
  static const auto described = Description<NoOptions>("none", "No options.");
  return described;
}

std::vector<std::string_view> FamilyBase::names() const {
  std::vector<std::string_view> all;
  for (std::size_t index = 0; index < size(); ++index) all.emplace_back(info(index).name);
  return all;
}

std::size_t FamilyBase::index_of(std::string_view name) const {
  std::size_t index = 0;
  while (index < size() && info(index).name != name) ++index;
  return index;
}

std::optional<ReadChoice> read_choice(const FamilyBase& family, std::string_view fallback, const Value& value,
                                      Reader& reader, ChoiceLayout layout) {
  std::optional<std::size_t> index;
  Value nothing = Value::make_object();
  nothing.line = value.line;
  const bool bare = value.is_string();
  if (!bare && !value.is_object()) {
    reader.error(value, fmt::format("{} is not legal; expected {}", value.kind(), choice_text(family, reader)));
    return std::nullopt;
  }
  if (bare) {
    index = read_member(family, value, reader);
  } else if (const Value* type = value.find("type")) {
    const auto step = reader.enter("type");
    index = read_member(family, *type, reader);
  } else if (!fallback.empty()) {
    index = family.index_of(fallback);
  } else {
    reader.error_at("type", value, "is required: write " + choice_text(family, reader));
  }
  if (!index) return std::nullopt;

  const MemberInfo& member = family.info(*index);
  const Value& source = bare ? nothing : value;
  const std::shared_ptr<void> options = member.new_options();
  const std::size_t errors_before = reader.error_count();
  member.options->read_own(options.get(), source, reader);
  if (layout == ChoiceLayout::own_object) {
    auto legal = member.options->legal_keys(nullptr);
    legal.insert(legal.begin(), "type");
    member.options->refuse_unknown(source, reader, nullptr, legal);
  }
  if (reader.error_count() != errors_before) return std::nullopt;
  member.options->check(options.get(), source, reader);
  if (reader.error_count() != errors_before) return std::nullopt;
  return ReadChoice{*index, options};
}

void write_choice(ChosenMember chosen, JsonWriter& writer) {
  writer.begin_object();
  writer.key("type");
  writer.string(chosen.member->name);
  chosen.member->options->write_own(chosen.options, writer);
  writer.end_object();
}

}  // namespace stakemine::config
