// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/scaled_values.hpp"

#include "stakemine/config/description.hpp"

#include "config/distributions.hpp"
#include "input/text/known_units.hpp"

namespace stakemine::study {
namespace {

// Multiplies a quantity, or each element of a list. Returns null for a quantity of 0, which needs no change.
config::Value multiplied(const config::Value& value, double factor, config::Dimension dimension) {
  if (value.is_array()) {
    config::Value::Array products;
    for (const config::Value& element : value.array()) {
      if (element.is_string()) {
        products.push_back(multiplied(element, factor, dimension));
      } else {
        products.emplace_back(element.number() * factor);
      }
    }
    return products;
  }
  const double number =
      value.is_string() ? config::parse_quantity(value.string(), dimension).value_or(0) : value.number();
  if (number == 0) return config::Value{};
  return config::Value{quantity_word(number * factor, dimension)};
}

}  // namespace

std::string quantity_word(double value, config::Dimension dimension) {
  std::string text = config::format_rounded_quantity(value, dimension);
  std::erase(text, ' ');
  return text;
}

std::vector<config::Override> scaled_distribution(const FieldChange& changed) {
  const double factor = changed.target / changed.current;
  if (factor == 1) return {};
  config::Value distribution = *changed.distribution;
  const auto& family = config::Distribution::family();
  const std::size_t index = family.index_of(distribution.find("type")->string());
  const bool is_users_distribution = index == family.size();
  if (is_users_distribution) return {};  // Its options are unknown here.
  const config::ObjectDescription& options = *family.info(index).options;

  // A distribution with `divide_by` reads a column of a file. Scale it through that divisor. Write the whole
  // distribution, because the config may lack it as an object: a group's table can imply it.
  if (options.find("divide_by") != nullptr) {
    const config::Value* const written = distribution.find("divide_by");
    const double divisor = written != nullptr ? written->number() : 1;
    distribution.set("divide_by", divisor / factor);
    return {{changed.path, std::move(distribution)}};
  }

  // Scale any other distribution by those of its options that have the unit of the field.
  std::vector<config::Override> set;
  for (const auto& option : options.fields()) {
    const config::Value* const value = distribution.find(option->name());
    const bool has_unit_of_field = option->options().dimension == config::Dimension::inherited;
    if (value == nullptr || !has_unit_of_field) continue;
    config::Override change{changed.path, multiplied(*value, factor, changed.field->dimension)};
    change.path.push_back(option->name());
    if (!change.value.is_null()) set.push_back(std::move(change));
  }
  return set;
}

}  // namespace stakemine::study
