// SPDX-License-Identifier: Apache-2.0
/// Decides how long a run must be to show the steady state of its network. Every run begins with nothing learned
/// about the miners, and may be shorter than their outages. So its first rounds can be unlike all later ones.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <optional>
#include <span>
#include <vector>

namespace stakemine::study {

/// At most so many seeds are repeated for longer. They share the judge's budget equally.
inline constexpr std::uint64_t kLongRunSeeds = 5;

/// The size of a finished run.
struct RunLength {
  double rounds = 0;
  double time_s = 0;
  double assignments = 0;  ///< that were really made, with chunks, copies and retries
};

/// Says how long the longer run of a config is to be.
struct LongerLength {
  double rounds = 0;              ///< 0 if the budget does not allow twice the rounds of the short run
  double horizon_s = 0;           ///< the time in which the outages settle; 0 if `rounds` will certainly reach it
  bool stops_at_horizon = false;  ///< `rounds` is then only an upper limit
  bool is_capped = false;         ///< whether the budget allows fewer rounds than were wanted
};

/// Whether other rounds would make another experiment: its faults have fixed times, or its privacy depends on them.
[[nodiscard]] bool depends_on_rounds(const experiment::ExperimentConfig& config);

/// Returns the time in which the random outages forget their state at the start; 0 without any.
[[nodiscard]] double settling_time_s(const network::FaultsConfig& faults);

/// Returns the length of the longer run: eight times the rounds of `run`, or until the horizon if that is later. Absent
/// if the config describes one episode, uses the wall clock, or calls code of the user's.
/// \param max_assignments the budget of the longer run. \param fewest_rounds it wants at least so many.
[[nodiscard]] std::optional<LongerLength> longer_length(const experiment::ExperimentConfig& config,
                                                        const RunLength& run, double max_assignments,
                                                        double fewest_rounds = 0);
/// Each longer run of a curve without advice gets this budget instead of the judge's: 160 rounds of 400 miners.
inline constexpr double kQuickAssignments = 64'000;

/// Shortens a longer run to a smaller budget. \param run the short one.
[[nodiscard]] LongerLength within_budget(LongerLength length, const RunLength& run, double max_assignments);

/// Returns the config of the longer run. \throws UserError if it is not legal.
[[nodiscard]] experiment::ExperimentConfig with_length(const experiment::ExperimentConfig& config,
                                                       const LongerLength& length);

/// Appends both lengths of a run to its facts (TrialRecord::figures), so that a search can be followed without configs.
void store_lengths(const experiment::ExperimentConfig& config, const experiment::RunResult& result,
                   std::vector<experiment::KeyFigure>& facts);
/// Reads the length of the run itself. It has no assignments before 0.12.0.
[[nodiscard]] RunLength stored_length(std::span<const experiment::KeyFigure> facts);
/// Reads the result of longer_length(). It is also absent in the journals from before 0.11.0, whose studies therefore
/// stay finished without longer runs.
[[nodiscard]] std::optional<LongerLength> stored_longer_length(std::span<const experiment::KeyFigure> facts);

}  // namespace stakemine::study
