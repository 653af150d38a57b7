// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "stakemine/config/family.hpp"
#include "stakemine/config/quantity.hpp"

#include "config/field_entries.hpp"
#include "config/interpreter.hpp"
#include "config/key_hints.hpp"
#include "config/key_places.hpp"
#include "config/parameter_units.hpp"
#include "config/required_text.hpp"
#include "config/struct_walk.hpp"
#include "core/nearest_name.hpp"
#include "input/json/document_scope.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

bool is_listed(std::string_view key, const std::vector<std::string_view>& keys) {
  return std::ranges::find(keys, key) != keys.end();
}



void refuse_key(const UnknownKey& unknown, Reader& reader) {
  if (reader.error_count() >= kMostHints) return reader.error(unknown.entry.value, "unknown key");
  reader.error_at(unknown.entry.key, unknown.entry.value, "unknown key; " + hint_for(unknown, reader));
  const std::optional<std::string_view> meant = nearest_name(unknown.entry.key, unknown.legal);
  if (meant && unknown.object.find(*meant) == nullptr) reader.respell({std::string{*meant}, unknown.entry.value});
}

// A list may have a million elements, so a place with an index of three digits is not noted.
void note_written(std::string_view key, Reader& reader) {
  int digits = 0;
  for (const char character : reader.pointer())
    if (digits = character >= '0' && character <= '9' ? digits + 1 : 0; digits == 3) return;
  reader.written.push_back(fmt::format("{}/{}", reader.pointer(), key));
}

}  // namespace

template class MemberField<bool>;
template class MemberField<double>;
template class MemberField<std::uint32_t>;
template class MemberField<std::uint64_t>;
template class MemberField<std::string>;
template class MemberField<InputFile>;
template class MemberField<Quantity>;
template class MemberField<std::optional<double>>;
template class MemberField<std::optional<std::uint32_t>>;
template class MemberField<std::optional<std::uint64_t>>;
template class MemberField<std::vector<std::string>>;

ObjectDescription::ObjectDescription(std::string_view name, std::string_view summary)
    : name_(name), summary_(summary) {}
ObjectDescription::~ObjectDescription() = default;
ObjectDescription::ObjectDescription(ObjectDescription&&) noexcept = default;

void ObjectDescription::add(std::unique_ptr<Field> field) {
  fields_.push_back(std::move(field));
}

void ObjectDescription::add(std::unique_ptr<Check> check) {
  checks_.push_back(std::move(check));
}

const Field* ObjectDescription::find(std::string_view key) const {
  const auto found =
      std::ranges::find(fields_, key, [](const auto& field) -> std::string_view { return field->name(); });
  return found == fields_.end() ? nullptr : found->get();
}

void ObjectDescription::read(void* object, const Value& value, Reader& reader) const {
  if (!value.is_object() && !(inline_.family != nullptr && value.is_string())) {
    const std::vector<std::string_view> keys = legal_keys(nullptr);
    reader.error(value, fmt::format("{} is not legal; expected an object{}{}{}", value.kind(),
                                    keys.empty() ? "" : " with keys such as ", quoted_list(keys), example_of_place(reader)));
    return;
  }
  Value bare_name;
  if (value.is_string()) {  // "allocation": "systematic"
    bare_name = Value::make_object({{"type", value}});
    bare_name.line = value.line;
  }
  const Value& source = value.is_string() ? bare_name : value;
  const std::size_t errors_before = reader.error_count();
  read_own(object, source, reader);
  const MemberInfo* member = nullptr;
  bool member_known = true;
  if (inline_.family != nullptr) {
    const std::size_t errors_of_fields = reader.error_count();
    inline_.read(object, source, reader);
    member = inline_.chosen(object).member;
    const Value* type = source.find("type");
    if (type != nullptr && reader.error_count() > errors_of_fields) {  // The object still has its default member.
      const std::size_t named = type->is_string() ? inline_.family->index_of(type->string()) : inline_.family->size();
      member_known = named < inline_.family->size();
      if (member_known) member = &inline_.family->info(named);
    }
  }
  if (member_known) refuse_unknown(source, reader, member, legal_keys(member));
  if (reader.error_count() != errors_before) return;
  check(object, source, reader);
}

void ObjectDescription::read_own(void* object, const Value& value, Reader& reader) const {
  const OpenSection open{*this, reader};
  const DocumentScope names{value};
  for (const auto& field : fields_) {
    if (reader.was_read(field->name())) continue;
    if (const Entry* given = entry_of(*field, value)) {
      read_entry(*field, *given, value, object, reader);
      note_written(field->name(), reader);
    } else if (field->options().required && !(reader.pointer().empty() && field->name() == reader.preset_key)) {
      reader.error_at(field->name(), value, required_text(*field, reader));
    }
  }
}

void ObjectDescription::check(const void* object, const Value& value, Reader& reader) const {
  const auto report = [&](std::string_view key, std::string_view message) {
    if (key.empty()) {
      reader.error(value, message);
    } else {
      const Value* given = value.find(key);
      reader.error_at(key, given != nullptr ? *given : value, message);
    }
  };
  for (const auto& rule : checks_) rule->run(object, report);
}

std::vector<std::string_view> ObjectDescription::legal_keys(const MemberInfo* member) const {
  std::vector<std::string_view> legal;
  if (inline_.family != nullptr) legal.emplace_back("type");
  const auto add_keys = [&](const ObjectDescription& description) {
    for (const auto& field : description.fields()) legal.emplace_back(field->name());
  };
  add_keys(*this);
  if (member != nullptr) add_keys(*member->options);
  return legal;
}

void ObjectDescription::refuse_unknown(const Value& value, Reader& reader, const MemberInfo* member,
                                       const std::vector<std::string_view>& legal) const {
  for (const Entry& entry : value.object())
    if (!is_listed(entry.key, legal) && !is_spelling_of_field(*this, entry.key) &&
        (member == nullptr || !is_spelling_of_field(*member->options, entry.key)))
      refuse_key({entry, value, legal, this, member}, reader);
}

void ObjectDescription::refuse_unknown(const Value& value, Reader& reader, const std::vector<std::string_view>& legal) {
  for (const Entry& entry : value.object())
    if (!is_listed(entry.key, legal)) refuse_key({entry, value, legal}, reader);
}

void ObjectDescription::write(const void* object, JsonWriter& writer) const {
  writer.begin_object();
  write_own(object, writer);
  writer.end_object();
}

void ObjectDescription::write_own(const void* object, JsonWriter& writer) const {
  if (StructWalk* const walk = StructWalk::of(writer)) return walk->visit(*this, object);
  const ObjectDescription* sharing = nullptr;  // A user's member may have a key of its section, and then writes it.
  if (inline_.family != nullptr) {
    const ChosenMember chosen = inline_.chosen(object);
    writer.choice(chosen);
    writer.key("type");
    writer.string(chosen.member->name);
    chosen.member->options->write_own(chosen.options, writer);
    if (!chosen.member->is_built_in && !Interpreter::omits_bound_arguments) sharing = chosen.member->options;
  }
  for (const auto& field : fields_) {
    if (!is_written(*field, object) || (sharing != nullptr && sharing->find(field->name()) != nullptr)) continue;
    writer.key(field->name());
    const WrittenField written{field->name(), field->options().dimension};
    field->write(object, writer);
  }
}

}  // namespace stakemine::config
