// SPDX-License-Identifier: Apache-2.0
#include "study/plan/design_runs.hpp"

#include "study/scale/probes.hpp"

#include <string>
#include <utility>

namespace stakemine::study {
namespace {

std::uint64_t number_of_design_run(const WantedRuns& wanted, std::uint64_t repetition) {
  return search_trial_number(mark_of(wanted.hardware) + std::to_string(repetition) +
                             text_of_changes(wanted.design->changes));
}

// The last value of a record is the outcome.
DesignRun design_run_of(const TrialRecord& record, std::uint64_t seed) {
  DesignRun run = DesignRun::of(record, seed);
  if (run.values.empty()) return run;
  run.outcome = stored_outcome(run.values.back());
  run.values.pop_back();
  return run;
}

Meter with_outcome(DesignRuns::Measure measure) {
  return [own = std::move(measure)](const Trial&, const auto& config, const experiment::RunResult& result) {
    std::vector<std::optional<double>> values = own(result, config);
    values.emplace_back(static_cast<double>(experiment::judge(result.summary).outcome));
    return values;
  };
}

}  // namespace

DesignRuns::DesignRuns(const Sweep& sweep, Journal& journal, Measure measure, StudyOptions options)
    : sweep_(&sweep), runs_({&journal, std::move(options), with_outcome(std::move(measure)), sweep.wanted_rounds()}) {}

bool DesignRuns::fill(std::span<const WantedRuns> wanted) {
  std::vector<RunRequest> requests;
  for (const WantedRuns& one : wanted) {
    one.design->poolings = poolings_of(sweep_->sweep_config());
    requests.push_back({[this, &one] {
      return on_hardware(sweep_->config_with(one.design->changes), one.hardware, one.design->changes);
    }});
    for (std::uint64_t k = one.first; k < one.first + one.count; ++k)
      requests.back().runs.push_back({number_of_design_run(one, k), {.seed = sweep_->first_seed() + k}});
  }
  const bool has_all = runs_.prepare(requests);
  for (std::size_t i = 0; i < wanted.size(); ++i)
    for (const auto& [number, trial] : requests[i].runs)
      if (const TrialRecord* const record = runs_.find(number))
        wanted[i].design->runs.push_back(design_run_of(*record, trial.seed));
  return has_all;
}

}  // namespace stakemine::study
