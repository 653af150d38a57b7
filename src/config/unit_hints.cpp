// SPDX-License-Identifier: Apache-2.0
#include "config/unit_hints.hpp"

#include "core/did_you_mean.hpp"
#include "core/input_notes.hpp"
#include "input/table/table_units.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <optional>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Empty if the text is no unit of this dimension.
std::string_view spelling_in_config(const std::string& text, Dimension dimension) {
  const std::string key = spelling_key(text);
  if (dimension == Dimension::share) return key == "percent" || key == "pct" ? "%" : "";
  if (dimension == Dimension::size && key == "bytes") return "B";
  const std::optional<double> scale = in_base_unit(1, text, dimension);
  for (const std::string_view unit : unit_names(dimension))
    if (scale ? scale_by_unit(1, unit, dimension) == scale : spelling_key(unit) == key) return unit;
  return {};
}

bool is_index(std::string_view token) {
  return !token.empty() && token.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string_view last_token(std::string_view pointer) {
  return pointer.substr(pointer.rfind('/') + 1);
}

std::string_view without_last_token(std::string_view pointer) {
  return pointer.substr(0, pointer.rfind('/'));
}

}  // namespace

std::vector<KeyWithUnit> units_in_key(std::string_view key) {
  std::vector<std::string> words = words_of_name(key);
  const auto take_last = [&](std::string_view word) {
    const bool is_last = words.size() > 2 && spelling_key(words.back()) == word;
    if (is_last) words.pop_back();
    return is_last;
  };
  if (words.size() < 2) return {};
  const bool is_rate =
      words.size() > 2 && in_base_unit(1, words[words.size() - 2] + "/s", Dimension::bandwidth) && take_last("s");
  const std::string unit = words.back() + (is_rate ? "/s" : "");
  words.pop_back();
  if (words.size() > 1 && spelling_key(words.back()) == "in") words.pop_back();
  std::string stem;
  for (const std::string& word : words) stem += (stem.empty() ? "" : "_") + spelling_key(word);
  std::vector<KeyWithUnit> found;
  using enum Dimension;
  for (const Dimension dimension : {duration, bandwidth, speed, work, size, share})
    if (const std::string_view spelling = spelling_in_config(unit, dimension); !spelling.empty())
      found.push_back({.key = stem, .unit = spelling, .dimension = dimension});
  return found;
}

std::string value_with_unit(const Value& value, const KeyWithUnit& key) {
  if (key.unit == base_unit(key.dimension)) return {};
  if (value.is_number()) return fmt::format(R"(, with the value "{} {}")", value.number(), key.unit);
  if (value.is_string() && parse_quantity(value.string(), key.dimension)) return {};
  return fmt::format(R"(, with the unit in each value, as in "5 {}")", key.unit);
}

void doubt_bare_number(const Value& number, Dimension dimension, const Reader& reader) {
  if (dimension != Dimension::duration && dimension != Dimension::bandwidth && dimension != Dimension::speed) return;
  std::string_view place = reader.pointer();
  const bool is_in_list = is_index(last_token(place));
  while (is_index(last_token(place))) place = without_last_token(place);
  if (last_token(place) == "sigma") return;
  // The parameter of a distribution stands one level below its field.
  std::string_view unit = likely_unit(number.number(), dimension, last_token(place));
  if (unit.empty()) unit = likely_unit(number.number(), dimension, last_token(without_last_token(place)));
  if (unit.empty()) return;
  // A config may list a million numbers or groups, and equal lines are shown once.
  constexpr std::size_t kShortIndex = 1;
  for (std::string_view outer = place; outer.size() > 1; outer = without_last_token(outer))
    if (is_index(last_token(outer)) && last_token(outer).size() > kShortIndex) {
      warn_of_input(reader.file(),
                    fmt::format(R"({} has "{}" without a unit, which means {} and is unlikely; add one, such )"
                                "as {}",
                                without_last_token(outer), last_token(place), base_unit(dimension), unit));
      return;
    }
  warn_of_input(
      reader.file(),
      is_in_list ? fmt::format(R"({} has numbers without a unit, which mean {} and are unlikely; write them )"
                               R"(like "5 {}")",
                               place, base_unit(dimension), unit)
                 : fmt::format(R"({0} has no unit, so it is {1} {2}, which is unlikely; {3} If not, write "{1} {2}")",
                               place, number.number(), base_unit(dimension),
                               did_you_mean(fmt::format("{} {}", number.number(), unit))));
}

}  // namespace stakemine::config
