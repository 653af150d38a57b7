// SPDX-License-Identifier: Apache-2.0
/// How a run protects the miners' data, and what that cost.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/privacy/config.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::protocol {

struct PrivacySetup {
  privacy::PrivacyConfig config;
  double record_rate = 1;  ///< probability with which a record takes part in a round, if its miner does
  std::uint64_t record_steps = 1;  ///< how often records are drawn in a round, each time with noise
  /// Replaces the run's seed for noise and for the draws of records and miners, which must differ from those of the
  /// run that trained the starting model.
  std::optional<std::uint64_t> seed{};
  std::vector<double> earlier_divergences{};  ///< [default orders] what that model reveals; empty: nothing
  bool is_asynchronous = false;               ///< a miner may then make several updates in a round
  bool has_private_steps = false;  ///< miners add their whole noise in each local step
  /// If secure aggregation adds up quantised updates: the bits of a miner's number, and those of a sum. Otherwise 0.
  unsigned grid_bits = 0, sum_bits = 0;
  std::uint64_t group_rows = 1;  ///< the most records that belong to one patient or other group
  /// As earlier_divergences, but for group_rows records together. Empty if group_rows is 1.
  std::vector<double> earlier_group_divergences{};

  /// Whether each update has as much noise as it needs alone.
  [[nodiscard]] bool protects_single_updates() const { return has_private_steps || config.protects_single_updates(); }
};

/// The privacy that was lost in a run. For a trusted coordinator, to readers of the model; otherwise to the
/// coordinator.
struct PrivacyOutcome {
  std::vector<double> epsilons;  ///< [miners]
  double epsilon = 0;            ///< the largest
  double best_guess = 0.5;       ///< privacy::best_guess() for the miner with the largest epsilon
  double noise_multiplier = 0;
  std::optional<double> epsilon_at_mean_rate;  ///< what accounting by the mean rate would claim, if miners are drawn
  std::vector<double> divergences{};           ///< [default orders] the largest of any miner
  double planned_epsilon = 0;                  ///< of this run alone, if all sums had their full noise
  double least_noise_share = 1;                ///< the smallest share of the planned variance that a sum had
  /// Upper bounds for PrivacySetup::group_rows records together. Absent or empty for a single record.
  std::optional<double> group_epsilon{}, group_best_guess{};
  std::vector<double> group_divergences{};
  std::uint64_t most_releases = 0;  ///< the largest number that was counted for any miner in this run
};

/// Totals of a phase of secure aggregation.
struct PhaseTotals {
  std::uint64_t bytes_to_miners = 0, bytes_to_coordinator = 0;
  double seconds = 0;

  void serialize(Archive& archive) { archive(bytes_to_miners, bytes_to_coordinator, seconds); }
};

/// A round that secure aggregation gave up.
struct GivenUpRound {
  Round round = 0;
  std::vector<MinerIndex> missing;  ///< miners that did not answer all phases; at most kMostMissing of them

  static constexpr std::size_t kMostMissing = 10;
  void serialize(Archive& archive) { archive(round, missing); }
};

struct SecureAggregationOutcome {
  std::array<PhaseTotals, privacy::kAggregationPhases> phases;
  std::uint64_t rounds_given_up = 0;
  std::vector<GivenUpRound> given_up;  ///< the first of them
  double grid_step_per_noise = 0;  ///< the largest ratio of the common grid's step to a miner's share of the noise

  static constexpr std::size_t kMostRounds = 100;
  void serialize(Archive& archive) {
    for (PhaseTotals& phase : phases) archive(phase);
    archive(rounds_given_up, given_up);
  }
};

}  // namespace stakemine::protocol
