// SPDX-License-Identifier: Apache-2.0
#include "study/plan/design_runs.hpp"

#include "study/runs/changes.hpp"

#include <string>
#include <utility>

namespace stakemine::study {
namespace {

std::uint64_t number_of_design_run(const WantedRuns& wanted, std::uint64_t repetition) {
  return search_trial_number(mark_of(wanted.hardware) + std::to_string(repetition) +
                             text_of_changes(wanted.design->changes));
}

Meter meter_of_designs(DesignRuns::Measure measure) {
  return [own = std::move(measure)](const Trial&, const auto& config, const experiment::RunResult& result) {
    return with_outcome(RecordLayout::Kind::sizing, result.summary, own(result, config));
  };
}

}  // namespace

DesignRuns::DesignRuns(const Sweep& sweep, Journal& journal, Measure measure, StudyOptions options)
    : sweep_(&sweep),
      runs_({&journal, std::move(options), meter_of_designs(std::move(measure)), sweep.wanted_rounds()}) {}

bool DesignRuns::fill(const RecordLayout& layout, std::span<const WantedRuns> wanted) {
  std::vector<RunRequest> requests;
  for (const WantedRuns& one : wanted) {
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
        wanted[i].design->runs.push_back(layout.view(*record, trial.seed));
  return has_all;
}

}  // namespace stakemine::study
