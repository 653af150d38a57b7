// SPDX-License-Identifier: Apache-2.0
/// The findings of a study of incentives. The terminal shows the same phrases while the study runs.
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/key_columns.hpp"
#include "report/results/incentives_report.hpp"
#include "report/store/advice.hpp"
#include "report/text/incentives_words.hpp"
#include "report/text/wording.hpp"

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

std::string huge_gain_text(const game::Report& report) {
  constexpr double kHugeGain = 10;
  const game::GainRow* const most = most_profitable(report);
  if (most == nullptr || most->gain.gain < kHugeGain) return "";
  return fmt::format(
      "The gain of `{}` is so large because it is a share of honest pay, which is small beside it; "
      "pairs.csv has the amounts.",
      most->group);
}

Clause stake_of_coalition(const game::Report& report, const game::CoalitionReport& coalition) {
  return figure_in_summary(fmt::format("coalitions/{}/high", &coalition - report.coalitions.data()), *coalition.high,
                           format_percent(*coalition.high));
}

void add_coalition_findings(const game::Report& report, Findings& findings) {
  for (const game::CoalitionReport* coalition : gaining_coalitions(report))
    findings.add("coalition", FindingRank::line,
                 citing(describe_coalition(*coalition), {stake_of_coalition(report, *coalition)}));
  const game::CoalitionReport* const least = smallest_coalition(report.coalitions);
  if (least == nullptr || report.honesty == game::Honesty::exploitable) return;
  findings.add("coalition", FindingRank::answer,
               say("But a coalition with {} of the stake gains.", stake_of_coalition(report, *least)));
}

void add_repair_findings(const game::Report& report, Findings& findings) {
  for (const game::RepairReport& repair : report.repairs)
    findings.add("repair", has_own_line(repair) ? FindingRank::line : FindingRank::detail, describe_repair(repair),
                 "mitigation");
  findings.add("repair", FindingRank::line, describe_failed_rules(report), "mitigation");
  for (const auto* repairs : {&report.partial_repairs, &report.combined_repairs})
    for (const game::RepairReport& repair : *repairs)
      findings.add("repair", FindingRank::line, describe_repair(repair), "mitigation");
  if (const auto advised = advised_repairs(report); !advised.empty()) {
    findings.add("advice", FindingRank::line, set_arguments(advised.front()->changes()));
    findings.add("advice", FindingRank::line, describe_limits(*advised.front(), report));
  }
}

// Gives the verdicts on the deviations other than the most profitable one.
std::string other_deviations_text(const game::Report& report) {
  const game::GainRow* const most = most_profitable(report);
  if (most == nullptr) return "";
  std::string text;
  for (const auto& [verdict, label] : {std::pair{statistics::Verdict::profitable, "Also profitable"},
                                       {statistics::Verdict::not_profitable, "Not profitable"},
                                       {statistics::Verdict::undecided, "Undecided"}}) {
    std::vector<game::DeviationName> names;
    for (const game::GainRow& row : report.deviations)
      if (&row != most && row.gain.verdict == verdict) names.push_back({row.group, row.strategy.name});
    if (!names.empty()) text += fmt::format("{}{}: {}.", text.empty() ? "" : " ", label, deviation_names(names));
  }
  return text;
}

// Says which changes end the gains, if the study has searched for some.
std::string remedy_text(const game::Report& report) {
  if (!report.is_complete || report.repairs.empty()) return "";
  const auto advised = advised_repairs(report);
  if (advised.empty() || !advised.front()->against.empty()) return "No change that stops all gains can be advised.";
  std::string text;
  for (const game::RepairReport* repair : advised)
    text += (text.empty() ? "No single member gains with " : ", or with ") + set_arguments(repair->changes()) +
            (repair->undecided ? " (as far as these runs can tell)" : "") +
            (repair->long_run ? " (but only in a short run)" : "") +
            (causes_losses(*repair) ? " (but honest members then lose money)" : "");
  return text + ".";
}

// The study keeps only the summary of that run. Its failure is the first verdict.
void add_warnings_of_honest_run(const experiment::Summary& summary, Findings& findings) {
  experiment::RunResult result;
  result.summary = summary;
  study::TrialRecord record = record_of(result);
  std::erase_if(record.notes, [](const experiment::RunNote& note) { return note.topic == "outcome"; });
  const RowRuns row{"", {&record}};
  add_notes(findings, {&row, 1}, ResultSubject::other);
}

}  // namespace

Findings findings_of(const game::Report& report) {
  Findings findings;
  findings.add("outcome", FindingRank::answer, describe_failure(report));
  findings.add("pay", FindingRank::answer, pay_without_work_clause(report));
  findings.add("honesty", FindingRank::answer, honesty_clause(report));
  findings.add("honesty", FindingRank::answer, huge_gain_text(report));
  const std::size_t tried = report.deviations.size();
  findings.add(
      "honesty", FindingRank::basis,
      fmt::format("Measured in {}; all intervals hold together with 95 %. Only {} tried, so others may gain more.",
                  plural(report.runs, "run"), tried == 1 ? "one deviation was" : plural(tried, "deviation") + " were"));
  for (const std::string& phrase : describe_untried(report)) findings.add("not tried", FindingRank::line, phrase);
  add_coalition_findings(report, findings);
  if (report.dynamics) findings.add("in the end", FindingRank::line, describe_end(report));
  if (report.dynamics && report.dynamics->path.size() > 1)
    findings.add("in the end", FindingRank::answer, fmt::format("In the end, {}.", describe_end(report)));
  findings.add("repair", FindingRank::answer, remedy_text(report));
  findings.add("deviations", FindingRank::answer, other_deviations_text(report));
  add_repair_findings(report, findings);
  if (report.honest_run) add_warnings_of_honest_run(*report.honest_run, findings);
  return findings;
}

}  // namespace stakemine::report
