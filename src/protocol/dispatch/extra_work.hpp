// SPDX-License-Identifier: Apache-2.0
/// Sizes the work that miners get besides their own shards, and adds it to the plan: copies for verification under
/// /protocol/pieces, and retries. retry_division.hpp decides who gets a retry.
#pragma once

#include "stakemine/protocol/protocol_config.hpp"

#include "protocol/round_state.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

struct RunParts;

/// Returns the maximum number of shards in one result, so that the smallest checker can repeat it. Returns `shards`,
/// which is the round's total, if results need not be cut.
/// \param rule may be null. \param stakes has the stakes of the miners that work.
/// \param maximum_share is the cap on a checker's share; 1: none.
[[nodiscard]] std::uint64_t largest_piece(const ProtocolConfig& protocol, const Verification* rule,
                                          std::span<const std::uint64_t> stakes, std::uint64_t shards,
                                          double maximum_share);

/// A miner's *allocation* is the whole number of shards that it gets first, and its *quota* is the exact, fractional
/// number to which its weight entitles it. Only the coordinator's thread may use this class.
class ExtraWork {
 public:
  /// \param parts must outlive this.
  explicit ExtraWork(const RunParts& parts) : parts_(parts) {}

  /// Returns largest_piece() for a round in which these miners work.
  [[nodiscard]] std::uint64_t largest_piece_among(std::span<const MinerIndex> miners) const;

  // The following functions are for rounds without chunks.

  /// Cuts the round's first assignments into results of at most largest_piece() shards.
  void cut_into_pieces(RoundState& round) const;
  /// Appends an update to the plan. It joins the last assignment if that has the same miner, and else starts a new one.
  void add_update(RoundState& round, MinerIndex miner, ShardRange shards) const;
  /// The same for a retry, whose assignment always carries the model only once.
  void add_retry(RoundState& round, MinerIndex miner, ShardRange shards) const;

  /// Learns from the round's first request how much work fits into the deadline.
  void note_first_responses(const Assignments& asked, std::span<const VirtualTime> arrivals, VirtualTime sent);
  /// Returns the miner's *room*: the number of shards, at least 1, that it can safely check in one request. It is
  /// the same multiple of every miner's allocation, so a cheat gains nothing by responding quickly.
  [[nodiscard]] std::uint64_t room_of(MinerIndex miner) const;

  /// Returns the time of the miner's first response, or else of the slowest one. Returns 0 if nobody has responded.
  [[nodiscard]] double first_response_s(MinerIndex miner) const;
  /// Returns the miner's shards in the round's allocation. If it has none, returns its quota, but at least 1.
  [[nodiscard]] std::uint64_t allocated_shards(MinerIndex miner) const;
  /// Removes up to `most` shards from the front of `rest`, and returns them.
  [[nodiscard]] ShardRange cut_front(ShardRange& rest, std::uint64_t most) const;

 private:
  const RunParts& parts_;
  // These times are those of the round's first request. They are 0 where no response has arrived.
  std::vector<double> response_s_;  // [miners]
  double slowest_response_s_ = 0;
};

}  // namespace stakemine::protocol
