// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/scale_comparison.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/difference.hpp"
#include "stakemine/report/scale_report.hpp"

#include "config/json_file.hpp"
#include "core/normal_path.hpp"
#include "experiment/summary/key_figures.hpp"
#include "input/json/json.hpp"
#include "input/table/csv.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/shared_page.hpp"
#include "report/store/implied_defaults.hpp"
#include "report/store/replacing.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/stored_notes.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// The columns of scale.csv that are compared, if a study has them.
std::vector<std::string> curve_columns(const std::vector<std::string>& folders) {
  std::vector<std::string> columns{"time_to_target_s", "round_time_s", "speed_up", "parallel_efficiency", "test_auc"};
  columns.insert(columns.end(), experiment::kKeyPaths.begin(), experiment::kKeyPaths.end());
  for (const std::string& folder : folders) {
    const std::filesystem::path file = std::filesystem::path{folder} / "scale.json";
    if (std::error_code ignored; !is_regular_file(file, ignored)) continue;
    for (std::string& metric : read_scale_options(file).metrics)
      if (std::ranges::count(columns, metric) == 0) columns.push_back(std::move(metric));
  }
  return columns;
}

struct StoredMean {
  double runs = 0, mean = 0;
  std::optional<double> low, high;
};
using StoredCurve = std::map<std::uint64_t, StoredMean>;  // by size
using StoredCurves = std::map<std::string, StoredCurve>;  // by measure

StoredCurves read_curves(const std::filesystem::path& folder) {
  if (!holds_scaling_study(folder))
    throw UserError(
        fmt::format("{}: has no finished scaling study; expected only such studies, or only runs", folder.string()));
  config::CsvReader table{(folder / "summary.csv").string()};
  const auto number = [&](std::string_view column) {
    double value = 0;
    return table.parse(table.row()[table.column_index(column)], value) ? std::optional{value} : std::nullopt;
  };
  const bool has_estimates = std::ranges::count(table.header(), "estimate") > 0;  // since 0.9.0
  const std::string interval = has_estimates ? "estimate" : "student";
  StoredCurves curves;
  while (table.next()) {
    const double nodes = table.number(table.column_index("nodes"));
    if (const std::optional<double> mean = number(has_estimates ? "estimate" : "mean");
        mean && nodes >= 1 && nodes <= kMaximumMiners)
      curves[std::string{table.row()[table.column_index("measure")]}][static_cast<std::uint64_t>(nodes)] = {
          number("count").value_or(0), *mean, number(interval + "_low"), number(interval + "_high")};
  }
  // The mean of only those runs that reach the target would be too short.
  std::erase_if(curves["time_to_target_s"],
                [&](const auto& size) { return size.second.runs < curves["round_time_s"][size.first].runs; });
  return curves;
}

Clause mean_on_curve(const std::string& column, const StoredCurve& curve, std::uint64_t nodes) {
  if (!curve.contains(nodes)) return {};
  const StoredMean& point = curve.at(nodes);
  const auto interval =
      point.low && point.high ? std::optional{statistics::Interval{*point.low, *point.high}} : std::nullopt;
  return number_cell(path_of_scale_column(column), point.mean, interval);
}

// Whether all studies say only that a rare harm did not occur.
bool is_absent_everywhere(std::vector<StoredCurves>& studies, const std::string& column) {
  return std::ranges::all_of(studies, [&](StoredCurves& study) {
    return std::ranges::all_of(study[column], [&](const auto& size) {
      return experiment::is_absent_harm({column, size.second.mean});
    });
  });
}

ResultTable table_of_settings(const std::vector<std::string>& names, const std::vector<std::string>& folders) {
  constexpr std::size_t kMaxSettings = 6;
  ResultTable table{.topic = "settings"};
  std::vector<config::Value> configs;
  for (const std::filesystem::path folder : folders) {
    if (std::error_code ignored; !is_regular_file(folder / "config.json", ignored)) return table;
    configs.push_back(config::parse_json_file(folder / "config.json"));
  }
  std::vector<const config::Value*> all(configs.size());
  std::ranges::transform(configs, all.begin(), [](const config::Value& value) { return &value; });
  std::vector<ConfigDifference> settings = shareable_differences(all);
  std::erase_if(settings, [](const ConfigDifference& difference) { return !difference.changes_results; });
  if (settings.size() > kMaxSettings) {
    table.caption = fmt::format("{} of {} settings that differ; `diff` lists all", kMaxSettings, settings.size());
    settings.resize(kMaxSettings);
  }
  table.add_words("setting", settings, [](const ConfigDifference& difference) { return difference.pointer; });
  for (std::size_t index = 0; index < names.size(); ++index)
    table.add_words(names[index], settings, [&](const ConfigDifference& difference) {
      return difference.values[index].empty() ? "–" : difference.values[index];
    });
  return table;
}

// The studies may have different jobs, so it ranks none of them.
Findings findings_of_curves(std::vector<StoredCurves>& studies, const std::vector<std::string>& names,
                            const std::vector<std::string>& folders) {
  std::set<std::pair<std::uint64_t, std::size_t>> rows;  // a size and a study
  std::vector<study::TrialRecord> notes(studies.size());
  std::vector<RowRuns> runs;
  for (std::size_t index = 0; index < studies.size(); ++index) {
    for (const auto& size : studies[index]["round_time_s"]) rows.emplace(size.first, index);
    notes[index].notes = stored_notes(folders[index]);
    runs.push_back({names[index], {&notes[index]}});
  }
  ResultTable table{.topic = "curve"};
  table.add_column("nodes", rows, [](const auto& row) { return format_count(row.first); });
  table.add_words("study", rows, [&](const auto& row) { return names[row.second]; });
  for (const std::string& column : curve_columns(folders))
    if (column != "speed_up" && !is_absent_everywhere(studies, column))  // Each study has its own median miner.
      table.add_column(label_of_scale_column(column), rows,
                       [&](const auto& row) { return mean_on_curve(column, studies[row.second][column], row.first); });
  const bool has_services = !is_absent_everywhere(studies, experiment::kP95ResponsePath);
  const std::string time = has_services ? experiment::kP95ResponsePath : "round_time_s";
  const auto ratio = [&](std::uint64_t nodes, std::size_t study) -> std::optional<double> {
    const StoredCurve &first = studies.front()[time], &curve = studies[study][time];
    if (!first.contains(nodes) || !curve.contains(nodes) || first.at(nodes).mean <= 0) return std::nullopt;
    return curve.at(nodes).mean / first.at(nodes).mean;
  };
  std::vector<std::optional<double>> ratios;
  ratios.reserve(rows.size());
  for (const auto& [nodes, study] : rows) ratios.push_back(ratio(nodes, study));
  table.add_ratios(label_of_scale_column(time), "ratio to first", ratios);
  Findings findings{fmt::format("{} scaling studies (mean ± 95 % CI over the seeds of each)", studies.size())};
  findings.add(std::move(table));
  findings.add(table_of_settings(names, folders));
  add_notes(findings, runs);
  Clause verdict = "These studies have no size in common.";
  for (const auto& [nodes, first] : studies.front()["round_time_s"]) {
    std::vector<Clause> times;
    for (std::size_t index = 0; rows.contains({nodes, index}); ++index) {
      times.push_back(say("{} in `{}`", mean_on_curve(time, studies[index][time], nodes), names[index]));
      if (const auto factor = ratio(nodes, index); factor && index > 0)
        times[index] += " (" + factor_text(*factor) + ")";
    }
    if (times.size() == studies.size())
      verdict = say("{} at {}: {}.", has_services ? "The p95" : "Round time", plural(nodes, "node"),
                    list_clauses(times, "and"));
  }
  findings.add("curve", FindingRank::answer, verdict);
  return findings;
}

void write_curve(PageMembers& members, const std::string& name, const StoredCurve& curve) {
  members.text("name", name);
  members.objects("points", curve, [&](const auto& entry) {
    const auto& [nodes, point] = entry;
    members.count("x", nodes);
    members.number("y", point.mean);
    members.number("low", point.low);
    members.number("high", point.high);
  });
}

}  // namespace

bool holds_scaling_study(const std::filesystem::path& folder) {
  std::error_code ignored;  // The slash follows a symbolic link.
  return kind_of_folder(folder / "") == FolderKind::scale && is_regular_file(folder / "summary.csv", ignored);
}

void render_scale_comparison(std::ostream& out, const std::vector<std::string>& folders, const Manifest& manifest) {
  std::vector<StoredCurves> studies;
  std::vector<std::string> names;
  for (const std::string& folder : folders) {
    studies.push_back(read_curves(folder));
    names.push_back((full_path(folder) / "").parent_path().filename().string());
  }
  if (std::set(names.begin(), names.end()).size() < names.size()) names = folders;
  const auto write_data = [&](config::JsonWriter& json, PageMembers& members) {
    write_page_findings(json, findings_of_curves(studies, names, folders));
    members.objects("charts", curve_columns(folders), [&](const std::string& column) {
      members.text("measure", column);
      members.text("label", label_of_scale_column(column));
      members.objects("series", indices_below(studies.size()),
                      [&](std::size_t i) { write_curve(members, names[i], studies[i][column]); });
    });
  };
  PagePaths paths;
  paths.add_compared(folders);
  write_whole_page(out, PageKind::scales, manifest, write_data, paths);
}

std::vector<std::vector<std::string>> curve_differences(const std::filesystem::path& left,
                                                        const std::filesystem::path& right) {
  StoredCurves first = read_curves(left), second = read_curves(right);
  std::set<std::uint64_t> sizes;
  for (StoredCurves* const study : {&first, &second})
    for (const auto& [nodes, round] : (*study)["round_time_s"]) sizes.insert(nodes);
  std::vector<std::vector<std::string>> rows;
  for (const std::string& column : curve_columns({left.string(), right.string()})) {
    const StoredCurve &before = first[column], &after = second[column];
    for (const std::uint64_t nodes : sizes) {
      const bool has_both = before.contains(nodes) && after.contains(nodes);
      if (has_both ? before.at(nodes).mean == after.at(nodes).mean : !before.contains(nodes) && !after.contains(nodes))
        continue;
      const bool has_change = has_both && before.at(nodes).mean != 0;
      rows.push_back(
          {column, plural(nodes, "node"), mean_on_curve(column, before, nodes).text,
           mean_on_curve(column, after, nodes).text,
           has_change ? fmt::format("{:+.1f} %", 100 * (after.at(nodes).mean / before.at(nodes).mean - 1)) : ""});
    }
  }
  return rows;
}

}  // namespace stakemine::report
