// SPDX-License-Identifier: Apache-2.0
// The laws of /task/setup: a miner sets up before its first work and after each failure, and at no other time.
#include "experiment/config/network_defaults.hpp"
#include "experiment/summary/cost.hpp"
#include "stress/checker/checked_run.hpp"
#include "stress/checker/longest_sending.hpp"
#include "tasks/setup_of_task.hpp"

#include <map>

namespace stakemine::stress::checker {
namespace {

void check_work_follows_setup(const CheckedRun& run, const protocol::MinerSetup& setup, const HistoryRow& row,
                              const LawCheck& law) {
  const double needed_s = run.population.transmission_s(row.miner, {.to_node = setup.size_bytes}) + setup.time_s;
  law.expect(not_after(needed_s, row.began_s), "no miner works before its set-up can have ended", row, needed_s);
  if (run.outages.empty()) return;
  const double down_s = run.outages[row.miner].failed.length_s(row.began_s - needed_s, row.began_s);
  law.expect(down_s <= slack_s(row.began_s), "a miner repeats its set-up after a failure", row, needed_s);
}

void check_setups_are_kept(const CheckedRun& run, const LawCheck& law) {
  std::map<std::uint32_t, double> ready_s;  // by miner: the departure of its latest work that has begun
  for (const HistoryRow& row : run.rows) {
    const auto ready = ready_s.find(row.miner);
    if (row.setup_s > 0 && ready != ready_s.end() && !not_after(row.sent_s, ready->second))
      law.expect(not_after(run.outages[row.miner].failed.first_s(ready->second), row.sent_s),
                 "a miner keeps its set-up until it fails", row, ready->second);
    if (row.began_s != kNoTime) ready_s[row.miner] = row.departed_s();
  }
}

}  // namespace

// The history does not show when a set-up that was given up would have ended. So the deadline of a held assignment
// begins at any time from the earliest possible end on. Only a miner's first set-up certainly needs its whole time.
void set_starts_of_deadlines(CheckedRun& run) {
  struct LatestSetup {
    double earliest_end_s = 0;
    double held_until_s = 0;
  };
  const protocol::MinerSetup* const setup = tasks::setup_of(run.config.task);
  const bool shows_first_setups = setup != nullptr && run.is_simulated && !run.tables.first_round;
  std::map<std::uint32_t, LatestSetup> of_miners;
  for (HistoryRow& row : run.rows) {
    row.timed_from_s = row.departed_s();
    if (row.setup_s == 0) continue;
    const auto [entry, is_first] = of_miners.try_emplace(row.miner);
    LatestSetup& latest = entry->second;
    // The set-up of a miner that is still down may outlast the assignments that have waited for it.
    const bool may_be_down = run.outages.empty() || run.outages[row.miner].failed.first_s(row.sent_s) == row.sent_s;
    if (is_first || (not_after(latest.held_until_s, row.sent_s) && !may_be_down))
      latest.earliest_end_s = row.sent_s + (is_first && shows_first_setups ? setup->time_s : 0);
    latest.held_until_s = std::max(latest.held_until_s, row.departed_s());
    if (is_held(row)) row.timed_from_s = std::max(latest.earliest_end_s, row.ended_s - run.deadline_s);
  }
}

double longest_setup_s(const CheckedRun& run) {
  const network::FaultsConfig& faults = run.config.faults;
  const bool has_random_delays =
      run.has_jitter || faults.loss.retransmit || faults.reordering.rate > 0 || !faults.reordering.windows.empty();
  if (has_random_delays || !run.is_star) return kNoTime;
  const protocol::MinerSetup& setup = *tasks::setup_of(run.config.task);
  const std::optional<network::TcpConfig> tcp = experiment::tcp_of(run.config);
  const double hub_s = kBitsPerByte * setup.size_bytes / experiment::hub_of_config(run.config).from_hub_bps();
  const protocol::Population& links = run.population;
  double total_s = setup.time_s;
  for (std::uint32_t miner = 0; miner < links.size(); ++miner) {
    const double latency_s = links.latency_s[miner];
    const double sending_s = tcp ? longest_sending_s(*tcp, setup.size_bytes, latency_s, links.bandwidth_bps[miner])
                                 : links.transmission_s(miner, {.to_node = setup.size_bytes});
    total_s += hub_s + sending_s + 2 * (latency_s + run.message_s);
  }
  return total_s;
}

void check_setups(const CheckedRun& run, const LawCheck& law) {
  const protocol::MinerSetup* const setup = tasks::setup_of(run.config.task);
  if (setup == nullptr || !run.is_simulated) return;
  for (const HistoryRow& row : run.rows)
    if (row.began_s != kNoTime) check_work_follows_setup(run, *setup, row, law);
  if (!run.outages.empty()) check_setups_are_kept(run, law);
}

}  // namespace stakemine::stress::checker
