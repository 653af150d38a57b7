// SPDX-License-Identifier: Apache-2.0
/// The answer and the table of a plan.
#include "stakemine/report/plan_report.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "config/value_like.hpp"
#include "experiment/summary/coordinator_load.hpp"
#include "experiment/summary/equal_miners.hpp"
#include "report/answer/assumed_work.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/text/judgement_words.hpp"
#include "study/plan_endings.hpp"
#include "study/useful_work.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::PlanAttempt;

// Whether the figure both rises and falls by over a tenth of its distance from the limit. A smaller change, such as
// noise among models that have learned nothing, is no sign that other values meet the condition.
bool turns_near_limit(const PlanReport& report) {
  constexpr double kLeastShare = 0.1;
  const double limit = report.condition.limit;
  bool rises = false, falls = false;
  for (const PlanAttempt& low : report.result.attempts) {
    for (const PlanAttempt& high : report.result.attempts) {
      if (low.number >= high.number || !low.mean || !high.mean) continue;
      const double least = kLeastShare * std::min(std::abs(*low.mean - limit), std::abs(*high.mean - limit));
      rises = rises || *high.mean - *low.mean > least;
      falls = falls || *low.mean - *high.mean > least;
    }
  }
  return rises && falls;
}

std::string value_of_attempt(const config::Value& value) {
  return config::label_of(config::in_large_unit(value));
}

std::string beside_condition(const PlanReport& report, const config::Condition& condition, double mean) {
  return with_currency(format_beside_limit(condition.figure, mean, condition.limit), condition.figure, report.currency);
}

Clause mean_of_attempt(const PlanReport& report, const PlanAttempt& attempt) {
  if (!attempt.mean) return attempt.failure().empty() ? "no such number" : "a run failed";
  const config::Value rows = config::Value::make_object({{"value", attempt.number}});
  const std::string text = beside_condition(report, report.condition, *attempt.mean);
  return Clause{figure_in_table("plan.csv", "figure", rows, *attempt.mean, text)}.of(value_of_attempt(attempt.value));
}

std::string loss_of_attempt(const PlanReport& report, const PlanAttempt& attempt) {
  const std::vector<config::Condition>& further = report.plan.further_conditions;
  const bool is_shown = report.condition.figure == "lost_share" ||
                        std::ranges::count(further, "lost_share", &config::Condition::figure) > 0;
  const std::string loss = largest_loss_of(attempt);
  return is_shown || loss.empty() ? "" : fmt::format(" ({})", loss);
}

// " with `lost_share` 4 %", for the further conditions.
std::string further_figures_of(const PlanReport& report, const PlanAttempt& attempt) {
  std::string text;
  for (std::size_t i = 0; i < attempt.further_means.size(); ++i) {
    const config::Condition& condition = report.plan.further_conditions[i];
    const std::optional<double> mean = attempt.further_means[i];
    text += fmt::format(" {} `{}` {}", i == 0 ? "with" : "and", condition.figure,
                        mean ? beside_condition(report, condition, *mean) : "missing");
  }
  return text;
}

std::string beside_mean(const PlanReport& report, const PlanAttempt& attempt) {
  const std::string implied = implied_miss_of(attempt);
  return loss_of_attempt(report, attempt) + further_figures_of(report, attempt) +
         (implied.empty() ? "" : ", but " + implied);
}

// "10 gives 19.7 s"
Clause result_of_attempt(const PlanReport& report, const PlanAttempt& attempt) {
  const std::string value = value_of_attempt(attempt.value);
  if (attempt.mean) return say("{} gives {}{}", value, mean_of_attempt(report, attempt), beside_mean(report, attempt));
  if (!attempt.failure().empty()) return say("with {}, a run failed ({})", value, attempt.failure());
  return say("with {}, a run has no `{}`", value, report.condition.figure);
}

// A network can meet a limit because it does not do its work. Returns words such as "the run got no updates", or none.
std::string defect_of_attempt(const PlanAttempt& attempt) {
  const std::vector<study::PlanRun>& runs = attempt.runs;
  const experiment::Outcome worst = std::ranges::min(runs, {}, &study::PlanRun::outcome).outcome;
  if (worst == experiment::Outcome::learned || worst == experiment::Outcome::completed) return {};
  const auto count = std::ranges::count(runs, worst, &study::PlanRun::outcome);
  return fmt::format("{} {}", runs.size() == 1 ? "the run" : fmt::format("{} of {} runs", count, runs.size()),
                     outcome_words(worst));
}

// The start can also be the reason why the next value, or every value, misses a condition.
bool depends_on_start(const study::PlanResult& result) {
  const auto is_short = [](const std::optional<PlanAttempt>& attempt) {
    return attempt && std::ranges::all_of(attempt->runs, study::has_decisive_start, &study::PlanRun::further_figures);
  };
  return is_short(result.meets) || is_short(result.fails);
}

// Warns if runs of the answer end early, unless a condition is on their rounds.
std::string early_end_of_answer(const PlanReport& report) {
  const std::vector<config::Condition>& further = report.plan.further_conditions;
  if (report.condition.figure == "rounds" || std::ranges::count(further, "rounds", &config::Condition::figure) > 0)
    return {};
  const std::size_t place = further.size() + study::kRoundsIfCutOff;
  std::uint64_t count = 0;
  double limit = 0;
  for (const study::PlanRun& run : report.result.meets->runs)
    if (place < run.further_figures.size() && run.further_figures[place] > 0.0) {
      ++count;
      limit = *run.further_figures[place];
    }
  if (count == 0) return {};
  return fmt::format("But with {}, it ends before its last round in {} of {}; add the condition `rounds >= {:.0f}`.",
                     value_of_attempt(report.result.meets->value), format_count(count),
                     plural(report.plan.seeds, "run"), limit);
}

// "gives 9 s under 5 new seeds"; empty if new seeds change nothing.
Clause check_of_plan(const PlanReport& report) {
  const std::optional<PlanAttempt>&check = report.result.check, &answer = report.result.meets;
  if (!check || !answer ||
      (check->meets && check->mean == answer->mean && check->further_means == answer->further_means))
    return {};
  Clause mean = "no result";
  if (check->mean) mean = figure_in_summary("check/mean", *check->mean, mean_of_attempt(report, *check).text);
  return say("gives {} under {}{}", mean, plural(check->runs.size(), "new seed"), beside_mean(report, *check));
}

// "gives 9 s; 12 gives 11 s", for the answer and its neighbour.
Clause bracket_of_plan(const PlanReport& report, const PlanAttempt& meets) {
  return say("gives {}{}{}", mean_of_attempt(report, meets), beside_mean(report, meets),
             report.result.fails ? say("; {}", result_of_attempt(report, *report.result.fails)) : "");
}

Clause outcome_of_plan(const PlanReport& report) {
  const study::PlanConfig& plan = report.plan;
  const study::PlanResult& result = report.result;
  const bool is_least = plan.goal == study::PlanGoal::least;
  std::string require = plan.require;
  for (const std::string& text : plan.also_require.value_or(std::vector<std::string>{})) require += "` and `" + text;
  if (result.outcome == study::PlanOutcome::unfinished)
    return say("The search for the {} `{}` has not ended; it has tried {}{}.", is_least ? "least" : "largest",
               plan.pointer, plural(result.attempts.size(), "value"),
               result.early_runs.empty() ? "" : ", and has " + plural(result.early_runs.size(), "run") + " of others");
  if (!result.meets)
    return say("None of the {} of `{}` from {} to {} meets `{}`{}{}{} {}.", plural(result.attempts.size(), "value"),
               plan.pointer, value_of_attempt(plan.from), value_of_attempt(plan.to), require,
               std::ranges::any_of(result.attempts, &PlanAttempt::loses_too_much) ? " with enough useful work" : "",
               std::ranges::any_of(result.attempts, &PlanAttempt::misses_stop) ? " and reaches `stop_when`" : "",
               result.fails->mean ? ". The closest is:" : ":", result_of_attempt(report, *result.fails));
  const std::string meets = value_of_attempt(result.meets->value);
  Clause figures = check_of_plan(report);
  if (figures.empty()) figures = bracket_of_plan(report, *result.meets);
  if (!result.fails)
    return say("Even the {} end of the range meets `{}`: `{}` = {} {}.", is_least ? "lower" : "upper", require,
               plan.pointer, meets, figures);
  return say("The {} `{}` that meets `{}` is {}. It {}.", is_least ? "least" : "largest", plan.pointer, require, meets,
             figures);
}

}  // namespace

std::string largest_loss_of(const PlanAttempt& attempt) {
  const std::string largest = loss_words(attempt.lost_share());
  const auto loses_less = [&](const study::PlanRun& run) { return loss_words(run.lost_share) != largest; };
  return std::ranges::any_of(attempt.runs, loses_less) ? "up to " + largest : largest;
}

std::string implied_miss_of(const PlanAttempt& attempt) {
  if (attempt.misses_stop) return "misses `stop_when`";
  return attempt.loses_too_much && attempt.lost_share() <= study::kToleratedShortfall ? "does too little useful work"
                                                                                      : "";
}

Findings findings_of(const PlanReport& report) {
  using enum FindingRank;
  const study::PlanResult& result = report.result;
  Findings findings;
  findings.add("plan", answer, outcome_of_plan(report));
  findings.add("caveat", warning, report.caveat);
  if (const auto& noisy = report.with_noise)
    findings.add("noise", warning,
                 say("{} With 5 % of noise in their speed, {}. {}", experiment::kEqualMinersInStep,
                     noisy->meets ? "the answer is " + value_of_attempt(noisy->meets->value) : "no value suffices",
                     experiment::kHowToAddNoise));
  if (report.assumes_work) findings.qualify_answer(kAssumedWork);
  if (result.check && !result.check->meets)
    findings.add("check", warning, "That misses a condition; leave some room, or use more `--seeds`.");
  if (result.meets && !check_of_plan(report).empty())
    findings.add("check", basis, say("Under the search's own seeds, it {}.", bracket_of_plan(report, *result.meets)));
  if (result.gave_up)
    findings.add("plan", warning, "The search gave up there, so better values may lie between these two.");
  if (const std::string defect = result.meets ? defect_of_attempt(*result.meets) : ""; !defect.empty())
    findings.add("outcome", warning, say("But with {}, {}.", value_of_attempt(result.meets->value), defect));
  if (result.meets) {
    if (std::ranges::any_of(result.meets->runs, study::has_untimed_messages, &study::PlanRun::further_figures))
      findings.add("coordinator", FindingRank::warning, experiment::kUntimedMessages);
    findings.add("outcome", warning, early_end_of_answer(report));
  }
  if (depends_on_start(result) || (report.with_noise && depends_on_start(*report.with_noise)))
    findings.add("start", warning, kStartWarning);
  if (!result.monotonic && turns_near_limit(report))
    findings.add("plan", warning,
                 say("The {} both rises and falls in this range, so better values may lie between those tried.",
                     figure_of(report.condition.figure).label));
  if (result.implies_stop) findings.add("implied", basis, kStopRule);
  if (result.compares_work) findings.add("loss", basis, kWorkRule);
  if (report.plan.seeds > 1)
    findings.add("basis", basis, say("Means of the same {}.", plural(report.plan.seeds, "seed")));
  if (!result.meets) return findings;
  const std::vector<config::Condition>& further = report.plan.further_conditions;
  const auto misses = std::ranges::count_if(result.meets->runs, [&](const study::PlanRun& run) {
    for (std::size_t i = 0; i < std::min(further.size(), run.further_figures.size()); ++i)
      if (!further[i].holds(run.further_figures[i].value_or(NAN))) return true;
    return !report.condition.holds(run.figure.value_or(NAN));
  });
  if (misses > 0)
    findings.add("basis", basis,
                 fmt::format("With {}, {} condition does not hold under {} of them.",
                             value_of_attempt(result.meets->value), further.empty() ? "the" : "a", misses));
  return findings;
}

Answer answer_of(const PlanReport& report) {
  return findings_of(report).answer();
}

std::string plan_table(const PlanReport& report) {
  std::vector<const PlanAttempt*> attempts;
  for (const PlanAttempt& attempt : report.result.attempts) attempts.push_back(&attempt);
  std::ranges::sort(attempts, {}, &PlanAttempt::number);
  const auto line = [&](const std::string& value, const std::string& mean, const std::string& verdict) {
    constexpr std::size_t kLeastWidth = 16;
    return fmt::format("{:>{}}  {:>{}}{}\n", value, std::max(kLeastWidth, report.plan.pointer.size()), mean,
                       std::max(kLeastWidth, report.condition.figure.size()), verdict);
  };
  std::string text = line(report.plan.pointer, report.condition.figure, "");
  for (const PlanAttempt* attempt : attempts) {
    const std::string defect = defect_of_attempt(*attempt);
    const std::string verdict = defect.empty() ? "  meets" : "  meets, but " + defect;
    text += line(value_of_attempt(attempt->value), mean_of_attempt(report, *attempt).text,
                 (attempt->meets ? verdict : "") + beside_mean(report, *attempt));
  }
  return text;
}

}  // namespace stakemine::report
