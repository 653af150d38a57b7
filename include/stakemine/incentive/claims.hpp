// SPDX-License-Identifier: Apache-2.0
/// What holders have done and held since the last payment. The payroll divides emissions by these claims.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/incentive/reward.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::incentive {

struct PayrollRound;

/// Adds up each holder's share of the stakes or weights of several rounds. Not thread-safe.
class AccruedShares {
 public:
  /// Adds a round with these weights [n]. O(n).
  void add(std::span<const std::uint64_t> weights);
  /// [n] weights in proportion to the sums of the shares. If all rounds had the same weights, these are returned.
  [[nodiscard]] std::vector<std::uint64_t> weights() const;
  [[nodiscard]] std::span<const std::uint64_t> latest() const { return latest_; }
  [[nodiscard]] double latest_share(std::size_t holder) const;
  /// The part of an amount that belongs to rounds in which all weights were 0.
  [[nodiscard]] std::uint64_t unclaimed(std::uint64_t amount) const;

  void serialize(Archive& archive) {
    archive(latest_, earlier_, latest_total_, latest_rounds_, rounds_, empty_rounds_);
  }

 private:
  std::vector<std::uint64_t> latest_;
  std::vector<double> earlier_;  // [n] sums of the shares before the latest change; empty without a change
  double latest_total_ = 0;
  std::uint64_t latest_rounds_ = 0, rounds_ = 0, empty_rounds_ = 0;
};

/// The evidence of the rounds that are paid together: one epoch, or a window of several. Not thread-safe.
class Claims {
 public:
  /// \param window_shards as in PayrollSetup.
  Claims(Evidence evidence, std::size_t holders, std::uint64_t window_shards);

  /// Tells the emission of the epoch whose rounds follow. The work of a window counts in proportion to it.
  void expect_emission(std::uint64_t emission);
  /// Adds a round. \param stakes [holders] that count in it. \param version changes whenever the round's weights do.
  void add(const PayrollRound& round, std::span<const std::uint64_t> stakes, std::uint64_t version);
  /// Ends an epoch with the round that was added last.
  void end_epoch(const PayrollRound& round);
  /// What the round that was added last brings a holder, in a unit that is the same for all of its rounds.
  [[nodiscard]] double of_round(const PayrollRound& round, std::span<const std::uint64_t> stakes,
                                std::uint32_t holder) const;

  /// The number of epochs that have ended.
  [[nodiscard]] std::uint64_t epochs() const { return epochs_; }
  /// [holders] the sums of PayrollRound::work.
  [[nodiscard]] std::span<const std::uint64_t> work() const { return work_; }
  /// Whether they have enough work to be paid.
  [[nodiscard]] bool are_due() const { return shards_ >= static_cast<double>(window_shards_); }
  /// As RewardRule::reward(). \param columns of the latest round; those that accrue are replaced.
  [[nodiscard]] std::uint64_t divide(const RewardRule& rule, std::uint64_t amount, Contributions columns,
                                     std::span<std::uint64_t> pay) const;

  void serialize(Archive& archive) {
    archive(epochs_, shards_, epoch_shards_, work_, sums_, shares_, version_, conduct_);
    archive(first_emission_, worth_, weighted_work_);
  }

 private:
  struct Conduct {
    bool has_offended = false, has_worked = false;  // in this epoch
    std::uint64_t silent_epochs = 0;                // since its last accepted work or offence
    std::uint64_t lost_epochs = 0;

    void serialize(Archive& archive) { archive(has_offended, has_worked, silent_epochs, lost_epochs); }
  };
  void add_weights(const PayrollRound& round, std::uint64_t version);
  [[nodiscard]] std::uint64_t withhold_lost_epochs(std::span<std::uint64_t> pay) const;  // returns the withheld sum

  Evidence evidence_;
  std::uint64_t window_shards_;
  std::uint64_t epochs_ = 0;
  double shards_ = 0, epoch_shards_ = 0;  // accepted ones; counted only for a window
  std::vector<std::uint64_t> work_;
  std::vector<double> sums_;  // of work × quality, of contributions, or of an epoch's work × its consensus
  AccruedShares shares_;      // of stakes or weights
  std::uint64_t version_ = 0;
  std::vector<Conduct> conduct_;           // [miners] only if the rule reads weights
  double first_emission_ = 1, worth_ = 1;  // `worth_` is the current epoch's emission, divided by the first one's
  std::vector<double> weighted_work_;      // sums of worth × work; empty while all epochs have had the same emission
};

}  // namespace stakemine::incentive
