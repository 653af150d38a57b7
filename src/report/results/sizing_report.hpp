// SPDX-License-Identifier: Apache-2.0
/// Writes and reads the files of a plan over a sweep file.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"

#include "report/answer/designs.hpp"
#include "study/plan/sizing_search.hpp"

#include <filesystem>
#include <map>
#include <string>

namespace stakemine::report {

/// Searches as far as `runs` allows. \param sweep has a goal, and must outlive the result.
[[nodiscard]] DesignStudy follow_sizing(const study::Sweep& sweep, study::DesignRuns& runs,
                                        const std::optional<study::JudgeRules>& old_rules = {},
                                        study::RecordLayout::TraitsOf traits = experiment::traits_of);

/// The means of the objective and of the conditions' figures, by their names in the file.
[[nodiscard]] std::map<std::string, double> goal_figures_of(const study::Goal& goal, const study::Design& design);

/// Writes plan.json, plan.csv, summary.json, findings.json, conclusions.json, manifest.json and report.html.
void write_sizing_files(const StudyDirectory& directory, const DesignStudy& designs, Manifest manifest);

/// Makes the files of a plan from the definition and the journal in a folder. \throws UserError if they do not fit.
void write_stored_sizing(const std::filesystem::path& folder, const StudyDirectory& directory,
                         const Manifest& manifest);

}  // namespace stakemine::report
