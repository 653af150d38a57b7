// SPDX-License-Identifier: Apache-2.0
/// The answer and the table of a plan.
#include "stakemine/config/json.hpp"
#include "stakemine/report/plan_report.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::PlanAttempt;

std::string value_of_attempt(const config::Value& value) {
  return value.is_string() ? value.string() : config::to_json(value);
}

std::string mean_of_attempt(const PlanReport& report, const PlanAttempt& attempt) {
  if (attempt.mean) return format_result(report.condition.figure, *attempt.mean);
  return attempt.failure().empty() ? "no such number" : "a run failed";
}

// "10 gives 19.7 s"
std::string result_of_attempt(const PlanReport& report, const PlanAttempt& attempt) {
  const std::string value = value_of_attempt(attempt.value);
  if (attempt.mean) return fmt::format("{} gives {}", value, mean_of_attempt(report, attempt));
  if (!attempt.failure().empty()) return fmt::format("with {}, a run failed ({})", value, attempt.failure());
  return fmt::format("with {}, a run has no `{}`", value, report.condition.figure);
}

// A network can meet a limit because it does not do its work. Returns words such as "the run got no updates", or none.
std::string defect_of_attempt(const PlanAttempt& attempt) {
  const std::vector<study::PlanRun>& runs = attempt.runs;
  const experiment::Outcome worst = std::ranges::min(runs, {}, &study::PlanRun::outcome).outcome;
  if (worst != experiment::Outcome::learned && worst != experiment::Outcome::completed) {
    const auto count = std::ranges::count(runs, worst, &study::PlanRun::outcome);
    return fmt::format("{} {}", runs.size() == 1 ? "the run" : fmt::format("{} of {} runs", count, runs.size()),
                       outcome_words(worst));
  }
  double lost_share = 0;
  for (const study::PlanRun& run : runs) lost_share += run.lost_share / static_cast<double>(runs.size());
  if (lost_share <= kLostShareWorthMentioning) return {};
  return fmt::format("{} of the shards had no accepted update", format_percent(lost_share));
}

std::string outcome_of_plan(const PlanReport& report) {
  const study::PlanConfig& plan = report.plan;
  const study::PlanResult& result = report.result;
  const bool is_least = plan.goal == study::PlanGoal::least;
  if (result.outcome == study::PlanOutcome::unfinished)
    return fmt::format(
        "The search for the {} `{}` has not ended; it has tried {}{}.", is_least ? "least" : "largest", plan.pointer,
        plural(result.attempts.size(), "value"),
        result.early_runs.empty() ? "" : ", and has " + plural(result.early_runs.size(), "run") + " of others");
  if (!result.meets)
    return fmt::format("None of the {} of `{}` from {} to {} meets `{}`{} {}.", plural(result.attempts.size(), "value"),
                       plan.pointer, value_of_attempt(plan.from), value_of_attempt(plan.to), plan.require,
                       result.fails->mean ? ". The closest is:" : ":", result_of_attempt(report, *result.fails));
  const std::string meets = value_of_attempt(result.meets->value), mean = mean_of_attempt(report, *result.meets);
  if (!result.fails)
    return fmt::format("Even the {} end of the range meets `{}`: `{}` = {} gives {}.", is_least ? "lower" : "upper",
                       plan.require, plan.pointer, meets, mean);
  // Two close means can be equal when they are rounded.
  const std::string neighbour = mean_of_attempt(report, *result.fails) == mean
                                    ? value_of_attempt(result.fails->value) + " misses the limit narrowly"
                                    : result_of_attempt(report, *result.fails);
  return fmt::format("The {} `{}` that meets `{}` is {}. It gives {}; {}.", is_least ? "least" : "largest",
                     plan.pointer, plan.require, meets, mean, neighbour);
}

}  // namespace

Answer answer_of(const PlanReport& report) {
  const study::PlanResult& result = report.result;
  Answer answer{.text = outcome_of_plan(report), .basis = {}};
  if (result.gave_up) answer.text += " The search gave up there, so better values may lie between these two.";
  if (const std::string defect = result.meets ? defect_of_attempt(*result.meets) : ""; !defect.empty())
    answer.text += fmt::format(" But with {}, {}.", value_of_attempt(result.meets->value), defect);
  if (!result.monotonic)
    answer.text +=
        fmt::format(" The {} both rises and falls in this range, so better values may lie between those tried.",
                    figure_of(report.condition.figure).label);
  if (report.plan.seeds > 1) answer.basis = fmt::format("Means of the same {}.", plural(report.plan.seeds, "seed"));
  if (!result.meets) return answer;
  const auto misses = std::ranges::count_if(result.meets->runs, [&](const study::PlanRun& run) {
    return !run.figure || !report.condition.holds(*run.figure);
  });
  if (misses > 0)
    answer.basis += fmt::format(" With {}, the condition does not hold under {} of them.",
                                value_of_attempt(result.meets->value), misses);
  return answer;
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
    text += line(value_of_attempt(attempt->value), mean_of_attempt(report, *attempt), attempt->meets ? verdict : "");
  }
  return text;
}

}  // namespace stakemine::report
