// SPDX-License-Identifier: Apache-2.0
#include "report/results/sweep_advice.hpp"

#include "stakemine/core/error.hpp"

#include "input/json/json.hpp"
#include "report/answer/designs.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/answer/verdicts.hpp"

#include <algorithm>
#include <cmath>
#include <tuple>

namespace stakemine::report {
namespace {

// Two runs under one seed.
struct RunPair {
  std::uint64_t from = 0, to = 0, repetition = 0;  // `from` and `to` are cells
  std::string metric;
  double before = 0, after = 0;
};

// A plain run has no target, and its summary no single rounds. The measure that fits the task stands in for these.
std::optional<RunPair> pair_of(const JudgedSweep& judged, std::uint64_t from, std::uint64_t to,
                               std::uint64_t repetition) {
  const JudgedSweep::Trial &worse = judged.trial(from, repetition), &better = judged.trial(to, repetition);
  if (judged.figure().path.starts_with("useful_flop") && worse.value && better.value && !better.is_failed)
    return RunPair{from, to, repetition, judged.figure().path, *worse.value, *better.value};
  const study::MetricConfig& metric = judged.sweep().sweep_config().metrics.front();
  const bool in_summary =
      !figure_path_of(metric).starts_with("rounds.csv/") && !judged.needs_target() && judged.replacement().empty();
  const auto before = in_summary ? worse.first_metric : worse.judgement.value;
  const auto after = in_summary ? better.first_metric : better.judgement.value;
  if (!before || !after || better.is_failed || (!in_summary && worse.judgement.measure != better.judgement.measure))
    return std::nullopt;
  return RunPair{.from = from,
                 .to = to,
                 .repetition = repetition,
                 .metric = in_summary ? figure_path_of(metric) : std::string{path_of(better.judgement.measure)},
                 .before = *before,
                 .after = *after};
}

// With one seed, a sweep still names the best value. The caveat of its advice says what that rests on.
bool is_guess_against(const Ranking& ranking, const SweepOption& rival) {
  return rival.place == RankPlace::undecided && ranking.seeds == 1;
}

// Returns the first pair in which the chosen value does better. A pair with finite numbers is preferred, and then one
// that starts from the value of the baseline, and then one that has its other values too.
std::optional<RunPair> telling_pair(const JudgedSweep& judged, const Ranking& ranking) {
  const study::Sweep& sweep = judged.sweep();
  const std::vector<std::uint64_t>& cells = ranking.settings;
  std::vector<std::uint64_t> rejected;
  for (const SweepOption& option : ranking.ranked)
    if (option.place >= RankPlace::worse || is_guess_against(ranking, option)) rejected.push_back(option.cell);
  const std::uint64_t baseline = cell_on_axes(sweep, sweep.baseline_cell(), ranking.axes);
  std::optional<RunPair> best;
  std::tuple<bool, bool, bool, bool> best_merit;
  for (const std::uint64_t cell : rejected) {
    for (std::uint64_t trial = 0; trial < cells.size() * judged.repetitions(); ++trial) {
      const std::uint64_t first = cells[trial / judged.repetitions()], repetition = trial % judged.repetitions();
      auto pair = pair_of(judged, first + cell, first + ranking.best().cell, repetition);
      if (!pair) continue;
      const JudgedSweep::Trial &worse = judged.trial(pair->from, repetition),
                               &better = judged.trial(pair->to, repetition);
      const bool gains =
          judged.figure().better == Better::higher ? better.value > worse.value : better.value < worse.value;
      const std::tuple merit{worse.is_failed || gains, std::isfinite(pair->before), cell == baseline,
                             first + baseline == sweep.baseline_cell()};
      if (best && merit <= best_merit) continue;
      best = std::move(pair);
      best_merit = merit;
    }
  }
  return best;
}

// Collects the changes that turn one resolved config into another.
void collect_changes(const config::Value& from, const config::Value& to, std::vector<std::string>& path,
                     std::vector<config::Override>& changes) {
  if (config::to_json(from) == config::to_json(to)) return;
  const auto type_of = [](const config::Value& object) {
    const config::Value* const type = object.find("type");
    return type == nullptr ? std::string{} : config::to_json(*type);
  };
  if (!from.is_object() || !to.is_object() || type_of(from) != type_of(to)) {
    changes.push_back({path, to});
    return;
  }
  const auto enter = [&](const std::string& key, const config::Value* before, const config::Value* after) {
    path.push_back(key);
    collect_changes(before != nullptr ? *before : config::Value{}, after != nullptr ? *after : config::Value{}, path,
                    changes);
    path.pop_back();
  };
  for (const config::Entry& entry : to.object()) enter(entry.key, from.find(entry.key), &entry.value);
  for (const config::Entry& entry : from.object())
    if (to.find(entry.key) == nullptr) enter(entry.key, &entry.value, nullptr);
}

// A resolved config spells out defaults that may depend on the axis, so the axis's own changes do not always suffice.
std::vector<config::Override> changes_between(const std::string& from, const std::string& to,
                                              const std::vector<config::Override>& of_axis) {
  try {
    if (experiment::resolved_text(experiment::read_config_text(from, "config.json", ".", of_axis)) == to)
      return of_axis;
  } catch (const UserError&) {  // They do not fit the spelt-out defaults.
  }
  std::vector<std::string> path;
  std::vector<config::Override> changes;
  collect_changes(config::parse_json(from, "config.json"), config::parse_json(to, "config.json"), path, changes);
  return changes;
}

std::string text_of_run(const study::Sweep& sweep, std::uint64_t cell, std::uint64_t repetition) {
  experiment::ExperimentConfig config = sweep.config(cell);
  config.seed = sweep.trial(cell * sweep.sweep_config().repetitions + repetition).seed;
  return experiment::resolved_text(config);
}

// Leads from the first run of the pair to the second. \param of_axes the changes that the chosen values make.
SweepAdvice advice_of_pair(const study::Sweep& sweep, const RunPair& pair, const std::vector<config::Override>& of_axes,
                           config::Value::Object details, const std::string& caveat) {
  if (!caveat.empty()) details.push_back({"caveat", caveat});
  const std::string base = text_of_run(sweep, pair.from, pair.repetition);
  const auto set = changes_between(base, text_of_run(sweep, pair.to, pair.repetition), of_axes);
  return {{advice_base_name(1), set, pair.metric, pair.before, pair.after, std::move(details)}, base};
}

// Leads from the baseline to the best cell that meets the goal. If the baseline has no result, it starts at that cell.
std::optional<SweepAdvice> advise_by_goal(const DesignStudy& designs) {
  if (!designs.is_met()) return std::nullopt;
  const study::Sweep& sweep = *designs.sweep;
  const study::Design& best = designs.chosen_design();
  const study::GoalFigure& objective = designs.goal.objective;
  const std::uint64_t to = designs.result.chosen.value_or(0);
  const study::Design& baseline = designs.result.designs[sweep.baseline_cell()];
  const bool has_result = baseline.has_all_seeds && study::criteria_of(designs.goal, baseline);
  const std::uint64_t from = has_result ? sweep.baseline_cell() : to;
  const double before = designs.result.designs[from].runs.front().values[objective.metric].value_or(0);
  const double after = best.runs.front().values[objective.metric].value_or(0);
  const config::Value::Object details{{"choice", designs.name_of(best)},
                                      {"chosen_by", figure_of(objective.path).label},
                                      {"mean", best.mean(objective.metric).value_or(0)},
                                      {"seeds", std::uint64_t{best.runs.size()}}};
  std::string caveat = designs.caveat;
  if (const auto* const check = designs.result.check_of(to); check != nullptr && check->doubts.is_transient)
    caveat = join_clauses({caveat, "it does not hold in longer runs"}, "; ").text;
  for (const study::RunView& run : best.runs)
    if (caveat.empty()) caveat = shut_out_note(run.notes);
  return advice_of_pair(sweep, {from, to, 0, objective.path, before, after}, best.changes, details, caveat);
}

}  // namespace

std::optional<SweepAdvice> advise(const SweepReport& report) {
  if (report.sweep->sweep_config().has_goal()) return advise_by_goal(designs_of_sweep(report));
  const JudgedSweep judged{report};
  const std::optional<Ranking> ranking = rank_choices(report, judged);
  if (!ranking || !ranking->unfit.empty()) return std::nullopt;
  const std::optional<RunPair> pair = telling_pair(judged, *ranking);
  if (!pair) return std::nullopt;
  const SweepOption& chosen = ranking->best();
  const config::Value::Object details{{"choice", chosen.name},
                                      {"chosen_by", judged.figure().label},
                                      {"mean", chosen.estimate.value},
                                      {"seeds", std::uint64_t{chosen.estimate.by_seed.size()}}};
  const study::RankingCheck check = check_of_sweep(report, judged, ranking);
  const bool is_refuted = check.doubts.ruling == study::Ruling::refuted;
  const bool lacks_margin = check.doubts.ruling == study::Ruling::no_margin;
  const bool is_guess = std::ranges::any_of(
      ranking->ranked, [&](const SweepOption& option) { return is_guess_against(*ranking, option); });
  const Clause caveat =
      join_clauses({ranking->harms.empty() ? "" : "the best mean" + ranking->harms, ranking->shut_out,
                    chosen.failures.failed > 0 ? failures_text(chosen.failures) : "",
                    is_refuted ? "refuted on new seeds" : "", is_guess ? "it rests on one seed" : "",
                    doubt_about(ranking->ranked), lacks_margin ? "its time limit loses work on slower hardware" : "",
                    check.longer.is_overtaken ? "another option is better in longer runs" : ""},
                   "; ");
  return advice_of_pair(*report.sweep, *pair, ranking->changes, details, caveat.text);
}

}  // namespace stakemine::report
