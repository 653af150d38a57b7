// SPDX-License-Identifier: Apache-2.0
/// Puts the shards of a round into queues, from which the Dispatcher hands them out in chunks (/protocol/dispatch). It
/// takes the place of collect_updates, and fills the columns of that stage.
///
/// With allocation by reputation, a miner that has failed a check may not steal, unless no other miner is left.
#pragma once

#include "protocol/dispatch/chunk_queues.hpp"
#include "protocol/dispatch/dispatcher.hpp"
#include "protocol/dispatch/request_queue.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/run_parts.hpp"

#include <optional>
#include <vector>

namespace stakemine::protocol {

class DispatchChunks final : public RoundStage {
 public:
  static constexpr bool kReadsUpdates = true;  // The chunks of a miner are merged.

  /// \param parts must outlive this.
  explicit DispatchChunks(RunParts& parts);

  [[nodiscard]] std::string_view name() const override { return "dispatch_chunks"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override;
  void serialize(Archive& archive) override;
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  /// Returns the miners that may work or may join, also if the allocation gives them nothing, in a drawn order. For
  /// the queue "guided", larger weights come first. \param allocated [miners].
  [[nodiscard]] std::vector<MinerIndex> draw_order(std::span<const ShardRange> allocated, Round round,
                                                   VirtualTime now) const;
  /// These two fill the round's queue, and return the request that empties it. \param allocation [places].
  [[nodiscard]] Request hand_out_chunks(std::span<const ShardRange> allocation, std::uint64_t shards, VirtualTime now);
  [[nodiscard]] Request serve_requests(std::span<const ShardRange> allocation, const RoundState& round,
                                       VirtualTime now);
  /// A miner that was silent for the whole round has missed the shards that were allocated to it.
  void count_silence_as_downtime();

  RunParts& parts_;
  DispatchTotals totals_;
  std::optional<ServiceTally> service_;  // absent unless the shards arrive over time
  // These members describe the current round.
  std::optional<ChunkQueues> queues_;
  std::optional<RequestQueue> requests_;  // takes their place in a service
  std::optional<Dispatcher> dispatcher_;
};

}  // namespace stakemine::protocol
