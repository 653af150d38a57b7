// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/changes.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/sweep_report.hpp"

#include "core/shell_command.hpp"
#include "core/text_stream.hpp"
#include "input/json/json.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/page_data/design_page.hpp"
#include "report/page_data/learning_curves.hpp"
#include "report/page_data/page_commands.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/shares.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/program_name.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using config::Axis;
using config::JsonTextWriter;
using config::JsonWriter;
using study::MeasureSummary;
using study::Sweep;

constexpr std::size_t kMostFigures = 40'000;

// The part of a grid that the page shows: selected points of each axis, and their cells, in which the last axis changes
// fastest.
struct Shown {
  std::vector<std::vector<std::size_t>> points;
  std::vector<std::uint64_t> cells;
};

Shown choose(const Sweep& sweep, std::size_t most_cells) {
  Shown shown;
  std::vector<std::size_t> counts;
  for (const Axis& axis : sweep.axes()) counts.push_back(axis.points.size());
  const auto product = [&] { return std::accumulate(counts.begin(), counts.end(), 1.0, std::multiplies{}); };
  while (product() > static_cast<double>(most_cells)) {
    auto& longest = *std::ranges::max_element(counts);
    longest = std::max<std::size_t>(1, std::min(longest - 1, longest * 9 / 10));
  }
  std::vector<std::uint64_t> cells{0};
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const std::size_t all = sweep.axes()[i].points.size();
    shown.points.push_back(even_steps(all, counts[i]));
    std::vector<std::uint64_t> next;
    for (const std::uint64_t cell : cells)
      for (const std::size_t point : shown.points.back()) next.push_back(cell * all + point);
    cells = std::move(next);
  }
  shown.cells = std::move(cells);
  return shown;
}

// Writes six significant digits, which is more than the page shows.
void write_short(JsonWriter& json, const std::optional<double>& value) {
  value ? json.number(std::strtod(fmt::format("{:.6g}", *value).c_str(), nullptr)) : json.null();
}

void write_axes(PageMembers& members, const Sweep& sweep, const Shown& shown) {
  members.objects("axes", indices_below(sweep.axes().size()), [&](std::size_t i) {
    const Axis& axis = sweep.axes()[i];
    members.text("name", axis.name);
    members.text("unit", axis.unit);
    members.count("total", axis.points.size());
    members.column("labels", shown.points[i], [&](std::size_t point) { return axis.points[point].label; });
    if (std::ranges::all_of(axis.points, [](const auto& point) { return point.number.has_value(); })) {
      members.column("numbers", shown.points[i], [&](std::size_t point) { return axis.points[point].number; });
    }
  });
}

void write_measure(JsonWriter& json, const SweepReport& report, const Shown& shown, std::size_t measure) {
  const StudyResult& result = report.result;
  PageMembers members{json};
  using Get = std::function<std::optional<double>(const MeasureSummary&)>;
  const auto column = [&](std::string_view name, const Get& get) {
    const auto has = [&](std::uint64_t cell) { return get(result.estimate(cell, measure)).has_value(); };
    if (std::ranges::none_of(shown.cells, has)) return;
    members.list(name, shown.cells, [&](std::uint64_t cell) { write_short(json, get(result.estimate(cell, measure))); });
  };
  const auto interval = [&](const std::string& name,
                            const std::optional<statistics::Interval> MeasureSummary::*member) {
    column(name + "_low",
           [&](const MeasureSummary& s) { return s.*member ? std::optional{(s.*member)->low} : std::nullopt; });
    column(name + "_high",
           [&](const MeasureSummary& s) { return s.*member ? std::optional{(s.*member)->high} : std::nullopt; });
  };
  const auto if_any = [](double MeasureSummary::*member) {
    return [member](const MeasureSummary& s) { return s.count > 0 ? std::optional{s.*member} : std::nullopt; };
  };
  members.text("name", result.measures[measure]);
  const study::MetricConfig& metric = report.sweep->sweep_config().metrics.at(measure);
  members.text("figure", figure_path_of(metric));
  // A label does not tell the elements of a list apart, nor the rounds of a column.
  members.flag("gains_from_loss", experiment::gains_from_loss(figure_path_of(metric)));
  members.flag("has_own_name",
               !metric.name.empty() || metric.round || pattern_of(metric.field).find('*') != std::string::npos);
  column("count", [](const MeasureSummary& s) { return std::optional{static_cast<double>(s.count)}; });
  column("mean", if_any(&MeasureSummary::mean));
  column("median", if_any(&MeasureSummary::median));
  interval("student", &MeasureSummary::student);
  interval("bootstrap", &MeasureSummary::bootstrap);
  column("difference", [](const MeasureSummary& s) { return s.difference; });
  interval("difference_student", &MeasureSummary::difference_student);
  interval("difference_bootstrap", &MeasureSummary::difference_bootstrap);
}

bool uses_wall_clock(const study::Sweep& sweep) {
  const auto is_wall = [&](std::uint64_t cell) {
    return !sweep.skips(cell) && sweep.config(cell).runtime.clock != experiment::Clock::simulated;
  };
  const auto is_of_runtime = [](const config::Override& change) { return change.path.front() == "runtime"; };
  if (std::ranges::none_of(sweep.axis_changes(0), is_of_runtime)) return is_wall(sweep.valid_cell());
  return std::ranges::any_of(indices_below(sweep.cell_count()), is_wall);
}

std::vector<std::string> story(const SweepReport& report, const Shown& shown) {
  const StudyResult& result = report.result;
  std::vector<std::string> sentences;
  if (shown.cells.size() < result.cells.size())
    sentences.push_back(fmt::format(
        "This page shows {} of the cells, evenly spaced along the longest axes; summary.csv has all of them.",
        format_count(shown.cells.size())));
  if (!report.is_complete)
    sentences.push_back(fmt::format("The sweep was interrupted: {} of {} were finished.",
                                    format_count(result.records.size()), plural(result.trials.size(), "run")));
  if (const std::uint64_t failures = failure_count(result); failures > 0)
    sentences.push_back(fmt::format("{} failed{} (failures.csv).", plural(failures, "run"),
                                    report.sweep->sweep_config().has_goal() ? " or could not start" : ""));
  return sentences;
}

// Says for each cell how its runs failed, and how much they lost; a text is empty if there is nothing to say.
void write_failures(JsonWriter& json, const SweepReport& report, const Shown& shown) {
  const JudgedSweep judged{report};
  std::vector<std::string> texts, losses;
  for (const std::uint64_t cell : shown.cells) {
    const FailedRuns failures = failed_runs_of(judged, cell);
    texts.push_back(failures.failed > 0 ? failures_text(failures) : "");
    losses.push_back(loss_words(failures.lost_share()));
  }
  if (report.sweep->sweep_config().has_goal()) {
    const DesignStudy designs = designs_of_sweep(report);
    for (std::size_t i = 0; i < texts.size(); ++i) texts[i] = designs.fault_of(designs.result.designs[shown.cells[i]]);
    write_trade_off(json, designs);
  }
  PageMembers members{json};
  members.texts("failures", texts);
  members.texts("losses", losses);
}

// For each cell a list of [round, mean, low, high].
void write_cell_curves(JsonWriter& json, const CellCurves& curves, const std::string& figure, const Shown& shown) {
  PageMembers members{json};
  members.object("curves", [&] {
    members.text("figure", figure);
    members.list("cells", shown.cells, [&](std::uint64_t cell) {
      json.begin_array();
      for (const CurvePoint& point : curves.cells[cell]) {
        json.begin_array();
        json.number(point.round);
        write_short(json, point.mean);
        write_short(json, point.interval ? std::optional{point.interval->low} : std::nullopt);
        write_short(json, point.interval ? std::optional{point.interval->high} : std::nullopt);
        json.end_array();
      }
      json.end_array();
    });
  });
}

// Writes where the commands of the cells find the base config, and returns its path. The copy in the folder serves
// only if it names no files, because their paths begin at the original.
std::string write_base_of_commands(PageMembers& members, const Sweep& sweep, const Manifest& manifest,
                                   const std::filesystem::path& folder) {
  const std::filesystem::path original = sweep.sweep_config().base.path;
  const bool has_copy = folder.empty() || path_exists(folder / kStoredBaseName);
  std::optional<std::string> path = kStoredBaseName;
  if (!has_copy || !manifest.inputs.empty()) path = path_from_page(folder / ".", original);
  std::string base = path.value_or(original.filename().string());
  members.object("base_of_commands", [&] {
    members.texts("shown_paths", std::vector{base});
    members.flag("begins_at_page", path.has_value());
  });
  return base;
}

std::string command_of_trial(const Sweep& sweep, const std::string& base, std::uint64_t cell, std::uint64_t seed) {
  std::vector<std::string> words{std::filesystem::path{program_name()}.filename().string(), "run", base};
  for (const config::Override& change : sweep.changes(cell))
    words.insert(words.end(), {"--set", config::pointer_of(change.path) + "=" + config::to_json(change.value)});
  words.insert(words.end(), {"--seed", std::to_string(seed)});
  return shell_command(words);
}

// Writes the command that repeats a cell's run with the first seed.
void write_commands(PageMembers& members, const Sweep& sweep, const Shown& shown, const std::string& base) {
  const auto seed_of = [&](std::uint64_t cell) { return sweep.trial(cell * sweep.sweep_config().repetitions).seed; };
  // The page's links to runs know only one seed.
  const bool kept = sweep.sweep_config().keep_runs != study::KeepRuns::none &&
                    std::ranges::all_of(shown.cells, [&](auto cell) { return seed_of(cell) == sweep.first_seed(); });
  members.flag("runs_kept", kept);
  members.count("first_seed", sweep.first_seed());
  // Only the first cells have a command, to keep the page small.
  constexpr std::size_t kMostCommands = 5000;
  members.column("commands", indices_below(std::min(shown.cells.size(), kMostCommands)),
                 [&](std::size_t i) { return command_of_trial(sweep, base, shown.cells[i], seed_of(shown.cells[i])); });
  members.counts("cell", shown.cells);
}

}  // namespace

void render_sweep_page(std::ostream& out, const SweepReport& report, const Manifest& manifest,
                       const std::filesystem::path& folder) {
  const Sweep& sweep = *report.sweep;
  const StudyResult& result = report.result;
  const Shown shown = choose(sweep, std::max<std::size_t>(1, kMostFigures / result.measures.size()));
  PagePaths of_base;
  of_base.add_config(config::to_json(sweep.base_document()));
  write_whole_page(out, PageKind::sweep, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    members.text("title", sweep.sweep_config().description_text);
    write_page_findings(json, findings_of(report));
    members.flag("is_in_real_time", uses_wall_clock(*report.sweep));
    members.texts("story", story(report, shown));
    members.flag("notice", !report.is_complete || failure_count(result) > 0);
    members.count("cells_total", result.cells.size());
    members.count("runs", result.trials.size());
    members.count("repetitions", sweep.sweep_config().repetitions);
    members.text("baseline", sweep.name(*result.baseline));
    members.count("baseline_cell", *result.baseline);
    write_axes(members, sweep, shown);
    members.objects("measures", indices_below(result.measures.size()),
                    [&](std::size_t measure) { write_measure(json, report, shown, measure); });
    std::set<std::string> paths;
    for (const study::MetricConfig& metric : sweep.sweep_config().metrics) paths.insert(figure_path_of(metric));
    if (const CellCurves curves = curves_of_cells(report); !curves.column.empty()) {
      study::MetricConfig metric;
      metric.column = curves.column;
      write_cell_curves(json, curves, *paths.insert(figure_path_of(metric)).first, shown);
    }
    write_page_figures(json, paths, currency_of(sweep));
    write_failures(json, report, shown);
    write_commands(members, sweep, shown, write_base_of_commands(members, sweep, manifest, folder));
    TextStream config;
    JsonTextWriter config_json{config, config::Layout::indented};
    study::write_sweep_config(sweep.sweep_config(), config_json);
    write_page_config(json, config.str());
  }, of_base);
}

}  // namespace stakemine::report
