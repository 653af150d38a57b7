// SPDX-License-Identifier: Apache-2.0
#include "report/store/stored_files.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/study_directory.hpp"

#include "config/json_file.hpp"
#include "core/math_library.hpp"
#include "core/python_code.hpp"
#include "input/json/json.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/stored_summary.hpp"
#include "study/old_identity.hpp"
#include "study/old_journals.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <system_error>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

// A name in a changed manifest must not lead out of the folder.
bool is_beside_manifest(const std::string& name) {
  return !name.empty() && fs::path{name}.filename() == name;
}

}  // namespace

void refuse_special_files(const fs::path& directory) {
  std::error_code error;
  for (fs::directory_iterator entry{directory, error}, end; !error && entry != end; entry.increment(error)) {
    std::error_code ignored;
    const fs::file_status status = entry->status(ignored);
    if (fs::exists(status) && !fs::is_regular_file(status) && !fs::is_directory(status))
      throw UserError(fmt::format("{}: neither a file nor a folder; remove it", entry->path().string()));
  }
}

std::vector<std::string> describe_changes(const fs::path& directory) {
  refuse_special_files(directory);
  const fs::path file = directory / "manifest.json";
  if (std::error_code ignored; !fs::exists(file, ignored)) return {};
  const config::Value document = config::parse_json_file(file);
  const Manifest manifest = manifest_from(document, file.string());
  std::vector<std::string> lines;
  const auto describe = [&](const fs::path& changed, std::string_view what) {
    lines.push_back(fmt::format("{}: {}", changed.string(), what));
  };
  if (is_changed_manifest(document, manifest)) describe(file, "was changed after it was written");
  for (const NamedHash& written : manifest.files) {
    if (!is_beside_manifest(written.name)) continue;
    std::error_code ignored;
    if (!fs::is_regular_file(directory / written.name, ignored)) {
      describe(directory / written.name, "is missing");
    } else if (hash_file(directory / written.name) != written.hash) {
      describe(directory / written.name, "was changed after it was written");
    }
  }
  return lines;
}

std::string describe_other_math(const fs::path& directory) {
  std::vector<fs::path> folders = part_folders(directory);
  folders.push_back(directory);
  std::set<std::string> hashes;
  for (const fs::path& folder : folders)
    if (std::error_code ignored; fs::is_regular_file(folder / "manifest.json", ignored))
      hashes.insert(read_manifest(folder / "manifest.json").math_library);
  hashes.erase("");
  if (hashes.size() > 1)
    return fmt::format(
        "{}: its parts were computed with different math libraries or processors, so last digits and digests may "
        "differ from those of one machine",
        directory.string());
  if (hashes.empty() || hashes.contains(math_library_hash())) return "";
  return fmt::format(
      "{}: was computed with another math library or processor than this machine has, so last digits and digests may "
      "differ from those computed here",
      directory.string());
}

void refuse_study_without_definition(const fs::path& directory) {
  if (!has_journal(directory) || path_exists(directory / "manifest.json")) return;
  (void)study::Journal::read(directory / kJournalName);  // refuses a newer format
  throw UserError(
      fmt::format("{}: this study was killed before it wrote what its runs are; repeat its command with --resume",
                  directory.string()));
}

study::StoredTrials read_trials(const fs::path& directory, const study::Study& study, std::string_view described_by) {
  const NamedHash trials = study.identity().front();
  const auto* const scale = dynamic_cast<const study::ScaleStudy*>(&study);
  const auto is_of_study = [&](const NamedHash& part) {
    return part == trials || (scale != nullptr && part == study::identity_with_resources(*scale).front());
  };
  std::optional<std::uint64_t> version;
  std::vector<NamedHash> earlier_identity;
  const auto read = [&](const fs::path& folder) {
    study::StoredTrials stored = study::Journal::read(folder / kJournalName);
    study::name_old_figures(stored, study);
    if (stored.format == 0) return stored;
    if (version.value_or(results_version_of(stored.identity)) != results_version_of(stored.identity))
      throw UserError(
          fmt::format("{}: different releases computed its parts, and their numbers must not be mixed; repeat the "
                      "commands of all parts with this release",
                      directory.string()));
    version = results_version_of(stored.identity);
    if (has_other_python_code(earlier_identity, stored.identity))
      throw UserError(
          fmt::format("{}: different Python code computed its parts, and their numbers must not be mixed; resume all "
                      "parts with the same code",
                      directory.string()));
    earlier_identity = stored.identity;
    if (!stored.identity.empty() && std::ranges::none_of(stored.identity, is_of_study))
      throw UserError(fmt::format("{}: its {} differ from those of the runs in {}; undo the change",
                                  (directory / described_by).string(), trials.name, (folder / kJournalName).string()));
    return stored;
  };
  const std::vector<fs::path> parts = part_folders(directory);
  if (parts.empty()) return read(directory);
  study::StoredTrials all;
  if (has_journal(directory)) all = read(directory);
  std::map<std::uint64_t, study::TrialRecord> by_trial;
  const auto add = [&](std::vector<study::TrialRecord> records) {
    for (study::TrialRecord& record : records) {
      const auto [known, is_new] = by_trial.try_emplace(record.trial, record);
      if (!is_new && !known->second.failure.empty()) known->second = std::move(record);
    }
  };
  add(std::move(all.records));
  for (const fs::path& part : parts) add(read(part).records);
  all.records.clear();
  for (auto& [trial, record] : by_trial) all.records.push_back(std::move(record));
  return all;
}

}  // namespace stakemine::report
