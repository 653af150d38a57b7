// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/wait_causes.hpp"

#include "stakemine/experiment/judgement.hpp"

#include "config/distributions.hpp"
#include "experiment/config/leaders.hpp"
#include "experiment/config/network_defaults.hpp"
#include "experiment/run/wall_run.hpp"
#include "network/tcp.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <optional>
#include <string>

namespace stakemine::experiment {
namespace {

// Some miner is the last one even if all are equal. It is a cause only if it differs from the mean by this factor.
constexpr double kUnusualMiner = 1.25;

// A lost shard counts with the mean work of the others.
double assigned_flop(const NetworkRun& run, const Summary& summary) {
  const double accepted = 1 - lost_share(summary);
  return accepted > 0 ? run.work_flops / accepted : 0;
}

// A miner that steals chooses its own work, so its stake promises nothing.
bool work_and_speeds_follow_stake(const ExperimentConfig& config) {
  if (config.protocol.dispatch && config.protocol.dispatch->steal) return false;
  return std::ranges::all_of(
      config.miners, [](const MinerGroup& group) { return config::ByStake::options_of(group.speed) != nullptr; });
}

// Returns the TCP of a miner's connections taken together. A ring does not start slowly in each of its steps.
std::optional<network::TcpConfig> tcp_of_miners(const ExperimentConfig& config) {
  std::optional<network::TcpConfig> tcp = tcp_of(config);
  if (!tcp) return std::nullopt;
  if (config.exchange.is_direct()) tcp->slow_start = false;
  if (!config.exchange.is_hub()) return tcp;
  return network::side_by_side(*tcp, config.network.make()->servers());
}

class WaitCauses {
 public:
  WaitCauses(const Network& network, const NetworkRun& run, const RunResult& result)
      : network_(network),
        summary_(result.summary),
        miners_(result.miners),
        tcp_(tcp_of_miners(network.config)),
        participations_(std::max(1.0, result.totals["participants"].sum.value())),
        mean_work_flop_(assigned_flop(run, result.summary) / participations_),
        message_bits_(8 * result.totals["bytes"].sum.value() / std::max(1.0, result.totals["messages"].sum.value())),
        has_rounding_(result.totals["rounding_s"].sum.value() > 0 && mean_work_flop_ > 0 && !run.lengths),
        speeds_follow_stake_(work_and_speeds_follow_stake(network.config)) {}

  // Requires that the source has some time.
  [[nodiscard]] WaitCause of(const WaitTotals& totals, WaitSource source) const {
    const double time_s = totals[source].time_s;
    const double whole_s = std::accumulate(totals.times_s.begin(), totals.times_s.end(), 0.0);
    WaitCause cause{.name = std::string{kWaitSourceNames.at(static_cast<std::size_t>(source))},
                    .time_s = time_s,
                    .share = std::min(1.0, time_s / whole_s)};
    if (const auto* const link = totals.links.with_most_of(time_s);
        link != nullptr && source == WaitSource::shared_link)
      cause.link = link->key;
    if (source == WaitSource::queue && network_.config.runtime.clock == Clock::wall) cause.name = "threads";
    if (source == WaitSource::messages && network_.config.exchange.is_direct()) cause.name = "exchange";
    if (source == WaitSource::server_pause) cause.name = kind_of_server() + "_pause";
    if (source == WaitSource::server_failure) cause.name = kind_of_server() + "_failure";
    if (source == WaitSource::cut) name_cut(totals.cuts.with_most_of(time_s), cause);
    const Miner* const miner = totals[source].miners.with_most_of(time_s);
    if (miner == nullptr) return cause;
    cause.miner = miner->key;
    cause.has_miner = true;
    // If several updates are missing at the hub's deadline, the path has followed any one of them.
    if ((source == WaitSource::loss || source == WaitSource::crash) && waits_for_all_at_once())
      cause.has_miner = 2 * miner->straggling_s > time_s;
    if (source == WaitSource::computing) judge_computing(*miner, cause);
    if (source == WaitSource::messages) judge_messages(*miner, cause);
    // The last miner costs only the time by which it is later than all others.
    if ((source == WaitSource::computing || source == WaitSource::messages) && 2 * miner->straggling_s <= time_s)
      cause.has_miner = false;
    return cause;
  }

 private:
  using Miner = LongestWaits<MinerIndex>::Entry;

  [[nodiscard]] bool waits_for_all_at_once() const {
    const protocol::ProtocolConfig& rules = network_.config.protocol;
    return network_.config.exchange.is_hub() && !rules.is_asynchronous() && !rules.dispatch;
  }

  void name_cut(const LongestWaits<std::uint32_t>::Entry* cut, WaitCause& cause) const {
    const network::FaultsConfig& faults = network_.config.faults;
    if (faults.partitions.empty() || (cut != nullptr && cut->key < faults.hub_outage.size())) {
      cause.name = "hub_outage";
    } else if (cut != nullptr) {
      const network::PartitionConfig& partition = faults.partitions.at(cut->key - faults.hub_outage.size());
      for (const auto* names : {&partition.groups, &partition.regions})
        for (const std::string& name : *names) cause.cut_off += (cause.cut_off.empty() ? "" : ", ") + name;
    }
  }

  [[nodiscard]] std::string kind_of_server() const {
    if (!network_.config.exchange.is_tree()) return "leader";
    return leader_options(network_.config) ? "server" : "aggregator";
  }

  template <class Value>
  [[nodiscard]] double mean_of_miners(const Value& value_of) const {
    double sum = 0;
    for (std::size_t miner = 0; miner < miners_.size(); ++miner) sum += value_of(miner);
    return sum / static_cast<double>(miners_.size());
  }

  [[nodiscard]] double relative_work(const Miner& miner) const {
    return mean_work_flop_ > 0 ? miner.work_flop / miner.rounds / mean_work_flop_ : 1;
  }

  [[nodiscard]] double miners_per_participant() const {
    return static_cast<double>(miners_.size()) * static_cast<double>(summary_.rounds) / participations_;
  }

  // If speeds follow stake, a large miner is neither fast nor overloaded. Returns a multiple of the mean speed.
  [[nodiscard]] double promised_speed(MinerIndex miner) const {
    if (!speeds_follow_stake_) return 1;
    const auto own_stake = [&](std::size_t index) {
      return miners_.stake[index] - (miners_.delegated.empty() ? 0 : miners_.delegated[index]);
    };
    return own_stake(miner) > 0 ? own_stake(miner) / mean_of_miners(own_stake) : 1;
  }

  // Its work on the critical path, over its quota. Returns 1 if that does not tell what whole shards have added.
  [[nodiscard]] double times_exact_share(const Miner& miner) const {
    const double quota = miners_.quota[miner.key] / static_cast<double>(summary_.rounds);
    if (!has_rounding_ || quota <= 0) return 1;
    const double shard_flop = mean_work_flop_ * participations_ / static_cast<double>(summary_.work_total);
    return std::min(miner.work_flop / miner.rounds / shard_flop, std::ceil(quota)) / quota;
  }

  // Without delay_scale, the wall clock ignores the speeds and links of the config.
  [[nodiscard]] bool has_simulated_times() const {
    return network_.config.runtime.clock == Clock::simulated || network_.config.runtime.delay_scale > 0;
  }

  void judge_computing(const Miner& miner, WaitCause& cause) const {
    const double mean_s = std::accumulate(miners_.compute_s.begin(), miners_.compute_s.end(), 0.0) / participations_;
    const double factor = real_time_factor(network_.config);
    cause.has_miner = has_simulated_times() && miner.time_s / miner.rounds >= kUnusualMiner * factor * mean_s;
    if (!cause.has_miner) return;
    const auto speed_of = [&](std::size_t index) {
      return network_.population.nominal_speed_flops(static_cast<MinerIndex>(index));
    };
    const double promised = promised_speed(miner.key);
    const double speed = speed_of(miner.key) / mean_of_miners(speed_of) / promised,
                 work = relative_work(miner) / promised * (speeds_follow_stake_ ? miners_per_participant() : 1);
    if (const double rounded_up = times_exact_share(miner);
        rounded_up >= std::max(kUnusualMiner, work / speed / rounded_up)) {
      cause.name = "rounding";
      return;
    }
    if (std::max(work, 1 / speed) < kUnusualMiner) return;  // It was slowed down only in these rounds.
    if (network_.config.protocol.dispatch && work < 2 && 1 / speed < kUnusualMiner) {
      cause.has_miner = false;  // Somebody has to take the last chunk.
      return;
    }
    cause.name = work > 1 / speed ? "much_work" : "slow_miner";
    cause.relative_speed = speed;
    cause.relative_work = work;
  }

  // Estimates how long a message of the mean size takes after its latency. Under TCP, that grows with the latency too.
  [[nodiscard]] double sending_s(double latency_s, double bandwidth_bps) const {
    if (!tcp_) return message_bits_ / bandwidth_bps;
    const double bytes = message_bits_ / 8;
    network::TcpPath path{.latency_s = latency_s, .rate_Bps = bandwidth_bps / 8};
    path.rate_Bps = network::connection_rate_Bps(*tcp_, path);
    const double start_s = tcp_->slow_start ? network::slow_start_s(*tcp_, bytes, path) : 0;
    return bytes / path.rate_Bps + start_s;
  }

  void judge_messages(const Miner& miner, WaitCause& cause) const {
    const auto& latency_s = miners_.path_latency_s.empty() ? miners_.latency_s : miners_.path_latency_s;
    const auto& upload_bps = miners_.upload_bps.empty() ? miners_.bandwidth_bps : miners_.upload_bps;
    const auto round_trip_s = [&](std::size_t index) {
      return 2 * latency_s[index] + sending_s(latency_s[index], miners_.bandwidth_bps[index]) +
             sending_s(latency_s[index], upload_bps[index]);
    };
    const double waited_s = miner.time_s / miner.rounds;
    const double miner_s = round_trip_s(miner.key), mean_s = mean_of_miners(round_trip_s);
    const bool is_ring = network_.config.exchange.is_direct();  // Each of its steps waits for the slowest link.
    // The estimate is too long if TCP has kept a part of its window. Then only its ratio to the mean counts.
    const bool uses_ratio = is_ring || (tcp_ && miner_s > waited_s);
    const double on_mean_link_s = uses_ratio ? waited_s * mean_s / miner_s : waited_s - miner_s + mean_s;
    const bool is_slow =
        network_.config.runtime.clock == Clock::simulated && waited_s >= kUnusualMiner * on_mean_link_s;
    if (is_slow) cause.name = "slow_link";
    cause.has_miner = is_slow || (!is_ring && relative_work(miner) >= kUnusualMiner);
  }

  const Network& network_;
  const Summary& summary_;
  const MinerTable& miners_;
  std::optional<network::TcpConfig> tcp_;
  double participations_;  // the miners with work, summed over the rounds
  double mean_work_flop_, message_bits_;
  bool has_rounding_, speeds_follow_stake_;
};

SlowestRound report_slowest_round(const WaitTotals& totals, double run_s, const WaitCauses& causes) {
  constexpr double kRoundingS = 1e-9;
  WaitTotals of_round;
  of_round.add(totals.slowest, totals.slowest_s);
  SlowestRound slowest{.round = totals.slowest_round,
                       .has_miner = totals.slowest.miner.has_value(),
                       .miner = totals.slowest.miner.value_or(0),
                       .times_s = of_round.times_s,
                       .fetch_s = of_round.fetch_s,
                       .exchange_s = of_round.exchange_s};
  if (totals.rounds == 1) return slowest;
  const auto others = static_cast<double>(totals.rounds - 1);
  slowest.others_s = std::max(0.0, run_s - totals.slowest_s) / others;
  std::optional<WaitSource> most;
  double most_s = kRoundingS;
  for (std::size_t index = 0; index < of_round.sources.size(); ++index) {
    const auto source = static_cast<WaitSource>(index);
    const double excess_s = of_round[source].time_s - (totals[source].time_s - of_round[source].time_s) / others;
    if (excess_s <= most_s) continue;
    most = source;
    most_s = excess_s;
  }
  if (most) slowest.cause = causes.of(of_round, *most);
  return slowest;
}

}  // namespace

std::optional<WaitReport> report_waits(const RoundTimes& times, const Network& network, const NetworkRun& run,
                                       const RunResult& result) {
  const WaitTotals &rounds = times.waits(), totals = times.causes();
  if (rounds.rounds == 0) return std::nullopt;
  const WaitCauses causes{network, run, result};
  WaitReport report{.times_s = totals.times_s,
                    .absent_s = totals[WaitSource::absence].time_s,
                    .hub_s = totals.hub_s,
                    .deepest_queue = rounds.deepest_queue,
                    .slowest = report_slowest_round(rounds, result.totals["duration_s"].sum.value(), causes),
                    .retry_s = totals.retry_s,
                    .fetch_s = totals.fetch_s,
                    .exchange_s = totals.exchange_s};
  for (std::size_t index = 0; index < totals.sources.size(); ++index)
    if (totals.sources.at(index).time_s > 0) report.causes.push_back(causes.of(totals, static_cast<WaitSource>(index)));
  std::ranges::stable_sort(report.causes, std::greater{}, &WaitCause::time_s);
  return report;
}

}  // namespace stakemine::experiment
