// SPDX-License-Identifier: Apache-2.0
/// Searches the answer of a plan, and writes its files.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"

#include "report/answer/designs.hpp"
#include "study/runs/search_runs.hpp"

#include <map>
#include <string>

namespace stakemine::report {

/// A plan without designs. \param sweep has a goal. \param field null for the plan of a sweep file. Both must outlive
/// the result.
[[nodiscard]] DesignStudy begin_plan(const study::Sweep& sweep, const study::FieldPlan* field);
/// Searches as far as `runs` allows. \param width the number of runs that keep all threads busy.
[[nodiscard]] DesignStudy follow_plan(const study::Sweep& sweep, const study::FieldPlan* field, study::SearchRuns& runs,
                                      std::size_t width = 0);

/// The means of the objective and of the conditions' figures, by their names in the file.
[[nodiscard]] std::map<std::string, double> goal_figures_of(const study::Goal& goal, const study::Design& design);

/// Writes plan.json, plan.csv, summary.json, findings.json, conclusions.json, manifest.json and report.html.
/// \param resolved_config of a plan of one field, for config.json: the network with the preferred end of the range.
void write_plan_files(const StudyDirectory& directory, const DesignStudy& designs, std::string_view resolved_config,
                      Manifest manifest);

}  // namespace stakemine::report
