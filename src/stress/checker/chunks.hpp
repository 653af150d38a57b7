// SPDX-License-Identifier: Apache-2.0
/// The chunks of one round of /protocol/dispatch, as its history shows them.
#pragma once

#include "stress/checker/checked_run.hpp"

#include <map>
#include <set>
#include <vector>

namespace stakemine::stress::checker {

using Chunks = std::vector<const Assignment*>;  ///< in the order of sending

/// When the first update of each chunk was taken, after a given time.
class FirstResponses {
 public:
  explicit FirstResponses(const CheckedRound& round, double after_s = -kNoTime) {
    for (const HistoryRow& row : round.rows)
      if (was_taken(row) && row.arrived_s > after_s) times_s_[row.first_shard] = std::min(of(row), row.arrived_s);
  }
  [[nodiscard]] double of(const HistoryRow& row) const {
    const auto found = times_s_.find(row.first_shard);
    return found == times_s_.end() ? kNoTime : found->second;
  }

 private:
  std::map<std::uint64_t, double> times_s_;
};

struct ChunkRound {
  /// \param its_round has at least one row.
  ChunkRound(const CheckedRun& its_run, const CheckedRound& its_round);

  /// Whether the coordinator has given up the chunk at its deadline, or at that of a chunk before it.
  [[nodiscard]] bool is_overdue(const Assignment& work) const;
  /// Whether the chunk may have been prefetched, and ended together with the one before it.
  [[nodiscard]] bool ends_with_another(const Assignment& work) const;
  /// Whether a quorum, or a leader that failed, can have left shards unsent.
  [[nodiscard]] bool may_end_early() const { return quorum_s != kNoTime || round.leader_may_fail_s != kNoTime; }

  const CheckedRun& run;
  const CheckedRound& round;
  const protocol::DispatchConfig& rules;
  FirstResponses first, first_check;
  Chunks first_work;                                 ///< all but the copies for verification
  std::map<std::uint32_t, Chunks> of_miners;         ///< with these copies
  std::map<std::uint32_t, std::set<double>> ends_s;  ///< of each miner's chunks, if they are prefetched
  double delivered = 0;                              ///< shards
  double quorum_s = kNoTime;                         ///< when a quorum of the shards had arrived
};

/// Checks when chunks end, and with which outcome.
void check_ends_of_chunks(const ChunkRound& chunks, const LawCheck& law);
/// Checks backups, replicas and retries. Returns when the last first attempt was sent; kNoTime if some never were.
double check_repeated_chunks(const ChunkRound& chunks, const LawCheck& law);
/// Checks which miners get chunks. \param waiting_until_s first attempts have waited until then.
void check_turns(const ChunkRound& chunks, double waiting_until_s, const LawCheck& law);

}  // namespace stakemine::stress::checker
