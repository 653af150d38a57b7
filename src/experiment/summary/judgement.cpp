// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/judgement.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/experiment/result.hpp"

#include "experiment/summary/service.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// A loss or an error of this many times that of a guess, or of the first round, has diverged.
constexpr double kDivergedFactor = 10;
// An error must be below this share of that of a guess, so that chance does not count as learning.
constexpr double kBelowGuess = 0.98;
constexpr double kAucOfGuess = 0.5;

// The figures of a final model. Runs for comparison share everything else with the main run.
struct FinalScores {
  std::optional<double> first_loss, loss, accuracy, auc, rmse, attack_success;
};

std::optional<double> round_metric(const Summary& summary, std::string_view name) {
  const std::size_t index = protocol::MetricId{name}.index();
  return index < summary.metrics.size() ? summary.metrics[index] : std::nullopt;
}

bool has_two_classes(const Summary& summary) {
  return summary.scores ? !summary.scores->positive.empty() : round_metric(summary, "test_auc").has_value();
}

Measure fitting_measure(const Summary& summary) {
  if (summary.test_rmse) return Measure::rmse;
  // The task decides whether its rounds measure the AUC. The test rows cannot, because they change with the seed.
  if (summary.test_rows && round_metric(summary, "test_auc")) return Measure::auc;
  if (summary.test_accuracy) return Measure::accuracy;
  return summary.train_loss ? Measure::train_loss : Measure::time;
}

// Stored summaries may hold any number.
bool is_share_value(std::optional<double> value) {
  return value && *value >= 0 && *value <= 1;
}

std::optional<statistics::Interval> interval_of_accuracy(const Summary& summary, std::optional<double> accuracy) {
  if (!is_share_value(accuracy) || !summary.test_rows || summary.test_rows->count == 0) return std::nullopt;
  const learning::TestRows& rows = *summary.test_rows;
  return statistics::share_interval(accuracy.value_or(0), rows.independent(rows.effective_for_accuracy));
}

std::optional<statistics::Interval> interval_of_auc(const Summary& summary, std::optional<double> auc) {
  if (!is_share_value(auc) || !summary.test_rows || !has_two_classes(summary)) return std::nullopt;
  const auto rows = static_cast<double>(summary.test_rows->count);
  const double frequent = std::round(rows * summary.test_rows->most_frequent_class);
  const bool has_both_outcomes = frequent >= 1 && rows - frequent >= 1;
  if (!has_both_outcomes) return std::nullopt;
  const double part = summary.test_rows->independent(summary.test_rows->effective_for_auc) / rows;
  return statistics::auc_interval(auc.value_or(0), std::max(1.0, part * (rows - frequent)),
                                  std::max(1.0, part * frequent));
}

// Sets the measure, its value, and what the value is compared with.
Judgement measured(const Summary& summary, const FinalScores& scores) {
  Judgement judgement;
  judgement.measure = fitting_measure(summary);
  judgement.attack_success = scores.attack_success;
  switch (judgement.measure) {
    case Measure::time:
      judgement.value = summary.virtual_time_s;
      break;
    case Measure::train_loss:
      judgement.value = scores.loss;
      break;
    case Measure::accuracy:
      judgement.value = scores.accuracy;
      judgement.interval = interval_of_accuracy(summary, scores.accuracy);
      if (summary.test_rows) judgement.guess = summary.test_rows->most_frequent_class;
      break;
    case Measure::auc:
      judgement.value = scores.auc;
      judgement.interval = interval_of_auc(summary, scores.auc);
      judgement.guess = kAucOfGuess;
      break;
    case Measure::rmse:
      judgement.value = scores.rmse;
      if (summary.test_rows) judgement.guess = summary.test_rows->rmse_of_mean;
      break;
  }
  if (judgement.value && !std::isfinite(*judgement.value)) judgement.value.reset();
  return judgement;
}

bool has_loss_fallen(const FinalScores& scores) {
  return !scores.first_loss || !scores.loss || *scores.loss < *scores.first_loss;
}

bool beats_a_guess(const Summary& summary, const FinalScores& scores, const Judgement& judgement) {
  if (!judgement.value || !judgement.guess) return has_loss_fallen(scores);
  if (judgement.measure == Measure::rmse) return *judgement.value < kBelowGuess * *judgement.guess;
  if (!judgement.interval || judgement.interval->low > *judgement.guess) return true;
  // A model whose yes-or-no answers are those of a guess may still order the rows well.
  const auto auc = interval_of_auc(summary, scores.auc);
  return auc && auc->low > kAucOfGuess;
}

// Only for a model that is no better than a guess.
bool has_exploded(const Summary& summary, const FinalScores& scores, const Judgement& judgement) {
  const double loss = scores.loss.value_or(0);
  if (scores.first_loss && loss > kDivergedFactor * *scores.first_loss) return true;
  if (judgement.measure == Measure::rmse)
    return !has_loss_fallen(scores) && judgement.guess && judgement.value > kDivergedFactor * *judgement.guess;
  if (!scores.accuracy || !summary.test_rows) return false;
  // A guess among C equally frequent classes has a cross entropy of ln C, and a hinge loss of 1.
  return loss > kDivergedFactor * std::max(1.0, -std::log(summary.test_rows->most_frequent_class));
}

Judgement judge_model(const Summary& summary, const FinalScores& scores) {
  Judgement judgement = measured(summary, scores);
  if (judgement.measure == Measure::time) return judgement;
  if (!std::isfinite(scores.loss.value_or(0)) || !std::isfinite(scores.rmse.value_or(0))) {
    judgement.outcome = Outcome::diverged;
  } else if (beats_a_guess(summary, scores, judgement)) {
    judgement.outcome = Outcome::learned;
  } else {
    judgement.outcome = has_exploded(summary, scores, judgement) ? Outcome::diverged : Outcome::not_learned;
  }
  return judgement;
}

std::string why_none_arrived(const Summary& summary) {
  constexpr const char* kNone = "no update arrived";
  if (!summary.last_refusal.empty() && summary.last_refusal != kNone) return summary.last_refusal;
  const bool are_late = summary.outcomes && (*summary.outcomes)[protocol::WorkOutcome::late] > 0;
  return fmt::format("{}{}", kNone, are_late ? " before /protocol/deadline" : "");
}

// Returns nothing if some update counted.
std::optional<std::string> why_no_updates(const Summary& summary) {
  if (summary.rounds == 0) return std::nullopt;
  const bool has_no_results = round_metric(summary, "results") == 0.0;
  if (summary.rounds_without_update >= summary.rounds) {
    const bool few_hold_rows = summary.skew && summary.skew->holders < summary.miners && summary.privacy &&
                               summary.privacy->rounds_given_up > 0;
    if (!few_hold_rows) return has_no_results ? why_none_arrived(summary) : summary.last_refusal;
    return fmt::format("{} (only {} of {} miners hold rows)", summary.last_refusal, summary.skew->holders,
                       summary.miners);
  }
  if (summary.train_loss) return std::nullopt;
  if (has_no_results) return why_none_arrived(summary);
  if (summary.quorum && summary.quorum->leaders.void_rounds == summary.rounds) return summary.last_refusal;
  if (summary.speed_up == 0.0) return "no update was both computed and accepted";
  return std::nullopt;
}

}  // namespace

bool has_all_rounds(const Summary& summary) {
  return summary.rounds >= summary.rounds_configured || (summary.stop_when && summary.stop_when->reached);
}

std::optional<double> round_s(const Summary& summary) {
  if (summary.rounds == 0) return std::nullopt;
  // The real time before the first round belongs to no round.
  const std::optional<double> of_rounds_s =
      summary.clock == "wall" ? round_metric(summary, "duration_s") : std::nullopt;
  return of_rounds_s.value_or(summary.virtual_time_s) / static_cast<double>(summary.rounds);
}

Judgement judge(const Summary& summary) {
  Judgement judgement =
      judge_model(summary, {.first_loss = summary.first_train_loss,
                            .loss = summary.train_loss,
                            .accuracy = summary.test_accuracy,
                            .auc = summary.scores ? summary.scores->figures.auc : round_metric(summary, "test_auc"),
                            .rmse = summary.test_rmse,
                            .attack_success = summary.attack ? summary.attack->targeted_success_rate
                                                             : round_metric(summary, "attack_success")});
  const bool lacks_rounds = summary.rounds == 0 || (summary.interrupted && !has_all_rounds(summary));
  if (auto cause = why_no_updates(summary)) {
    judgement.outcome = Outcome::no_updates;
    judgement.cause = std::move(*cause);
  } else if (judgement.outcome != Outcome::diverged && (lacks_rounds || !summary.failure.empty())) {
    judgement.outcome = Outcome::cut_short;
    judgement.cause = summary.failure.empty() ? "it was interrupted" : summary.failure;
  } else if (summary.response_time && summary.response_time->load.is_overload()) {
    judgement.outcome = Outcome::overloaded;
    judgement.cause = overload_words(summary.response_time->load);
  }
  return judgement;
}

Judgement judge(const Summary& summary, const Baseline& baseline) {
  const auto& losses = baseline.loss_by_round;
  Judgement judgement =
      judge_model(summary, {.first_loss = losses.size() > 1 ? std::optional{losses.front()} : std::nullopt,
                            .loss = baseline.train_loss,
                            .accuracy = baseline.test_accuracy,
                            .auc = baseline.test_auc,
                            .rmse = baseline.test_rmse,
                            .attack_success = baseline.targeted_success_rate});
  if (!baseline.failure.empty()) {
    judgement.outcome = Outcome::cut_short;
    judgement.cause = baseline.failure;
  } else if (baseline.rounds_without_update > 0 && baseline.rounds_without_update >= summary.rounds) {
    judgement.outcome = Outcome::no_updates;
  }
  return judgement;
}

Judgement judge(const Summary& summary, const UnprotectedRun& unprotected) {
  return judge_model(summary, {.first_loss = std::nullopt,
                               .loss = unprotected.train_loss,
                               .accuracy = unprotected.test_accuracy,
                               .auc = unprotected.test_auc,
                               .rmse = unprotected.test_rmse,
                               .attack_success = std::nullopt});
}

std::string_view name_of(Outcome outcome) {
  switch (outcome) {
    case Outcome::no_updates:
      return "no_updates";
    case Outcome::diverged:
      return "diverged";
    case Outcome::cut_short:
      return "cut_short";
    case Outcome::not_learned:
      return "not_learned";
    case Outcome::learned:
      return "learned";
    case Outcome::completed:
      return "completed";
    case Outcome::overloaded:
      return "overloaded";
  }
  STAKEMINE_ASSERT(false, "all values of Outcome are handled");
}

std::string_view column_of(Measure measure) {
  switch (measure) {
    case Measure::time:
      return "virtual_time_s";
    case Measure::train_loss:
      return "train_loss";
    case Measure::accuracy:
      return "test_accuracy";
    case Measure::auc:
      return "test_auc";
    case Measure::rmse:
      return "test_rmse";
  }
  STAKEMINE_ASSERT(false, "all values of Measure are handled");
}

std::string_view path_of(Measure measure) {
  return measure == Measure::auc ? "scores/auc" : column_of(measure);
}

}  // namespace stakemine::experiment
