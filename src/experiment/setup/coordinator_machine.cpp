// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/coordinator_machine.hpp"

namespace stakemine::experiment {

CoordinatorMachine::CoordinatorMachine(const ExperimentConfig& config, FaultyNetwork& faulty,
                                       protocol::ProtocolSetup& setup)
    : carrier_{.messages = faulty.of_messages(), .nodes = faulty.of_miners(), .tallies = &faulty.faults_by_request()} {
  // A tree has the queues of all its parents, also that of the coordinator. Only validators are reached directly.
  if (config.exchange.is_tree() && config.validators.empty()) return;
  carrier_.message_time = config.protocol.message_time();
  const bool can_be_late = config.protocol.deadline_s || !config.validators.empty();
  if (carrier_.message_time > Duration{0}) carrier_.queue_times = &times_.emplace(setup.population->latency_s.size());
  if (can_be_late) setup.queue_times = carrier_.queue_times;
  setup.carrier = &carrier_;
}

engine::Transport& CoordinatorMachine::connect(network::Network& links, engine::Transport& inner) {
  carrier_.links = &links;
  if (carrier_.message_time == Duration{0}) return inner;
  return transport_.emplace(inner, carrier_.message_time, carrier_.queue_times);
}

}  // namespace stakemine::experiment
