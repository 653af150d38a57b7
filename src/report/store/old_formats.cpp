// SPDX-License-Identifier: Apache-2.0
#include "report/store/old_formats.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/report/difference.hpp"

#include "config/parameter_units.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/members_io.hpp"
#include "report/store/stored_summary.hpp"
#include "study/old_formats.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::report {
namespace {

// 0.1.0 stored two figures under other keys.
void read_old_fault_keys(experiment::Summary& summary, const config::Value& document) {
  if (!summary.faults) return;
  MembersReader read{*document.find("faults"), "summary.json"};
  read("vain_s", summary.faults->idle_wait_s);
  read("fallen_behind_s", summary.faults->reordering_s);
}

}  // namespace

// 0.1.0 and 0.2.0 stored neither number.
void upgrade(Manifest& manifest) {
  if (manifest.format == 0) manifest.format = manifest.results_version = manifest.version == "0.1.0" ? 1 : 2;
}

// 0.1.0 and 0.2.0 did not store the first loss in the summary.
void upgrade(experiment::RunResult& result) {
  if (result.rounds.size() > 1) result.summary.first_train_loss = result.rounds.front()["train_loss"];
}

// 0.1.0 and 0.2.0 stored no judgement of a run, and no AUC of its rounds, which marks a rare outcome.
void upgrade(experiment::Summary& summary, const config::Value& document) {
  read_old_fault_keys(summary, document);
  for (std::size_t next = summary.warning_kinds.size(); next < summary.warnings.size(); ++next)
    summary.warning_kinds.push_back(study::kind_of_old_note("", summary.warnings[next]));
  if (document.find("judgement") != nullptr || !summary.scores || summary.scores->positive.empty() ||
      !summary.test_rows || !summary.test_rows->has_rare_outcome())
    return;
  const std::size_t index = protocol::MetricId{"test_auc"}.index();
  summary.metrics.resize(std::max(summary.metrics.size(), index + 1));
  summary.metrics[index] = summary.scores->figures.auc;
}

// A line has a hash and a name. The names of code that was only present begin with "your".
bool has_run_python_code(const Manifest& manifest) {
  return !std::ranges::all_of(
      manifest.python_code, [](std::string_view line) { return line.substr(line.find(' ') + 1).starts_with("your "); });
}

bool has_findings(const Manifest& manifest) {
  return std::ranges::count(manifest.files, kFindingsName, &NamedHash::name) > 0;
}

bool predates_findings(const Manifest& manifest) {
  constexpr std::uint64_t kFirstResultsWithFindings = 4;
  return manifest.results_version < kFirstResultsWithFindings;
}

bool predates_hash_of_page(const Manifest& manifest) {
  constexpr std::uint64_t kFirstResultsWithHashOfPage = 15;
  return !manifest.version.empty() && manifest.results_version < kFirstResultsWithHashOfPage;
}

bool counts_destroyed_work(const Manifest& manifest) {
  constexpr std::uint64_t kFirstResultsWithDestroyedWork = 7;
  return manifest.results_version >= kFirstResultsWithDestroyedWork;
}

// While a sweep writes its tables, its manifest lists only its definition.
bool lacks_conclusions(const Manifest& manifest) {
  return !manifest.finished.empty() && std::ranges::none_of(manifest.files, [](const NamedHash& file) {
    return file.name == kConclusionsName || file.name == kStoredBaseName;
  });
}

std::string_view current_column_name(std::string_view stored) {
  return stored == "vain_s" ? "idle_wait_s" : stored;
}

bool has_input_hashes(const Manifest& manifest) {
  return manifest.format > 1;
}

// Older manifests end with the list of files. A text after this list is a hash with a damaged key.
bool has_own_hash(const config::Value& document, const Manifest& manifest) {
  return document.find(kManifestHash) != nullptr ||
         (!manifest.files.empty() && document.object().back().value.is_string());
}

void upgrade_columns(std::vector<std::string>& columns) {
  for (auto column = columns.begin(); column != columns.end(); ++column)
    if (std::find(column + 1, columns.end(), *column) != columns.end()) *column += "_axis";
}

std::string current_config_text(const StoredRun& run) {
  if (run.manifest.version == begin_manifest({}).version) return run.config_text;
  try {
    const config::BareParameters bare;
    return experiment::resolved_text(experiment::read_config(run.directory / "config.json"));
  } catch (const UserError&) {
    return run.config_text;
  }
}

}  // namespace stakemine::report
