// SPDX-License-Identifier: Apache-2.0
#include "report/text/judgement_words.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::Judgement;
using experiment::Measure;
using experiment::Outcome;

constexpr const char* kNotClearlyBetter = "is not clearly better than a guess";

// Returns the advantage of the first; it is negative if the first is worse.
double advantage(const Judgement& first, const Judgement& second) {
  const double difference = first.value.value_or(0) - second.value.value_or(0);
  return figure_of(path_of(first.measure)).better == Better::higher ? difference : -difference;
}

std::string against_a_guess(const experiment::Summary& summary, const Judgement& judgement) {
  const std::string value = measure_text(judgement);
  if (!judgement.guess || !judgement.value)
    return fmt::format("its training loss went from {} to {}", format_significant(summary.first_train_loss.value_or(0)),
                       format_significant(summary.train_loss.value_or(0)));
  if (judgement.measure == Measure::accuracy)
    return fmt::format("it is right on {} of new rows, and always predicting the most frequent class is right on {}",
                       value, format_percent(*judgement.guess));
  if (judgement.measure == Measure::auc) return fmt::format("its AUC is {}, and a guess has 0.5", value);
  return fmt::format("its error on new rows is {}, and always predicting the mean has {}", value,
                     format_significant(*judgement.guess));
}

const char* lack_of_learning(const Judgement& judgement) {
  if (!judgement.guess) return "learned nothing";
  return lacks_test_rows(judgement) ? kNotClearlyBetter : "is no better than a guess";
}

std::string divergence(const experiment::Summary& summary, const Judgement& judgement) {
  const double loss = summary.train_loss.value_or(0);
  if (!std::isfinite(loss) || !judgement.value) {
    const bool knows_guess = judgement.measure == Measure::rmse && judgement.guess;
    return "its loss is no longer a finite number" +
           (knows_guess ? "; always predicting the mean has an error of " + format_significant(*judgement.guess) : "");
  }
  if (judgement.measure == Measure::rmse || !judgement.guess) return against_a_guess(summary, judgement);
  return fmt::format("its loss is {}, and its {} is {}", format_significant(loss), measure_label(judgement),
                     measure_text(judgement));
}

}  // namespace

bool is_loss_shown(double lost_share) {
  return experiment::judge_loss(lost_share) != experiment::Loss::negligible;
}

std::string format_loss(double lost_share) {
  return format_beside_limit("lost_share", lost_share, experiment::kToleratedLoss);
}

std::string loss_words(double lost_share) {
  return is_loss_shown(lost_share) ? format_loss(lost_share) + " of the shards lost" : "";
}

std::string loss_beside(double lost_share) {
  return is_loss_shown(lost_share) ? fmt::format(" ({})", loss_words(lost_share)) : "";
}

std::string with_currency(std::string text, std::string_view path, std::string_view currency) {
  if (path.starts_with("cost/") && !currency.empty()) text.append(" ").append(currency);
  return text;
}

std::string measure_label(const Judgement& judgement) {
  return figure_of(path_of(judgement.measure)).label;
}

std::string measure_text(const Judgement& judgement) {
  if (!judgement.value) return "not finite";
  return format_estimate(path_of(judgement.measure), *judgement.value, judgement.interval);
}

std::string plain_measure_text(const Judgement& judgement) {
  return judgement.value ? format_result(path_of(judgement.measure), *judgement.value) : "not finite";
}

std::string_view outcome_words(Outcome outcome) {
  switch (outcome) {
    case Outcome::no_updates:
      return "got no updates";
    case Outcome::diverged:
      return "diverged";
    case Outcome::cut_short:
      return "ended early";
    case Outcome::not_learned:
      return "learned nothing";
    case Outcome::learned:
      return "learned";
    case Outcome::completed:
      return "finished";
  }
  STAKEMINE_ASSERT(false, "all values of Outcome are handled");
}

bool lacks_test_rows(const Judgement& judgement) {
  constexpr double kFarAbove = 0.1;
  if (judgement.outcome != Outcome::not_learned || !judgement.interval || !judgement.guess) return false;
  const double guess = *judgement.guess;
  return judgement.value > guess + kFarAbove || judgement.interval->high > guess + 2 * kFarAbove || guess >= 1;
}

std::string_view outcome_words(const Judgement& judgement) {
  return lacks_test_rows(judgement) ? kNotClearlyBetter : outcome_words(judgement.outcome);
}

std::string problem_sentence(const experiment::Summary& summary, const Judgement& judgement) {
  const std::string cause = judgement.cause.empty() ? "" : ": " + judgement.cause;
  switch (judgement.outcome) {
    case Outcome::no_updates:
      if (judgement.measure != Measure::time)
        return fmt::format("The model learned nothing, because it never changed in {}{}.",
                           plural(summary.rounds, "round"), cause);
      return fmt::format("The miners delivered no work in {}{}.", plural(summary.rounds, "round"), cause);
    case Outcome::diverged:
      return fmt::format("The training diverged: {}.", divergence(summary, judgement));
    case Outcome::cut_short:
      if (summary.rounds == 0) return "No round was finished, so there is no result.";
      return fmt::format("The run ended after {} of {}{}.", format_count(summary.rounds),
                         plural(summary.rounds_configured, "round"), cause);
    case Outcome::not_learned:
      return fmt::format("The model {}: {}.", lack_of_learning(judgement), against_a_guess(summary, judgement));
    case Outcome::learned:
    case Outcome::completed:
      break;
  }
  return {};
}

std::string fitting_attack_cost(const experiment::Summary& summary) {
  if (!summary.attack) return {};
  const Judgement own = experiment::judge(summary);
  if (own.measure != Measure::auc && own.measure != Measure::rmse) return attack_cost(*summary.attack);
  const auto honest = std::ranges::find(summary.attack->baselines, false, &experiment::Baseline::attacked);
  if (honest == summary.attack->baselines.end()) return {};
  const Judgement unharmed = experiment::judge(summary, *honest);
  if (!unharmed.value) return {};
  const std::string before = plain_measure_text(unharmed), after = plain_measure_text(own);
  if (before == after) return fmt::format("left the {} at {}", measure_label(own), after);
  return fmt::format("changed the {} from {} to {}", measure_label(own), before, after);
}

bool is_clearly_better(const Judgement& first, const Judgement& second) {
  // One run does not tell how much a loss or an error varies, so only this share of it counts as a difference.
  constexpr double kClearShare = 0.1;
  if (first.is_usable() != second.is_usable()) return first.is_usable();
  if (!first.value || !second.value) return first.value.has_value();
  if (!first.interval || !second.interval)
    return advantage(first, second) > kClearShare * std::max(*first.value, *second.value);
  // The interval of the difference follows from the two intervals (Newcombe 1998, Statistics in Medicine 17).
  // std::hypot would need glibc 2.35.
  const double below = *first.value - first.interval->low, above = second.interval->high - *second.value;
  return advantage(first, second) > std::sqrt(below * below + above * above);
}

bool resists_clearly_better(const Judgement& first, const Judgement& second) {
  constexpr double kClearDifference = 0.1;
  return first.is_usable() && first.attack_success && second.attack_success &&
         *first.attack_success + kClearDifference < *second.attack_success;
}

bool success_decides(const std::vector<Judgement>& runs) {
  return std::ranges::any_of(runs, [&](const Judgement& one) {
    return std::ranges::any_of(runs, [&](const Judgement& other) { return resists_clearly_better(one, other); }) &&
           std::ranges::none_of(runs, [&](const Judgement& other) { return is_clearly_better(other, one); });
  });
}

bool resists_before(const Judgement& first, const Judgement& second) {
  if (!first.is_usable() || !second.is_usable()) return ranks_before(first, second);
  return first.attack_success < second.attack_success;
}

const char* tie_rule(const Judgement& judgement) {
  return judgement.interval ? "Options tie if the number of test rows can explain their difference."
                            : "Options tie if they differ by at most a tenth.";
}

bool ranks_before(const Judgement& first, const Judgement& second) {
  if (first.is_usable() != second.is_usable()) return first.is_usable();
  if (!first.value || !second.value) return first.value.has_value() && !second.value;
  return advantage(first, second) > 0;
}

std::string capitalised(std::string text) {
  if (!text.empty()) text.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(text.front())));
  return text;
}

}  // namespace stakemine::report
