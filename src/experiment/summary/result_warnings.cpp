// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/result_warnings.hpp"

#include "stakemine/input/units.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "core/printable.hpp"
#include "experiment/summary/unpaid_miners.hpp"
#include "experiment/summary/warning_kinds.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Each test is a member, and all() is their table.
class ResultWarnings {
 public:
  explicit ResultWarnings(const RunResult& result)
      : result_(result), summary_(result.summary), judgement_(judge(result.summary)) {}

  std::vector<RunNote> all() && {
    if (const auto step_s = summary_.step_time_s) note_median_time(*step_s);
    warn_of("unusable_run", problem_of(summary_, judgement_));
    if (summary_.rounds == 0) return std::move(notes_);
    check_updates();
    if (summary_.own_work) check_own_work(*summary_.own_work);
    for (RunNote& note : warnings_of(summary_.warnings, summary_.warning_kinds)) notes_.push_back(std::move(note));
    if (summary_.test_rows) check_test_rows(*summary_.test_rows);
    check_idle_attackers();
    if (summary_.attack && judgement_.measure != Measure::time) check_attack(*summary_.attack);
    if (summary_.verification) check_verification(*summary_.verification);
    if (summary_.quorum) check_votes(*summary_.quorum);
    if (summary_.privacy) check_privacy(*summary_.privacy);
    if (summary_.consensus) warn_of("unpaid_miners", unpaid_miners_warning(summary_, result_.miners));
    if (summary_.consensus) warn_of("idle_miners", idle_miners_warning(result_.miners));
    if (summary_.joining && summary_.joining->diverged >= 1.0)
      warn_of("diverged_alone", fmt::format("training alone diverged for {:.0f} of the miners, which are not compared; "
                                            "the learning rate may be too high for them",
                                            summary_.joining->diverged.value_or(0)));
    return std::move(notes_);
  }

 private:
  void warn_of(const char* kind, std::string text) { add_warning(notes_, kind, std::move(text)); }
  void warn_of_rounds(const char* kind, std::uint64_t rounds, std::string_view text) {
    if (rounds > 0) warn_of(kind, fmt::format("in {} of {} rounds, {}", rounds, summary_.rounds, text));
  }

  void note_median_time(double time_s) {
    const double rounded_s = std::stod(fmt::format("{:.3g}", time_s));
    warn_of("step_time", fmt::format("{} at the median `speed` (`{}` is that at `reference_speed`)",
                                     config::format_quantity(rounded_s, config::Dimension::duration),
                                     summary_.task.starts_with("synthetic") ? "shard_time" : "step_time"));
  }

  void check_updates() {
    // A rejected forgery is the result of an attack that the config describes, and the table counts it.
    const std::uint64_t rejected_forgeries = summary_.quorum ? summary_.quorum->forgeries_rejected : 0;
    if (summary_.rounds_without_update > rejected_forgeries && summary_.rounds_without_update < summary_.rounds)
      warn_of_rounds(
          "no_update", summary_.rounds_without_update,
          fmt::format("the {} did not change{}{}", summary_.own_work ? "state" : "model",
                      summary_.last_refusal.empty() ? "" : "; in the last of them, ", summary_.last_refusal));
    if (const std::uint64_t rejected = result_.totals["rejected"].count(); rejected > 0)
      warn_of("infinite_updates",
              fmt::format("{} of the updates had numbers that are not finite, and did not count", rejected));
  }

  void check_own_work(const tasks::OwnWorkReport& work) {
    constexpr double kMin_s = 1e-3, kShareOfImbalance = 0.25, kShareOfMerging = 0.1;
    if (work.missing_shards > 0)
      warn_of_rounds("missing_shards", work.incomplete_rounds, "the result is incomplete, because shards are missing");
    if (work.empty_shards > 0) warn_of("empty_result", "the empty result of a free rider was accepted");
    if (work.shard_work_is_assumed && !work.measured_shard_s)
      warn_of("unprofiled_work", "the time of your work is assumed; `profile` measures it");
    if (!work.measured_shard_s || work.has_costs) return;
    const double one_round_s = round_s(summary_).value_or(0);
    if (work.measured_imbalance_s >= std::max(kMin_s, kShareOfImbalance * one_round_s))
      warn_of("unprofiled_work",
              "the shards differ much in their time; to simulate this work, measure it with `profile`");
    if (work.merge_s >= std::max(kMin_s, kShareOfMerging * one_round_s))
      warn_of("unprofiled_work",
              "merging takes over a tenth of a round; to simulate this work, measure it with `profile`");
  }

  void check_test_rows(const learning::TestRows& rows) {
    if (lacks_test_rows(judgement_) && judgement_.guess >= 1.0)
      warn_of("one_test_class", "all test rows have one class, so they cannot show whether the model learned");
    if (!summary_.scores || !judgement_.is_usable() || rows.count == 0) return;
    check_risks(*summary_.scores, rows);
    check_threshold(*summary_.scores, rows);
    if (summary_.scores->positive.empty()) check_rare_classes(summary_.scores->classes, rows);
  }

  void check_risks(const learning::ClassifierScores& scores, const learning::TestRows& rows) {
    constexpr double kNotableRatio = 1.2;
    if (!scores.predicted_rate || !scores.observed_rate) return;
    const double predicted = *scores.predicted_rate, observed = *scores.observed_rate;
    if (statistics::share_interval(observed, rows.independent(rows.effective_for_risk)).contains(predicted) ||
        std::max(predicted, observed) < kNotableRatio * std::min(predicted, observed))
      return;
    // Rows of the rarer class have the longer gradients, so clipping moves the risks towards the other class.
    const bool may_be_clipping =
        summary_.privacy && summary_.privacy->unit == "record" && (predicted < observed) == (observed < 0.5);
    warn_of("miscalibrated",
            fmt::format("the predicted risks are too {}: {:.1f} % on average, but {:.1f} % were observed{}",
                        predicted > observed ? "high" : "low", 100 * predicted, 100 * observed,
                        may_be_clipping ? "; clipping can cause this, so try a larger /privacy/clip" : ""));
  }

  // A model can order rows well although its accuracy is that of a guess. With class weights, it gives up accuracy to
  // get most rows of both classes right, which needs no warning.
  void check_threshold(const learning::ClassifierScores& scores, const learning::TestRows& rows) {
    constexpr double kMinShareRight = 0.6;
    if (scores.threshold || scores.positive.empty() || !scores.figures.auc || !summary_.test_accuracy) return;
    const auto accuracy =
        statistics::share_interval(*summary_.test_accuracy, rows.independent(rows.effective_for_accuracy));
    if (accuracy.low <= rows.most_frequent_class &&
        std::min(scores.figures.sensitivity, scores.figures.specificity) < kMinShareRight)
      warn_of(
          "threshold",
          fmt::format(R"(the sensitivity is {:.1f} % and the specificity {:.1f} % for the class "{}"; for another )"
                      "balance, set /task/threshold, or give `stakemine predict` a threshold",
                      100 * scores.figures.sensitivity, 100 * scores.figures.specificity, printable(scores.positive)));
  }

  // Among several classes, the accuracy hides that the model misses most rows of a rare one.
  void check_rare_classes(const std::vector<learning::ClassScores>& classes, const learning::TestRows& rows) {
    constexpr std::uint64_t kMinRows = 10;
    const learning::ClassScores* worst = nullptr;
    for (const learning::ClassScores& scores : classes)
      if (scores.rows >= kMinRows && 2 * scores.rows * classes.size() < rows.count &&
          scores.figures.sensitivity < (worst != nullptr ? worst->figures.sensitivity : 0.5))
        worst = &scores;
    if (worst != nullptr)
      warn_of(
          "rare_class",
          fmt::format(
              R"(the model finds only {:.0f} % of the {} test rows of the rare class "{}"; that depends on /rounds and /task/class_weights)",
              100 * worst->figures.sensitivity, worst->rows, printable(worst->name)));
  }

  void check_idle_attackers() {
    const MinerTable& miners = result_.miners;
    const auto is_honest = [](const std::string& behavior) { return behavior == "honest"; };
    if (summary_.work_total == 0 || summary_.skew || std::ranges::all_of(miners.behavior_names, is_honest)) return;
    std::vector<std::optional<std::uint64_t>> shards(miners.behavior_names.size());  // absent for an empty group
    for (std::size_t miner = 0; miner < miners.shards.size(); ++miner)
      shards[miners.group[miner]] = shards[miners.group[miner]].value_or(0) + miners.shards[miner];
    for (std::size_t group = 0; group < shards.size(); ++group)
      if (!is_honest(miners.behavior_names[group]) && shards[group] == 0U) {
        warn_of("untested_attack",
                fmt::format("`{}` got no work, so its attack is not tested", miners.group_names[group]));
        return;
      }
  }

  void check_attack(const AttackReport& attack) {
    const auto is_unchanged_mean = [&](const Baseline& other) {
      return !other.attacked && other.aggregation == "mean" && other.train_loss &&
             other.train_loss == summary_.train_loss;
    };
    // Attackers may wait for a round that never comes, miss every deadline, or be caught each time.
    if (judgement_.is_usable() && (result_.totals["attacker_weight_share"].mean() == 0.0 ||
                                   std::ranges::any_of(attack.baselines, is_unchanged_mean)))
      warn_of("untested_attack", "no harmful update reached the aggregation rule, so the rule is not tested");
    if (attack.weight_share >= 0.5)
      warn_of("attacker_majority", "attackers have half of the weight or more, so no rule is safe");
  }

  void check_verification(const VerificationReport& checks) {
    constexpr std::uint64_t kOneIn = 10;
    const protocol::RoundTotals& totals = result_.totals;
    if (checks.type != "overlap" && totals["results"].count() > 0 && totals["checked_shards"].rounds > 0 &&
        totals["checked_shards"].count() == 0 && totals["accepted_results"].count() == 0)
      warn_of("unchecked_updates",
              "verification dropped all updates unchecked, because it got nothing to compare them with");
    if (kOneIn * checks.right_rejected > checks.results)
      warn_of("wrong_rejections", fmt::format("verification rejected {} of {} updates although they were correct",
                                              checks.right_rejected, checks.results));
  }

  void check_votes(const QuorumReport& quorum) {
    warn_of_rounds("unsafe_votes", quorum.safety_violations,
                   "the votes were unsafe: honest validators committed different digests");
    warn_of_rounds(quorum.has_leaders ? "forging_leader" : "forged_commit",
                   std::max(quorum.forged, quorum.forgeries_committed), "validators committed a forged aggregate");
    if (!quorum.has_leaders && summary_.money.flows.paid > 0) {
      warn_of_rounds("paid_without_commit", quorum.uncommitted,
                     "validators committed nothing, and pay does not wait for a commit");
    } else if (quorum.uncommitted > quorum.committed + quorum.forged) {
      warn_of_rounds("no_commit", quorum.uncommitted, "validators committed nothing");
    }
  }

  void check_privacy(const PrivacyReport& privacy) {
    const bool has_named_cause = std::ranges::count(summary_.warning_kinds, "no_privacy") > 0;
    if (std::isinf(privacy.epsilon) && judgement_.measure != Measure::time && !has_named_cause)
      warn_of("no_privacy", fmt::format("no privacy is guaranteed, because {}",
                                        privacy.noise_multiplier > 0 ? "the miners also send figures without noise"
                                                                     : "there is no noise"));
    if (privacy.unprotected && !judge(summary_, *privacy.unprotected).is_usable()) {
      warn_of("unknown_privacy_cost",
              "the run without protection fails, so the cost of privacy in quality is not known");
      return;
    }
    // The gradients of a regression grow with its labels, so a clip that suits a classifier can be too small.
    if (judgement_.measure == Measure::rmse && judgement_.outcome == Outcome::not_learned &&
        summary_.rounds_without_update == 0 && summary_.train_loss && summary_.train_loss < summary_.first_train_loss)
      warn_of("small_clip", "the training loss fell, but clipping may have made the steps too short (/privacy/clip)");
  }

  const RunResult& result_;
  const Summary& summary_;
  Judgement judgement_;
  std::vector<RunNote> notes_ = result_.inputs;
};

}  // namespace

std::vector<RunNote> notes_of(const RunResult& result) {
  return ResultWarnings{result}.all();
}

std::string problem_of(const Summary& summary, const Judgement& judgement) {
  const std::string cause = judgement.cause.empty() ? "" : ": " + judgement.cause;
  switch (judgement.outcome) {
    case Outcome::no_updates:
      if (judgement.measure == Measure::time) return "the miners delivered no work" + cause;
      return "the model learned nothing, because it never changed" + cause;
    case Outcome::diverged:
      return "the training diverged";
    case Outcome::cut_short:
      if (summary.rounds == 0) return "no round was finished, so there is no result";
      return fmt::format("the run ended after {} of {} rounds{}", summary.rounds, summary.rounds_configured, cause);
    case Outcome::not_learned:
      if (!judgement.guess) return "the model learned nothing: its training loss did not fall";
      return lacks_test_rows(judgement) ? "the model is not clearly better than a guess"
                                        : "the model is no better than a guess";
    case Outcome::overloaded:
      return "the service is overloaded" + cause + ", so the backlog grows for as long as this lasts";
    case Outcome::learned:
    case Outcome::completed:
      break;
  }
  return {};
}

bool lacks_test_rows(const Judgement& judgement) {
  constexpr double kFarAbove = 0.1;
  if (judgement.outcome != Outcome::not_learned || !judgement.interval || !judgement.guess) return false;
  const double guess = *judgement.guess;
  return judgement.value > guess + kFarAbove || judgement.interval->high > guess + 2 * kFarAbove || guess >= 1;
}

}  // namespace stakemine::experiment
