// SPDX-License-Identifier: Apache-2.0
/// Records the outcome of every assignment. Paid work, downtime, computing time, the shards of each outcome and the
/// history are all derived from its entries. It stores single records only for a history, a trace or a policy.
#pragma once

#include "protocol/books/downtime.hpp"
#include "protocol/books/lost_work_tally.hpp"
#include "protocol/books/paid_lengths.hpp"
#include "protocol/books/useful_tally.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_outcome.hpp"

#include <functional>
#include <map>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class LaneLog;

/// The computing that an assignment asks of its miner.
struct Effort {
  double compute_s = 0;
  double shards = 0;      ///< the shards really computed; unequal ones count as multiples of their mean
  double idle_cores = 0;  ///< the share of the miner's cores that have no shard, on average over `compute_s`

  void serialize(Archive& archive) { archive(compute_s, shards, idle_cores); }
};

/// Only the coordinator's thread may use this class, unless a function says otherwise.
class WorkBook {
 public:
  /// \param downtime, history may be null, and must outlive this.
  WorkBook(MinerIndex miners, Downtime* downtime, HistoryObserver* history)
      : downtime_(downtime), history_(history), results_(miners), compute_s_(miners), shards_done_(miners) {}

  /// Counts the part of a computation that the miner has done. It may run in parallel for different miners.
  void count_effort(MinerIndex miner, const Effort& effort, double share_done) {
    compute_s_[miner] += share_done * effort.compute_s;
    shards_done_[miner] += share_done * effort.shards;
    if (!idle_cores_s_.empty()) idle_cores_s_[miner] += share_done * effort.compute_s * effort.idle_cores;
    if (share_done == 1) ++results_[miner];
  }
  /// Counts computing time whose result a fault has destroyed.
  void count_destroyed(double compute_s) { destroyed_s_ += compute_s; }
  /// The computing time that no fault has destroyed. O(miners).
  [[nodiscard]] double surviving_s() const;
  /// Loads the data for a coming call of count_effort() into the CPU's cache.
  [[gnu::always_inline]] void prefetch(MinerIndex miner) const {
    __builtin_prefetch(&compute_s_[miner]);
    __builtin_prefetch(&shards_done_[miner]);
    __builtin_prefetch(&results_[miner]);
  }
  /// Call it before the first round if miners have several cores.
  void count_idle_cores() { idle_cores_s_.resize(results_.size()); }
  [[nodiscard]] UsefulTally& useful() { return useful_; }
  [[nodiscard]] LostWorkTally& lost_work() { return lost_work_; }
  /// Enters an assignment that has ended.
  void enter(RoundState& round, const AssignmentRecord& record);
  /// Enters a request for the sum of a miner's results (/protocol/accumulate). It has no shards, and so changes no
  /// figure.
  void enter_sum(const RoundState& round, const AssignmentRecord& record);
  /// Passes a sum to the lanes and the trace, but not to the history. A ring calls it, since nobody requests its sums.
  void draw_sum(const RoundState& round, const AssignmentRecord& record);
  [[nodiscard]] bool keeps_history() const { return history_ != nullptr || scheduler_ != nullptr || is_observed_; }
  /// From here on, these observers get the records too. They must outlive this.
  void show_to(const WorkObservers& observers);
  /// From here on, the scheduler gets the records too. It must outlive this.
  void show_to(HistoryObserver& scheduler) { scheduler_ = &scheduler; }
  /// From here on, the log gets the records and their revisions. \param lanes may be null, and must outlive this.
  void log_to(LaneLog* lanes) { lanes_ = lanes; }
  [[nodiscard]] LaneLog* lanes() const { return lanes_; }
  /// Sets the function that is called with each miner whose work is rejected.
  void on_rejection(std::function<void(MinerIndex)> tell) { tell_rejection_ = std::move(tell); }
  /// Makes the history show a range that wraps around to shard 0 as two records. \param shards is a round's total.
  void split_ranges_at(std::uint64_t shards) { wraps_at_ = shards; }
  /// Returns the records of the current round. There are none unless keeps_history() is true.
  [[nodiscard]] std::span<const AssignmentRecord> records() const { return records_; }
  /// Enters all updates of the latest request as counted, without their times. Use it only if no history is kept.
  void enter_all(RoundState& round);
  /// Works like enter_all(), for the updates in [first, end).
  void enter_counted(RoundState& round, std::size_t first, std::size_t end);

  /// What has become of an update after it was entered as counted.
  struct Revision {
    WorkOutcome outcome = WorkOutcome::rejected;
    std::optional<VirtualTime> arrived{}, ended{};  ///< absent: as before
    /// Whether it counts as its miner's downtime.
    bool is_missed = outcome == WorkOutcome::down || outcome == WorkOutcome::late;

    void apply_to(AssignmentRecord& record) const;
  };
  /// Changes the outcome of a counted update. \param update is its index in the plan, before updates are merged.
  void revise(RoundState& round, std::size_t update, const Revision& revision);
  /// From here on, paid_work() follows the lengths of the shards.
  void pay_by(PaidLengths lengths) { paid_lengths_ = std::move(lengths); }
  /// Returns a number for each miner that is proportional to its accepted work in the round.
  [[nodiscard]] std::span<const std::uint64_t> paid_work(const RoundState& round) const {
    return paid_lengths_ ? paid_lengths_->units() : round.accepted_work;
  }
  /// Whether some of the miner's work in this round has not counted, through no fault of its own.
  [[nodiscard]] bool is_excused(MinerIndex miner) const { return !excused_.empty() && excused_[miner] != 0; }
  /// Rejects the work of the miners whose updates the aggregation has refused.
  void screen(const RoundState& round);
  /// Turns all counted work of a void round into lost work.
  void lose_round(RoundState& round);
  /// Makes the entries final.
  void close(Round round);

  void serialize(Archive& archive) {
    archive(results_, compute_s_, shards_done_, idle_cores_s_, destroyed_s_, of_run_, useful_, lost_work_);
  }
  void report(RunOutcome& outcome) const;

 private:
  /// Marks the miner for is_excused(), until the round is closed.
  void excuse(MinerIndex miner);
  /// Returns the miner's first counted record with these shards in this round. There must be one.
  [[nodiscard]] AssignmentRecord& counted_record(MinerIndex miner, ShardRange shards);

  Downtime* downtime_;
  HistoryObserver* history_;
  HistoryObserver* scheduler_ = nullptr;
  LaneLog* lanes_ = nullptr;
  WorkObservers observers_;
  bool is_observed_ = false;  // whether one of them wants the assignments of this round
  std::function<void(MinerIndex)> tell_rejection_ = [](MinerIndex) {};
  std::optional<std::uint64_t> wraps_at_;
  std::vector<std::uint64_t> results_;           // [miners] assignments that each has computed to their end
  std::vector<double> compute_s_, shards_done_;  // [miners]
  std::vector<double> idle_cores_s_;             // [miners] computing time × share of idle cores; may be empty
  double destroyed_s_ = 0;
  OutcomeShards of_run_;  // the number of shards with each outcome, over the closed rounds
  UsefulTally useful_;
  LostWorkTally lost_work_;

  // These members describe the current round.
  OutcomeShards of_round_;                   // the number of shards with each outcome
  std::optional<PaidLengths> paid_lengths_;  // absent if all shards have the same work
  std::vector<std::uint8_t> excused_;        // [miners], or empty if none ever was
  std::vector<MinerIndex> excused_miners_;
  std::vector<AssignmentRecord> records_;
  std::vector<AssignmentRecord> requested_sums_;                               // for the history
  std::vector<AssignmentRecord> observed_sums_;                                // for the observers
  std::multimap<std::pair<MinerIndex, std::uint64_t>, std::size_t> by_range_;  // records by miner and first shard
  std::size_t indexed_ = 0;                                                    // `by_range_` covers so many records
};

}  // namespace stakemine::protocol
