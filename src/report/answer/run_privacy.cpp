// SPDX-License-Identifier: Apache-2.0
/// What the privacy of a run protects, and what it costs. text/privacy_words.hpp has the words.
#include "stakemine/report/wording.hpp"

#include "report/answer/run_topics.hpp"
#include "report/text/privacy_words.hpp"

#include <fmt/core.h>

namespace stakemine::report {

void find_privacy(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const experiment::Summary& summary = run.summary;
  if (!summary.privacy) return;
  const experiment::PrivacyReport& privacy = *summary.privacy;
  const std::vector<Clause> given_up{say("{} of {}", run.at("privacy/rounds_given_up"), run.count("rounds", "round"))};
  const auto epsilon = [&](std::string text) { return say("epsilon {}", run.at("privacy/epsilon", std::move(text))); };
  findings.add("privacy", answer, citing(protection_sentence(summary), {epsilon(format_significant(privacy.epsilon))}));
  findings.add("privacy", basis, citing(drop_outs_sentence(summary), given_up));
  findings.add(
      "privacy", line,
      citing(guarantee_text(privacy), {epsilon(fmt::format("{:.2f}", privacy.epsilon)), run.at("privacy/best_guess")}));
  findings.add("protection", detail, citing(protection_text(summary), given_up));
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
