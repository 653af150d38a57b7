// SPDX-License-Identifier: Apache-2.0
/// Compares the messages of a run on real threads with the faults that the config draws for them. A replay cannot show
/// that a fault is missing, since it would miss it too.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/stress/verdicts.hpp"

#include "experiment/run/faulty_network.hpp"
#include "protocol/live/recording.hpp"

namespace stakemine::stress {

class DeliveryCheck {
 public:
  /// Checks the deliveries of the recording's runs while it lives. All parameters must outlive this.
  DeliveryCheck(const experiment::ExperimentConfig& config, protocol::Recording& recording, Verdicts& verdicts);
  DeliveryCheck(const DeliveryCheck&) = delete;
  DeliveryCheck& operator=(const DeliveryCheck&) = delete;
  ~DeliveryCheck() { recording_.on_delivery = nullptr; }

 private:
  /// Empty if the message has arrived as it should.
  [[nodiscard]] std::string_view fault_of(const protocol::DeliveredMessage& message);

  protocol::Recording& recording_;
  bool has_jitter_;
  std::unique_ptr<network::NetworkModel> model_;
  protocol::Population population_;
  experiment::FaultyNetwork faulty_;
};

}  // namespace stakemine::stress
