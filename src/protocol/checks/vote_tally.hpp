// SPDX-License-Identifier: Apache-2.0
/// With /protocol/pieces, a miner has many checked results in a round. This turns their outcomes into one for the
/// miner.
///
/// A lost vote is no proof of cheating: colluders outvote one of a large miner's pieces in most rounds. So an offence
/// counts by the share of the miner's checked shards that were outvoted. A threshold would make slight cheating free.
#pragma once

#include "stakemine/protocol/round_state.hpp"

#include "protocol/checks/dispatched_copies.hpp"
#include "protocol/work/recomputation.hpp"

#include <span>
#include <vector>

namespace stakemine::protocol {

class VoteTally {
 public:
  /// \param ranges are all decided. The round's plan must still have all their copies.
  VoteTally(const RunParts& parts, const RoundState& round, std::span<const RangeToVerify> ranges);

  /// Gives each offence its share, and removes those without one.
  void weigh(std::vector<RoundOffence>& offences) const;
  /// Replaces the lists by the miners that pass and fail this round, ascending. A miner without a counted vote is in
  /// neither.
  void list_outcomes(std::vector<MinerIndex>& passed, std::vector<MinerIndex>& failed) const;

 private:
  struct Votes {
    std::uint64_t shards = 0, outvoted = 0;
    bool is_proven_wrong = false;  // by an audit, or by an invalid update

    [[nodiscard]] bool is_suspect() const { return 2 * outvoted > shards; }
  };

  /// Returns the votes of each miner, but leaves out those that a suspect in `votes_` has won.
  [[nodiscard]] std::vector<Votes> count(const WorkPlan& plan, const UpdateComparison& comparison,
                                         std::span<const RangeToVerify> ranges) const;
  [[nodiscard]] double share_of(MinerIndex miner) const;
  /// One draw, with the miner's share as its probability, decides all that cannot be divided.
  [[nodiscard]] bool fails(MinerIndex miner) const;

  std::uint64_t seed_;
  Round round_;
  std::vector<Votes> votes_;  // [miners]
};

}  // namespace stakemine::protocol
