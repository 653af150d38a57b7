// SPDX-License-Identifier: Apache-2.0
/// Writes the files of a run into its directory.
#include "stakemine/core/assert.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/tasks/shard_code.hpp"

#include "engine/workers.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/rules.hpp"
#include "report/page_data/page.hpp"
#include "report/page_data/page_json.hpp"
#include "report/store/graph_files.hpp"
#include "report/store/output_file.hpp"
#include "report/store/tables.hpp"
#include "report/store/waits_file.hpp"

#include <functional>
#include <utility>
#include <vector>

namespace stakemine::report {
namespace {

// Returns the file's name and hash.
template <typename Content>
NamedHash write_file(const std::filesystem::path& path, Content&& content) {
  OutputFile file{path};
  content(static_cast<std::ostream&>(file));
  file.finish();
  return {path.filename().string(), file.hash()};
}

}  // namespace

void RunDirectory::write(const experiment::RunResult& result, std::string_view resolved_config,
                         const Manifest& manifest) {
  STAKEMINE_ASSERT(partial_.is_held());
  const unsigned threads = engine::worker_count(static_cast<unsigned>(result.summary.threads));
  Manifest complete = manifest;
  complete.phases = result.phases;
  std::vector<std::pair<const char*, std::function<void(std::ostream&)>>> files;
  files.emplace_back("config.json", [&](std::ostream& out) {
    out << resolved_config;
    if (!resolved_config.ends_with('\n')) out << '\n';
  });
  files.emplace_back("summary.json", [&](std::ostream& out) { write_summary_json(out, result.summary); });
  if (result.timeline)
    files.emplace_back("timeline.json", [&](std::ostream& out) {
      config::JsonTextWriter json{out, config::Layout::indented};
      write_timeline(json, *result.timeline);
      out << '\n';
    });
  files.emplace_back("rounds.csv", [&](std::ostream& out) { write_rounds_csv(out, result); });
  files.emplace_back("miners.csv",
                     [&](std::ostream& out) { write_miners_csv(out, result.miners, engine::block_runner(threads)); });
  if (result.history) files.emplace_back("history.csv", result.history);
  if (!result.validators.empty())
    files.emplace_back("validators.csv", [&](std::ostream& out) { write_validators_csv(out, result.validators); });
  if (!result.links.empty())
    files.emplace_back("links.csv", [&](std::ostream& out) { write_links_csv(out, result.links); });
  if (result.summary.attack && result.summary.attack->baselines.size() > 1)
    files.emplace_back("baselines.csv", [&](std::ostream& out) { write_baselines_csv(out, *result.summary.attack); });
  files.emplace_back(kAdviceName,
                     [&](std::ostream& out) { write_advice_json(out, compare_rules(result.summary).advice); });
  files.emplace_back(kFindingsName, [&](std::ostream& out) { findings_of(result).write_file(out); });
  if (result.model)
    files.emplace_back("model.json", [&](std::ostream& out) { learning::write_trained_model(out, *result.model); });
  if (result.work)
    files.emplace_back("state.json", [&](std::ostream& out) {
      config::JsonTextWriter json{out, config::Layout::indented};
      result.work->write_state(json);
      out << '\n';
    });
  if (!result.results.columns.empty())
    files.emplace_back("results.csv", [&](std::ostream& out) { write_results_csv(out, result.results); });
  complete.files.resize(files.size());
  // The manifest does not list the page, because the page contains the manifest.
  files.emplace_back("report.html", [&](std::ostream& out) { render_report(out, result, resolved_config, manifest); });

  (void)engine::run_jobs(files.size(), threads, {}, [&](std::uint64_t index) {
    const NamedHash written = write_file(partial() / files[index].first, files[index].second);
    if (index < complete.files.size()) complete.files[index] = written;
    return [] {};
  });
  // It has the same source as rounds.csv, which only one thread may read at a time.
  if (result.summary.waits)
    complete.files.push_back(
        write_file(partial() / kWaitsName, [&](std::ostream& out) { write_waits_csv(out, result); }));
  write_file(partial() / "manifest.json", [&](std::ostream& out) { write_manifest(out, complete); });
}

}  // namespace stakemine::report
