// SPDX-License-Identifier: Apache-2.0
/// How good the model of a run is.
#include "stakemine/report/wording.hpp"

#include "report/answer/rules.hpp"
#include "report/answer/run_topics.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// "In spite of" needs a run without attackers which shows that the attack has done little harm.
const char* relation_to_attack(const JudgedRun& run) {
  constexpr double kSmallDamage = 0.05;
  if (!run.summary.attack || run.judgement.attack_success) return "";
  const bool may_have_harmed = run.summary.attack->accuracy_damage.value_or(1) > kSmallDamage;
  return may_have_harmed ? " under this attack" : ", in spite of the attack";
}

// A model that orders the rows well has learned, although its accuracy may be that of a guess.
Clause close_guess(const JudgedRun& run) {
  const experiment::Judgement& judgement = run.judgement;
  if (!judgement.interval || !judgement.guess || judgement.interval->low > *judgement.guess) return {};
  return say(" (always predicting the most frequent class: {})",
             run.at("judgement/guess", format_percent(*judgement.guess)));
}

const char* kind_of_test_rows(const experiment::Summary& summary) {
  return summary.test_rows && summary.test_rows->copies ? "the test rows" : "new rows";
}

Clause copied_test_rows(const JudgedRun& run) {
  constexpr double kNotable = 0.02;
  const auto& rows = run.summary.test_rows;
  if (!rows || rows->copies.value_or(0) <= kNotable * static_cast<double>(rows->count)) return {};
  return say("Copies of training rows make up {} of the {}, so the scores may be too good.", run.at("test_rows/copies"),
             run.count("test_rows/count", "test row"));
}

// States the measure that fits the task.
Clause quality_of_model(const JudgedRun& run) {
  using experiment::Measure;
  const experiment::Summary& summary = run.summary;
  switch (run.judgement.measure) {
    case Measure::time:
      break;
    case Measure::train_loss:
      if (!summary.first_train_loss) return say("The training loss is {}.", run.measure());
      return say("Training changed the loss from {} to {}.", run.at("first_train_loss"), run.measure());
    case Measure::accuracy:
      if (summary.test_accuracy > 1.0) return say("The task reports an accuracy of {}.", run.measure());
      return say("The model is right on {} of {}{}{}.", run.measure(), kind_of_test_rows(summary), close_guess(run),
                 relation_to_attack(run));
    case Measure::auc:
      return say("The model orders {} by their risk{} with an AUC of {} (a guess: 0.5).", kind_of_test_rows(summary),
                 summary.scores ? say(" of \"{}\"", summary.scores->positive) : "", run.measure());
    case Measure::rmse:
      return say("The model's predictions for {} are typically wrong by {} (root mean squared error{}).",
                 kind_of_test_rows(summary), run.measure(),
                 run.judgement.guess ? say("; a guess: {}", run.at("judgement/guess")) : "");
  }
  return {};
}

Clause model_line(const JudgedRun& run) {
  const experiment::Summary& summary = run.summary;
  Clause tested;
  if (summary.test_accuracy) tested = say("{} on test rows", run.at("test_accuracy"));
  if (summary.test_rmse) tested = say("root mean squared error {} on test rows", run.at("test_rmse"));
  return join_clauses({tested, summary.train_loss ? say("training loss {}", run.at("train_loss")) : ""}, "; ");
}

Clause target_line(const JudgedRun& run) {
  if (!run.summary.time_to_target_s) return {};
  if (!*run.summary.time_to_target_s) return "no round had the wanted accuracy";
  return say("reached after {} and {} of messages{}", run.at("time_to_target_s"), run.at("bytes_to_target"),
             run.loss());
}

Clause scores_line(const JudgedRun& run, const learning::ClassifierScores& scores) {
  Clause line = say("sensitivity {}, specificity {}, precision {}, F1 {}", run.at("scores/sensitivity"),
                    run.at("scores/specificity"), run.at("scores/precision"), run.at("scores/f1"));
  if (scores.figures.auc) line += say(", AUC {}", run.at("scores/auc", fmt::format("{:.3f}", *scores.figures.auc)));
  line += scores.positive.empty() ? fmt::format("; means over {} classes", scores.classes.size())
                                  : fmt::format(" for \"{}\"", scores.positive);
  if (scores.threshold)
    line += say(" at the threshold {}", run.at("scores/threshold", fmt::format("{:.4g}", *scores.threshold)));
  if (scores.predicted_rate && scores.observed_rate)
    line +=
        say("; mean predicted risk {}, observed {}", run.at("scores/predicted_rate"), run.at("scores/observed_rate"));
  return line;
}

Clause chosen_threshold(const JudgedRun& run, const learning::ClassifierScores& scores) {
  if (!scores.threshold || !scores.figures.auc) return {};
  const double flagged = 1 - scores.figures.specificity;
  return say("With the threshold {}, it finds {} of the test rows with \"{}\" and flags {} of the others.",
             run.at("scores/threshold"), run.at("scores/sensitivity"), scores.positive,
             derived_figure(format_percent(flagged), flagged, "1 - a", {run.at("scores/specificity")}));
}

Clause wrong_risks(const JudgedRun& run, const learning::ClassifierScores& scores, const learning::TestRows& rows) {
  constexpr double kWorthMentioning = 1.2;
  if (!scores.predicted_rate || !scores.observed_rate) return {};
  const double predicted = *scores.predicted_rate, observed = *scores.observed_rate;
  if (statistics::share_interval(observed, rows.independent(rows.effective_for_risk)).contains(predicted) ||
      std::max(predicted, observed) < kWorthMentioning * std::min(predicted, observed))
    return {};
  return say("The predicted risks are too {}: {} on average, but {} were observed.",
             predicted > observed ? "high" : "low", run.at("scores/predicted_rate"), run.at("scores/observed_rate"));
}

// Rows of the rarer class have the longer gradients, so clipping moves the risks towards the other class.
Clause remedy_for_risks(const experiment::Summary& summary, const learning::ClassifierScores& scores) {
  if (!summary.privacy || summary.privacy->unit != "record") return {};
  if ((scores.predicted_rate < scores.observed_rate) != (scores.observed_rate < 0.5)) return {};
  return "Clipping can shift the risks in this way; try a larger `/privacy/clip`.";
}

// A rule and its share may suffice only because the attackers have drawn few rows.
Clause low_weight_of_attackers(const JudgedRun& run) {
  constexpr double kNotablyLess = 0.9;
  const auto& attack = run.summary.attack;
  if (!attack || attack->weight_share <= 0 || attack->weight_share >= kNotablyLess * attack->stake_share) return {};
  return say(
      "Attackers have {} of the stake, but only {} of the weight in this run. If another seed gives them more, "
      "these rules can fail; compare them with `stakemine sweep`.",
      run.at("attack/stake_share"), run.at("attack/weight_share"));
}

// A model can order rows well although its accuracy is that of a guess.
Clause poor_threshold(const JudgedRun& run, const learning::ClassifierScores& scores, const learning::TestRows& rows) {
  if (scores.threshold || scores.positive.empty() || !scores.figures.auc || !run.summary.test_accuracy) return {};
  const auto accuracy =
      statistics::share_interval(*run.summary.test_accuracy, rows.independent(rows.effective_for_accuracy));
  if (accuracy.low > rows.most_frequent_class) return {};
  // With class weights, a model gives up accuracy to get most rows of both classes right.
  constexpr double kMostRows = 0.6;
  if (std::min(scores.figures.sensitivity, scores.figures.specificity) >= kMostRows) return {};
  return say(
      "Its yes-or-no answers find {} of the rows with \"{}\" and are right on {} of the others; for another balance, "
      "set /task/threshold, or give `stakemine predict` a threshold of your own.",
      run.at("scores/sensitivity"), scores.positive, run.at("scores/specificity"));
}

// The answer for a run whose rule is not compared with others.
void find_own_quality(const JudgedRun& run, Findings& findings) {
  if (!run.judgement.is_usable() && run.judgement.outcome != experiment::Outcome::cut_short) return;
  findings.add("model", FindingRank::answer, quality_of_model(run));
  if (run.judgement.attack_success && run.judgement.is_usable())
    findings.add("model", FindingRank::answer,
                 say("The attack succeeds on {} of the targeted rows.",
                     run.at("attack/targeted_success_rate", format_percent(*run.judgement.attack_success))));
  if (const std::string cost = fitting_attack_cost(run.summary); !cost.empty() && run.summary.privacy)
    findings.add("model", FindingRank::answer, say("The attack {}.", cost));
}

}  // namespace

void find_model(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const RuleComparison rules = compare_rules(run.summary);
  for (const Clause& sentence : rules.sentences) findings.add("rules", answer, sentence);
  if (rules.sentences.empty()) find_own_quality(run, findings);
  if (!rules.advice.empty())
    findings.add("rules", basis, say("To follow this advice, add `{}`.", set_arguments(rules.advice.front().set)));
  if (!rules.advice.empty()) findings.add("rules", basis, low_weight_of_attackers(run));
  findings.add("rules", basis, rules.basis);
  findings.add(run.summary.test_accuracy ? "accuracy" : "model", detail, model_line(run));
  findings.add("target", line, target_line(run));
  if (run.has_model()) findings.add("aggregation", detail, run.summary.aggregation);
}

void find_predictions(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  findings.add("copies", warning, copied_test_rows(run));
  if (!summary.scores) return;
  const learning::ClassifierScores& scores = *summary.scores;
  const bool accuracy_misleads = run.judgement.measure == experiment::Measure::auc || scores.threshold;
  findings.add("predictions", accuracy_misleads ? line : detail, scores_line(run, scores));
  if (!run.judgement.is_usable()) return;
  findings.add("threshold", answer, chosen_threshold(run, scores));
  if (!summary.test_rows || summary.test_rows->count == 0) return;
  const Clause risks = wrong_risks(run, scores, *summary.test_rows);
  findings.add("risks", warning, risks);
  if (!risks.empty()) findings.add("risks", warning, remedy_for_risks(summary, scores));
  findings.add("threshold", warning, poor_threshold(run, scores, *summary.test_rows));
}

}  // namespace stakemine::report
