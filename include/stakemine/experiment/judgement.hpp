// SPDX-License-Identifier: Apache-2.0
/// Judges a run: whether it learned, why it did not, and which measure fits its task. Every sentence, page and advice
/// about a run starts from this judgement. It follows from the summary alone, so stored runs of all releases have one.
#pragma once

#include "stakemine/config/condition.hpp"
#include "stakemine/statistics/statistics.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace stakemine::experiment {

struct Baseline;
struct Summary;
struct UnprotectedRun;

/// The outcome of a run. The first value that applies counts. Journals of sweeps store the numbers, so they must stay.
enum class Outcome : std::uint8_t {
  no_updates = 0,   ///< the model never changed; without a model, no computed update was accepted
  diverged = 1,     ///< the loss is not finite, or more than ten times that of a guess or of the first round
  cut_short = 2,    ///< the run was interrupted, or no further round was possible
  not_learned = 3,  ///< the model is not clearly better than a guess; without test rows, the loss did not fall
  learned = 4,
  completed = 5,   ///< the task has no model, and the rounds were finished
  overloaded = 6,  ///< as `completed`, but a part of a service gets more work than it can do
};

/// The measure by which runs of a task are compared. Journals store these numbers too.
enum class Measure : std::uint8_t {
  time,        ///< the task has no model
  train_loss,  ///< there are no test rows
  accuracy,
  auc,   ///< one of two classes is rare, so a constant answer has a high accuracy
  rmse,  ///< numbers are predicted
};

struct Judgement {
  Outcome outcome = Outcome::completed;
  /// For `no_updates` and `cut_short`, the reason that the stages recorded, such as "no update arrived". For
  /// `overloaded`, who is overloaded, and by what factor. Else empty.
  std::string cause;
  Measure measure = Measure::time;
  std::optional<double> value;                   ///< of the measure; absent if it is unknown or not finite
  std::optional<statistics::Interval> interval;  ///< of accuracy and AUC, from the number of test rows
  std::optional<double> guess;                   ///< the value of a constant answer, if it is known
  std::optional<double> attack_success;          ///< with poisoned data, such as the rate of a backdoor

  /// Whether the run may be recommended.
  [[nodiscard]] bool is_usable() const { return outcome == Outcome::learned || outcome == Outcome::completed; }
};

[[nodiscard]] Judgement judge(const Summary& summary);
/// Whether the run has all configured rounds, or all until its "stop_when" was met.
[[nodiscard]] bool has_all_rounds(const Summary& summary);
/// Judges a run for comparison by the measure of the main run.
[[nodiscard]] Judgement judge(const Summary& summary, const Baseline& baseline);
[[nodiscard]] Judgement judge(const Summary& summary, const UnprotectedRun& unprotected);

/// The mean duration of a round; absent without a round.
[[nodiscard]] std::optional<double> round_s(const Summary& summary);
/// The share of the assigned shards without an accepted update.
[[nodiscard]] double lost_share(const Summary& summary);

/// These two shares of the work are the limits of judge_loss(), which is the only rule for lost work.
inline constexpr double kNegligibleLoss = 0.01;
inline constexpr double kToleratedLoss = 0.1;

/// What the lost shards of a run mean for the figures that gain from them (gains_from_loss()).
enum class Loss : std::uint8_t {
  negligible,  ///< at most 1 %
  tolerated,   ///< the loss stands beside each such figure
  excessive,   ///< it does, and the run is never the best by such a figure
};

/// Decides for all studies and pages whether a run lost too much. \param share its lost_share(). \param conditions the
/// user's own. If some are upper limits of "lost_share", these take the place of kToleratedLoss.
[[nodiscard]] Loss judge_loss(double share, std::span<const config::Condition> conditions = {});
/// The same rule for a difference between two runs or designs. \param share of the work.
[[nodiscard]] inline bool is_negligible_loss(double share) {
  return judge_loss(share) == Loss::negligible;
}
[[nodiscard]] inline bool is_excessive_loss(double share) {
  return judge_loss(share) == Loss::excessive;
}
/// Whether a run can improve this figure by losing shards: a time, a number of bytes or messages, or a cost.
/// \param path in summary.json, or a column of rounds.csv.
[[nodiscard]] bool gains_from_loss(std::string_view path);

/// The name of the value, as in summary.json.
[[nodiscard]] std::string_view name_of(Outcome outcome);
/// The path of the measure in summary.json, such as "scores/auc".
[[nodiscard]] std::string_view path_of(Measure measure);
/// The column of rounds.csv that has the measure after each round.
[[nodiscard]] std::string_view column_of(Measure measure);

}  // namespace stakemine::experiment
