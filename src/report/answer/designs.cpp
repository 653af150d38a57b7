// SPDX-License-Identifier: Apache-2.0
#include "report/answer/designs.hpp"

#include "stakemine/report/metrics.hpp"

#include "experiment/summary/cost.hpp"
#include "report/answer/goal.hpp"
#include "report/answer/verdicts.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/sweep_check.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// If runs are missing, as in the journals from before 0.10.0, the ruling on the others stands.
void check_cells_of_goal(const SweepReport& report, study::SearchRuns& runs, DesignStudy& designs) {
  const auto fill = [&](std::size_t cell, study::Design& design, study::SeedRange seeds, study::Hardware hardware) {
    const study::RunRequest request = study::check_request(*report.sweep, cell, seeds, hardware);
    if (!runs.prepare({&request, 1})) return false;
    for (const auto& [number, trial] : request.runs)
      design.runs.push_back(designs.goal.layout.view(*runs.find(number), trial.seed));
    return true;
  };
  const auto config = [&](std::size_t cell) { return report.sweep->config(cell); };
  const std::uint64_t seeds = report.sweep->sweep_config().repetitions;
  const study::DesignTools tools{
      .config = config, .fill = fill, .long_runs = study::varies_rounds(report.sweep->axes()) ? nullptr : &runs};
  (void)study::check_designs(designs.goal, {seeds, seeds}, tools, designs.result);
}

std::vector<study::Design> designs_of_cells(const SweepReport& report, const study::RecordLayout& layout) {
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
      design.runs.emplace_back(layout.view(record, trial.seed)).row = row;
      design.has_all_seeds = design.runs.size() == sweep.sweep_config().repetitions;
    }
    ++row;
  }
  return cells;
}

}  // namespace

std::uint64_t DesignStudy::run_count() const {
  std::uint64_t count = 0;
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
  std::vector<std::string> paths{goal.objective.path};
  for (const study::Requirement& requirement : goal.requirements)
    if (!requirement.is_implied) paths.push_back(requirement.figure.path);
  return paths;
}

std::string DesignStudy::fault_of(const study::Design& design, const study::Design* peer) const {
  if (!design.refusal.empty()) return "is skipped: " + design.refusal;
  for (const study::RunView& run : design.runs)
    if (!has_worked(run))
      return run.failure.empty() ? std::string{outcome_words(run.judgement.outcome)} : "failed: " + run.failure;
  const std::optional<study::Criteria> criteria = study::criteria_of(goal, design);
  if (!criteria) {
    if (design.runs.empty()) return "has no run yet";
    std::string lacking = goal.objective.name;
    for (const study::Requirement& requirement : goal.requirements)
      if (!design.mean(requirement.figure.metric)) lacking = requirement.figure.name;
    return "has no " + lacking;
  }
  std::vector<std::size_t> misses = study::missed_requirements(goal, *criteria);
  if (const auto of_peer = peer != nullptr ? study::criteria_of(goal, *peer) : std::nullopt)
    for (const std::size_t shared : study::missed_requirements(goal, *of_peer))
      if (misses.size() > 1) std::erase(misses, shared);
  std::vector<std::string> texts;
  for (const std::size_t missed : misses)
    texts.push_back(goal.requirements[missed].text +
                    (goal.requirements[missed].work ? " with " + format_loss((*criteria)[missed + 1]) : ""));
  return texts.empty() ? "" : "misses " + listed_words(texts);
}

// Only the check under new seeds makes a study pass over a better design that has all seeds and meets the goal.
std::string_view DesignStudy::verdict_on(const study::Design& design) const {
  const study::Standing standing = study::standing_of(goal, design);
  if (!standing.meets()) return "misses";
  if (!design.has_all_seeds) return "meets, but lacks seeds";
  if (&design == &chosen_design()) return "chosen";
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

void complete_study(DesignStudy& designs) {
  if (!designs.result.chosen) return;
  designs.chosen = study::criteria_of(designs.goal, designs.chosen_design());
  if (designs.chosen && designs.is_met()) designs.trade_offs = study::trade_offs_of(designs.goal, designs.result);
  const auto make_config = [&, cell = *designs.result.chosen] {
    return designs.is_plan ? designs.sweep->config_with(designs.chosen_design().changes) : designs.sweep->config(cell);
  };
  const experiment::ExperimentConfig config = make_config();
  designs.currency = config.prices ? config.prices->currency : "";
  designs.servers = experiment::hub_of_config(config).servers.value_or(1);
  designs.miners = config.miner_count();
  designs.due_rounds = config.stop_when ? 0 : config.rounds;
  for (const std::string& path : designs.asked_paths())
    if (designs.caveat.empty()) designs.caveat = why_unfit(path, make_config, designs.sweep->axes());
}

DesignStudy designs_of_sweep(const SweepReport& report, study::SearchRuns* runs) {
  DesignStudy designs{.sweep = report.sweep, .goal = read_goal(*report.sweep), .metrics = report.result.measures};
  designs.result.designs = designs_of_cells(report, designs.goal.layout);
  study::find_most_work(designs.goal, designs.result.designs);
  designs.result.chosen = study::best_design(designs.goal, designs.result.designs);
  if (study::SearchRuns stored{report.check_records};
      report.is_complete && study::standing_of(designs.goal, designs.chosen_design()).meets())
    check_cells_of_goal(report, runs != nullptr ? *runs : stored, designs);
  complete_study(designs);
  if (report.is_complete)
    designs.result.outcome = designs.is_met() ? study::PlanOutcome::found : study::PlanOutcome::out_of_reach;
  return designs;
}

}  // namespace stakemine::report
