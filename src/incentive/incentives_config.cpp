// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/incentives_config.hpp"

#include "stakemine/config/description.hpp"

#include <fmt/core.h>

namespace stakemine::config {

// Without the key "correlated", the correlation is 0. With it, the defaults are those of its own description.
template <>
void MemberField<incentive::SlashingOptions>::read(void* object, const Value& value, Reader& reader) const {
  member(object) = {};
  Codec<incentive::SlashingOptions>::read(member(object), value, options(), reader);
}

}  // namespace stakemine::config

namespace stakemine::incentive {

using config::Description;
using config::ReportError;

const config::ObjectDescription& FeeConfig::description() {
  static const auto described =
      Description<FeeConfig>("fee", "A fee that the network keeps of every payment.")
          .field("share", &FeeConfig::share, "Share of each payment, rounded down.", {.range = config::between(0, 1)})
          .field("to", &FeeConfig::to, "Destination of the fees.");
  return described;
}

const config::ObjectDescription& SlashingConfig::description() {
  static const auto described =
      Description<SlashingConfig>(
          "slashing",
          "Penalties of offences, as shares of the offender's stake. An offence with the share f takes ⌊s · min(1, f + "
          "c)⌋ of the remaining stake s, delegated stake included. Here c is the correlated penalty. The rule follows "
          "Ethereum's consensus specifications (Bellatrix 2022). Strength: At a detection rate p, it deters offences "
          "that gain less than f·s·p. Weakness: It does not reach offenders that have withdrawn their stake.")
          .field("invalid_result", &SlashingConfig::invalid_result, "For an update with entries that are not finite.",
                 {.range = config::between(0, 1)})
          .field("wrong_result", &SlashingConfig::wrong_result,
                 "For each update that verification finds wrong; needs \"verification\" in the protocol.",
                 {.range = config::between(0, 1)})
          .field("equivocation", &SlashingConfig::equivocation,
                 "For a validator that sends contradicting votes in a round; needs validators that vote.",
                 {.range = config::between(0, 1)})
          .field("downtime", &SlashingConfig::downtime,
                 "For each epoch in which a miner is down. With 0, downtime brings jail only with \"jail_absent\".",
                 {.range = config::between(0, 1)})
          .field("missed_votes", &SlashingConfig::missed_votes,
                 "For each epoch in which a validator misses its vote in more than \"missed_share\" of the rounds. "
                 "With 0, missed votes bring jail only with \"jail_absent\".",
                 {.range = config::between(0, 1)})
          .field("forgery", &SlashingConfig::forgery,
                 "For a leader whose forged aggregate the validators reject. Default: 0.",
                 {.range = config::between(0, 1)})
          .field("missed_share", &SlashingConfig::missed_share,
                 "A miner is down in an epoch if more than this share of its assigned shards did not arrive in time. "
                 "The reward \"weight\" then pays it nothing.",
                 {.dimension = config::Dimension::share, .range = config::between(0, 1)})
          .field("correlated", &SlashingConfig::correlated,
                 "An additional penalty that grows with the stake of all recent offenders. It is `correlation` · W/T, "
                 "where T is the total stake. W is the stake of all offenders in the last `window` rounds, counting "
                 "each offender once. Ethereum has a correlation of 3 and a window of 8192 epochs, and collects this "
                 "penalty later. Strength: It deters large attacks: offenders with the share x of the stake lose about "
                 "`correlation` · x² of the total stake. Weakness: An attack can be spread over more than the window. "
                 "Many simultaneous honest mistakes are punished like an attack.")
          .field("jail_rounds", &SlashingConfig::jail_rounds,
                 "Number of rounds after an offence in which the offender's stake counts as 0: no work, no votes, no "
                 "pay by stake. The round of the offence is still paid. The rule follows `x/slashing` of the Cosmos "
                 "SDK. Strength: It protects against offenders that continue, and against temporary faults. Weakness: "
                 "An offence may be profitable despite the jail. Delegators are punished too.")
          .field("jail_absent", &SlashingConfig::jail_absent,
                 "Whether downtime and missed votes bring jail even if their penalties are 0. Default: false.")
          .field("to", &SlashingConfig::to, "Destination of slashed stake.")
          .check([](const SlashingConfig& slashing, const ReportError& report_error) {
            const double penalties = slashing.invalid_result + slashing.wrong_result + slashing.equivocation +
                                     slashing.downtime + slashing.missed_votes + slashing.forgery.value_or(0) +
                                     slashing.correlated.correlation;
            if (slashing.jail_absent.value_or(false) && slashing.jail_rounds == 0)
              report_error("jail_absent", R"(has no effect without a jail; set "jail_rounds" above 0)");
            else if (penalties == 0 && slashing.jail_rounds == 0 &&
                     slashing.missed_share == SlashingConfig{}.missed_share)
              report_error("", "has no effect; set a penalty above 0 for at least one offence");
          });
  return described;
}

const config::ObjectDescription& WithdrawalConfig::description() {
  static const auto described =
      Description<WithdrawalConfig>("withdrawal", "Members of a group withdraw stake.")
          .field("group", &WithdrawalConfig::group, "Name of a group of miners, validators or delegators.",
                 {.required = true})
          .field("round", &WithdrawalConfig::round, "The stake is withdrawn at the end of this round.",
                 {.range = config::between(1, 1e12), .required = true})
          .field("share", &WithdrawalConfig::share, "Share of each member's stake at that time.",
                 {.range = {.minimum = 0, .maximum = 1, .open_minimum = true}});
  return described;
}

std::uint64_t DelegatorGroup::size() const {
  return count.value_or(stake.length().value_or(1));
}

const config::ObjectDescription& DelegatorGroup::description() {
  static const auto described =
      Description<DelegatorGroup>("delegator_group", "A group of delegators; each draws its own stake.")
          .field("name", &DelegatorGroup::name,
                 "Name in tables and for withdrawals. Default: \"delegators<index>\", counted over all delegation.")
          .field("count", &DelegatorGroup::count,
                 "Number of delegators per member. Default: the number of explicit or CSV values of stake, else 1.",
                 {.range = config::between(1, 1e9)})
          .field("stake", &DelegatorGroup::stake, "Stake that each delegator lends to a member, in tokens.",
                 {.range = config::at_least(0)})
          .check([](const DelegatorGroup& group, const ReportError& report_error) {
            config::check_length("stake", group.stake, group.size(), "delegators", report_error);
          });
  return described;
}

const config::ObjectDescription& DelegationConfig::description() {
  static const auto described =
      Description<DelegationConfig>("delegation", "Delegators lend stake to each member of a group.")
          .field(
              "to", &DelegationConfig::to,
              "Name of a group of miners or validators. Delegated stake counts like the member's own for work, votes "
              "and pay, and is slashed with it.",
              {.required = true})
          .field("commission", &DelegationConfig::commission,
                 "Share of the delegated stake's earnings that the member keeps; delegators share the rest by stake.",
                 {.range = config::between(0, 1)})
          .field("delegators", &DelegationConfig::delegators,
                 "Groups of delegators; each member has its own delegators.", {.required = true})
          .check([](const DelegationConfig& delegation, const ReportError& report_error) {
            if (delegation.delegators.empty()) report_error("delegators", "is empty; expected at least one group");
          });
  return described;
}

const config::ObjectDescription& IncentivesConfig::description() {
  static const auto described =
      Description<IncentivesConfig>("incentives", "Rewards, fees, slashing, withdrawals and delegation of stake.")
          .field("emission_per_epoch", &IncentivesConfig::emission_per_epoch,
                 "Money that is created in each epoch, in units of 10^-9 token."
                 R"( Example: "incentives": {"emission_per_epoch": 100000000000 /* 100 tokens */})")
          .field("emission_schedule", &IncentivesConfig::emission_schedule,
                 "Factor of the emission in each epoch. Its options count epochs instead of rounds. Epoch k emits "
                 "⌊emission_per_epoch · factor(k)⌋.")
          .field("rounds_per_epoch", &IncentivesConfig::rounds_per_epoch,
                 "Number of rounds per epoch; rewards are paid at the end of an epoch. Default: 1. A consensus has its "
                 "own epochs.",
                 {.range = config::between(1, 1e12)})
          .field("reward", &IncentivesConfig::reward, "The rule that divides the emission among the nodes.")
          .field("unpaid", &IncentivesConfig::unpaid, "Destination of money that the rule pays to nobody.")
          .field("compound", &IncentivesConfig::compound,
                 "Whether payments become stake at once; amounts below one unit of stake remain as balance.")
          .field("vesting_epochs", &IncentivesConfig::vesting_epochs,
                 "Pay is locked, and released in this many equal parts at the ends of the next epochs. 0: it is free "
                 "at once. Locked pay counts as reward and profit, and is never slashed.",
                 {.range = config::between(0, 1e12)})
          .field("fee", &IncentivesConfig::fee, "A fee that the network keeps of every payment. Default: no fee.")
          .field("slashing", &IncentivesConfig::slashing,
                 "Penalties of offences. Default: none."
                 R"( Example: "incentives": {"slashing": {"wrong_result": 0.1}},)"
                 R"( "protocol": {"verification": {"type": "audit", "probability": 0.1}})")
          .field("unbonding_rounds", &IncentivesConfig::unbonding_rounds,
                 "Number of rounds until withdrawn stake is free; until then it can be slashed for offences that began "
                 "before the withdrawal. Withdrawn stake immediately stops counting for weights and pay. The rule "
                 "follows `x/staking` of the Cosmos SDK. Strength: An offender cannot escape by withdrawing between "
                 "offence and slash. Weakness: It misses offences that are detected only after the delay.")
          .field("withdrawals", &IncentivesConfig::withdrawals, "Withdrawals of stake: which group, when and how much.")
          .field("delegation", &IncentivesConfig::delegation,
                 "Delegation of stake to miners or validators. With \"compound\", delegators' earnings become "
                 "delegated stake.")
          .check([](const IncentivesConfig& config, const ReportError& report_error) {
            if (config.emission_per_epoch > kMaxEmission) report_error("emission_per_epoch", "must be < 2^63");
            if (config.unbonding_rounds > 0 && config.withdrawals.empty())
              report_error("unbonding_rounds", "has no effect without \"withdrawals\"; add them, or remove it");
          });
  return described;
}

}  // namespace stakemine::incentive
