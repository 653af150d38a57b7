// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/text/privacy_words.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::Baseline;
using experiment::RunResult;
using experiment::Summary;

double test_row_count(const Summary& summary) {
  return summary.test_rows ? static_cast<double>(summary.test_rows->count) : 0;
}

std::string accuracy_text(const Summary& summary, double accuracy) {
  const double rows = test_row_count(summary);
  const auto interval = rows > 0 ? std::optional{statistics::share_interval(accuracy, rows)} : std::nullopt;
  return format_result("test_accuracy", accuracy, margin_of(accuracy, interval));
}

// Whether a model that always predicts the most frequent class might be as good.
bool is_like_a_guess(const Summary& summary, double accuracy) {
  return summary.test_rows && summary.test_rows->count > 0 &&
         statistics::share_interval(accuracy, test_row_count(summary)).low <= summary.test_rows->most_frequent_class;
}

std::string no_round(const RunResult& result) {
  return result.summary.rounds == 0 ? "No round was finished, so there is no result." : "";
}

std::string never_changed(const RunResult& result) {
  const Summary& summary = result.summary;
  if (summary.rounds_without_update < summary.rounds || !summary.train_loss) return {};
  return fmt::format(
      "The model never changed, because {} all {}: {}.",
      rounds_given_up(summary) == summary.rounds ? "secure aggregation gave up" : "the aggregation rule refused",
      plural(summary.rounds, "round"), summary.last_refusal);
}

std::string diverged(const RunResult& result) {
  const auto& loss = result.summary.train_loss;
  if (!loss || std::isfinite(*loss)) return {};
  return "The training diverged: its loss is no longer a finite number. Try a lower learning rate, or a rule that "
         "withstands attacks.";
}

// Compares the rules under which the attack was simulated: that of this run, and those of the baselines.
std::string best_rule(const RunResult& result) {
  const Summary& summary = result.summary;
  if (!summary.attack || !summary.test_rows) return {};
  std::vector<const Baseline*> attacked;
  for (const Baseline& baseline : summary.attack->baselines)
    if (baseline.attacked && baseline.test_accuracy) attacked.push_back(&baseline);
  if (attacked.size() < 2) return {};
  std::ranges::stable_sort(attacked, std::greater<>{}, [](const Baseline* one) { return *one->test_accuracy; });
  const double best = *attacked.front()->test_accuracy, rows = test_row_count(summary);
  if (is_like_a_guess(summary, best))
    return fmt::format(
        "None of the {} simulated rules withstands this attack: with `{}`, the best one, accuracy is {}, which is no "
        "better than a guess. Attackers have {} of the weight; a rule withstands at most its \"byzantine_share\".",
        attacked.size(), attacked.front()->aggregation, accuracy_text(summary, best),
        format_percent(summary.attack->weight_share));
  std::vector<Option> options;
  for (const Baseline* one : attacked)
    options.push_back(
        {.name = one->aggregation,
         .value = accuracy_text(summary, *one->test_accuracy),
         .is_clearly_worse = statistics::share_difference_interval(best, rows, *one->test_accuracy, rows).low > 0});
  std::string text = recommend("accuracy", " under this attack", options);
  for (const Baseline* one : attacked)
    if (one->byzantine_share)
      text += fmt::format(" For this result, `{}` needs \"byzantine_share\": {}.", one->aggregation,
                          std::ceil(1000 * *one->byzantine_share) / 1000);
  if (summary.attack->weight_share >= 0.5) text += " Attackers have half of the weight or more, so no rule is safe.";
  return text;
}

// Half the width of the 95 % interval of an AUC (Hanley and McNeil 1982, Radiology 143).
double auc_margin(double auc, double positive_rows, double other_rows) {
  constexpr double kNormalQuantile = 1.96;
  const double square = auc * auc;
  const double spread = auc - square + (positive_rows - 1) * (auc / (2 - auc) - square) +
                        (other_rows - 1) * (2 * square / (1 + auc) - square);
  return kNormalQuantile * std::sqrt(spread / (positive_rows * other_rows));
}

// If one of two classes is rare, a model can be useful although its accuracy is that of a guess.
std::string ranks_by_risk(const RunResult& result) {
  const Summary& summary = result.summary;
  const auto& scores = summary.scores;
  if (!scores || scores->positive.empty() || !scores->figures.auc ||
      !is_like_a_guess(summary, summary.test_accuracy.value_or(1)))
    return {};
  const auto positive = std::ranges::find(scores->classes, scores->positive, &learning::ClassScores::name);
  if (positive == scores->classes.end()) return {};
  const double auc = *scores->figures.auc, rows = static_cast<double>(positive->rows);
  const double margin = auc_margin(auc, rows, test_row_count(summary) - rows);
  if (auc - margin <= 0.5) return {};
  return fmt::format(
      "The model orders new rows by their risk of \"{}\" with an AUC of {:.2f} ± {:.2f} (a guess: 0.5). Its yes-or-no "
      "answers are no better than a guess and find {} of these rows; use the scores of `stakemine predict` with a "
      "threshold of your own.",
      scores->positive, auc, margin, format_percent(scores->figures.sensitivity));
}

std::string no_better_than_a_guess(const RunResult& result) {
  const Summary& summary = result.summary;
  if (!summary.test_accuracy || !is_like_a_guess(summary, *summary.test_accuracy)) return {};
  return fmt::format(
      "The model is no better than a guess: it is right on {} of new rows, and always predicting the most "
      "frequent class is right on {}.",
      accuracy_text(summary, *summary.test_accuracy), format_percent(summary.test_rows->most_frequent_class));
}

std::string accuracy(const RunResult& result) {
  const Summary& summary = result.summary;
  if (!summary.test_accuracy) return {};
  return fmt::format("The model is right on {} of new rows{}.", accuracy_text(summary, *summary.test_accuracy),
                     summary.attack ? ", in spite of the attack" : "");
}

std::string error_of_predictions(const RunResult& result) {
  const auto& error = result.summary.test_rmse;
  if (!error) return {};
  return fmt::format("The model's predictions for new rows are typically wrong by {} (root mean squared error).",
                     format_significant(*error));
}

std::string training_loss(const RunResult& result) {
  const auto& loss = result.summary.train_loss;
  if (!loss) return {};
  const auto first = result.rounds.empty() ? std::nullopt : result.rounds.front()["train_loss"];
  if (!first || result.rounds.size() < 2) return fmt::format("The training loss is {}.", format_significant(*loss));
  return fmt::format("Training {} the loss from {} to {}.", *loss < *first ? "reduced" : "did not reduce",
                     format_significant(*first), format_significant(*loss));
}

std::string speed_up(const RunResult& result) {
  const Summary& summary = result.summary;
  if (!summary.speed_up) return {};
  return fmt::format("{} {} as much work done as {} of median speed that never wait{}.",
                     plural(summary.miners, "miner"), summary.miners == 1 ? "gets" : "together get",
                     format_significant(*summary.speed_up), *summary.speed_up == 1 ? "s" : "");
}

std::string duration(const RunResult& result) {
  const Summary& summary = result.summary;
  return fmt::format("{} finished {} in {} of {} time.", plural(summary.miners, "miner"),
                     plural(summary.rounds, "round"), format_duration(summary.virtual_time_s),
                     summary.clock == "wall" ? "real" : "simulated");
}

std::string partly_refused(const RunResult& result) {
  const Summary& summary = result.summary;
  if (summary.rounds_without_update <= rounds_given_up(summary) || summary.rounds_without_update == summary.rounds)
    return {};
  return fmt::format("The aggregation rule refused {} of {}, in which the model did not change.",
                     format_count(summary.rounds_without_update - rounds_given_up(summary)),
                     plural(summary.rounds, "round"));
}

// Compares the dishonest group that is paid best for its computing with all other miners.
std::string pay_for_dishonesty(const RunResult& result) {
  constexpr double kWorthMentioning = 1.2;
  const std::vector<experiment::GroupPay>& groups = result.summary.money.groups;  // in the order of the miners' groups
  const experiment::GroupPay* best = nullptr;
  double most = kWorthMentioning;
  for (std::size_t i = 0; i < std::min(groups.size(), result.miners.behavior_names.size()); ++i) {
    const auto& [name, work, pay] = groups[i];
    if (result.miners.behavior_names[i] == "honest" || pay <= 0 || pay >= 1 || work >= 1) continue;
    const double ratio = pay / (1 - pay) * (1 - work) / work;  // infinite without work
    if (ratio <= most) continue;
    most = ratio;
    best = &groups[i];
  }
  if (best == nullptr) return {};
  if (best->work <= 0)
    return fmt::format("`{}` gets {} of the pay without computing.", best->group, format_percent(best->pay));
  return fmt::format("`{}` earns {:.1f} times as much as the others for the same computing.", best->group, most);
}

std::string attack_without_work(const RunResult& result) {
  const experiment::MinerTable& miners = result.miners;
  std::vector<std::optional<std::uint64_t>> shards(miners.behavior_names.size());  // absent for an empty group
  for (std::size_t miner = 0; miner < miners.shards.size(); ++miner)
    shards[miners.group[miner]] = shards[miners.group[miner]].value_or(0) + miners.shards[miner];
  for (std::size_t group = 0; group < shards.size(); ++group)
    if (miners.behavior_names[group] != "honest" && shards[group] == 0U && result.summary.work_total > 0 &&
        !result.summary.skew)
      return fmt::format("`{}` got no work, so this run does not test its attack.", miners.group_names[group]);
  return {};
}

using Finding = std::string (*)(const RunResult&);

// The answer is the first of these that is not empty. Those that make others meaningless come first.
constexpr Finding kFindings[] = {
    no_round, never_changed,        best_rule,     diverged, ranks_by_risk, no_better_than_a_guess,
    accuracy, error_of_predictions, training_loss, speed_up, duration};
// Each of these that is not empty follows it.
constexpr Finding kRemarks[] = {partly_refused, pay_for_dishonesty, attack_without_work};

}  // namespace

Answer answer_of(const RunResult& result) {
  Answer answer;
  for (const Finding finding : kFindings) {
    answer.text = finding(result);
    if (!answer.text.empty()) break;
  }
  for (const Finding remark : kRemarks)
    if (const std::string text = remark(result); !text.empty()) answer.text += " " + text;
  if (result.summary.test_accuracy && result.summary.test_rows)
    answer.basis = fmt::format("One run. ± is the 95 % interval that follows from {}; another seed may differ by more.",
                               plural(result.summary.test_rows->count, "test row"));
  constexpr std::uint64_t kFewHolders = 3, kManyMiners = 20;
  if (const auto holders = result.summary.stake.nakamoto;
      result.summary.attack && holders > 0 && holders <= kFewHolders && result.summary.miners >= kManyMiners)
    answer.basis += fmt::format(
        "{}More than half of the stake belongs to {}, so much depends on who attacks; compare seeds with `stakemine "
        "sweep` and a sweep file (see its --help).",
        answer.basis.empty() ? "" : " ", plural(holders, "miner"));
  if (result.summary.privacy) {  // Whoever protects data asks about that first.
    answer.basis = answer.text + (answer.basis.empty() ? "" : " " + answer.basis);
    answer.text.clear();
    for (const std::string& sentence : privacy_sentences(result.summary))
      answer.text += (answer.text.empty() ? "" : " ") + sentence;
  }
  return answer;
}

}  // namespace stakemine::report
