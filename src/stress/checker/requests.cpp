// SPDX-License-Identifier: Apache-2.0
// Laws 1 and 4 for a service: no request begins before it arrives, and none waits without a reason.
#include "stress/checker/chunks.hpp"
#include "stress/checker/silence.hpp"
#include "tasks/setup_of_task.hpp"

namespace stakemine::stress::checker {
namespace {

// Whether every core of every miner may take any request, at any time.
bool has_only_ready_workers(const ChunkRound& chunks) {
  const CheckedRun& run = chunks.run;
  if (!run.is_simulated || run.config.faults.any() || run.deadline_s != kNoTime) return false;
  for (std::uint32_t miner = 0; miner < run.population.size(); ++miner)
    if (!always_may_work(run, miner) || !chunks.may_steal(miner)) return false;
  return true;
}

// Returns how long the round can wait for the ends of silences, and then for the miners' messages.
double passing_silences_s(const CheckedRun& run, const CheckedRound& round, double from_s) {
  double total_s = 0;
  for (std::uint32_t miner = 0; miner < run.population.size(); ++miner) {
    const Silence silence{run, {.round = round.number, .miner = miner}};
    const double trip_s = 2 * (run.population.latency_s[miner] + run.message_s);
    for (const Periods::Period& period : silence.within({from_s - trip_s, round.virtual_time_s}))
      if (period.until_s != kNoTime) total_s += period.until_s - period.from_s + trip_s;
  }
  return total_s;
}

}  // namespace

// Outside its silences, a miner is given up after its probes, or after some set-ups that each may need new probes. The
// miners may try their set-ups one after another.
double longest_wait_of_service_s(const CheckedRun& run, const CheckedRound& round, double last_chunk_s) {
  if (run.outages.empty()) return kNoTime;
  const double deadline_s = run.deadline_s == kNoTime ? 0 : run.deadline_s;
  const double probes_s = may_probe(run) ? patience_of(run) * deadline_s : 0;
  const double silences_s = passing_silences_s(run, round, last_chunk_s);
  if (tasks::setup_of(run.config.task) == nullptr) return silences_s + probes_s;
  if (run.has_heartbeats && loses_by_chance(run.config.faults)) return kNoTime;  // It may reconnect after any time.
  const double setups = (run.config.protocol.reassign + 3.0) * run.population.size();
  return silences_s + probes_s + setups * (longest_setup_s(run) + deadline_s + probes_s);
}

// Such a time begins with the round or with a failure, and certainly ends when the miner's next work is sent.
std::vector<Periods::Period> ChunkRound::times_without_setup(std::uint32_t miner) const {
  if (round.arrivals_s.empty() || tasks::setup_of(run.config.task) == nullptr) return {};
  std::vector<Periods::Period> periods;
  double from_s = round.began_s;
  if (const auto found = of_miners.find(miner); found != of_miners.end() && !run.outages.empty()) {
    for (const Assignment* work : found->second) {
      if (work->began_s == kNoTime || work->departed_s() < from_s) continue;
      periods.push_back({from_s, work->departed_s()});
      from_s = run.outages[miner].failed.first_s(work->began_s);
    }
  }
  if (from_s != kNoTime) periods.push_back({from_s, kNoTime});
  return periods;
}

void check_arrivals(const CheckedRun& run, const LawCheck& law) {
  for (const CheckedRound& round : run.rounds) {
    if (round.arrivals_s.empty()) continue;
    for (const HistoryRow& row : round.rows) {
      const bool is_request = row.shards == 1 && row.first_shard < round.arrivals_s.size();
      law.expect(is_request, "an assignment of a service is one request", row);
      if (!is_request) continue;
      const double arrival_s = round.arrivals_s[row.first_shard];
      law.expect(not_after(arrival_s, row.sent_s), "no request is sent before it arrives", row, arrival_s);
    }
  }
}

void check_waiting_requests(const ChunkRound& chunks, const LawCheck& law) {
  if (!chunks.rules.steal || !has_only_ready_workers(chunks)) return;
  double workers = 0;
  double all_ready_s = 0;
  for (std::uint32_t miner = 0; miner < chunks.run.population.size(); ++miner) {
    workers += std::min(chunks.run.workers_of(miner), static_cast<double>(chunks.round.arrivals_s.size()));
    for (const Periods::Period& unready : chunks.times_without_setup(miner))
      all_ready_s = std::max(all_ready_s, unready.until_s);
  }
  std::vector<double> sent_s, ended_s;
  for (const Assignment* work : chunks.first_work) {
    sent_s.push_back(work->sent_s);
    ended_s.push_back(work->ended_s);
  }
  std::ranges::sort(ended_s);
  const auto count_until = [](const std::vector<double>& times_s, double time_s) {
    return static_cast<double>(std::ranges::upper_bound(times_s, time_s + slack_s(time_s)) - times_s.begin());
  };
  for (const Chunks& attempts : chunks.of_spans) {
    if (attempts.empty()) continue;
    const Assignment& first = *attempts.front();
    const double arrival_s = chunks.arrival_s(first);
    if (not_after(first.sent_s, arrival_s) || arrival_s < all_ready_s) continue;
    const double open = count_until(sent_s, arrival_s) - count_until(ended_s, arrival_s);
    law.expect(open >= workers, "a request waits only while all workers are busy", first, arrival_s);
  }
}

}  // namespace stakemine::stress::checker
