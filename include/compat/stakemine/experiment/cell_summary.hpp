// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/study/cell_summary.hpp.
#pragma once

#include "stakemine/study/cell_summary.hpp"

#include "statistics.hpp"
#include "study.hpp"

namespace stakemine::experiment {

using MeasureSummary [[deprecated("use study::MeasureSummary")]] = study::MeasureSummary;
using study::summarise_cells;

}  // namespace stakemine::experiment
