// SPDX-License-Identifier: Apache-2.0
/// The units and directions of the figures of a run (report/store/result_figures.hpp). Studies need them too, so they
/// lie in a lower layer than their namespace says.
#pragma once

#include "stakemine/statistics/statistics.hpp"

#include <cstdint>

namespace stakemine::report {

/// Says how a figure is written, and which values it can have. Only the signed units can be negative.
enum class FigureUnit : std::uint8_t {
  count,
  number,
  signed_number,
  score,           ///< from 0 to 1, written as a number
  share,           ///< from 0 to 1, written in percent
  percent,         ///< may be above 1
  signed_percent,  ///< such as the difference of two shares
  flag,            ///< false or true, which count as 0 and 1
  seconds,
  bytes,
  tokens,
  money,  ///< units of 1e-9 token
};

enum class Better : std::uint8_t { neither, higher, lower };

/// The least and the largest value of a figure with this unit; they may be infinite.
[[nodiscard]] statistics::Interval range_of(FigureUnit unit);

}  // namespace stakemine::report
