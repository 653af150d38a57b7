// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/estimate.hpp"

#include "experiment/resources/slow_parts.hpp"
#include "experiment/run/memory.hpp"
#include "tasks/draw_lengths.hpp"

#include <algorithm>

namespace stakemine::study {
namespace {

// Approximate times on one core: fixed cost of a run, per message, per byte of training data, and per random draw.
constexpr double kRunS = 1e-3, kMessageS = 0.25e-6, kDataByteS = 1e-9, kDrawS = 0.2e-6;

// A chunk costs about four times as much as an assignment of a plain round. A miner gets about a dozen guided ones.
double plain_assignments_of_round(const experiment::ExperimentConfig& config) {
  constexpr double kCostOfChunk = 4, kChunksOfMiner = 12;
  const auto miners = static_cast<double>(config.miner_count());
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr || !config.protocol.dispatch) return miners;
  const auto shards = static_cast<double>(tasks::shards_of(*task, config.miner_count()));
  return std::max(miners, kCostOfChunk * std::min(shards, kChunksOfMiner * miners));
}

}  // namespace

CellEstimate estimate(const experiment::ExperimentConfig& config) {
  const tasks::TaskNeeds task = config.task.make()->needs();
  CellEstimate cell{.uses_wall_clock = config.runtime.clock == experiment::Clock::wall};
  for (const tasks::MemoryNeed& need : experiment::memory_needs(config, task)) cell.memory_bytes += need.bytes;
  double data_bytes = 0;
  for (const tasks::MemoryNeed& need : task.data) data_bytes += need.bytes;
  const auto miners = static_cast<double>(config.miner_count());
  const auto rounds = static_cast<double>(config.rounds);
  const double messages = 2 * plain_assignments_of_round(config);
  cell.seconds =
      kRunS + miners * kDrawS + data_bytes * kDataByteS + rounds * (messages * kMessageS + data_bytes * kDataByteS);
  if (const auto slow = experiment::slow_parts(config, task); !slow.empty()) cell.slow_part = slow.front();
  return cell;
}

}  // namespace stakemine::study
