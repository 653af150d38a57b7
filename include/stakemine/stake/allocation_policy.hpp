// SPDX-License-Identifier: Apache-2.0
/// Your own scheduler: a policy decides who gets how many shards, from what has happened so far.
///
///     class SkipLate final : public stakemine::stake::AllocationPolicy {
///       void weigh(const stakemine::stake::AllocationRound& round, std::span<double> weights) override {
///         for (const auto& work : round.ended)
///           if (work.outcome == stakemine::stake::WorkOutcome::late) weights[work.miner] /= 2;
///       }
///     };
///
/// The simulator keeps the books, so no policy can lose or double a shard, or give work to an excluded miner. An
/// exception, an illegal number, or work that is never handed out ends the run with an error.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/random.hpp"

#include <cstdint>
#include <span>

namespace stakemine::stake {

/// How an assignment has ended. Only `counted` work is paid as work.
enum class WorkOutcome : std::uint8_t {
  counted,     ///< it was accepted: for the aggregate, or as a copy that arrived in time
  not_needed,  ///< a quorum or another copy ended the wait first, or the run ended
  late,        ///< a time limit came first
  down,        ///< its miner crashed or left
  lost,        ///< a message was lost, or an aggregator, the hub or secure aggregation failed
  rejected,    ///< verification or screening refused it
};

/// An assignment that has ended.
struct PastAssignment {
  MinerIndex miner = 0;
  std::uint64_t shards = 0;
  double sent_s = 0;
  double time_s = 0;     ///< from then until its update arrived, or until the coordinator gave it up
  double compute_s = 0;  ///< the part of this time that the miner reports as computing; 0 if no update arrived
  WorkOutcome outcome = WorkOutcome::counted;

  void serialize(Archive& archive) { archive(miner, shards, sent_s, time_s, compute_s, outcome); }
};

/// What the coordinator knows. The lists with n entries are indexed by miner. All are valid only during the call.
struct AllocationRound {
  Round round = 0;                        ///< counts from 1
  double now_s = 0;                       ///< since the start of the run
  std::uint64_t shards = 0;               ///< of the whole round
  std::span<const double> tokens;         ///< [n] the stakes that count now, with what is delegated
  std::span<const double> cores;          ///< [n]
  std::span<const double> reputation;     ///< [n] scores in [0, 1]; empty without /protocol/reputation
  std::span<const std::uint8_t> present;  ///< [n] 1 for the miners that can get work now
  /// In weigh(): the assignments that have ended since its last call, with their final outcomes. In chunk(): those of
  /// this round that have ended since its last call; verification may still reject them.
  std::span<const PastAssignment> ended;
  KeyedRandom& random;  ///< its numbers depend only on the seed and the round
};

/// Sets the weights by which shards are divided (/allocation/policy). Each run makes its own object, and calls it on
/// the coordinator's thread only. So it may keep state in its members, but not in global variables.
class AllocationPolicy {
 public:
  virtual ~AllocationPolicy() = default;
  [[nodiscard]] static const config::Family<AllocationPolicy>& family();

  /// Is called before each round. An asynchronous run calls it whenever about as many assignments have ended as it has
  /// miners with work. \param[in,out] weights [n] at first the shares that the config gives, which add up to 1. Leave
  /// numbers that are finite and ≥ 0, of which one is positive for a miner that is present. Only their ratios matter.
  virtual void weigh(const AllocationRound& round, std::span<double> weights) = 0;
  /// Lists the members that a checkpoint must keep: `archive(speeds_, failures_);`.
  virtual void serialize(Archive& /*archive*/) {}
};

/// A miner that asks for its next chunk.
struct FreeMiner {
  MinerIndex miner = 0;
  double share = 0;             ///< its part of the weights of all miners that are present, in (0, 1]
  std::uint64_t cores = 1;      ///< that will compute this chunk
  std::uint64_t waiting = 0;    ///< the shards of the round that wait, or those from which a backup is cut; ≥ 1
  std::uint64_t under_way = 0;  ///< the chunks for which the coordinator waits
  std::uint64_t usual = 0;      ///< the shards that /protocol/dispatch would give it
};

/// A policy that also chooses the size of each chunk. It needs /protocol/dispatch.
class ChunkPolicy : public AllocationPolicy {
 public:
  void weigh(const AllocationRound& /*round*/, std::span<double> /*weights*/) override {}
  /// Returns the shards of the miner's next chunk, ≥ 0. The chunk is smaller if its queue has fewer, after a missed
  /// deadline, or if /protocol/pieces limits checked results. A backup is sized like any chunk; replicas and checks
  /// have the size of their original. With 0, the miner stays idle. It is asked again when no chunk is under way, or
  /// when a quarter of the weights has failed or left.
  [[nodiscard]] virtual std::int64_t chunk(const AllocationRound& round, const FreeMiner& free) = 0;
};

}  // namespace stakemine::stake
