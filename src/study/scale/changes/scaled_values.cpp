// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/scaled_values.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/distributions.hpp"

#include "config/known_units.hpp"

namespace stakemine::study {
namespace {

config::Value multiplied(const config::Value& value, double factor, config::Dimension dimension) {
  if (value.is_array()) {
    config::Value::Array all;
    for (const config::Value& one : value.array())
      all.push_back(one.is_string() ? multiplied(one, factor, dimension) : config::Value{one.number() * factor});
    return all;
  }
  const double number =
      value.is_string() ? config::parse_quantity(value.string(), dimension).value_or(0) : value.number();
  return number == 0 ? config::Value{} : config::Value{quantity_word(number * factor, dimension)};
}

}  // namespace

std::string quantity_word(double value, config::Dimension dimension) {
  std::string text = config::format_rounded_quantity(value, dimension);
  std::erase(text, ' ');
  return text;
}

// The options that have the unit of the field are the scale of a distribution. A column of a file has a divisor.
std::vector<config::Override> scaled_distribution(const FieldChange& changed) {
  const double factor = changed.target / changed.current;
  if (factor == 1) return {};
  config::Value distribution = *changed.distribution;
  const auto& family = config::Distribution::family();
  const std::size_t index = family.index_of(distribution.find("type")->string());
  if (index == family.size()) return {};
  const config::ObjectDescription& options = *family.info(index).options;
  if (options.find("divide_by") != nullptr) {
    const config::Value* const divisor = distribution.find("divide_by");
    distribution.set("divide_by", (divisor != nullptr ? divisor->number() : 1) / factor);
    return {{changed.path, std::move(distribution)}};  // The config may name this column only in a group's table.
  }
  std::vector<config::Override> set;
  for (const auto& option : options.fields()) {
    const config::Value* const value = distribution.find(option->name());
    if (value == nullptr || option->options().dimension != config::Dimension::inherited) continue;
    config::Override change{changed.path, multiplied(*value, factor, changed.field->dimension)};
    change.path.push_back(option->name());
    if (!change.value.is_null()) set.push_back(std::move(change));
  }
  return set;
}

}  // namespace stakemine::study
