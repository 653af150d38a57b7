// SPDX-License-Identifier: Apache-2.0
/// The answer of a sweep file with a goal: the design, its machines, its check, and what each condition costs.
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "experiment/summary/coordinator_load.hpp"
#include "report/answer/assumed_work.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/designs.hpp"
#include "report/text/judgement_words.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// All elements of a list have the same label, so a figure in a list is named by its path.
std::string label_of_goal_figure(const study::GoalFigure& figure) {
  const ResultFigure described = figure_of(figure.path);
  return described.path.find('*') == std::string::npos ? described.label : figure.path;
}

class DesignFindings {
 public:
  explicit DesignFindings(const DesignStudy& designs) : study_(&designs), goal_(&designs.goal) {}

  Findings find() && {
    if (study_->result.outcome == study::PlanOutcome::unfinished)
      answer("outcome", say("The {} has not ended; it has {}.", study_->is_plan ? "search" : "sweep",
                            plural(study_->run_count(), "run")));
    if (!study_->chosen) {
      find_no_result();
    } else if (study_->is_met()) {
      find_choice(*study_->chosen);
    } else {
      find_closest(*study_->chosen);
    }
    find_basis();
    return std::move(findings_);
  }

 private:
  void answer(std::string_view topic, Clause clause) { findings_.add(topic, FindingRank::answer, std::move(clause)); }
  void basis(std::string_view topic, Clause clause) { findings_.add(topic, FindingRank::basis, std::move(clause)); }

  [[nodiscard]] Clause mean(const study::Design& design, const study::GoalFigure& figure,
                            std::optional<double> limit = {}) const {
    config::Value::Array rows;
    for (const study::DesignRun& run : design.runs) rows.emplace_back(run.row);
    const double value = design.mean(figure.metric).value_or(0);
    const bool is_check = !study_->result.checks.empty() && &design == &study_->result.checks.back().design;
    const char* const of_sweep = is_check ? kNewSeedsName : "sweep.csv";
    ShownFigure shown =
        figure_in_table(study_->is_plan ? "plan.csv" : of_sweep, study_->metrics[figure.metric],
                        config::Value::make_object(), value, study_->value_text(figure.path, value, limit));
    shown.place.set("rows", rows);
    return Clause{shown}.of(study_->name_of(design));
  }

  // "time of a round 58.1 s"
  [[nodiscard]] Clause figure_of_requirement(const study::Design& design, std::size_t index) const {
    const study::Requirement& one = goal_->requirements[index];
    if (!one.work) return say("{} {}", label_of_goal_figure(one.figure), mean(design, one.figure, one.condition.limit));
    const double missing = study::criteria_of(*goal_, design).value_or(study::Criteria(index + 2))[index + 1];
    return missing == 1 ? "no useful work" : format_loss(missing) + " less useful work";
  }

  [[nodiscard]] Clause figures_of(const study::Design& design) const {
    std::vector<Clause> parts{say("{} {}", label_of_goal_figure(goal_->objective), mean(design, goal_->objective))};
    std::vector<std::string> shown{goal_->objective.path};
    for (std::size_t i = 0; i < goal_->requirements.size(); ++i) {
      if (goal_->requirements[i].is_implied || std::ranges::count(shown, goal_->requirements[i].figure.path) > 0)
        continue;
      shown.push_back(goal_->requirements[i].figure.path);
      parts.push_back(figure_of_requirement(design, i));
    }
    if (std::ranges::count(shown, "lost_share") == 0)
      parts.emplace_back(loss_words(design.mean(study_->metric_of("lost_share").value_or(0)).value_or(0)));
    return join_clauses(parts, ", ");
  }

  // "`round_s <= 60 s` (time of a round 61 s)"
  [[nodiscard]] Clause misses_of(const study::Design& design, const study::Criteria& criteria) const {
    std::vector<Clause> parts;
    for (const std::size_t missed : study::missed_requirements(*goal_, criteria))
      parts.push_back(say("`{}` ({})", goal_->requirements[missed].text, figure_of_requirement(design, missed)));
    return list_clauses(parts, "and");
  }

  // "7.5 EUR (4.2 % less)"
  [[nodiscard]] Clause objective_beside_chosen(std::size_t index, double chosen) const {
    const study::Design& design = study_->result.designs[index];
    const double value = design.mean(goal_->objective.metric).value_or(0);
    Clause own = mean(design, goal_->objective);
    if (chosen == 0) return own;
    return say("{} ({} {})", own, format_percent(std::abs((value - chosen) / chosen)),
               value < chosen ? "less" : "more");
  }

  // The search has chosen its design for doing well under its own seeds, so only new ones give fair figures.
  [[nodiscard]] const study::Design& measured_choice() const {
    const std::vector<study::DesignCheck>& checks = study_->result.checks;
    return !checks.empty() && study::criteria_of(*goal_, checks.back().design) ? checks.back().design
                                                                               : study_->chosen_design();
  }

  void find_no_result() {
    const std::vector<study::Design>& designs = study_->result.designs;
    const auto tried = std::ranges::find_if(designs, [](const study::Design& one) { return !one.runs.empty(); });
    if (tried == designs.end() || study_->result.outcome == study::PlanOutcome::unfinished) return;
    answer("outcome",
           say("No design has a result: `{}`, for example, {}.", study_->name_of(*tried), study_->fault_of(*tried)));
  }

  void find_closest(const study::Criteria& criteria) {
    const study::Design& closest = study_->chosen_design();
    const bool has_all_cells = !study_->is_plan && study_->result.outcome != study::PlanOutcome::unfinished;
    answer("choice", say("{} meets all conditions. The closest is `{}`, which misses {}.",
                         has_all_cells ? "No cell" : "No design that was tried", study_->name_of(closest),
                         misses_of(closest, criteria)));
    answer("figures", say("Its figures are: {}.", figures_of(closest)));
    find_ends();
    find_cards(criteria);
  }

  void find_choice(const study::Criteria& criteria) {
    const study::Design& chosen = study_->chosen_design();
    const bool has_ended = study_->result.outcome != study::PlanOutcome::unfinished;
    answer("choice", say("{} `{}`: {}.", has_ended ? "Choose" : "The best so far is", study_->name_of(chosen),
                         figures_of(measured_choice())));
    if (std::ranges::count(chosen.runs, experiment::Outcome::not_learned, &study::DesignRun::outcome) > 0)
      findings_.add(
          "outcome", FindingRank::warning,
          say("But a run of it {}; add a condition on the model.", outcome_words(experiment::Outcome::not_learned)));
    if (std::ranges::any_of(chosen.runs, study::has_forged_rounds, &study::DesignRun::values))
      findings_.add("forgery", FindingRank::warning, "But it commits forged rounds.");
    findings_.add("caveat", FindingRank::warning, study_->caveat);
    find_early_end();
    find_start();
    find_check(criteria);
    answer("machines", say("It needs {} for {}.", machines(), plural(study_->miners, "miner")));
    find_ties(criteria);
    for (std::size_t i = 0; has_ended && i < goal_->requirements.size(); ++i) find_trade_off(i, criteria);
    find_ends();
    find_cards(criteria);
  }

  void find_early_end() {
    const study::Design& chosen = study_->chosen_design();
    const std::optional<std::size_t> metric = study_->metric_of("rounds");
    if (!metric || chosen.mean(*metric).value_or(0) >= static_cast<double>(study_->due_rounds)) return;
    findings_.add("outcome", FindingRank::warning,
                  say("But its runs end after {} of {}; to compare only whole runs, add the condition `rounds >= {}`.",
                      mean(chosen, {.name = "rounds", .path = "rounds", .metric = *metric}),
                      plural(study_->due_rounds, "round"), std::to_string(study_->due_rounds)));
  }

  void find_start() {
    if (std::ranges::any_of(study_->chosen_design().runs, study::has_untimed_messages, &study::DesignRun::values))
      findings_.add("coordinator", FindingRank::warning, experiment::kUntimedMessages);
    if (std::ranges::all_of(study_->chosen_design().runs, study::has_decisive_start, &study::DesignRun::values))
      findings_.add("start", FindingRank::warning, kStartWarning);
  }

  void find_ties(const study::Criteria& criteria) {
    const std::vector<study::Design>& designs = study_->result.designs;
    const auto is_tied = [&](const study::Design& other) {
      return &other != &study_->chosen_design() && other.has_all_seeds &&
             study::standing_of(*goal_, other) == study::standing_of(*goal_, criteria);
    };
    const auto first = std::ranges::find_if(designs, is_tied);
    if (first == designs.end()) return;
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(designs, is_tied));
    answer("tie",
           say("The goal does not tell it from {} with exactly the same {}{} `{}`.", plural(count, "other design"),
               label_of_goal_figure(goal_->objective), count > 1 ? ", such as" : ":", study_->name_of(*first)));
  }

  [[nodiscard]] std::string machines() const {
    const std::uint64_t aggregators = study_->aggregators();
    if (aggregators == 0) return plural(study_->servers, "server");
    return fmt::format("{} in total ({} and {})", plural(study_->servers + aggregators, "machine"),
                       plural(study_->servers, "server"), plural(aggregators, "aggregator"));
  }

  void find_check(const study::Criteria& criteria) {
    const std::vector<study::DesignCheck>& checks = study_->result.checks;
    if (checks.empty()) return basis("check", kOwnSeeds);
    const study::Design& fresh = checks.back().design;
    const std::string seeds = plural(fresh.runs.size(), "new seed");
    const std::optional<study::Criteria> figures = study::criteria_of(*goal_, fresh);
    basis("check",
          figures ? say("These figures are from {}. All other figures are from the original runs.", seeds) : kOwnSeeds);
    if (!study::standing_of(*goal_, figures).meets())
      findings_.add("check", FindingRank::warning,
                    say("But under {}, it {}; set more `repetitions`.", seeds,
                        figures ? say("misses {}", misses_of(fresh, *figures)) : Clause{study_->fault_of(fresh)}));
    for (const study::Requirement& one : goal_->requirements)
      if (study::may_hold_by_chance(one, fresh))
        basis("check", say("`{}` may hold only by chance; leave more room, or set more `repetitions`.", one.text));
    if (const std::optional<std::size_t> safer = study_->result.safer)
      basis("check", say("`{}` leaves more room, and gives {}.", study_->name_of(study_->result.designs[*safer]),
                         objective_beside_chosen(*safer, criteria.front())));
  }

  // A predicate for the limit that is looser by this share; empty if the answer stays.
  [[nodiscard]] Clause effect_of_limit(std::size_t index, double share, const study::Criteria& criteria) const {
    constexpr double kNegligible = 1e-3;
    const study::TradeOff& trade_off = study_->trade_offs[index];
    const std::optional<std::size_t> best = share > 0 ? trade_off.looser : trade_off.tighter;
    if (!best) return study_->is_plan ? "is met by no design that was tried" : "is met by no cell";
    const study::Design& design = study_->result.designs[*best];
    const double objective = design.mean(goal_->objective.metric).value_or(0);
    // After a step back from a limit, a better design may meet the present limits. A looser one is not the cause then.
    const bool needs_no_change = study::standing_of(*goal_, study::criteria_of(*goal_, design)).meets();
    if (study::standing_of(goal_->loosened(index, share), criteria).meets() &&
        (share < 0 || needs_no_change || goal_->gain(objective, criteria.front()) < kNegligible))
      return {};
    return say("gives {}{}", objective_beside_chosen(*best, criteria.front()), study_->is_plan ? " or better" : "");
  }

  void find_trade_off(std::size_t index, const study::Criteria& criteria) {
    const study::Requirement& requirement = goal_->requirements[index];
    const bool binds = study_->trade_offs[index].binds;
    if (requirement.is_implied) return;
    const Clause verdict = say("`{}` {}", requirement.text, binds ? "binds" : "does not bind");
    const statistics::Interval possible = range_of(figure_of(requirement.figure.path).unit);
    std::vector<Clause> effects, without_effect;
    for (const double share : {study::kLimitStep, -study::kLimitStep}) {
      const double limit = goal_->loosened(index, share).requirements[index].condition.limit;
      if (limit == requirement.condition.limit || limit < possible.low || limit > possible.high) continue;
      const std::string text = study_->value_text(requirement.figure.path, limit);
      const Clause effect = effect_of_limit(index, share, criteria);
      if (effect.empty()) without_effect.emplace_back(text);
      if (!effect.empty()) effects.push_back(say("{} {}", text, effect));
    }
    if (!without_effect.empty()) effects.push_back(say("{} changes nothing", list_clauses(without_effect, "or")));
    basis("limit", effects.empty() ? say("{}.", verdict)
                                   : say("{}. A limit of {}.", verdict, join_clauses(effects, "; one of ")));
  }

  void find_ends() {
    std::vector<Clause> names;
    for (const std::size_t axis : study_->result.axes_at_end)
      names.push_back(say("`{}`", study_->sweep->axes()[axis].name));
    if (!names.empty())
      basis("range",
            say("The design is at an end of your range for {}; nothing beyond was tried.", list_clauses(names, "and")));
  }

  [[nodiscard]] Clause note_of_card(std::size_t index, const study::Criteria& criteria) const {
    const study::Requirement& one = goal_->requirements[index];
    if (!one.holds(criteria[index + 1])) return say("misses {}", one.text);
    if (study_->result.checks.empty()) return say("meets {}", one.text);
    const study::Design& fresh = study_->result.checks.back().design;
    const std::optional<study::Criteria> checked = study::criteria_of(*goal_, fresh);
    if (!checked) return say("under new seeds, no result for {}", one.text);
    if (one.holds((*checked)[index + 1])) return say("meets {}", one.text);
    return say("under new seeds, misses {}", one.text);
  }

  void find_cards(const study::Criteria& criteria) {
    const study::Design& chosen = measured_choice();
    findings_.add(label_of_goal_figure(goal_->objective), FindingRank::card,
                  say("{}: of the {} design", mean(chosen, goal_->objective), study_->is_met() ? "chosen" : "closest"));
    for (std::size_t i = 0; i < goal_->requirements.size(); ++i) {
      const study::Requirement& one = goal_->requirements[i];
      if (one.is_implied) continue;
      findings_.add(label_of_goal_figure(one.figure), FindingRank::card,
                    say("{}: {}", mean(chosen, one.figure, one.condition.limit), note_of_card(i, criteria)));
    }
    findings_.add("machines", FindingRank::card,
                  say("{}: {} and {}", format_count(study_->servers + study_->aggregators()),
                      plural(study_->servers, "server"), plural(study_->aggregators(), "aggregator")));
  }

  void find_basis() {
    const std::vector<study::Design>& designs = study_->result.designs;
    const std::uint64_t skipped = study_->skipped_count();
    const auto has_no_result = [&](const study::Design& one) {
      return !one.runs.empty() && !study::criteria_of(*goal_, one);
    };
    if (!study::objective_in_flop(study_->sweep->sweep_config().most.value_or(""), study_->sweep->axes()).empty())
      basis("measure", say("The shards of these designs may hold different work, so they are compared by `{}`.",
                           goal_->objective.path));
    for (const study::Requirement& one : goal_->requirements) {
      if (!one.is_implied || !study_->chosen) continue;
      if (!one.work) {
        basis("implied", kStopRule);
      } else if (one.work->region.empty()) {
        basis("loss", kWorkRule);
      } else {
        basis("loss", say("The same holds within `{}`, unless a condition limits its `lost_share`.", one.work->region));
      }
    }
    if (const std::uint64_t seeds = study_->sweep->sweep_config().repetitions; seeds > 1 && study_->chosen)
      basis("basis", say("Means of {}.", plural(seeds, "seed")));
    if (study_->is_plan)
      basis("basis", say("The search tried {} in {}; one that it did not try may be better.",
                         plural(designs.size() - skipped, "design"), plural(study_->run_count(), "run")));
    if (const auto failed = std::ranges::find_if(designs, has_no_result); failed != designs.end() && study_->chosen) {
      const auto count = static_cast<std::uint64_t>(std::ranges::count_if(designs, has_no_result));
      basis("failures", say("{} had no result: `{}`{} {}.", plural(count, "design"), study_->name_of(*failed),
                            count > 1 ? ", for example," : "", study_->fault_of(*failed)));
    }
    const auto refused = std::ranges::find_if(designs, [](const study::Design& one) { return !one.refusal.empty(); });
    if (refused != designs.end())
      basis("skipped", say("Skipped {} that the config refuses, such as `{}` ({}).", plural(skipped, "design"),
                           study_->name_of(*refused), refused->refusal));
  }

  const DesignStudy* study_;
  const study::Goal* goal_;
  Findings findings_;
};

}  // namespace

Findings findings_of(const DesignStudy& designs) {
  Findings findings = DesignFindings{designs}.find();
  if (assumes_time_of_work(*designs.sweep)) findings.qualify_answer(kAssumedWork);
  return findings;
}

}  // namespace stakemine::report
