// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/changed_text.hpp"

#include "input/json/commented_json.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::tools::hub {
namespace {

using config::Value;

// The functions below take a place in a text that the parser has accepted, and return a later one.
std::size_t after_blanks(std::string_view text, std::size_t place) {
  while (true) {
    place = text.find_first_not_of(" \t\r\n\xEF\xBB\xBF", place);
    if (text.substr(place).starts_with("//")) {
      place = text.find_first_of("\r\n", place);
    } else if (text.substr(place).starts_with("/*")) {
      place = text.find("*/", place + 2) + 2;
    } else {
      return place;
    }
  }
}

// A token is a string, a number, a word or a sign.
std::size_t after_token(std::string_view text, std::size_t place) {
  if (text[place] != '"') return std::max(place + 1, text.find_first_of("{}[],:/ \t\r\n", place));
  for (++place; text[place] != '"'; ++place)
    if (text[place] == '\\') ++place;
  return place + 1;
}

std::size_t next_token(std::string_view text, std::size_t place) {
  return after_blanks(text, after_token(text, place));
}

std::size_t after_value(std::string_view text, std::size_t place) {
  for (int depth = 0;; place = next_token(text, place)) {
    if (text[place] == '{' || text[place] == '[') ++depth;
    if (text[place] == '}' || text[place] == ']') --depth;
    if (depth == 0) return after_token(text, place);
  }
}

// The places of a member of an object, or of an element of a list.
struct Item {
  std::size_t begin = 0;  // of its key, if it has one
  std::size_t value = 0;
  std::size_t end = 0;
  std::size_t sign = 0;  // the comma or the bracket after it
};

std::vector<Item> items_at(std::string_view text, std::size_t bracket) {
  std::vector<Item> items;
  std::size_t place = next_token(text, bracket);
  while (text[place] != '}' && text[place] != ']') {
    Item& item = items.emplace_back();
    item.begin = place;
    item.value = text[bracket] == '{' ? next_token(text, next_token(text, place)) : place;
    item.end = after_value(text, item.value);
    item.sign = after_blanks(text, item.end);
    place = text[item.sign] == ',' ? next_token(text, item.sign) : item.sign;
  }
  return items;
}

// The new member comes first, so that no comment is separated from its line.
void add_member(std::string& text, std::size_t bracket, const config::Entry& member) {
  const std::string written = config::to_json(member.key) + ": " + config::to_json(member.value);
  const std::size_t first = text.find_first_not_of(" \t\r\n", bracket + 1);
  const std::string indent = text.substr(bracket + 1, first - bracket - 1);
  const bool has_others = text[after_blanks(text, first)] != '}';
  const std::string separator = "," + (indent.empty() ? " " : indent);
  text.insert(first, has_others ? written + separator : written);
}

void remove_member(std::string& text, const std::vector<Item>& items, std::size_t index) {
  const Item& item = items[index];
  const bool is_last = index + 1 == items.size();
  if (!is_last) text.erase(item.sign, text.find_first_not_of(" \t\r\n", item.sign + 1) - item.sign);
  text.erase(item.begin, item.end - item.begin);
  if (is_last && index > 0) text.erase(items[index - 1].sign, 1);
}

bool is_same_json(const Value& one, const Value& other) {
  return config::to_json(one) == config::to_json(other);
}

void rewrite(std::string& text, std::size_t place, const Value& before, const Value& after);

void rewrite_list(std::string& text, std::size_t bracket, const Value::Array& before, const Value::Array& after) {
  const auto [old_item, new_item] = std::ranges::mismatch(before, after, is_same_json);
  if (old_item == before.end()) return;
  const auto index = static_cast<std::size_t>(old_item - before.begin());
  rewrite(text, items_at(text, bracket)[index].value, *old_item, *new_item);
}

void rewrite_object(std::string& text, std::size_t bracket, const Value::Object& before, const Value& after) {
  const auto member = std::ranges::find_if(before, [&](const config::Entry& one) {
    const Value* const changed = after.find(one.key);
    return changed == nullptr || !is_same_json(one.value, *changed);
  });
  const std::vector<Item> items = items_at(text, bracket);
  const auto index = static_cast<std::size_t>(member - before.begin());
  if (member == before.end()) {
    if (after.object().size() > before.size()) add_member(text, bracket, after.object().back());
  } else if (const Value* const changed = after.find(member->key)) {
    rewrite(text, items[index].value, member->value, *changed);
  } else {
    remove_member(text, items, index);
  }
}

// Rewrites the value that begins at `place`. `before` and `after` differ by one override, or not at all.
void rewrite(std::string& text, std::size_t place, const Value& before, const Value& after) {
  if (before.is_array() && after.is_array() && before.array().size() == after.array().size()) {
    rewrite_list(text, place, before.array(), after.array());
  } else if (before.is_object() && after.is_object()) {
    rewrite_object(text, place, before.object(), after);
  } else {
    text.replace(place, after_value(text, place) - place, config::to_json(after));
  }
}

}  // namespace

std::string changed_text(std::string_view text, const config::Override& change) {
  const Value before = config::parse_commented_text(text, "config");
  if (!before.is_object()) return std::string{text};  // The reader names this mistake.
  Value after = before;
  config::apply_override(after, change);
  std::string changed{text};
  rewrite(changed, after_blanks(changed, 0), before, after);
  return changed;
}

}  // namespace stakemine::tools::hub
