// SPDX-License-Identifier: Apache-2.0
/// The objects that the stages of a run share.
#pragma once

#include "stakemine/incentive/payroll.hpp"
#include "stakemine/protocol/reputations.hpp"
#include "stakemine/protocol/workload.hpp"

#include "protocol/assigner.hpp"
#include "protocol/books/downtime.hpp"
#include "protocol/books/ended_assignment.hpp"
#include "protocol/books/miner_setups.hpp"
#include "protocol/books/work_tally.hpp"
#include "protocol/differential_privacy.hpp"
#include "protocol/dispatch/extra_work.hpp"
#include "protocol/dispatch/miner_speeds.hpp"
#include "protocol/dispatch/presence.hpp"
#include "protocol/dispatch/silences.hpp"
#include "protocol/leader/leadership.hpp"
#include "protocol/miner.hpp"
#include "protocol/miner_clocks.hpp"
#include "protocol/protocol_run.hpp"
#include "protocol/round_aggregator.hpp"
#include "protocol/waits/critical_path.hpp"
#include "protocol/work_exchange.hpp"
#include "stake/capped_stakes.hpp"

#include <optional>

namespace stakemine::protocol {

class Dispatcher;
class Post;

struct RunParts {
  /// \param run_workload must outlive this.
  RunParts(const ProtocolSetup& run_setup, Workload& run_workload);

  ProtocolSetup setup;
  const Population& population;
  Workload& workload;
  Post* post = nullptr;              ///< carries the messages of an asynchronous run
  Dispatcher* dispatcher = nullptr;  ///< hands out the chunks of this round; null without `dispatch`
  Assigner assigner;
  NodeFaults faults;
  std::optional<Downtime> downtime;  ///< absent unless downtime costs stake or pay
  std::optional<Scheduler> scheduler;  ///< absent without a policy and the queue "guided"
  WorkBook book;
  std::optional<MinerClocks> clocks;  ///< absent if the coordinator's messages begin and end each miner's work
  MinerParts miners;
  AssignmentJudge judge;
  WorkTally tally;
  WorkExchange exchange;
  RoundAggregator aggregator;
  incentive::Payroll payroll;              ///< accounts of the miners, followed by those of the validators
  std::optional<MinerSpeeds> speeds;       ///< absent unless work follows speed
  Presence presence;
  std::optional<Silences> silences;        ///< absent without heartbeats
  std::optional<Reputations> reputations;  ///< absent unless configured
  std::optional<DifferentialPrivacy> differential_privacy;  ///< absent unless updates are clipped
  std::optional<Leadership> leadership;                     ///< absent with one trusted coordinator
  std::optional<MinerSetups> miner_setups;                  ///< absent without /task/setup
  CriticalPath path{*this};
  ExtraWork extra_work{*this};

  [[nodiscard]] Miner miner(MinerIndex index) const { return {miners, index}; }
  /// The miner that gets assignment `target` of the round's current request.
  [[nodiscard]] Miner recipient(const RoundState& round, std::size_t target) const {
    return miner(miner_of(round.assignments.actor[target]));
  }
  /// The shards that the round has assigned, and on which the plan has no update.
  [[nodiscard]] std::uint64_t lost_shards(const WorkPlan& plan) const;
  /// [miners] the stakes by which these miners share checks and pieces.
  [[nodiscard]] stake::CappedStakes capped_stakes(std::span<const MinerIndex> among) const;
  /// Whether the validator had left when the round began. It then has no turn and no vote in this round.
  [[nodiscard]] bool has_left(std::uint32_t validator, const RoundState& round) const;
  /// [validators] their voting power in this round, scaled to 62 bits.
  [[nodiscard]] std::vector<std::uint64_t> voting_stakes(const RoundState& round) const;
  /// Tells the workload which updates count. With leaders, that waits for the commit.
  void accept(const WorkPlan& plan);
  /// How long the coordinator needs from `now` on for computing that takes so long. A leader's pauses interrupt it.
  [[nodiscard]] Duration coordinator_time(VirtualTime now, Duration takes) const;
  /// What a tie is about.
  enum class Tie : std::uint8_t { stake, arrival, copy, turn };
  /// The seed that orders equal miners (core/tie_rank.hpp); never 0. \param number of the round, request or draw.
  [[nodiscard]] std::uint64_t tie_seed(Tie tie, std::uint64_t number) const;
  /// How long the miner computes a chunk with so many shards of the mean length, without a slowdown.
  [[nodiscard]] double usual_compute_s(MinerIndex miner, ShardRange shards) const;
  /// The miner's connection for a chunk with these messages. It pauses while the miner computes that chunk.
  [[nodiscard]] network::TcpConnections connection_of_chunk(MinerIndex miner, ShardRange shards,
                                                            network::UsualBytes bytes) const;
  /// The scheduler if it chooses the sizes of chunks, else null.
  [[nodiscard]] Scheduler* chunk_sizes() { return scheduler && scheduler->sizes_chunks() ? &*scheduler : nullptr; }
  /// The reputations if they affect this, else null.
  [[nodiscard]] const Reputations* reputations_for(AppliesTo what) const {
    return reputations && reputations->applies_to(what) ? &*reputations : nullptr;
  }
  /// [miners] the scores of the reputations; empty without them.
  [[nodiscard]] std::span<const double> reputation_scores() const {
    return reputations ? reputations->scores() : std::span<const double>{};
  }
};

}  // namespace stakemine::protocol
