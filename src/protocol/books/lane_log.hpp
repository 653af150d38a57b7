// SPDX-License-Identifier: Apache-2.0
/// Keeps the records for the timeline of a round, which has one *lane* for each miner that it shows. Only at the end of
/// a round is it known whether the round was the slowest, and which miners it waited for. Keeping all records until
/// then would slow a large run down. The log therefore keeps all records of a few *watched* miners, and those of the
/// others only while that is cheap.
#pragma once

#include "protocol/books/work_book.hpp"
#include "protocol/waits/failed_shards.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Only the coordinator's thread may use this class. It keeps no state between rounds.
class LaneLog {
 public:
  enum class Purpose : std::uint8_t { work, retry, check, sum };
  struct Entry {
    AssignmentRecord record;
    Purpose purpose = Purpose::work;
  };

  /// Of the miners whose updates are missing, the log watches only so many, and counts the others.
  static constexpr std::size_t kMaxWatchedMissing = 20;

  /// \param watched lists the miners that are watched in every round.
  /// \param largest_batch is the size of the largest request whose assignments are all kept.
  LaneLog(MinerIndex miners, std::vector<MinerIndex> watched, std::size_t largest_batch);
  /// The assignments of the stage with this index are checks.
  void set_stage_of_checks(std::size_t stage) { stage_of_checks_ = stage; }

  // During a round:
  /// Records that the round has waited for this miner, and watches the miner for the rest of the round.
  void note_awaited(MinerIndex miner);
  /// The request of the next batch has ended with its quorum, so it has not waited for its missing updates.
  void note_quorum() { has_quorum_ = true; }
  /// Starts the records of one request. Returns the indices of the assignments to add() before end_batch().
  [[nodiscard]] std::vector<std::size_t> begin_batch(const Assignments& assignments);
  void end_batch();
  void add(const RoundState& round, const AssignmentRecord& record);
  /// Adds the transfer of a sum, outside any batch.
  void add_sum(const RoundState& round, const AssignmentRecord& record);
  /// These three mirror the functions of WorkBook with the same names. \param refused is in ascending order.
  void revise(MinerIndex miner, ShardRange shards, const WorkBook::Revision& revision);
  void screen(std::span<const MinerIndex> refused) { refused_.assign(refused.begin(), refused.end()); }
  void lose_round() { is_void_ = true; }

  // After a round:
  /// False if no miner had work, or if even the watched miners had too many records.
  [[nodiscard]] bool is_usable() const { return !newer_.empty() && oldest_.size() < kMaxOldestEntries; }
  [[nodiscard]] VirtualTime round_began() const { return round_began_; }
  [[nodiscard]] std::span<const MinerIndex> awaited() const { return awaited_; }
  /// The miners for whose updates the coordinator has waited in vain, each once, in the order of their records.
  [[nodiscard]] std::span<const MinerIndex> missing() const { return missing_; }
  [[nodiscard]] bool is_missing(MinerIndex miner) const { return is_missing_[miner]; }
  /// Returns the miners of the most recent records, in ascending order.
  [[nodiscard]] std::vector<MinerIndex> workers() const;
  /// Whether the log may lack records of this miner.
  [[nodiscard]] bool is_partial(MinerIndex miner) const { return has_dropped_ && watch_[miner] != Watch::whole_round; }
  /// The records of these miners, with their final outcomes.
  [[nodiscard]] std::map<MinerIndex, std::vector<Entry>> entries_of(std::span<const MinerIndex> miners) const;
  void clear();

 private:
  static constexpr std::size_t kGeneration = 32'768;  // the largest size of `newer_` and of `older_`
  static constexpr std::size_t kMaxOldestEntries = 262'144;
  // The part of the round for which the log has all records of a miner.
  enum class Watch : std::uint8_t { none, rest_of_round, whole_round };
  struct Revised {
    MinerIndex miner = 0;
    ShardRange shards{};
    WorkBook::Revision revision;
  };

  /// Keeps the miner's records for the rest of the round.
  void watch(MinerIndex miner);
  void note_missing(MinerIndex miner);
  /// Makes room for new entries. The newer ones become the older ones. Of the older ones, only those of watched miners
  /// are kept.
  void begin_generation();
  /// Gives the miner's entries their final outcomes, and sorts them by their shards.
  void apply_revisions(MinerIndex miner, std::vector<Entry>& entries) const;

  std::vector<MinerIndex> watched_;  // The first `always_watched_` stay after the round.
  std::size_t always_watched_, largest_batch_, stage_of_checks_ = SIZE_MAX;
  std::vector<Watch> watch_;  // [miners]

  VirtualTime round_began_{};
  std::vector<Entry> oldest_, older_, newer_;  // The oldest are only those of watched miners.
  std::vector<Revised> revisions_;
  std::vector<FailedShards::Failure> failures_;
  std::vector<MinerIndex> awaited_, missing_;
  std::vector<bool> is_missing_;     // [miners]
  std::vector<MinerIndex> refused_;  // the miners whose updates the aggregation has refused
  bool takes_all_ = true;            // whether add() keeps the records of unwatched miners too
  bool has_quorum_ = false;          // of the current batch
  bool has_dropped_ = false;         // whether records of this round may be missing
  bool has_unwatched_ = false;       // whether the log may hold records of unwatched miners
  bool is_void_ = false;             // whether the round is lost, so that none of its work counts
};

}  // namespace stakemine::protocol
