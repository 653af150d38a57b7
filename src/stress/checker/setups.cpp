// SPDX-License-Identifier: Apache-2.0
// Law 1 for /task/setup: a miner works only after it has had the time for its set-up, since its last failure.
#include "stress/checker/checked_run.hpp"
#include "tasks/setup_of_task.hpp"

namespace stakemine::stress::checker {

void check_setups(const CheckedRun& run, const LawCheck& law) {
  const protocol::MinerSetup* const setup = tasks::setup_of(run.config.task);
  if (setup == nullptr || !run.is_simulated) return;
  for (const HistoryRow& row : run.rows) {
    if (row.began_s == kNoTime) continue;
    const double needed_s = run.population.transmission_s(row.miner, {.to_node = setup->size_bytes}) + setup->time_s;
    law.expect(not_after(needed_s, row.began_s), "no miner works before its set-up can have ended", row, needed_s);
    if (run.outages.empty()) continue;
    const double down_s = run.outages[row.miner].failed.length_s(row.began_s - needed_s, row.began_s);
    law.expect(down_s <= slack_s(row.began_s), "a miner repeats its set-up after a failure", row, needed_s);
  }
}

}  // namespace stakemine::stress::checker
