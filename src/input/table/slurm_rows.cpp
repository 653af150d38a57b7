// SPDX-License-Identifier: Apache-2.0
#include "input/table/slurm_rows.hpp"

#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

bool is_decimal_digit(char letter) {
  return letter >= '0' && letter <= '9';
}

bool is_evidence_of_sacct(const std::vector<std::string>& row) {
  constexpr std::array<std::string_view, 7> kWords{"COMPLETED", "FAILED", "RUNNING", "PENDING",
                                                   "TIMEOUT",   "batch",  "extern"};
  return std::ranges::find_first_of(row, kWords) != row.end() ||
         (is_job_id(row.front()) && (row.front().find('_') != std::string::npos || row.front().ends_with(".batch")));
}

}  // namespace

bool is_job_id(std::string_view text) {
  return !text.empty() && is_decimal_digit(text.front()) &&
         (is_job_step(text) || text.find_first_not_of("0123456789_+[]-,%") == std::string_view::npos);
}

bool is_job_step(std::string_view id) {
  const std::size_t end = id.find_first_not_of("0123456789_+");
  return end > 0 && end != std::string_view::npos && id[end] == '.';
}

bool is_name_of_step(std::string_view name) {
  return name == "batch" || name == "extern";
}

bool is_time_of_slurm(std::string_view text) {
  const std::string_view clock = text.substr(text.find('-') + 1);
  return clock.size() > 5 && clock[2] == ':' && text.find_first_not_of("0123456789:-+") == std::string_view::npos &&
         (clock.size() == 8 || clock.ends_with('+'));
}

// The shortest time is the most likely one, because a limit and the time of all cores are at least as long as the
// elapsed time.
std::vector<std::size_t> times_of_headless_sacct(const TableReader& table) {
  const auto& rows = table.sample();
  const bool has_ids_and_bars = table.separator() == TableSeparator::bar &&
                                std::ranges::all_of(rows, [](const auto& row) { return is_job_id(row.front()); });
  if (rows.empty() || table.header().front() != "column_1" ||
      (!has_ids_and_bars && std::ranges::none_of(rows, is_evidence_of_sacct)))
    return {};
  std::vector<std::size_t> columns;
  for (std::size_t column = 0; column < table.header().size(); ++column)
    if (std::ranges::all_of(rows, [&](const auto& row) { return is_time_of_slurm(row[column]); }))
      columns.push_back(column);
  std::ranges::stable_sort(columns, {}, [&](std::size_t column) {
    const std::vector<double> times = QuantityCells{table, column, Dimension::duration}.sample();
    return std::accumulate(times.begin(), times.end(), 0.0);
  });
  return columns;
}

template <class Cells>
JobSteps::Row JobSteps::kind_of(const Cells& cell, const Seen& seen) const {
  const std::string_view id = columns_.job ? cell(*columns_.job) : "";
  if (is_job_step(id)) {
    // The steps of srun have numbers, and follow "batch" and "extern".
    const std::string_view name = id.substr(id.find('.') + 1);
    return !name.empty() && (is_decimal_digit(name.front()) || (name == "+" && seen.has_srun)) ? Row::step_of_srun
                                                                                               : Row::step;
  }
  const bool is_cut = id.ends_with('+') && id.find('[') == std::string_view::npos;
  if (!columns_.is_of_slurm || (columns_.job && !is_cut)) return Row::job;
  if (columns_.only_of_jobs) return cell(*columns_.only_of_jobs).empty() ? Row::step : Row::job;
  // The steps of a job follow it, so "41200577_10+" after "41200577_10" is one of them.
  if (is_cut && !seen.job.empty() && seen.job.starts_with(id.substr(0, id.size() - 1))) return Row::step;
  return columns_.job_name && is_name_of_step(cell(*columns_.job_name)) ? Row::step : Row::job_or_step;
}

template <class Cells>
JobSteps::Row JobSteps::count(const Cells& cell, Seen& seen) const {
  const Row row = kind_of(cell, seen);
  const bool is_step = row == Row::step || row == Row::step_of_srun;
  ++(is_step ? seen.steps : seen.jobs);
  if (row == Row::job_or_step) ++seen.unclear;
  if (row == Row::step_of_srun) ++seen.steps_of_srun;
  seen.has_srun = is_step && (seen.has_srun || row == Row::step_of_srun);
  if (!is_step) seen.job = row == Row::job && columns_.job ? cell(*columns_.job) : "";
  return row;
}

JobSteps::JobSteps(const TableReader& table, const TaskRowColumns& columns, const TableRequest* whole)
    : table_(table), columns_(columns) {
  Seen sampled;
  for (const std::vector<std::string>& row : table.sample())
    count([&](std::size_t column) -> std::string_view { return row[column]; }, sampled);
  if (sampled.jobs == 0) tasks_ = Tasks::all_rows;
  if (sampled.jobs != 1 || sampled.steps_of_srun < 2 || !columns.is_of_slurm || whole == nullptr) return;
  Seen all;
  for (TableReader again{table.path(), *whole}; all.jobs < 2 && again.next();)
    count([&](std::size_t column) { return again.text(column); }, all);
  if (all.jobs == 1) tasks_ = Tasks::steps_of_srun;
}

bool JobSteps::leaves_out_row() {
  const Row row = count([&](std::size_t column) { return table_.text(column); }, seen_);
  const bool is_task = tasks_ == Tasks::all_rows ||
                       (tasks_ == Tasks::jobs ? row == Row::job || row == Row::job_or_step : row == Row::step_of_srun);
  if (!is_task) left_out_.add(table_.line());
  return !is_task;
}

void JobSteps::report() const {
  constexpr std::uint64_t kManySteps = 4;
  const std::string& path = table_.path();
  if (tasks_ == Tasks::steps_of_srun) {
    warn_of_input(path, fmt::format("it has only one job, so its {} steps of srun are taken for the tasks; if "
                                    "each step needs the one before, more miners would not help",
                                    seen_.steps_of_srun));
    return;
  }
  if (seen_.unclear > 0 && seen_.steps > 0 && !columns_.job_name)
    throw UserError(
        fmt::format("{}: sacct has cut long job IDs, so jobs cannot be told from their steps; export them "
                    "again with: sacct -X -P -o JobID,Elapsed,State,Start,AllocCPUS",
                    path));
  if (left_out_.size() > 0)
    note_input(path, fmt::format("job steps are no tasks, and are left out: {}", left_out_.text()));
  if (seen_.unclear > 0)
    warn_of_input(path, fmt::format("without a whole JobID, {} look like jobs, and count as tasks; sacct -X omits them",
                                    columns_.job_name ? "steps of srun" : "steps such as batch and extern"));
  if (tasks_ == Tasks::jobs && seen_.steps_of_srun >= kManySteps * std::max<std::uint64_t>(1, seen_.jobs))
    warn_of_input(path, fmt::format("each job counts as one task, although the jobs have {} steps of srun; if these "
                                    "are your tasks, keep only their rows",
                                    seen_.steps_of_srun));
}

}  // namespace stakemine::config
