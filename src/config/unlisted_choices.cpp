// SPDX-License-Identifier: Apache-2.0
#include "config/unlisted_choices.hpp"

#include "config/field_entries.hpp"
#include "config/required_text.hpp"
#include "input/json/json.hpp"
#include "input/json/pointer_token.hpp"

#include <span>
#include <utility>
#include <vector>

namespace stakemine::config {
namespace {

// Writes nothing, but follows the place in the document.
class ChoiceFinder final : public JsonWriter {
 public:
  using Filter = bool (*)(const ChosenMember&);
  explicit ChoiceFinder(Filter is_wanted) : is_wanted_(is_wanted) {}

  [[nodiscard]] UnlistedChoices take() { return std::move(found_); }

 private:
  struct Level {
    std::string key;        // the latest one; empty in a list
    std::size_t items = 0;  // so far
  };

  void choice(const ChosenMember& chosen) override {
    if (chosen.family == nullptr || !is_wanted_(chosen)) return;
    std::string pointer;
    for (const Level& level : std::span{levels_}.first(levels_.size() - 1))
      pointer += "/" + (level.key.empty() ? std::to_string(level.items - 1) : shown_token(level.key));
    found_[pointer] = {chosen.family, chosen.member, chosen.row, *chosen.shared_options};
  }
  void count_item() {
    if (!levels_.empty()) ++levels_.back().items;
  }
  void begin_object() override {
    count_item();
    levels_.emplace_back();
  }
  void key(std::string_view name) override { levels_.back().key = name; }
  void end_object() override { levels_.pop_back(); }
  void begin_array() override { begin_object(); }
  void end_array() override { end_object(); }
  void null() override { count_item(); }
  void boolean(bool /*value*/) override { count_item(); }
  void integer(std::int64_t /*value*/) override { count_item(); }
  void unsigned_integer(std::uint64_t /*value*/) override { count_item(); }
  void number(double /*value*/) override { count_item(); }
  void string(std::string_view /*value*/) override { count_item(); }

  Filter is_wanted_;
  std::vector<Level> levels_;
  UnlistedChoices found_;
};

}  // namespace

UnlistedChoices unlisted_choices(const ObjectDescription& description, const void* object) {
  ChoiceFinder finder{[](const ChosenMember& chosen) { return !chosen.family->lists(*chosen.member); }};
  description.write(object, finder);
  return finder.take();
}

UnlistedChoices users_choices(const ObjectDescription& description, const void* object) {
  ChoiceFinder finder{[](const ChosenMember& chosen) { return !chosen.member->is_built_in; }};
  description.write(object, finder);
  return finder.take();
}

const UnlistedChoice* find_unlisted(const UnlistedChoices& choices, const std::string& pointer,
                                    const FamilyBase& family, std::string_view name) {
  const auto fits = [&](const UnlistedChoice& choice) {
    return choice.family == &family && choice.member->name == name;
  };
  const bool is_in_table = family.index_of(name) < family.size();
  if (const auto here = choices.find(pointer); here != choices.end() && fits(here->second))
    return is_in_table && here->second.is_replaced ? nullptr : &here->second;
  if (is_in_table) return nullptr;
  for (const auto& [other_pointer, choice] : choices)
    if (fits(choice)) return &choice;
  return nullptr;
}

std::shared_ptr<const void> read_changed_options(const UnlistedChoice& choice, const Value& source, Reader& reader) {
  const MemberInfo& member = *choice.member;
  const void* const before = choice.options.get();
  std::shared_ptr<void> changed;
  for (const auto& field : member.options->fields()) {
    const Entry* const given = entry_of(*field, source);
    const std::string was = is_written(*field, before) ? json_of_field(*field, before) : "";
    if (was == (given != nullptr ? to_json(given->value) : "")) continue;
    if (member.copy_options == nullptr) {
      reader.error_at(field->name(), source, "cannot be changed, because the member's Options cannot be copied");
      continue;
    }
    if (changed == nullptr) changed = member.copy_options(before);
    field->swap_values(changed.get(), member.new_options().get());  // It gets its default.
    if (given != nullptr) {
      read_entry(*field, *given, source, changed.get(), reader);
    } else if (field->options().required) {
      reader.error_at(field->name(), source, required_text(*field, reader));
    }
  }
  return changed != nullptr ? members_detail::also_owning(changed, choice.options) : choice.options;
}

}  // namespace stakemine::config
