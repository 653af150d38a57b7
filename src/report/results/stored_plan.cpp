// SPDX-License-Identifier: Apache-2.0
#include "report/results/stored_plan.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"

#include "config/json_file.hpp"
#include "report/results/plan_report.hpp"
#include "report/results/stored_base.hpp"
#include "report/store/members_io.hpp"
#include "report/store/stored_summary.hpp"
#include "study/old_journals.hpp"
#include "study/plan/stored_values.hpp"

#include <set>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

// Gives a plan the outcome and the answer of its summary, if it has ended.
void read_stored_answer(const fs::path& folder, DesignStudy& designs) {
  using enum study::PlanOutcome;
  designs.stored_answer = "";
  const std::string file = (folder / "summary.json").string();
  if (!path_exists(file)) return;
  const config::Value summary = config::parse_json_file(file);
  MembersReader read{summary, file};
  std::string outcome;
  read("outcome", outcome);
  for (const study::PlanOutcome ended : {found, at_bound, out_of_reach})
    if (study::name_of(ended) == outcome) designs.result.outcome = ended;
  if (designs.has_ended()) read("answer", *designs.stored_answer);
}

// Returns a plan that lists these designs, and all other runs of the journal.
DesignStudy listed_plan(DesignStudy plan, std::vector<study::Design> designs, const study::StoredTrials& stored,
                        const fs::path& folder) {
  plan.result.designs = std::move(designs);
  std::set<std::uint64_t> listed;
  for (const study::Design& design : plan.result.designs)
    for (const study::RunView& run : design.runs) listed.insert(run.trial);
  for (const study::TrialRecord& record : stored.records)
    if (!listed.contains(record.trial)) plan.other_runs.runs.push_back(plan.goal.metrics.view(record));
  study::find_most_work(plan.goal, plan.result.designs);
  read_stored_answer(folder, plan);
  return plan;
}

void write_stored_sizing(const fs::path& folder, study::StoredTrials stored, const StudyDirectory& directory,
                         const Manifest& manifest) {
  const study::Sweep sweep = read_stored_sweep(folder / "plan.json");
  study::name_old_figures_of_plan(stored, sweep.sweep_config().metrics);
  study::SearchRuns runs{stored.records};
  DesignStudy plan = follow_plan(sweep, nullptr, runs);
  // Another release had other rules. Today's search then only tells the designs of its runs, which the journal knows by
  // their hashes.
  const bool has_other_rules = !stored.has_current_format() || manifest.results_version != results_version();
  if (has_other_rules) plan = listed_plan(begin_plan(sweep, nullptr), std::move(plan.result.designs), stored, folder);
  write_plan_files(directory, plan, "", manifest);
}

study::FieldPlan read_field_plan(const fs::path& folder, const study::StoredTrials& stored) {
  const std::string file = (folder / "plan.json").string();
  study::FieldPlan plan;
  config::Reader reader{file, folder};
  config::read_document_file(file, {}, study::FieldPlan::description(), &plan, reader);
  reader.throw_if_errors();
  if (!stored.identity.empty() && stored.identity.front() != plan.identity())
    throw UserError(fmt::format("{}: differs from the plan of the runs in {}; undo the change", file, kJournalName));
  return plan;
}

void write_stored_field(const fs::path& folder, study::StoredTrials stored, const StudyDirectory& directory,
                        const Manifest& manifest) {
  const study::FieldPlan field = read_field_plan(folder, stored);
  // The network may have had parts that no file can describe, and a list of runs does not need it.
  const config::Value no_base = config::Value::make_object();
  const study::Sweep sweep{field.sweep(), no_base, {}, [&](const auto&) { return config_with_seed_of(no_base, {}); }};
  DesignStudy plan = begin_plan(sweep, &field);
  study::name_old_figures_of_field(stored, plan.asked_paths());
  std::vector<study::Design> values = study::values_in_journal(field, plan.goal.metrics, stored);
  plan = listed_plan(std::move(plan), std::move(values), stored, folder);
  write_plan_files(directory, plan, text_of(folder / "config.json"), manifest);
}

}  // namespace

void write_stored_plan(const fs::path& folder, const StudyDirectory& directory, const Manifest& manifest) {
  study::StoredTrials stored = study::Journal::read(folder / kJournalName);  // refuses a newer format
  if (study::is_sweep_file(folder / "plan.json")) {
    write_stored_sizing(folder, std::move(stored), directory, manifest);
  } else {
    write_stored_field(folder, std::move(stored), directory, manifest);
  }
}

}  // namespace stakemine::report
