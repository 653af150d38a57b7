// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/rules.hpp"
#include "report/text/joining_words.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/privacy_words.hpp"
#include "report/text/stop_words.hpp"

#include <algorithm>
#include <array>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::Judgement;
using experiment::Measure;
using experiment::RunResult;
using experiment::Summary;

std::string ranking_by_risk(const Summary& summary, const Judgement& judgement) {
  const std::string risk = summary.scores ? fmt::format(" of \"{}\"", summary.scores->positive) : "";
  return fmt::format("The model orders new rows by their risk{} with an AUC of {} (a guess: 0.5).", risk,
                     measure_text(judgement));
}

std::string speed_of_work(const Summary& summary) {
  constexpr double kThousand = 999.5, kLargest = 1e18;
  if (!summary.speed_up)
    return fmt::format("{} finished {} in {} of {} time.", plural(summary.miners, "miner"),
                       plural(summary.rounds, "round"), format_duration(summary.virtual_time_s),
                       summary.clock == "wall" ? "real" : "simulated");
  return fmt::format("{} {} as much work done as {} of median speed that never wait{}.",
                     plural(summary.miners, "miner"), summary.miners == 1 ? "gets" : "together get",
                     *summary.speed_up < kThousand
                         ? format_significant(*summary.speed_up)
                         : format_count(static_cast<std::uint64_t>(std::min(*summary.speed_up, kLargest))),
                     *summary.speed_up == 1 ? "s" : "");
}

// States the measure that fits the task.
std::string quality(const Summary& summary, const Judgement& judgement) {
  const std::string value = measure_text(judgement);
  switch (judgement.measure) {
    case Measure::time:
      return speed_of_work(summary);
    case Measure::train_loss:
      if (!summary.first_train_loss) return fmt::format("The training loss is {}.", value);
      return fmt::format("Training changed the loss from {} to {}.", format_significant(*summary.first_train_loss),
                         value);
    case Measure::accuracy:
      return fmt::format("The model is right on {} of new rows{}.", value,
                         summary.attack && !judgement.attack_success ? ", in spite of the attack" : "");
    case Measure::auc:
      return ranking_by_risk(summary, judgement);
    case Measure::rmse:
      return fmt::format("The model's predictions for new rows are typically wrong by {} (root mean squared error{}).",
                         value, judgement.guess ? "; a guess: " + format_significant(*judgement.guess) : "");
  }
  return {};
}

std::string success_of_attack(const Judgement& judgement) {
  if (!judgement.attack_success || !judgement.is_usable()) return {};
  return fmt::format("The attack succeeds on {} of the targeted rows.", format_percent(*judgement.attack_success));
}

std::string partly_unchanged(const RunResult& result) {
  const Summary& summary = result.summary;
  if (summary.rounds_without_update == 0 || summary.rounds_without_update >= summary.rounds) return {};
  return capitalised(unchanged_rounds(summary)) + ".";
}

std::string lost_work(const RunResult& result) {
  const Summary& summary = result.summary;
  if (summary.train_loss || !summary.faults || summary.speed_up.value_or(0) <= 0) return {};
  const auto lost = static_cast<double>(summary.faults->lost_shards);
  if (lost <= kLostShareWorthMentioning * static_cast<double>(summary.work_total)) return {};
  return fmt::format("{} had no accepted update and {} not count.", plural(summary.faults->lost_shards, "shard"),
                     lost == 1 ? "does" : "do");
}

// A model can order rows well although its accuracy is that of a guess.
std::string poor_threshold(const RunResult& result) {
  const Summary& summary = result.summary;
  const auto& scores = summary.scores;
  if (!scores || scores->threshold || scores->positive.empty() || !scores->figures.auc || !summary.test_accuracy ||
      !summary.test_rows || summary.test_rows->count == 0 || !experiment::judge(summary).is_usable())
    return {};
  const auto accuracy =
      statistics::share_interval(*summary.test_accuracy, static_cast<double>(summary.test_rows->count));
  if (accuracy.low > summary.test_rows->most_frequent_class) return {};
  // With class weights, a model gives up accuracy to get most rows of both classes right.
  constexpr double kMostRows = 0.6;
  if (std::min(scores->figures.sensitivity, scores->figures.specificity) >= kMostRows) return {};
  return fmt::format(
      "Its yes-or-no answers are no better than a guess and find {} of the rows with \"{}\"; set /task/threshold, or "
      "give `stakemine predict` a threshold of your own.",
      format_percent(scores->figures.sensitivity), scores->positive);
}

std::string chosen_threshold(const RunResult& result) {
  const auto& scores = result.summary.scores;
  if (!scores || !scores->threshold || !scores->figures.auc || !experiment::judge(result.summary).is_usable())
    return {};
  return fmt::format("With the threshold {}, it finds {} of the test rows with \"{}\" and flags {} of the others.",
                     format_significant(*scores->threshold), format_percent(scores->figures.sensitivity),
                     scores->positive, format_percent(1 - scores->figures.specificity));
}

std::string wrong_risks(const RunResult& result) {
  constexpr double kWorthMentioning = 1.2;
  const Summary& summary = result.summary;
  const auto& scores = summary.scores;
  if (!scores || !scores->predicted_rate || !scores->observed_rate || !summary.test_rows ||
      summary.test_rows->count == 0 || !experiment::judge(summary).is_usable())
    return {};
  const double predicted = *scores->predicted_rate, observed = *scores->observed_rate;
  if (statistics::share_interval(observed, static_cast<double>(summary.test_rows->count)).contains(predicted) ||
      std::max(predicted, observed) < kWorthMentioning * std::min(predicted, observed))
    return {};
  return fmt::format("The predicted risks are too {}: {} on average, but {} were observed.",
                     predicted > observed ? "high" : "low", format_percent(predicted), format_percent(observed));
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

// Each of these that is not empty follows the main sentences.
constexpr std::array kRemarks{chosen_threshold,   partly_unchanged,    lost_work,     wrong_risks,
                              pay_for_dishonesty, attack_without_work, poor_threshold};

std::string basis_of(const Summary& summary, const std::vector<Advice>& advice) {
  constexpr std::uint64_t kFewHolders = 3, kManyMiners = 20;
  std::vector<std::string> parts;
  if (!advice.empty())
    parts.push_back(fmt::format("To follow this advice, add `{}`.", set_arguments(advice.front().set)));
  if (summary.privacy) parts.push_back(drop_outs_sentence(summary));
  if (summary.test_accuracy && summary.test_rows)
    parts.push_back(
        fmt::format("One run. ± is the 95 % interval that follows from {}; another seed may differ by more.",
                    plural(summary.test_rows->count, "test row")));
  if (const auto holders = summary.stake.nakamoto;
      summary.attack && holders > 0 && holders <= kFewHolders && summary.miners >= kManyMiners)
    parts.push_back(fmt::format(
        "More than half of the stake belongs to {}, so much depends on who attacks; compare seeds with `stakemine "
        "sweep` and a sweep file (see its --help).",
        plural(holders, "miner")));
  std::string text;
  for (const std::string& part : parts) text += (text.empty() || part.empty() ? "" : " ") + part;
  return text;
}

}  // namespace

Answer answer_of(const RunResult& result) {
  const Summary& summary = result.summary;
  const Judgement judgement = experiment::judge(summary);
  if (summary.rounds == 0) return {problem_sentence(summary, judgement), ""};
  const RuleComparison rules = compare_rules(summary);
  std::vector<std::string> sentences{problem_sentence(summary, judgement)};
  if (!rules.advice.empty() && !judgement.is_usable())  // The comparison has the figures.
    sentences = {fmt::format("The model {}.", outcome_words(judgement.outcome))};
  sentences.insert(sentences.end(), rules.sentences.begin(), rules.sentences.end());
  if (rules.sentences.empty() && (judgement.is_usable() || judgement.outcome == experiment::Outcome::cut_short)) {
    sentences.push_back(quality(summary, judgement));
    sentences.push_back(success_of_attack(judgement));
    if (const std::string cost = fitting_attack_cost(summary); !cost.empty() && summary.privacy)
      sentences.push_back(fmt::format("The attack {}.", cost));
  }
  sentences.push_back(stop_sentence(summary));
  if (summary.privacy) sentences.push_back(protection_sentence(summary));
  // Warnings follow what became of the run and the main sentence about it.
  std::vector<std::string> warnings;
  for (const std::string& warning : summary.warnings) warnings.push_back(capitalised(warning) + ".");
  sentences.insert(sentences.begin() + std::min<std::ptrdiff_t>(2, std::ssize(sentences)), warnings.begin(),
                   warnings.end());
  if (summary.joining)
    for (std::string& sentence : joining_sentences(*summary.joining)) sentences.push_back(std::move(sentence));
  for (const auto remark : kRemarks) sentences.push_back(remark(result));
  if (summary.privacy) sentences.push_back(reading_sentence(*summary.privacy));
  return fit_headline(sentences, basis_of(summary, rules.advice));
}

}  // namespace stakemine::report
