// SPDX-License-Identifier: Apache-2.0
#include "config/spellings.hpp"

#include "input/table/quantity_cells.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// All spellings of a name have the same form.
std::string common_form(std::string_view name) {
  using Letters = std::pair<std::string_view, std::string_view>;
  constexpr std::array kAmerican{
      Letters{"iour", "ior"},      Letters{"bour", "bor"},        Letters{"vour", "vor"},
      Letters{"mise", "mize"},     Letters{"dise", "dize"},       Letters{"tise", "tize"},
      Letters{"lise", "lize"},     Letters{"isation", "ization"}, Letters{"centred", "centered"},
      Letters{"centre", "center"}, Letters{"elled", "eled"}};
  std::string form;
  for (const char letter : name)
    if (letter != '_' && letter != '-' && letter != ' ')
      form += letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
  for (const auto& [british, american] : kAmerican)
    if (const std::size_t position = form.find(british); position != std::string::npos)
      form.replace(position, british.size(), american);
  return form;
}

template <class Number>
std::optional<Number> digits_as(std::string_view text) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional{number} : std::nullopt;
}

std::optional<Value> value_in_quotes(std::string_view text, Dimension dimension) {
  if (const std::string word = common_form(text); word == "true" || word == "false") return Value{word == "true"};
  if (const auto whole = digits_as<std::uint64_t>(text)) return Value{*whole};  // A double has only 53 bits.
  std::optional<double> number = parse_quantity(text, Dimension::none);
  // "5m" and "5t" may also be minutes and tokens.
  if (!number && dimension == Dimension::none && text.find_first_of("kKMB") != std::string_view::npos)
    number = parse_short_count(text);
  return number ? std::optional{Value{*number}} : std::nullopt;
}

}  // namespace

// The first letters must be equal. That is quick for a million groups, and keeps a user's options "n" and "N" apart.
bool is_other_spelling(std::string_view written, std::string_view key) {
  constexpr std::size_t kEqualLetters = 3;
  return written.substr(0, kEqualLetters) == key.substr(0, kEqualLetters) && written != key &&
         common_form(written) == common_form(key);
}

std::optional<std::size_t> find_spelling(std::span<const std::string_view> names, std::string_view written) {
  auto found = std::ranges::find(names, written);
  if (found == names.end())
    if (const std::string form = common_form(written); !form.empty())
      found = std::ranges::find(names, form == "sync" || form == "async" ? form + "hronous" : form, common_form);
  return found == names.end() ? std::nullopt : std::optional{static_cast<std::size_t>(found - names.begin())};
}

Value unquoted(const Value& value, Dimension dimension) {
  if (!value.is_string()) return value;
  Value plain = value_in_quotes(trimmed(value.string()), dimension).value_or(value);
  plain.line = value.line;
  return plain;
}

std::optional<double> compound_quantity(std::string_view text, Dimension dimension) {
  if (const std::size_t slash = text.find('/'); dimension == Dimension::share && slash != std::string_view::npos) {
    const auto part = digits_as<std::uint32_t>(trimmed(text.substr(0, slash)));
    const auto whole = digits_as<std::uint32_t>(trimmed(text.substr(slash + 1)));
    if (part && whole > 0U && part <= whole) return static_cast<double>(*part) / whole.value_or(1);
  }
  // "5m" and "1:30" have two meanings.
  const auto colons = std::ranges::count(text, ':');
  const bool has_parts =
      text.find_first_of("0123456789", text.find_first_not_of("0123456789.")) != std::string_view::npos;
  if (dimension != Dimension::duration || !has_parts || colons == 1 || text.find(',') != std::string_view::npos)
    return std::nullopt;
  return seconds_of_parts(text, 1);
}

std::string both_meanings(std::string_view text, Dimension dimension) {
  const std::size_t end = std::min(text.find_first_not_of("0123456789.,"), text.size());
  const std::string_view number = text.substr(0, end), unit = trimmed(text.substr(end));
  constexpr std::size_t kLongestNumber = 24;
  if (number.empty() || number.size() > kLongestNumber) return {};
  if (number.find(',') != std::string_view::npos)
    return "; a comma may mark decimals or thousands, so write the number like 1.5 or 1500";
  if (dimension == Dimension::duration && unit == "m") return fmt::format(R"(; write "{0} min" or "{0} ms")", number);
  if (dimension == Dimension::duration && unit.starts_with(':'))
    return R"(; write hours, minutes and seconds, as in "0:01:30")";
  const std::string key = common_form(unit);
  const std::size_t power = key.empty() ? std::string_view::npos : std::string_view{"kmgt"}.find(key.front());
  if (power == std::string_view::npos) return {};
  const char prefix = std::string_view{"kMGT"}[power];
  if (dimension == Dimension::bandwidth && (key.substr(1) == "b" || key.substr(1).starts_with("b/s")))
    return fmt::format(R"(; write "{0} {1}bit/s" for bits, or "{0} {1}B/s" for bytes)", number, prefix);
  if (dimension != Dimension::size || (key.size() > 1 && key.substr(1) != "b")) return {};
  return fmt::format(R"(; for bytes, write "{0} {1}B" in powers of 1000, or "{0} {2}iB" in powers of 1024)", number,
                     prefix, std::string_view{"KMGT"}[power]);
}

std::optional<std::size_t> list_index(std::string_view token) {
  return digits_as<std::size_t>(token);
}

std::vector<std::size_t> elements_named(const Value::Array& list, std::string_view key, std::string_view token) {
  std::vector<std::size_t> found;
  if (const auto index = list_index(token)) {
    if (*index < list.size()) found.push_back(*index);
    return found;
  }
  for (std::size_t index = 0; index < list.size(); ++index) {
    const Value* const name = list[index].find("name");
    const bool has_name = name != nullptr && name->is_string() && !name->string().empty();
    if (has_name ? name->string() == token
                 : (key == "miners" || key == "validators") &&
                       token == fmt::format("{}{}", key == "miners" ? "group" : key, index))
      found.push_back(index);
  }
  return found;
}

std::string key_in(const Value& object, const std::string& token) {
  if (!object.is_object() || object.find(token) != nullptr) return token;
  const auto found =
      std::ranges::find_if(object.object(), [&](const Entry& entry) { return is_other_spelling(token, entry.key); });
  return found == object.object().end() ? token : found->key;
}

}  // namespace stakemine::config
