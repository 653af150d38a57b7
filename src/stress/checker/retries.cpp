// SPDX-License-Identifier: Apache-2.0
// Law 4 for /protocol/reassign under dispatch: a shard gets all its attempts, and with plain retries no more.
#include "stress/checker/chunks.hpp"
#include "stress/checker/silence.hpp"

namespace stakemine::stress::checker {
namespace {

// Without heartbeats, a miner that has missed a deadline may be too slow. With them, its link may lose every message.
bool is_fit_for_work(const ChunkRound& chunks, std::uint32_t miner) {
  if (!chunks.takes_part(miner)) return false;
  const std::vector<Periods::Period> unready = chunks.times_without_setup(miner);
  if (!unready.empty() && unready.back().until_s == kNoTime) return false;  // Its set-ups may have failed.
  if (chunks.failures_in_a_row(miner, kNoTime) == 0) return true;
  if (chunks.run.has_heartbeats) return !loses_by_chance(chunks.run.config.faults);
  return chunks.ends_of_miners.at(miner).first_miss_s == kNoTime;
}

// The run's tables lack the outages that begin after its end.
bool is_heard_after_run(const CheckedRun& run, const HistoryRow& of_miner, double time_s) {
  const std::vector<MinerOutages> outages = list_outages(run.config, time_s);
  if (outages.empty()) return false;
  const std::vector<Cut> cuts = list_cuts(run.config, run.population, time_s);
  Silence silence{run, cuts, of_miner};
  silence.add(outages[of_miner.miner]);
  return silence.first_s(time_s) > time_s;
}

// Returns a miner that could have worked at the end of the round, or for which the round should have waited.
std::optional<std::uint32_t> available_miner(const ChunkRound& chunks) {
  const CheckedRun& run = chunks.run;
  HistoryRow earliest;
  double earliest_s = kNoTime;
  for (std::uint32_t miner = 0; miner < run.population.size(); ++miner) {
    if (!is_fit_for_work(chunks, miner)) continue;
    const HistoryRow of_miner{.round = chunks.round.number, .miner = miner};
    if (const double heard_s = Silence{run, of_miner}.end_s(chunks.round.virtual_time_s); heard_s < earliest_s) {
      earliest = of_miner;
      earliest_s = heard_s;
    }
  }
  if (earliest_s == kNoTime || (earliest_s > run.end_s() && !is_heard_after_run(run, earliest, earliest_s)))
    return std::nullopt;
  return earliest.miner;
}

// Returns the fewest attempts that a shard without a result has had; infinity if all shards have a result.
double fewest_failures(const ChunkRound& chunks) {
  double fewest = HUGE_VAL;
  std::uint64_t sent = 0;
  for (std::size_t span = 0; span < chunks.spans.size(); ++span) {
    const Chunks& attempts = chunks.of_spans[span];
    if (attempts.empty()) continue;
    sent += chunks.spans.shards(span);
    if (std::ranges::all_of(attempts, [](const Assignment* work) { return work->arrived_s == kNoTime; }))
      fewest = std::min(fewest, static_cast<double>(attempts.size()));
  }
  return sent < chunks.round.shards ? 0 : fewest;
}

void check_enough_attempts(const ChunkRound& chunks, const LawCheck& law) {
  if (chunks.may_end_early() || chunks.run.outages.empty()) return;
  const double failures = fewest_failures(chunks), least = 1.0 + chunks.run.config.protocol.reassign;
  if (failures >= least) return;
  if (const auto miner = available_miner(chunks))
    law.expect_between(failures, least, kNoTime, "a shard gets all its attempts while a miner is available",
                       {chunks.round.number, miner});
}

void check_plain_attempts(const ChunkRound& chunks, const LawCheck& law) {
  const protocol::ProtocolConfig& rules = chunks.run.config.protocol;
  const std::size_t most = (std::size_t{1} + rules.reassign) * rules.replication.copies;
  for (const Chunks& attempts : chunks.of_spans)
    if (!attempts.empty())
      law.expect(attempts.size() <= most, "with plain retries, every attempt counts", *attempts.back(),
                 static_cast<double>(most));
}

}  // namespace

void check_retries(const ChunkRound& chunks, const LawCheck& law) {
  check_enough_attempts(chunks, law);
  if (chunks.rules.plain_retries && chunks.backups() == 0) check_plain_attempts(chunks, law);
}

}  // namespace stakemine::stress::checker
