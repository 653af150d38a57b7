// SPDX-License-Identifier: Apache-2.0
#include "config/key_hints.hpp"

#include "stakemine/config/family.hpp"

#include "config/field_places.hpp"
#include "config/key_places.hpp"
#include "config/synonyms.hpp"
#include "config/unit_hints.hpp"
#include "core/did_you_mean.hpp"
#include "input/json/json.hpp"
#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <set>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

constexpr std::string_view kExampleMark = " Example: ";
constexpr const char* kExampleIntro = " At the top level, write for example ";

std::string example_of_field(const Field& field) {
  const std::size_t begin = field.text().find(kExampleMark);
  return begin == std::string::npos ? "" : kExampleIntro + field.text().substr(begin + kExampleMark.size());
}

// Finds examples and choices among the fields that fit one section of a document.
class FittingFields {
 public:
  // \param root may be null.
  FittingFields(const ObjectDescription* root, std::string_view pointer) : section_(section_of(pointer)) {
    if (root != nullptr) all_ = field_places(*root);
    std::erase_if(all_, [&](const FieldPlace& candidate) {
      return !are_related_sections(section_, section_of(candidate.pointer));
    });
  }

  [[nodiscard]] const Field* at(std::string_view pointer) const {
    const auto found = std::ranges::find(all_, pointer, &FieldPlace::pointer);
    return found == all_.end() ? nullptr : found->field;
  }

  [[nodiscard]] std::vector<std::string> places_named(std::string_view name) const {
    std::vector<std::string> pointers;
    for (const FieldPlace& candidate : all_)
      if (candidate.field->name() == name && std::ranges::count(pointers, candidate.pointer) == 0)
        pointers.push_back(candidate.pointer);
    return pointers;
  }

  [[nodiscard]] std::string example_named(std::string_view name) const {
    for (const FieldPlace& candidate : all_)
      if (candidate.field->name() == name && !example_of_field(*candidate.field).empty())
        return example_of_field(*candidate.field);
    return {};
  }

  [[nodiscard]] std::string example_of_word(const std::string& word) const {
    if (is_word_for_choice(word)) return {};
    std::vector<std::string> names = synonyms_of(word);
    names.insert(names.begin(), word);
    for (const std::string& name : names)
      if (std::string example = example_named(name); !example.empty()) return example;
    return {};
  }

  // The first field of the section that accepts the name, or else the only such field of the related sections.
  [[nodiscard]] const FieldPlace* accepting(std::string_view name) const {
    std::vector<const FieldPlace*> others;
    for (const FieldPlace& candidate : all_) {
      if (choice_for(*candidate.field, name).empty()) continue;
      if (section_of(candidate.pointer) == section_) return &candidate;
      others.push_back(&candidate);
    }
    return others.size() == 1 ? others.front() : nullptr;
  }

 private:
  std::string section_;
  std::vector<FieldPlace> all_;
};

std::string choice_in_words(const FieldPlace& place, std::string_view name) {
  return fmt::format(R"("{}" is a choice of "{}")", choice_for(*place.field, name), place.pointer);
}

// A number that was written for a guessed key would get another meaning in a field with an unusual unit.
std::string unit_of_inner_key(const Field& field, std::string_view key) {
  const Field* const inner = field.nested() != nullptr ? field.nested()->find(key) : nullptr;
  const std::size_t begin = inner != nullptr ? inner->text().find("in units of ") : std::string::npos;
  if (begin == std::string::npos) return {};
  return fmt::format(" ({})", inner->text().substr(begin, inner->text().find_first_of(".,;", begin) - begin));
}

// Says which keys of an object would be unknown in the field too, so that they cost no further try.
std::string hint_for_inner_keys(const Value& object, const Field& field) {
  const std::vector<std::string_view> legal = keys_within(field);
  if (!object.is_object() || legal.empty()) return {};
  std::string text;
  for (const Entry& inner : object.object()) {
    if (std::ranges::count(legal, inner.key) > 0) continue;
    const std::vector<std::string> synonyms = synonyms_of(inner.key);
    const auto same = std::ranges::find_first_of(synonyms, legal);
    const std::optional<std::string_view> meant = same != synonyms.end() ? *same : nearest_name(inner.key, legal);
    text += fmt::format(R"({} "{}" is {})", text.empty() ? " There," : ", and", shown_text(inner.key),
                        meant && object.find(*meant) == nullptr ? fmt::format(R"(called "{}")", *meant) : "not legal");
    if (meant && object.find(*meant) == nullptr) text += unit_of_inner_key(field, *meant);
  }
  return text.empty() ? text : text + ".";
}

std::string quoted_texts(const std::vector<std::string>& texts) {
  return quoted_list(std::vector<std::string_view>(texts.begin(), texts.end()));
}

std::string parent_of(const std::string& pointer) {
  return pointer.substr(0, pointer.rfind('/'));
}

// Turns "miners[0].count" into "/miners/0/count".
std::string pointer_of_dotted_key(std::string key) {
  std::erase(key, ']');
  std::ranges::replace(key, '[', '/');
  std::ranges::replace(key, '.', '/');
  return "/" + key;
}

class KeyHint {
 public:
  KeyHint(const UnknownKey& unknown, const Reader& reader) : unknown_(unknown), reader_(reader) {}

  [[nodiscard]] std::string text() const {
    if (is_legal(key_.substr(0, key_.find_first_of(".["))))
      return did_you_mean(reader_.pointer() + pointer_of_dotted_key(key_));
    if (std::string cap = misplaced_cap(); !cap.empty()) return cap;
    if (std::string loss = packet_loss(); !loss.empty()) return loss;
    if (key_ == "take" && reader_.pointer() == "/protocol/replication")
      return R"(delete it, since the first copy counts; for a majority, write "verification": "majority" instead)";
    if (const std::string meant = with_unit(); !meant.empty()) return did_you_mean_any(meant);
    if (const std::string keys = keys_to_lift(); !keys.empty()) return "write its keys directly here, such as " + keys;
    if (std::string choice = misplaced_choice(); !choice.empty()) return choice;
    const std::string meant = meaning_of(key_), example = example_of_meaning();
    std::string types = types_with(key_);
    if (types.empty() && !key_here(key_)) types = types_with(in_style_of_keys(key_));
    if (!types.empty()) {
      std::string needs = R"(it needs the "type" )" + types;
      if (key_here(key_)) return needs + "; or " + did_you_mean_any(meant);
      if (types_with(key_).empty()) needs += fmt::format(R"(, and the spelling "{}")", in_style_of_keys(key_));
      return needs + (example.empty() ? example_of_place(reader_) : "." + example);
    }
    if (!meant.empty()) return did_you_mean_any(meant) + inner_hint() + example;
    if (!example.empty()) return "it is set elsewhere." + example;
    if (reader_.pointer().empty() && std::ranges::count(synonyms_of(key_), "base") > 0)
      return "a config includes no other; to vary one, run it with --set /POINTER=VALUE";
    const std::string legal = "legal here: " + quoted_list(unknown_.legal, unknown_.legal.size());
    if (const std::vector<std::string> places = fitting_.places_named(key_); places.size() == 1)
      return fmt::format(R"(it is set in "{}"; {})", places.front(), legal);
    return legal + example_of_place(reader_);
  }

 private:
  [[nodiscard]] bool is_legal(std::string_view key) const { return std::ranges::count(unknown_.legal, key) > 0; }

  [[nodiscard]] std::optional<std::string> synonym_here(std::string_view key) const {
    for (const std::string& name : synonyms_of(key))
      if (is_legal(name) && (name != "type" || unknown_.object.find(name) == nullptr)) return name;
    return std::nullopt;
  }

  // The legal key of this object that may be meant.
  [[nodiscard]] std::optional<std::string> key_here(std::string_view key) const {
    const std::optional<std::string> same = synonym_here(key);
    return same ? same : std::optional<std::string>{nearest_name(key, unknown_.legal)};
  }

  [[nodiscard]] bool is_in_absent_section(const std::string& place) const {
    if (!place.starts_with(reader_.pointer() + "/")) return false;
    const std::string below = place.substr(reader_.pointer().size() + 1);
    return unknown_.object.find(below.substr(0, below.find('/'))) == nullptr;
  }

  // The same spelling in an absent section counts less than a synonym that is common enough to have an example.
  [[nodiscard]] std::vector<std::string> other_places(std::string_view key) const {
    if (unknown_.section == nullptr) return {};
    std::vector<std::string> places;
    if (!synonym_here(key)) places = adjacent_places(key, *unknown_.section, unknown_.member, reader_);
    if (places.empty()) places = places_below(*unknown_.section, reader_.pointer(), key);
    if (key_here(key)) return places;
    const bool are_absent =
        std::ranges::all_of(places, [this](const auto& pointer) { return is_in_absent_section(pointer); });
    for (const std::string& name : synonyms_of(key)) {
      std::vector<std::string> others = places_below(*unknown_.section, reader_.pointer(), name);
      if (!others.empty() && (places.empty() || (are_absent && !fitting_.example_named(name).empty()))) return others;
      // Another member of a family may call the same thing otherwise, as with "features" and "n_features".
      if (places.size() == 1 && others.size() == 1 && parent_of(places.front()) == parent_of(others.front()))
        places.push_back(others.front());
    }
    return places;
  }

  [[nodiscard]] std::string meaning_of(std::string_view key) const {
    const std::optional<std::string> near = key_here(key);
    const std::string places = quoted_texts(other_places(key));
    return near ? fmt::format("\"{}\"{}{}", *near, places.empty() ? "" : ", or ", places) : places;
  }

  // Answers a key such as "latency_ms".
  [[nodiscard]] std::string with_unit() const {
    for (const KeyWithUnit& split : units_in_key(key_)) {
      const Field* field = nullptr;
      if (const auto near = nearest_name(split.key, unknown_.legal); near && unknown_.section != nullptr) {
        field = unknown_.section->find(*near);
        if (field == nullptr && unknown_.member != nullptr) field = unknown_.member->options->find(*near);
      }
      if (field != nullptr && reader_.resolve(field->options()).dimension != split.dimension) continue;
      const std::string meant = field != nullptr ? fmt::format("\"{}\"", field->name()) : meaning_of(split.key);
      if (!meant.empty()) return meant + value_with_unit(unknown_.entry.value, split);
    }
    return {};
  }

  // Answers an object that only wraps keys of this one, such as a "link" in a group of miners.
  [[nodiscard]] std::string keys_to_lift() const {
    if (!unknown_.entry.value.is_object() || key_here(key_) || !other_places(key_).empty()) return {};
    std::string text;
    for (const Entry& inner : unknown_.entry.value.object()) {
      if (inner.key == "type" || !is_legal(inner.key)) return {};
      text += fmt::format("{}\"{}\": {}", text.empty() ? "" : ", ", inner.key, shown_text(to_json(inner.value)));
    }
    return text;
  }

  [[nodiscard]] std::string types_with(std::string_view key) const {
    if (unknown_.section == nullptr || !is_legal("type")) return {};
    const std::vector<const Field*> open = OpenSection::open_fields(reader_);
    const FamilyBase* family = unknown_.section->inline_choice().family;
    if (family == nullptr && !open.empty()) family = open.front()->family();
    std::vector<std::string> types;
    for (std::size_t index = 0; family != nullptr && index < family->size(); ++index)
      if (const MemberInfo& member = family->info(index); member.options->find(key) != nullptr)
        types.emplace_back(member.name);
    return quoted_texts(types);
  }

  [[nodiscard]] const ObjectDescription* root() const {
    const ObjectDescription* const open = OpenSection::root(reader_);
    return open != nullptr ? open : unknown_.section;
  }

  // In other places, such as the rewards or a slowdown, the same words mean something else.
  [[nodiscard]] bool may_mean_allocation() const {
    std::string pointer = reader_.pointer();
    if (pointer.starts_with("/miners/") && pointer.ends_with("/stake")) pointer = parent_of(pointer);
    return pointer.empty() || pointer == "/protocol" || pointer == "/allocation" || parent_of(pointer) == "/miners";
  }

  // Answers a key such as "max_share", also within an unknown object such as "stake".
  [[nodiscard]] std::string misplaced_cap() const {
    const Field* const allocation = root() != nullptr ? root()->find("allocation") : nullptr;
    if (allocation == nullptr || !may_mean_allocation()) return {};
    const std::string hint = R"(a cap on a miner's share of the work is set in "/allocation/weighting".)";
    if (is_name_of_cap(key_)) return hint + example_of_field(*allocation);
    const Value& value = unknown_.entry.value;
    const auto is_cap = [this](const Entry& inner) { return is_name_of_cap(key_ + "_" + inner.key); };
    if (!value.is_object() || std::ranges::none_of(value.object(), is_cap)) return {};
    const std::string others = std::ranges::all_of(value.object(), is_cap) ? "" : meaning_of(key_);
    return (others.empty() ? "" : did_you_mean_any(others) + " But ") + hint + example_of_field(*allocation);
  }

  // The loss of a link is that of packets. "/faults/loss" would drop whole messages, and hardly slow a transfer.
  [[nodiscard]] std::string packet_loss() const {
    const std::string key = in_style_of_keys(key_);
    const auto has_word = [&key](std::string_view word) { return key.find(word) != std::string::npos; };
    const bool is_of_link = reader_.pointer().starts_with("/network") && !has_word("message");
    const bool is_of_packets = has_word("packet") && (has_word("loss") || has_word("drop"));
    if (!is_of_packets && !(is_of_link && has_word("loss"))) return {};
    const std::string example = FittingFields{root(), "/network"}.example_named("max_window");
    if (example.empty()) return {};
    return "packets are not simulated, but TCP's window can follow from their loss p." + example;
  }

  // A key such as "type" says nothing, but its value may: "type": "asynchronous" means the key "mode".
  [[nodiscard]] std::string misplaced_choice() const {
    const Value& value = unknown_.entry.value;
    const Value* name = is_word_for_choice(key_) ? &value : nullptr;
    if (value.is_object()) name = value.find("type");
    if (name == nullptr || !name->is_string() || key_here(key_) || !other_places(key_).empty()) return {};
    if (unknown_.section != nullptr)
      for (const auto& field : unknown_.section->fields())
        if (is_legal(field->name()) && !choice_for(*field, name->string()).empty())
          return did_you_mean(field->name()) + hint_for_inner_keys(value, *field) + example_of_field(*field);
    const FieldPlace* const place = fitting_.accepting(name->string());
    if (place == nullptr || place->field->name() == key_) return {};
    return choice_in_words(*place, name->string()) + "." + hint_for_inner_keys(value, *place->field) +
           example_of_field(*place->field);
  }

  // Empty unless the key has exactly one meaning.
  [[nodiscard]] std::string meant_place() const {
    std::vector<std::string> places = other_places(key_);
    if (const std::optional<std::string> near = key_here(key_)) places.push_back(reader_.pointer() + "/" + *near);
    return places.size() == 1 ? places.front() : "";
  }

  [[nodiscard]] std::string inner_hint() const {
    const Field* const field = fitting_.at(meant_place());
    return field != nullptr ? hint_for_inner_keys(unknown_.entry.value, *field) : "";
  }

  // Returns the longest example for the keys inside the unknown object, since it is likely to cover most of them.
  [[nodiscard]] std::string example_of_inner_keys() const {
    if (!unknown_.entry.value.is_object()) return {};
    const std::string place = meant_place();
    const FittingFields fitting{root(), place.empty() ? reader_.pointer() : place};
    std::string longest;
    for (const Entry& inner : unknown_.entry.value.object())
      if (std::string example = fitting.example_of_word(inner.key); example.size() > longest.size())
        longest = std::move(example);
    return longest;
  }

  // A misspelt key needs no example, because its value was written for the right field.
  [[nodiscard]] std::string example_of_meaning() const {
    const std::optional<std::string> same = synonym_here(key_);
    if (!same && key_here(key_)) return {};
    std::string example = same ? fitting_.example_named(*same) : fitting_.example_of_word(key_);
    // The parts of a key that is only misplaced, such as "secure_aggregation", would lead to another field.
    if (std::ranges::any_of(other_places(key_), [this](const auto& place) { return place.ends_with("/" + key_); }))
      return example.empty() ? fitting_.example_named(key_) : example;
    for (const std::string& word : words_of_name(key_))
      if (!same && example.empty()) example = fitting_.example_of_word(word);
    return example.empty() ? example_of_inner_keys() : example;
  }

  const UnknownKey& unknown_;
  const Reader& reader_;
  const std::string& key_ = unknown_.entry.key;
  FittingFields fitting_{root(), reader_.pointer()};
};

}  // namespace

std::string hint_for(const UnknownKey& unknown, const Reader& reader) {
  return KeyHint{unknown, reader}.text();
}

std::string hint_for_name(const std::string& name, const Reader& reader) {
  if (reader.error_count() >= kMostHints) return {};
  const FittingFields fitting{OpenSection::root(reader), reader.pointer()};
  if (const FieldPlace* const place = fitting.accepting(name)) {
    const bool is_in_section = section_of(place->pointer) == section_of(reader.pointer());
    std::string example = example_of_field(*place->field);
    if (!example.empty()) example.insert(0, ".");
    return "; " + choice_in_words(*place, name) +
           (example.empty() && is_in_section ? example_of_place(reader) : example);
  }
  const std::string example = fitting.example_of_word(name);
  return example.empty() ? example_of_place(reader) : "; it is set elsewhere." + example;
}

std::string example_of_member(const MemberInfo& member, const Reader& reader) {
  for (const auto& field : member.options->fields())
    if (const std::string example = example_of_field(*field); !example.empty()) return "." + example;
  return example_of_place(reader);
}

std::string example_of_place(const Reader& reader) {
  const std::vector<const Field*> open = OpenSection::open_fields(reader);
  const std::string example = open.empty() ? "" : example_of_field(*open.front());
  return example.empty() ? example : "." + example;
}

void shorten_repeated_examples(std::vector<std::string>& errors) {
  std::set<std::string> shown;
  for (std::string& error : errors)
    if (const std::size_t begin = error.find(kExampleIntro);
        begin != std::string::npos && !shown.insert(error.substr(begin)).second)
      error.erase(begin).append(" See the example above.");
}

}  // namespace stakemine::config
