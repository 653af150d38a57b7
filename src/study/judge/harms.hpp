// SPDX-License-Identifier: Apache-2.0
/// Finds the side effects of a design, which are the key figures in which it is worse than a rival. The advice and the
/// decision of `scale`, and the verdicts of all tables, use this one list.
#pragma once

#include "stakemine/experiment/run_notes.hpp"
#include "stakemine/study/limit_search.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::study {

/// Holds the key figures of each run of a design.
using FiguresOfRuns = std::vector<std::span<const experiment::KeyFigure>>;

enum class RivalKind : std::uint8_t {
  unchanged,  ///< the same network without a change, under the same seeds
  other,      ///< another size or cell, whose figures may differ by more for harmless reasons
};

/// Lists the key figures in which `design` is clearly worse, in the order of their columns. `Harm::mean` has the
/// rival's mean first. Against the unchanged network, a harm is one point of a share, or 5 % of another figure. Against
/// another row, it is five points or 10 %. Slashed stake counts as another figure, from 0.2 points on. A harm is clear
/// if the values or the 95 % intervals do not overlap, or by a paired t-test against the unchanged network.
[[nodiscard]] std::vector<Harm> harms_of(const FiguresOfRuns& design, const FiguresOfRuns& rival, RivalKind kind);

struct HarmAgainstRival {
  Harm harm;
  std::size_t rival = 0;  ///< the index of the rival that is best in this figure
};
/// Compares with several rivals of RivalKind::other, and lists each figure once.
[[nodiscard]] std::vector<HarmAgainstRival> largest_harms(const FiguresOfRuns& design,
                                                          std::span<const FiguresOfRuns> rivals);

}  // namespace stakemine::study
