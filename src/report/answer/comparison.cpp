// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/difference.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/key_columns.hpp"
#include "report/answer/run_topics.hpp"
#include "report/text/judgement_words.hpp"
#include "study/random_draws.hpp"
#include "study/useful_work.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::Judgement;

std::vector<ConfigDifference> effective_differences(const std::vector<StoredRun>& runs) {
  std::vector<const config::Value*> configs;
  for (const StoredRun& run : runs) configs.push_back(&run.config);
  std::vector<ConfigDifference> differences = config_differences(configs);
  std::erase_if(differences, [](const ConfigDifference& one) { return !one.changes_results; });
  return differences;
}

// Runs of different tasks have only their time in common.
std::vector<Judgement> common_judgements(const std::vector<StoredRun>& runs) {
  std::vector<Judgement> judgements;
  for (const StoredRun& run : runs) judgements.push_back(experiment::judge(run.result.summary));
  const experiment::Measure first = judgements.front().measure;
  if (std::ranges::all_of(judgements, [&](const Judgement& one) { return one.measure == first; })) return judgements;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    judgements[run].measure = experiment::Measure::time;
    judgements[run].value = runs[run].result.summary.virtual_time_s;
  }
  return judgements;
}

// [runs] whether a run does too little useful work to be the fastest (study/useful_work.hpp).
std::vector<bool> runs_with_less_work(const std::vector<StoredRun>& runs) {
  std::vector<std::vector<std::string>> paths;
  for (const ConfigDifference& one : effective_differences(runs)) paths.push_back(config::pointer_tokens(one.pointer));
  std::vector<study::JudgedFigure> figures{{"virtual_time_s"}};
  const auto reaches_stop = [](const StoredRun& run) {
    return run.result.summary.stop_when && run.result.summary.stop_when->reached;
  };
  if (std::ranges::all_of(runs, reaches_stop)) figures.push_back({"stop_when/reached"});
  const bool all_have_flop =
      std::ranges::all_of(runs, [](const StoredRun& run) { return run.result.summary.useful_flop.has_value(); });
  std::vector<bool> does_less(runs.size());
  for (const study::WorkMeasure& measure : study::implied_measures(figures, study::problem_size_of(paths))) {
    const auto work = [&](const StoredRun& run) {
      study::RunWork done = study::work_of(run.result.summary);
      if (!all_have_flop) done.useful_flop = 0;
      return measure.of(done);
    };
    double most = 0;
    for (const StoredRun& run : runs)
      if (experiment::judge(run.result.summary).is_usable()) most = std::max(most, work(run));
    for (std::size_t i = 0; i < runs.size(); ++i)
      does_less[i] = study::shortfall_of(work(runs[i]), most) > study::kToleratedShortfall;
  }
  return does_less;
}

// Appends the figures that are no key figures, but in which these runs differ.
void add_differing_columns(const std::vector<StoredRun>& runs, ResultTable& table) {
  std::vector<JudgedRun> judged;
  for (const StoredRun& run : runs) judged.emplace_back(run.result);
  const auto add_if_different = [&](const char* path) {
    const auto text = [&](const JudgedRun& run) { return run.at(path).text; };
    const bool differs = std::ranges::adjacent_find(judged, std::not_equal_to{}, text) != judged.end();
    if (differs) table.add_column(figure_of(path).label, judged, text);
    return differs;
  };
  for (const char* path : {"rounds", "virtual_time_s"}) add_if_different(path);
  if (!judged.front().has_model() && !add_if_different("useful_shards")) add_if_different("useful_flop");
  const auto is_rule_of_pay = [](const ConfigDifference& one) { return one.pointer.starts_with("/incentives"); };
  if (std::ranges::none_of(judged, &JudgedRun::is_about_pay) &&
      std::ranges::none_of(effective_differences(runs), is_rule_of_pay))
    return;
  for (const char* path : {"consensus/honest_share", "consensus/validators_share", "splitting/0/pay/gain"})
    add_if_different(path);
  // The coefficient counts identities, so it says little about owners that have several.
  if (std::ranges::all_of(judged, [](const JudgedRun& run) { return run.summary.splitting.empty(); }))
    add_if_different("rewards/gini");
}

// A config that cannot be read again, such as one with Python functions, may have random draws.
bool depends_on_seed(const StoredRun& run) try {
  return !run.config_text.empty() &&
         study::has_random_draws(experiment::read_config_text(run.config_text, "config.json", run.directory));
} catch (const UserError&) {
  return true;
}

std::string best_of_runs(const std::vector<StoredRun>& runs, const std::vector<RowRuns>& rows) {
  const std::vector<Judgement> judgements = common_judgements(runs);
  const bool by_time = judgements.front().measure == experiment::Measure::time;
  const ResultFigure figure = figure_of(path_of(judgements.front().measure));
  if (const auto differences = effective_differences(runs);
      differences.size() == 1 && differences.front().pointer == "/seed") {
    std::vector<study::Observation> values;
    for (const Judgement& one : judgements)
      values.push_back({one.outcome == experiment::Outcome::diverged ? NAN : one.value.value_or(NAN), values.size()});
    return fmt::format("Mean {} of {}: {}.", figure.label, plural(runs.size(), "seed"),
                       mean_text(figure.path, values, runs.size()));
  }
  const std::vector<bool> does_less = by_time ? runs_with_less_work(runs) : std::vector<bool>(runs.size());
  std::vector<std::size_t> order;
  for (std::size_t run = 0; run < runs.size(); ++run)
    if (judgements[run].is_usable() && judgements[run].value && !does_less[run]) order.push_back(run);
  if (order.empty()) return "None of these runs has a usable result.";
  std::ranges::stable_sort(order, ranks_before, [&](std::size_t run) { return judgements[run]; });
  const Judgement& best = judgements[order.front()];
  std::vector<RowRuns> rivals;
  std::vector<std::string> tied, undecided;
  for (const std::size_t run : std::span{order}.subspan(1)) {
    rivals.push_back(rows[run]);
    if (std::abs(*judgements[run].value - *best.value) <= study::kLeastDifference * *best.value) {
      tied.push_back(rows[run].name);
    } else if (by_time ? depends_on_seed(runs[order.front()]) || depends_on_seed(runs[run])
                       : !is_clearly_better(best, judgements[run])) {
      undecided.push_back(rows[run].name);
    }
  }
  const auto others = [](const char* start, const std::vector<std::string>& names) {
    constexpr std::size_t kMostNamed = 3;
    if (names.empty()) return std::string{};
    return start + (names.size() > kMostNamed ? plural(names.size(), "other") : listed_words(names));
  };
  return fmt::format("{} {}{}: {}, {}{}{}{}.", figure.better == Better::higher ? "Highest" : "Lowest", figure.label,
                     std::ranges::count(does_less, true) > 0 ? " of the runs with the most useful work" : "",
                     rows[order.front()].name, format_result(figure.path, *best.value),
                     harms_of(rows[order.front()], rivals, by_time ? "round_s" : figure.path),
                     others("; tied with ", tied), others("; one seed leaves it undecided against ", undecided));
}

}  // namespace

Findings findings_of(const std::vector<StoredRun>& runs, const std::vector<std::string>& names) {
  std::set<std::string> currencies;
  for (const StoredRun& run : runs)
    if (run.result.summary.cost) currencies.insert(run.result.summary.currency);
  std::vector<study::TrialRecord> records;
  for (const StoredRun& run : runs) {
    constexpr std::uint32_t kFirstWithDestroyedWork = 7;
    std::erase_if(records.emplace_back(record_of(run.result)).key_figures, [&](const auto& figure) {
      if (figure.path == "cost/total") return currencies.size() > 1;  // Such costs cannot be compared.
      return figure.path == "destroyed_work" && run.manifest.results_version < kFirstWithDestroyedWork;
    });
  }
  std::vector<RowRuns> rows;
  std::vector<Clause> folders;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    rows.push_back({"`" + names[run] + "`", {&records[run]}});
    folders.emplace_back(runs[run].directory == names[run] ? "" : runs[run].directory.string());
  }
  ResultTable table{.topic = "runs"};
  table.add_column("run", {names.begin(), names.end()});
  add_key_columns(table, rows, {}, currencies.size() == 1 ? *currencies.begin() : "");
  if (currencies.size() > 1)
    table.add_column(figure_of("cost/total").label, runs, [](const StoredRun& run) {
      const experiment::Summary& summary = run.result.summary;
      return summary.cost ? with_currency(format_result("cost/total", summary.cost->total), "cost/total", summary.currency) : "";
    });
  std::vector<std::optional<double>> ratios;
  const std::vector<double> first_s = key_values(rows.front(), "round_s");
  for (const RowRuns& row : rows) {
    const std::vector<double> own_s = key_values(row, "round_s");
    ratios.push_back(own_s.empty() || first_s.empty() ? std::nullopt : std::optional{own_s.front() / first_s.front()});
  }
  table.add_ratios(figure_of("round_s").label, "ratio to first", ratios);
  add_differing_columns(runs, table);
  table.add_column("folder", std::move(folders));
  Findings findings{plural(runs.size(), "run") + ", one seed each"};
  findings.add(std::move(table));
  add_notes(findings, rows);
  const auto digest = [](const StoredRun& run) { return run.result.summary.digest; };
  const bool are_same = std::ranges::adjacent_find(runs, std::not_equal_to{}, digest) == runs.end();
  findings.add("runs", FindingRank::answer,
               are_same ? "These runs are the same: every event in them is equal." : best_of_runs(runs, rows));
  return findings;
}

Answer answer_of(const std::vector<StoredRun>& runs, const std::vector<std::string>& names) {
  return findings_of(runs, names).answer();
}

}  // namespace stakemine::report
