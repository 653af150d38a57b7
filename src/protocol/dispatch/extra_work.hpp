// SPDX-License-Identifier: Apache-2.0
/// Sizes the work that miners get besides their own shards, in proportion to their own shares: retries, unless they are
/// whole, and copies for verification under /protocol/pieces.
///
/// A retry sends all lost shards, unless a miner's part may miss the deadline (retry_times.hpp). The other miners then
/// take the rest. What nobody can take waits for the next request, which uses up one of the attempts that `reassign`
/// allows. The round waits for all retries, even if the config sets a quorum.
#pragma once

#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/redundancy.hpp"
#include "stakemine/protocol/round_state.hpp"

#include "protocol/dispatch/retry_times.hpp"

#include <cstddef>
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

  /// Lists the miners for a retry. At least one of the first two lists must have a miner.
  struct Candidates {
    std::vector<MinerIndex> responsive;  ///< They have responded. The list ascends.
    std::span<const MinerIndex> idle;    ///< They were not asked.
    std::span<const MinerIndex> failed;  ///< They have missed any request. The list ascends.
  };
  enum class Attempt : std::uint8_t { earlier, last };
  /// Replaces the round's assignments by retries, and returns the lost work that does not fit into this request.
  [[nodiscard]] std::vector<LostWork> divide(RoundState& round, std::vector<LostWork> lost,
                                             const Candidates& candidates, Attempt attempt) const;

 private:
  /// Holds a retry while it is planned.
  struct RetryPlan {
    RetryTimes times;            ///< It knows the miners among which the retry was divided.
    std::vector<LostWork> lost;  ///< what nobody has taken yet
    std::uint64_t lost_shards = 0;
    std::vector<LostWork> taken{};  ///< with the miners that repeat them
  };
  enum class Record : std::uint8_t { reliable, has_failed };

  /// Returns the responsive and the idle miners, the most suitable first.
  [[nodiscard]] std::vector<MinerIndex> rank_for_retries(Round round, const Candidates& candidates) const;
  /// Returns the quota below which an idle miner may be too slow for a single shard.
  [[nodiscard]] double least_safe_quota(std::span<const MinerIndex> responsive) const;
  /// Returns how many of the ranked miners should share the plan's lost shards.
  [[nodiscard]] std::size_t wanted_helpers(std::span<const MinerIndex> ranked, const RetryPlan& plan) const;
  /// Gives the plan's lost shards to the wanted miners, or to all of them if they can take more.
  [[nodiscard]] RetryPlan share_among_wanted(std::span<const MinerIndex> ranked, Record record, RetryPlan plan) const;
  /// Divides the plan's lost shards among exactly these miners, as far as they can take them.
  [[nodiscard]] RetryPlan share_among(std::span<const MinerIndex> miners, Record record, RetryPlan plan) const;
  /// Gives the helper up to so many shards from the last of the lost ranges, as far as it can meet the deadline.
  void give(RetryHelper& helper, std::uint64_t shards, RetryPlan& plan) const;
  /// Whether the miner stays within the cap on one miner's share of the shards, even if a retry doubles its work.
  [[nodiscard]] bool retry_fits_cap(MinerIndex miner) const;
  /// Returns the miner's shards in the round's allocation. If it has none, returns its quota, but at least 1.
  [[nodiscard]] std::uint64_t allocated_shards(MinerIndex miner) const;
  /// Removes up to `most` shards from the front of `rest`, and returns them.
  [[nodiscard]] ShardRange cut_front(ShardRange& rest, std::uint64_t most) const;

  const RunParts& parts_;
  // These times are those of the round's first request. They are 0 where no response has arrived.
  std::vector<double> response_s_;  // [miners]
  double slowest_response_s_ = 0;
};

}  // namespace stakemine::protocol
