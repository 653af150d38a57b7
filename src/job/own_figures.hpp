// SPDX-License-Identifier: Apache-2.0
/// Gives studies the figures that their user has chosen or written.
#pragma once

#include "stakemine/report/metrics.hpp"
#include "stakemine/report/study_job.hpp"
#include "stakemine/study/scale.hpp"
#include "stakemine/study/sweep.hpp"

#include <span>

namespace stakemine::report {

/// Returns the given figures, and those of add_figure() that a metric or a condition among `texts` names.
[[nodiscard]] std::vector<study::OwnFigure> figures_of_study(std::vector<study::OwnFigure> given,
                                                             std::span<const std::string> texts);
[[nodiscard]] std::vector<study::OwnFigure> figures_of_study(std::vector<study::OwnFigure> given,
                                                             const study::SweepConfig& sweep);
/// Figures in C++ are a part of the program. That is then an input, so that no study is resumed with other code.
void note_program_of_figures(std::span<const study::OwnFigure> figures, const StudyJobOptions& options,
                             config::InputFiles& inputs);
/// Measures the metrics of a sweep, among them the user's own figures. All arguments must outlive the result.
[[nodiscard]] study::Meter meter_of_metrics(const study::SweepConfig& sweep, const Metrics& metrics,
                                            std::span<const study::OwnFigure> figures);

/// Makes each figure a metric, and replaces its name by its path wherever the sweep has it.
/// \throws UserError if a name is not legal, or if the sweep names a figure whose function is missing.
[[nodiscard]] study::SweepConfig with_own_figures(study::SweepConfig sweep, std::span<const study::OwnFigure> figures);

/// Adds a figure for each of the metrics, which then are the names of all further columns.
/// \throws UserError if a name is not legal, or if no run of this config can have a metric.
[[nodiscard]] study::ScaleOptions with_figures_of_metrics(study::ScaleOptions scale,
                                                          const experiment::ExperimentConfig& config);

}  // namespace stakemine::report
