// SPDX-License-Identifier: Apache-2.0
#include "job/sweep_extension.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/study/limit_search.hpp"

#include "config/json_file.hpp"
#include "input/json/json.hpp"
#include "job/study_session.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/written_files.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::report {
namespace {

// Removes what only a finished sweep has, so that a killed process leaves no results of fewer repetitions.
void remove_sweep_results(const StudyDirectory& directory) {
  const WrittenFiles written{directory.path()};
  for (const std::string& name : written.names(FolderKind::sweep))
    if (name != "sweep.json" && name != kStoredBaseName && name != "config.json" && written.is_listed(name))
      directory.remove(name);
  directory.remove("report.html");
}

}  // namespace

bool extend_stored_sweep(const StudyDirectory& directory, const study::Sweep& sweep, const SweepOptions& how,
                         const std::vector<NamedHash>& identity) {
  const std::filesystem::path journal = directory.path() / kJournalName;
  if (!has_journal(directory.path()) || !directory.has("sweep.json") || !directory.has("manifest.json")) return false;
  study::StoredTrials stored = study::Journal::read(journal);
  if (!stored.has_current_format()) return false;
  const auto is_stored = [&](const NamedHash& part) { return std::ranges::count(stored.identity, part) > 0; };
  if (is_stored(identity.front()) || !std::ranges::all_of(results_identity(), is_stored)) return false;

  // The first hash covers several keys, so only the stored definition tells which of them has changed.
  config::ValueBuilder builder;
  study::write_sweep_config(sweep.sweep_config(), builder);
  const config::Value now = builder.take(), before = config::parse_json_file(directory.path() / "sweep.json");
  const auto text_at = [](const config::Value& document, const char* key) {
    return document.find(key) != nullptr ? config::to_json(*document.find(key)) : "";
  };
  std::vector<std::string> changed;
  for (const char* key : {"axes", "repetitions", "metrics", "target"})
    if (text_at(now, key) != text_at(before, key)) changed.emplace_back(key);
  if (changed.empty()) return false;
  for (const NamedHash& part : std::span{identity}.subspan(1))
    if (!is_stored(part)) changed.push_back(part.name);

  study::SweepConfig fewer = sweep.sweep_config();
  const config::Value* const count = before.find("repetitions");
  const std::uint64_t had = count != nullptr && count->is_unsigned_integer() ? count->unsigned_integer() : 0;
  const std::uint64_t wanted = fewer.repetitions;
  fewer.repetitions = had;
  const bool is_seeds_only = changed == std::vector<std::string>{"repetitions"};
  if (!is_seeds_only || had == 0 || had > wanted || how.part || !part_folders(directory.path()).empty())
    throw UserError(fmt::format(
        "{}: belongs to another study (changed since: {}), and {}; undo the change, name another --out, or start again "
        "with --force",
        journal.string(), fmt::join(changed, ", "),
        is_seeds_only ? "repetitions can only be added, to a sweep without parts" : "the results must not be mixed"));
  const NamedHash old_grid = study::Sweep{std::move(fewer), how.base, how.make_cell}.identity().front();
  if (!is_stored(old_grid)) return false;

  std::ranges::replace(stored.identity, old_grid, identity.front());
  // The new seeds of the check follow those of the grid, so the check begins again.
  std::erase_if(stored.records, [](const study::TrialRecord& record) { return study::is_search_trial(record.trial); });
  for (study::TrialRecord& record : stored.records) record.trial = record.trial / had * wanted + record.trial % had;
  remove_sweep_results(directory);
  replace_journal(directory, std::move(stored));
  return true;
}

}  // namespace stakemine::report
