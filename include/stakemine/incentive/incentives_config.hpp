// SPDX-License-Identifier: Apache-2.0
/// The config section "incentives": `{"emission_per_epoch": 1000000000, "reward": "work", "compound": true}`.
#pragma once

#include "stakemine/config/quantity.hpp"
#include "stakemine/config/schedule.hpp"
#include "stakemine/incentive/ledger.hpp"
#include "stakemine/incentive/reward.hpp"
#include "stakemine/incentive/slashing.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::incentive {

/// Fee that the network keeps of every payment.
struct FeeConfig {
  double share = 0.01;  ///< of each payment, in [0, 1]
  Sink to = Sink::burn;
  static const config::ObjectDescription& description();
};

/// Penalties of offences.
struct SlashingConfig {
  double invalid_result = 0;  ///< share of the stake, for an update that is not finite
  double wrong_result = 0;    ///< share of the stake, for each update that verification finds wrong
  double equivocation = 0;    ///< share of a validator's stake, for contradicting votes in a round
  SlashingOptions correlated{.correlation = 0};
  std::uint64_t jail_rounds = 0;  ///< rounds without work and voting power after an offence
  Sink to = Sink::burn;
  double downtime = 0;         ///< share of the stake, for each epoch in which a miner is down
  double missed_share = 0.05;  ///< a miner is down if more than this share of its shards did not arrive in time
  double missed_votes = 0;     ///< share of a validator's stake, for each epoch in which it misses too many votes
  std::optional<double> forgery{};  ///< share of a leader's stake, for a forged aggregate that is rejected; absent: 0
  std::optional<bool> jail_absent{};  ///< whether downtime and missed votes bring jail without a slash; absent: false
  static const config::ObjectDescription& description();

  [[nodiscard]] bool punishes_downtime() const { return downtime > 0 || jail_absent.value_or(false); }
  [[nodiscard]] bool punishes_missed_votes() const { return missed_votes > 0 || jail_absent.value_or(false); }
};

/// Members of a group withdraw stake.
struct WithdrawalConfig {
  std::string group;
  std::uint64_t round = 1;  ///< at the end of this round
  double share = 1;         ///< share of each member's stake at that time, in (0, 1]
  static const config::ObjectDescription& description();
};

/// A group of delegators.
struct DelegatorGroup {
  std::string name;                    ///< default: "delegators<index>", counted over all delegation
  std::optional<std::uint64_t> count;  ///< default: the length of the stake's list, else 1
  config::Quantity stake = 1.0;        ///< tokens of each
  static const config::ObjectDescription& description();
  [[nodiscard]] std::uint64_t size() const;
};

/// Delegators that lend stake to each member of a group.
struct DelegationConfig {
  std::string to;         ///< a group of miners or validators
  double commission = 0;  ///< the member's share of what delegated stake earns, in [0, 1]
  std::vector<DelegatorGroup> delegators;
  static const config::ObjectDescription& description();
};

struct IncentivesConfig {
  std::uint64_t emission_per_epoch = 1'000'000'000;  ///< units of 10^-9 token, at most kMaxEmission
  std::optional<std::uint64_t> rounds_per_epoch;     ///< default: 1; a consensus has its own epochs
  config::Choice<RewardRule> reward = RewardRule::family().choose("work");
  Sink unpaid = Sink::treasury;  ///< destination of money that the rule pays to nobody
  bool compound = false;         ///< payments become stake at once
  std::optional<FeeConfig> fee;
  std::optional<SlashingConfig> slashing;
  std::uint64_t unbonding_rounds = 0;
  std::vector<WithdrawalConfig> withdrawals;
  std::vector<DelegationConfig> delegation;
  config::Choice<config::Schedule> emission_schedule = config::Schedule::family().choose("constant");  ///< by epoch
  std::uint64_t vesting_epochs = 0;  ///< pay is released in this many parts; 0: at once

  static const config::ObjectDescription& description();
};

}  // namespace stakemine::incentive
