// SPDX-License-Identifier: Apache-2.0
/// Differential privacy of a run: how much a unit of each miner can add to the sum Σ w_i u_i of a round, the noise that
/// hides it, and the privacy that has been lost.
#pragma once

#include "stakemine/protocol/workload.hpp"

#include "privacy/budgeted_loss.hpp"
#include "privacy/total_loss.hpp"
#include "protocol/assigner.hpp"
#include "protocol/exchange/releases.hpp"
#include "protocol/privacy_setup.hpp"

#include <optional>
#include <vector>

namespace stakemine::protocol {

/// Returns the privacy loss that the budget of this setup limits.
[[nodiscard]] privacy::BudgetedLoss budgeted_loss(const PrivacySetup& setup);
/// The least noise multiplier that keeps the budget if each miner adds all the noise to each of so many updates.
[[nodiscard]] double noise_of_single_updates(const PrivacySetup& setup, Round updates);

/// Not thread-safe, except for const functions.
class DifferentialPrivacy {
 public:
  /// \param assigner, \param workload must outlive this. \throws UserError if the budget does not allow a single round.
  DifferentialPrivacy(const PrivacySetup& setup, std::uint64_t seed, Round rounds, const Assigner& assigner,
                      Workload& workload);
  DifferentialPrivacy(const DifferentialPrivacy&) = delete;  // The workload refers to it.

  /// Reads the aggregation weights, which change with stakes and with the samples that miners report. O(n).
  void read_weights();
  /// Standard deviation of the noise that a sum needs.
  [[nodiscard]] double noise() const { return releases_.account().noise_multiplier() * largest_amount_; }
  /// The largest |w_i u_i| of an honest miner, without noise.
  [[nodiscard]] double largest_term(MinerIndex miner) const;
  /// Σ w_i over all miners, each times the probability that it takes part in this round. Absent unless miners are drawn
  /// independently, and if it is 0.
  [[nodiscard]] std::optional<double> expected_weight(Round round) const;
  /// Whether epsilon counts on outsiders not knowing which miners were drawn.
  [[nodiscard]] bool hides_participants() const;

  [[nodiscard]] Releases& releases() { return releases_; }
  /// The sum of these miners' updates has been charged, but has got only `added` of its `planned` shares of noise.
  void count_noise_shares(std::span<const MinerIndex> miners, std::uint64_t added, std::uint64_t planned);
  [[nodiscard]] double epsilon() const;
  /// Whether another round might exceed the budget, with the weights of this moment. The coordinator cannot see that
  /// noise is missing.
  [[nodiscard]] bool is_spent() const;
  /// How many more releases the budget allows each miner.
  [[nodiscard]] std::uint32_t affordable_releases() const;
  [[nodiscard]] PrivacyOutcome outcome() const;
  [[nodiscard]] const privacy::PrivacyConfig& config() const { return setup_.config; }
  void serialize(Archive& archive) { archive(releases_, total_); }

 private:
  [[nodiscard]] std::vector<double> current_amounts() const;
  /// Whether no epsilon bounds the loss, because of the starting model or of figures that were sent without noise.
  [[nodiscard]] bool has_leaked() const;
  [[nodiscard]] double budgeted_epsilon_after_next_round() const;
  void report_group(PrivacyOutcome& outcome) const;

  PrivacySetup setup_;
  const Assigner& assigner_;
  const Workload& workload_;
  std::vector<double> participation_;  // [miners] probability of each; empty unless miners are drawn independently
  std::vector<double> amounts_;        // [miners] the most that a unit can add to the sum
  double largest_amount_ = 0;
  Releases releases_;
  privacy::TotalLoss total_;
  privacy::BudgetedLoss budgeted_;
};

}  // namespace stakemine::protocol
