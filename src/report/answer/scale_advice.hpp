// SPDX-License-Identifier: Apache-2.0
/// Describes the changes that a scaling study has tried.
#pragma once

#include "stakemine/report/scale_report.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::report {

struct RankedRemedy {
  std::uint64_t nodes = 0;
  const study::Remedy* remedy = nullptr;     ///< in the report
  std::optional<double> time_to_target_s{};  ///< that of the size, divided by the factor
};

struct ScaleAdvice {
  /// Those of the largest size. With a target: those of any size that reach it sooner than every unchanged size, the
  /// soonest first.
  std::vector<RankedRemedy> changes;
  std::string limit;   ///< a sentence on what the first change relieves, or on why there is none; may be empty
  std::string missed;  ///< a sentence if larger sizes stay behind with every change
  std::string noise;   ///< sentences if exactly equal miners distort the curve
};
[[nodiscard]] ScaleAdvice advice_of(const ScaleReport& report);

/// A sentence on what costs the largest size most of the efficiency of the best one. Empty if it loses little.
[[nodiscard]] std::string why_efficiency_falls(const ScaleReport& report);

}  // namespace stakemine::report
