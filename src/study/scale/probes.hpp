// SPDX-License-Identifier: Apache-2.0
/// Runs the networks that `scale` compares in its search for limits. Such a run is called a *probe*.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include "study/judge/long_run.hpp"
#include "study/search_runs.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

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
  double work = 0;       ///< useful work of a round: flop, or shards if they take no work
  double decisions = 0;  ///< changes of the model, committed rounds and ratings that arrived in time
  double lost_share = 0;
  // Older journals lack the rest.
  std::optional<double> round_s{}, cost{};
  experiment::Measure measure = experiment::Measure::time;
  std::optional<double> quality{};  ///< the value of the measure
  bool is_decided_by_start = false;
  double useful_share = 1;  ///< of the assigned shards
  std::optional<double> useful_rate{};
  double shards = 0;                  ///< of a round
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
};

/// The quality of the model by whose time the study ranks, as a condition on a column of rounds.csv.
[[nodiscard]] std::optional<config::Condition> target_of(const ScaleStudy& study);

/// The values that a trial stores for the search, behind those of ScaleMeasure.
void append_probe_values(const experiment::RunResult& result, const ScaleStudy& study,
                         std::vector<std::optional<double>>& values);
/// Whether a record has the values of append_probe_values().
[[nodiscard]] bool has_probe_values(const TrialRecord& record);
/// Reads the figures of a probe. Absent if the record lacks them, or its run has failed.
[[nodiscard]] std::optional<Probe> probe_of(const TrialRecord& record);

/// The figure of a trial that has this name in scale.csv, wherever the record keeps it. Absent if it has none.
[[nodiscard]] std::optional<double> scale_figure(const TrialRecord& record, std::string_view name);

/// The network of one size under one seed, with changes.
struct ProbeRequest {
  std::uint64_t nodes = 0, repetition = 0;
  std::vector<config::Override> set{};
  Hardware hardware = Hardware::as_described;
};

/// Equal changes have equal texts.
[[nodiscard]] std::string text_of_changes(const std::vector<config::Override>& set);

class Probes {
 public:
  struct Simulator {
    Journal& journal;
    const StudyOptions& options;
    const SearchObserver& observer;
  };
  /// \param simulator null: only the records are used.
  Probes(const ScaleStudy& study, std::span<const TrialRecord> records, const Simulator* simulator);

  /// Simulates those of these independent runs that are not known yet. All runs of the search take place here.
  void prepare(std::span<const ProbeRequest> batch);
  /// Absent if the config is not legal, or its run fails or is missing.
  [[nodiscard]] std::optional<Probe> run(const ProbeRequest& request);
  /// The study's own trial of this size, under the first seed. Absent if it has failed or is missing.
  [[nodiscard]] std::optional<Probe> of_curve(std::uint64_t nodes);
  /// Repeats a network for longer, beside its runs under so many of the first seeds. May return null.
  [[nodiscard]] std::shared_ptr<const LongRun> long_run(std::uint64_t nodes, std::uint64_t seeds,
                                                        const std::vector<config::Override>& set = {},
                                                        const LongRun* unchanged = nullptr);
  /// Returns the runs of a network under so many of the first seeds; none if one of them fails or is missing.
  [[nodiscard]] std::vector<Probe> run_seeds(std::uint64_t nodes, std::uint64_t seeds,
                                             const std::vector<config::Override>& set = {});
  /// Number of calls whose run was neither recorded nor simulated.
  [[nodiscard]] std::uint64_t missing() const { return missing_; }

 private:
  [[nodiscard]] experiment::ExperimentConfig config_of(const ProbeRequest& request) const;
  void observe(const TrialRecord& record, const Trial& trial);

  const ScaleStudy& study_;
  const Simulator* simulator_;
  SearchRuns runs_;
  std::map<std::uint64_t, std::optional<Probe>> curve_;  ///< by size
  bool lacks_memory_ = false;
  std::uint64_t missing_ = 0;
  double simulated_nodes_ = 0;
};

}  // namespace stakemine::study
