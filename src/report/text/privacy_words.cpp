// SPDX-License-Identifier: Apache-2.0
#include "report/text/privacy_words.hpp"

#include "stakemine/report/wording.hpp"

#include "report/answer/finding.hpp"
#include "report/text/judgement_words.hpp"

#include <cmath>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// A task without data only pays for secure aggregation. A task object shows no records, but its miners have an epsilon.
bool protects_nothing(const experiment::PrivacyReport& privacy) {
  return privacy.records == 0 && privacy.unit != "miner";
}

std::string unit_name(const experiment::PrivacyReport& privacy) {
  return privacy.unit == "record" ? "a record" : "a miner";
}

// Empty if the task has no model, or if the run without protection failed.
std::string cost_in_quality(const experiment::Summary& summary, const experiment::UnprotectedRun& other) {
  constexpr double kLeastShown = 0.0005;
  const experiment::Judgement own = experiment::judge(summary), unprotected = experiment::judge(summary, other);
  if (own.measure == experiment::Measure::time || !unprotected.value || !unprotected.is_usable()) return {};
  if (own.measure == experiment::Measure::accuracy) {
    const double lost = *unprotected.value - own.value.value_or(0);
    return lost >= kLeastShown ? format_points(lost) + " of accuracy" : "no accuracy";
  }
  const std::string value = plain_measure_text(own), other_value = plain_measure_text(unprotected);
  if (value == other_value) return fmt::format("no quality ({} {} either way)", measure_label(own), value);
  return fmt::format("{}quality ({} {} instead of {})", ranks_before(unprotected, own) ? "" : "no ", measure_label(own),
                     value, other_value);
}

// The costs compared with the run without protection. Either run may have ended early, so they are per round.
std::string costs_text(const experiment::Summary& summary, const experiment::UnprotectedRun& other) {
  std::vector<std::string> costs;
  if (std::string cost = cost_in_quality(summary, other); !cost.empty()) costs.push_back(std::move(cost));
  const auto per_round = [](double total, std::uint64_t rounds) { return total / static_cast<double>(rounds); };
  // Rounds that were given up end early, so their bytes and times are not those of protected rounds.
  const bool has_whole_rounds = summary.rounds > summary.rounds_without_update && other.rounds > 0;
  if (has_whole_rounds && other.bytes > 0) {
    constexpr double kLeastShare = 0.005;
    const double times = per_round(static_cast<double>(summary.bytes), summary.rounds) /
                         per_round(static_cast<double>(other.bytes), other.rounds);
    // Noise saves no bytes. An asynchronous run only lacks the last assignments of miners whose budget is spent.
    const bool saves = times < 1 - kLeastShare && !summary.privacy->phases.empty();
    if (saves || times > 1 + kLeastShare) costs.push_back(fmt::format("{:.3g} times the bytes", times));
    const double before_s = per_round(other.virtual_time_s, other.rounds);
    const double longer_s = per_round(summary.virtual_time_s, summary.rounds) - before_s;
    if (longer_s > kLeastShare * before_s) costs.push_back(fmt::format("{} a round", format_duration(longer_s)));
  }
  if (costs.empty()) return "neither bytes nor time";
  // Outages follow the clock, so slower rounds meet other ones. The faster run may even end before the first.
  constexpr double kClearlyLonger = 1.1;
  const bool has_other_outages = summary.outcomes && (*summary.outcomes)[protocol::WorkOutcome::down] > 0 &&
                                 summary.virtual_time_s > kClearlyLonger * other.virtual_time_s;
  return listed_words(costs) + (has_other_outages ? ", including any outages that the shorter run without it escaped" : "");
}

}  // namespace

std::string guarantee_text(const experiment::PrivacyReport& privacy) {
  if (protects_nothing(privacy)) return {};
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

std::string protection_sentence(const experiment::Summary& summary) {
  const experiment::PrivacyReport& privacy = *summary.privacy;
  if (summary.rounds_without_update >= summary.rounds) return {};
  const std::string costs = privacy.unprotected ? "costs " + costs_text(summary, *privacy.unprotected) : "";
  if (protects_nothing(privacy)) return costs.empty() ? "" : fmt::format("Protection {}.", costs);
  if (std::isinf(privacy.epsilon))
    return fmt::format(
        "Nothing is guaranteed, because {}{}.",
        privacy.noise_multiplier > 0 ? "the miners also send figures without noise" : "there is no noise",
        costs.empty() ? "" : "; protection " + costs);
  return fmt::format("Protection gives epsilon {} for {}{}.", format_significant(privacy.epsilon), unit_name(privacy),
                     costs.empty() ? "" : " and " + costs);
}

std::string reading_sentence(const experiment::PrivacyReport& privacy) {
  if (privacy.records == 0) return {};
  return fmt::format(
      "The coordinator can read {} of {}{}.", format_count(privacy.records_read), plural(privacy.records, "record"),
      privacy.unprotected ? fmt::format(" ({} without protection)", format_count(privacy.unprotected->records_read))
                          : "");
}

std::string drop_outs_sentence(const experiment::Summary& summary) {
  if (summary.privacy->phases.empty()) return "If miners drop out, the round goes on with the updates that arrive.";
  if (summary.privacy->rounds_given_up == 0) return "Secure aggregation finished every round.";
  return fmt::format("{} of {} were given up by secure aggregation.", format_count(summary.privacy->rounds_given_up),
                     plural(summary.rounds, "round"));
}

}  // namespace stakemine::report
