// SPDX-License-Identifier: Apache-2.0
/// Runs the networks that `scale` compares in its search for limits. Such a run is called a *probe*. A *trial*
/// is a run that the study has planned: one of its curve, or of the largest size with one limit lifted.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include "study/batch/together.hpp"
#include "study/judge/budget.hpp"
#include "study/judge/decision.hpp"
#include "study/judge/long_run.hpp"
#include "study/runs/changes.hpp"
#include "study/runs/scale_record.hpp"
#include "study/runs/search_runs.hpp"
#include "study/scale/evaluate/miniature.hpp"
#include "study/scale/evaluate/progress.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace stakemine::study {

/// The search chooses its changes under so many of the first seeds.
inline constexpr std::uint64_t kSearchSeeds = 2;

enum class GroupOrder : std::uint8_t { as_written, reversed };

/// The network of one size under one seed, with changes.
struct ProbeRequest {
  std::uint64_t nodes = 0;
  std::uint64_t repetition = 0;
  std::vector<config::Override> set{};
  Hardware hardware = Hardware::as_described;
  Fidelity fidelity = Fidelity::real;         ///< the run of a miniature has the work and the messages of its real size
  GroupOrder order = GroupOrder::as_written;  ///< of the groups of miners
};

class Probes {
 public:
  struct Simulator {
    Journal& journal;
    const StudyOptions& options;
    const SearchObserver& observer;
  };
  /// \param simulator null: only the records are used.
  Probes(const ScaleStudy& study, std::span<const TrialRecord> records, const Simulator* simulator);

  /// Gives up all miniatures if that of the largest size is unlike its network. Call it before any other run.
  void check_miniature();
  /// Simulates those of these independent runs that are not known yet. All runs of the search take place here.
  void prepare(std::span<const ProbeRequest> batch);
  /// Absent if the config is not legal, or its run fails or is missing.
  [[nodiscard]] std::optional<Probe> run(const ProbeRequest& request);
  /// The study's own trial of this size, under the first seed. Absent if it has failed or is missing.
  [[nodiscard]] std::optional<Probe> of_curve(std::uint64_t nodes);
  /// Returns the gain of the largest size without a limit, from the study's own trials under so many of the first
  /// seeds.
  [[nodiscard]] std::optional<SpeedFactor> gain_without(Limit limit, std::uint64_t seeds);
  /// Repeats a network for longer, beside its runs under so many of the first seeds. Returns null if this network, or
  /// the unchanged one, has no longer run. The result is that of the miniature, if this shows no warm-up.
  [[nodiscard]] std::shared_ptr<const LongRun> long_run(std::uint64_t nodes, std::uint64_t seeds,
                                                        const std::vector<config::Override>& set = {});
  /// Returns the runs of a network under so many of the first seeds; none if one of them fails or is missing.
  [[nodiscard]] std::vector<Probe> run_seeds(std::uint64_t nodes, std::uint64_t seeds,
                                             const std::vector<config::Override>& set = {});
  /// Number of calls whose run was neither recorded nor simulated, as in an interrupted study.
  [[nodiscard]] std::uint64_t missing() const { return missing_; }
  /// Whether run() has found that this run does not fit into the memory. That says nothing about its network.
  [[nodiscard]] bool has_lacked_memory(const ProbeRequest& request);
  [[nodiscard]] std::uint64_t runs_without_memory() const { return without_memory_.size(); }
  /// Lists the failed runs of a config with code of the user's, the one with the fewest changes first. Illegal configs
  /// and runs without memory are not among them.
  [[nodiscard]] std::vector<FailedRun> failed_runs() const;
  /// Requires a result of run().
  [[nodiscard]] std::span<const experiment::RunNote> notes_of(const Probe& run) const;

  /// Returns the miners that a request really simulates.
  [[nodiscard]] std::uint64_t simulated_miners(const ProbeRequest& request);
  [[nodiscard]] const Budget& budget() const { return budget_; }
  /// Counts the messages of the runs that run() has returned.
  [[nodiscard]] double simulated_messages() const { return of_all_runs_.spent(); }
  [[nodiscard]] SearchProgress& progress() { return progress_; }

 private:
  [[nodiscard]] std::uint64_t number_of(const ProbeRequest& request);
  [[nodiscard]] std::vector<Probe> run_seeds(ProbeRequest request, std::uint64_t seeds);
  [[nodiscard]] std::shared_ptr<const LongRun> long_run(const ProbeRequest& request, std::uint64_t seeds);
  [[nodiscard]] experiment::ExperimentConfig config_of(const ProbeRequest& request, std::uint64_t miners) const;
  void reuse_trials(std::span<const TrialRecord> records);
  void note_failure(const TrialRecord& record, const ProbeRequest& request);
  void observe(const TrialRecord& record, const Trial& trial);

  const ScaleStudy& study_;
  const Simulator* simulator_;
  SearchRuns runs_;                                      ///< the records of all known runs, by their numbers
  std::map<std::uint64_t, std::optional<Probe>> curve_;  ///< by size
  std::map<std::uint64_t, std::uint64_t> miniatures_;    ///< their miners, by size
  std::set<std::uint64_t> without_memory_;
  std::map<std::uint64_t, FailedRun> failed_;  ///< by their numbers
  std::uint64_t missing_ = 0;
  bool has_users_code_;
  bool has_miniatures_ = true;
  Budget budget_;
  Account of_all_runs_{budget_.total()};
  SearchProgress progress_;
};

}  // namespace stakemine::study
