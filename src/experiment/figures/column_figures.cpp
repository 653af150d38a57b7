// SPDX-License-Identifier: Apache-2.0
/// Describes the columns of a run's CSV files that hold numbers, and the parts of summary.json that repeat them.
#include "stakemine/protocol/round_record.hpp"

#include "experiment/figures/figure_table.hpp"

namespace stakemine::experiment {
namespace {

void add_round_columns(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "rounds.csv/",
      {
          {"round", "round", count, neither, plain, no_gain, "Its number, from 1."},
          {"virtual_time_s", "simulated time", seconds, lower, plain, flatters_run, "At the end of the round."},
          {"train_loss", "training loss", number, lower, plain, harms,
           "Mean loss on the training rows after the round, with the penalty."},
          {"test_accuracy", "accuracy on test rows", share, higher, plain, harms,
           "Share of them whose class is predicted."},
          {"parameter_norm", "norm of the parameters", number, neither, plain, no_gain, "Their Euclidean length."},
          {"test_loss", "test loss", number, lower, plain, harms, "Mean loss on the test rows."},
          {"test_rmse", "error on test rows", number, lower, plain, harms, "Root mean squared error."},
          {"test_auc", "AUC on test rows", score, higher, plain, harms,
           "Only if one of two classes has at most 20 % of the rows."},
          {"updated", "change of the model", flag, higher, plain, no_gain, "Whether the round changed the model."},
          {"attacker_weight_share", "attackers' share of the weight", share, lower, plain, no_gain,
           "Of the round's aggregation weights."},
          {"attack_success", "success of the attack", share, lower, plain, no_gain,
           "Share of the targeted rows that are predicted as the attackers want."},
          {"attack_rejected", "rejected attacks", share, higher, plain, no_gain,
           "Share of the attackers' updates that the rule did not use."},
          {"honest_rejected", "rejected honest updates", share, lower, plain, no_gain,
           "The same for all other updates."},
          {"attack_let_through", "effect on the aggregate", signed_percent, lower, plain, no_gain,
           "How far the attack moved the aggregate, compared with a plain mean."},
          {"duration_s", "duration of a round", seconds, lower, plain, flatters_round,
           "From its beginning to its end."},
          {"last_compute_s", "computing time of the last miner", seconds, lower, plain, flatters_round,
           "Of the miner that responded last."},
          {"last_transfer_s", "transfer time of the last miner", seconds, lower, plain, flatters_round,
           "What its messages take on its own link."},
          {"shards", "assigned shards", count, neither, plain, no_gain, "In this round."},
          {"mismatch_s", "time lost by weights", seconds, lower, plain, flatters_round,
           "Because shares of work and nominal speeds differ; by a formula."},
          {"rounding_s", "time lost by whole shards", seconds, lower, plain, flatters_round,
           "Because whole shards differ from exact shares; by a formula."},
          {"results", "arrived updates", count, neither, plain, no_gain,
           "Including the copies of checks. Replicas, pieces or retries in one message count once."},
          {"rejected", "invalid updates", count, lower, plain, no_gain, "Updates with numbers that are not finite."},
          {"staleness_mean", "mean staleness", number, lower, plain, no_gain,
           "Rounds that ended since the model of an update was sent."},
          {"staleness_most", "largest staleness", count, lower, plain, no_gain, "The largest of the same numbers."},
          {"checked_shards", "checked shards", count, neither, plain, no_gain, "Shards that were computed again."},
          {"wrong_results", "wrong updates", count, neither, plain, no_gain,
           "Those that differ from an honest miner's."},
          {"wrong_caught", "caught updates", count, neither, plain, no_gain, "Wrong updates that did not count."},
          {"accepted_results", "accepted updates", count, neither, plain, no_gain,
           "Updates that counted after verification."},
          {"commit_attempts", "proposals", count, lower, plain, no_gain, "Until the validators committed or gave up."},
          {"commit_latency_s", "commit latency", seconds, lower, plain, flatters_round,
           "From the aggregate to the quorum of precommits."},
          {"leader", "leader", count, neither, plain, no_gain,
           "The validator that led the round, from 0; empty if none was found."},
          {"given_up", "round given up", flag, lower, plain, no_gain, "Whether secure aggregation had no sum."},
          {"epsilon", "epsilon", number, lower, plain, no_gain, "The most privacy that any miner has lost so far."},
      });
  table.repeat("rounds.csv/", {.from = "", .whose = "", .remark = "in this round", .is_of_round = true},
               {"messages", "bytes", "lost_messages"});
  table.repeat("rounds.csv/", {.from = "faults/", .whose = "", .remark = "in this round", .is_of_round = true},
               {"lost_shards", "reassigned_shards", "late_messages", "retransmissions", "duplicates", "idle_wait_s",
                "reassign_s"});
  table.repeat("rounds.csv/", {.from = "verification/", .whose = "", .remark = "in this round", .is_of_round = true},
               {"accepted_wrong", "right_rejected", "checking_s"});
  table.add_inequality("rounds.csv/reward_", "rewards", plain);
  table.add_inequality("rounds.csv/stake_", "stake", plain);
}

void add_miner_columns(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "miners.csv/",
      {
          {"miner", "miner", count, neither, plain, no_gain, "Its index, from 0."},
          {"stake", "stake", tokens, neither, plain, no_gain, "At the beginning, including delegated stake."},
          {"speed_flops", "speed", number, neither, plain, no_gain, "Of one core, in flop/s."},
          {"latency_s", "latency", seconds, neither, plain, flatters_round, "Of its link."},
          {"bandwidth_bps", "bandwidth", number, neither, plain, no_gain, "Of its link, in bit/s."},
          {"upload_bps", "upload", number, neither, plain, no_gain,
           "From the miner, in bit/s, if the config names a direction."},
          {"path_latency_s", "latency from the hub", seconds, neither, plain, flatters_round,
           "In a graph: of its route and its own link."},
          {"shards", "assigned shards", count, neither, plain, no_gain, "Over all rounds."},
          {"quota", "quota", number, neither, plain, no_gain,
           "Shards to which its weight entitled it, over all rounds."},
          {"results", "computed updates", count, neither, plain, no_gain, "Over all rounds."},
          {"compute_s", "computing time", seconds, neither, plain, flatters_run, "Over all rounds."},
          {"reward", "reward", money, neither, plain, no_gain, "Its pay over all rounds."},
          {"vesting", "locked pay", money, neither, plain, no_gain,
           "The part of its reward that has not been released."},
          {"slashed", "slashed stake", number, neither, plain, no_gain, "In tokens, with that of its delegators."},
          {"shards_done", "shards worked on", number, neither, plain, no_gain,
           "In shards of the mean length. Lazy miners do less than was assigned; copies count."},
          {"profit", "profit", signed_number, neither, plain, no_gain,
           "Change of its money minus its costs, in units of money."},
          {"stake_at_end", "final stake", tokens, neither, plain, no_gain,
           "After slashing, compounding and withdrawals."},
          {"contribution", "contribution", signed_number, neither, plain, no_gain,
           "What its updates were worth, over all rounds."},
          {"contribution_error", "error of the contribution", number, neither, plain, no_gain, "Its standard error."},
          {"reputation", "reputation", signed_number, neither, plain, no_gain, "Its score at the end."},
          {"delegated", "delegated stake", tokens, neither, plain, no_gain,
           "The part of its stake that delegators gave."},
          {"epsilon", "epsilon", number, lower, plain, no_gain, "The privacy that it lost."},
          {"selected", "rounds selected", count, neither, plain, no_gain,
           "Rounds in which `best_rated` kept its update."},
      });
  table.repeat("miners.csv/", {.from = "data_by_miner/*/", .whose = "", .remark = "for every miner"},
               {"rows", "test_rows", "test_accuracy", "test_rmse", "test_loss", "test_auc"});
}

void add_joining_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "compare/",
      {
          {"compared", "compared miners", count, neither, plain, no_gain, "Miners whose gain from joining is known."},
          {"better", "miners that gain", count, higher, plain, no_gain, "Those whose gain is above 0."},
          {"worse", "miners that lose", count, lower, plain, no_gain, "Those whose gain is below 0."},
          {"clearly_better", "miners that clearly gain", count, higher, plain, no_gain,
           "Those whose whole interval is above 0."},
          {"clearly_worse", "miners that clearly lose", count, lower, plain, no_gain,
           "Those whose whole interval is below 0."},
          {"diverged", "miners that diverge alone", count, neither, plain, no_gain,
           "They have no gain, and are not compared."},
      });
  table.add(
      "compare/all/",
      {
          {"rows", "pooled rows", count, neither, plain, no_gain, "Training rows."},
          {"test_rows", "compared rows", count, neither, plain, no_gain,
           "Test rows on which all three models are tested."},
          {"events", "events", count, neither, plain, no_gain, "Those of the positive class."},
          {"alone", "measure alone", number, neither, plain, no_gain,
           "`compare/measure` if each miner uses a model of its own. For AUC, together minus the gain."},
          {"together", "measure together", number, neither, plain, no_gain, "The same for the model of the run."},
          {"pooled", "measure pooled", number, neither, plain, no_gain, "The same for one model of all rows."},
          {"joining/value", "gain from joining", signed_number, higher, plain, no_gain,
           "By how much together beats alone."},
          {"joining/low", "least gain from joining", signed_number, higher, plain, no_gain,
           "Of its paired 95 % interval."},
          {"joining/high", "most gain from joining", signed_number, higher, plain, no_gain, "Of the same interval."},
          {"pooling/value", "gain from pooling", signed_number, lower, plain, no_gain,
           "By how much pooled beats together."},
          {"pooling/low", "least gain from pooling", signed_number, lower, plain, no_gain,
           "Of its paired 95 % interval."},
          {"pooling/high", "most gain from pooling", signed_number, lower, plain, no_gain, "Of the same interval."},
      });
  table.repeat("compare/miners/*/", {.from = "compare/all/", .whose = "of a miner", .remark = "on its rows"},
               {"rows", "test_rows", "events", "alone", "together", "pooled", "joining/value", "joining/low",
                "joining/high", "pooling/value", "pooling/low", "pooling/high"});
  table.add(
      "miners.csv/",
      {
          {"test_accuracy_alone", "accuracy alone", share, higher, plain, no_gain,
           "Of a model that only this miner trains."},
          {"test_rmse_alone", "error alone", number, lower, plain, no_gain, "Of the same model."},
          {"test_loss_alone", "test loss alone", number, lower, plain, no_gain, "Of the same model."},
          {"test_auc_alone", "AUC alone", score, higher, plain, no_gain, "Of the same model."},
          {"test_accuracy_pooled", "accuracy pooled", share, higher, plain, no_gain,
           "Of one model of all rows, on its test rows."},
          {"test_rmse_pooled", "error pooled", number, lower, plain, no_gain, "Of the same model."},
          {"test_loss_pooled", "test loss pooled", number, lower, plain, no_gain, "Of the same model."},
          {"test_auc_pooled", "AUC pooled", score, higher, plain, no_gain, "Of the same model."},
          {"test_events", "events", count, neither, plain, no_gain, "Its test rows of the positive class."},
          {"gain", "gain from joining", signed_number, higher, plain, no_gain, "By how much together beats alone."},
          {"gain_low", "least gain from joining", signed_number, higher, plain, no_gain,
           "Of its paired 95 % interval."},
          {"gain_high", "most gain from joining", signed_number, higher, plain, no_gain, "Of the same interval."},
      });
}

void add_graph_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add("graph/", {{"link_count", "links", count, neither, plain, no_gain,
                        "`graph/links` has the 2,000 busiest, the busiest first."}});
  table.add(
      "graph/places/*/",
      {
          {"miners", "miners at a place", count, neither, plain, no_gain, "Those at this node of the graph."},
          {"latency_s", "latency to a place", seconds, lower, plain, flatters_round, "Of the route from the hub."},
          {"x", "longitude", signed_number, neither, plain, no_gain, "Or the file's first coordinate."},
          {"y", "latitude", signed_number, neither, plain, no_gain, "Or the file's second coordinate."},
      });
  for (const char* prefix : {"graph/links/*/", "links.csv/"})
    table.add(
        prefix,
        {
            {"bandwidth_bps", "bandwidth of a link", number, neither, plain, no_gain, "In bit/s."},
            {"latency_s", "latency of a link", seconds, neither, plain, flatters_round, "In one direction."},
            {"bytes_forward", "forward traffic of a link", bytes, lower, plain, flatters_run,
             "From `from` to `to`, in messages that have arrived."},
            {"bytes_back", "backward traffic of a link", bytes, lower, plain, flatters_run,
             "The same in the other direction."},
            {"busy_forward", "forward use of a link", share, neither, rate, no_gain,
             "The part of the run that these bytes need at full rate; 0 for a fatpipe."},
            {"busy_back", "backward use of a link", share, neither, rate, no_gain, "The same in the other direction."},
            {"busy_share", "use of a link", share, neither, rate, no_gain,
             "The larger of the two, or their sum for a shared link."},
        });
}

void add_wait_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  using enum FigureKind;
  using enum LostWork;
  table.add(
      "waits.csv/",
      {
          {"round", "round", count, neither, plain, no_gain, "Its number, from 1."},
          {"miner", "last miner", count, neither, plain, no_gain, "Its update, or its absence, ended the collection."},
          {"shards", "shards waited for", count, neither, plain, no_gain,
           "Those of the assignments on the critical path."},
          {"work_flop", "work waited for", number, neither, plain, no_gain, "The work in these shards."},
          {"queue_s", "wait in queues", seconds, lower, plain, flatters_run,
           "For the coordinator, a thread, or any miner to be present."},
          {"download_s", "wait for downloads", seconds, lower, plain, flatters_run,
           "What the assignments' transfers take alone. It includes `setup_s`, which reports show separately."},
          {"compute_s", "wait for computing", seconds, lower, plain, flatters_run, "Without pauses."},
          {"paused_s", "wait for pauses", seconds, lower, plain, flatters_run, "Of miners, aggregators or the leader."},
          {"upload_s", "wait for uploads", seconds, lower, plain, flatters_run,
           "What the updates take alone. It includes `fetch_s` and `exchange_s`, which reports show separately."},
          {"shared_link_s", "wait for shared links", seconds, lower, plain, flatters_run,
           "What other transfers add to these."},
          {"timeout_s", "wait for timeouts", seconds, lower, plain, flatters_run,
           "For an update that could no longer come, a path that is cut, or a leader that is down."},
          {"coordinator_s", "wait for the coordinator's work", seconds, lower, plain, flatters_run,
           "Such as audits and merges."},
          {"votes_s", "wait for validators", seconds, lower, plain, flatters_run, "For their ratings and votes."},
          {"deepest_queue", "max queue depth", count, lower, plain, no_gain,
           "The most messages that waited for the coordinator."},
          {"fetch_s", "wait for downloads of updates", seconds, lower, plain, flatters_run,
           "The part of `upload_s` in which the miners of `all_gather` download updates from the store."},
          {"exchange_s", "wait for the exchange", seconds, lower, plain, flatters_run,
           "The part of `upload_s` in which miners exchange updates directly, as in a ring."},
          {"setup_s", "wait for set-ups", seconds, lower, plain, flatters_run,
           "The part of `download_s` for /task/setup. Only a run that has waited for one has this column."},
      });
  const FigureTable::Likeness of_run{.from = "waits.csv/", .whose = "", .remark = "over all rounds"};
  for (const std::string_view name : protocol::kWaitColumns) table.repeat("waits/", of_run, {name});
  table.repeat("waits/", of_run, {"deepest_queue", "fetch_s", "exchange_s", "setup_s"});
  table.add("waits/", {
                          {"retry_s", "wait for retries", seconds, lower, plain, flatters_run,
                           "The part of `compute_s` for shards that had failed."},
                          {"absent_s", "wait for any miner", seconds, lower, plain, flatters_run,
                           "The part of `queue_s` without a miner for work."},
                          {"hub_s", "wait for the coordinator's link", seconds, lower, plain, flatters_run,
                           "That link's part of `shared_link_s`."},
                      });
  table.add(
      "waits/causes/*/",
      {
          {"time_s", "time of a cause", seconds, lower, plain, flatters_run, "The longest cause is first."},
          {"share", "share of a cause", share, neither, steady, no_gain, "Of the whole time."},
          {"miner", "miner of a cause", count, neither, plain, no_gain, "If one alone is behind all of its time."},
          {"relative_speed", "relative speed", number, neither, plain, no_gain,
           "The speed of its only miner, divided by the mean."},
          {"relative_work", "relative work", number, neither, plain, no_gain,
           "Its work in a round, divided by the mean."},
          {"miners/*/miner", "awaited miner", count, neither, plain, no_gain,
           "One of the five miners with the most time in the cause."},
          {"miners/*/time_s", "time of an awaited miner", seconds, lower, plain, flatters_run,
           "Its own part of the cause's time."},
          {"other_miners", "other miners of a cause", count, neither, plain, no_gain,
           "Those that `miners` does not list."},
          {"others_s", "time of the other miners", seconds, lower, plain, flatters_run,
           "Their part of the cause's time."},
      });
  table.add("waits/slowest/",
            {
                {"round", "slowest round", count, neither, plain, no_gain, "The first of the longest rounds."},
                {"others_s", "time of the other rounds", seconds, lower, steady, flatters_run, "Their mean duration."},
            });
  const FigureTable::Likeness of_slowest{
      .from = "waits.csv/", .whose = "in the slowest round", .remark = "in that round", .is_of_round = true};
  table.repeat("waits/slowest/", of_slowest, {"miner"});
  for (const std::string_view name : protocol::kWaitColumns) table.repeat("waits/slowest/", of_slowest, {name});
  table.repeat("waits/slowest/", of_slowest, {"fetch_s", "exchange_s", "setup_s"});
  table.repeat("waits/slowest/cause/",
               {.from = "waits/causes/*/",
                .whose = "in the slowest round",
                .remark = "for what made it slower",
                .is_of_round = true},
               {"time_s", "share", "miner", "relative_speed", "relative_work", "miners/*/miner", "miners/*/time_s",
                "other_miners", "others_s"});
}

}  // namespace

void add_column_figures(FigureTable& table) {
  add_round_columns(table);
  add_miner_columns(table);
  add_joining_figures(table);
  add_graph_figures(table);
  add_wait_figures(table);
  table.add("validators.csv/", {{"validator", "validator", FigureUnit::count, Better::neither, FigureKind::plain,
                                 LostWork::no_gain, "Its index, from 0."}});
  table.repeat("validators.csv/", {.from = "miners.csv/", .whose = "", .remark = "for a validator"},
               {"stake", "reward"});
  table.repeat("baselines.csv/", {.from = "rounds.csv/", .whose = "", .remark = "in a run for comparison"},
               {"round", "train_loss", "test_accuracy"});
}

}  // namespace stakemine::experiment
