// SPDX-License-Identifier: Apache-2.0
/// What the privacy of a run protects, and what it costs. text/privacy_words.hpp has the words.
#include "stakemine/report/wording.hpp"

#include "report/answer/run_topics.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/privacy_words.hpp"

#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// The costs of protection as the words have them. Each compares the run with the one without protection.
std::vector<Clause> costs_of_protection(const JudgedRun& run) {
  const experiment::Summary& own = run.summary;
  if (!own.privacy || !own.privacy->unprotected || own.privacy->unprotected->rounds == 0) return {};
  const experiment::UnprotectedRun& other = *own.privacy->unprotected;
  const auto both = [&](std::initializer_list<const char*> keys) {
    std::vector<Clause> operands;
    for (const char* prefix : {"", "privacy/unprotected/"})
      for (const char* key : keys) operands.push_back(run.at(fmt::format("{}{}", prefix, key)));
    return operands;
  };
  const auto rounds = static_cast<double>(own.rounds), other_rounds = static_cast<double>(other.rounds);
  const double lost = other.test_accuracy.value_or(0) - own.test_accuracy.value_or(0);
  const double times = (static_cast<double>(own.bytes) / rounds) / (static_cast<double>(other.bytes) / other_rounds);
  const double longer_s = own.virtual_time_s / rounds - other.virtual_time_s / other_rounds;
  return {say("costs {} of accuracy", derived_figure(format_points(lost), lost, "b - a", both({"test_accuracy"}))),
          say(" {} times the bytes",
              derived_figure(format_significant(times), times, "(a / b) / (c / d)", both({"bytes", "rounds"}))),
          say(" {} a round", derived_figure(format_duration(longer_s), longer_s, "a / b - c / d",
                                            both({"virtual_time_s", "rounds"})))};
}

// Says what limits the comparison with the run without protection.
Clause unequal_comparison(const JudgedRun& run) {
  const auto& other = run.summary.privacy->unprotected;
  if (!other) return {};
  if (const experiment::Judgement unprotected = experiment::judge(run.summary, *other); !unprotected.is_usable())
    return say("Without protection, the model {}, so the cost in quality is not known.", outcome_words(unprotected));
  const experiment::Summary& own = run.summary;
  if (!own.failure.empty() || (own.stop_when && own.stop_when->reached)) return {};
  if (own.rounds == other->rounds && own.rounds < own.rounds_configured)
    return say("The budget lasts for {} of {}; the run without protection ends there too.", run.at("rounds"),
               run.count("rounds_configured", "round"));
  // Earlier releases let the run without protection go on.
  if (own.rounds >= other->rounds || own.stop_when) return {};
  return say("The budget lasts for {} of {}; the run without protection has all.", run.at("rounds"),
             run.count("privacy/unprotected/rounds", "round"));
}

// The gradients of a regression grow with its labels, so a clip that suits a classifier can make each step too short.
std::string clip_advice(const experiment::Summary& summary) {
  const experiment::PrivacyReport& privacy = *summary.privacy;
  if (!privacy.unprotected || summary.rounds_without_update > 0) return {};
  const experiment::Judgement own = experiment::judge(summary);
  if (own.measure != experiment::Measure::rmse || own.outcome != experiment::Outcome::not_learned) return {};
  const bool loss_fell = summary.train_loss && summary.train_loss < summary.first_train_loss;
  if (!loss_fell || !experiment::judge(summary, *privacy.unprotected).is_usable()) return {};
  return "The training loss fell, but clipping may have made the steps too short; try a larger `/privacy/clip`.";
}

Clause weaker_guarantee_of_groups(const experiment::Summary& summary) {
  const auto& rows = summary.test_rows;
  if (summary.privacy->unit != "record" || !std::isfinite(summary.privacy->epsilon)) return {};
  if (!rows || !rows->groups || *rows->groups >= static_cast<double>(rows->count)) return {};
  return "A record is one row: k rows of one `group_column` value have up to k times this epsilon, and a larger delta.";
}

}  // namespace

void find_privacy(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  if (!summary.privacy) return;
  const experiment::PrivacyReport& privacy = *summary.privacy;
  const std::vector<Clause> given_up{say("{} of {}", run.at("privacy/rounds_given_up"), run.count("rounds", "round"))};
  const auto epsilon = [&](std::string text) { return say("epsilon {}", run.at("privacy/epsilon", std::move(text))); };
  std::vector<Clause> shown = costs_of_protection(run);
  shown.insert(shown.end(), {epsilon(format_significant(privacy.epsilon)), given_up.front()});
  findings.add("privacy", answer, citing(protection_sentence(summary), shown));
  findings.add("privacy", warning, weaker_guarantee_of_groups(summary));
  findings.add("privacy", answer, unequal_comparison(run));
  findings.add("privacy", basis, clip_advice(summary));
  findings.add("privacy", basis, citing(drop_outs_sentence(summary), given_up));
  findings.add(
      "privacy", line,
      citing(guarantee_text(privacy), {epsilon(fmt::format("{:.2f}", privacy.epsilon)), run.at("privacy/best_guess")}));
  findings.add("protection", detail, citing(protection_text(summary), shown));
  findings.add("caution", line,
               "a simulator protects nobody: its noise follows from the seed, so this run's model is not private");
}

void find_leakage(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  if (!run.summary.privacy) return;
  const experiment::PrivacyReport& privacy = *run.summary.privacy;
  const std::vector<Clause> records{say("{} of {}", run.at("privacy/records_read"), run.at("privacy/records"))};
  findings.add("leakage", answer, citing(reading_sentence(privacy), records));
  findings.add("leakage", detail, citing(leakage_text(privacy), records));
}

}  // namespace stakemine::report
