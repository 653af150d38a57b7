// SPDX-License-Identifier: Apache-2.0
/// Describes the columns of a run's CSV files that hold numbers.
#include "report/store/figure_table.hpp"
#include "report/store/graph_files.hpp"
#include "report/store/joining_columns.hpp"
#include "report/store/waits_file.hpp"

namespace stakemine::report {
namespace {

void add_round_columns(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "rounds.csv/",
      {
          {"round", "round", count, neither, "Its number, from 1."},
          {"virtual_time_s", "simulated time", seconds, lower, "At the end of the round."},
          {"train_loss", "training loss", number, lower,
           "Mean loss on the training rows after the round, with the penalty."},
          {"test_accuracy", "accuracy on test rows", share, higher, "Share of them whose class is predicted."},
          {"parameter_norm", "norm of the parameters", number, neither, "Their Euclidean length."},
          {"test_loss", "test loss", number, lower, "Mean loss on the test rows."},
          {"test_rmse", "error on test rows", number, lower, "Root mean squared error."},
          {"test_auc", "AUC on test rows", score, higher, "Only if one of two classes has at most 20 % of the rows."},
          {"updated", "change of the model", flag, higher, "Whether the round changed the model."},
          {"attacker_weight_share", "attackers' share of the weight", share, lower,
           "Of the round's aggregation weights."},
          {"attack_success", "success of the attack", share, lower,
           "Share of the targeted rows that are predicted as the attackers want."},
          {"attack_rejected", "rejected attacks", share, higher,
           "Share of the attackers' updates that the rule did not use."},
          {"honest_rejected", "rejected honest updates", share, lower, "The same for all other updates."},
          {"attack_let_through", "effect on the aggregate", signed_percent, lower,
           "How far the attack moved the aggregate, compared with a plain mean."},
          {"duration_s", "duration of a round", seconds, lower, "From its beginning to its end."},
          {"last_compute_s", "computing time of the last miner", seconds, lower, "Of the miner that responded last."},
          {"last_transfer_s", "transfer time of the last miner", seconds, lower,
           "What its messages take on its own link."},
          {"shards", "assigned shards", count, neither, "In this round."},
          {"mismatch_s", "time lost by weights", seconds, lower,
           "Because shares of work and nominal speeds differ; by a formula."},
          {"rounding_s", "time lost by whole shards", seconds, lower,
           "Because whole shards differ from exact shares; by a formula."},
          {"results", "arrived updates", count, neither, "Including copies."},
          {"rejected", "invalid updates", count, lower, "Updates with numbers that are not finite."},
          {"staleness_mean", "mean staleness", number, lower,
           "Rounds that ended since the model of an update was sent."},
          {"staleness_most", "largest staleness", count, lower, "The largest of the same numbers."},
          {"checked_shards", "checked shards", count, neither, "Shards that were computed again."},
          {"wrong_results", "wrong updates", count, neither, "Those that differ from an honest miner's."},
          {"wrong_caught", "caught updates", count, neither, "Wrong updates that did not count."},
          {"accepted_results", "accepted updates", count, neither, "Updates that counted after verification."},
          {"commit_attempts", "proposals", count, lower, "Until the validators committed or gave up."},
          {"commit_latency_s", "commit latency", seconds, lower, "From the aggregate to the quorum of precommits."},
          {"leader", "leader", count, neither, "The validator that led the round, from 0; empty if none was found."},
          {"given_up", "round given up", flag, lower, "Whether secure aggregation had no sum."},
          {"epsilon", "epsilon", number, lower, "The most privacy that any miner has lost so far."},
      });
  table.repeat("rounds.csv/", {.from = "", .whose = "", .remark = "in this round"},
               {"messages", "bytes", "lost_messages"});
  table.repeat("rounds.csv/", {.from = "faults/", .whose = "", .remark = "in this round"},
               {"lost_shards", "reassigned_shards", "late_messages", "retransmissions", "duplicates", "idle_wait_s",
                "reassign_s"});
  table.repeat("rounds.csv/", {.from = "verification/", .whose = "", .remark = "in this round"},
               {"accepted_wrong", "right_rejected", "checking_s"});
  table.add_inequality("rounds.csv/reward_", "rewards");
  table.add_inequality("rounds.csv/stake_", "stake");
}

void add_miner_columns(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add(
      "miners.csv/",
      {
          {"miner", "miner", count, neither, "Its index, from 0."},
          {"stake", "stake", tokens, neither, "At the beginning, including delegated stake."},
          {"speed_flops", "speed", number, neither, "Of one core, in flop/s."},
          {"latency_s", "latency", seconds, neither, "Of its link."},
          {"bandwidth_bps", "bandwidth", number, neither, "Of its link, in bit/s."},
          {"upload_bps", "upload", number, neither, "From the miner, in bit/s, if the config names a direction."},
          {"path_latency_s", "latency from the hub", seconds, neither, "In a graph: of its route and its own link."},
          {"shards", "assigned shards", count, neither, "Over all rounds."},
          {"quota", "quota", number, neither, "Shards to which its weight entitled it, over all rounds."},
          {"results", "computed updates", count, neither, "Over all rounds."},
          {"compute_s", "computing time", seconds, neither, "Over all rounds."},
          {"reward", "reward", money, neither, "Its pay over all rounds."},
          {"vesting", "locked pay", money, neither, "The part of its reward that has not been released."},
          {"slashed", "slashed stake", number, neither, "In tokens, with that of its delegators."},
          {"shards_done", "shards worked on", number, neither,
           "In shards of the mean length. Lazy miners do less than was assigned; copies count."},
          {"profit", "profit", signed_number, neither, "Change of its money minus its costs, in units of money."},
          {"stake_at_end", "final stake", tokens, neither, "After slashing, compounding and withdrawals."},
          {"contribution", "contribution", signed_number, neither, "What its updates were worth, over all rounds."},
          {"contribution_error", "error of the contribution", number, neither, "Its standard error."},
          {"reputation", "reputation", signed_number, neither, "Its score at the end."},
          {"delegated", "delegated stake", tokens, neither, "The part of its stake that delegators gave."},
          {"epsilon", "epsilon", number, lower, "The privacy that it lost."},
          {"selected", "rounds selected", count, neither, "Rounds in which `best_rated` kept its update."},
      });
  table.repeat("miners.csv/", {.from = "data_by_miner/*/", .whose = "", .remark = "for every miner"},
               {"rows", "test_rows", "test_accuracy", "test_rmse", "test_loss", "test_auc"});
}

}  // namespace

void add_column_figures(FigureTable& table) {
  add_round_columns(table);
  add_miner_columns(table);
  add_joining_figures(table);
  add_graph_figures(table);
  add_wait_figures(table);
  table.add("validators.csv/", {{"validator", "validator", FigureUnit::count, Better::neither, "Its index, from 0."}});
  table.repeat("validators.csv/", {.from = "miners.csv/", .whose = "", .remark = "for a validator"},
               {"stake", "reward"});
  table.repeat("baselines.csv/", {.from = "rounds.csv/", .whose = "", .remark = "in a run for comparison"},
               {"round", "train_loss", "test_accuracy"});
}

}  // namespace stakemine::report
