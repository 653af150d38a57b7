// SPDX-License-Identifier: Apache-2.0
#include "stress/delivery_check.hpp"

#include "experiment/run/population.hpp"

#include <fmt/core.h>

namespace stakemine::stress {

DeliveryCheck::DeliveryCheck(const experiment::ExperimentConfig& config, protocol::Recording& recording,
                             Verdicts& verdicts)
    : recording_(recording),
      has_jitter_(recording.pace > 0 || config.runtime.delay_scale > 0),
      model_(config.network.make()),
      population_(experiment::build_population(config, model_->link())),
      faulty_(config, *model_, population_) {
  recording.on_delivery = [this, &verdicts](const protocol::DeliveredMessage& message) {
    const std::string_view fault = fault_of(message);
    if (fault.empty()) return;
    const bool is_miner = message.node < population_.size();
    verdicts.broken(Invariant::round_laws,
                    fmt::format("round {}, {} {}: its {} {}", recording_.round(), is_miner ? "miner" : "validator",
                                is_miner ? message.node : message.node - population_.size(),
                                message.is_request ? "request" : "response", fault));
  };
}

std::string_view DeliveryCheck::fault_of(const protocol::DeliveredMessage& message) {
  if (message.departure < message.ready) return "left before it was ready";
  network::MessageFate fate;
  VirtualTime due = later(message.departure, message.link_time);
  if (network::MessageFaults* const faults = faulty_.of_messages()) {
    const auto direction = message.is_request ? network::Direction::to_node : network::Direction::to_hub;
    faults->follow_leader(message.leader, faulty_.of_miners());
    fate = faults->fate(message.node, direction, message.tag, message.departure);
    if (!has_jitter_) fate.jitter = {};
    const Duration takes = message.link_time + duration_from_seconds(fate.repeats * message.sending_s);
    due = faults->arrival_on(faults->hop_of(message.node), fate, message.departure, takes);
  }
  if (fate.lost) return "was lost, and yet arrived";
  if (message.copies != (fate.duplicated ? 2U : 1U)) return "did not arrive once for each of its copies";
  if (message.arrival < due) return "arrived before its delay was over";
  // A response may be later: the coordinator's thread learns of it from its mailbox.
  if (message.is_request && message.arrival > due) return "was held back beyond its delay";
  return {};
}

}  // namespace stakemine::stress
