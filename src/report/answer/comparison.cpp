// SPDX-License-Identifier: Apache-2.0
#include "report/answer/comparison.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/difference.hpp"

#include "experiment/config/stop_condition.hpp"
#include "experiment/summary/chance_faults.hpp"
#include "experiment/summary/service_paths.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/key_columns.hpp"
#include "report/answer/run_topics.hpp"
#include "report/store/implied_defaults.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/useful_work.hpp"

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
  std::vector<ConfigDifference> differences = network_differences(configs);
  std::erase_if(differences, [](const ConfigDifference& one) { return !one.changes_results; });
  return differences;
}

// Holds the indices of the runs that share a row of the table.
using SeedGroup = std::vector<std::size_t>;

// Runs that differ only in their seed share a row, unless that would leave a single row.
std::vector<SeedGroup> seed_groups(const std::vector<StoredRun>& runs) {
  const std::vector<ConfigDifference> differences = effective_differences(runs);
  const auto is_seed = [](const ConfigDifference& one) { return one.pointer == "/seed"; };
  const bool may_group = !std::ranges::all_of(differences, is_seed) && std::ranges::any_of(differences, is_seed);
  std::vector<SeedGroup> groups;
  for (std::size_t run = 0; run < runs.size(); ++run) {
    const auto has_other_seed = [&](std::size_t other) {
      return std::ranges::all_of(differences, [&](const ConfigDifference& one) {
        return (one.values[run] != one.values[other]) == is_seed(one);
      });
    };
    const auto group = std::ranges::find_if(
        groups, [&](const SeedGroup& one) { return may_group && std::ranges::all_of(one, has_other_seed); });
    (group == groups.end() ? groups.emplace_back() : *group).push_back(run);
  }
  return groups;
}

// Names each group by the fields in which it differs from the others, or else by the folder of its first run.
std::vector<std::string> names_of_groups(const std::vector<StoredRun>& runs, const std::vector<SeedGroup>& groups) {
  std::vector<StoredRun> firsts(groups.size());
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::filesystem::path folder = (runs[groups[i].front()].directory / "").parent_path();
    firsts[i].directory =
        folder.string() + (groups[i].size() > 1 ? fmt::format(" and {} more", groups[i].size() - 1) : "");
    firsts[i].config = runs[groups[i].front()].config;
    firsts[i].config.set("seed", 0);
  }
  return names_of(firsts);
}

// Returns the mean of a figure in a group, or nothing if no run has it. \param value_of gives the value of a run.
template <class ValueOf>
Clause mean_in_group(const SeedGroup& group, std::string_view path, const ValueOf& value_of) {
  std::vector<study::Observation> values;
  for (const std::size_t run : group)
    if (const std::optional<double> value = value_of(run)) values.push_back({*value, run});
  return mean_text(path, values, group.size());
}

// Whether all runs stop at the same quality, and one has reached it.
bool race_to_target(const std::vector<StoredRun>& runs) {
  const auto stop = [](const StoredRun& run) { return run.result.summary.stop_when.value_or(experiment::StopReport{}); };
  const std::string target = stop(runs.front()).condition;
  return experiment::is_target(target) && std::ranges::any_of(runs, &experiment::StopReport::reached, stop) &&
         std::ranges::all_of(runs, [&](const StoredRun& run) { return stop(run).condition == target; });
}

bool reaches_stop(const StoredRun& run) {
  return run.result.summary.stop_when && run.result.summary.stop_when->reached;
}

bool all_have_flop(const std::vector<StoredRun>& runs) {
  return std::ranges::all_of(runs, [](const StoredRun& run) { return run.result.summary.useful_flop.has_value(); });
}

study::ProblemSize problem_size_of_runs(const std::vector<StoredRun>& runs) {
  std::vector<std::vector<std::string>> paths;
  for (const ConfigDifference& one : effective_differences(runs)) paths.push_back(config::pointer_tokens(one.pointer));
  return study::problem_size_of(paths);
}

bool are_services(const std::vector<StoredRun>& runs) {
  return std::ranges::all_of(runs, [](const StoredRun& run) { return run.result.summary.response_time.has_value(); });
}

// Returns the path of the figure by which the times of these runs can be compared. That is the whole time if all runs
// work towards a stop, the round time if their rounds have the same job, and otherwise the useful work per second.
// Services are compared by their response times.
std::string figure_of_equal_work(const std::vector<StoredRun>& runs) {
  if (are_services(runs)) return experiment::kP95ResponsePath;
  if (race_to_target(runs) || std::ranges::all_of(runs, reaches_stop)) return "virtual_time_s";
  if (problem_size_of_runs(runs) == study::ProblemSize::fixed) return "round_s";
  const bool counts_flop =
      std::ranges::all_of(runs, [](const StoredRun& run) { return run.result.summary.useful_flop > 0.0; });
  std::vector<double> jobs;
  for (const StoredRun& run : runs) {
    const study::RunWork work = study::work_of(run.result.summary);
    const double shards = work.assigned / std::max(1.0, work.rounds);
    jobs.push_back(counts_flop ? shards * work.flop_per_shard() : shards);
  }
  // Tolerate a small ratio, because shards of random lengths differ a little from run to run.
  constexpr double kToleratedRatio = 1.05;
  if (std::ranges::max(jobs) <= kToleratedRatio * std::ranges::min(jobs)) return "round_s";
  return counts_flop ? "useful_flop_rate" : "useful_rate";
}

// Also gives the figures that the folders of early releases lack. \param path from figure_of_equal_work().
std::optional<double> speed_of_run(const StoredRun& run, std::string_view path) {
  if (const std::optional<double> stored = JudgedRun{run.result}.number(path)) return *stored;
  if (path == experiment::kP95ResponsePath) return std::nullopt;  // It falls among lost requests.
  const study::RunWork work = study::work_of(run.result.summary);
  const double time_s = run.result.summary.virtual_time_s;
  if (path == "round_s") return time_s / std::max(1.0, work.rounds);
  if (path == "useful_flop_rate") return work.useful_flop_rate;
  return time_s > 0 ? work.useful / time_s : 0;
}

// Runs of different tasks have only their time in common.
std::vector<Judgement> common_judgements(const std::vector<StoredRun>& runs) {
  std::vector<Judgement> judgements;
  for (const StoredRun& run : runs) judgements.push_back(experiment::judge(run.result.summary));
  const experiment::Measure first = judgements.front().measure;
  const bool is_race = race_to_target(runs);
  const bool is_common = std::ranges::count(judgements, first, &Judgement::measure) == std::ssize(runs);
  if (!is_race && is_common && first != experiment::Measure::time) return judgements;
  const std::string path = figure_of_equal_work(runs);
  for (std::size_t run = 0; run < runs.size(); ++run) {
    judgements[run].measure = experiment::Measure::time;
    judgements[run].value = speed_of_run(runs[run], path);
    if (is_race && !runs[run].result.summary.stop_when->reached) judgements[run].value.reset();
  }
  return judgements;
}

// Returns the path of the figure that these common judgements have as their values.
std::string ranking_figure(const std::vector<StoredRun>& runs, const std::vector<Judgement>& judgements) {
  const experiment::Measure measure = judgements.front().measure;
  return measure == experiment::Measure::time ? figure_of_equal_work(runs) : std::string{path_of(measure)};
}

// [groups] whether a group does too little useful work to be the fastest (study/judge/useful_work.hpp).
std::vector<bool> groups_with_less_work(const std::vector<StoredRun>& runs, const std::vector<SeedGroup>& groups) {
  std::vector<study::JudgedFigure> figures{{figure_of_equal_work(runs)}};
  if (figures.front().path == "virtual_time_s") figures.push_back({"stop_when/reached"});
  const bool counts_flop = all_have_flop(runs);
  std::vector<bool> does_less(groups.size());
  std::vector<study::WorkMeasure> measures = study::implied_measures(figures, problem_size_of_runs(runs));
  const auto misses_ratings = [](const StoredRun& run) { return study::work_of(run.result.summary).missed_ratings > 0; };
  if (std::ranges::any_of(runs, misses_ratings)) measures.push_back(study::kMeasureOfRatings);
  for (const study::WorkMeasure& measure : measures) {
    const auto work = [&](const SeedGroup& group) {
      double sum = 0;
      for (const std::size_t run : group) {
        study::RunWork done = study::work_of(runs[run].result.summary);
        if (!counts_flop) done.useful_flop = 0;
        sum += measure.of(done);
      }
      return sum / static_cast<double>(group.size());
    };
    const auto is_usable = [&](std::size_t run) { return experiment::judge(runs[run].result.summary).is_usable(); };
    double most = 0;
    for (const SeedGroup& group : groups)
      if (std::ranges::all_of(group, is_usable)) most = std::max(most, work(group));
    for (std::size_t i = 0; i < groups.size(); ++i)
      does_less[i] = does_less[i] || experiment::is_excessive_loss(study::shortfall_of(work(groups[i]), most));
  }
  return does_less;
}

bool has_real_time(const StoredRun& run) {
  return run.result.summary.clock == "wall";
}

std::string label_among(const std::vector<StoredRun>& runs, std::string_view path) {
  return path == "virtual_time_s" && std::ranges::any_of(runs, has_real_time) ? "time" : figure_of(path).label;
}

// Appends the figures that are no key figures, but in which these runs differ.
void add_differing_columns(const std::vector<StoredRun>& runs, const std::vector<SeedGroup>& groups,
                           ResultTable& table) {
  std::vector<JudgedRun> judged;
  for (const StoredRun& run : runs) judged.emplace_back(run.result);
  const auto add_if_different = [&](const char* path) {
    const auto cell = [&](const SeedGroup& group) {
      return mean_in_group(group, path, [&](std::size_t run) { return judged[run].number(path); });
    };
    const auto text = [&](const SeedGroup& group) { return cell(group).text; };
    const bool differs = std::ranges::adjacent_find(groups, std::not_equal_to{}, text) != groups.end();
    if (differs) table.add_column(label_among(runs, path), groups, cell);
    return differs;
  };
  for (const char* path : {"rounds", "virtual_time_s"}) add_if_different(path);
  if (!judged.front().has_model() && !add_if_different("useful_shards")) add_if_different("useful_flop");
  if (const std::string path = ranking_figure(runs, common_judgements(runs)); path.ends_with("_rate"))
    add_if_different(path.c_str());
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
study::RunFacts facts_of_stored_run(const StoredRun& run) try {
  if (run.config_text.empty()) return {};
  const experiment::ExperimentConfig config =
      experiment::read_config_text(current_config_text(run), "config.json", run.directory);
  // A run's folder does not say which faults have struck.
  return study::facts_in(study::facts_to_store({}, config, run.result, experiment::no_strikes(config)));
} catch (const UserError&) {
  return {.has_random_draws = true};
}

// A row of the table, by the measure that all runs have.
struct JudgedRow {
  std::size_t row = 0;
  double failed_share = 0;
  study::FigureEstimate estimate{};  // of the runs that have a usable result
};

// Returns the rows that do enough work. Those that fail least come first, and among them the best one.
std::vector<JudgedRow> ranked_rows(const std::vector<StoredRun>& runs, const std::vector<SeedGroup>& groups,
                                   const std::vector<Judgement>& judgements, const std::vector<bool>& does_less) {
  const ResultFigure figure = figure_of(ranking_figure(runs, judgements));
  std::vector<JudgedRow> ranked;
  for (std::size_t row = 0; row < groups.size(); ++row) {
    std::vector<study::Observation> values;
    for (const std::size_t run : groups[row])
      if (const std::optional<double> value = judgements[run].value; value && judgements[run].is_usable())
        values.push_back({*value, runs[run].result.summary.seed, facts_of_stored_run(runs[run])});
    if (values.empty() || does_less[row]) continue;
    ranked.push_back({row, 1 - static_cast<double>(values.size()) / static_cast<double>(groups[row].size()),
                      study::estimate_figure(study::estimator_of(figure.path), values)});
  }
  std::ranges::stable_sort(ranked, {}, [&](const JudgedRow& one) {
    return std::pair{one.failed_share, figure.better == Better::higher ? -one.estimate.value : one.estimate.value};
  });
  return ranked;
}

std::string best_of_runs(const std::vector<StoredRun>& runs, const std::vector<SeedGroup>& groups,
                         const std::vector<RowRuns>& rows) {
  const std::vector<Judgement> judgements = common_judgements(runs);
  const bool by_time = judgements.front().measure == experiment::Measure::time;
  const ResultFigure figure = figure_of(ranking_figure(runs, judgements));
  if (by_time && std::ranges::any_of(runs, has_real_time) && !std::ranges::all_of(runs, has_real_time))
    return "Nothing is ranked: some of these times are real, and others are simulated.";
  if (const auto differences = effective_differences(runs);
      differences.size() == 1 && differences.front().pointer == "/seed") {
    std::vector<study::Observation> values;
    for (const Judgement& one : judgements)
      values.push_back({one.outcome == experiment::Outcome::diverged ? NAN : one.value.value_or(NAN), values.size()});
    return fmt::format("Mean {} of {}: {}.", label_among(runs, figure.path), plural(runs.size(), "seed"),
                       mean_text(figure.path, values, runs.size()).text);
  }
  const std::vector<bool> does_less = by_time ? groups_with_less_work(runs, groups) : std::vector<bool>(groups.size());
  const std::vector<JudgedRow> ranked = ranked_rows(runs, groups, judgements, does_less);
  if (ranked.empty()) return "None of these runs has a usable result.";
  const study::FigureEstimate& best = ranked.front().estimate;
  const std::size_t best_row = ranked.front().row;
  std::vector<RowRuns> rivals;
  std::vector<std::string> tied, undecided, failing, doubtful;
  for (const auto& [row, failed_share, estimate] : ranked) {
    if (failed_share > 0) failing.push_back(rows[row].name);
    if (failed_share > ranked.front().failed_share) continue;
    if (estimate.may_hide_rare_fault) doubtful.push_back(rows[row].name);
    if (row == best_row) continue;
    rivals.push_back(rows[row]);
    // Two single models can still be told apart by their test rows.
    const bool is_clear = !by_time && groups.size() == runs.size()
                              ? is_clearly_better(judgements[best_row], judgements[row])
                              : study::is_clearly_more(best, estimate) || study::is_clearly_more(estimate, best);
    if (std::abs(estimate.value - best.value) <= study::kLeastDifference * best.value) {
      tied.push_back(rows[row].name);
    } else if (!is_clear) {
      undecided.push_back(rows[row].name);
    }
  }
  const auto others = [](const char* start, const std::vector<std::string>& names) {
    constexpr std::size_t kMostNamed = 3;
    if (names.empty()) return std::string{};
    return start + (names.size() > kMostNamed ? plural(names.size(), "other") : listed_words(names));
  };
  return fmt::format("{} {}{}: {}, {}{}{}{}{}{}{}.", figure.better == Better::higher ? "Highest" : "Lowest",
                     race_to_target(runs) ? "time to the target" : label_among(runs, figure.path),
                     std::ranges::count(does_less, true) > 0 ? " of the runs with the most useful work" : "",
                     rows[best_row].name, number_cell(figure.path, best.value, best.interval).text,
                     harms_of(rows[best_row], rivals, figure.path == "virtual_time_s" ? "round_s" : figure.path),
                     others("; tied with ", tied),
                     others(groups.size() == runs.size() ? "; one seed leaves it undecided against "
                                                         : "; these seeds leave it undecided against ",
                            undecided),
                     others("; some seeds have no usable result for ", failing), doubtful.empty() ? "" : "; ",
                     rare_fault_doubt(listed_words(doubtful)));
}

}  // namespace

Findings findings_of(const std::vector<StoredRun>& runs, const std::vector<std::string>& names) {
  std::set<std::string> currencies;
  for (const StoredRun& run : runs)
    if (run.result.summary.cost) currencies.insert(run.result.summary.currency);
  std::vector<study::TrialRecord> records;
  for (const StoredRun& run : runs) {
    std::erase_if(records.emplace_back(record_of(run.result)).key_figures, [&](const auto& figure) {
      if (figure.path == "cost/total") return currencies.size() > 1;  // Such costs cannot be compared.
      return figure.path == "destroyed_work" && !counts_destroyed_work(run.manifest);
    });
  }
  const std::vector<SeedGroup> groups = seed_groups(runs);
  const bool is_grouped = groups.size() < runs.size();
  const std::vector<std::string> row_names = is_grouped ? names_of_groups(runs, groups) : names;
  std::vector<RowRuns> rows;
  std::vector<Clause> folders;
  for (std::size_t row = 0; row < groups.size(); ++row) {
    rows.push_back({"`" + row_names[row] + "`"});
    for (const std::size_t run : groups[row]) rows.back().runs.push_back(&records[run]);
    const std::filesystem::path& first = runs[groups[row].front()].directory;
    folders.emplace_back(first == row_names[row] ? "" : first.string() + (groups[row].size() > 1 ? ", …" : ""));
  }
  ResultTable table{.topic = "runs", .words = {"run", "folder"}};
  table.add_column("run", {row_names.begin(), row_names.end()});
  if (is_grouped) table.add_column("seeds", groups, [](const SeedGroup& group) { return format_count(group.size()); });
  add_key_columns(table, rows, {}, currencies.size() == 1 ? *currencies.begin() : "");
  if (currencies.size() > 1)
    table.add_column(figure_of("cost/total").label, groups, [&](const SeedGroup& group) {
      Clause mean = mean_in_group(group, "cost/total", [&](std::size_t run) {
        const auto& cost = runs[run].result.summary.cost;
        return cost ? std::optional{cost->total} : std::nullopt;
      });
      return mean.empty() ? mean : mean += with_currency("", "cost/total", runs[group.front()].result.summary.currency);
    });
  std::vector<std::optional<double>> ratios;
  const char* const time = are_services(runs) ? experiment::kP95ResponsePath : "round_s";
  const std::vector<double> first_s = key_values(rows.front(), time);
  for (const RowRuns& row : rows) {
    const std::vector<double> own_s = key_values(row, time);
    const double ratio = own_s.empty() || first_s.empty() ? NAN : statistics::mean(own_s) / statistics::mean(first_s);
    ratios.push_back(std::isnan(ratio) ? std::nullopt : std::optional{ratio});
  }
  if (!race_to_target(runs)) table.add_ratios(figure_of(time).label, "ratio to first", ratios);
  add_differing_columns(runs, groups, table);
  table.add_column("folder", std::move(folders));
  Findings findings{plural(runs.size(), "run") +
                    (is_grouped ? ", grouped by config (mean ± 95 % CI)" : ", one seed each")};
  findings.add(std::move(table));
  add_notes(findings, rows);
  const auto digest = [](const StoredRun& run) { return run.result.summary.digest; };
  const bool are_same = std::ranges::adjacent_find(runs, std::not_equal_to{}, digest) == runs.end();
  findings.add("runs", FindingRank::answer,
               are_same ? "These runs are the same: every event in them is equal." : best_of_runs(runs, groups, rows));
  const auto rounds = [](const StoredRun& run) { return run.result.summary.rounds; };
  const bool has_unequal_rounds = std::ranges::adjacent_find(runs, std::not_equal_to{}, rounds) != runs.end();
  if (has_unequal_rounds && common_judgements(runs).front().measure != experiment::Measure::time)
    findings.add("runs", FindingRank::basis, "The runs have different numbers of rounds, so some have trained longer.");
  return findings;
}

}  // namespace stakemine::report
