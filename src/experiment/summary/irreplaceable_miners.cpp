// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/irreplaceable_miners.hpp"

#include "experiment/summary/warning_kinds.hpp"

#include <algorithm>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

constexpr double kClearlySlower = 2;

double share_of_column(const std::vector<double>& column, MinerIndex miner) {
  return column[miner] / std::accumulate(column.begin(), column.end(), 0.0);
}

bool has_thin_link(const std::vector<double>& bandwidths_bps, MinerIndex miner) {
  return kClearlySlower * bandwidths_bps[miner] < std::ranges::max(bandwidths_bps);
}

const std::vector<double>& uplinks_bps(const MinerTable& miners) {
  return miners.upload_bps.empty() ? miners.bandwidth_bps : miners.upload_bps;
}

// Describes the miner with the most time on the critical path. Returns an empty text unless that miner is slow.
std::string slowest_checker(const WaitTotals& waits, const Network& network, const MinerTable& miners) {
  const bool is_of_link = waits[WaitSource::messages].time_s > waits[WaitSource::computing].time_s;
  const std::optional<MinerIndex> longest = waits[is_of_link ? WaitSource::messages : WaitSource::computing].longest();
  if (!longest) return {};
  const MinerIndex miner = *longest;
  const double stake = share_of_column(miners.stake, miner);
  const std::string with_stake = fmt::format("miner {}, which has {:.3g} % of the stake", miner, 100 * stake);
  if (is_of_link) {
    const bool is_slow = has_thin_link(miners.bandwidth_bps, miner) || has_thin_link(uplinks_bps(miners), miner);
    return is_slow ? with_stake + " and a slow link" : "";
  }
  double all_flops = 0;
  for (MinerIndex other = 0; other < miners.size(); ++other) all_flops += network.population.nominal_speed_flops(other);
  const double speed = network.population.nominal_speed_flops(miner) / all_flops;
  return kClearlySlower * speed < stake ? fmt::format("{} and {:.2g} % of the speed", with_stake, 100 * speed) : "";
}

// At the speed of the first work, a second and a third copy of all shards would take two thirds of the time.
std::string slow_checker(const WaitTotals& waits, const Network& network, const RunResult& result) {
  constexpr double kUsualShare = 2.0 / 3;
  const double share = result.totals["checking_s"].sum.value() / result.summary.virtual_time_s;
  const double of_miners_s = waits[WaitSource::computing].time_s + waits.retry_s + waits[WaitSource::messages].time_s;
  if (share <= kUsualShare || of_miners_s <= kUsualShare * result.summary.virtual_time_s) return {};
  const std::string checker = slowest_checker(waits, network, result.miners);
  if (checker.empty()) return {};
  return fmt::format(
      "checks take {:.0f} % of the time, and the longest wait is for {}; checkers are not chosen by speed, because "
      "fast cheats would then check each other",
      100 * share, checker);
}

std::string slow_sum(const WaitTotals& waits, const NetworkRun& run, const RunResult& result) {
  constexpr double kNotableShare = 0.25;
  const std::optional<MinerIndex> longest = waits[WaitSource::messages].longest();
  const std::vector<double>& uploads_bps = uplinks_bps(result.miners);
  if (!longest || !run.hub || !has_thin_link(uploads_bps, *longest)) return {};
  const double uploads_s = waits.own_uploads_s();
  const double share = uploads_s / result.summary.virtual_time_s;
  // The uploads on the critical path also contain latencies, for which no link is too slow.
  const bool is_of_bytes = 8 * run.hub->received_bytes / uploads_bps[*longest] > uploads_s / 2;
  if (share < kNotableShare || !is_of_bytes) return {};
  return fmt::format(
      "uploads take {:.0f} % of the time, and the longest wait is for miner {}, which sends its sum over a slow link; "
      "no other miner can send it",
      100 * share, *longest);
}

}  // namespace

void warn_of_irreplaceable_miners(const WaitTotals& waits, const Network& network, const NetworkRun& run,
                                  RunResult& result) {
  const ExperimentConfig& config = network.config;
  if (!config.protocol.has_heartbeats() || config.runtime.clock != Clock::simulated || waits.rounds == 0) return;
  if (config.protocol.verification) add_warning(result.summary, "slow_checker", slow_checker(waits, network, result));
  if (config.protocol.accumulate && config.exchange.is_hub())
    add_warning(result.summary, "slow_sum", slow_sum(waits, run, result));
}

}  // namespace stakemine::experiment
