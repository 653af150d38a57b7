// SPDX-License-Identifier: Apache-2.0
#include "report/answer/designs.hpp"

#include "stakemine/report/metrics.hpp"

#include "experiment/summary/cost.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/goal.hpp"
#include "report/answer/verdicts.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/cell_check.hpp"
#include "study/judge/single_runs.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

std::vector<study::Design> designs_of_cells(const SweepReport& report, const study::StudyMetrics& metrics) {
  const study::Sweep& sweep = *report.sweep;
  std::vector<study::Design> cells;
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell)
    cells.push_back({.labels = report.result.cells[cell], .changes = sweep.axis_changes(cell)});
  std::uint64_t row = 0;
  for (const study::TrialRecord& record : report.result.records) {
    const study::Trial& trial = report.result.trials[record.trial];
    study::Design& design = cells[trial.cell];
    if (!record.failure.empty() && sweep.skips(trial.cell)) {
      design.refusal = sweep.refusal_of(design.changes);
    } else {
      design.runs.emplace_back(metrics.view(record, trial.seed)).row = row;
      design.has_all_seeds = design.runs.size() == sweep.sweep_config().repetitions;
    }
    ++row;
  }
  return cells;
}

// Says why a design has no criteria.
std::string lack_of_result(const study::Goal& goal, const study::Design& design) {
  if (!design.refusal.empty()) return "is skipped: " + design.refusal;
  if (design.runs.empty()) return "has no run yet";
  for (const study::RunView& run : design.runs)
    if (!has_worked(run))
      return run.failure.empty() ? std::string{outcome_words(run.judgement.outcome)} : "failed: " + run.failure;
  std::string lacking = goal.objective.name;
  for (const study::Requirement& requirement : goal.requirements)
    if (!design.mean(requirement.figure.metric)) lacking = requirement.figure.name;
  return "has no " + lacking;
}

// Names a missed requirement. The mean does not show how many runs miss it, and no column shows the missing work.
std::string missed_requirement(const study::Goal& goal, const study::Design& design, std::size_t index, double figure) {
  const study::Requirement& requirement = goal.requirements[index];
  if (requirement.work) return requirement.text + " with " + format_loss(figure);
  if (!goal.in_runs) return requirement.text;
  const study::RunShare share = study::runs_that_hold(requirement, design);
  return fmt::format("{} in {} of {}", requirement.text, format_count(share.misses()), plural(share.runs, "run"));
}

}  // namespace

std::uint64_t DesignStudy::run_count() const {
  std::uint64_t count = other_runs.runs.size();
  for (const study::Design& design : result.designs) count += design.runs.size();
  for (const study::DesignCheck& check : result.checks)
    count += check.design.runs.size() + check.slower.runs.size() + check.long_limits.runs.size();
  return count;
}

std::uint64_t DesignStudy::skipped_count() const {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(result.designs, [](const study::Design& design) { return !design.refusal.empty(); }));
}

std::uint64_t DesignStudy::aggregators() const {
  const std::optional<std::size_t> metric = metric_of("tree/aggregators");
  return metric ? static_cast<std::uint64_t>(std::llround(chosen_design().mean(*metric).value_or(0))) : 0;
}

std::optional<std::size_t> DesignStudy::metric_of(std::string_view path) const {
  const std::vector<study::MetricConfig>& all = sweep->sweep_config().metrics;
  const auto found = std::ranges::find(all, path, figure_path_of);
  return found == all.end() ? std::nullopt : std::optional{static_cast<std::size_t>(found - all.begin())};
}

std::vector<config::Override> DesignStudy::changes_of(const study::Design& design) const {
  return sweep->all_changes(design.changes);
}

std::string DesignStudy::name_of(const study::Design& design) const {
  if (field != nullptr) return design.labels.front();
  std::string text;
  for (std::size_t i = 0; i < design.labels.size(); ++i)
    text += fmt::format("{}{} = {}", i == 0 ? "" : ", ", sweep->axes()[i].name, design.labels[i]);
  return text.empty() ? "the only cell" : text;
}

std::vector<const study::Design*> DesignStudy::ranked() const {
  std::vector<std::pair<study::Standing, const study::Design*>> standings;
  standings.reserve(result.designs.size());
  for (const study::Design& design : result.designs) standings.emplace_back(study::standing_of(goal, design), &design);
  std::ranges::sort(standings);
  std::vector<const study::Design*> designs(standings.size());
  std::ranges::transform(standings, designs.begin(), [](const auto& entry) { return entry.second; });
  return designs;
}

std::vector<std::string> DesignStudy::asked_paths() const {
  std::vector<std::string> paths;
  if (field == nullptr) paths.push_back(goal.objective.path);
  for (const study::Requirement& requirement : goal.requirements)
    if (!requirement.is_implied) paths.push_back(requirement.figure.path);
  return paths;
}

std::string DesignStudy::fault_of(const study::Design& design) const {
  const std::optional<study::Criteria> criteria = study::criteria_of(goal, design);
  if (!criteria) return lack_of_result(goal, design);
  std::vector<std::string> texts;
  for (const std::size_t missed : study::missed_requirements(goal, *criteria))
    texts.push_back(missed_requirement(goal, design, missed, (*criteria)[missed + 1]));
  return texts.empty() ? "" : "misses " + listed_words(texts);
}

std::string DesignStudy::fault_with_figures(const study::Design& design, const study::Design* peer) const {
  const std::optional<study::Criteria> criteria = study::criteria_of(goal, design);
  if (!criteria) return lack_of_result(goal, design);
  std::vector<std::size_t> misses = study::missed_requirements(goal, *criteria);
  if (const auto of_peer = peer != nullptr ? study::criteria_of(goal, *peer) : std::nullopt)
    for (const std::size_t shared : study::missed_requirements(goal, *of_peer))
      if (misses.size() > 1) std::erase(misses, shared);

  std::vector<std::string> texts;
  for (const std::size_t missed : misses) {
    const study::Requirement& requirement = goal.requirements[missed];
    const double figure = (*criteria)[missed + 1];
    texts.push_back(missed_requirement(goal, design, missed, figure));
    if (!requirement.is_implied && !goal.in_runs)
      texts.back() += " with " + format_beside_limit(requirement.figure.path, figure, requirement.condition.limit);
  }
  return texts.empty() ? "" : "misses " + listed_words(texts);
}

// Only the check under new seeds makes a study pass over a better design that has all seeds and meets the goal.
std::string_view DesignStudy::verdict_on(const study::Design& design) const {
  const study::Standing standing = study::standing_of(goal, design);
  if (!standing.meets()) return "misses";
  if (!design.has_all_seeds) return "meets, but lacks seeds";
  if (!result.chosen) return "meets";
  if (result.is_share_refuted()) return kOnlyInSearch;
  if (is_chosen(design)) return "chosen";
  const bool has_failed = result.check_of(static_cast<std::size_t>(&design - result.designs.data())) != nullptr;
  return has_failed || standing < study::standing_of(goal, chosen) ? kTooClose : "meets";
}

std::vector<std::size_t> DesignStudy::telling_requirements() const {
  std::vector<std::size_t> telling;
  for (std::size_t i = 0; i < goal.requirements.size(); ++i) {
    const auto falls_short = [&](const study::Design& design) {
      const std::optional<study::Criteria> criteria = study::criteria_of(goal, design);
      return criteria && (*criteria)[i + 1] > 0;
    };
    if (i == 0 || !goal.requirements[i].work || std::ranges::any_of(result.designs, falls_short)) telling.push_back(i);
  }
  return telling;
}

std::vector<PlanStep> steps_of_plan(const DesignStudy& designs) {
  std::vector<PlanStep> steps;
  for (const study::Design& design : designs.result.designs) steps.push_back({&design, kSearchStep});
  for (const study::DesignCheck& check : designs.result.checks)
    steps.insert(steps.end(),
                 {{&check.design, "check"}, {&check.slower, "slower"}, {&check.long_limits, "slower, long limits"}});
  steps.push_back({&designs.other_runs, "unknown"});
  return steps;
}

void complete_study(DesignStudy& designs) {
  if (!designs.result.chosen) return;
  designs.chosen = study::criteria_of(designs.goal, designs.chosen_design());
  if (!designs.chosen) return;
  if (designs.field == nullptr && designs.is_met())
    designs.trade_offs = study::trade_offs_of(designs.goal, designs.result);
  const auto make_config = [&, cell = *designs.result.chosen] {
    return designs.is_plan ? designs.sweep->config_with(designs.chosen_design().changes) : designs.sweep->config(cell);
  };
  const experiment::ExperimentConfig config = make_config();
  designs.currency = config.prices ? config.prices->currency : "";
  designs.servers = experiment::hub_of_config(config).servers.value_or(1);
  designs.miners = config.miner_count();
  for (const std::string& path : designs.asked_paths())
    if (designs.caveat.empty()) designs.caveat = why_unfit(path, make_config, designs.sweep->axes());
}

DesignStudy designs_of_sweep(const SweepReport& report, study::SearchRuns* runs) {
  DesignStudy designs{.sweep = report.sweep, .goal = read_goal(*report.sweep), .metrics = report.result.measures};
  designs.result.designs = designs_of_cells(report, designs.goal.metrics);
  study::choose_cell(designs.goal, designs.result);
  study::SearchRuns stored{report.check_records};
  if (report.is_complete)
    study::check_cells_of_goal(*report.sweep, designs.goal, runs != nullptr ? *runs : stored, designs.result);
  complete_study(designs);
  return designs;
}

}  // namespace stakemine::report
