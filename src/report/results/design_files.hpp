// SPDX-License-Identifier: Apache-2.0
/// Writes the configs of a scaling study that users run and edit: the decided ones, and the bases of the advice.
#pragma once

#include "stakemine/report/scale_report.hpp"
#include "stakemine/report/study_directory.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

/// Writes them, and removes those of an earlier answer. A decided config can move with its project
/// (store/movable_config.hpp). The bases of the advice keep absolute paths, because released scripts may copy them.
[[nodiscard]] std::vector<NamedHash> write_design_files(const StudyDirectory& directory, const study::ScaleStudy& study,
                                                        const study::LimitSearch& search);

/// Renames each decided config of an earlier answer that write_design_files() would change or remove, because the new
/// answer may be worse or missing.
/// \return a line for the user for each of them.
[[nodiscard]] std::vector<std::string> set_aside_changed_designs(const StudyDirectory& directory,
                                                                 const study::ScaleStudy& study,
                                                                 const study::LimitSearch& search);

/// Makes room for the answer of a study with other trials. Of the files that are as the manifest lists them, it renames
/// the decided configs, and removes the others. Call it before the manifest is removed.
/// \return a line for the user for each renamed file.
[[nodiscard]] std::vector<std::string> retire_unchanged_designs(const StudyDirectory& directory);

}  // namespace stakemine::report
