// SPDX-License-Identifier: Apache-2.0
/// Reads the warnings and the rows of inputs from a folder's findings.json.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <filesystem>
#include <vector>

namespace stakemine::report {

/// Early releases had no such file, and notes_on_folder() reports a damaged one. In both cases there are no notes.
[[nodiscard]] std::vector<experiment::RunNote> stored_notes(const std::filesystem::path& folder);

}  // namespace stakemine::report
