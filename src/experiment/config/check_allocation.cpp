// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/check_allocation.hpp"

#include "config/distributions.hpp"
#include "protocol/dispatch/queue_properties.hpp"

#include <algorithm>
#include <functional>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// The first rows of a sorted list are its richest or its poorest owners, and no sample of the network.
void warn_of_sorted_stakes(const ExperimentConfig& config, Warnings& warnings) {
  constexpr double kNotableFactor = 1.5;
  for (std::size_t index = 0; index < config.miners.size(); ++index) {
    const MinerGroup& group = config.miners[index];
    if (group.shuffle || group.rows.first_place || !group.stake || group.stake->is_constant()) continue;
    const auto* const column = group.stake->distribution().options_as<config::CsvColumn::Options>();
    const std::uint64_t count = group.count.value_or(0);
    if (column == nullptr || count == 0 || count >= group.stake->length()) continue;
    const std::span<const double> stakes = *column->values;
    if (!std::ranges::is_sorted(stakes) && !std::ranges::is_sorted(stakes, std::greater{})) continue;
    const auto mean_of = [](std::span<const double> some) {
      return std::reduce(some.begin(), some.end()) / static_cast<double>(some.size());
    };
    const double taken = mean_of(stakes.first(count)), all = mean_of(stakes);
    if (std::max(taken, all) > kNotableFactor * std::min(taken, all))
      add_warning(
          warnings, "sorted_stakes",
          fmt::format(
              R"(/miners/{} has the {} {} of {} stakes, because their list is sorted; set its "shuffle" to true to draw )"
              "the rows as `scale` does, or to false to keep these",
              index, count, taken > all ? "largest" : "smallest", stakes.size()));
  }
}

}  // namespace

bool has_chunk_policy(const ExperimentConfig& config) {
  return config.allocation && config.allocation->has_policy() &&
         dynamic_cast<const stake::ChunkPolicy*>(config.allocation->policy.make().get()) != nullptr;
}

bool has_sized_chunks(const ExperimentConfig& config) {
  return protocol::queue_of(config.protocol).sizes_chunks || has_chunk_policy(config);
}

void check_allocation(const ExperimentConfig& config, config::Reader& reader) {
  const config::Value no_value;
  if (config.protocol.pieces && config.protocol.dispatch && !has_sized_chunks(config)) {
    const auto section = reader.enter("protocol");
    reader.error_at(
        "pieces", no_value,
        R"(is impossible with chunks of a fixed size; set /protocol/dispatch/queue to "guided", or remove it)");
  }
  if (!config.allocation) return;
  if (config.task.make()->miners_hold_data()) {
    reader.error_at("allocation", no_value,
                    R"(has no effect if miners hold the data; remove it, or choose the placement "coordinator" )"
                    R"(of the task "learning", or give "timing" its "shards")");
    return;
  }
  if (!config.allocation->has_policy()) return;
  const auto section = reader.enter("allocation");
  const std::string& name = config.allocation->policy.name();
  const bool sizes_chunks = has_chunk_policy(config);
  if (sizes_chunks && !config.protocol.dispatch)
    reader.error_at("policy", no_value,
                    fmt::format(R"("{}" chooses the sizes of chunks, but the run has none; set /protocol/dispatch, )"
                                R"(for example to {{"queue": "shared"}})",
                                name));
  if (protocol::queue_of(config.protocol).is_shared && !has_sized_chunks(config))
    reader.error_at("policy", no_value,
                    fmt::format(R"("{}" only sets weights, which a shared queue ignores; set /protocol/dispatch/queue )"
                                R"(to "guided" or "by_stake", or let the policy choose the sizes of chunks)",
                                name));
}

void warn_of_allocation(const ExperimentConfig& config, Warnings& warnings) {
  warn_of_sorted_stakes(config, warnings);
  const stake::AllocationConfig allocation = config.allocation_or_default();
  const auto speed_follows_stake = [](const MinerGroup& group) {
    const auto* const rule = config::ByStake::options_of(group.speed);
    return rule != nullptr && rule->exponent > 0;
  };
  if (allocation.speed != stake::SpeedSource::none && allocation.weighting.make()->reads_stakes() &&
      std::ranges::any_of(config.miners, speed_follows_stake))
    add_warning(
        warnings, "stake_counted_twice",
        fmt::format(
            R"(/allocation/speed counts stake twice, because the speeds follow stake already; remove it, and choose the )"
            R"(weighting "{}_speed")",
            allocation.speed == stake::SpeedSource::nominal ? "nominal" : "measured"));
  if (!config.protocol.dispatch) return;
  if (config.protocol.dispatch->heartbeat && !config.protocol.deadline_s)
    add_warning(warnings, "unused_setting", "/protocol/dispatch/heartbeat has no effect without /protocol/deadline");
  const bool sizes_chunks = protocol::queue_of(config.protocol).sizes_chunks;
  if (sizes_chunks && config.protocol.dispatch->chunk > 1)
    add_warning(warnings, "unused_setting",
                R"(/protocol/dispatch/chunk has no effect with the queue "guided"; remove it)");
  if (!sizes_chunks && !config.protocol.pieces && config.protocol.dispatch->factor)
    add_warning(warnings, "unused_setting",
                R"(/protocol/dispatch/factor has no effect without the queue "guided"; remove it)");
}

}  // namespace stakemine::experiment
