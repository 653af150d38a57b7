// SPDX-License-Identifier: Apache-2.0
/// With /protocol/pieces, many results of a miner are checked in each round. This class combines the outcomes of those
/// checks into one verdict for the miner.
///
/// Each update for a checked range is a *vote* of its miner. It wins if it agrees with the update that was accepted.
/// A lost vote is no proof of cheating: colluders outvote one of a large miner's pieces in most rounds. So an offence
/// counts by the share of the miner's checked shards that were outvoted. A threshold would make slight cheating free.
#pragma once

#include "protocol/checks/dispatched_copies.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/round_state.hpp"

#include <span>
#include <vector>

namespace stakemine::protocol {

class VoteTally {
 public:
  /// \param ranges are all decided. The round's plan must still have all their copies.
  VoteTally(const RunParts& parts, const RoundState& round, std::span<const RangeToVerify> ranges);

  /// Sets the outvoted share of each offence that comes from a failed check, and removes those whose share is 0.
  void weigh(std::vector<RoundOffence>& offences) const;
  /// Fills the lists with the miners that pass and that fail this round, in ascending order. A miner that has no
  /// counted vote, and was not proven wrong, is in neither list.
  void list_outcomes(std::vector<MinerIndex>& passed, std::vector<MinerIndex>& failed) const;

 private:
  struct Votes {
    std::uint64_t shards = 0;      // of the miner's votes that count
    std::uint64_t outvoted = 0;    // the part of `shards` on which its votes have lost
    bool is_proven_wrong = false;  // by an audit, by a check that has accepted nothing, or by an invalid update

    [[nodiscard]] bool is_suspect() const { return 2 * outvoted > shards; }
  };

  /// Returns the votes of each miner, but leaves out those that a suspect in `votes_` has won.
  [[nodiscard]] std::vector<Votes> count(const WorkPlan& plan, const UpdateComparison& comparison,
                                         std::span<const RangeToVerify> ranges) const;
  /// Returns the share of the miner's checked shards that were outvoted, or 1 if the miner is proven wrong.
  [[nodiscard]] double share_of(MinerIndex miner) const;
  /// Draws whether the miner fails, with its outvoted share as the probability. This one draw decides all penalties
  /// that cannot be applied in part, such as jail.
  [[nodiscard]] bool fails(MinerIndex miner) const;

  std::uint64_t seed_;
  Round round_;
  std::vector<Votes> votes_;  // [miners]
};

}  // namespace stakemine::protocol
