// SPDX-License-Identifier: Apache-2.0
/// The findings of a study of incentives. The terminal shows the same phrases while the study runs.
#include "stakemine/report/advice.hpp"
#include "stakemine/report/incentives_report.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/text/incentives_words.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause share_of_pay(const std::string& path, double share) {
  return figure_in_summary(path, share, gain_percent_text(share) + " %");
}

Clause pay_without_work_clause(const game::Report& report) {
  std::vector<Clause> figures;
  for (std::size_t i = 0; i < report.pay_without_work.size(); ++i)
    figures.push_back(share_of_pay(fmt::format("pay_without_work/{}/share", i), report.pay_without_work[i].share));
  return citing(describe_pay_without_work(report), figures);
}

Clause honesty_clause(const game::Report& report) {
  std::vector<Clause> figures;
  if (const game::GainRow* const most = most_profitable(report)) {
    const statistics::PairedGain& gain = most->gain;
    for (const auto& [key, share] :
         {std::pair{"gain", gain.gain}, {"low", gain.interval.low}, {"high", gain.interval.high}})
      figures.push_back(share_of_pay(fmt::format("deviations/{}/{}", most - report.deviations.data(), key), share));
  }
  return citing(fmt::format("Honest work {}.", describe_honesty(report)), figures);
}

Clause stake_of_coalition(const game::Report& report, const game::CoalitionReport& coalition) {
  return figure_in_summary(fmt::format("coalitions/{}/high", &coalition - report.coalitions.data()), *coalition.high,
                           format_percent(*coalition.high));
}

void add_coalition_findings(const game::Report& report, Findings& findings) {
  const auto gaining = gaining_coalitions(report);
  for (const game::CoalitionReport* coalition : gaining)
    findings.add("coalition", FindingRank::line,
                 citing(describe_coalition(*coalition), {stake_of_coalition(report, *coalition)}));
  if (gaining.empty() || report.honesty == game::Honesty::exploitable) return;
  const auto* const least = *std::ranges::min_element(gaining, {}, [](const auto* one) { return *one->high; });
  findings.add("coalition", FindingRank::answer,
               say("But a coalition with {} of the stake gains.", stake_of_coalition(report, *least)));
}

void add_repair_findings(const game::Report& report, Findings& findings) {
  for (const game::RepairReport& repair : report.repairs)
    findings.add("repair", repair.high || repair.failed_run ? FindingRank::line : FindingRank::detail,
                 describe_repair(repair));
  findings.add("repair", FindingRank::line, describe_failed_rules(report));
  for (const auto* repairs : {&report.partial_repairs, &report.combined_repairs})
    for (const game::RepairReport& repair : *repairs)
      findings.add("repair", FindingRank::line, describe_repair(repair));
  if (const auto advised = advised_repairs(report); !advised.empty()) {
    findings.add("repair", FindingRank::line,
                 "each change was checked for single members only; a coalition may still gain");
    findings.add("advice", FindingRank::line, set_arguments(advised.front()->changes()));
  }
}

}  // namespace

Findings findings_of(const game::Report& report) {
  Findings findings;
  findings.add("outcome", FindingRank::answer, describe_failure(report));
  findings.add("pay", FindingRank::answer, pay_without_work_clause(report));
  findings.add("honesty", FindingRank::answer, honesty_clause(report));
  const std::size_t tried = report.deviations.size();
  findings.add(
      "honesty", FindingRank::basis,
      fmt::format("Measured in {}; all intervals hold together with 95 %. Only {} tried, so others may gain more.",
                  plural(report.runs, "run"), tried == 1 ? "one deviation was" : plural(tried, "deviation") + " were"));
  for (const std::string& phrase : describe_untried(report)) findings.add("not tried", FindingRank::line, phrase);
  add_coalition_findings(report, findings);
  if (report.dynamics) findings.add("in the end", FindingRank::line, describe_end(report));
  add_repair_findings(report, findings);
  return findings;
}

}  // namespace stakemine::report
