// SPDX-License-Identifier: Apache-2.0
/// The output of `stakemine sweep`: tables, lines for the terminal, and a page.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/report/study_tables.hpp"
#include "stakemine/study/sweep.hpp"

#include <memory>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::report {

/// Some rounds of a run, with the values of one measure of learning.
struct TrialCurve {
  std::string_view column{};                        ///< of rounds.csv; empty if the run has no curve
  std::vector<std::pair<double, double>> points{};  ///< round and value
};

struct SweepReport {
  const study::Sweep* sweep = nullptr;  ///< must outlive the report
  StudyResult result;
  bool is_complete = false;          ///< whether all trials are finished
  std::vector<TrialCurve> curves{};  ///< one for each of `result.records`
  /// The trials behind the recommendation, each repeated under a new seed; null if none was. It has no summaries.
  std::shared_ptr<const SweepReport> check{};
  bool is_check = false;  ///< whether this is the `check` of another report
  std::vector<study::TrialRecord> check_records{};  ///< as in the journal; also those on slower hardware
};

/// \param metrics the names of the columns of the sweep's metrics.
[[nodiscard]] SweepReport make_sweep_report(const study::Sweep& sweep, std::vector<std::string> metrics,
                                            std::vector<study::TrialRecord> records);

/// A short text with the number of runs and an estimate of their time and memory.
[[nodiscard]] std::string describe_plan(const study::Sweep& sweep, const std::vector<study::CellEstimate>& estimates);

/// The folder with the run directory of a trial, relative to the folder of the study.
[[nodiscard]] std::string kept_run(const study::Trial& trial);

/// Writes sweep.json and manifest.json, from which another process can join the parts of a sweep. \param manifest then
/// lists sweep.json.
void write_definition(const StudyDirectory& directory, const study::Sweep& sweep, Manifest& manifest);
/// Writes sweep.json, manifest.json, sweep.csv, summary.csv, times.csv, advice.json with the config that it names,
/// findings.json, report.html, new_seeds.csv if there is a check, and failures.csv if a trial failed.
void write_sweep_files(const StudyDirectory& directory, const SweepReport& report, const Manifest& manifest);

/// Writes report.html: lines with bands for one axis, a heat map for two, several charts for more, and a table that can
/// be sorted. The page shows at most 40,000 means with their intervals (less than 10 MB). For larger grids it shows
/// evenly spaced values of the longest axes, and says so. \param folder that of the page, for its commands.
void render_sweep_page(std::ostream& out, const SweepReport& report, const Manifest& manifest,
                       const std::filesystem::path& folder = {});

}  // namespace stakemine::report
