// SPDX-License-Identifier: Apache-2.0
/// One assignment, from its miner's work to its entry in the WorkBook. Whole rounds, chunks and asynchronous runs all
/// use this, and differ only in when they send and how long they wait.
#pragma once

#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "protocol/work/node_faults.hpp"
#include "protocol/work/work_book.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::protocol {

class WorkExchange;

/// \param shards must outlive the result. \param share as in AssignedWork.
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
  Round round = 0;      ///< keys its slowdown
  double share = 1;     ///< as in AssignedWork, like the next one
  bool is_on_one_core = false;
  std::optional<std::uint64_t> model_bytes{};    ///< that it has to download; absent: the whole model
  VirtualTime from{};                            ///< when the deadline began
  std::optional<network::TcpConnections> tcp{};  ///< absent: as in a usual round
};

/// An assignment that has ended, and is not in the book yet.
struct EndedAssignment {
  AssignmentRecord record;
  Effort effort;
  double share_done = 0;

  /// Enters its computing once, and a record for each of its ranges.
  void enter(WorkBook& book, RoundState& round, std::span<const ShardRange> ranges) const;
  void serialize(Archive& archive) { archive(record, effort, share_done); }
};

struct OpenAssignment {
  struct Start {
    VirtualTime sent{}, begins{};
  };

  WorkTimes times;
  Effort effort;

  /// The miner's side. May run in parallel for different miners. \param round keys the miner's slowdown.
  void serve(const WorkExchange& exchange, const AssignedWork& work, Round round, const Start& start);
  /// The coordinator's side: decides the outcome. The record has no shards yet. \param wait without its `times`.
  [[nodiscard]] EndedAssignment judge(const WorkExchange& exchange, Wait wait, const UsualWork& usual) const;

  void serialize(Archive& archive) { archive(times, effort); }
};

}  // namespace stakemine::protocol
