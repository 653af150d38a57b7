// SPDX-License-Identifier: Apache-2.0
#include "report/store/written_files.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/core/owned_folder.hpp"

#include "config/json_file.hpp"
#include "input/json/json.hpp"
#include "report/store/advice.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/partial_file.hpp"
#include "report/store/stored_summary.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

constexpr const char *kNameOfManifest = "manifest.json", *kNameOfPage = "report.html";
constexpr std::string_view kHashOfPage = "<!-- XXH3 hash of the lines above: ";

bool is_unedited_manifest(const fs::path& file) {
  const config::Value document = config::parse_json_file(file);
  return !is_changed_manifest(document, manifest_from(document, file.string()));
}

// An edit of a page without a hash cannot be noticed.
bool is_unedited_page(const fs::path& file, const Manifest& manifest) {
  const std::string page = report::text_of(file);
  const std::string_view before_last_line = std::string_view{page}.substr(0, page.rfind('\n', page.size() - 2) + 1);
  ContentHash hash;
  hash.add(before_last_line);
  if (page.ends_with(last_line_of_page(hash.text()))) return true;
  return predates_hash_of_page(manifest) && page.find(kHashOfPage) == std::string::npos;
}

}  // namespace

std::string last_line_of_page(std::string_view hash) {
  return fmt::format("{}{} -->\n", kHashOfPage, hash);
}

WrittenFiles::WrittenFiles(fs::path folder, NotifyUser notify)
    : folder_(std::move(folder)),
      notify_(std::move(notify)),
      manifest_(manifest_in(folder_)),
      listed_(manifest_.files) {
  if (std::error_code ignored; fs::is_regular_file(folder_ / kPendingListName, ignored))
    for (NamedHash& file : parse_hashes(report::text_of(folder_ / kPendingListName)))
      listed_.push_back(std::move(file));
}

bool WrittenFiles::is_listed(std::string_view name) const {
  return std::ranges::count(listed_, name, &NamedHash::name) > 0;
}

bool WrittenFiles::is_as_written(const std::string& name) const {
  const fs::path file = folder_ / name;
  if (std::error_code ignored; !fs::is_regular_file(file, ignored)) return false;
  try {
    if (name == kNameOfManifest) return !manifest_.version.empty() && is_unedited_manifest(file);
    if (name == kNameOfPage) return is_unedited_page(file, manifest_);
    if (name == "trace.json") return is_own_trace(file);
    // The config.json of a sweep is not listed, but equals its stored base.
    const std::string listed_as = name == "config.json" && !is_listed(name) ? kStoredBaseName : name;
    return is_listed(listed_as) && std::ranges::count(listed_, NamedHash{listed_as, hash_file(file)}) > 0;
  } catch (const UserError&) {
    return false;
  }
}

std::vector<std::string> WrittenFiles::names(FolderKind kind) const {
  std::vector<std::string> names = names_in_folder(folder_);
  std::erase_if(names, [&](const std::string& name) {
    return is_advice_base(name) ? !is_listed(name) : !is_file_of(kind, name);
  });
  return names;
}

NamedHash WrittenFiles::write(const std::string& name, const std::function<void(std::ostream&)>& content,
                              const platform::FileAccess& access) const {
  const fs::path file = folder_ / name;
  NamedHash result = write_and_name(file, content, access, [&](const fs::path& partial, const NamedHash& written) {
    if (name == kNameOfManifest) {
      add_to_pending_list(manifest_.files);  // The new manifest may list fewer files.
    } else if (name != kNameOfPage) {
      add_to_pending_list({{name, written.hash}});
    }
    if (path_exists(file) && !is_as_written(name) && !has_content(file, written.hash))
      tell_new_name(name, move_aside(file));
    rename_file(partial, file);
  });
  if (name == kNameOfManifest) WrittenFiles{folder_}.drop_needless_pending_list();
  return result;
}

void WrittenFiles::remove(const std::string& name) const {
  const fs::path file = folder_ / name;
  if (std::error_code ignored; !path_exists(file) || fs::is_directory(file, ignored)) return;
  if (name == kNameOfManifest) add_to_pending_list(manifest_.files);
  if (is_as_written(name)) {
    ::unlink(file.c_str());
  } else if (is_listed(name) || !is_advice_base(name)) {
    tell_new_name(name, move_aside(file));
  }
}

void WrittenFiles::remove_by_force(const std::string& name) const {
  if (is_listed(name) || name == kNameOfPage || has_old_or_damaged_manifest()) {
    ::unlink((folder_ / name).c_str());
  } else {
    remove(name);
  }
}

void WrittenFiles::copy_edited_files_of_run() const {
  // Without a list, every file would count as edited. That is right only if the manifest itself was edited.
  if (!path_exists(folder_ / kNameOfManifest) || (listed_.empty() && is_as_written(kNameOfManifest))) return;
  for (const std::string& name : names(FolderKind::run)) copy_if_of_user(name);
}

void WrittenFiles::copy_added_files_of_run() const {
  if (listed_.empty()) return;
  for (const std::string& name : names(FolderKind::run))
    if (!is_listed(name) && name != kNameOfManifest && name != kNameOfPage) copy_if_of_user(name);
}

void WrittenFiles::copy_if_of_user(const std::string& name) const {
  if (std::error_code ignored; fs::is_regular_file(folder_ / name, ignored) && !is_as_written(name))
    tell_new_name(name, copy_aside(folder_ / name));
}

// Such a manifest lists nothing, so only the fixed names tell the files of its study.
bool WrittenFiles::has_old_or_damaged_manifest() const {
  return manifest_.files.empty() && path_exists(folder_ / kNameOfManifest);
}

void WrittenFiles::tell_new_name(const std::string& name, const fs::path& kept) const {
  if (!notify_ || kept.empty()) return;
  notify_(fmt::format("{}: is not as stakemine wrote it; your version is now {}", (folder_ / name).string(),
                      kept.filename().string()));
}

// The list is not synced, because a lost entry only causes a needless copy. The comma ends an incomplete entry.
void WrittenFiles::add_to_pending_list(const std::vector<NamedHash>& files) const {
  if (files.empty()) return;
  const FileDescriptor list{folder_ / kPendingListName, O_WRONLY | O_CREAT | O_APPEND | O_NONBLOCK, "create"};
  list.write("," + join_hashes(files));
}

// The manifest of a sweep never lists its config.json.
void WrittenFiles::drop_needless_pending_list() const {
  const auto is_pending = [&](const NamedHash& file) {
    return file.name != "config.json" && std::ranges::count(manifest_.files, file.name, &NamedHash::name) == 0 &&
           path_exists(folder_ / file.name);
  };
  if (std::ranges::none_of(listed_, is_pending)) ::unlink((folder_ / kPendingListName).c_str());
}

}  // namespace stakemine::report
