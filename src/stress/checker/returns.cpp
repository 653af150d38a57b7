// SPDX-License-Identifier: Apache-2.0
// Law 4 for outages under dispatch: a miner gets no work during a long silence, and works again after it.
#include "stress/checker/chunks.hpp"
#include "stress/checker/silence.hpp"

namespace stakemine::stress::checker {
namespace {

// Returns when a shard that any miner may take was with no miner, and was still to be sent.
Periods times_with_waiting_shards(const ChunkRound& chunks) {
  std::vector<Periods::Period> periods;
  for (const Chunks& attempts : chunks.of_spans) {
    if (attempts.empty()) continue;
    double free_s = (chunks.rules.steal ? chunks.first_work : attempts).front()->sent_s;
    free_s = std::max(free_s, chunks.arrival_s(*attempts.front()));
    for (const Assignment* work : attempts) {
      if (free_s < work->sent_s) periods.push_back({free_s, work->sent_s});
      if (work->arrived_s != kNoTime) break;
      free_s = std::max(free_s, work->ended_s);
    }
  }
  return Periods{std::move(periods)};
}

Periods times_with_chunks_or_setups(const ChunkRound& chunks, std::uint32_t miner) {
  std::vector<Periods::Period> periods = chunks.times_without_setup(miner);
  if (const auto found = chunks.of_miners.find(miner); found != chunks.of_miners.end())
    for (const Assignment* work : found->second)
      periods.push_back({work->sent_s, work->ended_s + slack_s(work->ended_s)});
  return Periods{std::move(periods)};
}

Periods times_with_chunks_or_probes(const ChunkRound& chunks) {
  const CheckedRun& run = chunks.run;
  std::vector<Periods::Period> periods;
  for (const Assignment* work : chunks.first_work) {
    const double probes_s = may_probe(run) && chunks.is_overdue(*work) ? patience_of(run) * run.deadline_s : 0;
    periods.push_back({work->sent_s, work->ended_s + probes_s + slack_s(work->ended_s)});
  }
  return Periods{std::move(periods)};
}

// After a missed deadline, only a probe or a heartbeat brings a miner back, and chance may lose any number of these.
double certainly_heard_until_s(const ChunkRound& chunks, std::uint32_t miner) {
  const CheckedRun& run = chunks.run;
  const auto found = chunks.ends_of_miners.find(miner);
  if (!run.has_heartbeats) return found == chunks.ends_of_miners.end() ? kNoTime : found->second.first_miss_s;
  return loses_by_chance(run.config.faults) ? 0 : kNoTime;
}

// The coordinator has one round trip to notice the miner.
void check_idle_miner(const ChunkRound& chunks, std::uint32_t miner, const Periods& waiting, const Periods& busy,
                      const LawCheck& law) {
  const CheckedRun& run = chunks.run;
  const Silence silence{run, {.round = chunks.round.number, .miner = miner}};
  const double until_s = std::min(certainly_heard_until_s(chunks, miner), chunks.round.leader_may_fail_s);
  const double trip_s = 2 * run.population.latency_s[miner];
  for (double from_s = waiting.first_s(0); from_s < until_s;) {
    const double end_s = std::min({waiting.end_s(from_s), busy.first_s(from_s), silence.first_s(from_s), until_s});
    if (end_s > from_s) {
      // A back-off may at most double the time that the round has taken so far.
      const double rest_s = chunks.is_in_crash_loop(miner, from_s) ? from_s - chunks.round.began_s : 0;
      law.expect_between(end_s, from_s, from_s + trip_s + rest_s,
                         "a miner that is back does not idle while shards wait", {chunks.round.number, miner});
    }
    from_s = waiting.first_s(busy.end_s(silence.end_s(end_s)));
  }
}

bool has_equal_miners(const CheckedRun& run) {
  const stake::AllocationConfig allocation = run.config.allocation_or_default();
  if (allocation.weighting.name() != "stake" || allocation.speed_source() != stake::SpeedSource::none) return false;
  if (!keeps_stakes(run) || run.config.protocol.reputation) return false;
  const auto size_of = [&](std::uint32_t miner) {
    return std::pair{run.population.stake.units[miner], run.workers_of(miner) * run.cores_of_assignment(miner)};
  };
  for (std::uint32_t miner = 0; miner < run.population.size(); ++miner)
    if (size_of(miner) != size_of(0) || !always_may_work(run, miner)) return false;
  return true;
}

// A rule that sizes chunks may leave a small miner idle as long as another one works or is probed.
void check_idle_miners(const ChunkRound& chunks, const LawCheck& law) {
  const CheckedRun& run = chunks.run;
  const Periods waiting = times_with_waiting_shards(chunks);
  const bool may_park = run.has_sized_chunks && !has_equal_miners(run);
  const Periods of_others = may_park ? times_with_chunks_or_probes(chunks) : Periods{std::vector<Periods::Period>{}};
  for (std::uint32_t miner = 0; miner < run.population.size(); ++miner) {
    if (!chunks.takes_part(miner) || !chunks.may_steal(miner)) continue;
    if (may_park) {
      check_idle_miner(chunks, miner, waiting, of_others, law);
    } else {
      check_idle_miner(chunks, miner, waiting, times_with_chunks_or_setups(chunks, miner), law);
    }
  }
}

bool hears_a_miner(const ChunkRound& chunks, double time_s) {
  return std::ranges::any_of(chunks.of_miners, [&](const auto& of_miner) {
    const Silence silence{chunks.run, {.round = chunks.round.number, .miner = of_miner.first}};
    return silence.first_s(time_s - slack_s(time_s)) > time_s + slack_s(time_s);
  });
}

// A coordinator that hears no miner sends its first chunks to all.
void check_silent_miners(const ChunkRound& chunks, const LawCheck& law) {
  const double first_s = chunks.first_work.front()->sent_s;
  const bool may_ask_all = !hears_a_miner(chunks, first_s);
  for (const Assignment* work : chunks.first_work) {
    if (may_ask_all && work->sent_s == first_s) continue;
    const double heard_s =
        Silence{chunks.run, *work}.end_s(work->sent_s - chunks.run.deadline_s - slack_s(work->sent_s));
    law.expect(not_after(heard_s, work->sent_s), "after a deadline of silence, a miner gets no chunk", *work, heard_s);
  }
}

}  // namespace

void check_returns(const ChunkRound& chunks, const LawCheck& law) {
  const CheckedRun& run = chunks.run;
  if (run.outages.empty() || !run.config.faults.any()) return;
  if (run.has_heartbeats) check_silent_miners(chunks, law);
  if (run.is_simulated && run.message_s == 0 && !run.has_policy) check_idle_miners(chunks, law);
}

}  // namespace stakemine::stress::checker
