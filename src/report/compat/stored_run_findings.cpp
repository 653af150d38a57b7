// SPDX-License-Identifier: Apache-2.0
/// Lists the released topics of a run, each with the paths of its figures in summary.json.

#include "experiment/summary/key_figures.hpp"
#include "report/answer/run_topics.hpp"
#include "report/answer/wait_words.hpp"
#include "report/compat/figure_topics.hpp"
#include "report/compat/stored_findings.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <array>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

class RunTopics {
 public:
  explicit RunTopics(const experiment::RunResult& result) : run_(result), findings_(findings_of(result)) {}

  Findings all() && {
    if (run_.summary.rounds > 0) {
      keep_model_topics();
      keep_time_topics();
      keep_security_topics();
      keep_pay_topics();
    }
    keep("outcome", story, {"miners", "rounds", "virtual_time_s", "lost_share"});
    keep_cards();
    return std::move(findings_);
  }

 private:
  using enum FindingRank;

  // A run has the topic if it has the first figure. A card begins with its value.
  void keep(std::string_view topic, FindingRank rank, JudgedRun::Paths paths) {
    if (!run_.number(*paths.begin())) return;
    std::vector<Clause> figures;
    for (const std::string_view path : std::span{paths}.subspan(rank == card ? 1 : 0))
      figures.push_back(run_.labelled("", {path}));
    const Clause value = rank == card ? run_.at(*paths.begin()) : Clause{};
    findings_.keep(topic, rank, join_clauses({value, join_clauses(figures, ", ")}, ": "));
  }
  [[nodiscard]] bool has_any(std::string_view path) const { return run_.number(path) > 0.0; }

  // The attacked runs come first, and among them the best.
  [[nodiscard]] Clause baselines(std::size_t first) const {
    const std::vector<experiment::Baseline>& all = run_.summary.attack->baselines;
    std::vector<std::size_t> order;
    for (std::size_t index = first; index < all.size(); ++index) order.push_back(index);
    std::ranges::stable_sort(order, [&](std::size_t a, std::size_t b) {
      if (all[a].attacked != all[b].attacked) return all[a].attacked;
      return ranks_before(experiment::judge(run_.summary, all[a]), experiment::judge(run_.summary, all[b]));
    });
    std::vector<Clause> parts;
    for (const std::size_t index : order) {
      const std::string& name = all[index].attacked ? all[index].aggregation : all[index].name;
      const Clause figures = run_.labelled(fmt::format("attack/baselines/{}/", index),
                                           {column_of(run_.judgement.measure), "targeted_success_rate"});
      parts.push_back(join_clauses({name, figures.of(name)}, ": "));
    }
    return join_clauses(parts, "; ");
  }

  void keep_model_topics() {
    const experiment::Summary& summary = run_.summary;
    for (const char* first : {"test_accuracy", "test_rmse"}) keep("model", answer, {first, "train_loss"});
    keep("model", answer, {"train_loss", "first_train_loss"});
    keep("accuracy", detail, {"test_accuracy", "train_loss"});
    if (run_.has_model()) findings_.keep("aggregation", detail, summary.aggregation);
    keep("target", line, {"time_to_target_s", "bytes_to_target"});
    keep("predictions", detail, {"scores/sensitivity", "scores/specificity", "scores/precision", "scores/f1"});
    keep("threshold", answer, {"scores/threshold", "scores/sensitivity", "scores/specificity"});
    keep("joining", answer, {"compare/better", "compare/compared"});
    if (summary.joining || !summary.holders.empty()) keep("by miner", detail, {"miners"});
    keep("privacy", answer, {"privacy/epsilon", "privacy/best_guess"});
    keep("protection", detail, {"privacy/unprotected/rounds", "privacy/unprotected/bytes"});
    if (summary.privacy && !summary.privacy->phases.empty())
      keep("protection", detail, {"privacy/rounds_given_up", "rounds"});
    if (has_any("privacy/records")) keep("leakage", answer, {"privacy/records_read", "privacy/records"});
    keep("own work", answer, {"own_work/shards", "own_work/missing_shards"});
    keep("basis", basis, {"test_rows/count"});
    if (summary.attack || summary.verification || summary.consensus) keep("basis", basis, {"stake/nakamoto", "miners"});
  }

  void keep_time_topics() {
    const experiment::Summary& summary = run_.summary;
    if (!run_.has_model() || summary.faults)
      keep("time", answer, {"round_s", "miners", "longest_round_s", "lost_share"});
    if (summary.waits && !summary.waits->causes.empty())
      findings_.keep(
          "waits", line,
          say("{} for {}", run_.at("waits/causes/0/share"), cause_words(summary.waits->causes.front(), run_.result)));
    keep("traffic", detail, {"messages", "bytes", "lost_messages", "compute_utilisation"});
    keep("work", detail, {"work/total", "work/largest_deviation"});
    keep("lengths", line, {"lengths/longest_shard", "lengths/longest_s"});
    // The estimate assumes that every miner computes its share.
    if (has_any("metrics/mismatch_s") && run_.number("metrics/mismatch_s") < summary.virtual_time_s &&
        !is_loss_shown(experiment::lost_share(summary)))
      keep("mismatch", detail, {"metrics/mismatch_s"});
    if (has_any("faults/lost_shards")) keep("faults", line, {"faults/lost_shards", "faults/incomplete_rounds"});
    if (has_any("metrics/lost_shards"))
      keep("losses", line, {"outcomes/late", "outcomes/down", "outcomes/lost", "outcomes/rejected"});
    if (has_any("coordinator/utilisation")) keep("coordinator", line, {"coordinator/utilisation"});
    keep("dispatch", line, {"dispatch/chunks", "dispatch/stolen_shards", "dispatch/work_moved", "dispatch/pay_moved"});
    keep("tree", line, {"tree/aggregators", "tree/levels"});
    if (has_any("graph/links/0/busy_share"))
      keep("links", line, {"graph/links/0/busy_forward", "graph/links/0/busy_back"});
    keep("cost", line, {"cost/per_round", "cost/total"});
  }

  void keep_security_topics() {
    if (run_.summary.attack && run_.summary.attack->baselines.size() > 1) {
      findings_.keep("rules", answer, baselines(0));
      findings_.keep("compare", line, baselines(1));
    }
    keep("attackers", line, {"attack/attackers", "miners", "attack/stake_share"});
    keep("attack", detail, {"attack/work_share", "attack/weight_share"});
    keep("verification", line, {"verification/overhead", "verification/wrong"});
    keep("commits", answer, {"quorum/committed", "rounds", "quorum/latency_median_s"});
    keep("leaders", answer, {"quorum/leaders/extra_s", "quorum/leaders/extra_bytes"});
  }

  void keep_pay_topics() {
    if (has_any("stake/nakamoto")) keep("stake", detail, {"stake/nakamoto", "stake/gini"});
    if (has_any("rewards/nakamoto")) keep("rewards", detail, {"rewards/nakamoto", "rewards/gini"});
    if (has_any("consensus/epochs")) keep("ratings", detail, {"consensus/validators_share"});
    if (has_any("ledger/slashed")) keep("slashed", line, {"ledger/slashed", "ledger/offences"});
    if (has_any("ledger/vesting")) keep("vesting", line, {"ledger/vesting", "ledger/paid", "ledger/fees"});
    keep("delegators", line, {"delegation/delegators", "delegation/earned", "delegation/commission"});
  }

  void keep_cards() {
    const experiment::Summary& summary = run_.summary;
    if (!run_.judgement.is_usable())
      findings_.keep("this run", card, join_clauses({outcome_words(run_.judgement), run_.judgement.cause}, ": "));
    constexpr std::array kWithoutTopic{experiment::kMissedRatingsPath, experiment::kUnpaidPath,
                                       experiment::kSlashedPath};
    for (const experiment::KeyFigure& figure : experiment::key_figures_of(summary))
      if (!experiment::is_absent_harm(figure) && std::ranges::count(kWithoutTopic, figure.path) == 0)
        keep(topic_of_key_figure(figure.path), card, {figure.path});
    if (run_.is_about_pay() && has_any("rewards/nakamoto"))
      keep("miners with half of the pay", card, {"rewards/nakamoto", "miners"});
    keep("root mean squared error", card, {"test_rmse"});
    keep("training loss", card, {"train_loss", "rounds"});
    keep("cost of the attack", card, {"attack/accuracy_damage"});
    keep("cost of a round", card, {"cost/per_round"});
    if (!run_.has_model()) keep("speed-up", card, {"speed_up"});
    keep(summary.clock == "wall" ? "time" : "simulated time", card, {"virtual_time_s", "round_s", "lost_share"});
    keep("miners", card, {"miners", "stake/nakamoto"});
    keep("messages", card, {"messages", "bytes", "lost_messages"});
  }

  JudgedRun run_;
  Findings findings_;
};

}  // namespace

Findings stored_findings(const experiment::RunResult& result) {
  return RunTopics{result}.all();
}

}  // namespace stakemine::report
