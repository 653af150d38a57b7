// SPDX-License-Identifier: Apache-2.0
/// The limits of a number in a config or in a table.
#pragma once

#include "stakemine/input/units.hpp"

#include <limits>
#include <string>

namespace stakemine::config {

/// The legal values of a number. A bound is legal itself unless it is open.
struct Range {
  double minimum = -std::numeric_limits<double>::infinity();
  double maximum = std::numeric_limits<double>::infinity();
  bool open_minimum = false;
  bool open_maximum = false;

  [[nodiscard]] bool contains(double value) const;
  /// "≥ 0", "> 0 and ≤ 1", …; empty if every value is legal.
  [[nodiscard]] std::string text(Dimension dimension) const;
};

[[nodiscard]] Range at_least(double minimum);
[[nodiscard]] Range above(double minimum);
[[nodiscard]] Range between(double minimum, double maximum);
/// minimum ≤ x < maximum.
[[nodiscard]] Range half_open_range(double minimum, double maximum);

}  // namespace stakemine::config
