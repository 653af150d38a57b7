// SPDX-License-Identifier: Apache-2.0
/// The part of a run's summary about votes and leaders.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// The work of one group of miners that one leader has dropped.
struct CensoredReport {
  std::uint32_t leader = 0;  ///< a validator's number
  std::string group{};
  std::uint64_t shards = 0;
};

/// What leaders cost beside one trusted coordinator. See protocol::LeaderTotals.
struct LeaderReport {
  std::uint64_t void_rounds = 0, timeouts = 0, checks = 0, censored_shards = 0;
  double extra_s = 0, extra_bytes = 0;
  double check_cost = 0;  ///< tokens
  std::vector<CensoredReport> censored{};
};

/// Results of the validators' votes on the rounds' aggregates.
struct QuorumReport {
  std::uint64_t validators = 0;
  double byzantine_stake_share = 0;  ///< stake share of silent and equivocating validators, at the beginning
  std::uint64_t committed = 0, uncommitted = 0;
  std::uint64_t forged = 0;             ///< rounds that committed a digest other than that of the aggregate
  std::uint64_t attempts = 0;           ///< number of proposals over all rounds
  std::uint64_t timeouts = 0;           ///< phases in which an expected vote did not arrive in time
  std::uint64_t equivocations = 0;      ///< contradictory votes detected, at most one per validator and round
  std::uint64_t safety_violations = 0;  ///< rounds in which honest validators committed different digests
  /// Time from the aggregate to the quorum of precommits, over the rounds that committed.
  std::optional<double> latency_mean_s, latency_median_s, latency_largest_s;
  bool has_leaders = false;  ///< whether the members below apply
  std::uint64_t forgeries_committed = 0, forgeries_rejected = 0;
  LeaderReport leaders{};
};

}  // namespace stakemine::experiment
