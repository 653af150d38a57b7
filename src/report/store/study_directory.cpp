// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/study_directory.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/stored_run.hpp"

#include "core/file_owner.hpp"
#include "core/normal_path.hpp"
#include "core/platform/file_access.hpp"
#include "core/text_stream.hpp"
#include "report/store/advice.hpp"
#include "report/store/create_parents.hpp"
#include "report/store/output_file.hpp"
#include "report/store/partial_file.hpp"
#include "report/store/replaced_files.hpp"
#include "report/store/replacing.hpp"
#include "report/store/written_files.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kPartial = ".partial-";

bool is_file_of_any_study(std::string_view name) {
  constexpr std::array kStudies{FolderKind::sweep, FolderKind::scale, FolderKind::plan, FolderKind::incentives};
  return std::ranges::any_of(kStudies, [&](FolderKind kind) { return is_file_of(kind, name); });
}

// Returns a free name for the unfinished version of a file.
fs::path partial_name(const fs::path& file) {
  fs::path name;
  for (int number = 0; name.empty() || path_exists(name); ++number)
    name = fmt::format("{}{}{}-{}", file.string(), kPartial, ::getpid(), number);
  return name;
}

bool is_partial_file(std::string_view name) {
  const std::size_t end = name.find(kPartial);
  if (end == std::string_view::npos) return false;
  const std::string_view whole = name.substr(0, end);
  const std::string_view numbers = name.substr(end + kPartial.size());
  if (numbers.find_first_not_of("0123456789-") != std::string_view::npos) return false;
  if (whole == kJournalName) return true;
  return (is_file_of_any_study(whole) || is_advice_base(whole)) && std::ranges::count(numbers, '-') == 1;
}

}  // namespace

void rename_file(const fs::path& from, const fs::path& to) {
  if (::rename(from.c_str(), to.c_str()) != 0) throw_errno("name", to);
}

NamedHash write_and_name(const fs::path& file, const std::function<void(std::ostream&)>& content,
                         const platform::FileAccess& access, const GiveName& give_name, Audience audience) {
  // Renaming would replace a device or a pipe.
  std::error_code error;
  if (const fs::file_status there = fs::status(file, error); fs::exists(there) && !fs::is_regular_file(there))
    throw UserError(fmt::format("{}: not a regular file; name another one", file.string()));
  if (!audience.is_everybody() && path_exists(file)) audience.narrow_to(Audience::of(file));
  const fs::path partial = partial_name(file);
  NamedHash written{file.filename().string(), ""};
  OutputFile out{partial, audience};
  if (audience.is_everybody()) access.give_to(partial);
  try {
    content(out);
    out.finish();
    written.hash = out.hash();
    give_name(partial, written);
  } catch (...) {
    ::unlink(partial.c_str());
    throw;
  }
  sync_directory(fs::absolute(file).parent_path());
  return written;
}

namespace {

constexpr const char* kParts = "parts";

// Removes the unfinished files of killed processes. A process that is still writing holds a lock on its file.
void remove_partial_files(const fs::path& folder) {
  for (const std::string& name : names_in_folder(folder)) {
    if (!is_partial_file(name)) continue;
    const auto opened = FileDescriptor::try_open(folder / name, O_RDWR | O_NOFOLLOW | O_NONBLOCK);
    if (opened.is_open() && opened.try_lock()) ::unlink((folder / name).c_str());
  }
}

// These files are moved and removed last, so that a killed process leaves a folder of the same kind.
bool tells_kind(std::string_view name) {
  return name == "sweep.json" || name == "scale.json" || name == "plan.json" || name == "config.json";
}

// The lists are removed after the files that they list, so that the next attempt still knows these files.
void remove_study_files(const OwnedFolder& folder, FolderKind kind, const NotifyUser& notify) {
  for (const fs::path& run : kept_run_folders(folder.path(), kind)) remove_run_directory(run);
  ::rmdir((folder.path() / "runs").c_str());
  const auto is_list = [](std::string_view name) { return name == "manifest.json" || name == kPendingListName; };
  const WrittenFiles written{folder.path(), notify};
  for (const std::string& name : written.names(kind))
    if (!is_list(name) && !tells_kind(name)) written.remove_by_force(name);
  folder.remove_files(is_list);
  folder.remove_files([&](std::string_view name) { return is_file_of(kind, name) && tells_kind(name); });
}

void remove_parts(const fs::path& study, const NotifyUser& notify) {
  std::vector<OwnedFolder> parts;
  for (const fs::path& part : part_folders(study))
    if (parts.emplace_back().adopt(part) != OwnedFolder::Claim::taken)
      throw InUseError(fmt::format("{}: another process is writing this part; wait until it ends", part.string()));
  for (OwnedFolder& part : parts) {
    remove_study_files(part, FolderKind::sweep, notify);
    (void)part.remove_files([](std::string_view name) { return name == kJournalName; });
    const fs::path path = part.path();
    part.release();
    ::rmdir(path.c_str());
  }
  ::rmdir((study / kParts).c_str());
}

// Appends what the journal does not have yet: results, and failures of trials without any record.
void add_parts(const fs::path& study, std::string_view identity, study::Journal& journal) {
  std::map<std::uint64_t, bool> has_result;
  for (const study::TrialRecord& record : journal.records()) has_result[record.trial] = record.failure.empty();
  const std::vector<NamedHash> own = parse_hashes(identity);
  for (const fs::path& part : part_folders(study)) {
    const fs::path file = part / kJournalName;
    study::StoredTrials stored = study::Journal::read(file);
    for (const NamedHash& hash : stored.identity)
      if (const auto same = std::ranges::find(own, hash.name, &NamedHash::name);
          same != own.end() && *same != hash && hash.name != kBuildPart)
        throw UserError(
            fmt::format("{}: belongs to another study (changed since: {}), and the results must not be "
                        "mixed; undo the change, or start again with --force",
                        file.string(), hash.name));
    for (study::TrialRecord& record : stored.records) {
      const auto known = has_result.find(record.trial);
      if (known != has_result.end() && (known->second || !record.failure.empty())) continue;
      has_result[record.trial] = record.failure.empty();
      journal.append(std::move(record));
    }
  }
}

// Says why the trials in the folder's own journal cannot be continued. Empty if they can, or if there are none.
std::string outdated_trials_because(const fs::path& folder, std::string_view identity) {
  if (!has_journal(folder)) return "";
  const study::StoredTrials stored = study::Journal::read(folder / kJournalName);
  if (stored.format == 0) return "";
  const IdentityMatch match = match_identity(join_hashes(stored.identity), identity);
  if (match.kind == IdentityMatch::Kind::same && !stored.has_current_format()) return "they have an old format";
  return match.kind == IdentityMatch::Kind::other_results ? match.reason : "";
}

// Moves the journal last, so that the next attempt moves the rest if this process is killed.
void move_study_files(const fs::path& from, const fs::path& to) {
  const FolderKind kind = kind_of_folder(from);
  std::vector<fs::path> names;
  for (const std::string& name : WrittenFiles{from}.names(kind)) names.emplace_back(name);
  names.emplace_back(kPendingListName);
  // The manifest also lists files that only its own release knows.
  if (std::error_code ignored; fs::is_regular_file(from / "manifest.json", ignored))
    for (const NamedHash& file : read_manifest(from / "manifest.json").files)
      if (fs::path{file.name}.filename() == file.name) names.emplace_back(file.name);
  for (const fs::path& run : kept_run_folders(from, kind)) names.push_back(run.lexically_relative(from));
  std::ranges::stable_partition(names, [](const fs::path& name) { return !tells_kind(name.string()); });
  names.emplace_back(kJournalName);
  for (const fs::path& name : names) {
    if (!path_exists(from / name)) continue;
    (void)create_parents(to / name);
    rename_file(from / name, to / name);
  }
  sync_directory(to);
}

// The journal grows, so no list has its hash. Its unfinished versions count too.
bool is_name_of_journal(const fs::path& name) {
  return name.string().starts_with(kJournalName);
}

// The parts of a study share its folder, so no part holds a lock on it.
void close_study_of_part(const fs::path& part, const Audience& audience) {
  if (audience.is_everybody() || part.parent_path().filename() != kParts) return;
  if (part.filename().string().find("-of-") == std::string::npos) return;
  const fs::path study = part.parent_path().parent_path();
  (void)create_parents(study);
  if (::mkdir(study.c_str(), audience.mode_for_new(study, 0777)) == 0) sync_directory(study.parent_path());
  const FolderKind kind = kind_of_folder(study / "");  // The slash follows a symbolic link.
  if (kind == FolderKind::free || is_study(kind)) audience.close_folder(study);
}

// An InUseError, because another process may have created the folder a moment ago.
InUseError exists_already(const fs::path& target) {
  return InUseError(fmt::format(
      "{}: exists already; resume it with --resume, start again with --force, or name another --out", target.string()));
}

UserError not_a_study(const fs::path& target) {
  return UserError(fmt::format("{}: not the folder of a study; name another --out", target.string()));
}

}  // namespace

fs::path part_folder(const fs::path& study, const study::Part& part) {
  return study / kParts / fmt::format("{}-of-{}", part.number, part.of);
}

std::vector<fs::path> part_folders(const fs::path& study) {
  std::vector<fs::path> folders;
  for (const std::string& name : names_in_folder(study / kParts))
    if (has_journal(study / kParts / name)) folders.push_back(study / kParts / name);
  return folders;
}

// A killed process may have left a journal that ends within its first word.
bool has_journal(const fs::path& folder) {
  constexpr std::string_view kBeginning = "stakemine-trials";
  std::error_code ignored;
  const fs::path journal = folder / kJournalName;
  if (!fs::is_regular_file(fs::symlink_status(journal, ignored))) return false;
  return kBeginning.starts_with(beginning_of(journal, kBeginning.size()));
}

bool holds_plan(const fs::path& folder) {
  return kind_of_folder(folder / "") == FolderKind::plan;  // The slash follows a symbolic link.
}

StudyDirectory::StudyDirectory(const fs::path& path, StudyStart start, NotifyUser notify, const Audience& audience)
    : start_(start), notify_(std::move(notify)) {
  fs::path target = full_path(path);
  if (!target.has_filename()) target = target.parent_path();
  target = resolve_own_link(target);
  if (const FolderKind kind = kind_of_folder(target); kind != FolderKind::free && !is_study(kind)) {
    if (std::error_code ignored; fs::is_symlink(target, ignored)) refuse_other_owner(target);
    if (start == StudyStart::fresh)
      throw InUseError(
          fmt::format("{}: exists already, and is not the folder of a study; name another --out", target.string()));
    throw not_a_study(target);
  }
  OwnedFolder::Claim claim{};
  try {
    close_study_of_part(target, audience);
    (void)create_parents(target);
    claim = folder_.adopt(target, audience);
  } catch (const InUseError&) {
    throw;
  } catch (const std::runtime_error& error) {
    throw UserError(fmt::format("{}: cannot be written: {}", target.string(), error.what()));
  }
  if (claim == OwnedFolder::Claim::in_use)
    throw InUseError(fmt::format("{}: another process is writing this study; wait until it ends, or name another --out",
                                 target.string()));
  if (claim == OwnedFolder::Claim::foreign) {
    refuse_folder_of_other_owner(target);
    throw not_a_study(target);
  }
  if (start == StudyStart::fresh && is_study(kind_of_folder(target))) throw exists_already(target);
  if (start == StudyStart::resume) check_continuation(target);
}

StudyDirectory StudyDirectory::in_memory() {
  StudyDirectory directory;
  directory.memory_ = std::make_unique<FileTexts>();
  return directory;
}

study::Journal StudyDirectory::open(std::vector<NamedHash> identity) {
  if (memory_) return study::Journal::in_memory();
  identity.push_back(hash_of(begin_manifest({})));
  for (NamedHash& part : results_identity()) identity.push_back(std::move(part));
  const std::string identity_text = join_hashes(identity);
  if (start_ == StudyStart::resume) set_aside_other_results(identity_text);
  const fs::path file = path() / kJournalName;
  const FolderKind kind = kind_of_folder(path());
  if (start_ == StudyStart::resume || !is_study(kind)) {
    const bool is_begun = has_journal(path());
    auto journal = is_begun ? study::Journal::resume(file, identity_text) : study::Journal::begin(file, identity_text);
    if (is_begun) remove_partial_files(path());
    folder_.sync();
    add_parts(path(), identity_text, journal);
    return journal;
  }
  remove_parts(path(), notify_);
  remove_partial_files(path());
  replaced_ = std::make_shared<const ReplacedFiles>(path(), kind);
  remove_study_files(folder_, kind, notify_);
  // The old journal is replaced last and in one step, so that the study can be resumed if the process is killed.
  const fs::path partial = partial_name(file);
  auto journal = study::Journal::begin(partial, identity_text);
  platform::FileAccess{file}.give_to(partial);
  rename_file(partial, file);
  folder_.sync();
  return journal;
}

void StudyDirectory::set_aside_other_results(const std::string& identity) {
  fs::path old;
  for (int number = 1; old.empty() || path_exists(old); ++number) old = path() / fmt::format("old-{}", number);
  std::string reason;
  for (const fs::path& part : part_folders(path())) {
    const std::string of_part = outdated_trials_because(part, identity);
    if (of_part.empty()) continue;
    OwnedFolder lock;
    if (lock.adopt(part) != OwnedFolder::Claim::taken)
      throw InUseError(fmt::format("{}: another process is writing this part; wait until it ends", part.string()));
    move_study_files(part, old / kParts / part.filename());
    reason = of_part;
  }
  if (const std::string own = outdated_trials_because(path(), identity); !own.empty()) {
    move_study_files(path(), old);
    reason = own;
  }
  if (!reason.empty())
    set_aside_ = fmt::format(
        "{}: its finished runs are computed again from config and seed, because {}. The old files are in {}",
        path().string(), reason, old.string());
}

NamedHash StudyDirectory::write(const fs::path& name, const std::function<void(std::ostream&)>& content) const {
  if (!memory_) {
    const fs::path file = path() / name;
    if (is_name_of_journal(name)) return write_file_atomically(file, content);
    const platform::FileAccess access = replaced_ ? replaced_->access_of(file) : platform::FileAccess{file};
    return WrittenFiles{path(), notify_}.write(name.string(), content, access);
  }
  TextStream text;
  content(text);
  ContentHash hash;
  hash.add((*memory_)[name.string()] = std::move(text).str());
  return {name.string(), hash.text()};
}

void StudyDirectory::remove(const fs::path& name) const {
  std::error_code ignored;
  if (memory_) {
    memory_->erase(name.string());
  } else if (is_name_of_journal(name)) {
    fs::remove(path() / name, ignored);
  } else {
    WrittenFiles{path(), notify_}.remove(name.string());
  }
}

bool StudyDirectory::has(const fs::path& name) const {
  return memory_ ? memory_->contains(name.string()) : path_exists(path() / name);
}

FileTexts StudyDirectory::take_files() {
  return memory_ ? std::exchange(*memory_, {}) : FileTexts{};
}

NamedHash write_file_atomically(const fs::path& file, const std::function<void(std::ostream&)>& content,
                                const Audience& audience) {
  const auto replace = [&](const fs::path& partial, const NamedHash&) { rename_file(partial, file); };
  return write_and_name(file, content, platform::FileAccess{file}, replace, audience);
}

fs::path numbered_directory(const fs::path& folder, std::string_view name, StudyStart start) {
  const auto numbered = [&](std::uint64_t k) { return folder / fmt::format("{}-{}", name_of_folder(name), k); };
  std::uint64_t first_free = 1;
  while (path_exists(numbered(first_free))) ++first_free;
  return numbered(start == StudyStart::resume && first_free > 1 ? first_free - 1 : first_free);
}

}  // namespace stakemine::report
