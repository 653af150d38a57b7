// SPDX-License-Identifier: Apache-2.0
/// Describes the numbers of summary.json about money and validators.
#include "report/store/figure_table.hpp"

namespace stakemine::report {
namespace {

void add_pay_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add_inequality("stake/", "stake");
  table.add_inequality("stake_at_end/", "final stake");
  table.add_inequality("rewards/", "rewards");
  table.add_inequality("work_share/", "assigned work");
  table.add(
      "pay/",
      {
          {"against_work/distance", "distance of pay from work", number, lower,
           "Sum of the differences of the miners' shares, from 0 to 2."},
          {"against_work/rank_correlation", "correlation of pay with work", signed_number, higher,
           "Rank correlation over the miners."},
          {"against_stake/distance", "distance of pay from stake", number, neither, "As for work."},
          {"against_stake/rank_correlation", "correlation of pay with stake", signed_number, neither, "As for work."},
          {"against_contribution/distance", "distance of pay from contribution", number, lower, "As for work."},
          {"against_contribution/rank_correlation", "correlation of pay with contribution", signed_number, higher,
           "As for work."},
          {"groups/*/work", "work of a group", share, neither, "Its share of the work that was really done."},
          {"groups/*/pay", "pay of a group", share, neither, "Its share of the miners' pay."},
          {"contribution_error", "error of contributions", percent, lower,
           "Median standard error over the median contribution."},
          {"evaluations", "evaluations for contributions", count, lower,
           "Evaluations of the model that measuring them took."},
      });
  table.add("ledger/", {
                           {"conserved", "balanced ledger", flag, neither, "Whether no money appeared or vanished."},
                           {"opening", "opening money", money, neither, "All money at the beginning."},
                           {"emitted", "emission", money, neither, "New money over all epochs."},
                           {"balances", "balances", money, neither, "Free money of all holders at the end."},
                           {"staked", "staked money", money, neither, "Stake at the end."},
                           {"unbonding", "unbonding stake", money, neither, "Withdrawn stake that is still locked."},
                           {"vesting", "locked pay", money, neither, "Pay that has not been released yet."},
                           {"treasury", "treasury", money, neither, "Money in the treasury at the end."},
                           {"recycled", "recycled money", money, neither, "Money that went back to the emission."},
                           {"burned", "burned money", money, neither, "Money that was destroyed."},
                           {"epochs", "paid epochs", count, neither, "Epochs that were settled."},
                           {"paid", "rewards", money, neither, "All rewards paid."},
                           {"fees", "fees", money, neither, "All fees taken from rewards."},
                           {"offences", "offences", count, neither, "Offences that were slashed."},
                           {"slashed", "slashed stake", money, neither, "Stake taken for offences."},
                           {"compounded", "compounded rewards", money, neither, "Rewards that became stake."},
                           {"registration", "registration costs", money, neither, "Money paid for identities."},
                       });
  table.add("ledger/by_offence/*/",
            {
                {"offences", "offences of a kind", count, neither, "How often this offence was slashed."},
                {"slashed", "stake slashed for an offence", money, neither, "Stake taken for this kind of offence."},
            });
  table.add("splitting/*/",
            {
                {"identities", "identities", count, neither, "Identities of each owner in this group."},
                {"pairs", "pairs of runs", count, neither, "Pairs of runs with several identities and with one."},
                {"work/gain", "work gained by splitting", signed_percent, lower,
                 "The group's share of work over that with one identity, minus 1."},
                {"work/standard_error", "error of the work gained", percent, neither, "Standard error over the pairs."},
                {"say/gain", "quota gained by splitting", signed_percent, lower,
                 "The same for the shards to which its weight entitles it."},
                {"say/standard_error", "error of the quota gained", percent, neither, "Standard error over the pairs."},
                {"pay/gain", "pay gained by splitting", signed_percent, lower, "The same for its pay."},
                {"pay/standard_error", "error of the pay gained", percent, neither, "Standard error over the pairs."},
                {"pay_from_machines/gain", "pay gained by further machines", signed_percent, neither,
                 "The part of that gain which is gone if an owner's identities share one machine and link."},
                {"pay_from_machines/standard_error", "error of the machines' part", percent, neither,
                 "Standard error over the pairs."},
            });
}

void add_delegation_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "delegation/",
      {
          {"pools", "holders with delegators", count, neither, "Miners and validators that have delegated stake."},
          {"delegators", "delegators", count, neither, "All delegators."},
          {"stake", "delegated stake", tokens, neither, "At the beginning."},
          {"commission", "commission", money, neither, "Pay for delegated stake that its holders kept."},
          {"earned", "earnings of delegators", money, neither, "Pay for delegated stake that delegators got."},
          {"in_parts", "fractions of earnings", money, neither,
           "The part of these earnings that consists of fractions of units."},
          {"slashed", "slashed delegated stake", money, neither, "Delegated stake taken for offences."},
          {"groups/*/commission", "commission of a group", share, neither, "Share of its pay that holders keep."},
          {"groups/*/delegators", "delegators of a group", count, neither, "Its members."},
          {"groups/*/stake", "delegated stake of a group", tokens, neither, "At the beginning."},
          {"groups/*/stake_at_end", "final delegated stake of a group", tokens, neither,
           "Without stake that is being withdrawn."},
          {"groups/*/earned", "earnings of a group of delegators", money, neither, "Each member's are rounded down."},
          {"groups/*/owed", "money owed to a group", money, neither,
           "Earnings and withdrawn stake that are not delegated again."},
          {"groups/*/earned_per_stake", "yield of delegation", number, neither, "Earned tokens per delegated token."},
      });
}

void add_validator_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "consensus/",
      {
          {"epochs", "rated epochs", count, neither, "Epochs in which validators rated."},
          {"validators", "validators", count, neither, "Validators that rate."},
          {"validators_share", "validators' share of the pay", share, neither, "Of all pay."},
          {"honest_share", "honest share of the pay", share, higher,
           "Share of all pay that honest miners and validators got."},
          {"honest_miners", "honest miners with work", count, neither, "Honest miners that got work."},
          {"unpaid_honest_miners", "unpaid honest miners with work", count, lower,
           "Those of them that got no pay. Miners without work are not counted."},
          {"kappa", "stake that a rating needs", share, neither, "Yuma's `kappa`, unless it is one half."},
          {"groups/*/count", "validators of a group", count, neither, "Its members."},
          {"groups/*/stake_share", "stake of a group of validators", share, neither,
           "Its share of the validators' stake, at the beginning."},
          {"groups/*/pay_share", "pay of a group of validators", share, neither, "Its share of the validators' pay."},
          {"groups/*/pay_per_stake", "pay per stake", number, neither, "Its pay divided by its stake."},
          {"groups/*/profit_per_stake", "profit per stake", signed_number, neither,
           "The same after the cost of evaluations."},
          {"groups/*/pay_against_honest", "pay against honest validators", number, neither,
           "Its pay per stake over theirs."},
          {"groups/*/trust", "trust", share, neither, "Mean share of its ratings that the consensus accepted."},
          {"groups/*/ratings_arrived", "ratings in time", share, higher,
           "Share of the epochs in which its ratings arrived in time."},
          {"groups/*/sample", "sample of a validator", count, neither, "Updates that it rates in an epoch; 0 for all."},
          {"groups/*/evaluated", "evaluated updates", count, neither, "Updates that it evaluated."},
      });
  table.add(
      "quorum/",
      {
          {"validators", "voting validators", count, neither, "Validators that vote on aggregates."},
          {"byzantine_stake_share", "Byzantine stake", share, neither,
           "Stake of silent and equivocating validators and of dishonest leaders, at the beginning."},
          {"committed", "committed rounds", count, higher, "Rounds whose aggregate was committed."},
          {"uncommitted", "uncommitted rounds", count, lower, "Rounds in which nothing was committed."},
          {"forged", "forged rounds", count, lower, "Rounds that committed another digest."},
          {"attempts", "proposals", count, lower, "Proposals over all rounds."},
          {"timeouts", "timeouts of votes", count, lower, "Phases in which an expected vote was late."},
          {"equivocations", "equivocations", count, neither, "Contradictory votes that were detected."},
          {"safety_violations", "unsafe rounds", count, lower,
           "Rounds in which honest validators committed different digests."},
          {"latency_mean_s", "mean commit latency", seconds, lower, "From the aggregate to the quorum of precommits."},
          {"latency_median_s", "median commit latency", seconds, lower, "The median of the same times."},
          {"latency_largest_s", "largest commit latency", seconds, lower, "The largest of the same times."},
          {"forgeries_committed", "committed forgeries", count, lower, "Aggregates that a leader forged with success."},
          {"forgeries_rejected", "rejected forgeries", count, neither, "Forged aggregates that checks stopped."},
          {"leaders/void_rounds", "void rounds", count, lower, "Rounds without a change of the model and without pay."},
          {"leaders/timeouts", "timeouts of leaders", count, lower, "Leaders that were down and were given up."},
          {"leaders/checks", "checks of aggregates", count, neither, "Aggregates that single validators recomputed."},
          {"leaders/check_cost", "cost of checks", tokens, lower, "What validators spent on these checks."},
          {"leaders/extra_s", "time for leaders", seconds, lower,
           "Void rounds, timeouts of leaders, transfers to validators, and checks."},
          {"leaders/extra_bytes", "bytes for leaders", bytes, lower, "States, aggregates and updates for validators."},
          {"leaders/censored_shards", "censored shards", count, lower, "Shards whose updates leaders dropped."},
          {"leaders/censored/*/leader", "censoring leader", count, neither, "The validator's number, from 0."},
          {"leaders/censored/*/shards", "censored shards of a group", count, lower, "What this leader dropped."},
      });
}

}  // namespace

void add_money_figures(FigureTable& table) {
  add_pay_figures(table);
  add_delegation_figures(table);
  add_validator_figures(table);
}

}  // namespace stakemine::report
