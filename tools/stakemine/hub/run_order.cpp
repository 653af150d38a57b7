// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/run_order.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/hub/amount.hpp"
#include "stakemine/hub/run_columns.hpp"

#include "input/json/json.hpp"
#include "input/text/known_units.hpp"

#include <algorithm>
#include <compare>
#include <functional>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::tools::hub {
namespace {

using config::Dimension;
using config::Value;
using Test = std::function<bool(const RunRow&)>;

constexpr const char* kSigns = "<>=!";

// A word, or a comparison.
struct Term {
  std::string name;
  std::string sign{};
  std::string value{};
};

// Splits a filter at its spaces and around its signs, but not within quotes.
std::vector<std::string> tokens_of(std::string_view filter) {
  std::vector<std::string> tokens;
  for (std::size_t begin = 0; (begin = filter.find_first_not_of(' ', begin)) != std::string_view::npos;) {
    const bool is_quoted = filter[begin] == '"';
    const std::size_t end_of_sign = filter.find_first_not_of(kSigns, begin);
    std::size_t end = end_of_sign > begin ? end_of_sign : filter.find_first_of(" <>=!", begin);
    if (is_quoted) end = filter.find('"', ++begin);
    end = std::min(end, filter.size());
    if (end > begin) tokens.emplace_back(filter.substr(begin, end - begin));
    begin = is_quoted ? end + 1 : end;
  }
  return tokens;
}

// Joins each number with the unit that follows it.
std::vector<std::string> with_units(const std::vector<std::string>& tokens) {
  std::vector<std::string> joined;
  for (const std::string& token : tokens) {
    if (!joined.empty() && amount_of(joined.back() + " " + token)) {
      joined.back() += " " + token;
    } else {
      joined.push_back(token);
    }
  }
  return joined;
}

bool is_sign(const std::string& token) {
  return !token.empty() && token.find_first_not_of(kSigns) == std::string::npos;
}

std::vector<Term> terms_of(std::string_view filter) {
  const std::vector<std::string> tokens = with_units(tokens_of(filter));
  const auto token = [&](std::size_t index) { return index < tokens.size() ? tokens[index] : std::string{}; };
  std::vector<Term> terms;
  for (std::size_t next = 0; next < tokens.size();) {
    Term& term = terms.emplace_back(Term{token(next++)});
    if (is_sign(term.name)) throw UserError(fmt::format("expected the name of a column before “{}”", term.name));
    if (!is_sign(token(next))) continue;
    term.sign = token(next++);
    term.value = token(next++);
    if (term.value.empty()) throw UserError(fmt::format("expected a value after “{}{}”", term.name, term.sign));
  }
  std::erase_if(terms, [](const Term& term) { return term.name == "and"; });
  return terms;
}

std::string as_compared(const Value& value) {
  return searched_form(value.is_string() ? value.string() : config::to_json(value));
}

Test test_of_word(const std::string& word) {
  if (word == "or" || word == "not")
    throw UserError(fmt::format("“{}” is not known; a run must match all terms, and != excludes a value", word));
  return [wanted = searched_form(word)](const RunRow& row) {
    const auto has_word = [&](const char* key) {
      return searched_form(row.text(key)).find(wanted) != std::string::npos;
    };
    return row.texts_of_fields.find(wanted) != std::string::npos ||
           std::ranges::any_of(std::array{"id", "state", "outcome", "description", "started"}, has_word);
  };
}

std::function<bool(std::partial_ordering)> meaning_of(const std::string& sign) {
  if (sign == "<") return std::is_lt;
  if (sign == "<=") return std::is_lteq;
  if (sign == ">") return std::is_gt;
  if (sign == ">=") return std::is_gteq;
  if (sign == "=" || sign == "==") return std::is_eq;
  if (sign == "!=") return std::is_neq;
  throw UserError(fmt::format("“{}” is no comparison; expected <, <=, =, !=, >= or >", sign));
}

// A number without a unit is in base units. A config stores some quantities without their unit.
double number_of(const Term& term, std::optional<Dimension> dimension) {
  const std::optional<Amount> amount = amount_of(term.value);
  if (amount && (!dimension || amount->dimension == Dimension::none)) return amount->number;
  const Dimension known = dimension.value_or(Dimension::none);
  if (const auto quantity = config::parse_quantity(term.value, known)) return *quantity;
  if (const auto count = config::parse_short_count(term.value); count && dimension == Dimension::none) return *count;
  const std::string_view hint = known == Dimension::none ? "a number such as 1500 or 0.5" : quantity_hint(known);
  throw UserError(fmt::format("“{}” cannot be compared with {}; expected {}", term.value, term.name, hint));
}

// Long seeds differ in digits that a double does not have.
std::partial_ordering order_of(const Value& value, const Term& term, double number) {
  if (const std::string digits = config::to_json(value);
      value.is_unsigned_integer() && value.number() == number && digits.size() == term.value.size() &&
      term.value.find_first_not_of("0123456789") == std::string::npos)
    return digits <=> term.value;
  return amount_of(value)->number <=> number;
}

Test test_of_comparison(const Term& term, const RunRows& rows) {
  const Column column = find_column(term.name, rows);
  const auto holds = meaning_of(term.sign);
  const bool orders = term.sign.find_first_of("<>") != std::string::npos;
  if (orders && !column.has_numbers && column.key != "started")
    throw UserError(fmt::format("{} has no numbers; compare it with = or !=", term.name));
  if (!orders && column.is_rounded && amount_of(term.value).value_or(Amount{}).number != 0)
    throw UserError(fmt::format("the table rounds {}; compare it with < or >", term.name));
  const bool is_numeric = column.has_numbers && (orders || !column.has_texts || amount_of(term.value));
  const double number = is_numeric ? number_of(term, column.dimension) : 0;
  if (column.dimension == Dimension::share && number > 1 && !term.value.ends_with('%'))
    throw UserError(fmt::format("{0} is a share; write {1}% or {2}", term.name, term.value, number / 100));
  return [=, text = as_compared(term.value)](const RunRow& row) {
    const Value* const value = value_in(row, column.key);
    if (value == nullptr) return term.sign == "!=";
    if (is_numeric) return holds(amount_of(*value) ? order_of(*value, term, number) : std::partial_ordering::unordered);
    // A date matches all times of its day.
    const std::size_t length = column.key == "started" ? text.size() : std::string::npos;
    return holds(as_compared(*value).substr(0, length) <=> text);
  };
}

// Pads the numbers in a text, so that "run-9" comes before "run-10".
std::string natural_key(const std::string& text) {
  std::string key;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_not_of("0123456789", begin), text.size());
    key += end > begin ? fmt::format("{:0>20}", text.substr(begin, end - begin)) : text.substr(begin, 1);
    begin = std::max(end, begin + 1);
  }
  return key;
}

}  // namespace

RunRows filtered(RunRows rows, std::string_view filter) {
  std::vector<Test> tests;
  for (const Term& term : terms_of(filter))
    tests.push_back(term.sign.empty() ? test_of_word(term.name) : test_of_comparison(term, rows));
  for (const Test& passes : tests) std::erase_if(rows, [&](const auto& row) { return !passes(*row); });
  return rows;
}

RunRows sorted(const RunRows& rows, std::string_view column) {
  const bool descends = column.starts_with('-');
  column.remove_prefix(descends ? 1 : 0);
  using Key = std::tuple<bool, double, std::string>;
  std::vector<std::pair<Key, std::shared_ptr<const RunRow>>> keyed;
  RunRows without_value;
  for (const auto& row : rows) {
    const Value* const value = value_in(*row, column);
    if (value == nullptr) {
      without_value.push_back(row);
    } else if (const std::optional<Amount> amount = amount_of(*value)) {
      keyed.emplace_back(Key{false, amount->number, ""}, row);
    } else {
      keyed.emplace_back(Key{true, 0, natural_key(as_compared(*value))}, row);
    }
  }
  std::ranges::stable_sort(keyed, [&](const auto& one, const auto& other) {
    return descends ? other.first < one.first : one.first < other.first;
  });
  RunRows result;
  for (const auto& [key, row] : keyed) result.push_back(row);
  result.insert(result.end(), without_value.begin(), without_value.end());
  return result;
}

}  // namespace stakemine::tools::hub
