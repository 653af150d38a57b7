// SPDX-License-Identifier: Apache-2.0
#include "experiment/tally/lane_recorder.hpp"

#include "experiment/config/protocol_defaults.hpp"
#include "experiment/tally/lane_bars.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <span>
#include <utility>

namespace stakemine::experiment {
namespace {

constexpr std::size_t kMaxLanes = 40, kLargestLanes = 12, kMaxAwaitedLanes = protocol::LaneLog::kMaxWatchedMissing;

auto by_descending_stake(const stake::StakeTable& stakes) {
  return [&stakes](MinerIndex a, MinerIndex b) {
    return std::pair{stakes.units[b], a} < std::pair{stakes.units[a], b};
  };
}

// Appends evenly spaced candidates that are not chosen yet, until `size` miners are.
void add_spread(std::vector<MinerIndex>& chosen, std::vector<MinerIndex> candidates, std::size_t size) {
  std::erase_if(candidates, [&](MinerIndex miner) { return std::ranges::count(chosen, miner) > 0; });
  const std::size_t count = std::min(candidates.size(), size - chosen.size());
  for (std::size_t k = 0; k < count; ++k) chosen.push_back(candidates[(2 * k + 1) * candidates.size() / (2 * count)]);
}

// Sorting all miners of a large network would take too long, so the spread comes from a sample.
std::vector<MinerIndex> largest_and_spread(const stake::StakeTable& stakes) {
  constexpr std::size_t kSample = 1000;
  std::vector<MinerIndex> all(stakes.units.size()), chosen(std::min(all.size(), kLargestLanes)), sample;
  std::iota(all.begin(), all.end(), MinerIndex{0});
  std::ranges::partial_sort_copy(all, chosen, by_descending_stake(stakes));
  add_spread(sample, std::move(all), kSample);
  std::ranges::sort(sample, by_descending_stake(stakes));
  add_spread(chosen, std::move(sample), kMaxLanes);
  return chosen;
}

// A round with a single request knows for whom it has waited before it makes any record. Other rounds learn that later.
std::size_t largest_logged_batch(const ExperimentConfig& config) {
  constexpr std::size_t kOfSingleRequest = 100, kOfSeveralRequests = 10'000;
  const bool has_several = config.protocol.reassign > 0 || config.protocol.verification || config.protocol.accumulate ||
                           config.exchange.is_direct();
  return has_several ? kOfSeveralRequests : kOfSingleRequest;
}

}  // namespace

LaneRecorder::LaneRecorder(const ExperimentConfig& config, const protocol::Population& population)
    : population_(population),
      stakes_(population.stake),
      is_per_core_(fetches_per_core(config)),
      total_stake_(std::max(1.0, static_cast<double>(stakes_.total()))),
      watched_(largest_and_spread(stakes_)),
      log_(population.size(), watched_, largest_logged_batch(config)) {}

// These have a notable part of the critical path, or have ended one of the round's waits.
std::vector<MinerIndex> LaneRecorder::miners_on_path(const protocol::RoundRecord& round,
                                                     std::span<const protocol::WaitShare> path) const {
  constexpr double kNotableShare = 0.05;
  std::map<MinerIndex, double> times_s;
  for (const protocol::WaitShare& share : path)
    if (share.miner) times_s[*share.miner] += share.time_s;
  std::vector<MinerIndex> miners;
  const auto add = [&](MinerIndex miner) {
    if (std::ranges::count(miners, miner) == 0) miners.push_back(miner);
  };
  if (round.waits.miner) add(*round.waits.miner);
  const double notable_s = kNotableShare * round["duration_s"].value_or(0);
  for (const auto& [miner, time_s] : times_s)
    if (time_s >= notable_s) add(miner);
  std::ranges::for_each(log_.awaited(), add);
  return miners;
}

std::vector<MinerIndex> LaneRecorder::shown_miners(const protocol::RoundRecord& round,
                                                   std::span<const MinerIndex> on_path) const {
  constexpr std::size_t kLanesOfWorkers = 8;
  std::vector<MinerIndex> shown;
  for (const std::span<const MinerIndex> awaited : {on_path, log_.missing()}) {
    for (const MinerIndex miner : awaited) {
      if (shown.size() == kMaxAwaitedLanes) break;
      if (std::ranges::count(shown, miner) == 0) shown.push_back(miner);
    }
  }
  std::vector<MinerIndex> largest = watched_;
  largest.resize(std::min(largest.size(), kLargestLanes));
  add_spread(shown, largest, kMaxLanes);
  // If few miners have work, a spread of all might miss every one of them.
  if (kMaxLanes * round["participants"].value_or(0) < static_cast<double>(kLanesOfWorkers * stakes_.units.size()))
    add_spread(shown, log_.workers(), shown.size() + kLanesOfWorkers);
  add_spread(shown, watched_, kMaxLanes);
  std::ranges::sort(shown, by_descending_stake(stakes_));
  return shown;
}

LaneRecorder::Lanes LaneRecorder::lanes(const protocol::RoundRecord& round, std::span<const protocol::WaitShare> path,
                                        network::Availability* outages) const {
  const Duration duration = duration_from_seconds(round["duration_s"].value_or(0));
  if (!log_.is_usable() || duration <= Duration{0}) return {};
  const std::vector<MinerIndex> on_path = miners_on_path(round, path);
  const std::vector<MinerIndex> shown = shown_miners(round, on_path);
  auto entries = log_.entries_of(shown);
  LaneBars bars{{log_.round_began(), later(log_.round_began(), duration)}, outages};
  for (const MinerIndex miner : shown)
    bars.add({.miner = miner,
              .stake_share = static_cast<double>(stakes_.units[miner]) / total_stake_,
              .is_awaited = log_.is_missing(miner) || std::ranges::count(on_path, miner) > 0,
              .is_partial = log_.is_partial(miner)},
             std::move(entries[miner]), is_per_core_ ? population_.groups[population_.group[miner]].host.cores : 1);
  std::uint64_t awaited = log_.missing().size();
  for (const MinerIndex miner : on_path)
    if (!log_.is_missing(miner)) ++awaited;
  return {.shown = bars.merged(), .awaited = awaited};
}

}  // namespace stakemine::experiment
