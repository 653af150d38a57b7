// SPDX-License-Identifier: Apache-2.0
#include "game/strategy_line.hpp"

#include "game/strategies.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace stakemine::game {

StrategyLine::StrategyLine(const Study& study, const Candidate& example, std::size_t parameter, config::AxisConfig axis)
    : rules_(&study.rules), example_(example), parameter_(parameter), axis_(std::move(axis)) {
  if (example.changes.size() == 1) configured_value_ = own_number(study.rules, example.deviation.group, axis_.pointer);
}

std::optional<StrategyLine> StrategyLine::through(const Study& study, std::span<const Candidate> strategies) {
  const auto example =
      std::ranges::find_if(strategies, [](const Candidate& candidate) { return !candidate.axes.empty(); });
  if (example == strategies.end()) return std::nullopt;
  const auto& axes = example->axes;
  const auto& parameters = example->deviation.strategy.parameters;
  for (std::size_t parameter = 0; parameter < parameters.size(); ++parameter) {
    const auto axis = std::ranges::find(axes, parameters[parameter].first, &config::AxisConfig::pointer);
    if (axis == axes.end()) continue;
    StrategyLine line{study, *example, parameter, *axis};
    const auto is_on_line = [&](const Candidate& candidate) {
      return line.value_of(candidate.deviation.strategy).has_value();
    };
    if (std::ranges::all_of(strategies, is_on_line)) return line;
  }
  return std::nullopt;
}

std::optional<config::Value> StrategyLine::value_of(const StrategyReport& strategy) const {
  if (strategy == StrategyReport{}) return configured_value_;
  StrategyReport moved = example_.deviation.strategy;
  if (strategy.parameters.size() != moved.parameters.size()) return std::nullopt;
  const config::Value& value = strategy.parameters[parameter_].second;
  moved.parameters[parameter_].second = value;
  if (moved != strategy || !value.is_number()) return std::nullopt;
  return value;
}

std::optional<config::Value> StrategyLine::between(const config::Value& low, const config::Value& high) const {
  const auto is_inside = [&](const config::Value& value) {
    return value.is_number() && low.number() < value.number() && value.number() < high.number();
  };
  std::vector<config::Value> inside = axis_.values;
  if (axis_.range) {
    // The group's own value may lie outside the range, and then so may the middle.
    const config::Value &from = axis_.range->from, &to = axis_.range->to;
    auto middle = config::halfway(axis_, low, high);
    if (middle && (middle->number() - from.number()) * (middle->number() - to.number()) <= 0) return middle;
    inside = {from, to};
  }
  std::erase_if(inside, [&](const config::Value& value) { return !is_inside(value); });
  if (inside.empty()) return std::nullopt;
  std::ranges::sort(inside, {}, &config::Value::number);
  return inside[(inside.size() - 1) / 2];
}

Played StrategyLine::at(const config::Value& value) const {
  Played played;
  std::vector<config::Override> changes;
  if (!configured_value_ || configured_value_->number() != value.number()) {
    played.parts = example_.parts;
    for (StrategyPart& part : played.parts) {
      for (auto& [pointer, parameter] : part.strategy.parameters)
        if (pointer == axis_.pointer) parameter = value;
      for (config::Override& change : part.changes)
        if (config::pointer_of(change.path) == axis_.pointer) change.value = value;
    }
    StrategyPart whole = joined(played.parts);
    played.strategy = std::move(whole.strategy);
    changes = std::move(whole.changes);
  }
  played.alternative = std::make_shared<const experiment::ExperimentConfig>(
      with_group_changes(*rules_, example_.deviation.group, std::move(changes)));
  return played;
}

}  // namespace stakemine::game
