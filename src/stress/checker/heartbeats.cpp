// SPDX-License-Identifier: Apache-2.0
// Law 4 for /protocol/dispatch/heartbeat: at each multiple of its deadline, a chunk goes on if and only if it is still
// needed, and its miner is reachable, can do one shard in time, and does not lag.
#include "stakemine/stake/weighting.hpp"

#include "stress/checker/chunks.hpp"

namespace stakemine::stress::checker {
namespace {

// Values within the rounding of each other decide nothing.
Known is_clearly_below(double value, double limit) {
  constexpr double kTolerance = 1e-3;
  if (std::abs(value - limit) <= kTolerance * limit) return Known::maybe;
  return value < limit ? Known::yes : Known::no;
}

// Returns nothing unless the weights of all rounds are the stakes of the config.
std::optional<double> mean_speed_per_token(const CheckedRun& run) {
  const protocol::Population& miners = run.population;
  const stake::AllocationConfig allocation = run.config.allocation_or_default();
  if (!keeps_stakes(run) || run.has_policy || !allocation.weighting.is<stake::StakeWeighting>() ||
      allocation.speed != stake::SpeedSource::none || !miners.refused.empty() || !miners.capacity.empty() ||
      !miners.registration_paid.empty())
    return std::nullopt;
  double speed_flops = 0, tokens = 0;
  for (std::uint32_t miner = 0; miner < miners.size(); ++miner) {
    if (miners.stake.units[miner] > 0) speed_flops += miners.nominal_speed_flops(miner);
    tokens += miners.stake.tokens(miner);
  }
  return speed_flops / tokens;
}

class HeartbeatCheck {
 public:
  HeartbeatCheck(const CheckedRun& run, const LawCheck& law)
      : run_(run),
        law_(law),
        cuts_(list_cuts(run.config, run.population, run.end_s())),
        speed_per_token_(mean_speed_per_token(run)),
        knows_links_(run.is_star && run.costs.knows_sizes() && run.config.network.make()->tcp() == nullptr) {}

  void check(const ChunkRound& chunks) {
    failed_copies_s_.clear();
    for (const HistoryRow& row : chunks.round.rows)
      if (row.arrived_s == kNoTime && is_copy(chunks, row)) {
        double& first_s = failed_copies_s_.try_emplace(row.first_shard, kNoTime).first->second;
        first_s = std::min(first_s, row.ended_s);
      }
    for (const auto& [miner, own] : chunks.of_miners)
      for (const Assignment* work : own)
        if (not_after(work->sent_s + run_.deadline_s, work->ended_s)) check_chunk(chunks, *work);
  }

 private:
  [[nodiscard]] static bool is_copy(const ChunkRound& chunks, const HistoryRow& row) {
    return row.ended_s > chunks.round.waits.front().ended_s;
  }

  // The first deadline of a prefetched chunk begins when the chunks before it have ended. Returns kNoTime if the
  // history does not show which these are.
  [[nodiscard]] double start_s(const ChunkRound& chunks, const Assignment& work) const {
    if (chunks.rules.prefetch == 0) return work.sent_s;
    if (run_.workers_of(work.miner) > 1 || chunks.is_oldest(work) != Known::yes) return kNoTime;
    double last_s = work.sent_s;
    for (const Assignment* other : chunks.of_miners.at(work.miner))
      if (other->sent_s <= work.sent_s && other->ended_s < work.ended_s) last_s = std::max(last_s, other->ended_s);
    return last_s;
  }

  void check_chunk(const ChunkRound& chunks, const Assignment& work) const {
    const double from_s = start_s(chunks, work);
    const Known is_capable = can_do_one_shard(work);
    const double needed_until_s = is_copy(chunks, work) ? kNoTime : chunks.first.of(work);
    for (std::uint64_t deadlines = 1;; ++deadlines) {
      const double due_s = from_s + static_cast<double>(deadlines) * run_.deadline_s;
      if (!not_after(due_s, work.ended_s) || not_after(chunks.round.leader_may_fail_s, due_s)) return;
      const Known renews = std::min({is_capable, is_reachable(work, due_s), keeps_pace(chunks, work, due_s)});
      if (!same_time(due_s, work.ended_s)) {
        law_.expect(renews != Known::no && not_after(due_s, needed_until_s) && !has_lost_message(work, due_s),
                    "only progress on a needed chunk renews its deadline", work, due_s);
      } else if (work.outcome == Outcome::late && work.arrived_s == kNoTime) {
        law_.expect(renews != Known::yes, "progress renews the deadline of a needed chunk", work, due_s);
      }
    }
  }

  // Without cuts, a message is lost at the moment at which it is sent.
  [[nodiscard]] bool has_lost_message(const Assignment& work, double time_s) const {
    if (work.outcome != Outcome::lost || work.is_dropped || !cuts_.empty() || run_.has_leaders() || run_.message_s > 0)
      return false;
    return work.began_s == kNoTime || !not_after(time_s, work.done_s);
  }

  [[nodiscard]] Known is_reachable(const Assignment& work, double time_s) const {
    const double slack = slack_s(time_s);
    const auto is_outside = [&](const Periods& periods) {
      if (periods.first_s(time_s - slack) > time_s + slack) return Known::yes;
      return periods.end_s(time_s - slack) > time_s + slack ? Known::no : Known::maybe;
    };
    const MinerOutages& outages = run_.outages[work.miner];
    if (outages.failed.first_s(work.sent_s + slack) < time_s - slack) return Known::no;
    Known known = std::min(is_outside(outages.failed), is_outside(outages.paused));
    for (const Cut& cut : cuts_)
      if (separates(run_, cut, work)) known = std::min(known, is_outside(cut.periods));
    return known;
  }

  [[nodiscard]] Known can_do_one_shard(const Assignment& work) const {
    const protocol::Population& miners = run_.population;
    const double cores = run_.cores_of_assignment(work.miner),
                 steps = std::ceil(static_cast<double>(work.shards) / cores);
    const bool knows_work = run_.costs.knows_work() && miners.work_share(work.miner) == 1;
    const double compute_s =
        knows_work ? run_.costs.flop_of_busiest_core(work.ranges, cores) / *run_.core_flops(work) : 0;
    const protocol::Population::LinkBytes bytes{std::floor(run_.costs.bits(work) / kBitsPerByte / steps),
                                                run_.costs.update_bits() / kBitsPerByte};
    const double least_s =
        compute_s / steps + 2 * miners.latency_s[work.miner] + miners.transmission_s(work.miner, bytes);
    return std::min(is_clearly_below(least_s, run_.deadline_s), knows_work && knows_links_ ? Known::yes : Known::maybe);
  }

  [[nodiscard]] Known keeps_pace(const ChunkRound& chunks, const Assignment& work, double time_s) const {
    if (!run_.has_sized_chunks || !not_after(work.began_s, time_s) || !not_after(time_s, work.done_s))
      return Known::yes;
    if (!speed_per_token_) return Known::maybe;
    const double speed_flops =
        *run_.core_flops(work) * run_.cores_of_assignment(work.miner) * run_.workers_of(work.miner);
    const Known is_fast =
        is_clearly_below(*speed_per_token_ * run_.population.stake.tokens(work.miner), 3 * speed_flops);
    const auto failed = failed_copies_s_.find(work.first_shard);
    const bool may_be_retried_copy =
        is_copy(chunks, work) && failed != failed_copies_s_.end() && failed->second <= work.sent_s;
    const bool is_at_edge = same_time(time_s, work.began_s) || same_time(time_s, work.done_s);
    return std::max(is_fast, may_be_retried_copy || is_at_edge ? Known::maybe : Known::no);
  }

  const CheckedRun& run_;
  const LawCheck& law_;
  std::vector<Cut> cuts_;
  std::optional<double> speed_per_token_;
  bool knows_links_;
  std::map<std::uint64_t, double> failed_copies_s_;  // when a copy of this round has first failed, by its first shard
};

}  // namespace

void check_heartbeats(const CheckedRun& run, const LawCheck& law) {
  if (!run.has_heartbeats || !run.is_simulated || run.outages.empty()) return;
  HeartbeatCheck heartbeats{run, law};
  for (const CheckedRound& round : run.rounds)
    if (!round.waits.empty()) heartbeats.check(ChunkRound{run, round});
}

}  // namespace stakemine::stress::checker
