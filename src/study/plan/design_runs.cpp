// SPDX-License-Identifier: Apache-2.0
#include "study/plan/design_runs.hpp"

#include "study/runs/changes.hpp"

#include <string>
#include <utility>

namespace stakemine::study {
namespace {

// Returns the number of the run in the journal. It is a hash of the hardware, the repetition and the design.
std::uint64_t number_of_design_run(const WantedRuns& wanted, std::uint64_t repetition) {
  return search_trial_number(mark_of(wanted.hardware) + std::to_string(repetition) +
                             text_of_changes(wanted.design->changes));
}

// Returns a meter that stores the outcome of a run after its metrics.
Meter meter_of_designs(DesignRuns::Measure measure) {
  return [measure_metrics = std::move(measure)](const Trial&, const auto& config, const experiment::RunResult& result) {
    StoredValues metrics = measure_metrics(result, config);
    return with_outcome(RecordLayout::Kind::sizing, result.summary, std::move(metrics));
  };
}

// \param sweep and `wanted` must outlive the request.
RunRequest request_for_design_runs(const Sweep& sweep, const WantedRuns& wanted) {
  const auto make_config = [&sweep, &wanted] {
    const std::vector<config::Override>& changes = wanted.design->changes;
    return on_hardware(sweep.config_with(changes), wanted.hardware, changes);
  };
  RunRequest request{make_config};
  for (std::uint64_t repetition = wanted.first; repetition < wanted.first + wanted.count; ++repetition) {
    const Trial trial{.seed = sweep.first_seed() + repetition};
    request.runs.push_back({number_of_design_run(wanted, repetition), trial});
  }
  return request;
}

}  // namespace

DesignRuns::DesignRuns(const Sweep& sweep, Journal& journal, Measure measure, StudyOptions options)
    : sweep_(&sweep),
      runs_({&journal, std::move(options), meter_of_designs(std::move(measure)), sweep.wanted_rounds()}) {}

bool DesignRuns::fill(const RecordLayout& layout, std::span<const WantedRuns> wanted) {
  std::vector<RunRequest> requests;
  for (const WantedRuns& of_design : wanted) requests.push_back(request_for_design_runs(*sweep_, of_design));
  const bool has_all = runs_.prepare(requests);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    for (const auto& [number, trial] : requests[i].runs) {
      const TrialRecord* const record = runs_.find(number);
      if (record != nullptr) wanted[i].design->runs.push_back(layout.view(*record, trial.seed));
    }
  }
  return has_all;
}

}  // namespace stakemine::study
