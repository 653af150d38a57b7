// SPDX-License-Identifier: Apache-2.0
/// The config section "consensus": what validators do. With `{"type": "yuma", "rounds_per_epoch": 4, …}` they send
/// ratings, which determine rewards. With `{"type": "quorum", "timeout": "500 ms"}` they vote on the aggregate of each
/// round.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/consensus/yuma.hpp"
#include "stakemine/core/time.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

namespace stakemine::consensus {

/// What a validator's evaluation of a miner's latest update stands for: that update alone, or all of the miner's
/// accepted work in the epoch.
enum class RatedWork { latest, epoch };
[[nodiscard]] std::span<const std::pair<std::string_view, RatedWork>> enum_names(RatedWork);

/// The link that a leader has for the coordinator's messages: that of the network's hub, or its own.
enum class LeaderLink { hub, own };
[[nodiscard]] std::span<const std::pair<std::string_view, LeaderLink>> enum_names(LeaderLink);

/// Whose transfers and checks a vote waits for: those of all validators that are up, or those of a quorum.
enum class VoteAfter { all, quorum };
[[nodiscard]] std::span<const std::pair<std::string_view, VoteAfter>> enum_names(VoteAfter);

/// How ratings are collected and turned into rewards.
struct RatingOptions {
  std::uint64_t rounds_per_epoch = 1;  ///< validators rate in the last round of an epoch
  std::uint64_t reveal_epochs = 0;     ///< additional epochs for which ratings stay hidden from copiers
  std::optional<std::uint64_t>
      permits;  ///< number of validators with voting power, those with the most stake; nullopt: all
  /// After more epochs than this without ratings in time, a validator loses its voting power; nullopt: never.
  std::optional<std::uint64_t> activity_cutoff;
  std::optional<Duration> deadline;  ///< time limit for ratings; nullopt: wait for all
  YumaOptions yuma;
  /// Number of epochs in which a rating counts unless the validator rates the miner again; nullopt: no limit.
  std::optional<std::uint64_t> rating_epochs = std::nullopt;
  RatedWork rated_work = RatedWork::epoch;
};

/// How validators take turns as the coordinator.
struct LeaderOptions {
  std::uint64_t term = 1;  ///< ≥ 1; number of rounds in a turn
  double timeout_s = 5;    ///< > 0; after this time without a sign of the leader, the others give it up
  double check = 1;        ///< in [0, 1]; probability with which an honest validator recomputes an aggregate
  LeaderLink link = LeaderLink::own;
  VoteAfter vote_after = VoteAfter::all;
  static const config::ObjectDescription& description();
};

/// How votes on an aggregate are collected.
struct QuorumOptions {
  double timeout_s = 1;         ///< > 0; time limit of each phase of votes
  std::uint64_t attempts = 10;  ///< ≥ 1; maximum number of proposers in a round
  double timeout_step_s = 0.5;  ///< ≥ 0; added to the time limit with each further proposer
  std::optional<LeaderOptions> leader{};  ///< absent: one trusted coordinator
  static const config::ObjectDescription& description();
};

/// A kind of consensus. Immutable; thread-safe.
class ConsensusRule {
 public:
  virtual ~ConsensusRule() = default;
  [[nodiscard]] static const config::Family<ConsensusRule>& family();

  /// How validators rate miners; nullopt: they don't.
  [[nodiscard]] virtual std::optional<RatingOptions> ratings() const = 0;
  /// How validators vote on aggregates; nullopt: they don't.
  [[nodiscard]] virtual std::optional<QuorumOptions> vote_options() const = 0;
};

/// Votes on the digest of each round's aggregate, which two thirds of the stake must commit (quorum.hpp).
class QuorumRule final : public ConsensusRule {
 public:
  using Options = QuorumOptions;
  explicit QuorumRule(const Options& options) : options_(options) {}
  [[nodiscard]] std::optional<RatingOptions> ratings() const override { return std::nullopt; }
  [[nodiscard]] std::optional<QuorumOptions> vote_options() const override { return options_; }

 private:
  Options options_;
};

/// Yuma consensus (yuma.hpp).
class YumaRule final : public ConsensusRule {
 public:
  struct Options {
    YumaVariant variant = YumaOptions{}.variant;
    std::uint64_t rounds_per_epoch = 1;  ///< ≥ 1
    double kappa = YumaOptions{}.kappa;
    double bonds_penalty = YumaOptions{}.bonds_penalty;
    double bonds_moving_average = YumaOptions{}.bonds_moving_average;
    std::optional<LiquidAlpha> liquid_alpha;
    YumaArithmetic arithmetic = YumaOptions{}.arithmetic;
    std::optional<std::uint64_t> permits;
    std::optional<std::uint64_t> activity_cutoff;
    std::uint64_t commit_reveal_epochs = 0;
    std::optional<double> rating_deadline_s;
    std::optional<QuorumOptions> quorum;
    std::optional<std::uint64_t> rating_epochs = std::nullopt;  ///< ≥ 1
    RatedWork rated_work = RatedWork::epoch;
    static const config::ObjectDescription& description();
  };
  explicit YumaRule(const Options& options) : options_(options) {}
  [[nodiscard]] std::optional<RatingOptions> ratings() const override;
  [[nodiscard]] std::optional<QuorumOptions> vote_options() const override { return options_.quorum; }

 private:
  Options options_;
};

}  // namespace stakemine::consensus
