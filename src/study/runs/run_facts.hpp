// SPDX-License-Identifier: Apache-2.0
/// Stores by name how chance has affected a run.
#pragma once

#include "stakemine/study/study.hpp"

#include <span>

namespace stakemine::study {

/// Holds the properties of a run that decide its weight in an estimate, and the width of the interval.
struct RunFacts {
  double time_s = 1;               ///< of the run; 1 if the journal lacks it, so that all runs weigh the same
  double assignments_at_risk = 0;  ///< the number of assignments that a random fault could have struck
  bool has_random_draws = false;   ///< known only for the first seed of a config
  /// A bit for each of experiment::chance_faults_of() that has not struck the run. Absent if that list is empty.
  std::optional<std::uint64_t> unobserved_faults{};
};

/// The facts that TrialRecord::figures keeps of a run.
[[nodiscard]] std::vector<experiment::KeyFigure> facts_to_store(const Trial& trial,
                                                                const experiment::ExperimentConfig& config,
                                                                const experiment::RunResult& result,
                                                                const network::FaultStrikes& strikes);

/// Reads what facts_to_store() has returned. That lacks the time, which facts_of() adds.
[[nodiscard]] RunFacts facts_in(std::span<const experiment::KeyFigure> stored_facts);
/// Returns the value that has this name, if there is one.
[[nodiscard]] std::optional<double> named_value(std::span<const experiment::KeyFigure> figures, std::string_view name);

/// Whether these key figures are those of a run in which validators rate the miners.
[[nodiscard]] bool has_ratings(std::span<const experiment::KeyFigure> key_figures);
/// Whether the facts are those of a config whose `quorum` is a count. Only the first seed of a config tells it.
[[nodiscard]] bool has_counted_quorum(std::span<const experiment::KeyFigure> stored_facts);

}  // namespace stakemine::study
