// SPDX-License-Identifier: Apache-2.0
/// Decides the outcome of an assignment that has ended, and enters it in the WorkBook. Whole rounds, chunks and
/// asynchronous runs all use this code. They differ only in when they send, and in how long they wait.
///
/// A miner is not always to blame if a sized chunk is late. The late chunk counts as the miner's downtime only if a
/// typical miner with the same weight would have finished it in time. A typical miner is one with the median ratio of
/// speed to weight.
#pragma once

#include "stakemine/network/tcp_config.hpp"

#include "protocol/books/node_faults.hpp"
#include "protocol/books/open_assignment.hpp"
#include "protocol/books/work_book.hpp"
#include "protocol/miner.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::protocol {

/// With /protocol/accumulate, a miner answers each assignment with a receipt of this size.
inline constexpr std::uint64_t kReceiptBytes = 256;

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
  double share_done = 0;  ///< the share of the effort that the miner has spent

  /// Lets the record begin at `assigned`, from when the assignment has waited for its miner's set-up. Unless it was
  /// released, and judged as sent at that time, it has waited to its end.
  void add_setup_wait(VirtualTime assigned, bool is_released) {
    record.setup_wait = (is_released ? record.sent : record.ended) - assigned;
    record.sent = assigned;
  }
  /// Enters the computing time once, and one record for each range of shards.
  void enter(WorkBook& book, RoundState& round, std::span<const ShardRange> ranges) const;
  void serialize(Archive& archive) { archive(record, effort, share_done); }
};

/// Only the coordinator's thread may use this class.
class AssignmentJudge {
 public:
  /// Says how assignments and their responses travel.
  struct Messages {
    engine::Travelling travelling = engine::Travelling::both;
    network::TcpConnections tcp{};
    bool pass_aggregators = false;  ///< whether they go through a tree of aggregators
    bool are_receipts = false;      ///< whether responses are receipts instead of updates (ProtocolConfig::accumulate)
  };
  /// \param miners must outlive this.
  AssignmentJudge(const MinerParts& miners, const Messages& messages) : miners_(miners), messages_(messages) {}

  /// Decides the outcome. It fills in `wait.times` itself. The record has no shards yet.
  [[nodiscard]] EndedAssignment decide(const OpenAssignment& open, Wait wait, const UsualWork& usual) const;

 private:
  /// Returns how long each step of the usual work takes if the miner has its link to itself.
  [[nodiscard]] TimesAlone times_alone(MinerIndex miner, const UsualWork& usual) const;

  const MinerParts& miners_;
  Messages messages_;
};

}  // namespace stakemine::protocol
