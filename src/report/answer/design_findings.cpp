// SPDX-License-Identifier: Apache-2.0
/// The result of a sweep file with a goal: its best designs, and what each condition costs.
#include "stakemine/core/error.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/design_doubts.hpp"
#include "report/answer/designs.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/answer/verdicts.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Whether the field describes what strikes a network: faults, chance, or dishonest miners.
bool is_adversity(const std::vector<std::string>& path, const experiment::ExperimentConfig& config) {
  if (path.front() == "faults") return std::ranges::count(path, "retransmit") == 0;
  std::size_t group = 0;
  if (path.front() != "miners" || path.size() < 3) return path.front() == "seed";
  if (path[2] == "behavior" || path[2] == "identities") return true;
  for (const experiment::MinerGroup& miners : config.miners)
    if (const std::string index = std::to_string(group++); path[1] == index || path[1] == miners.name)
      return !miners.behavior.make()->is_honest();
  return false;
}

class DesignFindings {
 public:
  explicit DesignFindings(const DesignStudy& designs) : study_(&designs), goal_(&designs.goal) {}

  Findings find() && {
    constexpr std::size_t kMaxDetailed = 200;
    const Designs shown = worth_showing();
    findings_.add(table_of(shown));
    if (has_ended_ && study_->is_met()) findings_.add(table_of_limits());
    findings_.add("choice", FindingRank::answer, verdict());
    if (study_->is_met()) add_check_of_design(findings_, *study_);
    add_facts();
    add_notes(findings_, rows_of(study_->is_plan ? shown : ranked_).rows());
    if (study_->is_met()) warn_of_adversities();
    add_warnings_of_design(findings_, *study_);
    ranked_.resize(std::min(ranked_.size(), kMaxDetailed));
    if (ranked_.size() > shown.size()) findings_.add(table_of(ranked_), FindingRank::detail);
    return std::move(findings_);
  }

 private:
  using Designs = std::vector<const study::Design*>;

  void basis(std::string_view topic, Clause clause) { findings_.add(topic, FindingRank::basis, std::move(clause)); }
  [[nodiscard]] const study::Design& chosen() const { return study_->chosen_design(); }
  [[nodiscard]] bool is_rival(const study::Design& design) const {
    return study_->chosen && study_->verdict_on(design) == "meets";
  }

  // The best designs that meet the goal, the better ones that miss it least, and one without a result.
  [[nodiscard]] Designs worth_showing() const {
    using enum study::Standing::Tier;
    const study::Standing best = study::standing_of(*goal_, study_->chosen);
    std::map<study::Standing::Tier, int> room{{meets, 5}, {misses, 3}, {has_no_result, 1}};
    Designs shown;
    for (const study::Design* design : ranked_) {
      const study::Standing standing = study::standing_of(*goal_, *design);
      const auto index = static_cast<std::size_t>(design - study_->result.designs.data());
      const bool is_telling =
          standing.meets() ? design->has_all_seeds && study_->verdict_on(*design) != kTooClose
                           : standing.tier == has_no_result || !best.meets() || standing.objective < best.objective;
      if ((is_telling && !design->runs.empty() && room[standing.tier]-- > 0) || index == study_->result.chosen)
        shown.push_back(design);
    }
    return shown;
  }

  [[nodiscard]] SearchRows rows_of(const Designs& designs) const {
    SearchRows rows;
    for (const study::Design* design : designs)
      rows.add("`" + study_->name_of(*design) + "`", design->runs).is_rejected =
          study_->is_met() && design != &chosen();
    return rows;
  }

  [[nodiscard]] Clause mean(const study::Design& design, std::size_t metric) const {
    MeanColumn column{figure_path_of(study_->sweep->sweep_config().metrics[metric]), study_->currency,
                      study_->is_plan ? "plan.csv" : "sweep.csv", study_->metrics[metric]};
    for (const study::Requirement& requirement : goal_->requirements)
      if (!requirement.is_implied && requirement.figure.metric == metric) column.limit = requirement.condition.limit;
    const std::vector<study::Observation> values = design.observations(metric);
    std::vector<std::uint64_t> rows;
    for (const study::RunView& run : design.runs) rows.push_back(run.row);
    return column.cell(values, rows.size(), config::Value::make_object(), rows).of(study_->name_of(design));
  }

  [[nodiscard]] RankPlace rank_of(const study::Design& design) const {
    if (!is_rival(design)) return RankPlace::set_aside;
    const auto candidate = [metric = goal_->objective.metric](const study::Design& compared) {
      return SweepOption{.estimate = compared.estimate(metric)};
    };
    return rank_beside(candidate(chosen()), candidate(design));
  }

  [[nodiscard]] ResultTable table_of(const Designs& designs) const {
    const std::vector<study::MetricConfig>& metrics = study_->sweep->sweep_config().metrics;
    ResultTable table{.topic = "designs", .words = axes_of_words(*study_->sweep)};
    if (designs.size() < study_->result.designs.size())
      table.caption = fmt::format("{} of the designs, the best first", designs.size());
    for (std::size_t axis = 0; axis < study_->sweep->axes().size(); ++axis)
      table.add_column(study_->sweep->axes()[axis].name, designs,
                       [&](const auto* design) { return shown_label(*study_->sweep, axis, design->labels[axis]); });
    std::vector<std::string> shown;
    for (std::size_t metric = 0; metric < metrics.size(); ++metric) {
      // A sweep adds these two for itself. The first is a key figure, and the second is in the row of the machines.
      const std::string path = figure_path_of(metrics[metric]);
      if ((path == "lost_share" || path == "tree/aggregators") && std::ranges::count(asked_, path) == 0) continue;
      shown.push_back(path == "cost/per_round" ? "cost/total" : path);  // One cost is enough.
      table.add_column(head_of_metric(metrics[metric]), designs,
                       [&](const auto* design) { return mean(*design, metric); });
    }
    const std::size_t asked = table.heads.size();
    add_key_columns(table, rows_of(designs).rows(), shown, study_->currency);
    add_spare_columns(table, asked, study_->currency);
    table.add_words("result", designs, [&](const study::Design* design) {
      std::string text = study_->fault_of(*design);
      if (text.empty())
        text = rank_of(*design) < RankPlace::worse ? name_of(rank_of(*design)) : study_->verdict_on(*design);
      return design->has_all_seeds || design->runs.empty()
                 ? text
                 : fmt::format("{} ({})", text, plural(design->runs.size(), "seed"));
    });
    return table;
  }

  // Such as "36 s: 0.07 EUR", for the limit that is looser by this share.
  [[nodiscard]] Clause effect_of_limit(std::size_t index, double share) const {
    const study::Requirement& requirement = goal_->requirements[index];
    const study::Goal changed = goal_->loosened(index, share);
    const double limit = changed.requirements[index].condition.limit;
    if (limit == requirement.condition.limit || !range_of(figure_of(requirement.figure.path).unit).contains(limit))
      return {};
    const std::string& path = requirement.figure.path;
    const std::string text =
        with_currency(format_beside_limit(path, limit, requirement.condition.limit), path, study_->currency);
    const auto best = share > 0 ? study_->trade_offs[index].looser : study_->trade_offs[index].tighter;
    if (!best) return say("{}: not met", text);
    if (best == study_->result.chosen) return say("{}: no change", text);
    return say("{}: {}", text, mean(study_->result.designs[*best], goal_->objective.metric));
  }

  [[nodiscard]] ResultTable table_of_limits() const {
    std::vector<std::size_t> written;
    for (std::size_t i = 0; i < goal_->requirements.size(); ++i)
      if (!goal_->requirements[i].is_implied) written.push_back(i);
    ResultTable table{.topic = "limit", .caption = head_of_figure(goal_->objective.path) + " with another limit"};
    table.add_words("condition", written, [&](std::size_t i) { return goal_->requirements[i].text; });
    table.add_words("binds", written, [&](std::size_t i) { return study_->trade_offs[i].binds ? "yes" : "no"; });
    table.add_column("a tenth tighter", written, [&](std::size_t i) { return effect_of_limit(i, -study::kLimitStep); });
    table.add_column("a tenth looser", written, [&](std::size_t i) { return effect_of_limit(i, study::kLimitStep); });
    return table;
  }

  [[nodiscard]] std::string unlucky_designs() const {
    std::vector<std::string> names;
    for (const study::Design* design : ranked_)
      if (has_ended_ && study::sample_of(*goal_, *design).may_hold()) names.push_back(study_->name_of(*design));
    return unlucky_candidates(names, "repetitions");
  }

  [[nodiscard]] Clause verdict() const {
    const char* const so_far = has_ended_ ? "" : " so far";
    if (study_->stored_answer) return verdict_without_answer(*study_, "design");
    if (!study_->chosen) return say("No design has a result{}.", so_far);
    if (study_->result.is_share_refuted())
      return say("No design that was tried meets all conditions{}. {}", in_runs_words(*goal_),
                 closest_to_share(*study_));
    if (!study_->is_met())
      return say("No design that was tried{} meets all conditions{}. Closest: `{}`, which {}.{}", so_far,
                 in_runs_words(*goal_), study_->name_of(chosen()), study_->fault_of(chosen()), unlucky_designs());
    const study::DesignCheck* const best = study_->result.best_check();
    const bool is_safer = best != nullptr && best != &study_->result.checks.front() && best->doubts.is_confirmed();
    Designs meeting{&chosen()};
    std::map<RankPlace, std::vector<std::string>> names;
    for (const study::Design* design : ranked_)
      if (is_rival(*design)) names[rank_of(*meeting.emplace_back(design))].push_back(study_->name_of(*design));
    const char* const within = is_safer ? " safely within the conditions" : " within the conditions";
    return say(
        "{} {}{}{}: `{}`{}, {}{}{}", goal_->direction == study::PlanGoal::least ? "Lowest" : "Highest",
        head_of_figure(goal_->objective.path), goal_->requirements.empty() ? "" : within + in_runs_words(*goal_),
        so_far, study_->name_of(chosen()), as_in_config(*study_->sweep, chosen().changes),
        mean(chosen(), goal_->objective.metric), rows_of(meeting).harms_of_first(asked_),
        close_rivals(names[RankPlace::tie], names[RankPlace::undecided], chosen().estimate(goal_->objective.metric)));
  }

  void add_facts() {
    constexpr FindingRank kRow = FindingRank::line;
    if (!study::objective_in_flop(*study_->sweep).empty())
      basis("measure", say("The shards of these designs may hold different work, so they are compared by `{}`.",
                           goal_->objective.path));
    if (const std::uint64_t aggregators = study_->chosen ? study_->aggregators() : 0; study_->chosen)
      findings_.add(
          "machines", kRow,
          say("{}{} for {}", plural(study_->servers, "server"),
              aggregators > 0 ? " and " + plural(aggregators, "aggregator") : "", plural(study_->miners, "miner")));
    add_implied_conditions(findings_, *study_);
    std::vector<std::string> ends;
    for (const std::size_t axis : study_->result.axes_at_end) ends.push_back(study_->sweep->axes()[axis].name);
    findings_.add("range", kRow, listed_words(ends), "at an end of its range");
    const auto failed = std::ranges::count_if(
        ranked_, [&](const auto* design) { return !design->runs.empty() && !study::criteria_of(*goal_, *design); });
    if (failed > 0) findings_.add("failures", kRow, plural(static_cast<std::uint64_t>(failed), "design"), "no result");
    const auto refused = std::ranges::find_if(ranked_, [](const auto* design) { return !design->refusal.empty(); });
    if (refused != ranked_.end())
      findings_.add("skipped", kRow,
                    say("{} that the config refuses, such as `{}` ({})", plural(study_->skipped_count(), "design"),
                        study_->name_of(**refused), (*refused)->refusal));
  }

  void warn_of_adversities() try {
    const experiment::ExperimentConfig config = study_->sweep->config_with(chosen().changes);
    for (const config::Axis& axis : study_->sweep->axes())
      if (axis.points.size() > 1 && is_adversity(axis.points.front().changes.front().path, config))
        findings_.add_warning(
            "chosen_adversity",
            say("nobody can choose `{}`, but the answer takes the value that suits the goal; to prepare for "
                "the worst case, give this axis only its worst value",
                axis.name));
  } catch (const UserError&) {  // A file of the config may be gone.
  }

  const DesignStudy* study_;
  const study::Goal* goal_;
  Designs ranked_ = study_->ranked();
  std::vector<std::string> asked_ = study_->asked_paths();
  bool has_ended_ = study_->has_ended();
  Findings findings_{fmt::format("{}: {} tried in {}, {}", study_->is_plan ? "plan" : "sweep",
                                 plural(ranked_.size() - study_->skipped_count(), "design"),
                                 plural(study_->run_count(), "run"),
                                 sample_of_seeds(study_->sweep->sweep_config().repetitions))};
};

}  // namespace

Findings findings_of(const DesignStudy& designs) {
  return designs.field != nullptr ? findings_of_field(designs) : DesignFindings{designs}.find();
}

}  // namespace stakemine::report
