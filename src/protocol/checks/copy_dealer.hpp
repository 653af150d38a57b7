// SPDX-License-Identifier: Apache-2.0
/// Chooses the checkers under /protocol/pieces, in rounds with and without chunks.
///
/// Small miners do not check, since one piece would take them longer than a round. Among the others, a copy's checker
/// is drawn by stake, whatever its size and whoever has computed it first. Pairing miners of similar size would be
/// simpler, but then a few large miners would check each other.
#pragma once

#include "protocol/checks/balanced_draw.hpp"
#include "protocol/checks/checker_choice.hpp"

namespace stakemine::protocol {

/// Returns the stake of the smallest checker; 0 if nobody has any. Checkers are the ⌊copies / 2⌋ largest miners, who
/// may have the shards already, and the next ones up to nine tenths of the remaining stake.
[[nodiscard]] std::uint64_t least_stake_of_checker(std::vector<std::uint64_t> stakes, std::uint32_t copies);

class CopyDealer final : public CheckerChoice {
 public:
  /// O(n log n). \param copies the most updates on the same shards.
  CopyDealer(std::span<const CheckerCandidate> candidates, std::uint32_t copies, const KeyedRandom& random);

  void set_state(std::uint32_t candidate, State state) override;
  /// Deals the copies in random order, and returns the largest ones first.
  [[nodiscard]] std::vector<DealtCopy> deal(std::span<const CopyToDeal> copies, Among among) override;
  [[nodiscard]] std::optional<std::uint32_t> draw_free(const ShardHolders& holders) override;
  [[nodiscard]] bool is_half_free() const override { return may_replace({}, {}); }
  /// Half of the stake that may check this copy must be free.
  [[nodiscard]] bool may_replace(const ShardHolders& holders, std::optional<std::uint32_t> waits_for) const override;
  /// The fastest checker wins a race, so the k-th backup waits until at most 4^−k of the copies are open.
  [[nodiscard]] std::uint32_t most_backups(std::size_t open, std::size_t all) const override;

 private:
  // The first tier has the checkers. Each further one has nine tenths of the stake that is left.
  struct Tier {
    std::vector<std::uint32_t> candidates;
    BalancedDraw miners;
  };
  struct Seat {
    std::uint32_t tier = UINT32_MAX, miner = 0;  // A candidate without stake has no tier.
  };

  [[nodiscard]] std::vector<std::uint32_t> holders_in(std::uint32_t tier, const ShardHolders& holders) const;

  KeyedRandom random_;
  std::vector<Tier> tiers_;  // at least one
  std::vector<Seat> seats_;  // [candidates]
  WeightTree free_;          // [miners of the first tier] the stakes of the free ones
};

}  // namespace stakemine::protocol
