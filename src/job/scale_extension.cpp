// SPDX-License-Identifier: Apache-2.0
#include "job/scale_extension.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/report/scale_report.hpp"
#include "stakemine/study/journal.hpp"

#include "job/study_session.hpp"
#include "report/results/design_files.hpp"
#include "study/old_identity.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <ostream>
#include <span>
#include <tuple>
#include <utility>

namespace stakemine::report {
namespace {

struct StoredScale {
  study::ScaleStudy study;
  study::StoredTrials trials;
};

bool has_all_hashes(const study::StoredTrials& trials, std::span<const NamedHash> hashes) {
  return std::ranges::all_of(hashes,
                             [&](const NamedHash& hash) { return std::ranges::count(trials.identity, hash) > 0; });
}

// Absent if the folder has no study whose runs are also runs with these options. Opening its journal then says why.
std::optional<StoredScale> read_similar_study(const std::filesystem::path& folder, const study::ScaleOptions& options,
                                              const experiment::ExperimentConfig& config) try {
  if (std::error_code ignored; !has_journal(folder) || !is_regular_file(folder / "scale.json", ignored))
    return std::nullopt;
  study::ScaleOptions stored = read_scale_options(folder / "scale.json");
  const bool ignores_threads =
      config.runtime.clock != experiment::Clock::wall && stored.threads.size() == 1 && options.threads.size() == 1;
  if ((stored.threads != options.threads && !ignores_threads) || stored.repetitions != options.repetitions ||
      stored.target_accuracy != options.target_accuracy || stored.metrics != options.metrics)
    return std::nullopt;
  StoredScale found{{config, std::move(stored)}, study::Journal::read(folder / kJournalName)};
  if (!has_all_hashes(found.trials, found.study.identity()) &&
      !has_all_hashes(found.trials, study::identity_with_resources(found.study)))
    return std::nullopt;
  return found;
} catch (const UserError&) {
  return std::nullopt;
}

auto key_of_trial(const study::ScaleStudy& study, std::uint64_t number) {
  const study::Trial trial = study.trial(number);
  const study::ScaleStudy::Cell cell = study.cell(trial.cell);
  return std::tuple{cell.nodes, study.threads().size() > 1 ? cell.threads : 0, cell.without, trial.repetition};
}

// The runs of the search keep their numbers. Those without a limit count only for the largest size.
void renumber_trials(StoredScale& stored, const study::ScaleStudy& study) {
  std::map<decltype(key_of_trial(study, 0)), std::uint64_t> numbers;
  for (std::uint64_t number = 0; number < study.trial_count(); ++number) numbers[key_of_trial(study, number)] = number;
  for (study::TrialRecord& record : std::exchange(stored.trials.records, {})) {
    if (!study::is_search_trial(record.trial)) {
      if (record.trial >= stored.study.trial_count()) continue;
      const auto found = numbers.find(key_of_trial(stored.study, record.trial));
      if (found == numbers.end()) continue;
      record.trial = found->second;
    }
    stored.trials.records.push_back(std::move(record));
  }
}

}  // namespace

study::ScaleOptions with_stored_sizes(study::ScaleOptions options, const experiment::ExperimentConfig& config,
                                      const std::filesystem::path& folder) {
  if (const std::optional<StoredScale> stored = read_similar_study(folder, options, config))
    for (const std::uint64_t nodes : stored->study.sizes())
      if (std::ranges::count(options.nodes, nodes) == 0) options.nodes.push_back(nodes);
  return options;
}

std::vector<std::string> extend_stored_study(const StudyDirectory& directory, const study::ScaleStudy& study,
                                             const std::vector<NamedHash>& identity) {
  std::optional<StoredScale> stored = read_similar_study(directory.path(), study.options(), study.base());
  if (!stored || !stored->trials.has_current_format() || has_all_hashes(stored->trials, identity)) return {};
  // The first hash is that of the trials. If another one differs, the runs must not be mixed.
  std::vector<NamedHash>& head = stored->trials.identity;
  if (!has_all_hashes(stored->trials, std::span{identity}.subspan(1)) || results_version_of(head) != results_version())
    return {};
  head.front() = identity.front();

  renumber_trials(*stored, study);
  std::vector<std::string> lines = retire_unchanged_designs(directory);
  directory.remove("manifest.json");  // It describes a finished study, and is written again at once.
  replace_journal(directory, std::move(stored->trials));
  directory.write("scale.json", [&](std::ostream& out) { write_scale_options(out, study); });
  return lines;
}

}  // namespace stakemine::report
