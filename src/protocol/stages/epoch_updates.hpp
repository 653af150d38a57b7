// SPDX-License-Identifier: Apache-2.0
/// Keeps each miner's latest update of the current epoch, as far as validators need it to rate the miner.
#pragma once

#include "stakemine/core/archive.hpp"

#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

#include <memory>
#include <span>
#include <vector>

namespace stakemine::protocol {

struct EpochUpdate {
  MinerIndex miner = 0;
  double correct_samples = 0;         ///< the number of its samples if it was computed correctly, else 0
  double similarity = 0;              ///< its cosine with the aggregate of its own round
  std::vector<double> values;         ///< empty unless a validator tries it on the model
  double samples = 0;                 ///< the number of its samples; 0 unless a validator recomputes updates
  double earlier_samples = 0;         ///< the sum of `samples` over the miner's earlier updates in the epoch
  std::uint64_t earlier_updates = 0;  ///< the number of those updates

  /// How many updates like this one the miner's work in the epoch is worth. Only recomputation measures their sizes.
  [[nodiscard]] double epoch_factor(EvaluationMethod method) const;
  void serialize(Archive& archive) {
    archive(miner, correct_samples, similarity, values, samples, earlier_samples, earlier_updates);
  }
};

/// Evaluates updates for one validator in one epoch. Not thread-safe.
class UpdateEvaluator {
 public:
  /// Uses the validator's method, and for loss_improvement its draw of test rows in this round.
  UpdateEvaluator(const RunParts& parts, std::uint32_t validator, Round round);
  /// Uses loss_improvement on these rows.
  explicit UpdateEvaluator(std::unique_ptr<HeldOutRows> rows);

  /// Returns the update's quality as EvaluationMethod defines it. It may be negative.
  [[nodiscard]] double quality(const EpochUpdate& update);
  /// Returns quality(), but gives a decrease of the loss as a share of the loss. Returns NaN if recomputation finds the
  /// update wrong.
  [[nodiscard]] double gain(const EpochUpdate& update);

 private:
  EvaluationMethod method_ = EvaluationMethod::loss_improvement;
  std::unique_ptr<HeldOutRows> rows_;
  double loss_before_ = 0;
};

class EpochUpdates {
 public:
  /// \param parts must outlive this.
  explicit EpochUpdates(const RunParts& parts);

  /// Adds the updates of a round that has its aggregate. Forgets those of identities that the round has replaced.
  void add(const RoundState& round);
  /// One for each miner that has delivered an update in this epoch. After its last round, they ascend by miner.
  [[nodiscard]] std::span<const EpochUpdate> latest() const { return latest_; }
  void end_epoch() { latest_.clear(); }
  void serialize(Archive& archive) { archive(latest_, index_of_miner_); }

 private:
  /// Returns what the validators need to know about this update of the round's rated plan.
  [[nodiscard]] EpochUpdate describe(const RoundState& round, std::size_t update) const;
  [[nodiscard]] double samples_of(const WorkPlan& plan, std::size_t update) const;
  /// Null if the miner has no update in this epoch.
  [[nodiscard]] EpochUpdate* latest_of(MinerIndex miner);
  /// Removes the miner's update, if it has one.
  void forget(MinerIndex miner);
  void sort_by_miner();

  const RunParts& parts_;
  bool needs_samples_;     // Some validator evaluates by recomputation.
  bool needs_similarity_;  // Some validator evaluates by similarity.
  bool needs_values_;      // Some validator evaluates by loss_improvement.
  std::vector<EpochUpdate> latest_;
  std::vector<std::uint32_t> index_of_miner_;  // [miners] in `latest_`; only valid if that update is the miner's
};

}  // namespace stakemine::protocol
