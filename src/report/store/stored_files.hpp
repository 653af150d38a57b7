// SPDX-License-Identifier: Apache-2.0
/// Checks whether the files in the folder of a run or study are unchanged and complete, and describes differences.
#pragma once

#include "stakemine/study/journal.hpp"
#include "stakemine/study/study.hpp"

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// \throws UserError if the folder contains anything except files and folders, such as a pipe, whose reading may never
/// end.
void refuse_special_files(const std::filesystem::path& directory);

/// Checks manifest.json and every file that it lists. \return one line for each file that was changed or is missing.
/// This is no error, since the change may be intended. Empty without a manifest.json. \throws UserError if the folder
/// contains anything except files and folders, or if the manifest cannot be read.
[[nodiscard]] std::vector<std::string> describe_changes(const std::filesystem::path& directory);

/// One line if the run or study, or a part of it, was computed with another math library than this machine's
/// (core/math_library.hpp). Empty otherwise, and if the folder does not say. \throws UserError like describe_changes().
[[nodiscard]] std::string describe_other_math(const std::filesystem::path& directory);

/// Describes the damage of a journal in one line: the number of damaged lines, and the trials without a result. Empty
/// if there is none. \param remedy says what happens to these trials, such as "to be run again". \throws UserError if a
/// record belongs to a trial that the study does not have.
[[nodiscard]] std::string describe_damage(const std::filesystem::path& journal, const study::DamagedLines& damaged,
                                          const study::Study& study, const std::vector<study::TrialRecord>& records,
                                          std::string_view remedy);

/// \throws UserError if the folder has a journal, but not the files that say what its trials are.
void refuse_study_without_definition(const std::filesystem::path& directory);

/// Reads the journal in the folder of a study, and those of its parts. \param described_by the file in it that defines
/// the study. \throws UserError if this file defines other trials than those in the journal.
[[nodiscard]] study::StoredTrials read_trials(const std::filesystem::path& directory, const study::Study& study,
                                              std::string_view described_by);

}  // namespace stakemine::report
