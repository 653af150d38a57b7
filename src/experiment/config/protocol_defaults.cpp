// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/protocol_defaults.hpp"

#include "experiment/config/check_allocation.hpp"
#include "experiment/config/features.hpp"
#include "experiment/config/usable_cores.hpp"
#include "input/opening_old_study.hpp"
#include "protocol/dispatch/queue_properties.hpp"
#include "tasks/arrival_times.hpp"

#include <algorithm>
#include <string>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Returns the name of the rule or step that compares the updates of a round with each other; empty if none does.
std::string name_of_robust_rule(const ExperimentConfig& config) {
  if (!config.task.make()->sends_model_updates()) return {};
  if (!config.aggregation.rule.make()->works_on_one_update()) return config.aggregation.rule.name();
  for (const auto& step : config.aggregation.pre)
    if (!step.make()->works_on_one_update()) return step.name();
  return {};
}

}  // namespace

void assume_routing(ExperimentConfig& config) {
  std::optional<protocol::DispatchConfig>& rules = config.protocol.dispatch;
  if (rules == protocol::DispatchConfig::routing_by_stake()) rules.reset();
  if (!rules && tasks::arrivals_of(config.task) != nullptr) rules = protocol::DispatchConfig::routing_by_stake();
}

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

std::uint64_t buffer_size(const ExperimentConfig& config) {
  constexpr std::uint64_t kRobustBuffer = 10;  // Nguyen et al. 2022, arXiv:2106.06639
  const protocol::ProtocolConfig& rules = config.protocol;
  if (rules.asynchronous && rules.asynchronous->buffer) return *rules.asynchronous->buffer;
  if (!rules.is_asynchronous() || name_of_robust_rule(config).empty()) return 1;
  return std::min(kRobustBuffer, config.miner_count());
}

void check_buffer(const ExperimentConfig& config, config::Reader& reader) {
  constexpr std::uint64_t kMinForMajority = 3;
  if (!config.protocol.is_asynchronous() || config::OpeningOldStudy::is_active()) return;
  const std::string rule = name_of_robust_rule(config);
  const std::uint64_t buffer = buffer_size(config);
  if (rule.empty() || buffer >= kMinForMajority) return;
  const char* remedy = "remove it, or write at least 3";
  if (config.miner_count() < kMinForMajority) remedy = R"(add miners, or write "aggregation": "mean")";
  const auto section = reader.enter("protocol");
  const auto options = reader.enter("asynchronous");
  reader.error_at("buffer", config::Value{},
                  fmt::format(R"(is {}, but "{}" needs 3 updates to find a majority; {})", buffer, rule, remedy));
}

protocol::ProtocolConfig protocol_with_defaults(const ExperimentConfig& config) {
  protocol::ProtocolConfig rules = config.protocol;
  if (rules.dispatch) rules.dispatch->per_core = fetches_per_core(config);
  if (rules.is_asynchronous()) {
    if (!rules.asynchronous) rules.asynchronous.emplace();
    rules.asynchronous->buffer = buffer_size(config);
  }
  return rules;
}

}  // namespace stakemine::experiment
