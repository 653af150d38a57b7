// SPDX-License-Identifier: Apache-2.0
/// Lists the members of summary.json, timeline.json and manifest.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/report/manifest.hpp"

#include "report/store/coordinator_members.hpp"
#include "report/store/cost_members.hpp"
#include "report/store/joining_members.hpp"
#include "report/store/length_members.hpp"
#include "report/store/members_io.hpp"
#include "report/store/money_members.hpp"
#include "report/store/own_work_members.hpp"
#include "report/store/service_members.hpp"
#include "report/store/test_rows_members.hpp"
#include "report/store/tree_members.hpp"
#include "report/store/wait_members.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::Concentration>& concentration) {
  io("gini", concentration.gini);
  io("hhi", concentration.hhi);
  io("nakamoto", concentration.nakamoto);
  io("entropy", concentration.entropy);
  io("theil", concentration.theil);
  io("jain", concentration.jain);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::Agreement>& agreement) {
  io("distance", agreement.distance);
  io("rank_correlation", agreement.rank_correlation);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<learning::DataSkew>& skew) {
  io("holders", skew.holders);
  io("fewest_rows", skew.fewest_rows);
  io("most_rows", skew.most_rows);
  io("label_skew", skew.label);
  io("quantity_skew", skew.quantity);
}

template <class Io>
void figure_members_of(Io& io, typename Io::template Of<learning::ClassFigures>& figures) {
  io("precision", figures.precision);
  io("sensitivity", figures.sensitivity);
  io("specificity", figures.specificity);
  io("f1", figures.f1);
  io("auc", figures.auc);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<learning::ClassScores>& scores) {
  io("class", scores.name);
  io("rows", scores.rows);
  figure_members_of(io, scores.figures);
  io("predicted", scores.predicted);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<learning::ClassifierScores>& scores) {
  io("positive", scores.positive);
  figure_members_of(io, scores.figures);
  io("predicted_rate", scores.predicted_rate);
  io("observed_rate", scores.observed_rate);
  io("threshold", scores.threshold);
  io("classes", scores.classes);
  io("roc", scores.roc);
  io("risk_groups", scores.risk_groups);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<learning::HolderScores>& holder) {
  io("name", holder.name);
  io("rows", holder.rows);
  io("rows_of_class", holder.rows_of_class);
  io("test_rows", holder.test_rows);
  io("test_accuracy", holder.accuracy);
  io("test_rmse", holder.rmse);
  io("test_loss", holder.loss);
  io("test_auc", holder.auc);
  io("test_auc_low", holder.auc_low);
  io("test_auc_high", holder.auc_high);
  io("test_rows_of_class", holder.test_rows_of_class);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::Baseline>& baseline) {
  io("name", baseline.name);
  io("aggregation", baseline.aggregation);
  io("attacked", baseline.attacked);
  io("byzantine_share", baseline.byzantine_share);
  io("train_loss", baseline.train_loss);
  io("test_accuracy", baseline.test_accuracy);
  io("test_auc", baseline.test_auc);
  io("test_rmse", baseline.test_rmse);
  io("targeted_success_rate", baseline.targeted_success_rate);
  io("rounds_without_update", baseline.rounds_without_update);
  io.unless_empty("failure", baseline.failure);
  io.unless_empty("changes", baseline.changes);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::AttackReport>& attack) {
  io("behaviors", attack.behaviors);
  io("knowledge", attack.knowledge);
  io("attackers", attack.attackers);
  io("stake_share", attack.stake_share);
  io("work_share", attack.work_share);
  io("weight_share", attack.weight_share);
  io("reward_share", attack.reward_share);
  io("accuracy_damage", attack.accuracy_damage);
  io("loss_damage", attack.loss_damage);
  io("targeted_success_rate", attack.targeted_success_rate);
  io("rejected_share", attack.rejected_share);
  io("honest_rejected_share", attack.honest_rejected_share);
  io("let_through", attack.let_through);
  io("baselines", attack.baselines);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::FaultBaseline>& baseline) {
  io("without", baseline.without);
  io("virtual_time_s", baseline.virtual_time_s);
  io("train_loss", baseline.train_loss);
  io("test_accuracy", baseline.test_accuracy);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::FaultReport>& faults) {
  io("lost_shards", faults.lost_shards);
  io("incomplete_rounds", faults.incomplete_rounds);
  io("reassigned_shards", faults.reassigned_shards);
  io("late_messages", faults.late_messages);
  io("retransmissions", faults.retransmissions);
  io("duplicates", faults.duplicates);
  io("reordered", faults.reordered);
  io("idle_wait_s", faults.idle_wait_s);
  io("reassign_s", faults.reassign_s);
  io("retransmission_s", faults.retransmission_s);
  io("reordering_s", faults.reordering_s);
  io.unless_empty("baselines", faults.baselines);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::RoundTimeReport>& time) {
  io("rounds", time.rounds);
  io("assignment_s", time.assignment_s);
  io("compute_s", time.compute_s);
  io("result_s", time.result_s);
  io("waiting_s", time.waiting_s);
  io("lost_s", time.lost_s);
  io("first_s", time.first_s);
  io("half_s", time.half_s);
  io("nine_tenths_s", time.nine_tenths_s);
  io("last_s", time.last_s);
  io("paused_s", time.paused_s);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::ValidatorGroupReport>& group) {
  io("name", group.name);
  io("behavior", group.behavior);
  io("evaluation", group.evaluation);
  io("count", group.count);
  io("stake_share", group.stake_share);
  io("pay_share", group.pay_share);
  io("pay_per_stake", group.pay_per_stake);
  io("profit_per_stake", group.profit_per_stake);
  io("pay_against_honest", group.pay_against_honest);
  io("trust", group.trust);
  io("ratings_arrived", group.ratings_arrived);
  io("evaluated", group.evaluated);
  io("sample", group.sample);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::ConsensusReport>& consensus) {
  io("type", consensus.type);
  io("epochs", consensus.epochs);
  io("validators", consensus.validators);
  io("validators_share", consensus.validators_share);
  io("honest_share", consensus.honest_share);
  io("honest_miners", consensus.honest_miners);
  io("unpaid_honest_miners", consensus.unpaid_honest_miners);
  io("groups", consensus.groups);
  io("kappa", consensus.kappa);
  io("missed_ratings", consensus.missed_ratings);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::CensoredReport>& censored) {
  io("leader", censored.leader);
  io("group", censored.group);
  io("shards", censored.shards);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::LeaderReport>& leaders) {
  io("void_rounds", leaders.void_rounds);
  io("timeouts", leaders.timeouts);
  io("checks", leaders.checks);
  io("check_cost", leaders.check_cost);
  io("extra_s", leaders.extra_s);
  io("extra_bytes", leaders.extra_bytes);
  io("censored_shards", leaders.censored_shards);
  io("censored", leaders.censored);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::QuorumReport>& quorum) {
  io("validators", quorum.validators);
  io("byzantine_stake_share", quorum.byzantine_stake_share);
  io("committed", quorum.committed);
  io("uncommitted", quorum.uncommitted);
  io("forged", quorum.forged);
  io("attempts", quorum.attempts);
  io("timeouts", quorum.timeouts);
  io("equivocations", quorum.equivocations);
  io("safety_violations", quorum.safety_violations);
  io("latency_mean_s", quorum.latency_mean_s);
  io("latency_median_s", quorum.latency_median_s);
  io("latency_largest_s", quorum.latency_largest_s);
  io.only_if(quorum.has_leaders, "forgeries_committed", quorum.forgeries_committed);
  io.only_if(quorum.has_leaders, "forgeries_rejected", quorum.forgeries_rejected);
  io.only_if(quorum.has_leaders, "leaders", quorum.leaders);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::VerificationReport>& verification) {
  io("type", verification.type);
  io("overhead", verification.overhead);
  io("results", verification.results);
  io("wrong", verification.wrong);
  io("caught", verification.caught);
  io("accepted", verification.accepted);
  io("accepted_wrong", verification.accepted_wrong);
  io("right_rejected", verification.right_rejected);
  io("caught_share", verification.caught_share);
  io("error_rate", verification.error_rate);
  io("wrong_share", verification.wrong_share);
  io("checking_s", verification.checking_s);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::ReputationReport>& reputation) {
  io("rule", reputation.rule);
  io("honest", reputation.honest);
  io("dishonest", reputation.dishonest);
  io("newcomers", reputation.newcomers);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::GroupPay>& group) {
  io("group", group.group);
  io("work", group.work);
  io("pay", group.pay);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::AggregationPhase>& phase) {
  io("name", phase.name);
  io("bytes_to_miners", phase.bytes_to_miners);
  io("bytes_to_coordinator", phase.bytes_to_coordinator);
  io("seconds", phase.seconds);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::GivenUpRound>& round) {
  io("round", round.round);
  io("missing", round.missing);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::UnprotectedRun>& run) {
  io("test_accuracy", run.test_accuracy);
  io("test_auc", run.test_auc);
  io("test_rmse", run.test_rmse);
  io("train_loss", run.train_loss);
  io("rounds", run.rounds);
  io("bytes", run.bytes);
  io("virtual_time_s", run.virtual_time_s);
  io("records_read", run.records_read);
  io("membership_auc", run.membership_auc);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::PrivacyReport>& privacy) {
  io("unit", privacy.unit);
  io("trusts_coordinator", privacy.trusts_coordinator);
  io("epsilon", privacy.epsilon);
  io("epsilon_median", privacy.epsilon_median);
  io("epsilon_by_stake", privacy.epsilon_by_stake);
  io("epsilon_at_mean_rate", privacy.epsilon_at_mean_rate);
  io("budget", privacy.budget);
  io("delta", privacy.delta);
  io("noise_multiplier", privacy.noise_multiplier);
  io("best_guess", privacy.best_guess);
  io("group_rows", privacy.group_rows);
  io("group_epsilon", privacy.group_epsilon);
  io("group_best_guess", privacy.group_best_guess);
  io("rounds_given_up", privacy.rounds_given_up);
  io("records", privacy.records);
  io("records_read", privacy.records_read);
  io("membership_auc", privacy.membership_auc);
  io.unless_empty("phases", privacy.phases);
  io.unless_empty("given_up", privacy.given_up);
  io("unprotected", privacy.unprotected);
}

template <class Io>
void money_members_of(Io& summary, typename Io::template Of<experiment::MoneyReport>& money) {
  summary.only_if(money.stakes_moved, "stake_at_end", money.stake_at_end);
  summary.group("pay", [&](Io& io) {
    io("against_work", money.pay_work);
    io("against_stake", money.pay_stake);
    io("against_contribution", money.pay_contribution);
    io.unless_empty("groups", money.groups);
    io("contribution_error", money.contribution_error);
    io("evaluations", money.evaluations);
    io("unpaid_share", money.unpaid_share);
  });
  summary.group("ledger", [&](Io& io) {
    io.write_only("unit", "1e-9 token");
    io.write_only("conserved", money.ledger.conserved());
    io("opening", money.ledger.opening);
    io("emitted", money.ledger.emitted);
    io("balances", money.ledger.balances);
    io("staked", money.ledger.staked);
    io("unbonding", money.ledger.unbonding);
    io("vesting", money.ledger.vesting);
    io("treasury", money.ledger.treasury);
    io("recycled", money.ledger.recycled);
    io("burned", money.ledger.burned);
    io("epochs", money.flows.epochs);
    io("paid", money.flows.paid);
    io("fees", money.flows.fees);
    io("offences", money.flows.offences);
    io("slashed", money.flows.slashed);
    io("compounded", money.flows.compounded);
    io("registration", money.flows.registration);
    io.unless_empty("by_offence", money.by_offence);
    io("honest_slashed_share", money.honest_slashed_share);
  });
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::StopReport>& stop) {
  io("condition", stop.condition);
  io("reached", stop.reached);
  io("value", stop.value);
  io("round", stop.round);
  io("time_s", stop.time_s);
  io("bytes", stop.bytes);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::Summary>& summary) {
  io("description", summary.description);
  io("digest", summary.digest);
  io("seed", summary.seed);
  io("clock", summary.clock);
  io("interrupted", summary.interrupted);
  io("rounds", summary.rounds);
  io("rounds_kept", summary.rounds_kept);
  io("rounds_configured", summary.rounds_configured);
  io("rounds_without_update", summary.rounds_without_update);
  io.unless_empty("last_refusal", summary.last_refusal);
  io.unless_empty("failure", summary.failure);
  io("stop_when", summary.stop_when);
  io("miners", summary.miners);
  io("task", summary.task);
  io("own_work", summary.own_work);
  io("data", summary.skew);
  io("allocation", summary.allocation);
  io("aggregation", summary.aggregation);
  io("virtual_time_s", summary.virtual_time_s);
  io("wall_time_s", summary.wall_time_s);
  io("messages", summary.messages);
  bytes_of(io, "bytes", summary.bytes, summary.huge_bytes);
  io("lost_messages", summary.lost_messages);
  io("time_to_target_s", summary.time_to_target_s);
  io("bytes_to_target", summary.bytes_to_target);
  io("compute_utilisation", summary.compute_utilisation);
  io("destroyed_work", summary.destroyed_work);
  io("speed_up", summary.speed_up);
  io("parallel_efficiency", summary.parallel_efficiency);
  io("step_time_s", summary.step_time_s);
  io("first_train_loss", summary.first_train_loss);
  io("train_loss", summary.train_loss);
  io("test_accuracy", summary.test_accuracy);
  io("test_rmse", summary.test_rmse);
  io("test_rows", summary.test_rows);
  io("scores", summary.scores);
  io.unless_empty("data_by_miner", summary.holders);
  io("compare", summary.joining);
  io.group("work", [&](Io& work) {
    work("total", summary.work_total);
    work("largest_deviation", summary.work_largest_deviation);
    work("idle_share", summary.idle_share);
    work("given_up", summary.work_given_up);
  });
  io.group("metrics", [&](Io& metrics) {
    for (std::size_t i = 0; i < summary.metrics.size(); ++i)
      metrics(protocol::round_metrics()[i].name, summary.metrics[i]);
  });
  io("stake", summary.stake);
  io("rewards", summary.rewards);
  io("work_share", summary.work_share);
  money_members_of(io, summary.money);
  io("delegation", summary.delegation);
  io("consensus", summary.consensus);
  io("quorum", summary.quorum);
  io("verification", summary.verification);
  io("reputation", summary.reputation);
  io("privacy", summary.privacy);
  io.unless_empty("splitting", summary.splitting);
  io("hub", summary.hub);
  io("tree", summary.tree);
  io("coordinator", summary.coordinator);
  io("dispatch", summary.dispatch);
  io("imbalance", summary.imbalance);
  io("lengths", summary.lengths);
  regions_and_cost_of(io, summary);
  io("round_time", summary.round_time);
  io("faults", summary.faults);
  io("outcomes", summary.outcomes);
  io("attack", summary.attack);
  io.group("assumed", [&](Io& assumed) {
    assumed.unless_empty("hub", summary.assumed.hub);
    assumed.unless_empty("busiest_link", summary.assumed.busiest_link);
    assumed.unless_empty("messages", summary.assumed.messages);
  });
  io.unless_empty("warnings", summary.warnings);
  io.unless_empty("warning_kinds", summary.warning_kinds);
  io("not_modelled", summary.not_modelled);
  io("longest_round_s", summary.longest_round_s);
  io("useful_shards", summary.useful_shards);
  io("useful_flop", summary.useful_flop);
  io("lost_work_share", summary.lost_work_share);
  io("waits", summary.waits);
  io("response_time", summary.response_time);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::Phase>& phase) {
  io("name", phase.name);
  io("wall_s", phase.wall_s);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<NamedHash>& file) {
  io("file", file.name);
  io("xxh3", file.hash);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<Manifest>& manifest) {
  io("version", manifest.version);
  io("git_id", manifest.git_id);
  io("format", manifest.format);
  io("results_version", manifest.results_version);
  io("seed", manifest.seed);
  io("digest", manifest.digest);
  io("host", manifest.host);
  io("system", manifest.system);
  io("compiler", manifest.compiler);
  io.unless_empty("math_library", manifest.math_library);
  io("threads", manifest.threads);
  io("hardware_threads", manifest.hardware_threads);
  io("started", manifest.started);
  io("finished", manifest.finished);
  io("command_line", manifest.command_line);
  io.unless_empty("phases", manifest.phases);
  io.unless_empty("inputs", manifest.inputs);
  io.unless_empty("python_code", manifest.python_code);
  io.unless_empty("files", manifest.files);
}

}  // namespace stakemine::report
