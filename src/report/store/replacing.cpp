// SPDX-License-Identifier: Apache-2.0
#include "report/store/replacing.hpp"

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/study_directory.hpp"

#include "config/json_file.hpp"
#include "core/file_owner.hpp"
#include "core/lock_file.hpp"
#include "core/shell_command.hpp"
#include "input/json/json.hpp"
#include "report/store/advice.hpp"
#include "report/store/decision_names.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/unfinished_run.hpp"
#include "report/store/written_files.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <string>
#include <system_error>
#include <utility>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kFilesOfAllKinds[] = {"config.json", "manifest.json", "report.html"};
constexpr std::string_view kRunFiles[] = {"summary.json",   "timeline.json", "rounds.csv",  "miners.csv", "results.csv",
                                          "baselines.csv",  "stress.csv",    "trace.json",  "model.json", kAdviceName,
                                          "validators.csv", kFindingsName,   "history.csv", "links.csv",  "state.json",
                                          "recording.csv",  "waits.csv"};
constexpr std::string_view kSweepFiles[] = {"sweep.json", "sweep.csv",   "summary.csv",   "times.csv",  "failures.csv",
                                            kAdviceName,  kFindingsName, kStoredBaseName, kNewSeedsName};
constexpr std::string_view kScaleFiles[] = {
    "scale.json",  "scale.csv",         "summary.csv",         "limits.csv",   "fits.csv",
    "times.csv",   "times_summary.csv", "times_fits.csv",      "failures.csv", kAdviceName,
    kFindingsName, kDecisionName,       kHardwareDecisionName, kBestSoFarName, kTradeOffDecisionName};
constexpr std::string_view kPlanFiles[] = {"plan.json", "plan.csv", "summary.json", kFindingsName, kStoredBaseName};
constexpr std::string_view kIncentivesFiles[] = {"summary.json", "deviations.csv", "pairs.csv", "coalitions.csv",
                                                 "path.csv",     "repairs.csv",    kAdviceName, kFindingsName};
constexpr std::string_view kPlanRuns[] = {"meets", "fails"};
// Each kind of study has a file that the others lack.
constexpr std::pair<std::string_view, FolderKind> kSignsOfStudies[] = {{"sweep.json", FolderKind::sweep},
                                                                       {"scale.json", FolderKind::scale},
                                                                       {"deviations.csv", FolderKind::incentives},
                                                                       {"plan.json", FolderKind::plan}};

std::span<const std::string_view> own_files_of(FolderKind kind) {
  switch (kind) {
    case FolderKind::run:
      return kRunFiles;
    case FolderKind::sweep:
      return kSweepFiles;
    case FolderKind::scale:
      return kScaleFiles;
    case FolderKind::plan:
      return kPlanFiles;
    case FolderKind::incentives:
      return kIncentivesFiles;
    case FolderKind::free:
    case FolderKind::foreign:
      break;
  }
  return {};
}

bool has_name(std::span<const std::string_view> names, std::string_view name) {
  return std::ranges::find(names, name) != names.end();
}

bool has_near_beginning(const fs::path& file, std::string_view text, std::size_t bytes) {
  std::error_code ignored;
  return fs::is_regular_file(file, ignored) && beginning_of(file, bytes).find(text) != std::string::npos;
}

// Other programs write a manifest.json, too. Only that of stakemine contains the source's "git_id".
bool is_manifest(const fs::path& file) {
  return has_near_beginning(file, "\"git_id\"", 512);
}

bool contains_study(const fs::path& folder) {
  return has_journal(folder) || !part_folders(folder).empty();
}

// A user's copy, such as cell-0-seed-1-backup, has no such name.
bool is_name_of_cell(std::string_view name) {
  for (const std::string_view word : {"cell-", "-seed-"}) {
    if (!name.starts_with(word)) return false;
    const std::size_t end = std::min(name.find_first_not_of("0123456789", word.size()), name.size());
    if (end == word.size()) return false;
    name.remove_prefix(end);
  }
  return name.empty();
}

// Whether the folder has this file, although its manifest lists other files and not this one.
bool is_unlisted(const fs::path& folder, std::string_view name, const std::vector<NamedHash>& listed) {
  return !listed.empty() && std::ranges::count(listed, name, &NamedHash::name) == 0 && path_exists(folder / name);
}

// The manifest tells the sign of a kind from a file of the user that has such a name.
FolderKind kind_of_study(const fs::path& folder) {
  if (!has_journal(folder)) return FolderKind::sweep;  // It has only parts.
  const std::vector<NamedHash> listed = manifest_in(folder).files;
  for (const auto& [name, kind] : kSignsOfStudies)
    if (std::ranges::count(listed, name, &NamedHash::name) > 0) return kind;
  for (const auto& [name, kind] : kSignsOfStudies)
    if (path_exists(folder / name)) return kind;
  return path_exists(folder / "config.json") ? FolderKind::incentives : FolderKind::sweep;  // It writes this first.
}

bool is_kept_run(const fs::path& folder) {
  const fs::path above = folder.parent_path();
  const fs::path study = above.filename() == "runs" ? above.parent_path() : above;
  if (!contains_study(study)) return false;
  const std::string name = folder.filename().string();
  return study == above ? has_name(kPlanRuns, name) && kind_of_study(study) == FolderKind::plan : is_name_of_cell(name);
}

// A study that starts again removes the files of its kept runs, and leaves those of the user in their folders.
bool is_emptied_kept_run(const fs::path& folder) {
  const auto is_of_run = [](const std::string& name) { return is_file_of(FolderKind::run, name); };
  return is_kept_run(folder) && std::ranges::none_of(names_in_folder(folder), is_of_run);
}

// A new file system has the folder lost+found.
bool counts_as_empty(const fs::path& folder) {
  std::error_code error;
  for (fs::directory_iterator entry{folder, error}, end; !error && entry != end; entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (name != OwnedFolder::kMark && name != kLockFile && name != "lost+found" && !is_working_folder(name))
      return false;
  }
  return !error;
}

bool is_removed_with(const fs::path& folder, FolderKind kind, const fs::path& file) {
  std::error_code error;
  const fs::path real = fs::canonical(file, error);
  if (error) return false;
  const auto is_in = [&](const fs::path& parent, FolderKind of) {
    return fs::equivalent(real.parent_path(), parent, error) &&
           std::ranges::count(WrittenFiles{parent}.names(of), real.filename().string()) > 0;
  };
  const auto is_in_run = [&](const fs::path& run) { return is_in(run, FolderKind::run); };
  const auto is_in_part = [&](const fs::path& part) { return is_in(part, FolderKind::sweep); };
  return is_in(folder, kind) || std::ranges::any_of(kept_run_folders(folder, kind), is_in_run) ||
         std::ranges::any_of(part_folders(folder), is_in_part);
}

[[noreturn]] void refuse_file_of_user(const fs::path& file) {
  throw UserError(fmt::format("{}: is yours, and a new result may need this name; rename it, or name another --out",
                              file.string()));
}

// Not every run writes every file. If the manifest does not list one, such as results.csv, the user put it there.
void refuse_unlisted_files(const fs::path& run) {
  constexpr std::string_view kNeverListed[] = {"manifest.json", "report.html", "trace.json"};
  if (const fs::path trace = run / "trace.json"; path_exists(trace) && !is_own_trace(trace)) refuse_file_of_user(trace);
  const std::vector<NamedHash> listed = manifest_in(run).files;
  for (const std::string& name : names_in_folder(run))
    if (is_file_of(FolderKind::run, name) && !has_name(kNeverListed, name) && is_unlisted(run, name, listed))
      refuse_file_of_user(run / name);
}

// A kept run has the command line of its study.
bool is_single_run(const Manifest& manifest) {
  const std::vector<std::string>& words = manifest.command_line;
  return words.size() > 1 && (words[1] == "run" || words[1] == "stress");
}

// Before 0.6.0, C++ jobs and Python named no command. But a plan ends after its runs begin.
void refuse_runs_of_user(const fs::path& study, FolderKind kind) {
  const std::string end = kind == FolderKind::plan ? manifest_in(study).finished : "";
  for (const fs::path& run : kept_run_folders(study, kind)) {
    const Manifest manifest = manifest_in(run);
    const bool is_later = manifest.command_line.size() < 2 && !end.empty() && manifest.started > end;
    if (is_single_run(manifest) || is_later || contains_study(run)) refuse_file_of_user(run);
    refuse_unlisted_files(run);
  }
}

// A sweep writes a config.json only if its base has no other file. The folder may have been moved or copied since.
bool is_base_of_sweep(const fs::path& file) {
  try {
    const config::Value sweep = config::parse_json_file((file.parent_path() / "sweep.json").string());
    const config::Value* const base = sweep.is_object() ? sweep.find("base") : nullptr;
    if (base == nullptr || !base->is_string()) return false;
    const fs::path named = file.parent_path() / base->string();
    return named.filename() == file.filename() && (!path_exists(named) || hash_file(named) == hash_file(file));
  } catch (const UserError&) {
    return false;
  }
}

// Most sweeps, and plans of a sweep file, write no config.json.
void refuse_config_of_user(const fs::path& study, FolderKind kind) {
  const fs::path file = study / "config.json";
  if (!path_exists(file)) return;
  if (kind == FolderKind::sweep && !is_base_of_sweep(file)) refuse_file_of_user(file);
  if (kind == FolderKind::plan && is_unlisted(study, "config.json", manifest_in(study).files))
    refuse_file_of_user(file);
}

// Releases before 0.5.0 wrote no findings. A later one may have been killed before it listed them in its manifest.
void refuse_findings_of_user(const fs::path& study) {
  const Manifest manifest = manifest_in(study);
  if (is_unlisted(study, kFindingsName, manifest.files) && predates_findings(manifest))
    refuse_file_of_user(study / kFindingsName);
}

// A killed study may have written these files and not yet its manifest, so their content must tell whose they are.
void refuse_results_of_user(const fs::path& study, FolderKind kind) {
  constexpr std::size_t kLongestHeader = std::size_t{1} << 16U;
  constexpr std::array<std::pair<std::string_view, std::string_view>, 9> kMarks{
      {{"failures.csv", "repetition,seed,failure\n"},
       {"summary.csv", "measure,count,mean,median,"},
       {"sweep.csv", "repetition,seed,digest"},
       {kNewSeedsName, "repetition,seed,digest"},
       {"scale.csv", "repetition,seed,digest"},
       {"times.csv", "repetition,wall_s,"},
       {"limits.csv", "without,times_as_fast,"},
       {"fits.csv", "law,parameter,"},
       {kConclusionsName, R"({"drawn_from":)"}}};
  const Manifest manifest = manifest_in(study);
  // A damaged manifest, or one of 0.1.0, lists nothing. The usual tables beside it are still those of the study.
  const bool lacks_list = manifest.files.empty() && path_exists(study / "manifest.json");
  const WrittenFiles written{study};
  for (const auto& [name, mark] : kMarks) {
    const bool is_of_study = written.is_listed(name) || (lacks_list && name != "failures.csv");
    if (!is_of_study && is_file_of(kind, name) && path_exists(study / name) &&
        !has_near_beginning(study / name, mark, kLongestHeader))
      refuse_file_of_user(study / name);
  }
}

}  // namespace

std::vector<std::string> names_in_folder(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator entry{folder, error}, end; !error && entry != end; entry.increment(error))
    names.push_back(entry->path().filename().string());
  std::ranges::sort(names);
  return names;
}

std::string beginning_of(const fs::path& file, std::size_t bytes) {
  std::ifstream in{file, std::ios::binary};
  std::string beginning(bytes, ' ');
  in.read(beginning.data(), static_cast<std::streamsize>(bytes));
  return beginning.substr(0, static_cast<std::size_t>(in.gcount()));
}

Manifest manifest_in(const fs::path& folder) {
  if (!is_manifest(folder / "manifest.json")) return {};
  try {
    return read_manifest(folder / "manifest.json");
  } catch (const UserError&) {
    return {};
  }
}

bool is_own_trace(const fs::path& file) {
  constexpr std::string_view kBeginning = R"({"displayTimeUnit":"ms","traceEvents":[{"ph":"M","name":"process_name")";
  return has_near_beginning(file, kBeginning, kBeginning.size());
}

void refuse_folder_of_other_owner(const fs::path& folder) {
  if (!has_other_owner(folder)) return;
  if (kind_of_folder(folder) == FolderKind::free && ::access(folder.c_str(), W_OK | X_OK) == 0)
    throw UserError(fmt::format(
        "{}: its owner is another user, and stakemine fills only your own folders; name a new folder in it: {}",
        folder.string(), shell_command({"--out", (folder / "result").string()})));
  refuse_other_owner(folder);
}

fs::path resolve_own_link(const fs::path& path) {
  const fs::path name = path.has_filename() ? path : path.parent_path();
  std::error_code error;
  if (!fs::is_symlink(name, error) || has_other_owner(name)) return path;
  const fs::path folder = fs::canonical(name, error);
  return error ? path : folder;
}

FolderKind kind_of_folder(const fs::path& folder) {
  std::error_code ignored;
  const fs::file_type type = fs::symlink_status(folder, ignored).type();
  if (type == fs::file_type::not_found) return FolderKind::free;
  if (type != fs::file_type::directory) return FolderKind::foreign;
  if (contains_study(folder)) return kind_of_study(folder);
  if (fs::is_regular_file(folder / "summary.json", ignored) && is_manifest(folder / "manifest.json"))
    return FolderKind::run;
  if (is_partly_filled(folder)) return FolderKind::run;
  return counts_as_empty(folder) || is_emptied_kept_run(folder) ? FolderKind::free : FolderKind::foreign;
}

bool is_study(FolderKind kind) {
  return kind != FolderKind::free && kind != FolderKind::foreign && kind != FolderKind::run;
}

bool is_file_of(FolderKind kind, std::string_view name) {
  const std::span<const std::string_view> files = own_files_of(kind);
  if (files.empty()) return false;
  if (name == kConclusionsName) return is_study(kind);
  return has_name(kFilesOfAllKinds, name) || has_name(files, name);
}

std::vector<fs::path> kept_run_folders(const fs::path& study, FolderKind kind) {
  std::vector<fs::path> folders;
  if (kind == FolderKind::plan)
    for (const std::string_view name : kPlanRuns)
      if (path_exists(study / name)) folders.push_back(study / name);
  if (std::error_code ignored; is_study(kind) && fs::is_directory(fs::symlink_status(study / "runs", ignored)))
    for (const std::string& name : names_in_folder(study / "runs"))
      if (is_name_of_cell(name)) folders.push_back(study / "runs" / name);
  return folders;
}

void check_names_of_cells(const fs::path& sweep) {
  for (const fs::path& run : kept_run_folders(sweep, FolderKind::sweep))
    if (is_single_run(manifest_in(run))) refuse_file_of_user(run);
}

void check_continuation(const fs::path& study) {
  const FolderKind kind = kind_of_folder(study);
  if (kind == FolderKind::plan) refuse_runs_of_user(study, kind);
  check_names_of_cells(study);
  refuse_findings_of_user(study);
  refuse_results_of_user(study, kind);
}

void check_same_kind(const fs::path& study, FolderKind wanted) {
  // Without a manifest or parts, the kind is only a guess.
  const bool is_known = !manifest_in(study).files.empty() || !part_folders(study).empty();
  if (is_known && kind_of_folder(study) != wanted)
    throw UserError(fmt::format(
        "{}: belongs to a study of another command, which --resume cannot continue; name another --out, or start again "
        "with --force",
        study.string()));
}

void check_replacement(const fs::path& folder, FolderKind wanted, std::span<const config::NamedFile> inputs) {
  const FolderKind found = kind_of_folder(folder);
  if (found == FolderKind::free) return;
  if (wanted == FolderKind::run && found != FolderKind::run)
    throw UserError(
        fmt::format("{}: is something else than a run directory; `--force` replaces only a run folder or an empty one, "
                    "so name another --out",
                    folder.string()));
  if (is_study(wanted) && !is_study(found))
    throw UserError(fmt::format("{}: not the folder of a study; name another --out", folder.string()));
  for (const config::NamedFile& input : inputs)
    if (is_removed_with(folder, found, input.file.path))
      throw UserError(fmt::format("{}: has the input {}, which the new result would replace; name another --out",
                                  folder.string(), input.file.path));
  for (const std::string& name : names_in_folder(folder)) {
    const bool is_needed = is_file_of(wanted, name) || (wanted == FolderKind::plan && has_name(kPlanRuns, name));
    const bool is_ours = is_file_of(found, name) || (found == FolderKind::plan && has_name(kPlanRuns, name));
    if (is_needed && !is_ours && kind_of_folder(folder / name) != FolderKind::free) refuse_file_of_user(folder / name);
  }
  if (found == FolderKind::run) refuse_unlisted_files(folder);
  refuse_runs_of_user(folder, found);
  if (!is_study(found)) return;
  std::vector<fs::path> studies = part_folders(folder);
  studies.push_back(folder);
  for (const fs::path& study : studies) {
    check_continuation(study);
    refuse_config_of_user(study, kind_of_folder(study));
  }
}

}  // namespace stakemine::report
