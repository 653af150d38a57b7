// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/document.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "config/json_file.hpp"
#include "config/key_places.hpp"
#include "config/spellings.hpp"
#include "config/stress_file.hpp"
#include "config/unlisted_choices.hpp"
#include "core/nearest_name.hpp"
#include "core/text_stream.hpp"
#include "input/json/commented_json.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

std::string pointer_text(const std::vector<std::string>& path, std::size_t tokens) {
  std::string text;
  for (std::size_t i = 0; i < tokens; ++i) text += "/" + path[i];
  return text;
}

[[noreturn]] void no_such_element(const Override& change, std::size_t depth, std::size_t size) {
  throw UserError(fmt::format("--set {}: no such element; the list has {} (numbered from 0)",
                              pointer_text(change.path, depth + 1), size));
}

std::size_t element_for(const Value::Array& list, const Override& change, std::size_t depth) {
  const std::string& token = change.path[depth];
  const std::vector<std::size_t> found = elements_named(list, depth > 0 ? change.path[depth - 1] : "", token);
  if (found.size() == 1) return found.front();
  const std::string place = pointer_text(change.path, depth + 1);
  if (!found.empty())
    throw UserError(fmt::format("--set {}: the elements {} and {} both have this name; write the number instead", place,
                                found[0], found[1]));
  std::vector<std::string_view> names;
  for (const Value& element : list)
    if (const Value* const name = element.find("name"); name != nullptr && name->is_string())
      names.emplace_back(name->string());
  if (names.empty() || list_index(token)) no_such_element(change, depth, list.size());
  throw UserError(fmt::format("--set {}: no such element; expected a number from 0 to {}, or the name {}", place,
                              list.size() - 1, quoted_list(names)));
}

// Reads the long lists of the root element by element, and counts their elements.
class ListReader final : public ElementSink {
 public:
  ListReader(const std::vector<Override>& overrides, const ObjectDescription& description, void* object, Reader& reader)
      : overrides_(overrides), description_(description), object_(object), reader_(reader) {
    for (const Override& change : overrides)
      if (change.path.size() == 1 || !list_index(change.path[1])) {  // A name is sought in the whole list.
        replaced_.insert(change.path.front());
      } else if (const auto index = list_index(change.path[1])) {
        by_element_[*index].push_back(&change);
      }
  }

  [[nodiscard]] bool wants(std::string_view root_key) const override {
    const Field* field = description_.find(root_key);
    // A list that an override replaces completely is not read here; the replacement is read with the rest of the
    // document.
    return field != nullptr && field->streamable() && !replaced_.contains(root_key);
  }

  void element(std::string_view root_key, std::size_t index, Value&& element) override {
    if (const auto changes = by_element_.find(index); changes != by_element_.end())
      for (const Override* change : changes->second)
        if (change->path[0] == root_key) apply_override(element, *change, 2);
    const OpenSection open{description_, reader_};
    const auto step = reader_.enter(root_key);
    description_.find(root_key)->read_element(object_, index, element, reader_);
    sizes_[std::string{root_key}] = index + 1;
  }

  // Ends the streamed lists and refuses overrides of elements that do not exist.
  void finish(const Value& document) const {
    if (!document.is_object()) return;
    for (const Override& change : overrides_) {
      const Value* list = change.path.size() >= 2 ? document.find(change.path[0]) : nullptr;
      if (list == nullptr || !list->is_array() || !wants(change.path[0])) continue;
      const auto found = sizes_.find(change.path[0]);
      const std::size_t size = found == sizes_.end() ? 0 : found->second;
      const auto index = list_index(change.path[1]);
      if (!index || *index >= size) no_such_element(change, 1, size);
    }
    for (const auto& [key, size] : sizes_) reader_.already_read.push_back(key);
  }

 private:
  const std::vector<Override>& overrides_;
  std::set<std::string_view> replaced_;  // keys of the root that an override replaces completely
  std::map<std::size_t, std::vector<const Override*>>
      by_element_;  // overrides in the lists of the root, by index of the element
  const ObjectDescription& description_;
  void* object_;
  Reader& reader_;
  std::map<std::string, std::size_t> sizes_;
};

void forget_lines(Value& value) {
  value.line = 0;
  if (value.is_array()) std::ranges::for_each(value.array(), forget_lines);
  if (value.is_object()) std::ranges::for_each(value.object(), forget_lines, &Entry::value);
}

// Removes line numbers from elements, for a text that does not come from a file.
class WithoutLines final : public ElementSink {
 public:
  explicit WithoutLines(ListReader& lists) : lists_(lists) {}
  [[nodiscard]] bool wants(std::string_view root_key) const override { return lists_.wants(root_key); }
  void element(std::string_view root_key, std::size_t index, Value&& element) override {
    forget_lines(element);
    lists_.element(root_key, index, std::move(element));
  }

 private:
  ListReader& lists_;
};

void read_rest(Value document, const ListReader& lists, const std::vector<Override>& overrides,
               const ObjectDescription& description, void* object, Reader& reader) {
  if (description.find("load") == nullptr && !reader.was_read("miners")) refuse_stress_file(document, reader.file());
  if (description.find("miners") != nullptr && document.find("base") != nullptr && !reader.was_read("miners"))
    throw UserError(reader.file() +
                    ": has a \"base\", which only a file for the command `sweep` has; for one variant, name the base "
                    "config and change it with --set");
  lists.finish(document);
  for (const Override& change : overrides)
    if (!reader.was_read(change.path.front())) apply_override(document, change);
  description.read(object, document, reader);
}

}  // namespace

Override Override::parse(std::string_view text) {
  const std::size_t equals = text.find('=');
  Override change{pointer_tokens((text.starts_with('/') ? "" : "/") + std::string{text.substr(0, equals)}), {}};
  if (equals == std::string_view::npos || change.path.empty())
    throw UserError(fmt::format("--set {}: expected /pointer=value, such as /miners/1/count=0", text));
  const std::string_view value = text.substr(equals + 1);
  try {
    change.value = parse_json(value, "--set");
  } catch (const UserError&) {
    change.value = Value{value};
  }
  return change;
}

void apply_override(Value& root, const Override& change, std::size_t from) {
  Value* place = &root;
  for (std::size_t depth = from; depth < change.path.size(); ++depth) {
    const std::string token = key_in(*place, change.path[depth]);
    if (place->is_array()) {
      place = &place->array()[element_for(place->array(), change, depth)];
      continue;
    }
    if (!place->is_object()) {
      Value object = Value::make_object();
      object.line = place->line;
      if (place->is_string()) object.set("type", *place);
      *place = std::move(object);
    }
    if (change.value.is_null() && depth + 1 == change.path.size()) {
      std::erase_if(place->object(), [&](const Entry& entry) { return entry.key == token; });
      return;
    }
    if (place->find(token) == nullptr) place->set(token, {});
    place = place->find(token);
  }
  const std::uint32_t line = place->line;
  *place = change.value;
  place->line = line;
}

void read_document_file(const std::string& path, const std::vector<Override>& overrides,
                        const ObjectDescription& description, void* object, Reader& reader) {
  ListReader lists{overrides, description, object, reader};
  read_rest(parse_json_file(path, &lists), lists, overrides, description, object, reader);
}

void read_document_text(std::string_view text, const std::vector<Override>& overrides,
                        const ObjectDescription& description, void* object, Reader& reader) {
  ListReader lists{overrides, description, object, reader};
  read_rest(parse_commented_text(text, reader.file(), &lists), lists, overrides, description, object, reader);
}

void read_document_again(const void* original, const std::vector<Override>& overrides,
                         const ObjectDescription& description, void* object, Reader& reader) {
  reader.unlisted = unlisted_choices(description, original);
  for (const Override& change : overrides) {
    const std::string changed = pointer_of(change.path) + "/";
    for (auto& [pointer, choice] : reader.unlisted)
      if ((pointer + "/type/").starts_with(changed)) choice.is_replaced = true;
  }
  TextStream text;
  JsonTextWriter writer{text, Layout::compact};
  description.write(original, writer);
  ListReader lists{overrides, description, object, reader};
  WithoutLines sink{lists};
  Value rest = parse_json(text.view(), reader.file(), &sink);
  forget_lines(rest);
  read_rest(std::move(rest), lists, overrides, description, object, reader);
}

}  // namespace stakemine::config
