// SPDX-License-Identifier: Apache-2.0
/// The table and the verdict of a plan of one field.
#include "report/answer/choice.hpp"
#include "report/answer/design_doubts.hpp"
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

class FieldFindings {
 public:
  explicit FieldFindings(const DesignStudy& designs) : study_(designs), goal_(designs.goal), result_(designs.result) {
    // An answer that only its check has run stands in place of the same value of the search.
    for (const Design& design : result_.designs)
      if (design.has_all_seeds && (!is_safer_ || design.number != study_.chosen_design().number))
        values_.push_back(&design);
    if (is_safer_) values_.push_back(&study_.chosen_design());
    std::ranges::sort(values_, {}, &Design::number);
    for (std::size_t i = 0; i < paths_.size(); ++i)
      if (std::ranges::count(std::span{paths_}.first(i), paths_[i]) == 0) conditions_.push_back(i);
  }

  Findings find() && {
    Findings findings{
        fmt::format("plan: {} tried, {}", plural(values_.size(), "value"), sample_of_seeds(study_.field->seeds))};
    Values shown = values_;
    std::erase_if(shown, [this](const Design* design) { return is_too_close(*design); });
    findings.add(table(shown));
    findings.add("plan", FindingRank::answer, verdict());
    if (study_.is_met() && study_.has_ended()) add_check(findings);
    add_implied_conditions(findings, study_);
    add_notes(findings, rows_of(values_).rows());
    add_warnings_of_design(findings, study_);
    if (result_.gave_up || (!result_.is_monotonic && turns_near_limit()))
      findings.add_warning(
          "not_monotonic",
          say("the {}, so better values may lie between those tried",
              result_.gave_up ? "search gave up" : head_of_figure(paths_.front()) + " both rises and falls"));
    if (shown.size() < values_.size()) findings.add(table(values_), FindingRank::detail);
    return findings;
  }

 private:
  using Values = std::vector<const Design*>;

  [[nodiscard]] bool meets(const Design& design) const { return study::standing_of(goal_, design).meets(); }

  // Whether it met the conditions in the search, but lies before the value that the judge has accepted.
  [[nodiscard]] bool is_too_close(const Design& design) const {
    return is_safer_ && study_.is_met() && meets(design) &&
           goal_.gain(design.number, study_.chosen_design().number) > 0;
  }

  // Whether the first figure both rises and falls by over a tenth of its distance from the limit. A smaller change,
  // such as noise among models that have learned nothing, is no sign that other values meet the condition.
  [[nodiscard]] bool turns_near_limit() const {
    constexpr double kMinShare = 0.1;
    const study::Requirement& first = goal_.requirements.front();
    std::vector<double> excesses;  // over the limit, by ascending value
    for (const Design* design : values_) {
      const std::optional<double> figure = study::figure_in(goal_, *design, first);
      if (design->has_all_seeds && figure) excesses.push_back(*figure - first.condition.limit);
    }
    bool rises = false;
    bool falls = false;
    for (std::size_t high = 1; high < excesses.size(); ++high) {
      for (const double low : std::span{excesses}.first(high)) {
        const double least = kMinShare * std::min(std::abs(low), std::abs(excesses[high]));
        if (excesses[high] - low > least) rises = true;
        if (low - excesses[high] > least) falls = true;
      }
    }
    return rises && falls;
  }

  [[nodiscard]] SearchRows rows_of(const Values& values) const {
    SearchRows rows;
    for (const Design* design : values)
      rows.add(study_.name_of(*design), design->runs).is_rejected = study_.is_met() && !study_.is_chosen(*design);
    return rows;
  }

  [[nodiscard]] Clause mean(const Design& design, std::size_t condition) const {
    const study::Requirement& requirement = goal_.requirements[condition];
    const MeanColumn column{paths_[condition], study_.currency, "plan.csv",
                            condition == 0 ? "figure" : fmt::format("figure_{}", condition + 1),
                            requirement.condition.limit};
    const char* const step = design.has_all_seeds ? "search" : "check";
    const config::Value where = config::Value::make_object({{"value", design.number}, {"step", step}});
    return column.cell(design.observations(requirement.figure.metric), design.runs.size(), where)
        .of(study_.name_of(design));
  }

  // "round time 19 s, lost work 4 %"
  [[nodiscard]] Clause figures_of(const Design& design) const {
    std::vector<Clause> figures;
    for (const std::size_t i : conditions_) figures.push_back(say("{} {}", head_of_figure(paths_[i]), mean(design, i)));
    if (!meets(design)) figures.emplace_back(hidden_miss_of(design));
    return join_clauses(figures, ", ");
  }

  [[nodiscard]] static bool has_failed_run(const Design& design) {
    return std::ranges::any_of(design.runs, [](const study::RunView& run) { return !run.failure.empty(); });
  }

  [[nodiscard]] bool lacks_work(const Design& design) const {
    return std::ranges::any_of(goal_.requirements, [&](const study::Requirement& requirement) {
      return requirement.work && !has_failed_run(design) && misses(design, requirement);
    });
  }

  [[nodiscard]] bool misses(const Design& design, const study::Requirement& requirement) const {
    const std::optional<double> figure = study::figure_in(goal_, design, requirement);
    return figure && !requirement.holds(*figure);
  }

  // The reason for a miss that the means do not show.
  [[nodiscard]] std::string hidden_miss_of(const Design& design) const {
    if (has_failed_run(design)) return "a run " + study_.fault_of(design);
    if (!design.pooled(goal_.requirements.front().figure.metric)) return "a run has no " + paths_.front();
    for (const study::Requirement& requirement : goal_.requirements)
      if (requirement.is_implied && !requirement.work && misses(design, requirement)) return "misses stop_when";
    if (lacks_work(design)) return "too little useful work";
    for (const study::RunView& run : design.runs)
      if (!study::has_worked(run)) return std::string{outcome_words(run.judgement.outcome)};
    return goal_.in_runs ? "misses in " + missed_runs(design) : "";
  }

  // "2 of 5 runs"; empty if none misses.
  [[nodiscard]] std::string missed_runs(const Design& design) const {
    const study::RunShare share = study::runs_that_hold(goal_, design);
    if (share.misses() == 0) return {};
    return format_count(share.misses()) + " of " + plural(share.runs, "run");
  }

  [[nodiscard]] std::string result_of(const Design& design) const {
    if (!meets(design)) return has_failed_run(design) ? "failed" : hidden_miss_of(design);
    if (result_.is_share_refuted()) return std::string{kOnlyInSearch};
    if (is_too_close(design)) return std::string{kTooClose};
    const std::string missed = missed_runs(design);
    return missed.empty() ? "meets" : "meets, but not in " + missed;
  }

  [[nodiscard]] ResultTable table(const Values& values) const {
    const SearchRows rows = rows_of(values);
    ResultTable table{.topic = "values"};
    table.add_column(study_.field->pointer, rows.rows(), [](const RowRuns& row) { return row.name; });
    for (const std::size_t i : conditions_)
      table.add_column(head_of_figure(paths_[i]), values, [&](const Design* design) { return mean(*design, i); });
    const std::size_t asked = table.heads.size();
    add_key_columns(table, rows.rows(), paths_, study_.currency);
    add_spare_columns(table, asked, study_.currency);
    table.add_words("result", values, [this](const Design* design) { return result_of(*design); });
    return table;
  }

  // "`round_s <= 60 s` and `lost_share <= 1 %`"
  [[nodiscard]] std::string conditions_words() const {
    std::vector<Clause> conditions;
    for (const std::string& condition : study_.field->conditions()) conditions.push_back(say("`{}`", condition));
    return join_clauses(conditions, " and ").text + in_runs_words(goal_);
  }

  [[nodiscard]] Clause verdict_on_misses() const {
    std::vector<std::string> unlucky;
    for (const Design* design : values_)
      if (study::sample_of(goal_, *design).may_hold()) unlucky.push_back(study_.name_of(*design));
    const bool has_lacked_work =
        std::ranges::any_of(values_, [this](const Design* design) { return lacks_work(*design); });
    const Design& closest = study_.chosen_design();
    return say("No value that was tried meets {}{}.{}{}", conditions_words(),
               has_lacked_work ? " with enough useful work" : "",
               has_failed_run(closest) ? "" : say(" Closest: {}, {}.", study_.name_of(closest), figures_of(closest)),
               unlucky_candidates(unlucky, "--seeds"));
  }

  [[nodiscard]] Clause verdict() const {
    if (study_.stored_answer || !study_.has_ended()) return verdict_without_answer(study_, "value");
    if (result_.is_share_refuted())
      return say("No value that was tried meets {}. {}", conditions_words(), closest_to_share(study_));
    if (!study_.is_met()) return verdict_on_misses();
    const Design& answer = study_.chosen_design();
    SearchRows meeting;
    meeting.add("", answer.runs);
    for (const Design* design : values_)
      if (meets(*design) && !is_too_close(*design)) meeting.add("with " + study_.name_of(*design), design->runs);
    return say("{} `{}` with {}: {}{}, {}{}.", goal_.direction == study::PlanGoal::least ? "Least" : "Largest",
               study_.field->pointer, conditions_words(), study_.name_of(answer),
               result_.neighbour || is_safer_ ? "" : " (the end of the range)", figures_of(answer),
               std::move(meeting).harms_of_first(paths_));
  }

  void add_check(Findings& findings) const {
    add_check_of_design(findings, study_);
    if (result_.best_check() == nullptr)
      findings.add("check", FindingRank::answer, "No safer value was found in the range.");
    if (is_safer_)
      findings.add("check", FindingRank::basis,
                   say("It includes a margin: the search ended at {}.", study_.name_of(result_.boundary())));
  }

  const DesignStudy& study_;
  const study::Goal& goal_;
  const study::SearchResult& result_;
  bool is_safer_ = result_.chosen && &study_.chosen_design() != &result_.boundary();  // than the search's answer
  std::vector<std::string> paths_ = study_.asked_paths();                             // [written conditions]
  std::vector<std::size_t> conditions_;                                               // the first one on each figure
  Values values_;                                                                     // ascending
};

}  // namespace

Findings findings_of_field(const DesignStudy& designs) {
  return FieldFindings{designs}.find();
}

}  // namespace stakemine::report
