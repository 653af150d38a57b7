// SPDX-License-Identifier: Apache-2.0
/// Lists the two designs that any engineer would try. They always race at the real size, because a miniature may lack
/// the few slow machines or rare faults against which they help, and a climb may miss settings that gain only together.
///
/// 1. Work by speed with D'Hondt's rule, without a queue. If ties would make that depend on the order of the groups,
///    the rounding stays as it is.
/// 2. Work by speed with the queue `guided`, a prefetch of 1, four backups and heartbeats. If that is slower than the
///    first design, it is also tried with `accumulate`.
///
/// Under faults, both have a fitted deadline and retries, and in a tree a fitted wait.
#pragma once

#include "study/scale/evaluate/screening.hpp"

#include <span>
#include <vector>

namespace stakemine::study {

/// Holds a design to which the standard settings are added.
struct StandardBase {
  ScaleDesign design;
  ScaleDesign start;  ///< against which its changes are counted
};

/// Returns each standard design on the base where it screens best. It is not usable if no base makes it legal with
/// this role, or if the budget cannot pay for it.
[[nodiscard]] std::vector<Screened> standard_designs(Screening& screening, std::span<const StandardBase> bases,
                                                     DesignRole role);

}  // namespace stakemine::study
