// SPDX-License-Identifier: Apache-2.0
/// Continues a stored scaling study with further sizes, or with the advice that it left out.
#pragma once

#include "stakemine/report/study_directory.hpp"
#include "stakemine/study/scale.hpp"

#include <filesystem>
#include <vector>

namespace stakemine::report {

/// Adds the sizes of the study in this folder, if that differs in nothing but its sizes and its advice.
[[nodiscard]] study::ScaleOptions with_stored_sizes(study::ScaleOptions options,
                                                    const experiment::ExperimentConfig& config,
                                                    const std::filesystem::path& folder);

/// If the folder has such another study, its journal and its scale.json become those of `study`. The finished runs
/// stay. \param identity of `study` and its input files. \throws RunError if the disk fails.
/// \return the lines that tell the user where the earlier answer now is.
[[nodiscard]] std::vector<std::string> extend_stored_study(const StudyDirectory& directory,
                                                           const study::ScaleStudy& study,
                                                           const std::vector<NamedHash>& identity);

}  // namespace stakemine::report
