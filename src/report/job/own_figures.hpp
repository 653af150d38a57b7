// SPDX-License-Identifier: Apache-2.0
/// Gives sweeps and scaling studies the figures that their user has chosen or written.
#pragma once

#include "stakemine/study/scale.hpp"
#include "stakemine/study/sweep.hpp"

#include <span>

namespace stakemine::report {

/// Makes each figure a metric, and replaces its name by its path wherever the sweep has it.
/// \throws UserError if a name is not legal, or if the sweep names a figure whose function is missing.
[[nodiscard]] study::SweepConfig with_own_figures(study::SweepConfig sweep, std::span<const study::OwnFigure> figures);
/// Lets the meter of such a sweep compute them. Both arguments must outlive it.
[[nodiscard]] study::Meter with_own_figures(study::Meter meter, const study::SweepConfig& sweep,
                                            std::span<const study::OwnFigure> figures);

/// Adds a figure for each of the metrics, which then are the names of all further columns.
/// \throws UserError if a name is not legal, or if no run of this config can have a metric.
[[nodiscard]] study::ScaleOptions with_figures_of_metrics(study::ScaleOptions scale,
                                                          const experiment::ExperimentConfig& config);

}  // namespace stakemine::report
