// SPDX-License-Identifier: Apache-2.0
/// The chunks of one round of /protocol/dispatch, as its history shows them.
#pragma once

#include "stress/checker/shard_spans.hpp"

#include <map>
#include <set>
#include <vector>

namespace stakemine::stress::checker {

using Chunks = std::vector<const Assignment*>;  ///< in the order of sending

/// Says whether the history and the config prove a condition. The minimum of two values is their conjunction.
enum class Known : std::uint8_t { no, maybe, yes };

[[nodiscard]] inline bool may_probe(const CheckedRun& run) {
  return run.config.protocol.dispatch->probe && !run.has_heartbeats;
}
/// The number of chunks or probes in a row that a miner may miss.
[[nodiscard]] inline std::uint32_t patience_of(const CheckedRun& run) {
  return may_probe(run) ? run.config.protocol.reassign + 2 : 1;
}

/// When the first result for each shard has arrived, among some rows.
class FirstResponses {
 public:
  /// \param spans must outlive this.
  template <class IsWanted>
  FirstResponses(const CheckedRound& round, const ShardSpans& spans, const IsWanted& is_wanted)
      : spans_(spans), times_s_(spans.size(), kNoTime) {
    for (const HistoryRow& row : round.rows)
      if (is_wanted(row))
        for (const std::size_t span : spans.of(row)) times_s_[span] = std::min(times_s_[span], row.arrived_s);
  }
  /// When all shards of the row had one.
  [[nodiscard]] double of(const HistoryRow& row) const {
    double last_s = 0;
    for (const std::size_t span : spans_.of(row)) last_s = std::max(last_s, times_s_[span]);
    return last_s;
  }

 private:
  const ShardSpans& spans_;
  std::vector<double> times_s_;
};

/// When the first work of one miner has ended, in ascending order.
struct ChunkEnds {
  std::vector<double> results_s, failures_s;
  double first_miss_s = kNoTime;  ///< the first failure that was no crash or leave
};

struct ChunkRound {
  /// \param its_round has at least one row.
  ChunkRound(const CheckedRun& its_run, const CheckedRound& its_round);

  /// Whether the coordinator has given up the chunk at its deadline, or at that of a chunk before it.
  [[nodiscard]] bool is_overdue(const Assignment& work) const;
  /// Whether the chunk was its worker's oldest open one when it ended.
  [[nodiscard]] Known is_oldest(const Assignment& work) const;
  /// Whether the failure of this first work has halved its miner's further chunks.
  [[nodiscard]] Known halves(const Assignment& work) const;
  /// The number of first work that the miner has failed since its last result, until this time.
  [[nodiscard]] std::size_t failures_in_a_row(std::uint32_t miner, double time_s) const;
  /// Whether the miner has failed so often that the coordinator may leave it without work for a while.
  [[nodiscard]] bool is_in_crash_loop(std::uint32_t miner, double time_s) const;
  /// When the work's shard has arrived in a service, and else 0.
  [[nodiscard]] double arrival_s(const Assignment& work) const {
    return work.first_shard < round.arrivals_s.size() ? round.arrivals_s[work.first_shard] : 0;
  }
  /// Returns when the miner of a service may lack its set-up, for which no request waits once another miner is ready.
  [[nodiscard]] std::vector<Periods::Period> times_without_setup(std::uint32_t miner) const;
  /// Whether the miner is known to belong to this round.
  [[nodiscard]] bool takes_part(std::uint32_t miner) const {
    return ends_of_miners.contains(miner) || always_may_work(run, miner);
  }
  /// A miner that failed a check may have lost the right to steal.
  [[nodiscard]] bool may_steal(std::uint32_t miner) const;
  /// Whether the failure of this first work may have used no retry.
  [[nodiscard]] bool may_spare_retry(const Assignment& work) const;
  [[nodiscard]] std::uint64_t backups() const {
    return rules.backups == 0 && run.has_heartbeats && run.has_sized_chunks ? 1 : rules.backups;
  }
  /// Whether a quorum, or a leader that failed, can have left shards unsent.
  [[nodiscard]] bool may_end_early() const { return quorum_s != kNoTime || round.leader_may_fail_s != kNoTime; }

  const CheckedRun& run;
  const CheckedRound& round;
  protocol::DispatchConfig rules;  ///< If requests are pushed, `prefetch` is their number.
  ShardSpans spans;
  FirstResponses first, first_taken, first_check;    ///< `first` includes the pieces that were replaced
  Chunks first_work;                                 ///< all but the copies for verification
  std::map<std::uint32_t, Chunks> of_miners;         ///< with these copies
  std::map<std::uint32_t, std::set<double>> ends_s;  ///< of each miner's chunks, if they are prefetched
  std::map<std::uint32_t, ChunkEnds> ends_of_miners;
  std::vector<Chunks> of_spans;  ///< the first work for each of `spans`
  double delivered = 0;          ///< shards
  double quorum_s = kNoTime;     ///< when a quorum of the shards had arrived
};

/// Checks when chunks end, and with which outcome.
void check_ends_of_chunks(const ChunkRound& chunks, const LawCheck& law);
/// Checks backups, replicas and retries. Returns when the last first attempt was sent; kNoTime if some never were.
double check_repeated_chunks(const ChunkRound& chunks, const LawCheck& law);
/// Checks that each shard gets neither too few attempts nor too many.
void check_retries(const ChunkRound& chunks, const LawCheck& law);
/// Checks that a request of a service waits only while no worker is free for it.
void check_waiting_requests(const ChunkRound& chunks, const LawCheck& law);
/// Checks that a miner gets no work during a long silence, and gets work again after it.
void check_returns(const ChunkRound& chunks, const LawCheck& law);
/// Replays each miner's limit on the size of its chunks.
void check_limits_of_chunks(const ChunkRound& chunks, const LawCheck& law);
/// Checks which miners get chunks. \param waiting_until_s first attempts have waited until then.
void check_turns(const ChunkRound& chunks, double waiting_until_s, const LawCheck& law);

}  // namespace stakemine::stress::checker
