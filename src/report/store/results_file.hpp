// SPDX-License-Identifier: Apache-2.0
/// Reads results.csv. A task may write a column for each feature, so a row can exceed the limits of config::CsvReader.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <filesystem>

namespace stakemine::report {

/// Sets the names of the columns and the number of rows, if the file exists. It keeps the numbers only if the summary
/// is that of a user's own work, whose page shows them. \throws UserError if the file is damaged.
void read_results_csv(const std::filesystem::path& file, experiment::RunResult& result);

}  // namespace stakemine::report
