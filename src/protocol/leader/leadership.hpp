// SPDX-License-Identifier: Apache-2.0
/// Holds shared state if validators take turns as the coordinator (docs/trust/leaders.md). The coordinator's actor
/// stays, and acts for the leader of the round.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/consensus/consensus_rule.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "protocol/books/downtime.hpp"
#include "protocol/run_outcome.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::protocol {

/// What a validator knows of the round's aggregate. It is `undecided` if the vote has begun during its check.
enum class Opinion : std::uint8_t { none, approves, objects, undecided };

struct LedRound {
  std::optional<std::uint32_t> leader{};  ///< absent if none was found
  VirtualTime fails = kNever;             ///< when it crashes, leaves or begins a long pause; may be after the round
  VirtualTime proposed{};                 ///< when it began to send the aggregate
  std::vector<Opinion> opinions{};        ///< [validators]; empty if there is no proposal
  std::vector<double> last_aggregate{};   ///< of the round before, if the leader forges
  Duration extra{};                       ///< time so far that a trusted coordinator would not have needed
  WorkPlan accepted{};                    ///< the workload learns of it with the commit
  std::uint32_t successor = 0;            ///< finishes the term if the leader fails or is caught forging
  bool is_forged = false;
  bool is_refuted = false;  ///< the stake that objects leaves no quorum
  bool is_committed = false;

  [[nodiscard]] bool has_leader_at(VirtualTime now) const { return leader && now < fails; }
  /// Whether a further attempt to commit the aggregate makes sense. That needs a proposal and a leader. A refuted
  /// aggregate gets only one attempt.
  [[nodiscard]] bool may_vote(std::uint64_t failed_attempts, VirtualTime now) const {
    return !opinions.empty() && has_leader_at(now) && (failed_attempts == 0 || !is_refuted);
  }
};

/// Saves, at the start of a round, the state that the leader changes before the vote. A void round restores it.
struct CommittedState {
  aggregation::Memory rule_memory;
  std::optional<Downtime> downtime;
  std::vector<double> accepted_flops;
  double surviving_s = 0;   ///< as in WorkBook
  std::string reputations;  ///< the bytes of an archive
  std::vector<std::uint64_t> checks_passed;
};

struct Leadership {
  Leadership(const consensus::LeaderOptions& its_options, std::uint32_t validators)
      : options(its_options),
        timeout(std::max(Duration{1}, duration_from_seconds(its_options.timeout_s))),
        is_behind(validators) {
    totals.checked_updates.resize(validators);
  }

  /// When the others give up the round's leader.
  [[nodiscard]] VirtualTime given_up_at() const { return round.fails == kNever ? kNever : later(round.fails, timeout); }
  void serialize(Archive& archive) { archive(is_behind, void_in_epoch, transfers, totals); }

  consensus::LeaderOptions options;
  Duration timeout;
  LedRound round;
  std::uint32_t term_leader = 0;  ///< is tried first in the next round of the term; ElectLeader saves it
  CommittedState committed;
  std::vector<std::uint8_t> is_behind;  ///< [validators] 1: it lacks a committed aggregate
  std::uint64_t void_in_epoch = 0;      ///< rounds
  std::uint64_t transfers = 0;          ///< numbers the requests of ValidatorTransfer
  LeaderTotals totals;
};

}  // namespace stakemine::protocol
