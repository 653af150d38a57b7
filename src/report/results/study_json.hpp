// SPDX-License-Identifier: Apache-2.0
/// Writes what `--json` prints for a study that has no summary.json.
#pragma once

#include <filesystem>
#include <ostream>
#include <string>

namespace stakemine::report {

/// Writes an object with the files of a sweep or of `scale`: "answer", "summary" (the rows of summary.csv), "advice"
/// and "findings". \throws UserError if the folder lacks one of them.
void write_study_json(std::ostream& out, const std::filesystem::path& folder);
/// Writes an object whose key "runs" has the rows of this table.
void write_runs_json(std::ostream& out, const std::string& table);

}  // namespace stakemine::report
