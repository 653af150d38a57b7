// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/condition.hpp"

#include "config/upper_limit.hpp"
#include "input/table/csv.hpp"

#include <cmath>

namespace stakemine::config {
namespace {

std::string_view without_outer_spaces(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(' ');
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(' ') - begin + 1);
}

}  // namespace

bool Condition::holds(double value) const {
  if (value == limit) return comparison == Comparison::at_most || comparison == Comparison::at_least;
  return is_upper_limit(*this) ? value < limit : value > limit;
}

std::string_view figure_of_condition(std::string_view text) {
  return without_outer_spaces(text.substr(0, text.find_first_of("<>=!")));
}

std::optional<Condition> parse_condition(std::string_view text, Dimension dimension) {
  using Comparison = Condition::Comparison;
  const std::size_t sign = text.find_first_of("<>=!");
  if (sign == std::string_view::npos || (text[sign] != '<' && text[sign] != '>')) return std::nullopt;
  const bool includes_limit = text.substr(sign + 1).starts_with('=');
  const std::string_view written = without_outer_spaces(text.substr(sign + (includes_limit ? 2 : 1)));
  std::optional<double> limit = parse_quantity(written, dimension);
  if (double number = 0; !limit && parse_number(written, number) && std::isfinite(number)) limit = number;
  if (!limit) return std::nullopt;
  const Comparison less = includes_limit ? Comparison::at_most : Comparison::below;
  const Comparison more = includes_limit ? Comparison::at_least : Comparison::above;
  return Condition{
      .figure = std::string{figure_of_condition(text)}, .comparison = text[sign] == '<' ? less : more, .limit = *limit};
}

}  // namespace stakemine::config
