// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/figures.hpp"
#include "stakemine/report/comparison.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/report/page.hpp"
#include "stakemine/report/scale_page.hpp"
#include "stakemine/report/stored_files.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/stress_report.hpp"
#include "stakemine/report/sweep_report.hpp"
#include "stakemine/study/sweep.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <optional>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

namespace fs = std::filesystem;

void write_page(const fs::path& page, const std::function<void(std::ostream&)>& render) {
  report::write_file_atomically(page, render);
  fmt::print("{}\n", page.string());
}

void render_run(const fs::path& directory) {
  const report::StoredRun run = report::read_run_directory(directory);
  write_page(directory / "report.html",
             [&](std::ostream& out) { report::render_report(out, run.result, run.config_text, run.manifest); });
}

std::vector<study::TrialRecord> records_of(const fs::path& directory, const study::Study& study,
                                           std::string_view described_by) {
  study::StoredTrials stored = report::read_trials(directory, study, described_by);
  const std::string damage =
      report::describe_damage(directory / report::kJournalName, stored.damaged, study, stored.records,
                              "to be run again by repeating the study's command with --resume");
  if (!damage.empty()) fmt::print(stderr, "{}\n", damage);
  return std::move(stored.records);
}

// Writes the tables and the page of a sweep whose parts ran in several processes.
void join_sweep(const fs::path& directory, const std::vector<fs::path>& parts) {
  const study::Sweep sweep{study::read_sweep_config(parts.front() / "sweep.json")};
  const report::Metrics metrics{sweep.sweep_config()};
  const report::SweepReport report =
      report::make_sweep_report(sweep, metrics.names(), records_of(directory, sweep, "sweep.json"));
  report::Manifest manifest = report::read_manifest(parts.front() / "manifest.json");
  for (const fs::path& part : parts)
    for (const NamedHash& input : report::read_manifest(part / "manifest.json").inputs)
      if (std::ranges::find(manifest.inputs, input) == manifest.inputs.end()) manifest.inputs.push_back(input);
  manifest.finished = report::current_time_utc();
  report::write_sweep_files({directory, report::StudyStart::resume}, report, manifest);
  fmt::print("{}\n", (directory / "report.html").string());
  if (!report.is_complete)
    fmt::print(stderr,
               "{}: some runs have no result yet; repeat the commands of their parts, or run the rest with "
               "`stakemine sweep {} --resume --out {}`\n",
               directory.string(), (parts.front() / "sweep.json").string(), directory.string());
}

void render_sweep(const fs::path& directory) {
  const study::Sweep sweep{study::read_sweep_config(directory / "sweep.json")};
  const report::Metrics metrics{sweep.sweep_config()};
  const report::SweepReport report =
      report::make_sweep_report(sweep, metrics.names(), records_of(directory, sweep, "sweep.json"));
  const report::Manifest manifest = report::read_manifest(directory / "manifest.json");
  write_page(directory / "report.html", [&](std::ostream& out) { report::render_sweep_page(out, report, manifest); });
}

void render_scale(const fs::path& directory) {
  const experiment::ExperimentConfig config = experiment::read_config(directory / "config.json");
  const study::ScaleStudy study{config, report::read_scale_options(directory / "scale.json")};
  const report::ScaleReport report = report::make_scale_report(study, records_of(directory, study, "scale.json"));
  const report::Manifest manifest = report::read_manifest(directory / "manifest.json");
  write_page(directory / "report.html", [&](std::ostream& out) {
    report::render_scale_page(out, report, experiment::resolved_text(study.base()), manifest);
  });
}

void render(const fs::path& directory) {
  print_changes(directory);
  if (const std::vector<fs::path> parts = report::part_folders(directory); !parts.empty()) {
    join_sweep(directory, parts);
  } else if (fs::exists(directory / "sweep.json")) {
    render_sweep(directory);
  } else if (fs::exists(directory / "scale.json")) {
    render_scale(directory);
  } else if (report::is_stress_directory(directory)) {
    write_page(directory / "report.html",
               [&](std::ostream& out) { report::render_stored_stress_page(out, directory); });
  } else if (fs::exists(directory / "deviations.csv") && fs::exists(directory / "report.html")) {
    fmt::print("{}\n", (directory / "report.html").string());  // only `incentives` itself can create this page
  } else {
    report::refuse_study_without_definition(directory);
    render_run(directory);
  }
}

// Writes the page of one folder, or the comparison of several. Returns its path.
fs::path render_page(const ReportArguments& arguments) {
  if (arguments.directories.size() == 1) {
    if (!arguments.out.empty())
      throw UserError("--out: expected several folders; the page of a single run or study is always in its folder");
    render(arguments.directories.front());
    return fs::path{arguments.directories.front()} / "report.html";
  }
  std::vector<report::StoredRun> runs;
  for (const std::string& directory : arguments.directories) {
    print_changes(directory);
    runs.push_back(report::read_run_directory(directory));
  }
  const fs::path page = arguments.out.empty() ? "comparison.html" : arguments.out;
  if (!report::may_become_page(page))
    throw UserError(fmt::format("{}: exists and is not a page of stakemine; choose another --out", page.string()));
  const report::Manifest manifest = report::begin_manifest(arguments.command_line);
  write_page(page, [&](std::ostream& out) { report::render_comparison(out, runs, page, manifest); });
  return page;
}

}  // namespace

int report_command(const ReportArguments& arguments) {
  std::optional<FigureFolder> figures;
  if (!arguments.figures.empty()) figures.emplace(arguments.figures);
  const fs::path page = render_page(arguments);
  return figures ? figures->save(page) : kDone;
}

}  // namespace stakemine::tools
