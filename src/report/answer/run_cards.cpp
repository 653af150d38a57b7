// SPDX-License-Identifier: Apache-2.0
/// The key numbers of a run's page. Each is a value, and after a colon its note.
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/run_topics.hpp"
#include "report/text/judgement_words.hpp"

#include <optional>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause card_with_note(const Clause& value, const Clause& note) {
  return join_clauses({value, note}, ": ");
}

// Empty if no round was better than the last.
Clause best_accuracy_note(const JudgedRun& run) {
  double best = run.summary.test_accuracy.value_or(0);
  std::optional<std::uint64_t> best_round;
  for (const experiment::RoundRecord& round : run.result.rounds) {
    if (const std::optional<double> accuracy = round["test_accuracy"]; accuracy && *accuracy > best) {
      best = *accuracy;
      best_round = round.round;
    }
  }
  if (!best_round) return {};
  return say("; best {}, in round {}",
             figure_in_table("rounds.csv", "test_accuracy", config::Value::make_object({{"round", *best_round}}), best,
                             format_result("test_accuracy", best)),
             format_count(*best_round));
}

Clause auc_card(const JudgedRun& run) {
  const experiment::Judgement& judgement = run.judgement;
  Clause value = run.at(path_of(judgement.measure), plain_measure_text(judgement));
  if (!judgement.interval) return value;
  return say("{}: 95 % interval {} to {}; a guess has 0.5", value,
             run.at("judgement/low", fmt::format("{:.2f}", judgement.interval->low)),
             run.at("judgement/high", fmt::format("{:.2f}", judgement.interval->high)));
}

Clause damage_card(const JudgedRun& run, double damage) {
  return card_with_note(
      run.at("attack/accuracy_damage", format_points(damage)),
      damage < 0 ? "more accuracy than without attackers" : "of accuracy, compared with a run without attackers");
}

void find_model_cards(const JudgedRun& run, Findings& findings) {
  constexpr FindingRank kCard = FindingRank::card;
  const experiment::Summary& summary = run.summary;
  const bool is_by_auc = run.judgement.measure == experiment::Measure::auc;
  if (is_by_auc) {
    findings.add("AUC", kCard, auc_card(run));
  } else if (summary.test_accuracy) {
    findings.add("accuracy", kCard, say("{}: on test rows{}", run.at("test_accuracy"), best_accuracy_note(run)));
  }
  if (summary.test_rmse)
    findings.add("root mean squared error", kCard,
                 say("{}: on test rows{}", run.at("test_rmse"),
                     run.judgement.guess ? say("; a guess has {}", run.at("judgement/guess")) : ""));
  if (summary.attack && summary.attack->targeted_success_rate)
    findings.add("success of the attack", kCard,
                 say("{}: of the targeted rows", run.at("attack/targeted_success_rate")));
  if (summary.privacy)
    findings.add("epsilon", kCard,
                 say("{}: for a {}; smaller is better", run.at("privacy/epsilon"), summary.privacy->unit));
  if (summary.train_loss)
    findings.add("training loss", kCard, say("{}: after {}", run.at("train_loss"), run.count("rounds", "round")));
  if (summary.attack && !is_by_auc && summary.attack->accuracy_damage)
    findings.add("cost of the attack", kCard, damage_card(run, *summary.attack->accuracy_damage));
}

Clause miners_card(const JudgedRun& run) {
  constexpr double kRoundingError = 1e-9;
  if (run.summary.stake.gini < kRoundingError) return say("{}: with equal stakes", run.at("miners"));
  return say("{}: {} of them {} more than half of the stake", run.at("miners"), run.at("stake/nakamoto"),
             run.summary.stake.nakamoto == 1 ? "holds" : "hold");
}

Clause round_card(const JudgedRun& run) {
  const Clause mean = run.at("round_s"), longest = run.at("longest_round_s");
  return say("{}: {}{}", mean, longest.text == mean.text ? "on average" : say("the longest took {}", longest),
             run.loss());
}

Clause time_card(const JudgedRun& run) {
  if (run.summary.rounds == 0) return run.at("virtual_time_s");
  const Clause note =
      run.has_model() ? say("{} per round on average", run.at("round_s")) : say("for {}", run.count("rounds", "round"));
  return say("{}: {}{}", run.at("virtual_time_s"), note, run.loss());
}

}  // namespace

void find_cards(const JudgedRun& run, Findings& findings) {
  constexpr FindingRank kCard = FindingRank::card;
  const experiment::Summary& summary = run.summary;
  if (!run.judgement.is_usable())
    findings.add("this run", kCard, card_with_note(outcome_words(run.judgement), run.judgement.cause));
  if (run.is_about_pay() && summary.rewards.nakamoto > 0)
    findings.add("miners with half of the pay", kCard, say("{}: of {}", run.at("rewards/nakamoto"), run.at("miners")));
  if (!run.has_model() && summary.rounds > 0) findings.add("time of a round", kCard, round_card(run));
  find_model_cards(run, findings);
  if (summary.cost && summary.rounds > 0)
    findings.add("cost of a round", kCard,
                 say("{}: on average{}", join_clauses({run.at("cost/per_round"), summary.currency}, " "), run.loss()));
  if (!run.has_model() && !run.is_about_pay() && summary.speed_up >= 1.0)
    findings.add("speed-up", kCard, say("{}: over one miner of median speed{}", run.at("speed_up"), run.loss()));
  findings.add(summary.clock == "wall" ? "time" : "simulated time", kCard, time_card(run));
  findings.add("miners", kCard, miners_card(run));
  findings.add("messages", kCard,
               say("{}: {}; {} lost", run.at("messages"), run.at("bytes"),
                   summary.lost_messages == 0 ? "none" : run.at("lost_messages")));
}

}  // namespace stakemine::report
