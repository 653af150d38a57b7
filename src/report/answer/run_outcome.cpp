// SPDX-License-Identifier: Apache-2.0
/// Makes the findings on how a run ended, what limits its results, and how certain they are.
#include "stakemine/config/condition.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/rules.hpp"
#include "report/answer/run_topics.hpp"
#include "report/text/judgement_words.hpp"

namespace stakemine::report {
namespace {

Clause problem_of_run(const JudgedRun& run) {
  // The comparison of the rules has the figures.
  if (!run.judgement.is_usable() && !compare_rules(run.summary).advice.empty())
    return say("The model {}.", outcome_words(run.judgement));
  return citing(problem_sentence(run.summary, run.judgement), {run.count("rounds", "round"), run.measure()});
}

Clause rounds_line(const JudgedRun& run) {
  const experiment::Summary& summary = run.summary;
  const bool has_stopped = summary.stop_when && summary.stop_when->reached;
  Clause line = run.at("rounds");
  if (summary.interrupted) {
    line += say(" of {}, then interrupted", run.at("rounds_configured"));
  } else if (summary.rounds < summary.rounds_configured) {
    line += say(" of {}{}", run.at("rounds_configured"),
                summary.failure.empty() && !has_stopped ? "; the privacy budget is spent" : "");
  }
  if (summary.stop_when) line += say("; {} {}", has_stopped ? "stopped at" : "never met", summary.stop_when->condition);
  if (summary.clock != "wall") line += say("; {} of simulated time", run.at("virtual_time_s"));
  return line += run.loss();
}

Clause size_of_run(const JudgedRun& run) {
  return say("{} {} {} ({} of {} time{}).", run.count("miners", "miner"),
             run.has_model() ? "trained one model together for" : "completed", run.count("rounds", "round"),
             run.at("virtual_time_s"), run.summary.clock == "wall" ? "real" : "simulated", run.loss());
}

Clause interruption_of_run(const JudgedRun& run) {
  if (!run.summary.interrupted) return {};
  if (experiment::has_all_rounds(run.summary))
    return "The run was interrupted after its last round: comparisons with other runs are missing.";
  return say("The run was interrupted: {} of {} rounds were finished, and all results are of these.", run.at("rounds"),
             run.at("rounds_configured"));
}

Clause updates_not_finite(const JudgedRun& run) {
  const std::uint64_t rejected = run.result.totals["rejected"].count();
  if (rejected == 0) return {};
  return say("{} contained numbers that are not finite and {} ignored.",
             run.at("metrics/rejected", plural(rejected, "update")), rejected == 1 ? "was" : "were");
}

Clause stop_of_run(const JudgedRun& run) {
  if (!run.summary.stop_when) return {};
  const experiment::StopReport& stop = *run.summary.stop_when;
  if (stop.reached)
    return say("The run met `{}` in round {}, after {}, and stopped.", stop.condition, run.at("rounds"),
               run.at("virtual_time_s"));
  const Clause missed = say("The run did not meet `{}` in {}", stop.condition, run.count("rounds", "round"));
  if (!stop.value) return say("{}; no round had a value.", missed);
  const std::string path = "rounds.csv/" + std::string{config::figure_of_condition(stop.condition)};
  const auto condition = config::parse_condition(stop.condition, dimension_of_figure(path));
  const std::string text =
      condition ? format_beside_limit(path, *stop.value, condition->limit) : format_result(path, *stop.value);
  return say("{}; the last value was {}.", missed, run.at("stop_when/value", text));
}

Clause rows_of_test(const JudgedRun& run) {
  Clause rows = run.count("test_rows/count", "test row");
  if (run.summary.test_rows && run.summary.test_rows->groups)
    rows += say(" in {}", run.count("test_rows/groups", "group"));
  return rows;
}

}  // namespace

void find_outcome(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  findings.add("outcome", answer, problem_of_run(run));
  if (lacks_test_rows(run.judgement) && run.judgement.guess >= 1.0)
    findings.add("outcome", answer, "All test rows have one class, so they cannot show whether it learned.");
  findings.add(kRoundsTopic, line, rounds_line(run));
  findings.add("outcome", story, size_of_run(run));
  findings.add("outcome", story, interruption_of_run(run));
  findings.add("outcome", story, updates_not_finite(run));
}

void find_warnings(const JudgedRun& run, Findings& findings) {
  const experiment::Summary& summary = run.summary;
  findings.add("stop", FindingRank::answer, stop_of_run(run));
  for (const std::string& warning : summary.warnings)
    findings.add("warning", FindingRank::warning, capitalised(warning) + ".");
  if (summary.rounds_without_update > 0 && summary.rounds_without_update < summary.rounds)
    findings.add("no update", FindingRank::warning,
                 say("In {} of {} the {} did not change{}{}.", run.at("rounds_without_update"),
                     run.count("rounds", "round"), summary.own_work ? "state" : "model",
                     summary.last_refusal.empty() ? "" : "; in the last of them, ", summary.last_refusal));
}

void find_basis(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  constexpr std::uint64_t kFewHolders = 3, kManyMiners = 20;
  const experiment::Summary& summary = run.summary;
  if (summary.test_accuracy && summary.test_rows)
    findings.add(
        "basis", basis,
        say("One run. The 95 % intervals follow from {}; another seed may differ by more.", rows_of_test(run)));
  if (summary.test_rmse && summary.test_rows)
    findings.add(
        "basis", basis,
        say("One run. The error is that of {}; it may differ for other rows or another seed.", rows_of_test(run)));
  if (run.judgement.attack_success > 0.0)
    findings.add("basis", basis,
                 "The attack's success includes the model's ordinary errors; it was not measured without attackers.");
  if (const auto holders = summary.stake.nakamoto;
      summary.attack && holders > 0 && holders <= kFewHolders && summary.miners >= kManyMiners)
    findings.add("basis", basis,
                 say("More than half of the stake belongs to {}, so much depends on who attacks; compare seeds with "
                     "`stakemine sweep` and a sweep file (see its --help).",
                     run.count("stake/nakamoto", "miner")));
  if ((summary.verification || summary.consensus) && !summary.attack)
    findings.add("basis", basis,
                 "No miner cheats in this run; `stakemine incentives` finds out whether that would pay.");
  if (summary.rounds_kept)
    findings.add("basis", story,
                 say("Curves show {} evenly spaced rounds. Sums and medians use all rounds, which are in "
                     "rounds.csv.",
                     run.at("rounds_kept")));
  findings.add("not modelled", detail, join_clauses({summary.not_modelled.begin(), summary.not_modelled.end()}, "; "));
}

}  // namespace stakemine::report
