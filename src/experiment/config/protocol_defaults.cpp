// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/protocol_defaults.hpp"

#include "experiment/config/check_allocation.hpp"
#include "experiment/config/features.hpp"
#include "experiment/config/usable_cores.hpp"
#include "protocol/dispatch/queue_properties.hpp"

#include <algorithm>

namespace stakemine::experiment {

bool fetches_per_core(const ExperimentConfig& config) {
  const std::optional<protocol::DispatchConfig>& rules = config.protocol.dispatch;
  if (!rules) return false;
  return rules->per_core ? *rules->per_core : per_core_by_default(config, rules->queue);
}

bool per_core_by_default(const ExperimentConfig& config, protocol::QueueOrder queue) {
  // Chunks that are sized for their miner balance its cores already.
  if (protocol::properties_of(queue).sizes_chunks || has_chunk_policy(config)) return false;
  // With single cores, both values describe the same network, and false is faster to simulate.
  const auto has_several_cores = [&](const MinerGroup& group) {
    return group.nodes() > 0 && usable_cores(config, group) > 1;
  };
  if (std::ranges::none_of(config.miners, has_several_cores)) return false;
  const auto task = config.task.make();
  return !features::kMemory.is_on({config, *task});
}

protocol::ProtocolConfig resolved_protocol(const ExperimentConfig& config) {
  protocol::ProtocolConfig rules = config.protocol;
  if (rules.dispatch) rules.dispatch->per_core = fetches_per_core(config);
  return rules;
}

}  // namespace stakemine::experiment
