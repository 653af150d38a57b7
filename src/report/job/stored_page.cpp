// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/stored_page.hpp"

#include "stakemine/config/python_name.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/comparison.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/report/page.hpp"
#include "stakemine/report/plan_report.hpp"
#include "stakemine/report/scale_page.hpp"
#include "stakemine/report/stored_files.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/stress_report.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/report/sweep_report.hpp"
#include "stakemine/study/sweep.hpp"

#include "report/job/sizing_report.hpp"
#include "report/store/replacing.hpp"
#include "report/store/stored_summary.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Writes the page of one folder again.
class FolderPage {
 public:
  FolderPage(std::filesystem::path folder, const std::function<void(const std::string&)>& notify)
      : folder_(std::move(folder)), notify_(notify) {}

  [[nodiscard]] std::filesystem::path path() const { return folder_ / "report.html"; }

  void write() const {
    if (is_study_of_python_objects()) return;  // Its config cannot be read without them, so its page stays.
    if (const std::vector<std::filesystem::path> parts = part_folders(folder_); !parts.empty()) {
      join_sweep(parts);
    } else if (holds(FolderKind::sweep, "sweep.json")) {
      write_sweep();
    } else if (holds(FolderKind::scale, "scale.json")) {
      write_scale();
    } else if (holds_plan(folder_)) {
      write_file_atomically(path(), [&](std::ostream& out) { out << files_from_journal().at("report.html"); });
    } else if (is_stress_directory(folder_)) {
      write_file_atomically(path(), [&](std::ostream& out) { render_stored_stress_page(out, folder_); });
    } else if (!has("deviations.csv") || !has("report.html")) {  // Only `incentives` itself can create its page.
      refuse_study_without_definition(folder_);
      write_run();
    }
  }

  [[nodiscard]] FileTexts files_from_journal() const {
    const std::vector<std::filesystem::path> parts = part_folders(folder_);
    const std::filesystem::path defined_in = parts.empty() ? folder_ : parts.front();
    StudyDirectory memory = StudyDirectory::in_memory();
    if (!parts.empty() || holds(FolderKind::sweep, "sweep.json")) {
      const study::Sweep sweep{study::read_sweep_config(defined_in / "sweep.json")};
      write_sweep_files(memory, report_of(sweep), read_manifest(defined_in / "manifest.json"));
    } else if (holds(FolderKind::scale, "scale.json")) {
      const study::ScaleStudy study = scale_study();
      Manifest manifest = read_manifest(folder_ / "manifest.json");
      manifest.files.clear();
      write_scale_files(memory, study, make_scale_report(study, records_of(study, "scale.json")),
                        experiment::resolved_text(study.base()), manifest);
    } else if (holds_plan(folder_) && has("manifest.json")) {
      Manifest manifest = read_manifest(folder_ / "manifest.json");
      manifest.files.clear();
      if (study::is_sweep_file(folder_ / "plan.json")) {
        write_stored_sizing(folder_, memory, manifest);
      } else {
        write_plan_files(memory, read_plan_report(folder_), report::text_of(folder_ / "config.json"), manifest);
      }
    } else {
      throw UserError(fmt::format(
          "{}: this study was killed before it wrote its results; repeat its command with --resume", folder_.string()));
    }
    return memory.take_files();
  }

 private:
  [[nodiscard]] bool has(const char* file) const { return std::filesystem::exists(folder_ / file); }
  // In another kind of result, a file of this name is the user's. Without a journal, reading says what is missing.
  [[nodiscard]] bool holds(FolderKind kind, const char* definition) const {
    const FolderKind found = kind_of_folder(folder_ / "");
    return has(definition) && (found == kind || found == FolderKind::foreign);
  }

  [[nodiscard]] bool is_study_of_python_objects() const {
    const auto names_one = [this](const char* file) {
      return has(file) && report::text_of(folder_ / file).find(config::kPythonMark) != std::string::npos;
    };
    return has("report.html") && has_journal(folder_) && (names_one("config.json") || names_one("sweep.json"));
  }

  [[nodiscard]] std::vector<study::TrialRecord> records_of(const study::Study& study,
                                                           std::string_view described_by) const {
    study::StoredTrials stored = read_trials(folder_, study, described_by);
    const std::string damage = describe_damage(folder_ / kJournalName, stored.damaged, study, stored.records,
                                               "to be run again by repeating the study's command with --resume");
    if (!damage.empty()) notify_(damage);
    return std::move(stored.records);
  }

  [[nodiscard]] SweepReport report_of(const study::Sweep& sweep) const {
    // The identity of a sweep with objects of Python on an axis does not follow from its files.
    if (const std::filesystem::path file = sweep.sweep_config().file;
        sweep.sweep_config().has_goal() && report::text_of(file).find(config::kPythonMark) == std::string::npos)
      check_stored_goal(sweep, study::Journal::read(file.parent_path() / kJournalName).identity, folder_);
    const Metrics metrics{sweep.sweep_config()};
    return make_sweep_report(sweep, metrics.names(), records_of(sweep, "sweep.json"));
  }

  void write_run() const {
    const StoredRun run = read_run_directory(folder_);
    write_file_atomically(path(),
                          [&](std::ostream& out) { render_report(out, run.result, run.config_text, run.manifest); });
  }

  // Writes the tables and the page of a sweep whose parts ran in several processes.
  void join_sweep(const std::vector<std::filesystem::path>& parts) const {
    const std::filesystem::path file = parts.front() / "sweep.json";
    const study::Sweep sweep{study::read_sweep_config(file)};
    const SweepReport report = report_of(sweep);
    Manifest manifest = read_manifest(parts.front() / "manifest.json");
    for (const std::filesystem::path& part : parts)
      for (const NamedHash& input : read_manifest(part / "manifest.json").inputs)
        if (std::ranges::find(manifest.inputs, input) == manifest.inputs.end()) manifest.inputs.push_back(input);
    manifest.finished = current_time_utc();
    write_sweep_files({folder_, StudyStart::resume}, report, manifest);
    if (!report.is_complete)
      notify_(
          fmt::format("{0}: some runs have no result yet; repeat the commands of their parts, or run the rest with "
                      "`{1}`",
                      folder_.string(),
                      shell_command({"stakemine", "sweep", file.string(), "--resume", "--out", folder_.string()})));
  }

  void write_sweep() const {
    const study::Sweep sweep{study::read_sweep_config(folder_ / "sweep.json")};
    const SweepReport report = report_of(sweep);
    const Manifest manifest = read_manifest(folder_ / "manifest.json");
    write_file_atomically(path(), [&](std::ostream& out) { render_sweep_page(out, report, manifest); });
  }

  [[nodiscard]] study::ScaleStudy scale_study() const {
    return {experiment::read_config(folder_ / "config.json"), read_scale_options(folder_ / "scale.json")};
  }

  void write_scale() const {
    const study::ScaleStudy study = scale_study();
    const ScaleReport report = make_scale_report(study, records_of(study, "scale.json"));
    const Manifest manifest = read_manifest(folder_ / "manifest.json");
    write_file_atomically(path(), [&](std::ostream& out) {
      render_scale_page(out, report, experiment::resolved_text(study.base()), manifest);
    });
  }

  std::filesystem::path folder_;
  const std::function<void(const std::string&)>& notify_;
};

// A study writes its manifest when it begins, and again with the time when it ends.
bool is_unfinished_study(const std::filesystem::path& folder) {
  const std::filesystem::path manifest = folder / "manifest.json";
  return has_journal(folder) && path_exists(manifest) && read_manifest(manifest).finished.empty();
}

}  // namespace

FileTexts files_from_journal(const std::filesystem::path& folder,
                             const std::function<void(const std::string& line)>& notify) {
  return FolderPage{folder, notify}.files_from_journal();
}

std::vector<std::string> notes_on_folder(const std::filesystem::path& folder) {
  std::vector<std::string> lines = describe_changes(folder);
  if (std::string line = describe_other_math(folder); !line.empty()) lines.push_back(std::move(line));
  if (is_unfinished_study(folder))
    lines.push_back(fmt::format("{}: this study is unfinished; if it is not running, repeat its command with --resume",
                                folder.string()));
  return lines;
}

std::filesystem::path write_stored_page(const StoredPageOptions& options) {
  const std::function<void(const std::string&)> notify = [&](const std::string& line) {
    if (options.notify) options.notify(line);
  };
  if (options.folders.empty()) throw UserError("report: expected at least one folder with results");
  if (options.folders.size() == 1) {
    if (!options.out.empty())
      throw UserError("--out: expected several folders; the page of a single run or study is always in its folder");
    for (const std::string& line : notes_on_folder(options.folders.front())) notify(line);
    const FolderPage page{options.folders.front(), notify};
    page.write();
    return page.path();
  }
  std::vector<StoredRun> runs;
  for (const std::string& folder : options.folders) {
    for (const std::string& line : notes_on_folder(folder)) notify(line);
    runs.push_back(read_run_directory(folder));
  }
  std::filesystem::path page = options.out.empty() ? "comparison.html" : options.out;
  if (!may_become_page(page))
    throw UserError(fmt::format("{}: exists and is not a page of stakemine; choose another --out", page.string()));
  const Manifest manifest = begin_manifest(options.command_line);
  write_file_atomically(page, [&](std::ostream& out) { render_comparison(out, runs, page, manifest); });
  return page;
}

}  // namespace stakemine::report
