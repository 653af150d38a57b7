// SPDX-License-Identifier: Apache-2.0
/// Makes the tables that compare the model of a run with others.
#include "input/text/cell_text.hpp"
#include "report/answer/rules.hpp"
#include "report/answer/run_topics.hpp"
#include "report/store/result_figures.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <array>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

void add_rules_table(const JudgedRun& run, const std::vector<experiment::Baseline>& baselines, Findings& findings) {
  using experiment::Baseline;
  if (baselines.size() < 2) return;
  const auto at = [&](const Baseline& baseline, std::string_view key) {
    return run.at(fmt::format("attack/baselines/{}/{}", &baseline - baselines.data(), key));
  };
  const auto quality = [&](const Baseline& baseline) { return at(baseline, column_of(run.judgement.measure)); };
  const auto success = [&](const Baseline& baseline) { return at(baseline, "targeted_success_rate"); };
  const std::string success_label = figure_of("attack/targeted_success_rate").label;
  ResultTable table{.topic = "compare", .spare = {"byzantine_share"}};
  table.add_words("aggregation", baselines, [&](const Baseline& baseline) {
    // The summary names the run's rule and the steps before it, up to a semicolon.
    const std::string& aggregation = run.summary.aggregation;
    return &baseline == baselines.data() ? aggregation.substr(0, aggregation.find(';')) + " (this run)"
                                         : baseline.aggregation;
  });
  table.add_words("attacked", baselines, [](const Baseline& baseline) { return baseline.attacked ? "yes" : "no"; });
  table.add_column(measure_label(run.judgement), baselines, quality);
  table.add_column(success_label, baselines, success);
  table.add_column("byzantine_share", baselines,
                   [&](const Baseline& baseline) { return at(baseline, "byzantine_share"); });
  table.add_words("outcome", baselines, [&](const Baseline& baseline) {
    const experiment::Judgement judgement = experiment::judge(run.summary, baseline);
    return judgement.is_usable() ? "" : outcome_words(judgement);
  });
  findings.add(std::move(table));

  const RuleComparison rules = compare_rules(run.summary);
  if (rules.advice.empty()) return;
  const Baseline& better = *rules.advised;
  findings.add(
      "rules", FindingRank::answer,
      say("Better under this attack and seed: `{}`{}, {} {}{}.", better.aggregation,
          better.byzantine_share ? say(" with byzantine_share {}", format_significant(*better.byzantine_share)) : "",
          measure_label(run.judgement), quality(better),
          success(better).empty() ? "" : say(", {} {}", success_label, success(better)))
          .of(better.aggregation));
  findings.add("rules", FindingRank::basis, set_arguments(rules.advice.front().set));
  if (better.aggregation == "mean")
    findings.add("rules", FindingRank::basis,
                 "`mean` has no defence, so it can fail under another seed or a stronger attack.");
}

ResultTable protection_table(const JudgedRun& run) {
  const std::array<std::pair<const char*, std::string>, 2> rows{{{"this run", ""}, {"none", "privacy/unprotected/"}}};
  ResultTable table{.topic = "protection"};
  table.add_words("protection", rows, [](const auto& row) { return row.first; });
  const auto add = [&](std::string_view path, std::string_view key) {
    table.add_column(figure_of(path).label, rows, [&](const auto& row) {
      return row.second.empty() ? run.at(path) : run.at(row.second + std::string{key});
    });
  };
  if (run.has_model()) add(path_of(run.judgement.measure), column_of(run.judgement.measure));
  for (const char* path : {"rounds", "virtual_time_s", "bytes"}) add(path, path);
  if (run.summary.privacy->records > 0) add("privacy/records_read", "records_read");
  return table;
}

void add_joining_table(const JudgedRun& run, const experiment::JoiningReport& report, Findings& findings) {
  const std::string measure = report.measure == "auc" ? "scores/auc" : "test_" + report.measure;
  const auto at = [&](const std::string& path) -> Clause {
    const std::optional<double> value = run.number(path);
    if (!value) return {};
    if (report.measure == "rmse") return run.at(path);
    return run.at(path,
                  report.measure == "auc" ? fmt::format("{:.3f}", *value) : fmt::format("{:.1f} %", 100 * *value));
  };
  const auto gain = [&](const std::string& path) {
    return run.number(path + "low") ? say("{} ({} to {})", at(path + "value"), at(path + "low"), at(path + "high"))
                                    : at(path + "value");
  };
  // The miners are sorted by their gain, so both ends of the list matter.
  std::vector<std::pair<std::string, std::string>> rows;
  for (std::size_t index = 0; index < report.miners.size(); ++index)
    if (std::min(index, report.miners.size() - 1 - index) < kMostListed / 2)
      rows.emplace_back(config::shown_text(report.miners[index].name), fmt::format("compare/miners/{}/", index));
  ResultTable table{.topic = "joining"};
  if (rows.size() < report.miners.size()) table.caption = "the largest and the smallest gains; miners.csv has all";
  rows.emplace_back("all", "compare/all/");
  table.add_words(report.column.empty() ? "miner" : config::shown_text(report.column), rows,
                  [](const auto& row) { return row.first; });
  table.add_column("test rows", rows, [&](const auto& row) { return run.at(row.second + "test_rows"); });
  if (const auto& scores = run.summary.scores)
    table.add_column(fmt::format("with \"{}\"", config::shown_text(scores->positive)), rows,
                     [&](const auto& row) { return run.at(row.second + "events"); });
  table.add_column(figure_of(measure).label + " alone", rows,
                   [&](const auto& row) { return at(row.second + "alone"); });
  for (const char* key : {"together", "pooled"})
    table.add_column(key, rows, [&](const auto& row) { return at(row.second + key); });
  table.add_column("gain from joining (95 % CI)", rows, [&](const auto& row) { return gain(row.second + "joining/"); });
  findings.add(std::move(table));
  findings.add("joining", FindingRank::answer,
               say("Better {} together than alone: {} of {} (clearly better {}, clearly worse {}).",
                   figure_of(measure).label, run.at("compare/better"), run.at("compare/compared"),
                   run.at("compare/clearly_better"), run.at("compare/clearly_worse")));
  if (constexpr std::uint64_t kMany = 20; report.compared >= kMany)
    findings.add("joining", FindingRank::basis, "By chance, one miner in 40 is clearly better, and one clearly worse.");
  findings.add("joining", FindingRank::detail, gain("compare/all/pooling/"), "gain from pooling");
}

}  // namespace

void add_model_tables(const JudgedRun& run, Findings& findings) {
  const experiment::Summary& summary = run.summary;
  if (summary.attack && run.has_model()) add_rules_table(run, summary.attack->baselines, findings);
  if (summary.privacy && summary.privacy->unprotected) findings.add(protection_table(run));
  if (summary.joining) add_joining_table(run, *summary.joining, findings);
}

}  // namespace stakemine::report
