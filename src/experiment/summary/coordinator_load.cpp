// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/coordinator_load.hpp"

#include "core/tree_sum.hpp"
#include "experiment/config/check_tree.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

struct OwnMessages {
  double all = 0;
  double at_once = 0;  // the most that it sends at the beginning of a round
};

OwnMessages messages_of_coordinator(const ExperimentConfig& config, const NetworkRun& run, const RunResult& result) {
  const Summary& summary = result.summary;
  const protocol::MetricTotal& participants = result.totals["participants"];
  if (run.service) return {static_cast<double>(summary.messages), 0};  // Its requests arrive one by one.
  if (!summary.tree) return {static_cast<double>(summary.messages), participants.maximum};
  const double children =
      std::min(participants.maximum, static_cast<double>(summary.tree->by_level.back().aggregators));
  if (run.messages_of_aggregators)
    return {static_cast<double>(summary.messages - std::min(summary.messages, *run.messages_of_aggregators)), children};
  // Without a message_time, an estimate suffices to ask for one.
  const double requests = children * static_cast<double>(summary.rounds);
  const bool is_relayed = !reader_of_single_updates(config).empty();
  return {requests + (is_relayed ? result.totals["results"].sum.value() : requests), children};
}

void report_messages(const ExperimentConfig& config, const NetworkRun& run, RunResult& result) {
  // A toy network without latencies has a high rate too, but its time says nothing anyway.
  constexpr double kManyInASecond = 50'000, kFewInARun = 1000;
  // With `dispatch`, the coordinator schedules each chunk. At 0.1 ms a message, it is always busy at this rate.
  constexpr double kManyScheduledInASecond = 10'000;
  Summary& summary = result.summary;
  const std::optional<double> each_s = config.protocol.message_time_s;
  if (config.exchange.is_direct()) {
    if (each_s > 0)
      add_warning(summary, "unused_setting",
                  "/protocol/message_time does not delay updates that miners exchange among themselves");
    return;
  }
  const OwnMessages messages = messages_of_coordinator(config, run, result);
  const double per_s = messages.all / summary.virtual_time_s;
  const double max_per_s = config.protocol.dispatch ? kManyScheduledInASecond : kManyInASecond;
  if (each_s) {
    summary.coordinator = {per_s, std::min(1.0, per_s * *each_s)};
  } else if ((per_s > max_per_s || messages.at_once > kManyInASecond) && messages.all >= kFewInARun) {
    summary.coordinator = CoordinatorReport{per_s};
    add_warning(
        summary, "untimed_messages",
        fmt::format("the coordinator handles more than {:.0f},000 messages in a second, and no time was assumed "
                    "for them; set /protocol/message_time",
                    max_per_s / 1000));
  }
}

std::optional<double> parts_moved_from_stake(const MinerTable& miners, std::vector<double> parts) {
  const double total = tree_sum(parts), total_stake = tree_sum(miners.stake);
  if (total == 0 || total_stake == 0) return std::nullopt;
  for (std::size_t miner = 0; miner < parts.size(); ++miner)
    parts[miner] = std::abs(parts[miner] / total - miners.stake[miner] / total_stake);
  constexpr double kSteps = 1e6;  // Smaller differences come from rounding money.
  return std::round(kSteps * tree_sum(parts) / 2) / kSteps;
}

}  // namespace

std::optional<double> moved_from_stake(const MinerTable& miners, std::span<const std::uint64_t> amounts) {
  return parts_moved_from_stake(miners, {amounts.begin(), amounts.end()});
}

void report_coordinator(const ExperimentConfig& config, const NetworkRun& run, RunResult& result) {
  if (result.summary.hub) report_messages(config, run, result);
  if (!config.protocol.dispatch) return;
  const protocol::DispatchTotals& chunks = run.dispatch;
  result.summary.dispatch = {.chunks = chunks.chunks,
                             .stolen_shards = chunks.stolen_shards,
                             .backup_shards = chunks.backup_shards,
                             .work_moved = run.lengths
                                               ? parts_moved_from_stake(result.miners, result.miners.shards_done)
                                               : moved_from_stake(result.miners, result.miners.shards),
                             .pay_moved = moved_from_stake(result.miners, result.miners.reward)};
}

}  // namespace stakemine::experiment
