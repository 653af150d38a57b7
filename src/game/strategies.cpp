// SPDX-License-Identifier: Apache-2.0
#include "game/strategies.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace stakemine::game {
namespace {

// Each number multiplies the candidates by up to seven.
constexpr std::size_t kMaxVariedNumbers = 2;

// The first keys of the pointers that an option sets.
std::set<std::string> fields_of(const Option& option) {
  std::set<std::string> fields;
  for (const config::Override& change : changes_at(option.change, grid_of(option.change, "").front()))
    fields.insert(change.path.front());
  return fields;
}

std::vector<config::Value> values_around(const config::Value& value) {
  if (value.is_unsigned_integer() && value.unsigned_integer() > 1) {
    const std::uint64_t whole = value.unsigned_integer();
    const std::set<std::uint64_t> distinct{1, 2, whole / 2, whole - 1, whole, whole + 1, 2 * whole};
    return {distinct.begin(), distinct.end()};
  }
  const double number = value.number();
  return {number / 4, number / 2, 3 * number / 4, value, 2 * number};
}

void add_numbers(const std::vector<std::string>& path, const config::Value& value,
                 std::vector<config::Override>& numbers) {
  if (value.is_number() && value.number() != 0) numbers.push_back({path, value});
  if (!value.is_object()) return;
  for (const auto& [key, inner] : value.object()) {
    std::vector<std::string> longer = path;
    longer.push_back(key);
    add_numbers(longer, inner, numbers);
  }
}

}  // namespace

std::vector<StrategyPart> parts_of(const Option& option, const std::vector<config::AxisPoint>& points) {
  std::vector<StrategyPart> parts = option.base;
  parts.push_back({describe(option, points), changes_at(option.change, points), option.change.with});
  std::ranges::stable_sort(parts, {}, [](const StrategyPart& part) { return part.strategy.name; });
  return parts;
}

StrategyPart joined(std::span<const StrategyPart> parts) {
  StrategyPart all = parts.front();
  for (const StrategyPart& part : parts.subspan(1)) {
    all.strategy.name += " + " + part.strategy.name;
    auto& parameters = all.strategy.parameters;
    parameters.insert(parameters.end(), part.strategy.parameters.begin(), part.strategy.parameters.end());
    all.changes.insert(all.changes.end(), part.changes.begin(), part.changes.end());
    for (const std::string& partner : part.with)
      if (std::ranges::count(all.with, partner) == 0) all.with.push_back(partner);
  }
  return all;
}

std::vector<Option> on_top_of(std::span<const StrategyPart> present, const std::string& group,
                              std::span<const Option> options) {
  std::vector<Option> stacked;
  for (Option option : options) {
    if (option.change.group != group || option.leaves) continue;
    const std::set<std::string> fields = fields_of(option);
    const auto is_replaced = [&](const config::Override& change) { return fields.contains(change.path.front()); };
    for (const StrategyPart& part : present)
      if (!part.changes.empty() && std::ranges::none_of(part.changes, is_replaced)) option.base.push_back(part);
    if (!option.base.empty()) stacked.push_back(std::move(option));
  }
  return stacked;
}

std::vector<std::string> vary_numbers(Option& option) {
  std::vector<config::Override> numbers;
  if (!option.is_built_in)
    for (const config::Override& change : option.change.set.list) add_numbers(change.path, change.value, numbers);
  std::vector<std::string> pointers;
  std::vector<config::AxisConfig>& axes = option.change.axes;
  for (const config::Override& number : numbers) {
    const std::string pointer = config::pointer_of(number.path);
    if (pointers.size() == kMaxVariedNumbers || std::ranges::count(axes, pointer, &config::AxisConfig::pointer) > 0)
      continue;
    axes.emplace_back().pointer = pointers.emplace_back(pointer);
    axes.back().values = values_around(number.value);
  }
  option.varied_axes = pointers.size();
  return pointers;
}

}  // namespace stakemine::game
