// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/check_allocation.hpp"

#include "stakemine/config/distributions.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

bool has_chunk_policy(const ExperimentConfig& config) {
  return config.allocation && config.allocation->has_policy() &&
         dynamic_cast<const stake::ChunkPolicy*>(config.allocation->policy.make().get()) != nullptr;
}

bool has_queue(const ExperimentConfig& config, protocol::QueueOrder queue) {
  return config.protocol.dispatch && config.protocol.dispatch->queue == queue;
}

}  // namespace

bool has_sized_chunks(const ExperimentConfig& config) {
  return has_queue(config, protocol::QueueOrder::guided) || has_chunk_policy(config);
}

void check_allocation(const ExperimentConfig& config, config::Reader& reader) {
  const config::Value place;
  if (!config.allocation) return;
  if (config.task.make()->miners_hold_data())
    return reader.error_at("allocation", place,
                           R"(has no effect if miners hold the data; remove it, or choose the placement "coordinator" )"
                           R"(of the task "learning")");
  if (!config.allocation->has_policy()) return;
  const auto section = reader.enter("allocation");
  const std::string& name = config.allocation->policy.name();
  const bool sizes_chunks = has_chunk_policy(config);
  if (sizes_chunks && !config.protocol.dispatch)
    reader.error_at("policy", place,
                    fmt::format(R"("{}" chooses the sizes of chunks, but the run has none; set /protocol/dispatch, )"
                                R"(for example to {{"queue": "shared"}})",
                                name));
  if (!sizes_chunks && has_queue(config, protocol::QueueOrder::shared))
    reader.error_at("policy", place,
                    fmt::format(R"("{}" only sets weights, which a shared queue ignores; set /protocol/dispatch/queue )"
                                R"(to "guided" or "by_stake", or let the policy choose the sizes of chunks)",
                                name));
}

void warn_of_allocation(const ExperimentConfig& config, std::vector<std::string>& warnings) {
  const stake::AllocationConfig allocation = config.allocation_or_default();
  const auto speed_follows_stake = [](const MinerGroup& group) {
    const auto* const rule = config::ByStake::options_of(group.speed);
    return rule != nullptr && rule->exponent > 0;
  };
  if (allocation.speed != stake::SpeedSource::none && allocation.weighting.make()->reads_stakes() &&
      std::ranges::any_of(config.miners, speed_follows_stake))
    warnings.push_back(fmt::format(
        R"(/allocation/speed counts stake twice, because the speeds follow stake already; remove it, and choose the )"
        R"(weighting "{}_speed")",
        allocation.speed == stake::SpeedSource::nominal ? "nominal" : "measured"));
  if (!config.protocol.dispatch) return;
  const bool is_guided = has_queue(config, protocol::QueueOrder::guided);
  if (is_guided && config.protocol.dispatch->chunk > 1)
    warnings.emplace_back(R"(/protocol/dispatch/chunk has no effect with the queue "guided"; remove it)");
  if (!is_guided && config.protocol.dispatch->factor)
    warnings.emplace_back(R"(/protocol/dispatch/factor has no effect without the queue "guided"; remove it)");
}

}  // namespace stakemine::experiment
