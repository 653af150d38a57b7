// SPDX-License-Identifier: Apache-2.0
/// Sizes the work that miners get besides their own shards, in proportion to their own shares: retries, unless they are
/// whole, and copies for verification under /protocol/pieces.
///
/// A retry sends all lost shards, unless a miner's part may miss the deadline, to judge by its declared speed and link,
/// and by the responses to the first request. What nobody can take waits for the next request, which uses up one of
/// the attempts that `reassign` allows. The round waits for all retries, even if the config sets a quorum.
#pragma once

#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/redundancy.hpp"
#include "stakemine/protocol/round_state.hpp"

#include <cstdint>
#include <functional>
#include <span>
#include <utility>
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
  void note_first_responses(std::span<const VirtualTime> arrivals, VirtualTime sent);
  /// Returns the miner's *room*: the number of shards, at least 1, that it can safely get in one further request. It is
  /// the same multiple of every miner's allocation, so a cheat gains nothing by responding quickly.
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
  struct RetryLoad {
    std::uint64_t shards = 0;
    std::uint64_t results = 0;
  };
  // Returns how many shards of its part a miner may get.
  using ShareLimit = std::function<std::uint64_t(MinerIndex miner, std::uint64_t part)>;

  /// Returns the miners that may get retries, the most suitable first. The lists are those of divide().
  [[nodiscard]] std::vector<MinerIndex> rank_for_retries(Round round, std::vector<MinerIndex> responsive,
                                                         std::span<const MinerIndex> idle) const;
  /// Whether so many shards take the miner notably longer than a single one, with its messages.
  [[nodiscard]] bool gains_by_dividing(MinerIndex miner, std::uint64_t shards) const;
  /// Divides so many shards among the first of the ranked miners, and appends their shares. Returns the number of
  /// shards that are left.
  std::uint64_t share_retries(std::span<const MinerIndex> ranked, std::uint64_t shards, const ShareLimit& limit,
                              std::vector<RetryShare>& shares) const;
  /// Gives the miner its share from the last of the lost ranges, as far as it can meet the deadline.
  void fill_share(RoundState& round, const RetryShare& share, std::vector<LostWork>& lost) const;
  /// Returns how many of the offered shards the miner can add to its load, as one further result.
  [[nodiscard]] std::uint64_t shards_that_fit(MinerIndex miner, const RetryLoad& before, std::uint64_t offered) const;
  /// Returns the time that the load takes at the miner's declared speed, if it has its link to itself.
  [[nodiscard]] double declared_s(MinerIndex miner, const RetryLoad& load) const;
  /// Whether the miner's declared speed and link suffice to repeat so many shards well within the deadline.
  /// \param largest_range is the number of shards in the largest lost result.
  [[nodiscard]] bool can_repeat_in_time(MinerIndex miner, std::uint64_t shards, std::uint64_t largest_range) const;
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
