// SPDX-License-Identifier: Apache-2.0
/// Axes: fields of a config that take several values, as in sweeps and in searches for the best strategy.
#pragma once

#include "stakemine/config/document.hpp"
#include "stakemine/config/forward.hpp"
#include "stakemine/input/value.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {

enum class Spacing { linear, logarithmic };
[[nodiscard]] std::span<const std::pair<std::string_view, Spacing>> enum_names(Spacing);

/// Evenly spaced values, including both ends. The ends are numbers, or quantities of the same dimension.
struct RangeConfig {
  Value from, to;
  std::optional<std::uint64_t> count{};  ///< absent: kDefaultCount
  /// Absent: linear; without a count, logarithmic if the ends differ by more than a factor of 10.
  std::optional<Spacing> spacing{};
  bool whole = false;  ///< round the values to whole numbers

  static constexpr std::uint64_t kDefaultCount = 5;

  static const ObjectDescription& description();
};

/// A field that changes together with others: each point of the axis has the k-th value of each
/// field.
struct LinkedConfig {
  std::string pointer;
  std::vector<Value> values;

  static const ObjectDescription& description();
};

struct AxisConfig {
  std::string name;     ///< empty: the last part of the pointer
  std::string pointer;  ///< empty if `linked` is used
  std::vector<Value> values;
  std::optional<RangeConfig> range;
  std::vector<LinkedConfig> linked;
  std::vector<std::string> labels;

  static const ObjectDescription& description();
};

/// One value of an axis.
struct AxisPoint {
  std::string label;
  std::vector<Override> changes;
  /// The value in base units if it is a number or a quantity.
  std::optional<double> number;
};

struct Axis {
  std::string name;
  std::vector<AxisPoint> points;  ///< at least one
  std::string unit;               ///< base unit of the numbers; empty for numbers without a unit
};

/// \param place the axis in its file, such as "sweep.json: /axes/0", for errors. \throws UserError for an illegal
/// range.
[[nodiscard]] Axis make_axis(const AxisConfig& config, const std::string& place);

/// Returns the value halfway between two values of a range: the geometric mean if its spacing is logarithmic, else the
/// arithmetic mean. Absent if the axis has no range, or if no other whole number lies between them.
[[nodiscard]] std::optional<Value> halfway(const AxisConfig& config, const Value& a, const Value& b);

}  // namespace stakemine::config
