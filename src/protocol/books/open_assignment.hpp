// SPDX-License-Identifier: Apache-2.0
/// Follows one assignment from the start of its miner's work to its entry in the WorkBook. Whole rounds, chunks and
/// asynchronous runs all use this code. They differ only in when they send, and in how long they wait.
///
/// A miner is not always to blame if a sized chunk is late. The late chunk counts as the miner's downtime only if a
/// typical miner with the same weight would have finished it in time. A typical miner is one with the median ratio of
/// speed to weight.
#pragma once

#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "protocol/books/node_faults.hpp"
#include "protocol/books/work_book.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::protocol {

class WorkExchange;

/// Describes the work on one range. \param shards must outlive the result. \param share is AssignedWork::share.
[[nodiscard]] inline AssignedWork work_on(const Workload& workload, MinerIndex miner, const ShardRange& shards,
                                          double share) {
  return {.miner = miner,
          .flops = workload.flops(miner, shards),
          .shards = shards.count,
          .share = share,
          .ranges = {&shards, 1}};
}

/// The work that a miner must be able to do within a deadline. Its lateness is an offence only if its own machine and
/// link would have been too slow for this, with shards of the mean length.
struct UsualWork {
  ShardRange shards{};  ///< its own allocation, or one chunk
  Round round = 0;      ///< the key for the random draw of the miner's slowdown
  double share = 1;     ///< This field and the next are those of AssignedWork.
  bool is_on_one_core = false;
  std::optional<std::uint64_t> model_bytes{};    ///< the bytes to download; absent means the whole model
  VirtualTime from{};                            ///< when the deadline began
  std::optional<network::TcpConnections> tcp{};  ///< absent: as in a usual round
};

/// An assignment that has ended, and is not in the book yet.
struct EndedAssignment {
  AssignmentRecord record;
  Effort effort;
  double share_done = 0;

  /// Enters the computing time once, and one record for each range of shards.
  void enter(WorkBook& book, RoundState& round, std::span<const ShardRange> ranges) const;
  void serialize(Archive& archive) { archive(record, effort, share_done); }
};

struct OpenAssignment {
  struct Start {
    VirtualTime sent{}, begins{};
  };

  WorkTimes times;
  Effort effort;

  /// Computes when the miner begins and finishes. It may run in parallel for different miners.
  /// \param round is the key for the random draw of the miner's slowdown.
  void serve(const WorkExchange& exchange, const AssignedWork& work, Round round, const Start& start);
  /// Decides the outcome, on the coordinator's thread. It fills in `wait.times` itself. The record has no shards yet.
  [[nodiscard]] EndedAssignment judge(const WorkExchange& exchange, Wait wait, const UsualWork& usual) const;

  void serialize(Archive& archive) { archive(times, effort); }
};

}  // namespace stakemine::protocol
