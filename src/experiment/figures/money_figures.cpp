// SPDX-License-Identifier: Apache-2.0
/// Describes the numbers of summary.json about money and validators.
#include "experiment/figures/figure_table.hpp"

namespace stakemine::experiment {
namespace {

void add_pay_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add_inequality("stake/", "stake", plain);
  table.add_inequality("stake_at_end/", "final stake", plain);
  table.add_inequality("rewards/", "rewards", steady);
  table.add_inequality("work_share/", "assigned work", steady);
  table.add(
      "pay/",
      {
          {"against_work/distance", "distance of pay from work", number, lower, steady, no_gain,
           "Sum of the differences of the miners' shares, from 0 to 2."},
          {"against_work/rank_correlation", "correlation of pay with work", signed_number, higher, plain, no_gain,
           "Rank correlation over the miners."},
          {"against_stake/distance", "distance of pay from stake", number, neither, steady, no_gain, "As for work."},
          {"against_stake/rank_correlation", "correlation of pay with stake", signed_number, neither, plain, no_gain,
           "As for work."},
          {"against_contribution/distance", "distance of pay from contribution", number, lower, plain, no_gain,
           "As for work."},
          {"against_contribution/rank_correlation", "correlation of pay with contribution", signed_number, higher,
           plain, no_gain, "As for work."},
          {"groups/*/work", "work of a group", share, neither, steady, no_gain,
           "Its share of the work that was really done."},
          {"groups/*/pay", "pay of a group", share, neither, steady, no_gain, "Its share of the miners' pay."},
          {"contribution_error", "error of contributions", percent, lower, plain, no_gain,
           "Median standard error over the median contribution."},
          {"evaluations", "evaluations for contributions", count, lower, plain, no_gain,
           "Evaluations of the model that measuring them took."},
          {"unpaid_share", "unpaid miners", share, lower, plain, no_gain,
           "Share of the honest miners that worked, but got no pay in the whole run."},
      });
  table.add(
      "ledger/",
      {
          {"conserved", "balanced ledger", flag, neither, plain, no_gain, "Whether no money appeared or vanished."},
          {"opening", "opening money", money, neither, plain, no_gain, "All money at the beginning."},
          {"emitted", "emission", money, neither, plain, no_gain, "New money over all epochs."},
          {"balances", "balances", money, neither, plain, no_gain, "Free money of all holders at the end."},
          {"staked", "staked money", money, neither, plain, no_gain, "Stake at the end."},
          {"unbonding", "unbonding stake", money, neither, plain, no_gain, "Withdrawn stake that is still locked."},
          {"vesting", "locked pay", money, neither, plain, no_gain, "Pay that has not been released yet."},
          {"treasury", "treasury", money, neither, plain, no_gain, "Money in the treasury at the end."},
          {"recycled", "recycled money", money, neither, plain, no_gain, "Money that went back to the emission."},
          {"burned", "burned money", money, neither, plain, no_gain, "Money that was destroyed."},
          {"honest_slashed_share", "slashed honest stake", share, lower, plain, no_gain,
           "Share of the honest miners' stake that was slashed."},
          {"epochs", "paid epochs", count, neither, plain, no_gain, "Epochs that were settled."},
          {"paid", "rewards", money, neither, plain, no_gain, "All rewards paid."},
          {"fees", "fees", money, neither, plain, no_gain, "All fees taken from rewards."},
          {"offences", "offences", count, neither, plain, no_gain, "Offences that were slashed."},
          {"slashed", "slashed stake", money, neither, plain, no_gain, "Stake taken for offences."},
          {"compounded", "compounded rewards", money, neither, plain, no_gain, "Rewards that became stake."},
          {"registration", "registration costs", money, neither, plain, no_gain, "Money paid for identities."},
      });
  table.add("ledger/by_offence/*/", {
                                        {"offences", "offences of a kind", count, neither, plain, no_gain,
                                         "How often this offence was slashed."},
                                        {"slashed", "stake slashed for an offence", money, neither, plain, no_gain,
                                         "Stake taken for this kind of offence."},
                                    });
  table.add("splitting/*/",
            {
                {"identities", "identities", count, neither, plain, no_gain, "Identities of each owner in this group."},
                {"pairs", "pairs of runs", count, neither, plain, no_gain,
                 "Pairs of runs with several identities and with one."},
                {"work/gain", "work gained by splitting", signed_percent, lower, plain, no_gain,
                 "The group's share of work over that with one identity, minus 1."},
                {"work/standard_error", "error of the work gained", percent, neither, plain, no_gain,
                 "Standard error over the pairs."},
                {"say/gain", "quota gained by splitting", signed_percent, lower, plain, no_gain,
                 "The same for the shards to which its weight entitles it."},
                {"say/standard_error", "error of the quota gained", percent, neither, plain, no_gain,
                 "Standard error over the pairs."},
                {"pay/gain", "pay gained by splitting", signed_percent, lower, plain, no_gain, "The same for its pay."},
                {"pay/standard_error", "error of the pay gained", percent, neither, plain, no_gain,
                 "Standard error over the pairs."},
                {"pay_from_machines/gain", "pay gained by further machines", signed_percent, neither, plain, no_gain,
                 "The part of that gain which is gone if an owner's identities share one machine and link."},
                {"pay_from_machines/standard_error", "error of the machines' part", percent, neither, plain, no_gain,
                 "Standard error over the pairs."},
            });
}

void add_delegation_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "delegation/",
      {
          {"pools", "holders with delegators", count, neither, plain, no_gain,
           "Miners and validators that have delegated stake."},
          {"delegators", "delegators", count, neither, plain, no_gain, "All delegators."},
          {"stake", "delegated stake", tokens, neither, plain, no_gain, "At the beginning."},
          {"commission", "commission", money, neither, plain, no_gain,
           "Pay for delegated stake that its holders kept."},
          {"earned", "earnings of delegators", money, neither, plain, no_gain,
           "Pay for delegated stake that delegators got."},
          {"in_parts", "fractions of earnings", money, neither, plain, no_gain,
           "The part of these earnings that consists of fractions of units."},
          {"slashed", "slashed delegated stake", money, neither, plain, no_gain, "Delegated stake taken for offences."},
          {"groups/*/commission", "commission of a group", share, neither, plain, no_gain,
           "Share of its pay that holders keep."},
          {"groups/*/delegators", "delegators of a group", count, neither, plain, no_gain, "Its members."},
          {"groups/*/stake", "delegated stake of a group", tokens, neither, plain, no_gain, "At the beginning."},
          {"groups/*/stake_at_end", "final delegated stake of a group", tokens, neither, plain, no_gain,
           "Without stake that is being withdrawn."},
          {"groups/*/earned", "earnings of a group of delegators", money, neither, plain, no_gain,
           "Each member's are rounded down."},
          {"groups/*/owed", "money owed to a group", money, neither, plain, no_gain,
           "Earnings and withdrawn stake that are not delegated again."},
          {"groups/*/earned_per_stake", "yield of delegation", number, neither, plain, no_gain,
           "Earned tokens per delegated token."},
      });
}

void add_validator_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "consensus/",
      {
          {"epochs", "rated epochs", count, neither, plain, no_gain, "Epochs in which validators rated."},
          {"validators", "validators", count, neither, plain, no_gain, "Validators that rate."},
          {"validators_share", "validators' share of the pay", share, neither, steady, no_gain, "Of all pay."},
          {"honest_share", "honest share of the pay", share, higher, steady, no_gain,
           "Share of all pay that honest miners and validators got."},
          {"honest_miners", "honest miners with work", count, neither, plain, no_gain, "Honest miners that got work."},
          {"unpaid_honest_miners", "unpaid honest miners with work", count, lower, plain, no_gain,
           "Those of them that got no pay. Miners without work are not counted."},
          {"missed_ratings", "missed ratings", share, lower, loss, no_gain,
           "Share of the ratings that did not arrive in time. Silent validators do not count, unless all are silent."},
          {"kappa", "stake that a rating needs", share, neither, plain, no_gain,
           "Yuma's `kappa`, unless it is one half."},
          {"groups/*/count", "validators of a group", count, neither, plain, no_gain, "Its members."},
          {"groups/*/stake_share", "stake of a group of validators", share, neither, plain, no_gain,
           "Its share of the validators' stake, at the beginning."},
          {"groups/*/pay_share", "pay of a group of validators", share, neither, steady, no_gain,
           "Its share of the validators' pay."},
          {"groups/*/pay_per_stake", "pay per stake", number, neither, plain, no_gain, "Its pay divided by its stake."},
          {"groups/*/profit_per_stake", "profit per stake", signed_number, neither, plain, no_gain,
           "The same after the cost of evaluations."},
          {"groups/*/pay_against_honest", "pay against honest validators", number, neither, steady, no_gain,
           "Its pay per stake over theirs."},
          {"groups/*/trust", "trust", share, neither, steady, no_gain,
           "Mean share of its ratings that the consensus accepted."},
          {"groups/*/ratings_arrived", "ratings in time", share, higher, steady, no_gain,
           "Share of the epochs in which its ratings arrived in time."},
          {"groups/*/sample", "sample of a validator", count, neither, plain, no_gain,
           "Updates that it rates in an epoch; 0 for all."},
          {"groups/*/evaluated", "evaluated updates", count, neither, plain, no_gain, "Updates that it evaluated."},
      });
  table.add(
      "quorum/",
      {
          {"validators", "voting validators", count, neither, plain, no_gain, "Validators that vote on aggregates."},
          {"byzantine_stake_share", "Byzantine stake", share, neither, plain, no_gain,
           "Stake of silent and equivocating validators and of dishonest leaders, at the beginning."},
          {"committed", "committed rounds", count, higher, plain, no_gain, "Rounds whose aggregate was committed."},
          {"uncommitted", "uncommitted rounds", count, lower, plain, no_gain, "Rounds in which nothing was committed."},
          {"forged", "forged rounds", count, lower, plain, no_gain, "Rounds that committed another digest."},
          {"attempts", "proposals", count, lower, plain, no_gain, "Proposals over all rounds."},
          {"timeouts", "timeouts of votes", count, lower, plain, no_gain, "Phases in which an expected vote was late."},
          {"equivocations", "equivocations", count, neither, plain, no_gain, "Contradictory votes that were detected."},
          {"safety_violations", "unsafe rounds", count, lower, plain, no_gain,
           "Rounds in which honest validators committed different digests."},
          {"latency_mean_s", "mean commit latency", seconds, lower, steady, flatters_round,
           "From the aggregate to the quorum of precommits."},
          {"latency_median_s", "median commit latency", seconds, lower, steady, flatters_round,
           "The median of the same times."},
          {"latency_largest_s", "largest commit latency", seconds, lower, plain, flatters_round,
           "The largest of the same times."},
          {"forgeries_committed", "committed forgeries", count, lower, plain, no_gain,
           "Aggregates that a leader forged with success."},
          {"forgeries_rejected", "rejected forgeries", count, neither, plain, no_gain,
           "Forged aggregates that checks stopped."},
          {"leaders/void_rounds", "void rounds", count, lower, plain, no_gain,
           "Rounds without a change of the model and without pay."},
          {"leaders/timeouts", "timeouts of leaders", count, lower, plain, no_gain,
           "Leaders that were down and were given up."},
          {"leaders/checks", "checks of aggregates", count, neither, plain, no_gain,
           "Aggregates that single validators recomputed."},
          {"leaders/check_cost", "cost of checks", tokens, lower, plain, no_gain,
           "What validators spent on these checks."},
          {"leaders/extra_s", "time for leaders", seconds, lower, plain, flatters_run,
           "Void rounds, timeouts of leaders, transfers to validators, and checks."},
          {"leaders/extra_bytes", "bytes for leaders", bytes, lower, plain, flatters_run,
           "States, aggregates and updates for validators."},
          {"leaders/censored_shards", "censored shards", count, lower, plain, no_gain,
           "Shards whose updates leaders dropped."},
          {"leaders/censored/*/leader", "censoring leader", count, neither, plain, no_gain,
           "The validator's number, from 0."},
          {"leaders/censored/*/shards", "censored shards of a group", count, lower, plain, no_gain,
           "What this leader dropped."},
      });
}

}  // namespace

void add_money_figures(FigureTable& table) {
  add_pay_figures(table);
  add_delegation_figures(table);
  add_validator_figures(table);
}

}  // namespace stakemine::experiment
