// SPDX-License-Identifier: Apache-2.0
/// The output of `stakemine scale`: tables, fitted laws, lines for the terminal, and a page.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/report/study_tables.hpp"
#include "stakemine/study/limit_search.hpp"
#include "stakemine/study/scale.hpp"

#include <map>
#include <ostream>
#include <string>
#include <vector>

namespace stakemine::report {

struct ScaleReport {
  StudyResult network;    ///< one cell per number of nodes; depends on the study alone
  StudyResult simulator;  ///< one cell per number of nodes and of threads: the cost of simulating
  study::ScaleFits fits;
  bool is_complete = false;        ///< whether all trials and the search are finished
  std::string title;               ///< of the config
  std::uint64_t rounds = 0, seed = 0;
  /// Numbers of nodes at which the digest depends on the number of threads. Any entry reveals a bug.
  std::vector<std::uint64_t> diverged;
  study::LimitSearch search = {};
  std::vector<study::LimitGain> limits = {};  ///< of the largest network, the largest gain first
  std::string currency{};                     ///< of the network's prices
  std::string cause_of_divergence = "a bug in stakemine";
  bool is_in_real_time = false;  ///< the runs had the wall clock
  /// Under the wall clock: `network` for each number of threads. Otherwise they are all equal, and this is empty.
  std::vector<StudyResult> network_by_threads{};
  /// If the shards differ in work: the time of the longest on the fastest core of the largest network, mean over seeds.
  std::optional<double> longest_shard_s{};
  /// The quality by whose time the sizes are ranked, as a condition on a column of rounds.csv.
  std::optional<config::Condition> target{};
  /// The measure of `network` that tells what is learned, such as "test_accuracy"; empty if the task has no model.
  std::string quality{};
  bool seeks_advice = true;
  /// By the name of a limit: its value, such as "the default of 20 ms", if neither the config nor a file has chosen it.
  std::map<std::string, std::string> assumed_values{};
  bool assumes_work = false;  ///< the time of a user's own work is neither given nor measured
  bool is_asynchronous = false;
  /// Counts the cores of the largest network, up to 2^32 - 1. It is 0 if the miners hold the data.
  std::uint32_t cores = 0;
  /// [sizes] or empty: how the nodes are spread over regions or places, such as "8 in europe, 4 in asia".
  std::vector<std::string> places{};
  std::vector<std::string> metrics{};  ///< the measures of `network` that the user has asked for
  bool is_service = false;  ///< its requests arrive over time; `search` then has only the decided size
};

[[nodiscard]] ScaleReport make_scale_report(const study::ScaleStudy& study, std::vector<study::TrialRecord> records);

/// fits.csv: one row per parameter of a law, with its value, interval and the relative error of the law, or the reason
/// why the law does not fit.
void write_scale_fits_csv(std::ostream& out, const study::ScaleFits& fits);
/// The same with all limits, and then a row for each advice for the largest network, named by its fields.
void write_limits_csv(std::ostream& out, const ScaleReport& report);
/// Writes advice.json (advice.hpp) and its base configs. \return their names and hashes, for the manifest.
[[nodiscard]] std::vector<NamedHash> write_scale_advice(const StudyDirectory& directory, const study::ScaleStudy& study,
                                                        const study::LimitSearch& search);
/// times_fits.csv: how the real time of a simulation grows with the nodes, one row per number of threads.
void write_cost_fits_csv(std::ostream& out, const ScaleReport& report);

/// How the work and the real time grow with the nodes, one sentence each. The first is about the work.
[[nodiscard]] std::vector<std::string> describe(const ScaleReport& report);

/// scale.json: the options of the study. Together with the config they define the study.
void write_scale_options(std::ostream& out, const study::ScaleStudy& study);
[[nodiscard]] study::ScaleOptions read_scale_options(const std::filesystem::path& file);

/// Writes config.json, scale.json and manifest.json unless the folder has a manifest, so that `report` can open a study
/// that was killed.
void begin_scale_files(const StudyDirectory& directory, const study::ScaleStudy& study,
                       std::string_view resolved_config, const Manifest& manifest);
/// Writes config.json, scale.json, manifest.json, scale.csv, summary.csv, limits.csv, advice.json, fits.csv, times.csv,
/// times_summary.csv, times_fits.csv, report.html, and failures.csv if a trial failed.
void write_scale_files(const StudyDirectory& directory, const study::ScaleStudy& study, const ScaleReport& report,
                       std::string_view resolved_config, const Manifest& manifest);

}  // namespace stakemine::report
