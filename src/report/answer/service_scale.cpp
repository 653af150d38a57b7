// SPDX-License-Identifier: Apache-2.0
#include "report/answer/service_scale.hpp"

#include "core/shell_command.hpp"
#include "experiment/summary/service_paths.hpp"
#include "report/answer/key_columns.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/answer/scale_size.hpp"
#include "report/store/decision_names.hpp"
#include "report/store/program_name.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/runs/common_figures.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <vector>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using experiment::kP95ResponsePath;

std::vector<ScaleSize> sizes_of_service(const ScaleReport& report) {
  std::vector<ScaleSize> sizes;
  for (std::size_t index = 0; index < report.network.cells.size(); ++index) sizes.emplace_back(report.network, index);
  return sizes;
}

bool is_overloaded_size(const ScaleSize& size) {
  return std::ranges::any_of(size.row().runs, [](const study::TrialRecord* run) {
    return run->failure.empty() && study::judgement_of(*run).outcome == experiment::Outcome::overloaded;
  });
}

// Says why the size cannot be decided on; empty if it can.
std::string defect_of_service(const ScaleSize& size) {
  if (size.runs() == 0) return "no result";
  for (const study::TrialRecord* run : size.row().runs) {
    if (!run->failure.empty()) return "failed";
    const experiment::Outcome outcome = study::judgement_of(*run).outcome;
    if (outcome != experiment::Outcome::completed) return std::string{outcome_words(outcome)};
  }
  return size.summary(kP95ResponsePath).count < size.runs() ? "loses requests" : "";
}

std::vector<ScaleSize> sound_sizes_of_service(const ScaleReport& report) {
  std::vector<ScaleSize> sizes = sizes_of_service(report);
  std::erase_if(sizes, [](const ScaleSize& size) { return !defect_of_service(size).empty(); });
  return sizes;
}

double p95_of_size(const ScaleSize& size) {
  return size.mean(kP95ResponsePath).value();
}

// The times of an overloaded size only reflect the length of its runs. A mean over only the runs in which the quantile
// is known would be too short.
Clause cell_of_service(const ScaleSize& size, const std::string& path) {
  if (path != experiment::kUtilisationPath && is_overloaded_size(size)) return "overloaded";
  if (size.summary(path).count == size.runs()) return mean_of_size(size, path);
  return size.summary(path).count == 0 ? "lost" : "lost in some runs";
}

ResultTable table_of_service(const ScaleReport& report, const std::vector<ScaleSize>& sizes) {
  constexpr std::array<std::array<const char*, 2>, 4> kColumns{{{"p50", experiment::kMedianResponsePath},
                                                                {"p95", kP95ResponsePath},
                                                                {"p99", experiment::kP99ResponsePath},
                                                                {"utilisation", experiment::kUtilisationPath}}};
  ResultTable table{.topic = "curve"};
  table.add_column("nodes", sizes, [](const ScaleSize& size) { return format_count(size.nodes()); });
  std::vector<std::string> shown{"round_s"};
  for (const std::array<const char*, 2>& column : kColumns) {
    table.add_column(column[0], sizes, [&](const ScaleSize& size) { return cell_of_service(size, column[1]); });
    shown.emplace_back(column[1]);
  }
  for (const std::string& column : report.metrics) {
    const std::string path = path_of_scale_column(column);
    if (path != "round_s" && std::ranges::count(shown, path) > 0) continue;
    table.add_column(with_currency(label_of_scale_column(column), path, report.currency), sizes,
                     [&](const ScaleSize& size) { return mean_of_size(size, column); });
    shown.push_back(path);
  }
  table.add_words("outcome", sizes,
                  [](const ScaleSize& size) { return is_overloaded_size(size) ? "" : defect_of_service(size); });
  const std::size_t asked = table.heads.size();
  std::vector<RowRuns> rows;
  for (const ScaleSize& size : sizes) rows.push_back(size.row());
  add_key_columns(table, rows, shown, report.currency);
  add_spare_columns(table, asked, report.currency);
  return table;
}

}  // namespace

std::optional<study::DecidedDesign> decide_on_service(const ScaleReport& report) {
  constexpr double kNearlyAsQuick = 1.05;
  const std::vector<ScaleSize> sizes = sound_sizes_of_service(report);
  if (sizes.empty() || !report.is_complete) return std::nullopt;
  const double limit_s = kNearlyAsQuick * p95_of_size(std::ranges::min(sizes, {}, p95_of_size));
  const auto is_nearly_as_quick = [&](const ScaleSize& candidate) { return p95_of_size(candidate) <= limit_s; };
  const ScaleSize size = *std::ranges::find_if(sizes, is_nearly_as_quick);
  return study::DecidedDesign{.nodes = size.nodes(),
                              .rounds = report.rounds,
                              .time_s = p95_of_size(size),
                              .interval = size.estimate(kP95ResponsePath).interval,
                              .seeds = size.runs(),
                              .lost_share = size.mean("lost_share").value_or(0)};
}

Findings service_curve_findings(const ScaleReport& report) {
  std::vector<ScaleSize> sizes = sizes_of_service(report);
  std::vector<RowRuns> rows;
  for (const ScaleSize& size : sizes) rows.push_back(size.row());
  std::erase_if(sizes, [](const ScaleSize& size) { return size.runs() == 0; });
  std::string title = "response times of a service";
  const auto has_first_seeds = [&](const ScaleSize& size) { return size.runs() == sizes.front().runs(); };
  if (!sizes.empty() && std::ranges::all_of(sizes, has_first_seeds))
    title += ", " + plural(sizes.front().runs(), "seed");
  if (!sizes.empty() && sizes.front().runs() > 1) title += " (mean ± 95 % CI)";
  Findings findings{title};
  findings.add(table_of_service(report, sizes));
  add_notes(findings, rows, ResultSubject::other);
  if (sizes.size() < rows.size())
    findings.add_warning("unfinished_study",
                         fmt::format("only {} of {} sizes have a result", sizes.size(), rows.size()));
  return findings;
}

void add_service_decision(const ScaleReport& report, const std::string& folder, Findings& findings) {
  if (!report.is_complete) return;
  const std::optional<study::DecidedDesign>& design = report.search.decided;
  if (!design) {
    findings.add(kDecisionTopic, FindingRank::answer, "No decision: no size keeps up with the requests.");
  } else {
    const std::vector<ScaleSize> sizes = sound_sizes_of_service(report);
    const ScaleSize size = *std::ranges::find(sizes, design->nodes, &ScaleSize::nodes);
    const Clause sentence =
        say("{}, with a p95 of {}, as written.", plural(size.nodes(), "node"), mean_of_size(size, kP95ResponsePath));
    const config::Value values = config::Value::make_object({{"nodes", design->nodes}, {"p95_s", design->time_s}});
    findings.add_titled_answer(
        "Decision",
        {.topic = std::string{kDecisionTopic}, .rank = FindingRank::answer, .clause = sentence, .values = values});
    const bool is_largest = size.nodes() == sizes_of_service(report).back().nodes();
    findings.add(kDecisionTopic, FindingRank::basis,
                 is_largest ? "That is the largest of these sizes; more nodes may be quicker."
                            : "It is the smallest of these sizes whose p95 is within 5 % of the best.");
  }
  findings.add(kDecisionTopic, FindingRank::basis,
               "For a service, no other settings are searched; `sweep` compares them.");
  if (!design) return;
  const std::string program =
      folder.empty() ? std::filesystem::path{program_name()}.filename().string() : program_name();
  findings.add_command(shell_command({program, "run", (std::filesystem::path{folder} / kDecisionName).string()}),
                       R"(sm.run(study.designs["decision"]))");
}

}  // namespace stakemine::report
