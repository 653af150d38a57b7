// SPDX-License-Identifier: Apache-2.0
/// Makes the files of a plan from the definition and the journal in its folder.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"

#include <filesystem>

namespace stakemine::report {

/// Only the plan of a sweep file from this release is judged again. Any other shows its runs, and the answer that it
/// has stored, if it has ended. \throws UserError if the definition and the journal do not fit together.
void write_stored_plan(const std::filesystem::path& folder, const StudyDirectory& directory, const Manifest& manifest);

}  // namespace stakemine::report
