// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/stored_page.hpp"

#include "stakemine/core/audience.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/stress_report.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/report/sweep_report.hpp"
#include "stakemine/study/sweep.hpp"

#include "config/parameter_units.hpp"
#include "config/python_name.hpp"
#include "core/shell_command.hpp"
#include "core/text_stream.hpp"
#include "experiment/config/old_formats.hpp"
#include "input/json/own_json.hpp"
#include "input/opening_old_study.hpp"
#include "report/answer/comparison.hpp"
#include "report/page_data/page.hpp"
#include "report/page_data/page_commands.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/scale_comparison.hpp"
#include "report/page_data/scale_page.hpp"
#include "report/page_data/stored_stress.hpp"
#include "report/results/conclusions.hpp"
#include "report/results/old_conclusions.hpp"
#include "report/results/stored_base.hpp"
#include "report/results/stored_plan.hpp"
#include "report/store/free_names.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/program_name.hpp"
#include "report/store/replacing.hpp"
#include "report/store/stored_files.hpp"
#include "report/store/stored_summary.hpp"
#include "report/store/written_files.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

bool is_study_with_old_defaults(const std::filesystem::path& study) {
  const std::vector<std::filesystem::path> parts = part_folders(study);
  const std::filesystem::path& folder = parts.empty() ? study : parts.front();
  return experiment::has_old_defaults(folder / "sweep.json") || experiment::has_old_defaults(folder / "plan.json") ||
         experiment::has_old_defaults(folder / "config.json");
}

template <class Folders>
Audience audience_of_folders(const Folders& folders) {
  Audience audience;
  for (const auto& folder : folders) audience.narrow_to(Audience::of(folder));
  return audience;
}

// Writes the page of one folder again.
class FolderPage {
 public:
  FolderPage(std::filesystem::path folder, const std::function<void(const std::string&)>& notify)
      : folder_(std::move(folder)), notify_(notify) {
    if (is_study_with_old_defaults(folder_)) old_study_.emplace();
  }

  [[nodiscard]] std::filesystem::path path() const { return folder_ / "report.html"; }

  void write() const {
    if (const std::optional<PageKind> kind = page_of_study(); kind && write_from_conclusions(*kind)) return;
    if (is_study_of_python_objects()) return;  // Its config cannot be read without them, so its page stays.
    if (const std::vector<std::filesystem::path> parts = part_folders(folder_); !parts.empty()) {
      join_sweep(parts);
    } else if (holds(FolderKind::sweep, "sweep.json") || holds(FolderKind::scale, "scale.json") ||
               holds_plan(folder_)) {
      const std::string page = page_from_journal();
      write_page([&](std::ostream& out) { out << page; });
    } else if (is_stress_directory(folder_)) {
      write_page([&](std::ostream& out) { render_stored_stress_page(out, folder_); });
    } else if (!has("deviations.csv") || !has("report.html")) {  // Only `incentives` itself can follow its journal.
      refuse_study_without_definition(folder_);
      write_run();
    }
  }

  // A page that cannot be drawn again keeps its scripts, but its data must be fit to share too.
  void clean_kept_page() const {
    std::string page = has("report.html") ? report::text_of(path()) : "";
    const std::string stored = data_of_page(page);
    if (stored.empty()) return;
    const std::string data = shareable(config::parse_own_json(stored, "the data of the page"));
    if (data == stored) return;
    page.replace(page.find(stored), stored.size(), data);
    write_page([&](std::ostream& out) { out << page; });
  }

  [[nodiscard]] FileTexts files_from_journal() const {
    const std::vector<std::filesystem::path> parts = part_folders(folder_);
    const std::filesystem::path defined_in = parts.empty() ? folder_ : parts.front();
    StudyDirectory memory = StudyDirectory::in_memory();
    if (!parts.empty() || holds(FolderKind::sweep, "sweep.json")) {
      if (const auto grid = grid_of_python_sweep(defined_in / "sweep.json")) {
        FileTexts files = tables_of(*grid);
        files["sweep.json"] = report::text_of(defined_in / "sweep.json");
        return files;
      }
      const study::Sweep sweep = read_stored_sweep(defined_in / "sweep.json");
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
      write_stored_plan(folder_, memory, manifest);
    } else {
      throw UserError(fmt::format(
          "{}: this study was killed before it wrote its results; repeat its command with --resume", folder_.string()));
    }
    return memory.take_files();
  }

 private:
  void write_page(const std::function<void(std::ostream&)>& content) const {
    WrittenFiles{folder_, notify_}.write("report.html", content, platform::FileAccess{path()});
  }

  [[nodiscard]] bool has(const char* file) const { return std::filesystem::exists(folder_ / file); }
  // In another kind of result, a file of this name is the user's. Without a journal, reading says what is missing.
  [[nodiscard]] bool holds(FolderKind kind, const char* definition) const {
    const FolderKind found = kind_of_folder(folder_ / "");
    return has(definition) && (found == kind || found == FolderKind::foreign);
  }

  [[nodiscard]] bool is_study_of_python_objects() const {
    const auto names_python_object = [this](const char* file) {
      return has(file) && report::text_of(folder_ / file).find(config::kPythonMark) != std::string::npos;
    };
    return has("report.html") && has_journal(folder_) &&
           (names_python_object("config.json") || names_python_object("sweep.json"));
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
    const Metrics metrics{sweep.sweep_config()};
    return make_sweep_report(sweep, metrics.names(), records_of(sweep, "sweep.json"));
  }

  [[nodiscard]] FileTexts tables_of(const study::Sweep& grid) const {
    std::vector<std::string> own_columns;
    for (const study::MetricConfig& metric : grid.sweep_config().metrics) own_columns.push_back(metric.column);
    const Metrics metrics{grid.sweep_config(), own_columns};
    const StudyResult result = make_sweep_report(grid, metrics.names(), records_of(grid, "sweep.json")).result;
    StudyDirectory memory = StudyDirectory::in_memory();
    memory.write("sweep.csv", [&](std::ostream& out) { write_trials_csv(out, result); });
    memory.write("summary.csv", [&](std::ostream& out) { write_summary_csv(out, result); });
    memory.write("times.csv", [&](std::ostream& out) { write_times_csv(out, result); });
    if (failure_count(result) > 0)
      memory.write("failures.csv", [&](std::ostream& out) { write_failures_csv(out, result); });
    notify_(
        fmt::format("{}: its answer and its page need the parts that were written in Python; repeat its call with "
                    "resume=True and without `part`",
                    folder_.string()));
    return memory.take_files();
  }

  void write_run() const {
    const StoredRun run = read_run_directory(folder_);
    write_page([&](std::ostream& out) { render_report(out, run.result, run.config_text, run.manifest); });
  }

  // Writes the tables and the page of a sweep whose parts ran in several processes.
  void join_sweep(const std::vector<std::filesystem::path>& parts) const {
    const std::filesystem::path file = parts.front() / "sweep.json";
    const study::Sweep sweep = read_stored_sweep(file);
    const SweepReport report = report_of(sweep);
    Manifest manifest = read_manifest(parts.front() / "manifest.json");
    for (const std::filesystem::path& part : parts)
      for (const NamedHash& input : read_manifest(part / "manifest.json").inputs)
        if (std::ranges::find(manifest.inputs, input) == manifest.inputs.end()) manifest.inputs.push_back(input);
    manifest.finished = current_time_utc();
    const StudyDirectory directory{folder_, StudyStart::resume, notify_};
    audience_of_folders(parts).close_folder(directory.path());
    store_base(directory, sweep.base_document());
    write_sweep_files(directory, report, manifest);
    if (!report.is_complete)
      notify_(
          fmt::format("{0}: some runs have no result yet; repeat the commands of their parts, or run the rest with "
                      "`{1}`",
                      folder_.string(),
                      shell_command({program_name(), "sweep", file.string(), "--resume", "--out", folder_.string()})));
  }

  [[nodiscard]] study::ScaleStudy scale_study() const {
    const config::BareParameters bare;
    return {experiment::read_config(folder_ / "config.json"), read_scale_options(folder_ / "scale.json")};
  }

  [[nodiscard]] std::string page_from_journal() const {
    if (holds_plan(folder_)) return files_from_journal().at("report.html");
    TextStream page;
    if (holds(FolderKind::sweep, "sweep.json")) {
      const study::Sweep sweep = read_stored_sweep(folder_ / "sweep.json");
      const SweepReport report = report_of(sweep);
      render_sweep_page(page, report, read_manifest(folder_ / "manifest.json"), folder_);
    } else {
      const study::ScaleStudy study = scale_study();
      ScaleReport report = make_scale_report(study, records_of(study, "scale.json"));
      const Manifest manifest = read_manifest(folder_ / "manifest.json");
      if (lacks_conclusions(manifest)) restore_limit_search(folder_, report);
      render_scale_page(page, report, experiment::resolved_text(study.base()), manifest);
    }
    return std::move(page).str();
  }

  [[nodiscard]] std::optional<PageKind> page_of_study() const {
    const FolderKind kind = kind_of_folder(folder_ / "");
    if (!is_study(kind) || !has("manifest.json")) return std::nullopt;
    if (kind == FolderKind::plan)
      return study::is_sweep_file(folder_ / "plan.json") ? PageKind::sizing : PageKind::plan;
    if (kind == FolderKind::incentives) return PageKind::incentives;
    return kind == FolderKind::scale ? PageKind::scale : PageKind::sweep;
  }

  [[nodiscard]] std::string shareable(config::Value data) const {
    PagePaths paths;
    paths.add_configs_in(folder_);
    if (has("manifest.json")) paths.add_command(read_manifest(folder_ / "manifest.json").command_line);
    return shareable_data(std::move(data), PageSource::stored, std::move(paths));
  }

  void draw(PageKind kind, const std::string& stored_data) const {
    config::Value stored = config::parse_own_json(stored_data, "the data of the page");
    add_repeat_command(stored, kind, read_manifest(folder_ / "manifest.json").command_line);
    const std::string data = shareable(std::move(stored));
    write_page([&](std::ostream& out) { assemble_page(out, kind, data); });
  }

  // Parts are joined again until the sweep has all its results and tables.
  [[nodiscard]] bool has_parts_to_join(const std::string& data) const {
    return !part_folders(folder_).empty() &&
           (data.find(R"("notice":false)") == std::string::npos || !describe_changes(folder_).empty());
  }

  // Returns false if the page must come from the journal.
  [[nodiscard]] bool write_from_conclusions(PageKind kind) const {
    const Manifest manifest = read_manifest(folder_ / "manifest.json");
    if (lacks_conclusions(manifest)) return write_from_old_files(kind, manifest);
    const std::optional<std::string> data = read_conclusions(folder_, manifest, kind);
    if (!data || has_parts_to_join(*data)) return false;
    if (kind == PageKind::sweep)
      if (const std::string line = describe_edited_base(folder_ / "sweep.json"); !line.empty()) notify_(line);
    draw(kind, *data);
    return true;
  }

  [[nodiscard]] bool write_from_old_files(PageKind kind, const Manifest& manifest) const {
    const std::string stored = has("report.html") ? data_of_page(report::text_of(path())) : "";
    if (has_parts_to_join(stored)) return false;
    if (!stored.empty() && has_findings(manifest)) {
      draw(kind, stored);
      return true;
    }
    if (kind == PageKind::incentives || is_study_of_python_objects()) return false;
    try {
      const std::string page = has_journal(folder_) ? page_from_journal() : files_from_journal().at("report.html");
      draw(kind, with_stored_answer(data_of_page(page), stored, folder_, manifest));
    } catch (const UserError& error) {
      if (stored.empty()) throw;
      notify_(fmt::format("{}: keeps its old form, because it cannot be drawn again: {}", path().string(),
                          error.lines().front()));
    }
    return true;
  }

  std::filesystem::path folder_;
  const std::function<void(const std::string&)>& notify_;
  std::optional<config::OpeningOldStudy> old_study_;
};

// A study writes its manifest when it begins, and again with the time when it ends.
bool is_unfinished_study(const std::filesystem::path& folder) {
  const std::filesystem::path manifest = folder / "manifest.json";
  return has_journal(folder) && path_exists(manifest) && read_manifest(manifest).finished.empty();
}

std::filesystem::path write_page_of_one_folder(const StoredPageOptions& options,
                                               const std::function<void(const std::string&)>& notify) {
  if (!options.out.empty())
    throw UserError("--out: expected several folders; the page of a single run or study is always in its folder");
  for (const std::string& line : notes_on_folder(options.folders.front())) notify(line);
  const FolderPage page{options.folders.front(), notify};
  const config::FileStamp before = config::FileStamp::of(page.path());
  page.write();
  const bool is_kept = config::FileStamp::of(page.path()) == before;
  if (is_kept) page.clean_kept_page();
  if (options.runs_scripts && is_kept)
    notify(
        fmt::format("warning: {}: cannot be drawn again, so --figures runs the scripts that are stored in it, and "
                    "for root without a sandbox; repeat the study if somebody else has made it",
                    page.path().string()));
  return page.path();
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
  if (options.folders.size() == 1) return write_page_of_one_folder(options, notify);
  const bool are_scaling_studies = std::ranges::any_of(options.folders, holds_scaling_study);
  const bool are_stress_tests = std::ranges::any_of(options.folders, is_stress_directory);
  std::vector<StoredRun> runs;
  for (const std::string& folder : options.folders) {
    for (const std::string& line : notes_on_folder(folder)) notify(line);
    if (are_stress_tests || are_scaling_studies) continue;
    if (has_journal(folder))
      throw UserError(
          fmt::format("{}: is a study, and `report` compares only runs, scaling studies or stress tests; "
                      "use `diff` for two studies, or make their difference an axis of one sweep",
                      folder));
    runs.push_back(read_run_directory(folder));
  }
  std::filesystem::path page = options.out.empty() ? "comparison.html" : options.out;
  if (!options.out.empty() && !may_become_page(page))
    throw UserError(fmt::format("{}: exists and is not a page of stakemine; choose another --out", page.string()));
  const Manifest manifest = begin_manifest(options.command_line);
  const auto render = [&](std::ostream& out) {
    if (are_stress_tests) {
      render_stress_comparison(out, options.folders, manifest);
      return;
    }
    if (are_scaling_studies) {
      render_scale_comparison(out, options.folders, manifest);
      return;
    }
    render_comparison(out, runs, page, manifest);
  };
  const Audience audience = audience_of_folders(options.folders);
  if (options.out.empty()) return write_numbered_file(page, render, audience);
  write_keeping_earlier(page, render, notify, audience);
  return page;
}

}  // namespace stakemine::report
