// SPDX-License-Identifier: Apache-2.0
/// Keeps the books of all assignments. The work that is paid, downtime, computing time, the shards of each outcome and
/// the history follow from its entries. It stores single records only if somebody wants the history.
#pragma once

#include "stakemine/protocol/round_state.hpp"
#include "stakemine/protocol/run_outcome.hpp"

#include "protocol/work/downtime.hpp"
#include "protocol/work/paid_lengths.hpp"
#include "protocol/work/useful_tally.hpp"

#include <functional>
#include <map>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class LaneLog;

/// The computing that an assignment asks of its miner.
struct Effort {
  double compute_s = 0;
  double shards = 0;      ///< that it really works on; unequal ones count as multiples of their mean
  double idle_cores = 0;  ///< the share of the miner's cores that have no shard, on average over `compute_s`

  void serialize(Archive& archive) { archive(compute_s, shards, idle_cores); }
};

/// For the coordinator's thread, unless stated otherwise.
class WorkBook {
 public:
  /// \param downtime, history may be null, and must outlive this.
  WorkBook(MinerIndex miners, Downtime* downtime, HistoryObserver* history)
      : downtime_(downtime), history_(history), results_(miners), compute_s_(miners), shards_done_(miners) {}

  /// Counts computing, as far as it went. May run in parallel for different miners.
  void count_effort(MinerIndex miner, const Effort& effort, double share_done) {
    compute_s_[miner] += share_done * effort.compute_s;
    shards_done_[miner] += share_done * effort.shards;
    if (!idle_cores_s_.empty()) idle_cores_s_[miner] += share_done * effort.compute_s * effort.idle_cores;
    if (share_done == 1) ++results_[miner];
  }
  /// A fault has destroyed the result of so much of that computing.
  void count_destroyed(double compute_s) { destroyed_s_ += compute_s; }
  /// The computing time that no fault has destroyed. O(miners).
  [[nodiscard]] double surviving_s() const;
  /// Only for speed: count_effort() will follow soon.
  [[gnu::always_inline]] void prefetch(MinerIndex miner) const {
    __builtin_prefetch(&compute_s_[miner]);
    __builtin_prefetch(&shards_done_[miner]);
    __builtin_prefetch(&results_[miner]);
  }
  /// Call it before the first round if miners have several cores.
  void count_idle_cores() { idle_cores_s_.resize(results_.size()); }
  [[nodiscard]] UsefulTally& useful() { return useful_; }
  /// Enters an assignment that has ended.
  void enter(RoundState& round, const AssignmentRecord& record);
  /// Enters a request for a miner's sum. It has no shards, and so changes only the history and the lanes.
  void enter_sum(const RoundState& round, const AssignmentRecord& record);
  [[nodiscard]] bool keeps_history() const { return history_ != nullptr || scheduler_ != nullptr; }
  /// From here on, the scheduler gets the records too. It must outlive this.
  void show_to(HistoryObserver& scheduler) { scheduler_ = &scheduler; }
  /// From here on, the log gets the records and their revisions. \param lanes may be null, and must outlive this.
  void log_to(LaneLog* lanes) { lanes_ = lanes; }
  [[nodiscard]] LaneLog* lanes() const { return lanes_; }
  /// From here on, this function learns whose work is rejected.
  void on_rejection(std::function<void(MinerIndex)> tell) { tell_rejection_ = std::move(tell); }
  /// From here on, a range that continues at shard 0 has two records in the history. \param shards of a round.
  void split_ranges_at(std::uint64_t shards) { wraps_at_ = shards; }
  /// Those of the current round, if keeps_history().
  [[nodiscard]] std::span<const AssignmentRecord> records() const { return records_; }
  /// Enters all updates of the last request as counted, without their times. Only without a history.
  void enter_all(RoundState& round);
  /// The same for the updates from `first` to before `end`.
  void enter_counted(RoundState& round, std::size_t first, std::size_t end);

  /// What has become of an update after it was entered as counted.
  struct Revision {
    WorkOutcome outcome = WorkOutcome::rejected;
    std::optional<VirtualTime> arrived{}, ended{};  ///< absent: as before
    /// Whether it counts as its miner's downtime.
    bool is_missed = outcome == WorkOutcome::down || outcome == WorkOutcome::late;

    void apply_to(AssignmentRecord& record) const;
  };
  /// \param update in the round's plan, before the updates of a miner are merged.
  void revise(RoundState& round, std::size_t update, const Revision& revision);
  /// From here on, paid_work() follows the lengths of the shards.
  void pay_by(PaidLengths lengths) { paid_lengths_ = std::move(lengths); }
  /// [miners] numbers in proportion to the accepted work of the round.
  [[nodiscard]] std::span<const std::uint64_t> paid_work(const RoundState& round) const {
    return paid_lengths_ ? paid_lengths_->units() : round.accepted_work;
  }
  /// Whether work of the miner has not counted in this round, for a cause that is not its own.
  [[nodiscard]] bool is_excused(MinerIndex miner) const { return !excused_.empty() && excused_[miner] != 0; }
  /// Rejects the work of the miners whose updates the aggregation has refused.
  void screen(const RoundState& round);
  /// Turns all counted work of a void round into lost work.
  void lose_round(RoundState& round);
  /// Makes the entries final.
  void close(Round round);

  void serialize(Archive& archive) {
    archive(results_, compute_s_, shards_done_, idle_cores_s_, destroyed_s_, of_run_, useful_);
  }
  void report(RunOutcome& outcome) const;

 private:
  void excuse(MinerIndex miner);

  Downtime* downtime_;
  HistoryObserver* history_;
  HistoryObserver* scheduler_ = nullptr;
  LaneLog* lanes_ = nullptr;
  std::function<void(MinerIndex)> tell_rejection_ = [](MinerIndex) {};
  std::optional<std::uint64_t> wraps_at_;
  std::vector<std::uint64_t> results_;           // [miners] assignments that each has computed to their end
  std::vector<double> compute_s_, shards_done_;  // [miners]
  std::vector<double> idle_cores_s_;             // as in RunOutcome
  double destroyed_s_ = 0;
  OutcomeShards of_run_;
  UsefulTally useful_;

  // These members describe the current round.
  OutcomeShards of_round_;
  std::optional<PaidLengths> paid_lengths_;  // absent if all shards have the same work
  std::vector<std::uint8_t> excused_;        // [miners], or empty if none ever was
  std::vector<MinerIndex> excused_miners_;
  std::vector<AssignmentRecord> records_, sums_;
  std::multimap<std::pair<MinerIndex, std::uint64_t>, std::size_t> by_range_;  // records by miner and first shard
  std::size_t indexed_ = 0;                                                    // `by_range_` covers so many records
};

}  // namespace stakemine::protocol
