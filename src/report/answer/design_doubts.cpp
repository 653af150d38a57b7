// SPDX-License-Identifier: Apache-2.0
#include "report/answer/design_doubts.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/long_run_words.hpp"
#include "report/answer/verdicts.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/single_runs.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::Design;
using study::DesignCheck;
using study::Ruling;

Clause rule_of_measure(const study::WorkMeasure& measure) {
  if (measure.basis == study::WorkMeasure::Basis::ratings)
    return fmt::format(
        "at least {:g} % of the most ratings in time that were seen, unless a condition limits "
        "`consensus/missed_ratings`",
        100 * (1 - experiment::kToleratedLoss));
  if (measure.region.empty()) return work_rule();
  return say("the same within `{}`, unless a condition limits its `lost_share`", measure.region);
}

std::string percent_of_runs(double share) {
  return fmt::format("{:.10g} %", 100 * share);
}

// Such as "cost of a round 0.07 EUR"; empty in a plan of one field.
std::string objective_words(const DesignStudy& designs, const Design& design) {
  if (designs.field != nullptr) return {};
  const study::GoalFigure& objective = designs.goal.objective;
  const Clause mean = mean_text(objective.path, design.observations(objective.metric), design.runs.size());
  return head_of_figure(objective.path) + " " + with_currency(mean.text, objective.path, designs.currency);
}

std::string lack_of_seeds(double share) {
  const std::uint64_t needed = study::fewest_seeds_for(share);
  const std::string remedy =
      needed > study::kMostPlanSeeds ? "ask for a smaller share" : fmt::format("to run them, use `--seeds {}`", needed);
  return fmt::format("the budget is too small for the {} that a share of {} needs; {}", plural(needed, "seed"),
                     percent_of_runs(share), remedy);
}

Clause doubt_by_chance(const study::Goal& goal, const Design& design) {
  if (goal.in_runs) return "it may hold in less than " + percent_of_runs(*goal.in_runs) + " of the runs";
  const study::Sample sample = study::sample_of(goal, design);
  std::vector<Clause> reasons;
  for (std::size_t i = 0; i < goal.requirements.size(); ++i)
    if (sample.constraints[i].ruling() == Ruling::by_chance)
      reasons.push_back(say("`{}` may hold only by chance", goal.requirements[i].text));
  return join_clauses(reasons, "; ");
}

Clause reason_of_ruling(const DesignStudy& designs, const DesignCheck& check) {
  switch (check.doubts.ruling) {
    case Ruling::refuted:
      return "it " + designs.fault_with_figures(check.design);
    case Ruling::no_margin:
      return "it " + designs.fault_with_figures(check.slower, &check.long_limits);
    case Ruling::by_chance:
      return doubt_by_chance(designs.goal, check.design);
    case Ruling::too_few_seeds:
      return lack_of_seeds(designs.goal.in_runs.value());
    case Ruling::confirmed:  // The search has chosen its luckiest design, so the new seeds give the fairer figure.
      return objective_words(designs, check.design);
    default:
      return {};
  }
}

Clause text_of_check(const DesignStudy& designs, const DesignCheck& check) {
  const bool has_slower_runs = !check.slower.runs.empty();
  const std::string slower_miss = has_slower_runs ? designs.fault_with_figures(check.slower) : "";
  return doubts_text(check.doubts, {.seeds = check.rules.is_stochastic ? check.design.runs.size() : 0,
                                    .has_slower_runs = has_slower_runs,
                                    .what = reason_of_ruling(designs, check),
                                    .slower_miss = slower_miss.empty() ? "" : "it " + slower_miss});
}

// Says in how many runs the conditions have held.
std::string share_of_runs_text(const DesignStudy& designs, const DesignCheck& check) {
  const study::RunShare share = runs_of_answer(designs);
  const bool is_exact = !check.design.runs.empty() && !check.rules.is_stochastic;
  if (is_exact && share.misses() == 0) return "The conditions hold in every run.";
  const std::string held = fmt::format("held in {} of {}", format_count(share.held), plural(share.runs, "run"));
  if (!designs.goal.in_runs)
    return fmt::format("The conditions apply to the mean, and {}; to require a share of the runs, use `--in-runs 95%`.",
                       held);
  const double seen = static_cast<double>(share.held) / static_cast<double>(share.runs);
  // Round down, but keep a digit more than the wanted share has, so that no bound looks smaller than that share.
  const double scale = std::pow(10, 2 + std::ceil(-std::log10(1 - *designs.goal.in_runs)));
  const auto percent = [scale](double value) { return percent_of_runs(std::floor(value * scale) / scale); };
  const bool has_bound = check.doubts.ruling == Ruling::confirmed;
  const std::string bound = ", so with 95 % confidence they hold in at least " + percent(share.lower_bound());
  return fmt::format("The conditions {} ({}){}.", held, percent(seen), has_bound ? bound : "");
}

void add_doubts_about_margin(Findings& findings, const DesignStudy& designs, const DesignCheck& check) {
  const Design& chosen = designs.chosen_design();
  if (std::ranges::none_of(chosen.changes, study::sets_time_limit)) return;
  if (check.slower.runs.empty()) {
    findings.add("margin", FindingRank::basis, say("Its time limit was not tested {}.", study::kOnSlowerHardware));
  } else if (check.doubts.ruling == Ruling::no_margin) {
    findings.add("margin", FindingRank::basis, "Allow longer time limits.");
  } else if (check.doubts.ruling >= Ruling::same_draws &&
             std::ranges::count(chosen.runs.front().notes, "packet_loss", &experiment::RunNote::kind) > 0) {
    findings.add("check", FindingRank::answer,
                 "That margin may be too small, because lost packets make real rounds longer.");
  }
}

const study::LongRun* long_run_of_answer(const study::SearchResult& result) {
  const DesignCheck* const check = result.check_of(result.chosen);
  return check != nullptr ? check->long_run.get() : nullptr;
}

// The start can also be the reason why the next value, or every design, misses a condition.
bool depends_on_start(const study::SearchResult& result) {
  const auto is_short = [](const Design& design) {
    return std::ranges::all_of(design.runs, &study::RunView::is_decided_by_start);
  };
  if (!result.chosen) return false;
  if (!is_short(result.boundary())) return result.neighbour && is_short(result.designs[*result.neighbour]);
  const study::LongRun* const longer = long_run_of_answer(result);
  return longer == nullptr || !longer->is_whole || longer->misleads();
}

void warn_of_warm_up(Findings& findings, const DesignStudy& designs) {
  const study::SearchResult& result = designs.result;
  const DesignCheck* const check = result.check_of(result.chosen);
  const std::string_view rounds_option = designs.field != nullptr ? kRoundsByFlag : kRoundsInFile;
  if (check != nullptr && add_long_runs(findings, {{"", check->long_run}}, rounds_option)) return;
  if (depends_on_start(result) || (result.with_noise != nullptr && depends_on_start(*result.with_noise)))
    findings.add_warning("warm_up", kStartWarning);
}

void warn_of_noise(Findings& findings, const DesignStudy& designs) {
  const study::SearchResult* const noisy = designs.result.with_noise.get();
  if (noisy == nullptr) return;
  if (noisy->outcome == study::PlanOutcome::out_of_reach) {
    add_noise_warning(findings, designs.field != nullptr ? "no value suffices" : "no design suffices");
    return;
  }
  const Design& answer = noisy->chosen_design();
  const Clause name = designs.field != nullptr ? designs.name_of(answer) : say("`{}`", designs.name_of(answer));
  add_noise_warning(findings, join_clauses({say("the answer is {}", name), objective_words(designs, answer)}, ", "));
}

void warn_of_early_end(Findings& findings, const DesignStudy& designs) {
  if (std::ranges::count(designs.asked_paths(), "rounds") > 0) return;
  for (const study::RunView& run : designs.chosen_design().runs) {
    const std::optional<double> due_rounds = run.figure(study::common_figure::kDueRounds);
    if (!due_rounds) continue;
    findings.add_warning("early_end", say(kEarlyEndWarning, fmt::format("{:.0f}", *due_rounds)));
    return;
  }
}

}  // namespace

Clause verdict_without_answer(const DesignStudy& designs, std::string_view noun) {
  if (designs.stored_answer && !designs.stored_answer->empty()) return *designs.stored_answer;
  std::uint64_t tried = 0;
  std::uint64_t further_runs = designs.other_runs.runs.size();
  for (const Design& design : designs.result.designs) {
    const bool is_tried = designs.field != nullptr ? design.has_all_seeds : !design.runs.empty();
    if (is_tried) {
      ++tried;
    } else {
      further_runs += design.runs.size();
    }
  }
  return say("The search has not ended; it has tried {}{}.", plural(tried, noun),
             further_runs == 0 ? "" : ", and has " + plural(further_runs, "further run"));
}

Clause closest_to_share(const DesignStudy& designs) {
  const DesignCheck& check = *designs.result.check_of(designs.result.chosen);
  const study::RunShare share = study::runs_that_hold(designs.goal, check.judged());
  const bool is_slower = !check.slower.runs.empty();
  return say("Closest: `{}`, which held in {} of {} on new seeds{}.", designs.name_of(check.design),
             format_count(share.held), plural(share.runs, "run"),
             is_slower ? fmt::format(", {}", study::kOnSlowerHardware) : "");
}

std::string in_runs_words(const study::Goal& goal) {
  return goal.in_runs ? " in " + percent_of_runs(*goal.in_runs) + " of the runs" : "";
}

study::RunShare runs_of_answer(const DesignStudy& designs) {
  const DesignCheck* const check = designs.result.check_of(designs.result.chosen);
  const bool has_new_seeds = check != nullptr && check->rules.is_stochastic;
  return study::runs_that_hold(designs.goal, has_new_seeds ? check->design : designs.chosen_design());
}

void add_check_of_design(Findings& findings, const DesignStudy& designs) {
  const DesignCheck none;
  const DesignCheck* const of_chosen = designs.result.check_of(designs.result.chosen);
  const DesignCheck& check = of_chosen != nullptr ? *of_chosen : none;
  add_doubts(findings, check.doubts, text_of_check(designs, check));
  add_doubts_about_margin(findings, designs, check);
  if (!std::ranges::all_of(designs.goal.requirements, &study::Requirement::is_implied))
    findings.add("in_runs", FindingRank::basis, share_of_runs_text(designs, check));
  for (const DesignCheck& other : designs.result.checks) {
    if (&other == of_chosen || other.doubts.is_confirmed()) continue;
    const Clause text = say("`{}`. {}", designs.name_of(other.design), text_of_check(designs, other));
    findings.add("check", FindingRank::detail, text, "rejected");
  }
}

void add_implied_conditions(Findings& findings, const DesignStudy& designs) {
  for (const study::Requirement& requirement : designs.goal.requirements) {
    if (requirement.is_implied && !requirement.work) findings.add("implied", FindingRank::line, kStopRule);
    if (requirement.work) findings.add("loss", FindingRank::line, rule_of_measure(*requirement.work), "implied");
  }
}

void add_warnings_of_design(Findings& findings, const DesignStudy& designs) {
  if (!designs.has_ended())
    findings.add_warning("unfinished_study",
                         say("the study has not ended; it has {}", plural(designs.run_count(), "run")));
  warn_of_warm_up(findings, designs);
  if (!designs.is_met()) return;
  findings.add_warning("caveat", designs.caveat);
  warn_of_noise(findings, designs);
  warn_of_early_end(findings, designs);
}

}  // namespace stakemine::report
