// SPDX-License-Identifier: Apache-2.0
/// The results of a run, collected at its end. Each stage writes its own part.
#pragma once

#include "stakemine/incentive/payroll.hpp"
#include "stakemine/protocol/round_history.hpp"

#include "protocol/books/service_tally.hpp"
#include "protocol/privacy_setup.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

/// Totals over a run for each validator, [validators].
struct ValidatorTotals {
  std::vector<std::uint64_t> arrived;    ///< number of epochs in which its ratings arrived in time
  std::vector<std::uint64_t> evaluated;  ///< number of updates that it evaluated
  std::vector<double> trust;             ///< sum over epochs of the share of its ratings that the consensus accepted
  std::uint64_t epochs = 0;

  void serialize(Archive& archive) { archive(arrived, evaluated, trust, epochs); }
};

/// Totals over a run of the validators' votes on aggregates.
struct CommitTotals {
  std::uint64_t committed = 0, uncommitted = 0;  ///< rounds
  std::uint64_t forged = 0;                      ///< rounds that committed a digest other than that of the aggregate
  std::uint64_t attempts = 0;                    ///< number of proposals, several per round if some fail
  std::uint64_t timeouts = 0;                    ///< phases in which an expected vote did not arrive in time
  std::uint64_t equivocations = 0;  ///< contradictory votes that were detected, at most one per validator and round
  std::uint64_t violations = 0;     ///< rounds in which honest validators committed different digests
};

/// The work of one group of miners that one leader has dropped.
struct CensoredWork {
  std::uint32_t leader = 0;  ///< a validator's number
  std::string group{};
  std::uint64_t shards = 0;
  void serialize(Archive& archive) { archive(leader, group, shards); }
};

/// Totals over a run in which validators take turns as the coordinator.
struct LeaderTotals {
  std::uint64_t forgeries_committed = 0, forgeries_rejected = 0;
  std::uint64_t void_rounds = 0;
  std::uint64_t timeouts = 0;  ///< leaders that were given up
  std::uint64_t checks = 0;    ///< aggregates that single validators have recomputed
  double extra_s = 0;          ///< void rounds, and in the others: timeouts, transfers to validators, and checks
  double extra_bytes = 0;      ///< states, aggregates and updates that were sent to validators
  std::vector<std::uint64_t> checked_updates{};  ///< [validators]
  std::vector<CensoredWork> censored{};          ///< ordered by leader and group
  void serialize(Archive& archive) {
    archive(forgeries_committed, forgeries_rejected, void_rounds, timeouts, checks, extra_s, extra_bytes,
            checked_updates, censored);
  }
};

/// Totals over a run of verification, or of majorities of copies.
struct VerifiedWork {
  double accepted_shards = 0, wrong_shards = 0;  ///< the wrong ones are among the accepted ones
  std::uint64_t lone_quorums = 0;                ///< decisions in which all agreeing copies came from one miner
  std::uint64_t late_large_copies = 0;  ///< copies that did not arrive, and had over twice their miner's own shards

  void serialize(Archive& archive) { archive(accepted_shards, wrong_shards, lone_quorums, late_large_copies); }
};

/// Totals over a run of the chunks that were sent.
struct DispatchTotals {
  std::uint64_t chunks = 0;  ///< with copies
  std::uint64_t stolen_shards = 0, backup_shards = 0;
};

/// Totals over a run of what the rules for handing out work have cost.
struct Shortfalls {
  std::uint64_t stalled_shards = 0;  ///< lost because all miners that were left were overdue
  std::uint64_t missing_copies = 0;  ///< that were wanted, and for which there was no further miner
  std::uint64_t large_retries = 0;   ///< that were late, and had over twice their miner's own shards
  std::uint64_t late_ratings = 0;    ///< asynchronous: that have counted, although shared links made them late
  std::uint64_t late_oversized = 0;     ///< retries and copies above their miner's share that were late
  std::uint64_t late_transfers = 0;     ///< chunks that missed the deadline, although fewer shards would not have helped
  std::uint64_t late_copies = 0;        ///< chunks for verification that were still computed at their deadline
  std::uint64_t late_sums = 0;          ///< with `accumulate`
  std::uint64_t destroyed_held = 0;     ///< accepted shards whose miner crashed or left before its sum had arrived

  void serialize(Archive& archive) {
    archive(stalled_shards, missing_copies, large_retries, late_ratings);
    archive(late_oversized, late_transfers, late_copies);
    archive(late_sums, destroyed_held);
  }
};

/// Sums over the rounds of each miner's aggregation weight, [miners].
struct WeightTotals {
  std::vector<double> given{};   ///< as the weighting and the reputation gave it
  std::vector<double> shares{};  ///< as a share of its round's total weight, which is how it acts on the model

  void serialize(Archive& archive) { archive(given, shares); }
};

/// Real time that the coordinator spent in a stage.
struct StageTime {
  std::string_view stage;
  double wall_s = 0;
};

struct RunOutcome {
  // Totals over all rounds, [miners] unless stated otherwise.
  std::vector<std::uint64_t> shards;   ///< number of assigned shards
  std::vector<double> quota;           ///< exact number of shards to which the weights entitled each
  std::vector<std::uint64_t> results;  ///< number of completed assignments
  std::vector<double> compute_s;
  double work_flops = 0;                     ///< that was done for accepted updates; each shard counts once
  std::vector<double> shards_done;           ///< number of shards that each really worked on, with copies
  std::vector<std::uint64_t> failed_checks;  ///< number of updates that were found wrong; empty without verification
  std::vector<std::uint64_t> rewards, stakes_at_end;  ///< in units; stakes_at_end is empty if stakes did not change
  std::vector<double> contributions, contribution_errors;  ///< with standard errors; empty if not measured
  std::vector<double> reputations;                         ///< scores at the end; empty without reputations
  std::vector<std::uint64_t> validator_rewards;            ///< [validators]

  double largest_deviation = 0;   ///< maximum of |shards − quota| over all miners and rounds
  std::uint64_t newcomers = 0;    ///< number of new identities that miners have taken
  std::uint64_t evaluations = 0;  ///< number of model evaluations for measuring contributions
  incentive::LedgerTotals ledger;
  incentive::PayrollTotals flows;
  const incentive::Payroll* payroll = nullptr;  ///< valid as long as the ProtocolRun
  ValidatorTotals validator_totals;             ///< epochs = 0 if validators do not rate
  std::optional<CommitTotals> commits;          ///< absent if validators do not vote
  std::optional<PrivacyOutcome> privacy;        ///< absent without differential privacy
  std::optional<SecureAggregationOutcome> secure_aggregation;
  std::string failure;       ///< why no further round was possible; may be empty
  std::string last_refusal;  ///< why the model did not change in the last round in which it did not; may be empty

  std::vector<RoundRecord> rounds;  ///< the kept rounds (round_history.hpp)
  RoundTotals totals;
  std::vector<StageTime> stage_times;
  double streamed_compute_s = 0;  ///< part of aggregate_updates' time in which it computes the miners' streamed updates
  std::vector<std::uint64_t> selected{};  ///< [miners] rounds in which its rating got its update selected; may be empty
  std::optional<double> stop_value{};  ///< of the column that met ProtocolSetup::stop_when; absent if it was never met
  std::vector<std::uint64_t> vesting{};  ///< [miners] the part of `rewards` that is locked; empty without vesting
  OutcomeShards outcomes{};
  double useful_shards = 0, useful_flop = 0;  ///< that were really computed, and reached the model unforged
  /// [miners] the part of `compute_s` that falls to cores without a shard; empty if every miner has one core
  std::vector<double> idle_cores_s{};
  std::optional<double> median_commit_latency_s{};  ///< of all rounds, within 0.1 %; absent without a commit
  VerifiedWork verified{};
  std::uint64_t rounds_in_jail = 0;  ///< rounds without work, because all that could work were in jail
  std::optional<LeaderTotals> leaders{};  ///< absent with one trusted coordinator
  DispatchTotals dispatch{};
  Shortfalls shortfalls{};
  double destroyed_s = 0;  ///< the part of all `compute_s` whose outcome is `down` or `lost`
  WeightTotals weights{};  ///< empty unless a model is trained asynchronously, or by drawn clients
  std::optional<double> lost_work_share{};  ///< of the assigned work; absent if all shards count as equal work
  std::uint64_t given_up_shards = 0;  ///< asynchronous: the lost shards that have reached no round's buffer
  std::optional<ServiceTally> service{};  ///< absent unless the shards arrive over time
};

}  // namespace stakemine::protocol
