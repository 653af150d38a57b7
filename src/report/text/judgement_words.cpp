// SPDX-License-Identifier: Apache-2.0
#include "report/text/judgement_words.hpp"

#include "stakemine/core/assert.hpp"

#include "experiment/summary/result_warnings.hpp"
#include "report/answer/choice.hpp"
#include "report/store/result_figures.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>

namespace stakemine::report {
namespace {

using experiment::Judgement;
using experiment::Outcome;

constexpr const char* kNotClearlyBetter = "is not clearly better than a guess";

// Returns the advantage of the first; it is negative if the first is worse.
double advantage(const Judgement& first, const Judgement& second) {
  const double difference = first.value.value_or(0) - second.value.value_or(0);
  return figure_of(path_of(first.measure)).better == Better::higher ? difference : -difference;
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

std::string loss_words(double lost_share, double lost_work_share) {
  if (lost_work_share <= lost_share || !is_loss_shown(lost_work_share)) return loss_words(lost_share);
  return format_loss(lost_work_share) + " of the work lost";
}

std::string with_currency(std::string text, std::string_view path, std::string_view currency) {
  if (path.starts_with("cost/") && !currency.empty()) text.append(" ").append(currency);
  return text;
}

std::string measure_label(const Judgement& judgement) {
  return figure_of(path_of(judgement.measure)).label;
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
    case Outcome::overloaded:
      return "overloaded";
  }
  STAKEMINE_ASSERT(false, "all values of Outcome are handled");
}

std::string_view outcome_words(const Judgement& judgement) {
  return lacks_test_rows(judgement) ? kNotClearlyBetter : outcome_words(judgement.outcome);
}

std::string problem_sentence(const experiment::Summary& summary, const Judgement& judgement) {
  return judgement.is_usable() ? "" : capitalised(experiment::problem_of(summary, judgement)) + ".";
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
  return std::ranges::any_of(runs, [&](const Judgement& run) {
    return std::ranges::any_of(runs, [&](const Judgement& other) { return resists_clearly_better(run, other); }) &&
           std::ranges::none_of(runs, [&](const Judgement& other) { return is_clearly_better(other, run); });
  });
}

bool resists_before(const Judgement& first, const Judgement& second) {
  if (!first.is_usable() || !second.is_usable()) return ranks_before(first, second);
  return first.attack_success < second.attack_success;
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
