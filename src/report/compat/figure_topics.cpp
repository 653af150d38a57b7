// SPDX-License-Identifier: Apache-2.0
#include "report/compat/figure_topics.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/protocol/round_metrics.hpp"

#include <algorithm>

namespace stakemine::report {
namespace {

// The names that 0.7.0 stored, by the folder and the last part of a figure's path. Never change or extend this record.
constexpr std::string_view kReleasedFigureNames = R"json({
  "": {"interrupted": "interruption", "rounds_kept": "rounds in curves", "rounds_configured": "configured rounds",
    "rounds_without_update": "rounds without update", "virtual_time_s": "simulated time", "round_s": "time of a round",
    "longest_round_s": "longest round", "lost_share": "share of lost shards", "useful_shards": "useful work",
    "lost_work_share": "lost share of the work",
    "useful_rate": "useful shards per second", "useful_flop": "useful flop",
    "useful_flop_rate": "useful flop per second", "wall_time_s": "real time", "bytes": "traffic",
    "lost_messages": "lost messages", "time_to_target_s": "time to the target accuracy",
    "bytes_to_target": "traffic until the target accuracy", "compute_utilisation": "computing share",
    "speed_up": "speed-up", "first_train_loss": "first training loss", "train_loss": "training loss",
    "test_accuracy": "accuracy", "test_rmse": "error"},
  "work": {"total": "assigned shards", "largest_deviation": "deviation from the quota"},
  "stop_when": {"reached": "runs that met the condition", "value": "value at the stop",
    "round": "rounds until the stop", "time_s": "time until the stop", "bytes": "traffic until the stop"},
  "judgement": {"usable": "usable runs", "value": "fitting measure", "low": "lower end of the measure",
    "high": "upper end of the measure", "guess": "measure of a guess"},
  "test_rows": {"count": "test rows", "copies": "copied test rows", "groups": "test groups",
    "effective_for_accuracy": "effective rows for the accuracy", "effective_for_auc": "effective rows for the AUC",
    "effective_for_risk": "effective rows for the risk", "most_frequent_class": "accuracy of a guess",
    "rmse_of_mean": "error of a guess"},
  "scores": {"precision": "precision", "sensitivity": "sensitivity", "specificity": "specificity", "f1": "F1",
    "auc": "AUC", "predicted_rate": "predicted rate", "observed_rate": "observed rate", "threshold": "threshold"},
  "data": {"holders": "miners with rows", "fewest_rows": "fewest rows", "most_rows": "most rows",
    "label_skew": "label skew", "quantity_skew": "quantity skew"},
  "attack": {"attackers": "attackers", "stake_share": "attackers' share of the stake",
    "work_share": "attackers' share of the work", "weight_share": "attackers' share of the weight",
    "reward_share": "attackers' share of the rewards", "accuracy_damage": "accuracy lost to the attack",
    "loss_damage": "loss added by the attack", "targeted_success_rate": "success of the attack",
    "rejected_share": "rejected attacks", "honest_rejected_share": "rejected honest updates",
    "let_through": "effect on the aggregate"},
  "verification": {"overhead": "additional work", "results": "arrived updates", "wrong": "wrong updates",
    "caught": "caught updates", "accepted": "accepted updates", "accepted_wrong": "accepted wrong updates",
    "right_rejected": "rejected correct updates", "caught_share": "detection rate", "error_rate": "error rate",
    "wrong_share": "share of wrong updates", "checking_s": "time for verification"},
  "reputation": {"honest": "reputation of honest miners", "dishonest": "reputation of attackers",
    "newcomers": "new identities"},
  "privacy": {"trusts_coordinator": "trust in the coordinator", "epsilon": "epsilon",
    "epsilon_median": "median epsilon", "epsilon_by_stake": "epsilon by stake",
    "epsilon_at_mean_rate": "epsilon at the mean rate", "budget": "privacy budget", "delta": "delta",
    "noise_multiplier": "noise multiplier", "best_guess": "best guess of membership",
    "rounds_given_up": "rounds given up", "records": "records", "records_read": "readable records",
    "membership_auc": "success of membership inference"},
  "privacy/unprotected": {"test_auc": "AUC without privacy", "test_accuracy": "accuracy without privacy",
    "test_rmse": "error without privacy", "train_loss": "training loss without privacy",
    "rounds": "rounds without privacy", "bytes": "traffic without privacy",
    "virtual_time_s": "simulated time without privacy", "records_read": "readable records without privacy",
    "membership_auc": "success of membership inference without privacy"},
  "hub": {"bytes_to_nodes": "traffic from the hub", "bytes_to_hub": "traffic to the hub",
    "utilisation_to_nodes": "use of the link from the hub", "utilisation_to_hub": "use of the link to the hub"},
  "cost": {"servers": "cost of servers", "aggregators": "cost of aggregators", "miners": "cost of miners",
    "bandwidth": "cost of links", "traffic": "cost of traffic", "total": "cost", "per_round": "cost of a round"},
  "own_work": {"shards": "shards of your work", "missing_shards": "missing shards",
    "empty_shards": "shards with an empty result", "incomplete_rounds": "incomplete rounds",
    "first_incomplete_round": "first incomplete round", "shard_work_flop": "work of a shard",
    "shard_work_is_assumed": "work is assumed", "has_costs": "work is measured", "merge_s": "time of merge and apply",
    "measured_imbalance_s": "delay by unequal shards", "measured_shard_s": "real time of a shard",
    "measured_shard_work_flop": "measured work of a shard"},
  "coordinator": {"messages_per_second": "messages of the coordinator in a second",
    "utilisation": "use of the coordinator"},
  "dispatch": {"chunks": "chunks", "stolen_shards": "stolen shards", "backup_shards": "shards in backups",
    "work_moved": "work moved from stake", "pay_moved": "pay moved from stake"},
  "lengths": {"mean_flop": "mean work of a shard", "longest_shard": "longest shard",
    "longest_flop": "work of the longest shard", "longest_s": "time of the longest shard"},
  "tree": {"aggregators": "aggregators", "levels": "levels of aggregators"},
  "round_time": {"rounds": "timed rounds", "assignment_s": "time of the assignment", "compute_s": "computing time",
    "paused_s": "paused time", "result_s": "time of the update", "waiting_s": "waiting time", "lost_s": "lost time",
    "first_s": "time to the first update", "half_s": "time to half of the updates",
    "nine_tenths_s": "time to 90 % of the updates", "last_s": "time to the last update"},
  "outcomes": {"counted": "counted shards", "not_needed": "shards that were not needed", "late": "late shards",
    "down": "shards of miners that were down", "lost": "shards lost on the way", "rejected": "rejected shards"},
  "faults": {"lost_shards": "lost shards", "incomplete_rounds": "incomplete rounds",
    "reassigned_shards": "reassigned shards", "late_messages": "late messages", "retransmissions": "retransmissions",
    "duplicates": "duplicates", "reordered": "reordered messages", "idle_wait_s": "wait for missing updates",
    "reassign_s": "time for reassigned shards", "retransmission_s": "delay by retransmissions",
    "reordering_s": "delay by reordering", "vain_s": "wait for missing updates",
    "fallen_behind_s": "delay by reordering"},
  "stake": {"gini": "Gini coefficient of stake", "hhi": "Herfindahl index of stake",
    "nakamoto": "Nakamoto coefficient of stake", "entropy": "entropy of stake", "theil": "Theil index of stake",
    "jain": "Jain's index of stake"},
  "stake_at_end": {"gini": "Gini coefficient of final stake", "hhi": "Herfindahl index of final stake",
    "nakamoto": "Nakamoto coefficient of final stake", "entropy": "entropy of final stake",
    "theil": "Theil index of final stake", "jain": "Jain's index of final stake"},
  "rewards": {"gini": "Gini coefficient of rewards", "hhi": "Herfindahl index of rewards",
    "nakamoto": "Nakamoto coefficient of rewards", "entropy": "entropy of rewards", "theil": "Theil index of rewards",
    "jain": "Jain's index of rewards"},
  "work_share": {"gini": "Gini coefficient of assigned work", "hhi": "Herfindahl index of assigned work",
    "nakamoto": "Nakamoto coefficient of assigned work", "entropy": "entropy of assigned work",
    "theil": "Theil index of assigned work", "jain": "Jain's index of assigned work"},
  "pay/against_work": {"distance": "distance of pay from work", "rank_correlation": "correlation of pay with work"},
  "pay/against_stake": {"distance": "distance of pay from stake", "rank_correlation": "correlation of pay with stake"},
  "pay/against_contribution": {"distance": "distance of pay from contribution",
    "rank_correlation": "correlation of pay with contribution"},
  "pay": {"contribution_error": "error of contributions", "evaluations": "evaluations for contributions"},
  "ledger": {"conserved": "balanced ledger", "opening": "opening money", "emitted": "emission", "balances": "balances",
    "staked": "staked money", "unbonding": "unbonding stake", "vesting": "locked pay", "treasury": "treasury",
    "recycled": "recycled money", "burned": "burned money", "epochs": "paid epochs", "paid": "rewards", "fees": "fees",
    "offences": "offences", "slashed": "slashed stake", "compounded": "compounded rewards",
    "registration": "registration costs"},
  "delegation": {"pools": "holders with delegators", "delegators": "delegators", "stake": "delegated stake",
    "commission": "commission", "earned": "earnings of delegators", "in_parts": "fractions of earnings",
    "slashed": "slashed delegated stake"},
  "consensus": {"epochs": "rated epochs", "validators": "validators",
    "validators_share": "validators' share of the pay", "honest_share": "honest share of the pay",
    "honest_miners": "honest miners with work", "unpaid_honest_miners": "unpaid honest miners with work",
    "kappa": "stake that a rating needs"},
  "quorum": {"validators": "voting validators", "byzantine_stake_share": "Byzantine stake",
    "committed": "committed rounds", "uncommitted": "uncommitted rounds", "forged": "forged rounds",
    "attempts": "proposals", "timeouts": "timeouts of votes", "equivocations": "equivocations",
    "safety_violations": "unsafe rounds", "latency_mean_s": "mean commit latency",
    "latency_median_s": "median commit latency", "latency_largest_s": "largest commit latency",
    "forgeries_committed": "committed forgeries", "forgeries_rejected": "rejected forgeries"},
  "quorum/leaders": {"void_rounds": "void rounds", "timeouts": "timeouts of leaders", "checks": "checks of aggregates",
    "check_cost": "cost of checks", "extra_s": "time for leaders", "extra_bytes": "bytes for leaders",
    "censored_shards": "censored shards"},
  "compare": {"compared": "compared miners", "better": "miners that gain", "worse": "miners that lose",
    "clearly_better": "miners that clearly gain", "clearly_worse": "miners that clearly lose",
    "diverged": "miners that diverge alone"},
  "compare/all": {"rows": "pooled rows", "test_rows": "compared rows", "events": "events", "alone": "measure alone",
    "together": "measure together", "pooled": "measure pooled"},
  "compare/all/joining": {"value": "gain from joining", "low": "least gain from joining",
    "high": "most gain from joining"},
  "compare/all/pooling": {"value": "gain from pooling", "low": "least gain from pooling",
    "high": "most gain from pooling"},
  "graph": {"link_count": "links"},
  "waits": {"queue_s": "wait in queues", "download_s": "wait for downloads", "compute_s": "wait for computing",
    "paused_s": "wait for pauses", "upload_s": "wait for uploads", "shared_link_s": "wait for shared links",
    "timeout_s": "wait for timeouts", "coordinator_s": "wait for the coordinator's work",
    "votes_s": "wait for validators", "deepest_queue": "deepest queue", "absent_s": "wait for any miner",
    "hub_s": "wait for the coordinator's link"},
  "waits/slowest": {"round": "slowest round", "others_s": "time of the other rounds",
    "miner": "last miner in the slowest round", "queue_s": "wait in queues in the slowest round",
    "download_s": "wait for downloads in the slowest round", "compute_s": "wait for computing in the slowest round",
    "paused_s": "wait for pauses in the slowest round", "upload_s": "wait for uploads in the slowest round",
    "shared_link_s": "wait for shared links in the slowest round",
    "timeout_s": "wait for timeouts in the slowest round",
    "coordinator_s": "wait for the coordinator's work in the slowest round",
    "votes_s": "wait for validators in the slowest round"},
  "waits/slowest/cause": {"time_s": "time of a cause in the slowest round",
    "share": "share of a cause in the slowest round", "miner": "miner of a cause in the slowest round",
    "relative_speed": "relative speed in the slowest round", "relative_work": "relative work in the slowest round"},
  "rounds.csv": {"round": "round", "virtual_time_s": "simulated time", "train_loss": "training loss",
    "test_accuracy": "accuracy on test rows", "parameter_norm": "norm of the parameters", "test_loss": "test loss",
    "test_rmse": "error on test rows", "test_auc": "AUC on test rows", "updated": "change of the model",
    "attacker_weight_share": "attackers' share of the weight", "attack_success": "success of the attack",
    "attack_rejected": "rejected attacks", "honest_rejected": "rejected honest updates",
    "attack_let_through": "effect on the aggregate", "duration_s": "duration of a round",
    "last_compute_s": "computing time of the last miner", "last_transfer_s": "transfer time of the last miner",
    "shards": "assigned shards", "mismatch_s": "time lost by weights", "results": "arrived updates",
    "rejected": "invalid updates", "staleness_mean": "mean staleness", "staleness_most": "largest staleness",
    "checked_shards": "checked shards", "wrong_results": "wrong updates", "wrong_caught": "caught updates",
    "accepted_results": "accepted updates", "commit_attempts": "proposals", "commit_latency_s": "commit latency",
    "leader": "leader", "given_up": "round given up", "epsilon": "epsilon", "messages": "messages", "bytes": "traffic",
    "lost_messages": "lost messages", "lost_shards": "lost shards", "reassigned_shards": "reassigned shards",
    "late_messages": "late messages", "retransmissions": "retransmissions", "duplicates": "duplicates",
    "idle_wait_s": "wait for missing updates", "reassign_s": "time for reassigned shards",
    "accepted_wrong": "accepted wrong updates", "right_rejected": "rejected correct updates",
    "checking_s": "time for verification", "reward_gini": "Gini coefficient of rewards",
    "reward_hhi": "Herfindahl index of rewards", "reward_nakamoto": "Nakamoto coefficient of rewards",
    "reward_entropy": "entropy of rewards", "reward_theil": "Theil index of rewards",
    "reward_jain": "Jain's index of rewards", "stake_gini": "Gini coefficient of stake",
    "stake_hhi": "Herfindahl index of stake", "stake_nakamoto": "Nakamoto coefficient of stake",
    "stake_entropy": "entropy of stake", "stake_theil": "Theil index of stake", "stake_jain": "Jain's index of stake",
    "participants": "participants", "vain_s": "wait for missing updates"}
})json";

std::string released_name_of_column(const protocol::Metric& column) {
  std::string name = topic_of_figure("rounds.csv/" + std::string{column.name});
  switch (column.combine) {
    case protocol::Combine::sum:
      return name + " (sum over all rounds)";
    case protocol::Combine::mean:
      return name + " (mean over all rounds)";
    case protocol::Combine::maximum:
      return name + " (maximum over all rounds)";
    case protocol::Combine::last:
      break;
  }
  return name;
}

}  // namespace

std::string topic_of_figure(std::string_view path) {
  static const config::Value kNames = config::parse_json(std::string{kReleasedFigureNames}, "names of figures");
  if (path.starts_with('/')) path.remove_prefix(1);
  const std::size_t slash = path.rfind('/');
  const std::string folder{slash == std::string_view::npos ? "" : path.substr(0, slash)}, key{path.substr(slash + 1)};
  if (const auto column = std::ranges::find(protocol::round_metrics(), key, &protocol::Metric::name);
      folder == "metrics" && column != protocol::round_metrics().end())
    return released_name_of_column(*column);
  const config::Value* const names = kNames.find(folder);
  const config::Value* const name = names == nullptr ? nullptr : names->find(key);
  return name == nullptr ? std::string{path} : name->string();
}

std::string topic_of_key_figure(std::string_view path) {
  if (path == "test_rmse") return "root mean squared error";
  if (path == "lost_share") return "lost work";
  if (path == "destroyed_work") return "destroyed work";
  return path == "attack/reward_share" ? "attackers' pay" : topic_of_figure(path);
}

}  // namespace stakemine::report
