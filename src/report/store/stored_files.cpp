// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/stored_files.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/report/wording.hpp"

#include "report/store/stored_summary.hpp"

#include <algorithm>
#include <map>
#include <system_error>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostNamedFiles = 5;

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
  const config::Value* const own = document.find(kManifestHash);
  // Older manifests have no hash and end with the list of files. A text after this list is a hash with a damaged key.
  const bool has_hash = own != nullptr || (!manifest.files.empty() && document.object().back().value.is_string());
  if (has_hash && !(own != nullptr && own->is_string() && own->string() == hash_of_manifest(document)))
    describe(file, "was changed after it was written");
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

std::string describe_damage(const fs::path& journal, const study::DamagedLines& damaged, const study::Study& study,
                            const std::vector<study::TrialRecord>& records, std::string_view remedy) {
  std::vector<bool> has_result(study.trial_count());
  for (const study::TrialRecord& record : records) {
    if (record.trial >= has_result.size())
      throw UserError(
          fmt::format("{}: contains a result of run {}, but the study has only {}; start again with --force",
                      journal.string(), record.trial, plural(has_result.size(), "run")));
    has_result[record.trial] = true;
  }
  if (damaged.count == 0) return "";
  std::string line =
      fmt::format("{}: {} damaged, the first is line {}", journal.string(),
                  damaged.count == 1 ? "1 line is" : format_count(damaged.count) + " lines are", damaged.first);
  const auto missing = static_cast<std::uint64_t>(std::ranges::count(has_result, false));
  if (missing == 0) return line + "; no result is lost";
  line += fmt::format("; there is no result of {}, {}: ", plural(missing, "run"), remedy);
  std::size_t named = 0;
  for (std::uint64_t index = 0; index < has_result.size() && named < kMostNamedFiles; ++index) {
    if (has_result[index]) continue;
    const study::Trial trial = study.trial(index);
    line += fmt::format("{}cell {} seed {}", named++ == 0 ? "" : ", ", trial.cell, trial.seed);
  }
  return missing > named ? line + fmt::format(", and {} more", format_count(missing - named)) : line;
}

study::StoredTrials read_trials(const fs::path& directory, const study::Study& study, std::string_view described_by) {
  const NamedHash trials = study.identity().front();
  const auto read = [&](const fs::path& folder) {
    study::StoredTrials stored = study::Journal::read(folder / kJournalName);
    if (!stored.identity.empty() && std::ranges::find(stored.identity, trials) == stored.identity.end())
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
