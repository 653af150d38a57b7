// SPDX-License-Identifier: Apache-2.0
/// The data of the current round, which the stages share. Each stage reads the results of earlier stages and adds its
/// own.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/protocol/round_record.hpp"
#include "stakemine/protocol/update_store.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include "protocol/round_stage.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

class CriticalPath;
class RequestConversation;
class RequestGate;
struct VirtualCarrier;

/// An offence for which settle_payments slashes stake.
struct RoundOffence {
  /// Offences are slashed in this order.
  enum class Kind { invalid_update, wrong_update, equivocation, forgery } kind = Kind::invalid_update;
  std::uint32_t holder = 0;  ///< account of the offender: miner i has account i, validator v has number of miners + v
  bool failed_check = false;  ///< verification found the update wrong; if it is invalid too, the higher penalty counts
  double share = 1;           ///< with pieces: the share of the miner's checked shards that were outvoted
  bool is_drawn = true;       ///< with that probability; penalties that cannot be divided apply only then
};

/// One update for each miner, merged from all of its copies, whether or not they entered the aggregate.
struct DeliveredCopies {
  WorkPlan plan;
  UpdateStore updates;
};

/// The updates that several miners of an asynchronous run have computed on the same shards and the same model.
struct GatheredCopies {
  std::vector<std::size_t> updates;
  double draw = 0;  ///< for Verification::judge()
};

/// The comments name the stages that write each part; src/protocol/build_pipeline.cpp has their order. Asynchronous
/// runs have no assign_work and no collect_updates: AsynchronousCoordinator writes their parts.
struct RoundState {
  RoundState(Workload& workload, UpdateStorage storage);

  // Written by the coordinator:
  Round number = 0;  ///< counts from 1; 0 before the first round
  VirtualTime began{};
  std::size_t stage = 0;  ///< index of the current stage
  Request request;        ///< the last request of the current stage
  VirtualTime request_sent{};
  std::shared_ptr<RequestGate> gate;  ///< lets nodes use this state only while their request is open
  std::function<void()> before_stage;  ///< on real threads, it reads the clock; else null
  const VirtualCarrier* carrier = nullptr;  ///< of conversations in virtual time
  RequestConversation* single_messages = nullptr;  ///< for a request that the engine does not scatter
  CriticalPath* path = nullptr;                    ///< learns what each request has waited for; may be null

  // Written by assign_work. collect_updates and verify_updates append reassigned work and copies, and remove updates
  // that are missing or wrong.
  WorkPlan plan;            ///< one entry per update: its miner, its shards and its weight in the aggregate
  Assignments assignments;  ///< the messages of the current request for updates; each asks for one or more updates
  UpdateStore updates;      ///< the updates, with the same indices as in the plan

  // Written by assign_work:
  /// [miners] 1: an intermittent attacker that behaves honestly in this round. Empty if there are no such attackers.
  std::vector<std::uint8_t> paused_attackers;

  // Written by collect_updates:
  std::vector<VirtualTime> copy_arrivals;  ///< [updates] with replication, when each has arrived

  // Written by collect_updates or secure_aggregation, and again by verify_updates:
  bool one_update_per_miner = true;          ///< if false, aggregate_updates first merges the updates of each miner
  std::vector<std::uint64_t> accepted_work;  ///< [miners] number of shards for which each is paid
  /// The miners whose work has counted at some point of the round, in any order. It is complete if few_have_worked().
  std::vector<MinerIndex> workers;

  // Written by assign_work and verify_updates:
  std::string_view why_no_update;  ///< the cause, if the plan is empty in the end; empty: updates were lost or late

  // Written by AsynchronousCoordinator if updates are verified:
  Matrix true_updates;  ///< [updates, parameters] what honest miners would have sent, on the models that they had
  std::vector<GatheredCopies> gathered;  ///< all updates, by the work that they repeat; empty without copies

  // Written by secure_aggregation:
  std::string refusal;  ///< why the round was given up; empty if it was not
  /// Combines the updates instead of the aggregation rule; may be null.
  std::function<aggregation::Aggregate(RoundState&, const aggregation::Updates&)> combine;

  // Written by verify_updates:
  std::vector<MinerIndex> new_identities;  ///< miners that have taken a new identity in this round, ascending

  // Written by verify_updates, aggregate_updates and commit_aggregate:
  std::vector<RoundOffence> offences;

  // Written by commit_aggregate:
  std::vector<std::uint32_t> missed_votes;  ///< validators that failed to vote, ascending

  // Written by close_collection, if shards are replicated and pay depends on single updates:
  std::optional<DeliveredCopies> copies;

  // Written by aggregate_updates. protect_aggregate adds noise; commit_aggregate clears the result if the vote fails.
  // Before aggregate_updates runs, this is the aggregate of the last round, which attackers remember.
  aggregation::Aggregate aggregate;

  // Written by rate_miners at the end of an epoch:
  std::vector<std::uint64_t> consensus_rewards;  ///< [miners + validators] shares of the emission, in units of money

  // Written by measure_contributions:
  std::vector<double> contributions;  ///< [miners + validators] quality or contribution of each miner's update

  // Kept from round to round:
  Round finished = 0;           ///< number of finished rounds
  std::vector<double> stage_s;  ///< [stages] real time that the coordinator has spent in each
  /// [miners] number of checks passed since the last failure, written by verify_updates; empty without verification
  std::vector<std::uint64_t> checks_passed;
  std::string last_refusal;  ///< why the latest round that left the model unchanged did so
  bool ends_run = false;     ///< the privacy budget allows no further round, or nobody can work any more
  std::string failure;       ///< why the run ends early; empty if the privacy budget ends it

  RoundRecord record;  ///< this round's row of rounds.csv; the stages add their metrics

  /// Starts the next round.
  void begin_next(VirtualTime now);
  /// Adds to a miner's accepted work, which must have its size.
  void accept_work(MinerIndex miner, std::uint64_t shards) {
    if (accepted_work[miner] == 0 && few_have_worked()) workers.push_back(miner);
    accepted_work[miner] += shards;
  }
  /// Whether at most a sixteenth of more than 1,000 miners have worked. The books then visit only these.
  [[nodiscard]] bool few_have_worked() const {
    return accepted_work.size() > 1000 && 16 * workers.size() <= accepted_work.size();
  }
  /// Saves or restores the state between rounds.
  void serialize(Archive& archive) {
    archive(finished, stage_s, aggregate.result, last_refusal, checks_passed, ends_run, failure);
  }
  /// The updates by which miners are rated and paid.
  [[nodiscard]] const WorkPlan& rated_plan() const { return copies ? copies->plan : plan; }
  [[nodiscard]] const UpdateStore& rated_updates() const { return copies ? copies->updates : updates; }
  [[nodiscard]] bool is_paused_attacker(MinerIndex miner) const {
    return !paused_attackers.empty() && paused_attackers[miner] != 0;
  }
};

}  // namespace stakemine::protocol
