// SPDX-License-Identifier: Apache-2.0
/// Keeps the records from which the lanes of a round are drawn. Only the end of a round tells whether it is the
/// slowest, and for whom it has waited. Keeping all records until then would slow a large run down. The log therefore
/// keeps all records of a few *watched* miners, and those of the others only while that is cheap.
#pragma once

#include "protocol/waits/failed_shards.hpp"
#include "protocol/work/work_book.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// For the coordinator's thread. It has no state between rounds.
class LaneLog {
 public:
  enum class Purpose : std::uint8_t { work, retry, check };
  struct Entry {
    AssignmentRecord record;
    Purpose purpose = Purpose::work;
  };

  /// \param watched in every round. \param largest_batch the most assignments of a request that are all kept.
  LaneLog(MinerIndex miners, std::vector<MinerIndex> watched, std::size_t largest_batch);
  /// The assignments of the stage with this index are checks.
  void set_stage_of_checks(std::size_t stage) { stage_of_checks_ = stage; }

  // During a round:
  /// This miner has ended a wait. It is watched for the rest of the round.
  void note_awaited(MinerIndex miner);
  /// The records of a request follow, until end_batch(). Returns the indices of the assignments that the log wants.
  [[nodiscard]] std::vector<std::size_t> begin_batch(const Assignments& assignments);
  void end_batch() { takes_all_ = true; }
  void add(const RoundState& round, const AssignmentRecord& record);
  /// These three follow the functions of WorkBook. \param refused ascending.
  void revise(MinerIndex miner, ShardRange shards, const WorkBook::Revision& revision);
  void screen(std::span<const MinerIndex> refused) { refused_.assign(refused.begin(), refused.end()); }
  void lose_round() { is_void_ = true; }

  // After a round:
  /// False if no miner had work, or if even the watched miners had too many records.
  [[nodiscard]] bool is_usable() const { return !newer_.empty() && oldest_.size() < kMostOfWatched; }
  [[nodiscard]] VirtualTime round_began() const { return round_began_; }
  [[nodiscard]] std::span<const MinerIndex> awaited() const { return awaited_; }
  /// The miners of the latest records, ascending.
  [[nodiscard]] std::vector<MinerIndex> workers() const;
  /// Whether the log may lack records of this miner.
  [[nodiscard]] bool is_partial(MinerIndex miner) const { return has_dropped_ && watch_[miner] != Watch::whole_round; }
  /// The records of these miners, with their final outcomes.
  [[nodiscard]] std::map<MinerIndex, std::vector<Entry>> entries_of(std::span<const MinerIndex> miners) const;
  void clear();

 private:
  static constexpr std::size_t kGeneration = 32'768, kMostOfWatched = 262'144;
  enum class Watch : std::uint8_t { none, rest_of_round, whole_round };
  struct Revised {
    MinerIndex miner = 0;
    ShardRange shards{};
    WorkBook::Revision revision;
  };

  void begin_generation();
  void apply_revisions(MinerIndex miner, std::vector<Entry>& entries) const;

  std::vector<MinerIndex> watched_;  // The first `always_watched_` stay after the round.
  std::size_t always_watched_, largest_batch_, stage_of_checks_ = SIZE_MAX;
  std::vector<Watch> watch_;  // [miners]

  VirtualTime round_began_{};
  std::vector<Entry> oldest_, older_, newer_;  // The oldest are only those of watched miners.
  std::vector<Revised> revisions_;
  std::vector<FailedShards::Failure> failures_;
  std::vector<MinerIndex> awaited_, refused_;
  bool takes_all_ = true, has_dropped_ = false, has_unwatched_ = false, is_void_ = false;
};

}  // namespace stakemine::protocol
