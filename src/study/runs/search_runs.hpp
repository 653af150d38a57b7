// SPDX-License-Identifier: Apache-2.0
/// The runs of a search. Each is simulated at most once: its record stays in the journal.
#pragma once

#include "stakemine/study/journal.hpp"
#include "stakemine/study/sweep.hpp"

#include "study/runs/search_trials.hpp"

#include <functional>
#include <map>
#include <set>
#include <span>

namespace stakemine::study {

/// A config under some seeds.
struct RunRequest {
  struct Run {
    std::uint64_t number = 0;  ///< in the journal
    Trial trial;               ///< its cell means something only to the search
  };
  std::function<experiment::ExperimentConfig()> config;  ///< is called from several threads at once
  std::vector<Run> runs{};
  /// Whether the runs are speculative (*made ahead*) to fill free threads. They enter the journal when the search asks
  /// for them, so that no journal depends on the number of threads.
  bool is_ahead = false;
  bool may_fail = false;  ///< an error is recorded, even if StudyOptions::failures would let it end the study
};

/// Finds the record of a run by its number. Several parts of a search (batch/together.hpp) may ask for runs in turn.
class SearchRuns {
 public:
  struct Simulator {
    Journal* journal = nullptr;
    StudyOptions options{};
    Meter measure{};
    std::vector<Round> wanted_rounds{};
    /// Is told of each new record, instead of the observer of `options`.
    std::function<void(const TrialRecord&, const Trial&)> observer{};
  };

  /// Only looks up these records.
  explicit SearchRuns(std::span<const TrialRecord> records);
  /// Also runs what the journal lacks, or has as a failure.
  explicit SearchRuns(Simulator simulator);

  /// As check_cells(), for the configs of these requests.
  static void check(std::span<const RunRequest> requests, config::InputFiles& inputs);
  /// Simulates the missing runs together. \param estimates [requests] or empty. \return whether all have a record now.
  bool prepare(std::span<const RunRequest> requests, std::vector<CellEstimate> estimates = {});
  /// Whether a batch was interrupted.
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }
  /// Null if the run is missing.
  [[nodiscard]] const TrialRecord* find(std::uint64_t number) const;
  /// Lets a record that the journal has under another number stand for this run.
  void alias(std::uint64_t number, const TrialRecord& record) { records_[number] = record; }
  /// Adds a record to the journal, and tells the observer. \param share the finished share of the present batch.
  void store(const TrialRecord& record, const Trial& trial, double share = 0);

 private:
  class Batch;

  /// Makes the runs that no part of the search has begun. Returns false if it is interrupted.
  bool simulate(std::span<const RunRequest> requests, std::vector<CellEstimate> estimates);

  Simulator simulator_;
  std::map<std::uint64_t, TrialRecord> records_;
  std::map<std::uint64_t, TrialRecord> ahead_;  // of speculative runs that the search has not asked for yet
  std::set<std::uint64_t> begun_;               // the numbers of the runs that simulate() has started
  tasks::LoadedData data_;
  bool is_stopped_ = false;
};

/// Whether these options let several runs take place at once, on threads or ranks.
[[nodiscard]] bool has_parallel_runs(const StudyOptions& options);

}  // namespace stakemine::study
