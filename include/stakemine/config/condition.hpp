// SPDX-License-Identifier: Apache-2.0
/// A condition on a figure, as users write it: "test_accuracy >= 0.95", "p99 > 1 ms".
#pragma once

#include "stakemine/input/units.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::config {

struct Condition {
  enum class Comparison : std::uint8_t { below, at_most, at_least, above };

  std::string figure;
  Comparison comparison = Comparison::at_least;
  double limit = 0;  ///< finite, in the base unit of the figure

  /// Whether this value of the figure meets the condition. NaN meets none.
  [[nodiscard]] bool holds(double value) const;
};

/// The name with which a condition begins, so that the caller can look up the figure and its dimension.
[[nodiscard]] std::string_view figure_of_condition(std::string_view text);

/// Parses `FIGURE SIGN LIMIT`. The sign is <, <=, >= or >. The limit is a number, or a quantity of this dimension.
/// Returns nothing for any other text.
[[nodiscard]] std::optional<Condition> parse_condition(std::string_view text, Dimension dimension);

}  // namespace stakemine::config
