// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/schema.hpp"

#include "input/json/json.hpp"

#include <algorithm>
#include <map>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

class PartCollector {
 public:
  Parts parts;

  void object(const ObjectDescription& description) {
    if (std::ranges::find(parts.objects, &description) != parts.objects.end()) return;
    parts.objects.push_back(&description);
    if (description.inline_choice().family != nullptr) family(*description.inline_choice().family);
    fields(description);
  }

 private:
  void fields(const ObjectDescription& description) {
    for (const auto& field : description.fields()) {
      if (field->nested() != nullptr) object(*field->nested());
      if (field->family() != nullptr) family(*field->family());
    }
  }
  void family(const FamilyBase& base) {
    if (std::ranges::find(parts.families, &base) != parts.families.end()) return;
    parts.families.push_back(&base);
    for (std::size_t index = 0; index < base.size(); ++index) fields(*base.info(index).options);
  }
};

std::string cell(const std::string& text) {
  std::string escaped;
  for (const char c : text) escaped += c == '|' ? std::string{"\\|"} : std::string{c};
  return escaped;
}

std::string field_row(const ObjectDescription& description, const Field& field) {
  std::string default_text = "—";
  if (field.options().required) {
    default_text = "**required**";
  } else if (field.present(description.defaults())) {
    ValueBuilder builder;
    field.write(description.defaults(), builder);
    default_text = "`" + to_json(builder.take()) + "`";
  }
  std::string type = field.type_text();
  if (field.nested() != nullptr)
    type += fmt::format(" [{0}](#{0})", field.nested()->name());
  else if (field.family() != nullptr)
    type = fmt::format("{}, see [{}](#family-{})", type, field.family()->name(), field.family()->name());
  return fmt::format("| `{}` | {} | {} | {} |\n", field.name(), cell(type), cell(default_text), cell(field.text()));
}

constexpr const char* kFieldTableHead = "| key | value | default | meaning |\n| --- | --- | --- | --- |\n";

std::string field_table(const ObjectDescription& description) {
  std::string text = kFieldTableHead;
  for (const auto& field : description.fields()) text += field_row(description, *field);
  return text;
}

// Lists the options of a member. An optional key that an earlier member of the family has explained is only named.
// \param first_member_of_row the rows that this family has printed so far; it receives the new ones.
std::string member_options_text(const MemberInfo& member, std::map<std::string, std::string>& first_member_of_row) {
  std::string rows;
  std::map<std::string, std::string> shared_keys_of_member;
  for (const auto& field : member.options->fields()) {
    const std::string row = field_row(*member.options, *field);
    const auto [first, is_new] = first_member_of_row.try_emplace(row, member.name);
    if (is_new || field->options().required) {
      rows += row;
    } else {
      std::string& keys = shared_keys_of_member[first->second];
      keys += fmt::format("{}`{}`", keys.empty() ? "" : ", ", field->name());
    }
  }
  std::string text = rows.empty() ? "" : kFieldTableHead + rows + "\n";
  for (const auto& [name, keys] : shared_keys_of_member)
    text += fmt::format("Keys as in `{}` above: {}.\n\n", name, keys);
  return text;
}

}  // namespace

Parts parts_of(const ObjectDescription& root) {
  PartCollector collector;
  collector.object(root);
  return std::move(collector.parts);
}

std::string reference_page(const ObjectDescription& root, const std::string& title) {
  const Parts parts = parts_of(root);
  std::string text = fmt::format("# {}\n\n", title);
  for (const ObjectDescription* object : parts.objects) {
    text += fmt::format("## {}\n\n{}\n\n", object->name(), object->summary());
    if (const FamilyBase* family = object->inline_choice().family)
      text += fmt::format(
          "`type` chooses a member of the [family {0}](#family-{0}), whose options are keys of the same "
          "object. A bare name selects a member with default options.\n\n",
          family->name());
    if (!object->fields().empty()) text += field_table(*object) + "\n";
  }
  for (const FamilyBase* family : parts.families) {
    text += fmt::format("## family {}\n\n{}\n\n", family->name(), family->summary());
    std::map<std::string, std::string> first_member_of_row;
    for (std::size_t index = 0; index < family->size(); ++index) {
      const MemberInfo& member = family->info(index);
      text += fmt::format("### `{}`\n\n{}\n", member.name, member.summary);
      if (member.source != "—") text += fmt::format("Source: {}.\n", member.source);
      text += "\n" + member_options_text(member, first_member_of_row);
    }
  }
  return text;
}

}  // namespace stakemine::config
