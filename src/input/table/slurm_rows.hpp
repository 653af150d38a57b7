// SPDX-License-Identifier: Apache-2.0
/// Tells which rows of Slurm's `sacct` are jobs, which are their steps, and which of these are the tasks.
#pragma once

#include "input/table/quantity_cells.hpp"
#include "input/table/table_reader.hpp"
#include "input/table/task_times.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Recognises "17", "17_2", "17_[3-9]" and the IDs of steps. Without -P, sacct ends a text that is too long with "+".
[[nodiscard]] bool is_job_id(std::string_view text);
/// Slurm calls the steps of the job 17_2 "17_2.batch", "17_2.0" and so on.
[[nodiscard]] bool is_job_step(std::string_view id);
[[nodiscard]] bool is_name_of_step(std::string_view name);
/// Recognises times such as "02:03:04" and "1-02:03:04".
[[nodiscard]] bool is_time_of_slurm(std::string_view text);

/// Returns the columns of the output of `sacct -n` that may be "Elapsed", the most likely one first. Other tables have
/// no such columns.
[[nodiscard]] std::vector<std::size_t> times_of_headless_sacct(const TableReader& table);

/// Follows the rows of a table in their order.
class JobSteps {
 public:
  /// \param whole opens the same file again; null if the file is one of several, or cannot be read twice.
  JobSteps(const TableReader& table, const TaskRowColumns& columns, const TableRequest* whole);

  /// Returns whether the table's current row is no task: a step, or a job whose steps are the tasks.
  [[nodiscard]] bool leaves_out_row();
  /// Says what was left out. \throws UserError if steps have certainly counted as jobs.
  void report() const;

 private:
  enum class Row : std::uint8_t { job, job_or_step, step, step_of_srun };
  enum class Tasks : std::uint8_t { jobs, steps_of_srun, all_rows };
  /// Records what the rows so far have shown.
  struct Seen {
    std::string job{};  ///< the ID of the last job, if it is whole
    bool has_srun = false;
    std::uint64_t jobs = 0, unclear = 0, steps = 0, steps_of_srun = 0;
  };

  template <class Cells>
  [[nodiscard]] Row kind_of(const Cells& cell, const Seen& seen) const;
  template <class Cells>
  Row count(const Cells& cell, Seen& seen) const;

  const TableReader& table_;
  const TaskRowColumns& columns_;
  Tasks tasks_ = Tasks::jobs;
  Seen seen_;
  LineList left_out_;
};

}  // namespace stakemine::config
