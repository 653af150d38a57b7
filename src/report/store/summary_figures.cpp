// SPDX-License-Identifier: Apache-2.0
/// Describes the numbers of summary.json, except those about money and validators.
#include "report/store/figure_table.hpp"

namespace stakemine::report {
namespace {

void add_run_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "",
      {
          {"seed", "seed", count, neither, "The seed of all random draws."},
          {"interrupted", "interruption", flag, neither, "Whether the run was interrupted."},
          {"rounds", "rounds", count, neither, "Finished rounds."},
          {"rounds_kept", "rounds in curves", count, neither, "Evenly spaced rounds that the curves show."},
          {"rounds_configured", "configured rounds", count, neither, "Rounds that the config asks for."},
          {"rounds_without_update", "rounds without update", count, lower, "Rounds in which the model did not change."},
          {"miners", "miners", count, neither, "Miners, counting each identity."},
          {"virtual_time_s", "simulated time", seconds, lower, "Duration of the run; real time with the wall clock."},
          {"round_s", "round time", seconds, lower,
           "`virtual_time_s` divided by `rounds`. With the wall clock, the mean of `duration_s`."},
          {"longest_round_s", "longest round", seconds, lower, "The largest `duration_s` of all rounds."},
          {"lost_share", "lost work", share, lower, "Assigned shards without an accepted update."},
          {"useful_shards", "useful work", count, higher,
           "Shards that were really computed, and reached the model unforged."},
          {"useful_rate", "useful shards per second", number, higher, "`useful_shards` divided by `virtual_time_s`."},
          {"useful_flop", "useful flop", number, higher, "The work in `useful_shards`."},
          {"useful_flop_rate", "useful flop per second", number, higher, "`useful_flop` divided by `virtual_time_s`."},
          {"wall_time_s", "real time", seconds, neither, "Time that the simulator needed."},
          {"messages", "messages", count, lower, "Messages sent."},
          {"bytes", "traffic", bytes, lower, "Size of all messages, as far as they were carried."},
          {"lost_messages", "lost messages", count, lower, "Messages that never arrived."},
          {"time_to_target_s", "time to the target accuracy", seconds, lower,
           "End of the first round that reached it."},
          {"bytes_to_target", "traffic until the target accuracy", bytes, lower, "Size of all messages until then."},
          {"destroyed_work", "destroyed work", share, lower,
           "Share of all computing time whose result a crash, a leave, a lost message or a failed server destroyed."},
          {"compute_utilisation", "computing share", share, higher,
           "Share of the time in which a miner's cores computed, on average."},
          {"speed_up", "speed-up", number, higher,
           "Accepted work per second, each shard once, over the speed of the median miner with its cores."},
          {"parallel_efficiency", "parallel efficiency", share, higher,
           "Accepted work per second, each shard once, over the speed of all miners with their cores. Work that a "
           "`slowdown` below 1 made faster counts only with the time that it took."},
          {"efficiency", "efficiency", percent, higher,
           "`speed_up` divided by `miners`. With unequal miners, use `parallel_efficiency`."},
          {"step_time_s", "step time", seconds, neither,
           "A step of the median miner, if `speed` changes the `step_time` of the task `timing`."},
          {"work/total", "assigned shards", count, neither, "Shards assigned over all rounds."},
          {"work/largest_deviation", "deviation from the quota", number, lower,
           "Most shards by which a miner's work in a round missed its quota."},
          {"work/idle_share", "idle miners", share, neither,
           "Share of the miners without work in a synchronous round."},
          {"imbalance/mismatch", "time lost to mismatch", share, lower,
           "Share of the time that is lost because exact shares of the work do not follow the speeds."},
          {"imbalance/rounding", "time lost to rounding", share, lower,
           "Share of the time that is lost because whole shards, by number or length, differ from exact shares."},
      });
  table.add("stop_when/",
            {
                {"reached", "runs that met the condition", flag, higher, "Whether a round met `stop_when`."},
                {"value", "value at the stop", number, neither, "The last value of the condition's column."},
                {"round", "rounds until the stop", count, lower, "The round that met it."},
                {"time_s", "time until the stop", seconds, lower, "End of that round."},
                {"bytes", "traffic until the stop", bytes, lower, "Size of all messages until then."},
            });
  table.add("judgement/",
            {
                {"usable", "usable runs", flag, higher,
                 "Whether the run learned or, without a model, delivered work to its end."},
                {"value", "fitting measure", number, neither, "The figure that `judgement/measure` names."},
                {"low", "lower end of the measure", score, neither, "Of its 95 % interval over the test rows."},
                {"high", "upper end of the measure", score, neither, "Of the same interval."},
                {"guess", "baseline of the measure", number, neither, "Its value for a constant answer."},
            });
}

void add_model_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "",
      {
          {"first_train_loss", "first training loss", number, lower, "The training loss after the first round."},
          {"train_loss", "training loss", number, lower,
           "Mean loss of the final model on the training rows, with its penalty."},
          {"test_accuracy", "accuracy", share, higher, "Share of the test rows whose class the final model predicts."},
          {"test_rmse", "error", number, lower, "Root mean squared error of the final model on the test rows."},
          {"test_rows/count", "test rows", count, neither, "Rows that no miner trains on."},
          {"test_rows/copies", "copied test rows", count, neither, "They equal a training row, beyond chance."},
          {"test_rows/groups", "test groups", count, neither, "Values of `group_column` among the test rows."},
          {"test_rows/effective_for_accuracy", "effective rows for the accuracy", number, neither,
           "So many independent rows would give an interval as wide as the groups do."},
          {"test_rows/effective_for_auc", "effective rows for the AUC", number, neither, "The same for the AUC."},
          {"test_rows/effective_for_risk", "effective rows for the risk", number, neither,
           "The same for the share of the positive class."},
          {"test_rows/most_frequent_class", "majority-class baseline", share, neither,
           "Share of the most frequent class among the test rows."},
          {"test_rows/rmse_of_mean", "mean-predictor baseline", number, neither,
           "Error of always predicting the mean of the training rows."},
      });
  table.add(
      "scores/",
      {
          {"precision", "precision", share, higher, "Share of the positive predictions that are right."},
          {"sensitivity", "sensitivity", share, higher, "Share of the positive rows that are found."},
          {"specificity", "specificity", share, higher, "Share of the other rows that are not called positive."},
          {"f1", "F1", share, higher, "Harmonic mean of precision and sensitivity."},
          {"auc", "AUC", score, higher,
           "Chance that a positive row scores above another row. With more than two classes, these five are means."},
          {"predicted_rate", "predicted rate", share, neither, "Mean predicted probability of the positive class."},
          {"observed_rate", "observed rate", share, neither, "Share of the positive class among the test rows."},
          {"threshold", "threshold", number, neither, "The least score of a positive prediction."},
          {"roc/false_positive_rate/*", "false positive rate", share, neither, "At a point of the ROC curve."},
          {"roc/sensitivity/*", "sensitivity on the curve", share, neither, "At the same point."},
          {"risk_groups/rows/*", "rows of a risk group", count, neither, "Test rows of similar predicted risk."},
          {"risk_groups/predicted/*", "predicted rate of a risk group", share, neither, "Their mean predicted risk."},
          {"risk_groups/observed/*", "observed rate of a risk group", share, neither, "Their positive share."},
          {"classes/*/rows", "test rows of a class", count, neither, "Test rows that have this class."},
          {"classes/*/predicted/*", "predictions", count, neither,
           "Those of them that were predicted as the second class."},
      });
  table.repeat("scores/classes/*/",
               {.from = "scores/", .whose = "of a class", .remark = "for this class against all others"},
               {"precision", "sensitivity", "specificity", "f1", "auc"});
  table.add("data/",
            {
                {"holders", "miners with rows", count, neither, "Miners that hold at least one row."},
                {"fewest_rows", "fewest rows", count, neither, "Rows of the smallest of them."},
                {"most_rows", "most rows", count, neither, "Rows of the largest of them."},
                {"label_skew", "label skew", score, neither,
                 "Mean distance between a miner's shares of classes and those of all rows."},
                {"quantity_skew", "quantity skew", score, neither, "Gini coefficient of the miners' numbers of rows."},
            });
  table.add(
      "data_by_miner/*/",
      {
          {"rows", "training rows of a miner", count, neither, "Rows that it holds."},
          {"rows_of_class/*", "training rows of a miner's class", count, neither,
           "Those of them that have this class."},
          {"test_rows", "test rows of a miner", count, neither, "Test rows with its value in the placement's column."},
          {"test_rows_of_class/*", "test rows of a miner's class", count, neither,
           "Those of them that have this class."},
          {"test_loss", "test loss of a miner", number, lower, "Mean loss of the final model on its test rows."},
          {"test_auc", "AUC of a miner", score, higher, "AUC of the final model on its test rows."},
          {"test_auc_low", "lower end of a miner's AUC", score, neither, "Of its 95 % interval."},
          {"test_auc_high", "upper end of a miner's AUC", score, neither, "Of the same interval."},
      });
  table.repeat("data_by_miner/*/", {.from = "", .whose = "of a miner", .remark = "on its test rows"},
               {"test_accuracy", "test_rmse"});
}

void add_attack_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "attack/",
      {
          {"attackers", "attackers", count, neither, "Miners that are not honest."},
          {"stake_share", "attackers' share of the stake", share, neither, "At the beginning."},
          {"work_share", "attackers' share of the work", share, lower, "Of all assigned shards."},
          {"weight_share", "attackers' share of the weight", share, lower,
           "Of the aggregation weights; the mean over the rounds."},
          {"reward_share", "attackers' pay", share, lower, "Of the miners' rewards."},
          {"accuracy_damage", "accuracy lost to the attack", signed_percent, lower,
           "Accuracy without attackers minus that of this run."},
          {"loss_damage", "loss added by the attack", signed_number, lower,
           "Training loss minus that without attackers."},
          {"targeted_success_rate", "success of the attack", share, lower,
           "Share of the targeted rows that are predicted as the attackers want."},
          {"rejected_share", "rejected attacks", share, higher,
           "Share of the attackers' updates that the rule did not use."},
          {"honest_rejected_share", "rejected honest updates", share, lower, "The same for all other updates."},
          {"let_through", "effect on the aggregate", signed_percent, lower,
           "How far the attack moved the aggregate, compared with a plain mean."},
          {"baselines/*/attacked", "attack on a baseline", flag, neither,
           "Whether it has attackers. The first baseline is this run."},
          {"baselines/*/byzantine_share", "hostile share of a baseline", share, neither,
           "What its rule assumed, if that differs from the config."},
          {"baselines/*/test_auc", "AUC of a baseline", score, higher, "As `scores/auc`, in a run for comparison."},
      });
  table.repeat("attack/baselines/*/", {.from = "", .whose = "of a baseline", .remark = "in a run for comparison"},
               {"train_loss", "test_accuracy", "test_rmse", "rounds_without_update"});
  table.repeat("attack/baselines/*/",
               {.from = "attack/", .whose = "on a baseline", .remark = "in a run for comparison"},
               {"targeted_success_rate"});
  table.add("verification/",
            {
                {"overhead", "additional work", percent, lower, "Work for checks divided by the assigned work."},
                {"results", "arrived updates", count, neither, "Including copies."},
                {"wrong", "wrong updates", count, neither, "Those that differ from an honest miner's."},
                {"caught", "caught updates", count, neither, "Wrong updates that did not count."},
                {"accepted", "accepted updates", count, neither, "Updates that counted."},
                {"accepted_wrong", "accepted wrong updates", count, lower, "Wrong updates that counted."},
                {"right_rejected", "rejected correct updates", count, lower, "Correct updates that were found wrong."},
                {"caught_share", "detection rate", share, higher, "Share of the wrong updates that did not count."},
                {"error_rate", "error rate", share, lower, "Share of the accepted shards that are wrong."},
                {"wrong_share", "share of wrong updates", share, neither, "Of all that arrived."},
                {"checking_s", "time for verification", seconds, lower, "Simulated time that it added to the rounds."},
            });
  table.add("reputation/",
            {
                {"honest", "reputation of honest miners", signed_number, higher, "Their mean score at the end."},
                {"dishonest", "reputation of attackers", signed_number, lower, "Their mean score at the end."},
                {"newcomers", "new identities", count, neither, "Identities that miners took during the run."},
            });
}

void add_privacy_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "privacy/",
      {
          {"trusts_coordinator", "trust in the coordinator", flag, neither,
           "Whether epsilon bounds only what readers of the model learn."},
          {"epsilon", "epsilon", number, lower, "The most privacy that any miner lost; infinite without noise."},
          {"epsilon_median", "median epsilon", number, lower, "The median over the miners."},
          {"epsilon_by_stake", "epsilon by stake", number, lower, "The mean over the miners, weighted with stake."},
          {"epsilon_at_mean_rate", "epsilon at the mean rate", number, neither,
           "What accounting by the mean rate of being drawn would claim."},
          {"budget", "privacy budget", number, neither, "The largest epsilon allowed."},
          {"delta", "delta", number, neither, "The chance with which the bound epsilon may fail."},
          {"noise_multiplier", "noise multiplier", number, neither,
           "Standard deviation of the noise, in units of the clip."},
          {"best_guess", "best guess of membership", share, lower,
           "How often anybody can guess whether a unit took part, at most."},
          {"group_rows", "most rows of a group", count, neither,
           "The most training rows with one value of group_column, such as a patient."},
          {"group_epsilon", "epsilon of a group", number, lower, "An upper bound for all these rows together."},
          {"group_best_guess", "best guess for a group", share, lower,
           "How often anybody can guess whether that group took part, at most."},
          {"rounds_given_up", "rounds given up", count, lower, "Rounds in which secure aggregation had no sum."},
          {"records", "records", count, neither, "Training rows."},
          {"records_read", "readable records", count, lower, "Records that the coordinator can reconstruct."},
          {"membership_auc", "success of membership inference", share, lower,
           "AUC of telling training rows from test rows by their loss."},
          {"phases/*/bytes_to_miners", "traffic of a phase to miners", bytes, lower,
           "In a phase of secure aggregation, over all rounds."},
          {"phases/*/bytes_to_coordinator", "traffic of a phase to the coordinator", bytes, lower,
           "The same in the other direction."},
          {"phases/*/seconds", "time of a phase", seconds, lower, "Its simulated time over all rounds."},
          {"given_up/*/round", "round that was given up", count, neither, "Its number."},
          {"unprotected/test_auc", "AUC without privacy", score, higher,
           "As `scores/auc`, in the run without privacy."},
      });
  table.repeat("privacy/unprotected/", {.from = "", .whose = "without privacy", .remark = "in the run without privacy"},
               {"test_accuracy", "test_rmse", "train_loss", "rounds", "bytes", "virtual_time_s"});
  table.repeat("privacy/unprotected/",
               {.from = "privacy/", .whose = "without privacy", .remark = "in the run without privacy"},
               {"records_read", "membership_auc"});
}

void add_network_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add("hub/", {
                        {"bytes_to_nodes", "traffic from the hub", bytes, lower, "Sent over the coordinator's link."},
                        {"bytes_to_hub", "traffic to the hub", bytes, lower, "Received over it."},
                        {"utilisation_to_nodes", "use of the link from the hub", share, neither,
                         "Used share of its bandwidth over the whole run."},
                        {"utilisation_to_hub", "use of the link to the hub", share, neither,
                         "The same in the other direction."},
                    });
  table.add("regions/*/",
            {
                {"miners", "miners of a region", count, neither, "Miners in the region."},
                {"response_s", "time of a response", seconds, lower,
                 "Mean time from sending an assignment until its update is at the coordinator."},
                {"lost_share", "share of a region's lost shards", share, lower,
                 "Shards of its miners whose update did not arrive in time, also if others repeated them."},
            });
  table.add("cost/", {
                         {"servers", "cost of servers", number, lower, "By `server_hour` of the section `prices`."},
                         {"aggregators", "cost of aggregators", number, lower, "By `aggregator_hour`."},
                         {"miners", "cost of miners", number, lower, "By `miner_hour`."},
                         {"bandwidth", "cost of links", number, lower, "By `gigabit_hour`."},
                         {"traffic", "cost of traffic", number, lower, "By `gigabyte`."},
                         {"total", "cost", number, lower, "The sum of these five parts."},
                         {"per_round", "cost of a round", number, lower, "`cost/total` divided by `rounds`."},
                     });
  table.add(
      "own_work/",
      {
          {"shards", "shards of your work", count, neither, "In one round."},
          {"missing_shards", "missing shards", count, lower, "Those that the merged results lack, over all rounds."},
          {"empty_shards", "shards with an empty result", count, lower, "The missing ones that free riders got."},
          {"incomplete_rounds", "incomplete rounds", count, lower, "Those with missing shards."},
          {"first_incomplete_round", "first incomplete round", count, neither, "0 if there is none."},
          {"shard_work_flop", "work of a shard", number, neither, "In flop, as it was simulated."},
          {"shard_work_is_assumed", "work is assumed", flag, neither, "If there is no `shard_work` or `costs`."},
          {"has_costs", "work is measured", flag, neither, "Whether its times come from `costs`."},
          {"merge_s", "time of merge and apply", seconds, lower, "In a round: from `costs`, or under the wall clock."},
          {"measured_imbalance_s", "delay by unequal shards", seconds, lower, "In a round. Wall clock only."},
          {"metrics/*/last", "metric of your work", signed_number, neither, "The last value of its column."},
          {"measured_shard_s", "real time of a shard", seconds, lower, "Wall clock only."},
          {"measured_shard_work_flop", "measured work of a shard", number, lower, "That time at the median speed."},
      });
  table.add("coordinator/", {
                                {"messages_per_second", "messages of the coordinator in a second", number, neither,
                                 "Sent and received. In a tree: two in each round for each of its children."},
                                {"utilisation", "use of the coordinator", share, neither,
                                 "Share of the time in which it handles messages."},
                            });
  table.add("dispatch/",
            {
                {"chunks", "chunks", count, neither, "All that were sent, with copies."},
                {"stolen_shards", "stolen shards", count, neither, "Taken from the queue of another miner."},
                {"backup_shards", "shards in backups", count, lower, "Sent as further copies of open chunks."},
                {"work_moved", "work moved from stake", share, lower,
                 "Share of the work that goes to other miners than in proportion to stake."},
                {"pay_moved", "pay moved from stake", share, lower, "The same for the miners' pay."},
            });
  table.add("lengths/",
            {
                {"mean_flop", "mean work of a shard", number, neither, "In flop, if shards differ in work."},
                {"longest_shard", "longest shard", count, neither, "Its index, from 0."},
                {"longest_flop", "work of the longest shard", number, neither, "In flop."},
                {"longest_s", "time of the longest shard", seconds, lower, "On the fastest core."},
            });
  table.add("tree/", {
                         {"aggregators", "aggregators", count, neither, "Those of all levels."},
                         {"levels", "levels of aggregators", count, neither, "Between miners and coordinator."},
                     });
  table.add(
      "tree/by_level/*/",
      {
          {"aggregators", "aggregators of a level", count, neither, "The lowest level comes first."},
          {"most_children", "children of an aggregator", count, neither, "The most that one of the level has."},
          {"bytes_to_children", "traffic of a level to its children", bytes, lower, "As far as it was carried."},
          {"bytes_from_children", "traffic of a level from its children", bytes, lower, "As far as it was carried."},
          {"utilisation_to_children", "use of an aggregator's link to its children", share, neither,
           "Used share of the busiest one's bandwidth over the whole run."},
          {"utilisation_from_children", "use of an aggregator's link from its children", share, neither,
           "The same in the other direction."},
      });
  table.add(
      "round_time/",
      {
          {"rounds", "timed rounds", count, neither, "Evenly spaced rounds over which the following times are means."},
          {"assignment_s", "time of the assignment", seconds, lower, "Until a miner has its assignment."},
          {"compute_s", "computing time", seconds, lower, "While it computes."},
          {"paused_s", "paused time", seconds, lower, "While a pause interrupts that."},
          {"result_s", "time of the update", seconds, lower, "Until its update arrives."},
          {"waiting_s", "waiting time", seconds, lower, "Until the other miners have responded."},
          {"lost_s", "lost time", seconds, lower, "Time of miners whose updates did not arrive."},
          {"first_s", "time to the first update", seconds, lower, "From the beginning of the round."},
          {"half_s", "time to half of the updates", seconds, lower, "Of those that arrive."},
          {"nine_tenths_s", "time to 90 % of the updates", seconds, lower, "Of those that arrive."},
          {"last_s", "time to the last update", seconds, lower, "Of those that arrive."},
      });
  table.add(
      "outcomes/",
      {
          {"counted", "counted shards", count, higher, "Accepted, also as a copy that arrived in time."},
          {"not_needed", "shards that were not needed", count, lower, "A quorum, a copy or the run's end came first."},
          {"late", "late shards", count, lower, "A time limit came first."},
          {"down", "shards of miners that were down", count, lower, "Their miner crashed or left."},
          {"lost", "shards lost on the way", count, lower, "A message, a server or secure aggregation failed."},
          {"rejected", "rejected shards", count, neither, "Verification or screening refused them."},
      });
  table.add(
      "faults/",
      {
          {"lost_shards", "lost shards", count, lower, "Assigned shards without an accepted update."},
          {"incomplete_rounds", "incomplete rounds", count, lower, "Rounds with lost shards."},
          {"reassigned_shards", "reassigned shards", count, lower, "Shards that were assigned again after a deadline."},
          {"late_messages", "late messages", count, lower, "Messages in transit when the round went on."},
          {"retransmissions", "retransmissions", count, lower, "Messages that were sent again."},
          {"duplicates", "duplicates", count, neither, "Messages that arrived twice."},
          {"reordered", "reordered messages", count, neither, "Messages that others overtook."},
          {"idle_wait_s", "wait for missing updates", seconds, lower,
           "Time spent waiting for responses that did not arrive."},
          {"reassign_s", "time for reassigned shards", seconds, lower, "Time spent on them."},
          {"retransmission_s", "delay by retransmissions", seconds, lower, "The sum over all messages."},
          {"reordering_s", "delay by reordering", seconds, lower, "The sum over all messages."},
          {"vain_s", "wait for missing updates", seconds, lower, "An old name of `idle_wait_s`."},
          {"fallen_behind_s", "delay by reordering", seconds, lower, "An old name of `reordering_s`."},
      });
  table.repeat("faults/baselines/*/",
               {.from = "", .whose = "without a fault", .remark = "in a run without some faults"},
               {"virtual_time_s", "train_loss", "test_accuracy"});
}

}  // namespace

void add_summary_figures(FigureTable& table) {
  add_run_figures(table);
  add_model_figures(table);
  add_attack_figures(table);
  add_privacy_figures(table);
  add_network_figures(table);
}

}  // namespace stakemine::report
