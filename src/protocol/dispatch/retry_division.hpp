// SPDX-License-Identifier: Apache-2.0
/// Divides the lost shards of a round without chunks among the miners, in proportion to their own shares.
///
/// A retry sends all lost shards, unless a miner's part may miss the deadline (retry_times.hpp). The other miners then
/// take the rest. What nobody can take waits for the next request, which uses up one of the attempts that `reassign`
/// allows. The round waits for all retries, even if the config sets a quorum.
#pragma once

#include "protocol/dispatch/retry_times.hpp"
#include "protocol/redundancy.hpp"
#include "protocol/round_state.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// It keeps no state. extra_work.hpp defines a miner's *allocation* and *quota*.
class RetryDivision {
 public:
  /// \param parts must outlive this.
  explicit RetryDivision(const RunParts& parts) : parts_(parts) {}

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
  [[nodiscard]] std::uint64_t allocated_shards(MinerIndex miner) const;

  const RunParts& parts_;
};

}  // namespace stakemine::protocol
