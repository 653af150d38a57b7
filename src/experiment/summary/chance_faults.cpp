// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/chance_faults.hpp"

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/network/slowdowns.hpp"

#include "network/slowdown_draw.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

constexpr unsigned kLossBit = 1, kDuplicateBit = 2, kReorderingBit = 4, kOutageBit = 8, kStragglerBit = 16;

bool has_stragglers(const MinerGroup& group) {
  const auto* const options = group.slowdown.options_as<network::ShareOfRounds::Options>();
  return options != nullptr && options->share > 0 && options->factor > 1;
}

// Repeats the run's draws. A miner that has not worked in every round is taken to have worked in the first ones.
bool had_straggler(const ExperimentConfig& config, const RunResult& result) {
  std::vector<std::unique_ptr<network::Slowdown>> slowdowns;
  for (const MinerGroup& group : config.miners)
    slowdowns.push_back(has_stragglers(group) ? group.slowdown.make() : nullptr);
  const MinerTable& miners = result.miners;
  for (std::size_t miner = 0; miner < miners.results.size(); ++miner) {
    if (miners.group[miner] >= slowdowns.size() || !slowdowns[miners.group[miner]]) continue;
    const std::uint64_t turns = config.protocol.is_asynchronous() ? miners.results[miner] : miners.shards[miner];
    for (std::uint64_t round = 1; round <= std::min<std::uint64_t>(turns, result.summary.rounds); ++round)
      if (network::slowdown_in_round(*slowdowns[miners.group[miner]], config.seed, miner, round) > 1) return true;
  }
  return false;
}

// A pause counts only if a round has waited for it.
bool had_outage(const ExperimentConfig& config, const Summary& summary) {
  const auto hits_aggregators = [](const network::ChurnConfig& churn) { return churn.aggregators.has_value(); };
  return (summary.outcomes && (*summary.outcomes)[protocol::WorkOutcome::down] > 0) ||
         (summary.waits && summary.waits->times_s[static_cast<std::size_t>(protocol::WaitKind::paused)] > 0) ||
         (summary.lost_messages > 0 &&
          (!config.faults.can_lose_messages() || std::ranges::any_of(config.faults.churn, hits_aggregators)));
}

}  // namespace

unsigned chance_faults_of(const ExperimentConfig& config) {
  const network::FaultsConfig& faults = config.faults;
  const auto has_rate = [](const auto& fault) { return fault.rate > 0 || !fault.windows.empty(); };
  const auto any_is_drawn = [](const auto& list) {
    return std::ranges::any_of(list, [](const auto& one) {
      return !one.process.template is<network::WindowOutage>() && !one.process.template is<network::TraceOutages>();
    });
  };
  unsigned kinds = 0;
  if (has_rate(faults.loss) || any_is_drawn(faults.partitions) || any_is_drawn(faults.hub_outage)) kinds |= kLossBit;
  if (has_rate(faults.duplicates)) kinds |= kDuplicateBit;
  if (has_rate(faults.reordering)) kinds |= kReorderingBit;
  if (any_is_drawn(faults.churn)) kinds |= kOutageBit;
  if (std::ranges::any_of(config.miners, has_stragglers)) kinds |= kStragglerBit;
  return kinds;
}

unsigned spared_faults_of(const ExperimentConfig& config, const RunResult& result) {
  const FaultReport counts = result.summary.faults.value_or(FaultReport{});
  unsigned spared = chance_faults_of(config);
  if (result.summary.lost_messages + counts.retransmissions > 0) spared &= ~kLossBit;
  if (counts.duplicates > 0) spared &= ~kDuplicateBit;
  if (counts.reordered > 0) spared &= ~kReorderingBit;
  if (had_outage(config, result.summary)) spared &= ~kOutageBit;
  if (had_straggler(config, result)) spared &= ~kStragglerBit;
  return spared;
}

}  // namespace stakemine::experiment
