// SPDX-License-Identifier: Apache-2.0
/// Names the figures of journals before format 12. These have a list of numbers for each run, whose order depends on
/// the kind of study. Only this file knows these orders. The functions change nothing in a newer journal.
#pragma once

#include "stakemine/study/journal.hpp"
#include "stakemine/study/sweep_config.hpp"

#include <span>

namespace stakemine::study {

/// \param study a Sweep or a ScaleStudy.
void name_old_figures(StoredTrials& stored, const Study& study);
/// For the plan of a sweep file with these metrics.
void name_old_figures_of_plan(StoredTrials& stored, std::span<const MetricConfig> metrics);
/// For a plan of one field. It also removes the record in which such a plan kept the rules of its judge.
/// \param figures the path of each condition's figure.
void name_old_figures_of_field(StoredTrials& stored, std::span<const std::string> figures);

}  // namespace stakemine::study
