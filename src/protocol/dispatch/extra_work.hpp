// SPDX-License-Identifier: Apache-2.0
/// Sizes the work that miners get besides their own shards: retries, and copies for verification. With
/// /protocol/pieces, each miner gets it in proportion to its own share.
///
/// Work that does not fit into the deadline waits for the next request. If that work consists of retries, the next
/// request uses up one of the attempts that `reassign` allows. The round waits for all retries, even if the config sets
/// a quorum.
#pragma once

#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/redundancy.hpp"
#include "stakemine/protocol/round_state.hpp"

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

struct RunParts;

/// Returns the maximum number of shards in one result, so that the smallest checker can repeat it. Returns `shards`,
/// which is the round's total, if results need not be cut.
/// \param rule may be null. \param stakes has the stakes of the miners that work.
[[nodiscard]] std::uint64_t largest_piece(const ProtocolConfig& protocol, const Verification* rule,
                                          std::span<const std::uint64_t> stakes, std::uint64_t shards);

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

  /// Learns from the round's first request how much work fits into the deadline.
  void note_first_responses(std::span<const VirtualTime> arrivals, VirtualTime sent);
  /// Returns the maximum number of shards, at least 1, that the miner may get in one further request. The limit is the
  /// same multiple of every miner's allocation, so a cheat gains nothing by responding quickly.
  [[nodiscard]] std::uint64_t room_of(MinerIndex miner) const;

  /// Replaces the round's assignments by retries, and returns the lost work that does not fit into this request.
  /// \param responsive lists the miners that have responded.
  /// \param idle lists the miners that were not asked. At least one of these two lists must have a miner.
  /// \param failed lists the miners that have missed any request, in ascending order.
  [[nodiscard]] std::vector<LostWork> divide(RoundState& round, std::vector<LostWork> lost,
                                             std::vector<MinerIndex> responsive, std::span<const MinerIndex> idle,
                                             std::span<const MinerIndex> failed) const;

 private:
  using RetryShare = std::pair<MinerIndex, std::uint64_t>;  // a miner, and the number of lost shards that it gets

  /// Returns the miners that may get retries, the most suitable first. The lists are those of divide().
  [[nodiscard]] std::vector<MinerIndex> rank_for_retries(Round round, std::vector<MinerIndex> responsive,
                                                         std::span<const MinerIndex> idle,
                                                         std::span<const MinerIndex> failed) const;
  /// Divides up to so many shards among the first of the ranked miners. The result is sorted by miner.
  [[nodiscard]] std::vector<RetryShare> share_retries(std::span<const MinerIndex> ranked, std::uint64_t shards) const;
  /// Whether the miner stays within the cap on one miner's share of the shards, even if a retry doubles its work.
  [[nodiscard]] bool retry_fits_cap(MinerIndex miner) const;
  /// Returns the miner's shards in the round's allocation. If it has none, returns its quota, but at least 1.
  [[nodiscard]] std::uint64_t allocated_shards(MinerIndex miner) const;
  /// Removes up to `most` shards from the front of `rest`, and returns them.
  [[nodiscard]] ShardRange cut_front(ShardRange& rest, std::uint64_t most) const;

  const RunParts& parts_;
  double slowest_response_s_ = 0;  // to the round's first request; 0 if none has arrived
};

}  // namespace stakemine::protocol
