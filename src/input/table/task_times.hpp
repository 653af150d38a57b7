// SPDX-License-Identifier: Apache-2.0
/// Reads how long tasks took, from a known log (log_formats.hpp) or from any other table.
#pragma once

#include "input/table/column_options.hpp"
#include "input/table/instant_column.hpp"
#include "input/table/table_reader.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace stakemine::config {

inline constexpr double kLongestTask_s = 1e9;

/// Finds a column such as "status" or "job_state" in which most rows have a word such as "completed" or "failed".
[[nodiscard]] std::optional<std::size_t> task_state_column(const TableReader& table);

/// These columns tell whether a row is a task, and whether it has ended.
struct TaskRowColumns {
  explicit TaskRowColumns(const TableReader& table);
  std::optional<std::size_t> job, state, exit_code;
  bool is_of_slurm = false;
  /// Without a whole job ID, a step of Slurm shows in its name, or in an empty cell that only jobs fill.
  std::optional<std::size_t> job_name, only_of_jobs;
};

/// Returns at least one time, in [0, kLongestTask_s]. Job steps, tasks that have not ended, and rows without a time are
/// left out with a note. \throws UserError `file:line: …` for a bad cell.
[[nodiscard]] std::vector<double> read_task_times(const ColumnOptions& options);
/// Returns a point in time, such as the submission, for each of these tasks, in the same order and in seconds.
[[nodiscard]] std::vector<double> read_task_instants(const ColumnOptions& options, const NamedInstants& instants);

}  // namespace stakemine::config
