// SPDX-License-Identifier: Apache-2.0
// Law 4 for chunks of varying size: a failure halves its miner's chunks if their size mattered, and results let them
// grow.
#include "stress/checker/chunks.hpp"

#include <tuple>

namespace stakemine::stress::checker {
namespace {

Known size_mattered(const CheckedRun& run, const Assignment& work) {
  if (work.began_s == kNoTime) {
    const double excess = run.costs.bits(work) - run.costs.update_bits();
    const double rounding = kBitsPerByte * static_cast<double>(work.shards) * (run.costs.has_whole_sizes() ? 0 : 1);
    if (!run.costs.knows_sizes() || std::abs(excess) < rounding) return Known::maybe;
    return excess > 0 ? Known::yes : Known::no;
  }
  if (work.done_s == kNoTime) return Known::yes;
  const double long_from_s = run.has_heartbeats ? kNoTime : work.began_s + run.deadline_s / 4;
  if (same_time(work.done_s, long_from_s)) return Known::maybe;
  return work.done_s > long_from_s ? Known::yes : Known::no;
}

// A known crash or leave halves no chunk whose result takes longer than its shards.
Known outweighs_result(const CheckedRun& run, const Assignment& work) {
  constexpr double kTolerance = 1e-3;
  const protocol::Population& miners = run.population;
  if (!run.costs.knows_sizes() || !run.costs.knows_work() || miners.work_share(work.miner) != 1) return Known::maybe;
  const double result_s = miners.transmission_s(work.miner, {0, run.costs.update_bits() / kBitsPerByte});
  const double shards_s =
      miners.transmission_s(work.miner, {run.costs.bits(work) / kBitsPerByte, 0}) +
      run.costs.flop_of_busiest_core(work.ranges, run.cores_of_assignment(work.miner)) / *run.core_flops(work);
  if (std::abs(shards_s - result_s) <= kTolerance * result_s) return Known::maybe;
  return shards_s > result_s ? Known::yes : Known::no;
}

/// A moment at which a miner's limit changes or applies. At equal times, the order of the kinds gives the largest
/// limit.
struct LimitEvent {
  enum class Kind : std::uint8_t { failure, result, sending };
  std::uint32_t miner = 0;
  double time_s = 0;
  Kind kind{};
  const Assignment* work = nullptr;
};

std::vector<LimitEvent> limit_events(const ChunkRound& chunks) {
  using enum LimitEvent::Kind;
  const CheckedRun& run = chunks.run;
  std::vector<LimitEvent> events;
  for (const Assignment* work : chunks.first_work) {
    events.push_back({work->miner, work->sent_s, sending, work});
    if (work->arrived_s != kNoTime &&
        (run.has_heartbeats || not_after(work->arrived_s, work->timed_from_s + run.deadline_s / 2)))
      events.push_back({work->miner, work->arrived_s, result, work});
    if (chunks.halves(*work) == Known::yes) events.push_back({work->miner, work->ended_s, failure, work});
  }
  std::ranges::stable_sort(events, {}, [](const LimitEvent& event) {
    return std::tuple{event.miner, event.time_s, event.kind};
  });
  return events;
}

}  // namespace

Known ChunkRound::halves(const Assignment& work) const {
  if (!run.has_sized_chunks || work.arrived_s != kNoTime ||
      static_cast<double>(work.shards) <= run.cores_of_assignment(work.miner))
    return Known::no;
  const bool may_end_with_wait = work.ended_s >= round.waits.front().ended_s || outlives_leader(round, work);
  return std::min({size_mattered(run, work), is_oldest(work), may_end_with_wait ? Known::maybe : Known::yes,
                   is_known_to_be_down(run, work) ? outweighs_result(run, work) : Known::yes});
}

bool ChunkRound::may_spare_retry(const Assignment& work) const {
  if (work.arrived_s != kNoTime || rules.plain_retries) return false;
  if (is_oldest(work) != Known::yes) return true;
  if (run.config.protocol.reassign == 0) return false;
  // Repeated outages of one miner among several say nothing about the chunk.
  const bool is_outage = run.has_heartbeats || work.outcome == Outcome::down;
  if (is_outage && run.population.size() > 1 && failures_in_a_row(work.miner, work.ended_s) > 1) return true;
  if (!run.has_sized_chunks) return false;
  const Chunks& by_arrival = round.waits.front().assignments;
  const auto next =
      std::ranges::upper_bound(by_arrival, is_held(work) ? work.sent_s : work.departed_s(), {}, &Assignment::arrived_s);
  const bool was_overtaken = next != by_arrival.end() && (*next)->arrived_s <= work.ended_s;
  return halves(work) != Known::no || (is_known_to_be_down(run, work) && was_overtaken);
}

void check_limits_of_chunks(const ChunkRound& chunks, const LawCheck& law) {
  const CheckedRun& run = chunks.run;
  if (!run.has_sized_chunks || run.config.protocol.replication.copies > 1)
    return;  // A replica has its original's size.
  struct Limit {
    double shards = kNoTime, halved_s = -1;
  };
  std::map<std::uint32_t, Limit> limits;
  for (const auto& [miner, time_s, kind, work] : limit_events(chunks)) {
    Limit& limit = limits[miner];
    const auto shards = static_cast<double>(work->shards);
    if (kind == LimitEvent::Kind::result) limit.shards += shards / 8;
    if (kind == LimitEvent::Kind::failure)
      limit = {std::min(limit.shards, std::max(run.cores_of_assignment(miner), std::floor(shards / 2))), time_s};
    // At the moment of a failure, another slot of the miner may have got its chunk first.
    const bool may_precede =
        time_s == limit.halved_s && (run.workers_of(miner) + chunks.rules.prefetch > 1 || work->ended_s == time_s);
    if (kind == LimitEvent::Kind::sending && !may_precede)
      law.expect(shards <= limit.shards, "a chunk obeys the limit that its miner's failures have set", *work,
                 limit.shards);
  }
}

}  // namespace stakemine::stress::checker
