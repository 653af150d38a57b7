// SPDX-License-Identifier: Apache-2.0
/// Reads how long tasks took: from any table with a column of durations, also from the `--joblog` of GNU parallel and
/// from `sacct -P` of Slurm.
#pragma once

#include "stakemine/config/distributions.hpp"
#include "stakemine/config/table_reader.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::config {

/// The columns that may hold the durations of tasks, the most likely one first.
[[nodiscard]] std::vector<std::size_t> task_time_columns(const TableReader& table);

/// A column such as "status" or "job_state" in which most rows have a word such as "completed" or "failed".
[[nodiscard]] std::optional<std::size_t> task_state_column(const TableReader& table);

/// Returns seconds, ≥ 0, in the order of the file; at least one. An empty `column` is found. Job steps, tasks that have
/// not ended, and rows without a time are left out with a note. \throws UserError `file:line: …` for a bad cell.
[[nodiscard]] std::vector<double> read_task_times(const CsvColumn::Options& options);
[[nodiscard]] std::vector<double> read_task_times(const std::string& path, const std::string& column);

}  // namespace stakemine::config
