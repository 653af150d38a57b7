// SPDX-License-Identifier: Apache-2.0
// Law 7: nobody is punished for what others did.
#include "experiment/config/network_defaults.hpp"
#include "network/tree/tree.hpp"
#include "stress/checker/checked_run.hpp"
#include "stress/checker/longest_sending.hpp"
#include "stress/checker/silence.hpp"

#include <algorithm>
#include <cmath>
#include <optional>

namespace stakemine::stress::checker {
namespace {

// Whether a message can be lost on a miner's own way, which the coordinator cannot tell from downtime.
bool own_link_can_fail(const network::FaultsConfig& faults) {
  return faults.loss.rate > 0 || !faults.loss.windows.empty() || !faults.partitions.empty();
}

bool others_can_fail(const CheckedRun& run) {
  const network::FaultsConfig& faults = run.config.faults;
  return !faults.hub_outage.empty() || run.is_secure || ((run.is_ring || run.is_tree) && !faults.churn.empty());
}

/// Tells whether a late miner would also have been late alone, with its own share of shards of the mean length.
class OwnLateness {
 public:
  explicit OwnLateness(const CheckedRun& run)
      : run_(run), tcp_(experiment::tcp_of(run.config)), limit_s_(run.deadline_s), is_known_(is_known(run)) {
    if (const auto* const tree = run.config.exchange.pattern.options_as<network::TreeOptions>())
      limit_s_ = std::min(limit_s_, tree->wait_s.value_or(kNoTime));
    // With replicas, the history does not show which range is the miner's own, so the largest one stands for it.
    for (const Assignment& work : run.assignments) {
      if (!run.is_asynchronous && !run.has_own_clocks && work.sent_s != run.rounds[work.round - 1].rows.front().sent_s)
        continue;
      const std::uint64_t shards =
          run.config.protocol.pieces ? work.shards : std::ranges::max(work.ranges, {}, &HistoryRow::shards).shards;
      own_shards_[key_of(work)] = std::max(own_shards_[key_of(work)], shards);
    }
  }

  [[nodiscard]] bool is_possible(const HistoryRow& row) const {
    if (!is_known_) return true;
    const double shards = own_shards(row), cores = run_.cores_of_assignment(row.miner);
    const std::optional<double> flops = run_.core_flops(row);
    if (!flops) return true;
    const double assignment_bits = run_.costs.model_bits() + shards * run_.costs.mean_bits();
    const double transfers_s =
        2 * run_.population.latency_s[row.miner] +
        sending_s(row.miner, {assignment_bits / kBitsPerByte, run_.costs.update_bits() / kBitsPerByte});
    const double paused_s = run_.outages[row.miner].paused.length_s(row.timed_from_s, row.ended_s);
    return not_after(limit_s_, std::ceil(shards / cores) * run_.costs.mean_flop() / *flops + transfers_s + paused_s);
  }

 private:
  // Whether the config states all that a miner needs alone.
  static bool is_known(const CheckedRun& run) {
    const network::FaultsConfig& faults = run.config.faults;
    const auto model = run.config.network.make();
    const bool is_plain_link = run.is_star && !model->link().jitter_s && !own_link_can_fail(faults) &&
                               faults.reordering.rate == 0 && faults.reordering.windows.empty();
    return run.is_simulated && run.costs.knows_sizes() && !run.outages.empty() && is_plain_link;
  }
  [[nodiscard]] double sending_s(std::uint32_t miner, const protocol::Population::LinkBytes& bytes) const {
    const protocol::Population& links = run_.population;
    if (!tcp_) return links.transmission_s(miner, bytes);
    const double latency_s = links.latency_s[miner];
    const double download_bps = links.bandwidth_bps[miner];
    const double upload_bps = links.upload_bps.empty() ? download_bps : links.upload_bps[miner];
    return longest_sending_s(*tcp_, bytes.to_node, latency_s, download_bps) +
           longest_sending_s(*tcp_, bytes.from_node, latency_s, upload_bps);
  }
  [[nodiscard]] std::pair<std::uint64_t, std::uint32_t> key_of(const HistoryRow& row) const {
    return {run_.is_asynchronous ? 0 : row.round, row.miner};
  }
  [[nodiscard]] double own_shards(const HistoryRow& row) const {
    if (run_.has_sized_chunks) return static_cast<double>(row.shards);
    if (run_.is_dispatched)
      return static_cast<double>(run_.config.protocol.dispatch->chunk) * run_.cores_of_assignment(row.miner);
    const auto found = own_shards_.find(key_of(row));
    return found == own_shards_.end() ? 1 : static_cast<double>(found->second);
  }

  const CheckedRun& run_;
  std::optional<network::TcpConfig> tcp_;
  double limit_s_;
  bool is_known_;
  std::map<std::pair<std::uint64_t, std::uint32_t>, std::uint64_t> own_shards_;  // by round and miner
};

// A leader that censors makes an update look late.
bool may_be_missed(const CheckedRun& run, const OwnLateness& lateness, const HistoryRow& row) {
  if (row.outcome == Outcome::late) return row.is_dropped || (row.arrived_s == kNoTime && lateness.is_possible(row));
  return row.outcome == Outcome::down || (row.outcome == Outcome::lost && own_link_can_fail(run.config.faults));
}

// Whether the miner has been silent for a whole deadline when the round can have handed out its first chunks.
bool may_be_passed_over(const CheckedRun& run, const CheckedRound& round, std::uint32_t miner, double first_sent_s) {
  if (run.outages.empty()) return true;
  const Silence silence{run, {.round = round.number, .miner = miner}};
  const auto lasts_a_deadline = [&](const Periods::Period& period) {
    return not_after(period.from_s + run.deadline_s, std::min(period.until_s, first_sent_s));
  };
  return std::ranges::any_of(silence.within({round.began_s - run.deadline_s, first_sent_s}), lasts_a_deadline);
}

// With heartbeats, a miner that is passed over for its silence has missed its work, although it has got none.
// Returns the number of such rounds for each miner.
std::vector<double> silent_rounds(const CheckedRun& run) {
  std::vector<double> rounds(run.population.size());
  if (!run.has_heartbeats || !run.config.faults.any()) return rounds;
  for (const CheckedRound& round : run.rounds) {
    std::vector<bool> has_work(rounds.size());
    double first_sent_s = round.virtual_time_s;
    for (const HistoryRow& row : round.rows) {
      has_work[row.miner] = true;
      first_sent_s = std::min(first_sent_s, row.sent_s);
    }
    for (std::uint32_t miner = 0; miner < rounds.size(); ++miner)
      if (!has_work[miner] && may_be_passed_over(run, round, miner, first_sent_s)) ++rounds[miner];
  }
  return rounds;
}

void check_slashing(const CheckedRun& run, const incentive::SlashingConfig& slashing, const LawCheck& law) {
  const OwnLateness lateness{run};
  std::vector<double> kept(run.population.size(), 1);
  const auto kept_after = [&](double penalty) {
    return slashing.correlated.correlation > 0 ? 0 : std::max(0.0, 1 - penalty);
  };
  for (const HistoryRow& row : run.rows) {
    const bool is_missed = may_be_missed(run, lateness, row);
    if (run.rounds[row.round - 1].is_void || (!is_missed && row.outcome != Outcome::rejected)) continue;
    const double penalty = is_missed ? slashing.downtime : slashing.wrong_result + slashing.invalid_result;
    kept[row.miner] *= kept_after(penalty);
  }
  const std::vector<double> missed_rounds = silent_rounds(run);
  for (std::uint32_t miner = 0; miner < kept.size(); ++miner) {
    if (run.population.groups[run.population.group[miner]].whitewashes) continue;  // New identities cost stake.
    kept[miner] *= std::pow(kept_after(slashing.downtime), missed_rounds[miner]);
    const double stake = run.population.stake.tokens(miner);
    law.expect_between(run.tables.miners[miner].stake_at_end.value_or(stake), stake * (kept[miner] - 1e-9), kNoTime,
                       "a miner loses stake only for its own faults", {.miner = miner});
  }
}

}  // namespace

void check_blame(const CheckedRun& run, const LawCheck& law) {
  for (const HistoryRow& row : run.rows) {
    if (row.is_dropped) continue;
    const CheckedRound& round = run.rounds[row.round - 1];
    if (row.outcome == Outcome::lost)
      law.expect(own_link_can_fail(run.config.faults) || others_can_fail(run) || outlives_leader(round, row),
                 "lost work has a possible cause", row);
    if (row.outcome == Outcome::late && !run.is_tree && !is_too_stale(run, row))
      law.expect(run.deadline_s != kNoTime, "nobody is called late without a deadline", row);
  }
  const incentive::IncentivesConfig& incentives = run.config.incentives;
  if (incentives.slashing && incentives.withdrawals.empty()) check_slashing(run, *incentives.slashing, law);
}

}  // namespace stakemine::stress::checker
