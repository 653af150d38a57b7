// SPDX-License-Identifier: Apache-2.0
/// Chooses the checkers of chunks without /protocol/pieces. The sizes of the copies do not matter here.
#pragma once

#include "stakemine/core/random.hpp"

#include "protocol/checks/checker_choice.hpp"

namespace stakemine::protocol {

/// A *checker* computes a *copy* of another miner's shards. The *holders* of these shards have been given them already.
///
/// The candidates to which the allocation gave no shards form the *reserve*, as in a round without chunks. They get
/// only the copies that no regular checker may take, because many idle identities could outvote the miners that work.
class DrawnCheckers final : public CheckerChoice {
 public:
  /// If `how` is CheckerDraw::identity, the weights must be 0 or 1, and the copies are spread evenly.
  DrawnCheckers(std::span<const CheckerCandidate> candidates, CheckerDraw how, const KeyedRandom& random);

  void set_state(std::uint32_t candidate, State state) override;
  [[nodiscard]] std::vector<DealtCopy> deal(std::span<const CopyToDeal> copies, Among among) override;
  [[nodiscard]] std::optional<std::uint32_t> draw_free(const ShardHolders& holders) override {
    return draw(checkers_, holders, State::free);
  }
  void add_holder(ShardHolders& holders, std::uint32_t candidate) const override {
    if (how_ != CheckerDraw::with_repetition) holders.push_back(candidate);
  }
  [[nodiscard]] bool is_half_free() const override { return free_weight_ > 0 && 2 * free_weight_ >= available_weight_; }
  [[nodiscard]] bool may_replace(const ShardHolders&, std::optional<std::uint32_t>) const override { return true; }
  [[nodiscard]] std::uint32_t most_backups(std::size_t, std::size_t) const override { return UINT32_MAX; }

 private:
  struct Pool {
    std::vector<double> weights;  // [candidates]
    std::vector<double> ends;     // [candidates] the sum of the weights up to and including each
    double total = 0;

    void add(double weight) {
      weights.push_back(weight);
      total += weight;
      ends.push_back(total);
    }
  };

  /// Draws by weight a candidate that is not a holder. Its state must be at least `min_state`, in the order
  /// unavailable < busy < free.
  [[nodiscard]] std::optional<std::uint32_t> draw(const Pool& pool, const ShardHolders& holders, State min_state);
  /// Returns the checkers that take turns for this many copies, or an empty list if each copy's checker is drawn.
  [[nodiscard]] std::vector<std::uint32_t> checkers_in_turn(std::size_t copies) const;

  CheckerDraw how_;
  KeyedRandom random_;
  Pool checkers_;
  Pool reserve_;
  std::vector<State> states_;    // [candidates]
  double free_weight_ = 0;       // of the regular checkers that are free
  double available_weight_ = 0;  // of those that are free or busy
};

}  // namespace stakemine::protocol
