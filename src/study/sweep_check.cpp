// SPDX-License-Identifier: Apache-2.0
#include "study/sweep_check.hpp"

#include "stakemine/study/limit_search.hpp"

#include "study/search_runs.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::study {
namespace {

constexpr std::uint64_t kFirstCheckTrial = std::uint64_t{1} << 62U;
static_assert(is_search_trial(kFirstCheckTrial));

}  // namespace

std::uint64_t seed_shift_of(const Sweep& sweep) {
  const std::uint64_t repetitions = sweep.sweep_config().repetitions;
  std::uint64_t least = sweep.first_seed(), most = least;
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell) {
    const std::uint64_t first = sweep.trial(cell * repetitions).seed;
    least = std::min(least, first);
    most = std::max(most, first);
  }
  return most - least + repetitions;
}

std::vector<TrialRecord> take_check_records(const Sweep& sweep, std::vector<TrialRecord>& records) {
  std::vector<TrialRecord> taken;
  for (const TrialRecord& record : records)
    if (is_search_trial(record.trial) && record.trial - kFirstCheckTrial < sweep.trial_count())
      taken.emplace_back(record).trial -= kFirstCheckTrial;
  std::erase_if(records, [](const TrialRecord& record) { return is_search_trial(record.trial); });
  return taken;
}

bool run_check(const Sweep& sweep, const std::vector<std::uint64_t>& trials, const std::vector<CellEstimate>& estimates,
               Journal& journal, StudyOptions options) {
  const std::uint64_t shift = seed_shift_of(sweep);
  std::vector<RunRequest> requests;
  std::vector<CellEstimate> of_requests;
  for (const std::uint64_t index : trials) {
    Trial trial = sweep.trial(index);
    trial.seed += shift;
    requests.push_back({[&sweep, trial] { return sweep.config(trial.cell); }, {{kFirstCheckTrial + index, trial}}});
    of_requests.push_back(estimates[trial.cell]);
  }
  SearchRuns runs{{&journal, std::move(options), std::bind_front(&Sweep::measure, &sweep), sweep.wanted_rounds()}};
  return runs.prepare(requests, std::move(of_requests));
}

}  // namespace stakemine::study
