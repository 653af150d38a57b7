// SPDX-License-Identifier: Apache-2.0
/// Sizes the work that miners get besides their own shards: retries, and copies for verification. With
/// /protocol/pieces, each miner gets it in proportion to its own share.
#pragma once

#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/redundancy.hpp"
#include "stakemine/protocol/round_state.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

struct RunParts;

/// The most shards of one result, so that the smallest checker can repeat it; `shards` if results need not be cut.
/// \param rule may be null. \param stakes of the miners that work. \param shards of the round.
[[nodiscard]] std::uint64_t largest_piece(const ProtocolConfig& protocol, const Verification* rule,
                                          std::span<const std::uint64_t> stakes, std::uint64_t shards);

/// For the coordinator's thread.
class ExtraWork {
 public:
  /// \param parts must outlive this.
  explicit ExtraWork(const RunParts& parts) : parts_(parts) {}

  /// largest_piece() if these miners work.
  [[nodiscard]] std::uint64_t largest_piece_among(std::span<const MinerIndex> miners) const;

  // The rest is for rounds without chunks.

  /// Cuts the round's first assignments into results of at most that size.
  void cut_into_pieces(RoundState& round) const;
  /// Appends an update to the plan, and to its miner's assignment, which is the last one or a new one.
  void add_update(RoundState& round, MinerIndex miner, ShardRange shards) const;

  /// Learns from the round's first request how much work fits into the deadline.
  void note_first_responses(std::span<const VirtualTime> arrivals, VirtualTime sent);
  /// The most shards for a miner in one further request, ≥ 1. It is the same multiple of each miner's own shards, so a
  /// fast cheat gains nothing.
  [[nodiscard]] std::uint64_t room_of(MinerIndex miner) const;

  /// Replaces the round's assignments by retries. \param responsive the miners that have responded, and \param idle
  /// those that were not asked; one of the lists is not empty. \param failed the miners that have missed any request,
  /// ascending. \return the work for which this request has no room.
  [[nodiscard]] std::vector<LostWork> divide(RoundState& round, std::vector<LostWork> lost,
                                             std::vector<MinerIndex> responsive, std::span<const MinerIndex> idle,
                                             std::span<const MinerIndex> failed) const;

 private:
  [[nodiscard]] std::uint64_t own_shards(MinerIndex miner) const;
  [[nodiscard]] ShardRange cut_front(ShardRange& rest, std::uint64_t most) const;

  const RunParts& parts_;
  double slowest_response_s_ = 0;
};

}  // namespace stakemine::protocol
