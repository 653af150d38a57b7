// SPDX-License-Identifier: Apache-2.0
/// Writes and reads the figures that the journal of a scaling study has for each run.
#pragma once

#include "stakemine/experiment/judgement.hpp"
#include "stakemine/study/scale.hpp"

#include "study/runs/common_figures.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {

/// The columns of scale.csv for the times of experiment::WaitReport, in their order.
inline constexpr std::array kProbeWaitColumns{
    "wait_queue_s",   "wait_download_s",    "wait_compute_s", "wait_paused_s", "wait_upload_s", "wait_shared_link_s",
    "wait_timeout_s", "wait_coordinator_s", "wait_votes_s",   "wait_absent_s", "wait_hub_s"};

/// The search keeps these figures of a finished run.
struct Probe {
  experiment::Outcome outcome = experiment::Outcome::completed;
  double time_s = 0;
  std::optional<double> speed_up;
  double work = 0;        ///< useful work of a round: flop, or shards if they take no work
  double decisions = 0;   ///< changes of the model, committed rounds and ratings that arrived in time
  double lost_share = 0;  ///< of the shards
  double loss = 0;        ///< missing_share(), and the work that no rating has covered; all judges read this one
  // Older journals lack the rest.
  std::optional<double> round_s{}, cost{};
  experiment::Measure measure = experiment::Measure::time;
  std::optional<double> quality{};  ///< the value of the measure
  bool is_decided_by_start = false;
  double useful_share = 1;  ///< of the assigned shards, or of their work if more of that is lost
  std::optional<double> useful_rate{};
  double shards = 0, messages = 0;    ///< of a round
  std::optional<double> pay_moved{};  ///< as in experiment::DispatchReport
  bool has_untimed_messages = false;
  std::vector<experiment::KeyFigure> key_figures{};
  std::optional<double> rounds{}, useful_shards{}, useful_flop{};  ///< of the whole run
  std::optional<double> time_to_target_s{}, rounds_to_target{};    ///< absent unless it has reached a target
  std::optional<double> target_figure{};                           ///< the last value of the target's column
  bool shares_a_link = false;                                      ///< as experiment::shares_a_link()
  std::vector<std::optional<double>> waits_s{};                    ///< [kProbeWaitColumns] means of a round
  std::optional<double> parallel_efficiency{}, participants{};     ///< the latter are the miners with work in a round
  RunFacts facts{};
  std::optional<double> lost_work_share{};  ///< absent if the shards are equal
  std::optional<double> idle_group{};       ///< the index of the largest group of miners that has computed nothing
  double missed_ratings = 0;                ///< as in experiment::ConsensusReport
  double round_trip_s = 0;                  ///< as longest_round_trip_s()
  double hub_utilisation = 0;               ///< the highest among the coordinator's processor and its two directions
  std::uint64_t trial = 0;                  ///< the number of its record
  double simulated_messages = 0;            ///< of the whole run; those of a miniature are not enlarged
  /// The bytes that reach the coordinator, for each useful shard and for each chunk that it has handed out.
  std::optional<double> bytes_of_shard{}, bytes_of_chunk{};

  /// The lost share of the work.
  [[nodiscard]] double lost_work() const { return lost_work_share.value_or(lost_share); }
  /// The larger of the lost shares of the shards and of the work.
  [[nodiscard]] double missing_share() const { return std::max(lost_share, lost_work()); }
  [[nodiscard]] double rated_share() const { return 1 - missed_ratings; }
  /// The useful work of a round, less the share whose ratings came too late.
  [[nodiscard]] double rated_work() const { return work * rated_share(); }
  /// The mean time of a round in this column of kProbeWaitColumns.
  [[nodiscard]] double wait_s(std::string_view column) const;
};

/// Returns the study's *target*: a quality of the model, as a condition on a column of rounds.csv. The study ranks by
/// the time to reach it. Absent if it has none.
[[nodiscard]] std::optional<config::Condition> target_of(const ScaleStudy& study);

/// The names of the figures that only the search of `scale` reads.
namespace probe_figure {
inline constexpr const char* kWork = "/work";
inline constexpr const char* kDecisions = "/decisions";
inline constexpr const char* kCost = "/cost";
inline constexpr const char* kCommittedShare = "/committed_share";  ///< of the shards that were not lost
inline constexpr const char* kUsefulRate = "/useful_rate";
inline constexpr const char* kPayMoved = "/pay_moved";
inline constexpr const char* kUntimed = "/untimed_messages";
inline constexpr const char* kTargetFigure = "/target_figure";
inline constexpr const char* kIdleGroup = "/idle_group";
inline constexpr const char* kRoundTrip = "/round_trip_s";
inline constexpr const char* kEffort = "/effort";
inline constexpr const char* kBytesOfShard = "/bytes_of_shard";
inline constexpr const char* kBytesOfChunk = "/bytes_of_chunk";
}  // namespace probe_figure

/// Returns the figures of scale.csv by the names of their columns, and those of the search.
[[nodiscard]] Figures measure_scale_run(const ScaleStudy& study, const experiment::ExperimentConfig& config,
                                        const experiment::RunResult& result);

/// Whether a record has the figures of the search. Those of 0.1.0 and 0.2.0 have none.
[[nodiscard]] bool has_probe_values(const TrialRecord& record);

/// Reads the figures of a probe. Absent if the record lacks them, or its run has failed.
[[nodiscard]] std::optional<Probe> probe_of(const TrialRecord& record);

/// The figure of a trial that has this name in scale.csv, wherever the record keeps it. Absent if it has none.
[[nodiscard]] std::optional<double> scale_figure(const TrialRecord& record, std::string_view name);

}  // namespace stakemine::study
