// SPDX-License-Identifier: Apache-2.0
/// The two reasons for which a pair of features is refused. The table of pairs in docs/limits.md follows from these
/// words (tests/experiment/pairs_test.cpp).
#pragma once

#include <string>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::experiment {

/// A real network could have both features, but the simulator has no model of that.
[[nodiscard]] inline std::string not_simulated(std::string_view with, std::string_view remedy) {
  return fmt::format("is not simulated with {}; {}", with, remedy);
}

/// No network can have both features.
[[nodiscard]] inline std::string contradicts(std::string_view what, std::string_view why, std::string_view remedy) {
  return fmt::format("contradicts {}: {}; {}", what, why, remedy);
}

}  // namespace stakemine::experiment
