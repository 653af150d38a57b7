// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/slow_miners.hpp"

#include "stakemine/experiment/judgement.hpp"

#include "config/distributions.hpp"
#include "experiment/config/network_defaults.hpp"
#include "experiment/run/wall_run.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::experiment {
namespace {

constexpr double kUnusualMiner = 1.25;

bool steals_work(const ExperimentConfig& config) {
  return config.protocol.dispatch && config.protocol.dispatch->steal;
}

// A lost shard counts with the mean work of the others.
double assigned_flop(const NetworkRun& run, const Summary& summary) {
  const double accepted = 1 - lost_share(summary);
  return accepted > 0 ? run.work_flops / accepted : 0;
}

// A miner that steals chooses its own work, so its stake promises nothing.
bool work_and_speeds_follow_stake(const ExperimentConfig& config) {
  if (steals_work(config)) return false;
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

}  // namespace

SlowMiners::SlowMiners(const Network& network, const NetworkRun& run, const RunResult& result)
    : network_(network),
      summary_(result.summary),
      miners_(result.miners),
      tcp_(tcp_of_miners(network.config)),
      participations_(std::max(1.0, result.totals["participants"].sum.value())),
      mean_work_flop_(assigned_flop(run, result.summary) / participations_),
      message_bits_(8 * result.totals["bytes"].sum.value() / std::max(1.0, result.totals["messages"].sum.value())),
      mean_round_s_(result.totals["duration_s"].sum.value() / static_cast<double>(result.summary.rounds)),
      has_rounding_(result.totals["rounding_s"].sum.value() > 0 && mean_work_flop_ > 0 && !run.lengths),
      speeds_follow_stake_(work_and_speeds_follow_stake(network.config)) {
  double shards = 0;
  for (MinerIndex miner = 0; miner < miners_.size(); ++miner) {
    mean_.compute_s += miners_.compute_s[miner];
    mean_.speed_flops += network.population.nominal_speed_flops(miner);
    mean_.own_stake += own_stake(miner);
    mean_.round_trip_s += round_trip_s(miner);
    mean_.core_flops += miners_.shards_done[miner] * miners_.speed_flops[miner];
    shards += miners_.shards_done[miner];
  }
  const auto count = static_cast<double>(miners_.size());
  mean_.compute_s /= participations_;
  mean_.speed_flops /= count;
  mean_.own_stake /= count;
  mean_.round_trip_s /= count;
  if (shards > 0) mean_.core_flops /= shards;
}

double SlowMiners::own_stake(MinerIndex miner) const {
  return miners_.stake[miner] - (miners_.delegated.empty() ? 0 : miners_.delegated[miner]);
}

double SlowMiners::promised_speed(MinerIndex miner) const {
  return speeds_follow_stake_ && own_stake(miner) > 0 ? own_stake(miner) / mean_.own_stake : 1;
}

double SlowMiners::relative_speed(MinerIndex miner) const {
  return network_.population.nominal_speed_flops(miner) / mean_.speed_flops / promised_speed(miner);
}

double SlowMiners::times_mean_work(const MinerWaits& waits) const {
  return mean_work_flop_ > 0 ? waits.work_flop / waits.rounds / mean_work_flop_ : 1;
}

double SlowMiners::relative_work(MinerIndex miner, const MinerWaits& waits) const {
  if (!speeds_follow_stake_) return times_mean_work(waits);
  const double turns = static_cast<double>(miners_.size()) * static_cast<double>(summary_.rounds);
  return times_mean_work(waits) / promised_speed(miner) * (turns / participations_);
}

double SlowMiners::times_exact_share(MinerIndex miner, const MinerWaits& waits) const {
  const double quota = miners_.quota[miner] / static_cast<double>(summary_.rounds);
  if (!has_rounding_ || quota <= 0) return 1;
  const double shard_flop = mean_work_flop_ * participations_ / static_cast<double>(summary_.work_total);
  return std::min(waits.work_flop / waits.rounds / shard_flop, std::ceil(quota)) / quota;
}

// A queue keeps all miners busy, and many of them may be slow, so their mean time tells little. Compare the miner with
// a perfect division of the work, and with the cores that compute most of it.
bool SlowMiners::is_slow_in_queue(MinerIndex miner, const MinerWaits& waits) const {
  if (!steals_work(network_.config)) return false;
  const double balanced_s = real_time_factor(network_.config) * mean_work_flop_ / mean_.speed_flops;
  const bool takes_long = waits.time_s / waits.rounds >= kUnusualMiner * balanced_s;
  const bool has_slow_cores = kUnusualMiner * miners_.speed_flops[miner] <= mean_.core_flops;
  // A long shard would delay any miner.
  const double on_usual_core_s = waits.time_s / waits.rounds * miners_.speed_flops[miner] / mean_.core_flops;
  return takes_long && has_slow_cores && on_usual_core_s < kUnusualMiner * balanced_s;
}

std::string_view SlowMiners::cause_of_computing(MinerIndex miner, const MinerWaits& waits) const {
  const ExperimentConfig& config = network_.config;
  // Without delay_scale, the wall clock ignores the speeds of the config.
  if (config.runtime.clock == Clock::wall && config.runtime.delay_scale <= 0) return {};
  // An asynchronous run records only checks that have stopped others. Every miner gets equally many checks.
  if (config.protocol.is_asynchronous())
    return kUnusualMiner * network_.population.nominal_speed_flops(miner) <= mean_.speed_flops ? "slow_miner" : "";
  if (is_slow_in_queue(miner, waits)) return "slow_miner";
  const bool takes_long = waits.time_s / waits.rounds >= kUnusualMiner * real_time_factor(config) * mean_.compute_s;
  if (!takes_long) return {};

  const double slowness = 1 / relative_speed(miner);
  const double work = relative_work(miner, waits);
  const double rounded_up = times_exact_share(miner, waits);
  if (rounded_up >= std::max(kUnusualMiner, work * slowness / rounded_up)) return "rounding";
  const bool is_slow_only_now = std::max(work, slowness) < kUnusualMiner;
  if (is_slow_only_now) return is_straggler(waits) ? "straggler" : "";
  const bool has_only_taken_last_chunk = config.protocol.dispatch && work < 2 && slowness < kUnusualMiner;
  if (has_only_taken_last_chunk) return {};
  return work > slowness ? "much_work" : "slow_miner";
}

double SlowMiners::sending_s(double latency_s, double bandwidth_bps) const {
  if (!tcp_) return message_bits_ / bandwidth_bps;
  const double bytes = message_bits_ / 8;
  network::TcpPath path{.latency_s = latency_s, .rate_Bps = bandwidth_bps / 8};
  path.rate_Bps = network::connection_rate_Bps(*tcp_, path);
  const double start_s = tcp_->slow_start ? network::slow_start_s(*tcp_, bytes, path) : 0;
  return bytes / path.rate_Bps + start_s;
}

double SlowMiners::round_trip_s(MinerIndex miner) const {
  const double latency_s = (miners_.path_latency_s.empty() ? miners_.latency_s : miners_.path_latency_s)[miner];
  const double upload_bps = (miners_.upload_bps.empty() ? miners_.bandwidth_bps : miners_.upload_bps)[miner];
  return 2 * latency_s + sending_s(latency_s, miners_.bandwidth_bps[miner]) + sending_s(latency_s, upload_bps);
}

std::string_view SlowMiners::cause_of_transfers(MinerIndex miner, const MinerWaits& waits) const {
  constexpr double kNotableDelay = 0.2;  // of a round, like the lag of a straggler
  const double waited_s = waits.time_s / waits.rounds;
  const double miner_s = round_trip_s(miner);
  const bool is_ring = network_.config.exchange.is_direct();  // Each of its steps waits for the slowest link.
  // The estimate is too long if TCP has kept a part of its window. Then only its ratio to the mean counts.
  const bool uses_ratio = is_ring || miner_s > waited_s;
  const double on_mean_link_s =
      uses_ratio ? waited_s * mean_.round_trip_s / miner_s : waited_s - miner_s + mean_.round_trip_s;
  const bool is_slow = network_.config.runtime.clock == Clock::simulated && waited_s >= kUnusualMiner * on_mean_link_s;
  const bool delays_rounds = is_straggler(waits) || waited_s - on_mean_link_s >= kNotableDelay * mean_round_s_;
  if (is_slow) return delays_rounds ? "slow_link" : "";
  const bool has_much_work = times_mean_work(waits) >= kUnusualMiner;
  return !is_ring && has_much_work && is_straggler(waits) ? "large_transfer" : "";
}

}  // namespace stakemine::experiment
