// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/family.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "config/interpreter.hpp"
#include "config/key_hints.hpp"
#include "config/python_name.hpp"
#include "config/required_text.hpp"
#include "config/spellings.hpp"
#include "config/synonyms.hpp"
#include "config/unlisted_choices.hpp"
#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"
#include "core/platform/platform.hpp"
#include "input/json/quoted.hpp"

#include <algorithm>
#include <cctype>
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
  reader.error(value, fmt::format("{} is not legal; expected {} ({}){}", config::quoted(value.string()),
                                  quoted_list(names), did_you_mean(*meant),
                                  example_of_member(family.info(family.index_of(*meant)), reader)));
  // A synonym leaves little doubt, so the mistakes among its options are reported at once.
  return std::ranges::count(synonyms, *meant) > 0 ? std::optional{family.index_of(*meant)} : std::nullopt;
}

// A user's class is a part of the program. That is then an input, so that nothing is resumed with other code.
void note_program(Reader& reader) {
  const auto note = [&](const InputFile& code) {
    if (std::ranges::none_of(reader.files, [&](const NamedFile& named) { return named.file.written == code.written; }))
      reader.files.push_back({code, FileStamp::of(code.path)});
  };
  if (interpreter().find == nullptr) note({"your program", platform::program_file()});
  std::ranges::for_each(interpreter().scripts, note);
}

std::optional<UnlistedChoice> named_in_interpreter(const FamilyBase& family, const Value& value, const Reader& reader) {
  if (interpreter().find == nullptr) return std::nullopt;
  const Value* const name = value.is_string() ? &value : value.find("type");
  if (name == nullptr || !name->is_string()) return std::nullopt;
  if (name->string().ends_with(kPythonMark)) return interpreter().find(family, name->string(), reader.pointer());
  const auto index = find_spelling(family.names(), name->string());
  if (!index || family.info(*index).is_built_in) return std::nullopt;
  return interpreter().find(family, family.info(*index).name, reader.pointer());
}

const UnlistedChoice* named_unlisted(const FamilyBase& family, const Value& value, const Reader& reader) {
  if (reader.unlisted.empty()) return nullptr;
  const Value* const name = value.is_string() ? &value : value.find("type");
  if (name == nullptr || !name->is_string()) return nullptr;
  return find_unlisted(reader.unlisted, reader.pointer(), family, name->string());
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

std::size_t FamilyBase::required_index(std::string_view name) const {
  if (const std::size_t index = index_of(name); index < size()) return index;
  const auto legal = names();
  const auto meant = nearest_name(name, legal);
  throw UserError(fmt::format("choose: {} is not in the family {}; expected {}{}", config::quoted(name), name_,
                              quoted_list(legal), did_you_mean(meant, " (", ")")));
}

bool FamilyBase::lists(const MemberInfo& member) const {
  for (std::size_t index = 0; index < size(); ++index)
    if (&info(index) == &member) return true;
  return false;
}

void FamilyBase::admit(MemberInfo& member, std::size_t room) const {
  const auto refuse = [&](std::string_view problem) {
    throw UserError(fmt::format("add_member: {} in the family {} {}", config::quoted(member.name), name_, problem));
  };
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.'; };
  if (std::isalpha(static_cast<unsigned char>(member.name[0])) == 0 || !std::ranges::all_of(member.name, is_plain))
    refuse(R"(is not legal; expected a letter, followed by letters, digits, "_", "-" and ".")");
  if (index_of(member.name) < size()) refuse("is taken; choose a name other than " + quoted_list(names()));
  if (room == 0) refuse(fmt::format("is one too many; a program can add {} members to a family", kMostAdded));
  member.is_built_in = false;
  for (std::size_t index = 0; index < size(); ++index)
    if (const MemberInfo& row = info(index); row.type != nullptr && member.type != nullptr && *row.type == *member.type)
      member.is_built_in = row.is_built_in;
}

std::shared_ptr<const void> members_detail::also_owning(std::shared_ptr<const void> options,
                                                        std::shared_ptr<const void> owner) {
  const auto both = std::make_shared<std::pair<std::shared_ptr<const void>, std::shared_ptr<const void>>>(
      std::move(options), std::move(owner));
  return {both, both->first.get()};
}

std::optional<ReadChoice> read_choice(const FamilyBase& family, std::string_view fallback, const Value& value,
                                      Reader& reader, ChoiceLayout layout) {
  const std::size_t errors_before = reader.error_count();
  std::optional<std::size_t> index;
  Value nothing = Value::make_object();
  nothing.line = value.line;
  const bool bare = value.is_string();
  if (!bare && !value.is_object()) {
    reader.error(value, fmt::format("{} is not legal; expected {}", value.kind(), choice_text(family, reader)));
    return std::nullopt;
  }
  const UnlistedChoice* const earlier = named_unlisted(family, value, reader);
  const auto interpreted = earlier == nullptr ? named_in_interpreter(family, value, reader) : std::nullopt;
  const UnlistedChoice* const unlisted = interpreted ? &*interpreted : earlier;
  if (unlisted != nullptr) {
    index = family.size();
  } else if (bare) {
    index = read_member(family, value, reader);
  } else if (const Value* type = value.find("type")) {
    const auto step = reader.enter("type");
    index = read_member(family, *type, reader);
  } else if (!fallback.empty()) {
    index = family.index_of(fallback);
  } else {
    reader.error_at("type", value, "is required: write " + choice_text(family, reader) + example_of_place(reader));
  }
  if (!index) return std::nullopt;

  const MemberInfo& member = unlisted != nullptr ? *unlisted->member : family.info(*index);
  const Value& source = bare ? nothing : value;
  std::shared_ptr<const void> options;
  if (earlier != nullptr) {
    options = read_changed_options(*earlier, source, reader);
  } else {
    const std::shared_ptr<void> fresh =
        interpreted ? member.copy_options(interpreted->options.get()) : member.new_options();
    member.options->read_own(fresh.get(), source, reader);
    options = fresh;
    if (!member.is_built_in) note_program(reader);
  }
  if (layout == ChoiceLayout::own_object) {
    auto legal = member.options->legal_keys(nullptr);
    legal.insert(legal.begin(), "type");
    member.options->refuse_unknown(source, reader, nullptr, legal);
  }
  if (reader.error_count() != errors_before) return std::nullopt;
  member.options->check(options.get(), source, reader);
  if (reader.error_count() != errors_before) return std::nullopt;
  return ReadChoice{*index, options, unlisted != nullptr ? unlisted->row : nullptr};
}

void write_choice(ChosenMember chosen, JsonWriter& writer) {
  writer.begin_object();
  writer.choice(chosen);
  writer.key("type");
  writer.string(chosen.member->name);
  chosen.member->options->write_own(chosen.options, writer);
  writer.end_object();
}

}  // namespace stakemine::config
