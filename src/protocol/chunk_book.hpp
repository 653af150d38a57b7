// SPDX-License-Identifier: Apache-2.0
/// Follows each chunk of a round from its message to its entry in the WorkBook, and measures the round.
#pragma once

#include "protocol/conversation.hpp"
#include "protocol/run_parts.hpp"

#include <optional>
#include <vector>

namespace stakemine::protocol {

/// For the coordinator's thread, except serve().
class ChunkBook {
 public:
  /// \param parts, round must outlive this.
  ChunkBook(RunParts& parts, RoundState& round, VirtualTime now);

  /// Adds a chunk to the round's plan, and returns its message.
  [[nodiscard]] Errand open(MinerIndex miner, ShardRange shards, VirtualTime now);
  /// Returns a message that asks whether the miner is there.
  [[nodiscard]] Errand probe(MinerIndex miner, Duration timeout, VirtualTime now);
  /// Whether the miner's own machine and link need the whole deadline for this chunk.
  [[nodiscard]] bool is_too_slow(const Errand& errand) const;
  void prefetch(MinerIndex miner) const;
  /// As Conversation::serve().
  [[nodiscard]] std::optional<Duration> serve(const Errand& errand, VirtualTime arrival);
  /// As Conversation::correct_end().
  void correct_end(const Errand& errand, VirtualTime done);
  /// \param outcome `counted` or `not_needed`.
  void arrive(const Errand& errand, WorkOutcome outcome, VirtualTime now);
  /// Ends the wait for the miner's chunk. \param otherwise as in Wait.
  void stop_waiting(MinerIndex miner, WorkOutcome otherwise, VirtualTime now);
  /// Enters the chunks without a response, once no miner is served any more. Returns the updates that count, ascending.
  [[nodiscard]] std::vector<std::size_t> close(VirtualTime now);
  /// The updates that miners have finished, but that do not count. Empty with `reassign`, which reuses their places.
  [[nodiscard]] const std::vector<std::size_t>& finished_in_vain() const { return in_vain_; }

 private:
  enum class Model : std::uint8_t { none, of_last_round, present };
  struct Miner {
    // These describe its latest chunk. serve() writes `wait.times` and `effort`.
    Wait wait{};
    Effort effort{};
    ShardRange shards{};
    std::uint64_t bytes = 0;
    std::size_t update = 0;
    VirtualTime probed{};  // when its latest probe was sent
    bool is_entered = true;
    Model model = Model::of_last_round;
    // These are sums over the round.
    std::uint64_t chunks = 0, errands = 0;
    double compute_s = 0, transfer_s = 0;
  };

  [[nodiscard]] std::uint64_t bytes_of(MinerIndex miner, ShardRange shards) const;
  [[nodiscard]] Effort effort_of(const Errand& errand) const;
  [[nodiscard]] double transfers_s(const Errand& errand) const;
  [[nodiscard]] std::uint64_t next_tag(Miner& own);
  [[nodiscard]] std::size_t add_to_plan(MinerIndex miner, ShardRange shards);
  void enter_if_missing(Miner& own);
  void enter(Miner& own, AssignmentRecord record);
  void show(const Miner& own, EndedWork work) const;

  RunParts& parts_;
  RoundState& round_;
  std::optional<Duration> deadline_;
  std::vector<Miner> miners_;
  std::vector<bool> is_counted_;  // [updates]
  std::vector<std::size_t> in_vain_;
  std::vector<std::size_t> vacant_;  // places in the plan
  std::uint64_t errands_ = 0;
  VirtualTime last_counted_;
};

}  // namespace stakemine::protocol
