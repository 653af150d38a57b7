// SPDX-License-Identifier: Apache-2.0
/// The runs of the search for limits. Each is simulated at most once: its record stays in the journal.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::study {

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
};

/// The values that a trial stores for the search, behind those of ScaleMeasure.
void append_probe_values(const experiment::RunResult& result, const ScaleOptions& options,
                         std::vector<std::optional<double>>& values);
/// Whether a record has them.
[[nodiscard]] bool has_probe_values(const TrialRecord& record);
/// Probe::work of a record; absent if it has no such values.
[[nodiscard]] std::optional<double> useful_work_of_round(const TrialRecord& record);

class Probes {
 public:
  struct Simulator {
    Journal& journal;
    const StudyOptions& options;
    const SearchObserver& observer;
  };
  /// \param simulator null: only the records are used.
  Probes(const ScaleStudy& study, std::span<const TrialRecord> records, const Simulator* simulator);

  /// The network of this size with the changes. Absent if that config is not legal, or its run fails or is missing.
  [[nodiscard]] std::optional<Probe> run(std::uint64_t nodes, std::uint64_t repetition,
                                         const std::vector<config::Override>& set);
  /// Number of calls whose run was neither recorded nor simulated.
  [[nodiscard]] std::uint64_t missing() const { return missing_; }

 private:
  void simulate(std::uint64_t number, std::uint64_t nodes, std::uint64_t repetition,
                const std::vector<config::Override>& set);

  const ScaleStudy& study_;
  const Simulator* simulator_;
  std::map<std::uint64_t, std::optional<Probe>> known_;  ///< by the number of the trial
  std::uint64_t missing_ = 0;
  double simulated_nodes_ = 0;
};

}  // namespace stakemine::study
