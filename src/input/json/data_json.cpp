// SPDX-License-Identifier: Apache-2.0
#include "input/json/data_json.hpp"

#include "input/json/json.hpp"

#include <algorithm>
#include <array>

namespace stakemine::config {
namespace {

struct NonFiniteNumber {
  std::string_view of_python, of_json;
};
constexpr std::array kNonFiniteNumbers{NonFiniteNumber{"NaN", "null"}, NonFiniteNumber{"Infinity", R"("inf")"},
                                       NonFiniteNumber{"-Infinity", R"("-inf")"}};

// Returns the length of the string at the beginning of the text, with both quotes.
std::size_t length_of_string(std::string_view text) {
  std::size_t end = 1;
  while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2U : 1U;
  return std::min(end + 1, text.size());
}

std::string without_non_finite_numbers(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const auto begins_text = [&](const NonFiniteNumber& number) { return text.starts_with(number.of_python); };
    const auto* const number = std::ranges::find_if(kNonFiniteNumbers, begins_text);
    if (number != kNonFiniteNumbers.end()) {
      plain += number->of_json;
      text.remove_prefix(number->of_python.size());
      continue;
    }
    const std::size_t length = text.front() == '"' ? length_of_string(text) : 1;
    plain += text.substr(0, length);
    text.remove_prefix(length);
  }
  return plain;
}

}  // namespace

Value parse_data_json(std::string_view text, const std::string& source) {
  const auto occurs = [&](const NonFiniteNumber& number) { return text.find(number.of_python) != std::string::npos; };
  if (std::ranges::none_of(kNonFiniteNumbers, occurs)) return parse_json(text, source);
  return parse_json(without_non_finite_numbers(text), source);
}

}  // namespace stakemine::config
