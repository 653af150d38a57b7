// SPDX-License-Identifier: Apache-2.0
#include "study/plan/design_runs.hpp"

#include "study/runs/changes.hpp"

#include <string>

namespace stakemine::study {

experiment::ExperimentConfig DesignRuns::config_of(const Design& design) const {
  return with_speeds(sweep_->config_with(design.changes), speeds_);
}

RunRequest DesignRuns::request_for(const WantedRuns& wanted) const {
  const auto make_config = [this, design = wanted.design, hardware = wanted.hardware] {
    return on_hardware(config_of(*design), hardware, design->changes);
  };
  RunRequest request{.config = make_config, .is_ahead = wanted.is_ahead};
  const std::string mark = std::string{mark_of(wanted.hardware)} + mark_of(speeds_);
  for (std::uint64_t repetition = wanted.seeds.first; repetition < wanted.seeds.end(); ++repetition) {
    const Trial trial{.seed = sweep_->first_seed() + repetition};
    request.runs.push_back({number_of_design_run(*wanted.design, repetition, mark), trial});
  }
  return request;
}

bool DesignRuns::fill(const StudyMetrics& metrics, std::span<const WantedRuns> wanted) const {
  std::vector<RunRequest> requests;
  for (const WantedRuns& of_design : wanted) requests.push_back(request_for(of_design));
  const bool has_all = runs_->prepare(requests);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    if (wanted[i].is_ahead) continue;
    for (const auto& [number, trial] : requests[i].runs) {
      const TrialRecord* const record = runs_->find(number);
      if (record != nullptr) wanted[i].design->runs.push_back(metrics.view(*record, trial.seed));
    }
  }
  return has_all;
}

std::uint64_t number_of_design_run(const Design& design, std::uint64_t repetition, const std::string& mark) {
  return search_trial_number(mark + std::to_string(repetition) + text_of_changes(design.changes));
}

}  // namespace stakemine::study
