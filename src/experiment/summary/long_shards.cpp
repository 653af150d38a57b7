// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/long_shards.hpp"

#include "engine/workers.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/run/population.hpp"
#include "protocol/dispatch/shard_lengths.hpp"
#include "tasks/draw_lengths.hpp"

#include <algorithm>
#include <limits>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// The best core, link and latency of any miners. No miner needs less time for a shard than this machine.
struct BestMachine {
  double s_per_flop = std::numeric_limits<double>::infinity();
  double s_per_byte = s_per_flop, latency_s = s_per_flop;

  explicit BestMachine(const protocol::Population& population) {
    for (MinerIndex miner = 0; miner < population.size(); ++miner) {
      s_per_flop = std::min(s_per_flop, population.usual_compute_s({.miner = miner, .flops = 1, .shards = 1}));
      s_per_byte = std::min(s_per_byte, population.transmission_s(miner, {.to_node = 1}));
      latency_s = std::min(latency_s, population.latency_s[miner]);
    }
  }

  [[nodiscard]] double time_s(const protocol::ShardLengths& lengths, std::uint64_t shard) const {
    return latency_s + s_per_byte * lengths.size_bytes.of(shard) + s_per_flop * lengths.work_flop.of(shard);
  }
};

}  // namespace

std::optional<LengthReport> report_lengths(const protocol::Population& population,
                                           const protocol::ShardLengths* lengths) {
  if (lengths == nullptr || lengths->work_flop.are_equal()) return std::nullopt;
  const protocol::ShardAmounts& work = lengths->work_flop;
  return LengthReport{.mean_flop = work.mean(),
                      .longest_shard = work.largest_shard(),
                      .longest_flop = work.largest(),
                      .longest_s = work.largest() * BestMachine{population}.s_per_flop};
}

std::optional<LengthReport> lengths_of_fixed_job(const ExperimentConfig& config) {
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  const std::uint64_t shards = task == nullptr ? 0 : tasks::shards_of(*task, 0);
  if (shards == 0) return std::nullopt;
  tasks::LengthRules rules = tasks::length_rules_of(*task);
  if (rules.work.is_constant()) return std::nullopt;
  rules.size_bytes = 0;
  const protocol::ShardLengths lengths =
      tasks::draw_lengths(rules, shards, config.seed, engine::block_runner(config.runtime.threads));
  return report_lengths(build_population(config, config.network.make()->link()), &lengths);
}

std::string shard_beyond_deadline(const Network& network, const NetworkRun& run,
                                  const protocol::ShardLengths* lengths) {
  const std::optional<double> deadline_s = network.config.protocol.deadline_s;
  if (lengths == nullptr || !deadline_s || run.clock == Clock::wall) return {};
  const std::uint64_t shards = lengths->work_flop.shards();
  // With luck in its slowdown, a miner may have been in time.
  if (run.totals["lost_shards"].count() == 0 && run.outcomes[protocol::WorkOutcome::late] == 0) return {};
  const BestMachine best{network.population};
  std::uint64_t too_long = 0, longest = 0;
  double longest_s = 0;
  for (std::uint64_t shard = 0; shard < shards; ++shard) {
    const double time_s = best.time_s(*lengths, shard);
    if (time_s > *deadline_s) ++too_long;
    if (time_s <= longest_s) continue;
    longest = shard;
    longest_s = time_s;
  }
  if (too_long == 0) return {};
  const std::string others =
      fmt::format(", and {} other {} too long as well", too_long - 1, too_long == 2 ? "shard is" : "shards are");
  return fmt::format(
      "no miner can finish shard {} within the deadline of {:.6g} s: the fastest needs {:.6g} s or more{} "
      "(/protocol/deadline)",
      longest, *deadline_s, longest_s, too_long > 1 ? others : "");
}

}  // namespace stakemine::experiment
