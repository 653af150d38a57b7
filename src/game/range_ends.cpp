// SPDX-License-Identifier: Apache-2.0
#include "game/range_ends.hpp"

#include "stakemine/game/report.hpp"

#include <algorithm>
#include <cstdint>

namespace stakemine::game {
namespace {

constexpr std::uint64_t kWideningFactor = 4;
constexpr double kMinShare = 0.01, kLargestShare = 0.99;

std::optional<config::Value> value_above(const config::Override& change) {
  const double number = change.value.number();
  if (change.path.back() == "share")
    return number < kLargestShare ? std::optional<config::Value>{kLargestShare} : std::nullopt;
  if (number <= 0 || number >= kWidestNumber) return std::nullopt;
  const double next = std::min<double>(number * kWideningFactor, kWidestNumber);
  return change.value.is_unsigned_integer() ? config::Value{static_cast<std::uint64_t>(next)} : config::Value{next};
}

// Ranges of whole numbers begin with the least one that makes a difference.
std::optional<config::Value> value_below(const config::Override& change) {
  if (change.value.is_unsigned_integer() || change.value.number() <= kMinShare) return std::nullopt;
  return change.path.back() == "share" ? kMinShare : change.value.number() / kWideningFactor;
}

double widest_of_rule(const std::string& pointer, const experiment::ExperimentConfig& config, const RuleLimits& limits,
                      std::uint64_t identities) {
  constexpr double kLegalCopies = 128, kLegalEpochs = 1000, kExactEmission = 9e15, kTimesTheEmission = 640;
  if (pointer.ends_with("/copies")) return std::min(kLegalCopies, static_cast<double>(config.miner_count()));
  if (pointer.ends_with("/commit_reveal_epochs")) return std::min(kLegalEpochs, static_cast<double>(config.rounds));
  if (pointer.ends_with("/emission_per_epoch"))
    return std::min(kExactEmission, kTimesTheEmission * limits.cost_per_pay *
                                        static_cast<double>(config.incentives.emission_per_epoch));
  // Against a single identity, the other two could only shut the member out.
  if (identities > 1 && pointer.ends_with("/registration_cost")) return limits.largest_stake / 2;
  return identities > 1 && pointer.ends_with("/minimum_stake") ? limits.largest_stake : 0;
}

}  // namespace

std::optional<config::Value> wider_end(const config::AxisConfig& rule, const experiment::ExperimentConfig& config,
                                       const RuleLimits& limits, std::uint64_t identities) {
  if (config.game.repairs || !rule.range) return std::nullopt;
  const double end = rule.range->to.number(), widest = widest_of_rule(rule.pointer, config, limits, identities);
  const double wider = end > 0 ? std::min(end * kWideningFactor, widest) : widest;
  const config::Value next =
      rule.range->whole ? config::Value{static_cast<std::uint64_t>(wider)} : config::Value{wider};
  return next.number() > end ? std::optional{next} : std::nullopt;
}

std::optional<std::vector<config::AxisPoint>> beyond_end(const Option& option, std::vector<config::AxisPoint> points,
                                                         std::size_t axis) {
  const config::AxisPoint& point = points[axis];
  if ((!option.is_built_in && axis + option.varied_axes < points.size()) || !point.number) return std::nullopt;
  const std::vector<config::AxisPoint> range = config::make_axis(option.change.axes[axis], "").points;
  const auto [least, most] = std::ranges::minmax_element(range, {}, &config::AxisPoint::number);
  if (range.size() < 2 || (point.number > least->number && point.number < most->number)) return std::nullopt;
  const std::optional<config::Value> next =
      point.number >= most->number ? value_above(point.changes.front()) : value_below(point.changes.front());
  if (!next) return std::nullopt;
  config::AxisConfig single;
  single.pointer = option.change.axes[axis].pointer;
  single.values = {*next};
  points[axis] = config::make_axis(single, "").points.front();
  return points;
}

bool has_most_identities(const StrategyReport& strategy) {
  return std::ranges::any_of(strategy.parameters, [](const auto& parameter) {
    const auto& [pointer, value] = parameter;
    return pointer.ends_with("/identities") && value.is_number() && value.number() == kWidestNumber;
  });
}

}  // namespace stakemine::game
