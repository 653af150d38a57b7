// SPDX-License-Identifier: Apache-2.0
#include "report/text/privacy_words.hpp"

#include "stakemine/report/wording.hpp"

#include <cmath>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

std::string unit_name(const experiment::PrivacyReport& privacy) {
  return privacy.unit == "record" ? "a record" : "a miner";
}

std::string joined(const std::vector<std::string>& parts) {
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i)
    text += (i == 0 ? "" : i + 1 == parts.size() ? " and " : ", ") + parts[i];
  return text;
}

// The costs compared with the run without protection. Either run may have ended early, so they are per round.
std::string costs_text(const experiment::Summary& summary, const experiment::UnprotectedRun& other) {
  std::vector<std::string> costs;
  if (summary.test_accuracy && other.test_accuracy) {
    const double points = 100 * (*other.test_accuracy - *summary.test_accuracy);
    constexpr double kLeastShown = 0.05;
    costs.push_back(points >= kLeastShown ? fmt::format("{:.1f} points of accuracy", points) : "no accuracy");
    // For a rare outcome, accuracy hardly depends on the model.
    if (summary.scores && summary.scores->figures.auc && other.test_auc)
      costs.back() += fmt::format(" (AUC {:.3f} instead of {:.3f})", *summary.scores->figures.auc, *other.test_auc);
  }
  const auto per_round = [](double total, std::uint64_t rounds) { return total / static_cast<double>(rounds); };
  if (summary.rounds > 0 && other.rounds > 0 && summary.bytes != other.bytes && other.bytes > 0) {
    costs.push_back(
        fmt::format("{:.3g} times the bytes", per_round(static_cast<double>(summary.bytes), summary.rounds) /
                                                  per_round(static_cast<double>(other.bytes), other.rounds)));
    costs.push_back(fmt::format("{} a round", format_duration(per_round(summary.virtual_time_s, summary.rounds) -
                                                              per_round(other.virtual_time_s, other.rounds))));
  }
  return costs.empty() ? "neither bytes nor time" : joined(costs);
}

}  // namespace

std::string guarantee_text(const experiment::PrivacyReport& privacy) {
  if (privacy.records == 0) return {};
  const std::string observer =
      privacy.trusts_coordinator ? "whoever sees the models" : "whoever sees all that the coordinator sees";
  const std::string unit = unit_name(privacy);
  if (std::isinf(privacy.epsilon))
    return fmt::format(
        "none is guaranteed: without noise, epsilon is infinite, and {} may find out whether {} took part", observer,
        unit);
  return fmt::format(
      "epsilon {:.2f} (delta {:.0e}) for {}: {} guesses at most {:.1f} % right whether {} took part; a "
      "coin toss is 50 %",
      privacy.epsilon, privacy.delta, unit, observer, 100 * privacy.best_guess, unit);
}

std::string protection_text(const experiment::Summary& summary) {
  const experiment::PrivacyReport& privacy = *summary.privacy;
  std::string text = privacy.unprotected ? "costs " + costs_text(summary, *privacy.unprotected) : "";
  if (!privacy.phases.empty())
    text += fmt::format("{}{} of {} were given up", text.empty() ? "" : "; ", format_count(privacy.rounds_given_up),
                        plural(summary.rounds, "round"));
  return text;
}

std::string leakage_text(const experiment::PrivacyReport& privacy) {
  if (privacy.records == 0) return {};
  std::string text = fmt::format("the coordinator can read {} of {} from what it receives",
                                 format_count(privacy.records_read), plural(privacy.records, "record"));
  if (privacy.unprotected)
    text += fmt::format("; unprotected, {} of them", format_count(privacy.unprotected->records_read));
  return text;
}

std::uint64_t rounds_given_up(const experiment::Summary& summary) {
  return summary.privacy ? summary.privacy->rounds_given_up : 0;
}

std::vector<std::string> privacy_sentences(const experiment::Summary& summary) {
  const experiment::PrivacyReport& privacy = *summary.privacy;
  std::vector<std::string> sentences;
  if (privacy.records > 0) {
    const std::string unprotected =
        privacy.unprotected ? fmt::format(" ({} without protection)", format_count(privacy.unprotected->records_read))
                            : "";
    const std::string guess =
        std::isinf(privacy.epsilon)
            ? "nothing is guaranteed, because there is no noise"
            : fmt::format("whoever sees {} guesses at most {:.1f} % right whether {} took part (a coin toss: 50 %)",
                          privacy.trusts_coordinator ? "only the models" : "the same", 100 * privacy.best_guess,
                          unit_name(privacy));
    sentences.push_back(fmt::format("The coordinator can read {} of {}{}, and {}.", format_count(privacy.records_read),
                                    plural(privacy.records, "record"), unprotected, guess));
  }
  if (privacy.unprotected)
    sentences.push_back(fmt::format("Protection costs {}.", costs_text(summary, *privacy.unprotected)));
  sentences.push_back(privacy.phases.empty()
                          ? "If miners drop out, the round goes on with the updates that arrive."
                          : fmt::format("{} of {} were given up because too many miners dropped out.",
                                        format_count(privacy.rounds_given_up), plural(summary.rounds, "round")));
  return sentences;
}

}  // namespace stakemine::report
