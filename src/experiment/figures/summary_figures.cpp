// SPDX-License-Identifier: Apache-2.0
/// Describes the numbers of summary.json, except those about money and validators.
#include "experiment/figures/figure_table.hpp"

namespace stakemine::experiment {
namespace {

void add_run_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "",
      {
          {"seed", "seed", count, neither, plain, no_gain, "The seed of all random draws."},
          {"interrupted", "interruption", flag, neither, plain, no_gain, "Whether the run was interrupted."},
          {"rounds", "rounds", count, neither, plain, no_gain, "Finished rounds."},
          {"rounds_kept", "rounds in curves", count, neither, plain, no_gain,
           "Evenly spaced rounds that the curves show."},
          {"rounds_configured", "configured rounds", count, neither, plain, no_gain,
           "Rounds that the config asks for."},
          {"rounds_without_update", "rounds without update", count, lower, plain, no_gain,
           "Rounds in which the model did not change."},
          {"miners", "miners", count, neither, plain, no_gain, "Miners, counting each identity."},
          {"virtual_time_s", "simulated time", seconds, lower, plain, flatters_run,
           "Duration of the run; real time with the wall clock."},
          {"round_s", "round time", seconds, lower, steady, flatters_round,
           "`virtual_time_s` divided by `rounds`. With the wall clock, the mean of `duration_s`."},
          {"longest_round_s", "longest round", seconds, lower, plain, flatters_round,
           "The largest `duration_s` of all rounds."},
          {"lost_share", "lost work", share, lower, loss, no_gain, "Assigned shards without an accepted update."},
          {"lost_work_share", "lost share of the work", share, lower, loss, no_gain,
           "The work in these shards, as a share of the assigned work. It equals `lost_share` unless the shards have "
           "unequal lengths or measured costs."},
          {"useful_shards", "useful work", count, higher, plain, counted,
           "Shards that were really computed, and reached the model unforged."},
          {"useful_rate", "useful shards per second", number, higher, rate, counted,
           "`useful_shards` divided by `virtual_time_s`."},
          {"useful_flop", "useful flop", number, higher, plain, counted,
           "The work in `useful_shards`. With measured costs, it leaves out the overhead of further calls."},
          {"useful_flop_rate", "useful flop per second", number, higher, rate, counted,
           "`useful_flop` divided by `virtual_time_s`."},
          {"wall_time_s", "real time", seconds, neither, plain, flatters_run, "Time that the simulator needed."},
          {"messages", "messages", count, lower, plain, flatters_run, "Messages sent."},
          {"bytes", "traffic", bytes, lower, plain, flatters_run,
           "Size of all messages and their repeated copies, as far as they were carried."},
          {"lost_messages", "lost messages", count, lower, plain, no_gain, "Messages that never arrived."},
          {"time_to_target_s", "time to the target accuracy", seconds, lower, plain, until_target,
           "End of the first round that reached it."},
          {"bytes_to_target", "traffic until the target accuracy", bytes, lower, plain, until_target,
           "Size of all messages until then."},
          {"destroyed_work", "destroyed work", share, lower, loss, no_gain,
           "Share of all computing time whose result a crash, a leave, a lost message or a failed server destroyed."},
          {"compute_utilisation", "computing share", share, higher, rate, flatters_share,
           "Share of the time in which a miner's cores computed, on average."},
          {"speed_up", "speed-up", number, higher, rate, flatters_share,
           "Accepted work per second, each shard once, over the speed of the median miner with its cores."},
          {"parallel_efficiency", "parallel efficiency", share, higher, rate, flatters_share,
           "Accepted work per second, each shard once, over the speed of all miners with their cores. Work that a "
           "`slowdown` below 1 made faster counts only with the time that it took."},
          {"efficiency", "efficiency", percent, higher, rate, flatters_share,
           "`speed_up` divided by `miners`. With unequal miners, use `parallel_efficiency`."},
          {"step_time_s", "step time", seconds, neither, plain, flatters_run,
           "A step or a mean shard of the median miner, if `speed` changes the task's `step_time` or `shard_time`."},
          {"work/total", "assigned shards", count, neither, plain, no_gain, "Shards assigned over all rounds."},
          {"work/given_up", "shards given up", count, lower, plain, no_gain,
           "In asynchronous mode, the lost shards that reached no buffer. `work/total` lacks them."},
          {"work/largest_deviation", "deviation from the quota", number, lower, plain, no_gain,
           "Most shards by which a miner's work in a round missed its quota."},
          {"work/idle_share", "idle miners", share, neither, steady, no_gain,
           "Share of the miners without work in a synchronous round."},
          {"imbalance/mismatch", "time lost to mismatch", share, lower, steady, no_gain,
           "Share of the time that is lost because exact shares of the work do not follow the speeds."},
          {"imbalance/rounding", "time lost to rounding", share, lower, steady, no_gain,
           "Share of the time that is lost because whole shards, by number or length, differ from exact shares."},
      });
  table.add(
      "stop_when/",
      {
          {"reached", "runs that met the condition", flag, higher, plain, no_gain, "Whether a round met `stop_when`."},
          {"value", "value at the stop", number, neither, plain, no_gain, "The last value of the condition's column."},
          {"round", "rounds until the stop", count, lower, plain, no_gain, "The round that met it."},
          {"time_s", "time until the stop", seconds, lower, plain, until_target, "End of that round."},
          {"bytes", "traffic until the stop", bytes, lower, plain, flatters_run, "Size of all messages until then."},
      });
  table.add(
      "judgement/",
      {
          {"usable", "usable runs", flag, higher, plain, no_gain,
           "Whether the run learned or, without a model, delivered work to its end."},
          {"value", "fitting measure", number, neither, plain, no_gain, "The figure that `judgement/measure` names."},
          {"low", "lower end of the measure", score, neither, plain, no_gain,
           "Of its 95 % interval over the test rows."},
          {"high", "upper end of the measure", score, neither, plain, no_gain, "Of the same interval."},
          {"guess", "baseline of the measure", number, neither, plain, no_gain, "Its value for a constant answer."},
      });
}

void add_model_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add("", {
                    {"first_train_loss", "first training loss", number, lower, plain, no_gain,
                     "The training loss after the first round."},
                    {"train_loss", "training loss", number, lower, plain, harms,
                     "Mean loss of the final model on the training rows, with its penalty."},
                    {"test_accuracy", "accuracy", share, higher, plain, harms,
                     "Share of the test rows whose class the final model predicts."},
                    {"test_rmse", "error", number, lower, plain, harms,
                     "Root mean squared error of the final model on the test rows."},
                    {"test_rows/count", "test rows", count, neither, plain, no_gain, "Rows that no miner trains on."},
                    {"test_rows/copies", "copied test rows", count, neither, plain, no_gain,
                     "They equal a training row, beyond chance."},
                    {"test_rows/groups", "test groups", count, neither, plain, no_gain,
                     "Values of `group_column` among the test rows."},
                    {"test_rows/effective_for_accuracy", "effective rows for the accuracy", number, neither, plain,
                     no_gain, "So many independent rows would give an interval as wide as the groups do."},
                    {"test_rows/effective_for_auc", "effective rows for the AUC", number, neither, plain, no_gain,
                     "The same for the AUC."},
                    {"test_rows/effective_for_risk", "effective rows for the risk", number, neither, plain, no_gain,
                     "The same for the share of the positive class."},
                    {"test_rows/most_frequent_class", "majority-class baseline", share, neither, plain, no_gain,
                     "Share of the most frequent class among the test rows."},
                    {"test_rows/rmse_of_mean", "mean-predictor baseline", number, neither, plain, no_gain,
                     "Error of always predicting the mean of the training rows."},
                });
  table.add(
      "scores/",
      {
          {"precision", "precision", share, higher, plain, harms, "Share of the positive predictions that are right."},
          {"sensitivity", "sensitivity", share, higher, plain, harms, "Share of the positive rows that are found."},
          {"specificity", "specificity", share, higher, plain, harms,
           "Share of the other rows that are not called positive."},
          {"f1", "F1", share, higher, plain, harms, "Harmonic mean of precision and sensitivity."},
          {"auc", "AUC", score, higher, plain, harms,
           "Chance that a positive row scores above another row. With more than two classes, these five are means."},
          {"predicted_rate", "predicted rate", share, neither, plain, no_gain,
           "Mean predicted probability of the positive class."},
          {"observed_rate", "observed rate", share, neither, plain, no_gain,
           "Share of the positive class among the test rows."},
          {"threshold", "threshold", number, neither, plain, no_gain, "The least score of a positive prediction."},
          {"roc/false_positive_rate/*", "false positive rate", share, neither, plain, no_gain,
           "At a point of the ROC curve."},
          {"roc/sensitivity/*", "sensitivity on the curve", share, neither, plain, no_gain, "At the same point."},
          {"risk_groups/rows/*", "rows of a risk group", count, neither, plain, no_gain,
           "Test rows of similar predicted risk."},
          {"risk_groups/predicted/*", "predicted rate of a risk group", share, neither, plain, no_gain,
           "Their mean predicted risk."},
          {"risk_groups/observed/*", "observed rate of a risk group", share, neither, plain, no_gain,
           "Their positive share."},
          {"classes/*/rows", "test rows of a class", count, neither, plain, no_gain, "Test rows that have this class."},
          {"classes/*/predicted/*", "predictions", count, neither, plain, no_gain,
           "Those of them that were predicted as the second class."},
      });
  table.repeat("scores/classes/*/",
               {.from = "scores/", .whose = "of a class", .remark = "for this class against all others"},
               {"precision", "sensitivity", "specificity", "f1", "auc"});
  table.add("data/",
            {
                {"holders", "miners with rows", count, neither, plain, no_gain, "Miners that hold at least one row."},
                {"fewest_rows", "fewest rows", count, neither, plain, no_gain, "Rows of the smallest of them."},
                {"most_rows", "most rows", count, neither, plain, no_gain, "Rows of the largest of them."},
                {"label_skew", "label skew", score, neither, plain, no_gain,
                 "Mean distance between a miner's shares of classes and those of all rows."},
                {"quantity_skew", "quantity skew", score, neither, plain, no_gain,
                 "Gini coefficient of the miners' numbers of rows."},
            });
  table.add(
      "data_by_miner/*/",
      {
          {"rows", "training rows of a miner", count, neither, plain, no_gain, "Rows that it holds."},
          {"rows_of_class/*", "training rows of a miner's class", count, neither, plain, no_gain,
           "Those of them that have this class."},
          {"test_rows", "test rows of a miner", count, neither, plain, no_gain,
           "Test rows with its value in the placement's column."},
          {"test_rows_of_class/*", "test rows of a miner's class", count, neither, plain, no_gain,
           "Those of them that have this class."},
          {"test_loss", "test loss of a miner", number, lower, plain, harms,
           "Mean loss of the final model on its test rows."},
          {"test_auc", "AUC of a miner", score, higher, plain, harms, "AUC of the final model on its test rows."},
          {"test_auc_low", "lower end of a miner's AUC", score, neither, plain, no_gain, "Of its 95 % interval."},
          {"test_auc_high", "upper end of a miner's AUC", score, neither, plain, no_gain, "Of the same interval."},
      });
  table.repeat("data_by_miner/*/", {.from = "", .whose = "of a miner", .remark = "on its test rows"},
               {"test_accuracy", "test_rmse"});
}

void add_attack_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "attack/",
      {
          {"attackers", "attackers", count, neither, plain, no_gain, "Miners that are not honest."},
          {"stake_share", "attackers' share of the stake", share, neither, plain, no_gain, "At the beginning."},
          {"work_share", "attackers' share of the work", share, lower, steady, no_gain, "Of all assigned shards."},
          {"weight_share", "attackers' share of the weight", share, lower, steady, no_gain,
           "Of the aggregation weights; the mean over the rounds."},
          {"reward_share", "attackers' pay", share, lower, steady, no_gain, "Of the miners' rewards."},
          {"accuracy_damage", "accuracy lost to the attack", signed_percent, lower, plain, no_gain,
           "Accuracy without attackers minus that of this run."},
          {"loss_damage", "loss added by the attack", signed_number, lower, plain, no_gain,
           "Training loss minus that without attackers."},
          {"targeted_success_rate", "success of the attack", share, lower, plain, no_gain,
           "Share of the targeted rows that are predicted as the attackers want. These are test rows, and the model's "
           "ordinary errors can also count. Of several data-poisoning attacks, only the first is covered."},
          {"rejected_share", "rejected attacks", share, higher, steady, no_gain,
           "Share of the attackers' updates that the rule did not use. It is not reported if the rule is a median, or "
           "if a step before the rule mixes the updates."},
          {"honest_rejected_share", "rejected honest updates", share, lower, steady, no_gain,
           "The same for all other updates."},
          {"let_through", "effect on the aggregate", signed_percent, lower, plain, no_gain,
           "How far the attack moved the aggregate, compared with a plain mean."},
          {"baselines/*/attacked", "attack on a baseline", flag, neither, plain, no_gain,
           "Whether it has attackers. The first baseline is this run."},
          {"baselines/*/byzantine_share", "hostile share of a baseline", share, neither, plain, no_gain,
           "What its rule assumed, if that differs from the config."},
          {"baselines/*/test_auc", "AUC of a baseline", score, higher, plain, no_gain,
           "As `scores/auc`, in a run for comparison."},
      });
  table.repeat("attack/baselines/*/",
               {.from = "", .whose = "of a baseline", .remark = "in a run for comparison", .is_other_run = true},
               {"train_loss", "test_accuracy", "test_rmse", "rounds_without_update"});
  table.repeat("attack/baselines/*/",
               {.from = "attack/", .whose = "on a baseline", .remark = "in a run for comparison"},
               {"targeted_success_rate"});
  table.add(
      "verification/",
      {
          {"overhead", "additional work", percent, lower, steady, no_gain,
           "Work for checks divided by the assigned work."},
          {"results", "arrived updates", count, neither, plain, no_gain, "Including copies."},
          {"wrong", "wrong updates", count, neither, plain, no_gain, "Those that differ from an honest miner's."},
          {"caught", "caught updates", count, neither, plain, no_gain, "Wrong updates that did not count."},
          {"accepted", "accepted updates", count, neither, plain, no_gain, "Updates that counted."},
          {"accepted_wrong", "accepted wrong updates", count, lower, plain, no_gain, "Wrong updates that counted."},
          {"right_rejected", "rejected correct updates", count, lower, plain, no_gain,
           "Correct updates that were found wrong."},
          {"caught_share", "detection rate", share, higher, steady, no_gain,
           "Share of the wrong updates that did not count."},
          {"error_rate", "error rate", share, lower, steady, no_gain,
           "Share of the accepted shards that are wrong. Without verification, see `attack/weight_share`."},
          {"wrong_share", "share of wrong updates", share, neither, steady, no_gain, "Of all that arrived."},
          {"checking_s", "time for verification", seconds, lower, plain, flatters_run,
           "Simulated time that it added to the rounds."},
      });
  table.add("reputation/", {
                               {"honest", "reputation of honest miners", signed_number, higher, plain, no_gain,
                                "Their mean score at the end."},
                               {"dishonest", "reputation of attackers", signed_number, lower, plain, no_gain,
                                "Their mean score at the end."},
                               {"newcomers", "new identities", count, neither, plain, no_gain,
                                "Identities that miners took during the run."},
                           });
}

void add_privacy_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "privacy/",
      {
          {"trusts_coordinator", "trust in the coordinator", flag, neither, plain, no_gain,
           "Whether epsilon bounds only what readers of the model learn."},
          {"epsilon", "epsilon", number, lower, plain, no_gain,
           "The most privacy that any miner lost; infinite without noise."},
          {"epsilon_median", "median epsilon", number, lower, plain, no_gain, "The median over the miners."},
          {"epsilon_by_stake", "epsilon by stake", number, lower, plain, no_gain,
           "The mean over the miners, weighted with stake."},
          {"epsilon_at_mean_rate", "epsilon at the mean rate", number, neither, plain, no_gain,
           "What accounting by the mean rate of being drawn would claim."},
          {"budget", "privacy budget", number, neither, plain, no_gain, "The largest epsilon allowed."},
          {"delta", "delta", number, neither, plain, no_gain, "The chance with which the bound epsilon may fail."},
          {"noise_multiplier", "noise multiplier", number, neither, plain, no_gain,
           "Standard deviation of the noise, in units of the clip."},
          {"best_guess", "best guess of membership", share, lower, plain, no_gain,
           "How often anybody can guess whether a unit took part, at most."},
          {"group_rows", "most rows of a group", count, neither, plain, no_gain,
           "The most training rows with one value of group_column, such as a patient."},
          {"group_epsilon", "epsilon of a group", number, lower, plain, no_gain,
           "An upper bound for all these rows together."},
          {"group_best_guess", "best guess for a group", share, lower, plain, no_gain,
           "How often anybody can guess whether that group took part, at most."},
          {"rounds_given_up", "rounds given up", count, lower, plain, no_gain,
           "Rounds in which secure aggregation had no sum."},
          {"records", "records", count, neither, plain, no_gain, "Training rows."},
          {"records_read", "readable records", count, lower, plain, no_gain,
           "Records that the coordinator can reconstruct."},
          {"membership_auc", "success of membership inference", share, lower, plain, no_gain,
           "AUC of telling training rows from test rows by their loss."},
          {"phases/*/bytes_to_miners", "traffic of a phase to miners", bytes, lower, plain, flatters_run,
           "In a phase of secure aggregation, over all rounds."},
          {"phases/*/bytes_to_coordinator", "traffic of a phase to the coordinator", bytes, lower, plain, flatters_run,
           "The same in the other direction."},
          {"phases/*/seconds", "time of a phase", seconds, lower, plain, flatters_run,
           "Its simulated time over all rounds."},
          {"given_up/*/round", "round that was given up", count, neither, plain, no_gain, "Its number."},
          {"unprotected/test_auc", "AUC without privacy", score, higher, plain, no_gain,
           "As `scores/auc`, in the run without privacy."},
      });
  table.repeat("privacy/unprotected/",
               {.from = "", .whose = "without privacy", .remark = "in the run without privacy", .is_other_run = true},
               {"test_accuracy", "test_rmse", "train_loss", "rounds", "bytes", "virtual_time_s"});
  table.repeat("privacy/unprotected/",
               {.from = "privacy/", .whose = "without privacy", .remark = "in the run without privacy"},
               {"records_read", "membership_auc"});
}

void add_network_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add("hub/", {
                        {"bytes_to_nodes", "traffic from the hub", bytes, lower, plain, flatters_run,
                         "Sent over the coordinator's link."},
                        {"bytes_to_hub", "traffic to the hub", bytes, lower, plain, flatters_run, "Received over it."},
                        {"utilisation_to_nodes", "use of the link from the hub", share, neither, rate, no_gain,
                         "Used share of its bandwidth over the whole run."},
                        {"utilisation_to_hub", "use of the link to the hub", share, neither, rate, no_gain,
                         "The same in the other direction."},
                    });
  table.add("regions/*/",
            {
                {"miners", "miners of a region", count, neither, plain, no_gain, "Miners in the region."},
                {"response_s", "time of a response", seconds, lower, steady, flatters_round,
                 "Mean time from sending an assignment until its update is at the coordinator."},
                {"lost_share", "share of a region's lost shards", share, lower, loss, no_gain,
                 "Shards of its miners whose update did not arrive in time, also if others repeated them. "
                 "Copies that were not needed do not count."},
                {"has_coordinator", "region of the coordinator", flag, neither, plain, no_gain,
                 "True for the coordinator's region, and absent for the others."},
            });
  table.add(
      "cost/",
      {
          {"servers", "cost of servers", number, lower, plain, flatters_run,
           "By `server_hour` of the section `prices`."},
          {"aggregators", "cost of aggregators", number, lower, plain, flatters_run, "By `aggregator_hour`."},
          {"miners", "cost of miners", number, lower, plain, flatters_run, "By `miner_hour`."},
          {"bandwidth", "cost of links", number, lower, plain, flatters_run, "By `gigabit_hour`."},
          {"traffic", "cost of traffic", number, lower, plain, flatters_run, "By `gigabyte`."},
          {"total", "cost", number, lower, plain, flatters_run, "The sum of these five parts."},
          {"per_round", "cost of a round", number, lower, steady, flatters_round, "`cost/total` divided by `rounds`."},
      });
  table.add(
      "own_work/",
      {
          {"shards", "shards of your work", count, neither, plain, no_gain, "In one round."},
          {"missing_shards", "missing shards", count, lower, plain, no_gain,
           "Those that the merged results lack, over all rounds."},
          {"empty_shards", "shards with an empty result", count, lower, plain, no_gain,
           "The missing ones that free riders got."},
          {"incomplete_rounds", "incomplete rounds", count, lower, plain, no_gain, "Those with missing shards."},
          {"first_incomplete_round", "first incomplete round", count, neither, plain, no_gain, "0 if there is none."},
          {"shard_work_flop", "work of a shard", number, neither, plain, no_gain, "In flop, as it was simulated."},
          {"shard_work_is_assumed", "work is assumed", flag, neither, plain, no_gain,
           "If there is no `shard_work` or `costs`."},
          {"has_costs", "work is measured", flag, neither, plain, no_gain, "Whether its times come from `costs`."},
          {"merge_s", "time of merge and apply", seconds, lower, plain, flatters_run,
           "In a round: from `costs`, or under the wall clock."},
          {"measured_imbalance_s", "delay by unequal shards", seconds, lower, plain, flatters_run,
           "In a round. Wall clock only."},
          {"metrics/*/last", "metric of your work", signed_number, neither, plain, no_gain,
           "The last value of its column."},
          {"measured_shard_s", "real time of a shard", seconds, lower, plain, flatters_run, "Wall clock only."},
          {"measured_shard_work_flop", "measured work of a shard", number, lower, plain, no_gain,
           "That time at the median speed."},
      });
  table.add("coordinator/",
            {
                {"messages_per_second", "messages of the coordinator in a second", number, neither, rate, no_gain,
                 "Sent and received. In a tree: two in each round for each of its children."},
                {"utilisation", "use of the coordinator", share, neither, rate, no_gain,
                 "Share of the time in which it handles messages."},
            });
  table.add(
      "dispatch/",
      {
          {"chunks", "chunks", count, neither, plain, no_gain, "All that were sent, with copies."},
          {"stolen_shards", "stolen shards", count, neither, plain, no_gain, "Taken from the queue of another miner."},
          {"backup_shards", "shards in backups", count, lower, plain, no_gain,
           "Sent as further copies of open chunks."},
          {"work_moved", "work moved from stake", share, lower, steady, no_gain,
           "Share of the work that goes to other miners than in proportion to stake."},
          {"pay_moved", "pay moved from stake", share, lower, steady, no_gain, "The same for the miners' pay."},
      });
  table.add(
      "lengths/",
      {
          {"mean_flop", "mean work of a shard", number, neither, plain, no_gain, "In flop, if shards differ in work."},
          {"longest_shard", "longest shard", count, neither, plain, no_gain, "Its index, from 0."},
          {"longest_flop", "work of the longest shard", number, neither, plain, no_gain, "In flop."},
          {"longest_s", "time of the longest shard", seconds, lower, plain, flatters_run, "On the fastest core."},
      });
  table.add("tree/",
            {
                {"aggregators", "aggregators", count, neither, plain, no_gain, "Those of all levels."},
                {"levels", "levels of aggregators", count, neither, plain, no_gain, "Between miners and coordinator."},
            });
  table.add(
      "tree/by_level/*/",
      {
          {"aggregators", "aggregators of a level", count, neither, plain, no_gain, "The lowest level comes first."},
          {"most_children", "children of an aggregator", count, neither, plain, no_gain,
           "The most that one of the level has."},
          {"bytes_to_children", "traffic of a level to its children", bytes, lower, plain, flatters_run,
           "As far as it was carried."},
          {"bytes_from_children", "traffic of a level from its children", bytes, lower, plain, flatters_run,
           "As far as it was carried."},
          {"utilisation_to_children", "use of an aggregator's link to its children", share, neither, rate, no_gain,
           "Used share of the busiest one's bandwidth over the whole run."},
          {"utilisation_from_children", "use of an aggregator's link from its children", share, neither, rate, no_gain,
           "The same in the other direction."},
      });
  table.add(
      "round_time/",
      {
          {"rounds", "timed rounds", count, neither, plain, no_gain,
           "Evenly spaced rounds over which the following times are means."},
          {"assignment_s", "time of the assignment", seconds, lower, steady, flatters_round,
           "Until a miner has its assignment."},
          {"compute_s", "computing time", seconds, lower, steady, flatters_round, "While it computes."},
          {"paused_s", "paused time", seconds, lower, steady, flatters_round, "While a pause interrupts that."},
          {"result_s", "time of the update", seconds, lower, steady, flatters_round, "Until its update arrives."},
          {"waiting_s", "waiting time", seconds, lower, steady, flatters_round,
           "Until the other miners have responded."},
          {"lost_s", "lost time", seconds, lower, steady, flatters_round,
           "Time of miners whose updates did not arrive."},
          {"first_s", "time to the first update", seconds, lower, steady, flatters_round,
           "From the beginning of the round."},
          {"half_s", "time to half of the updates", seconds, lower, steady, flatters_round, "Of those that arrive."},
          {"nine_tenths_s", "time to 90 % of the updates", seconds, lower, steady, flatters_round,
           "Of those that arrive."},
          {"last_s", "time to the last update", seconds, lower, steady, flatters_round, "Of those that arrive."},
      });
  table.add(
      "outcomes/",
      {
          {"counted", "counted shards", count, higher, plain, no_gain,
           "Accepted, also as a copy that arrived in time."},
          {"not_needed", "shards that were not needed", count, lower, plain, no_gain,
           "A quorum, a copy or the run's end came first."},
          {"late", "late shards", count, lower, plain, no_gain, "A time limit came first."},
          {"down", "shards of miners that were down", count, lower, plain, no_gain, "Their miner crashed or left."},
          {"lost", "shards lost on the way", count, lower, plain, no_gain,
           "A message, a server or secure aggregation failed."},
          {"rejected", "rejected shards", count, neither, plain, no_gain, "Verification or screening refused them."},
      });
  table.add(
      "faults/",
      {
          {"lost_shards", "lost shards", count, lower, plain, no_gain, "Assigned shards without an accepted update."},
          {"incomplete_rounds", "incomplete rounds", count, lower, plain, no_gain, "Rounds with lost shards."},
          {"reassigned_shards", "reassigned shards", count, lower, plain, no_gain,
           "Shards that were assigned again after a deadline."},
          {"late_messages", "late messages", count, lower, plain, no_gain,
           "Messages in transit when the round went on."},
          {"retransmissions", "retransmissions", count, lower, plain, no_gain, "Messages that were sent again."},
          {"duplicates", "duplicates", count, neither, plain, no_gain, "Messages that arrived twice."},
          {"reordered", "reordered messages", count, neither, plain, no_gain, "Messages that others overtook."},
          {"idle_wait_s", "wait for missing updates", seconds, lower, plain, flatters_run,
           "Time spent waiting for responses that did not arrive."},
          {"reassign_s", "time for reassigned shards", seconds, lower, plain, flatters_run, "Time spent on them."},
          {"retransmission_s", "delay by retransmissions", seconds, lower, plain, flatters_run,
           "The sum over all messages. With TCP or heartbeats, it includes their waits for short cuts."},
          {"reordering_s", "delay by reordering", seconds, lower, plain, flatters_run, "The sum over all messages."},
      });
  table.repeat("faults/baselines/*/",
               {.from = "", .whose = "without a fault", .remark = "in a run without some faults", .is_other_run = true},
               {"virtual_time_s", "train_loss", "test_accuracy"});
}

}  // namespace

void add_summary_figures(FigureTable& table) {
  add_run_figures(table);
  add_model_figures(table);
  add_attack_figures(table);
  add_privacy_figures(table);
  add_network_figures(table);
  add_service_figures(table);
}

}  // namespace stakemine::experiment
