// SPDX-License-Identifier: Apache-2.0
/// The result of a plan of one field.
#include "stakemine/report/plan_report.hpp"

#include "config/value_like.hpp"
#include "experiment/summary/equal_miners.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/long_run_words.hpp"
#include "report/answer/verdicts.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/field_goal.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::PlanAttempt;

// Whether the figure both rises and falls by over a tenth of its distance from the limit. A smaller change, such as
// noise among models that have learned nothing, is no sign that other values meet the condition.
bool turns_near_limit(const PlanReport& report) {
  constexpr double kMinShare = 0.1;
  const double limit = report.condition.limit;
  bool rises = false, falls = false;
  for (const PlanAttempt& low : report.result.attempts) {
    for (const PlanAttempt& high : report.result.attempts) {
      if (low.number >= high.number || !low.mean || !high.mean) continue;
      const double least = kMinShare * std::min(std::abs(*low.mean - limit), std::abs(*high.mean - limit));
      rises = rises || *high.mean - *low.mean > least;
      falls = falls || *low.mean - *high.mean > least;
    }
  }
  return rises && falls;
}

std::string value_of_attempt(const config::Value& value) {
  return config::label_of(config::in_large_unit(value));
}

// The start can also be the reason why the next value, or every value, misses a condition.
bool depends_on_start(const study::Goal& goal, const study::PlanResult& result) {
  const auto is_short = [&](const std::optional<PlanAttempt>& attempt) {
    return attempt && std::ranges::all_of(design_of(goal, *attempt).runs, &study::RunView::is_decided_by_start);
  };
  if (is_short(result.meets)) return !study::has_tested_warm_up(result.long_run) || result.long_run->misleads();
  return is_short(result.fails);
}

bool warns_of_lost_packets(const PlanAttempt& attempt) {
  return std::ranges::count(attempt.runs.front().notes, "packet_loss", &experiment::RunNote::kind) > 0;
}

class PlanFindings {
 public:
  explicit PlanFindings(const PlanReport& report) : report_(&report), plan_(&report.plan), result_(&report.result) {
    for (const study::Requirement& requirement : goal_.requirements) paths_.push_back(requirement.figure.path);
    if (const auto& advised = result_->advised) {
      std::erase_if(attempts_, [&](const PlanAttempt& attempt) { return attempt.number == advised->number; });
      attempts_.push_back(*advised);
    }
    std::ranges::sort(attempts_, {}, &PlanAttempt::number);
  }

  Findings find() && {
    std::vector<PlanAttempt> shown = attempts_;
    std::erase_if(shown, [this](const PlanAttempt& attempt) { return is_too_close(attempt); });
    findings_.add(table(shown));
    findings_.add("plan", FindingRank::answer, verdict());
    if (result_->meets && result_->outcome != study::PlanOutcome::unfinished) add_check();
    if (result_->implies_stop) findings_.add("implied", FindingRank::line, kStopRule);
    if (result_->compares_work) findings_.add("loss", FindingRank::line, work_rule(), "implied");
    add_warm_up();
    add_notes(findings_, rows_of(attempts_).rows());
    add_warnings();
    if (shown.size() < attempts_.size()) findings_.add(table(attempts_), FindingRank::detail);
    return std::move(findings_);
  }

 private:
  [[nodiscard]] bool is_advised(const PlanAttempt& attempt) const {
    return result_->advised && attempt.number == used_->number;
  }

  // Whether it met the conditions in the search, but lies before the value that the judge has accepted.
  [[nodiscard]] bool is_too_close(const PlanAttempt& attempt) const {
    return result_->advised && attempt.meets &&
           (plan_->goal == study::PlanGoal::least ? attempt.number < used_->number : attempt.number > used_->number);
  }

  [[nodiscard]] SearchRows rows_of(const std::vector<PlanAttempt>& attempts) const {
    SearchRows rows;
    for (const PlanAttempt& attempt : attempts)
      rows.add(value_of_attempt(attempt.value), design_of(goal_, attempt).runs).is_rejected =
          used_ && attempt.number != used_->number;
    return rows;
  }

  [[nodiscard]] Clause mean(const PlanAttempt& attempt, std::size_t index) const {
    const std::vector<study::Observation> values = design_of(goal_, attempt).observations(index);
    const MeanColumn column{paths_[index], report_->currency, is_advised(attempt) ? "" : "plan.csv",
                            index == 0 ? "figure" : fmt::format("figure_{}", index + 1),
                            goal_.requirements[index].condition.limit};
    return column.cell(values, attempt.runs.size(), config::Value::make_object({{"value", attempt.number}}))
        .of(value_of_attempt(attempt.value));
  }

  // "round time 19 s, lost work 4 %"
  [[nodiscard]] Clause figures_of(const PlanAttempt& attempt) const {
    std::vector<Clause> figures;
    for (std::size_t i = 0; i < paths_.size(); ++i)
      if (is_first_on_figure(i)) figures.push_back(say("{} {}", head_of_figure(paths_[i]), mean(attempt, i)));
    figures.emplace_back(other_miss_of(attempt));
    return join_clauses(figures, ", ");
  }

  [[nodiscard]] bool is_first_on_figure(std::size_t i) const {
    return &*std::ranges::find(paths_, paths_[i]) == &paths_[i];
  }

  // The reason for a miss that the figures do not show.
  [[nodiscard]] std::string other_miss_of(const PlanAttempt& attempt) const {
    if (!attempt.failure().empty()) return "a run failed: " + attempt.failure();
    if (!attempt.mean) return "a run has no " + paths_.front();
    if (attempt.misses_stop) return "misses stop_when";
    if (attempt.loses_too_much) return "too little useful work";
    for (const study::RunView& run : design_of(goal_, attempt).runs)
      if (!attempt.meets && !study::has_worked(run.judgement.outcome))
        return std::string{outcome_words(run.judgement.outcome)};
    return {};
  }

  [[nodiscard]] std::ptrdiff_t runs_that_miss(const PlanAttempt& attempt) const {
    return std::ranges::count_if(design_of(goal_, attempt).runs, [&](const study::RunView& run) {
      return !standing_of(goal_, study::Design{.runs = {run}}).meets();
    });
  }

  [[nodiscard]] ResultTable table(const std::vector<PlanAttempt>& attempts) const {
    const SearchRows rows = rows_of(attempts);
    ResultTable table{.topic = "values"};
    table.add_column(plan_->pointer, rows.rows(), [](const RowRuns& row) { return row.name; });
    for (std::size_t i = 0; i < paths_.size(); ++i)
      if (is_first_on_figure(i))
        table.add_column(head_of_figure(paths_[i]), attempts,
                         [&](const PlanAttempt& attempt) { return mean(attempt, i); });
    const std::size_t asked = table.heads.size();
    add_key_columns(table, rows.rows(), paths_, report_->currency);
    add_spare_columns(table, asked, report_->currency);
    table.add_words("result", attempts, [&](const PlanAttempt& attempt) -> std::string {
      if (!attempt.meets) return attempt.failure().empty() ? other_miss_of(attempt) : "failed";
      if (is_too_close(attempt)) return "too close";
      const std::ptrdiff_t misses = runs_that_miss(attempt);
      return misses == 0 ? "meets" : fmt::format("meets, but not in {} of {} runs", misses, attempt.runs.size());
    });
    return table;
  }

  [[nodiscard]] std::string unlucky_values() const {
    std::vector<std::string> names;
    for (const PlanAttempt& attempt : attempts_)
      if (attempt.may_meet) names.push_back(value_of_attempt(attempt.value));
    return unlucky_candidates(names, "--seeds");
  }

  [[nodiscard]] Clause verdict() const {
    const auto &meets = used_, &fails = result_->fails;
    std::string require = plan_->require;
    for (const std::string& text : plan_->also_require.value_or(std::vector<std::string>{}))
      require += "` and `" + text;
    if (result_->outcome == study::PlanOutcome::unfinished)
      return say(
          "The search has not ended; it has tried {}{}.", plural(attempts_.size(), "value"),
          result_->early_runs.empty() ? "" : ", and has " + plural(result_->early_runs.size(), "run") + " of others");
    if (!meets)
      return say("No value that was tried meets `{}`{}.{}{}", require,
                 std::ranges::any_of(attempts_, &PlanAttempt::loses_too_much) ? " with enough useful work" : "",
                 fails && fails->failure().empty()
                     ? say(" Closest: {}, {}.", value_of_attempt(fails->value), figures_of(*fails))
                     : "",
                 unlucky_values());
    SearchRows meeting;
    meeting.add("", design_of(goal_, *meets).runs);
    for (const PlanAttempt& attempt : attempts_)
      if (attempt.meets && !is_too_close(attempt))
        meeting.add("with " + value_of_attempt(attempt.value), design_of(goal_, attempt).runs);
    return say("{} `{}` with `{}`: {}{}, {}{}.", plan_->goal == study::PlanGoal::least ? "Least" : "Largest",
               plan_->pointer, require, value_of_attempt(meets->value),
               fails || result_->advised ? "" : " (the end of the range)", figures_of(*meets),
               std::move(meeting).harms_of_first(paths_));
  }

  // The figures that miss their limits.
  [[nodiscard]] Clause misses_of(const PlanAttempt& attempt) const {
    std::vector<Clause> misses{other_miss_of(attempt)};
    const study::Design design = design_of(goal_, attempt);
    for (const study::Requirement& requirement : goal_.requirements)
      if (const auto value = design.pooled(requirement.figure.metric); value && !requirement.holds(*value))
        misses.push_back(say("{} {}", head_of_figure(requirement.figure.path),
                             format_beside_limit(requirement.figure.path, *value, requirement.condition.limit)));
    return join_clauses(misses, "; ");
  }

  [[nodiscard]] bool may_lack_margin() const {
    return result_->slower && (result_->safer || result_->is_confirmed) && warns_of_lost_packets(*used_);
  }

  void add_check() {
    const auto &check = result_->check, &slower = result_->slower, &advised = result_->advised;
    const auto& on_slower = result_->safer ? result_->safer : slower;
    const Clause slower_miss = on_slower ? misses_of(*on_slower) : "";
    const auto text_of = [&](study::Ruling ruling, const std::optional<PlanAttempt>& tested) {
      return ruling_text(
          ruling, check ? tested->runs.size() : 0, slower ? study::Hardware::slower : study::Hardware::as_described,
          tested ? misses_of(*tested) : "", slower_miss.empty() ? "" : say("a condition fails: {}", slower_miss));
    };
    const study::Ruling first = result_->ruling, last = advised ? result_->advised_ruling : first;
    const Clause on_boundary = text_of(first, first == study::Ruling::no_margin ? slower : check);
    add_ruling(findings_, last, advised ? text_of(last, advised) : on_boundary);
    if (last == study::Ruling::refuted || last == study::Ruling::no_margin)
      add_ruling(findings_, last, "No safer value was found in the range.");
    else if (may_lack_margin())
      findings_.add("check", FindingRank::answer,
                    "That margin may be too small, because lost packets make real rounds longer.");
    if (const std::ptrdiff_t misses = used_ ? runs_that_miss(*used_) : 0; misses > 0)
      findings_.add(
          "check", FindingRank::basis,
          fmt::format("The limits apply to the mean: {} of {} single runs miss one.", misses, used_->runs.size()));
    if (!advised) return;
    findings_.add("check", FindingRank::basis,
                  say("It includes a margin: the search ended at {}.", value_of_attempt(result_->meets->value)));
    findings_.add("check", FindingRank::detail, say("{}. {}", value_of_attempt(result_->meets->value), on_boundary),
                  "rejected");
  }

  void add_warm_up() {
    if (add_long_runs(findings_, {{"", result_->long_run}}, kRoundsByFlag)) return;
    const auto& noisy = report_->with_noise;
    if (depends_on_start(goal_, *result_) || (noisy && depends_on_start(goal_, *noisy)))
      findings_.add_warning("warm_up", kStartWarning);
  }

  void add_warnings() {
    const auto& noisy = report_->with_noise;
    findings_.add_warning("caveat", report_->caveat);
    if (noisy)
      findings_.add_warning(
          "noise", say("{} With 5 % of noise in their speed, {}. {}", experiment::kEqualMinersInStep,
                       noisy->meets ? "the answer is " + value_of_attempt(noisy->meets->value) : "no value suffices",
                       experiment::kHowToAddNoise));
    if (result_->gave_up || (!result_->monotonic && turns_near_limit(*report_)))
      findings_.add_warning(
          "not_monotonic",
          say("the {}, so better values may lie between those tried",
              result_->gave_up ? "search gave up" : head_of_figure(paths_.front()) + " both rises and falls"));
    const auto& meets = result_->meets;
    if (!meets || std::ranges::count(paths_, "rounds") > 0) return;
    for (const study::RunView& run : design_of(goal_, *meets).runs)
      if (const double due = run.rounds_if_cut_off; due > 0) {
        findings_.add_warning("early_end", say(kEarlyEndWarning, fmt::format("{:.0f}", due)));
        return;
      }
  }

  const PlanReport* report_;
  const study::PlanConfig* plan_;
  const study::PlanResult* result_;
  std::optional<PlanAttempt> used_ = result_->advised ? result_->advised : result_->meets;
  study::Goal goal_ = study::goal_of_plan(*plan_, report_->condition);
  std::vector<std::string> paths_;  // [conditions]
  std::vector<PlanAttempt> attempts_ = result_->attempts;
  Findings findings_{
      fmt::format("plan: {} tried, {}", plural(attempts_.size(), "value"), sample_of_seeds(plan_->seeds))};
};

}  // namespace

Findings findings_of(const PlanReport& report) {
  return PlanFindings{report}.find();
}

}  // namespace stakemine::report
