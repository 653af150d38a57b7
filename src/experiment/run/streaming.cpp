// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/streaming.hpp"

#include "protocol/protocol_run.hpp"

#include <algorithm>

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {
namespace {

bool validators_read_updates(const ExperimentConfig& config) {
  return config.consensus && config.consensus.make()->ratings() &&
         std::ranges::any_of(config.validators, [](const ValidatorGroupConfig& group) {
           return group.behavior.make()->evaluates() && group.evaluation != protocol::EvaluationMethod::recomputation;
         });
}

// Fills only those parts of the setup that decide which stages a run has.
bool stages_read_updates(const ExperimentConfig& config) {
  const auto reward = config.incentives.reward.make();
  const auto verification = config.protocol.verification ? config.protocol.verification.make() : nullptr;
  const auto consensus = config.consensus ? config.consensus.make() : nullptr;
  protocol::ProtocolSetup setup;
  setup.protocol = config.protocol;
  setup.payroll.rule = reward.get();
  setup.verification = verification.get();
  setup.consensus = consensus.get();
  return protocol::reads_updates(setup);
}

}  // namespace

bool all_are_honest(const ExperimentConfig& config) {
  return std::ranges::all_of(
      config.miners, [](const MinerGroup& group) { return group.nodes() == 0 || group.behavior.make()->is_honest(); });
}

protocol::UpdateStorage update_storage(const ExperimentConfig& config) {
  // The range of the masked integers then follows from all updates.
  if (config.privacy && config.privacy->secure_aggregation && privacy_setup(config)->has_private_steps)
    return protocol::UpdateStorage::stored;
  const protocol::ProtocolConfig& protocol = config.protocol;
  const bool is_computed_once =
      !protocol.is_asynchronous() && protocol.replication.copies == 1 && protocol.reassign == 0;
  const bool streams = config.aggregation.pre.empty() && config.aggregation.rule.make()->is_weighted_mean() &&
                       config.runtime.clock == Clock::simulated && is_computed_once &&
                       !validators_read_updates(config) && !stages_read_updates(config) && all_are_honest(config);
  return streams ? protocol::UpdateStorage::streamed : protocol::UpdateStorage::stored;
}

}  // namespace stakemine::experiment
