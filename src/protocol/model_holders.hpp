// SPDX-License-Identifier: Apache-2.0
/// Knows which miners have the model of the round before. Only these can use its change in place of the whole model.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/protocol/work_plan.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

class ModelHolders {
 public:
  explicit ModelHolders(std::size_t miners) : lacks_model_(miners), received_at_(miners, kNever) {}

  void begin_round();
  /// [miners] 1 for each miner that did not receive the model of the round before.
  [[nodiscard]] std::span<const std::uint8_t> lacks_model() const { return lacks_model_; }
  /// Gives the assignments of all other miners the size of the model's change.
  void send_changes(const Workload& workload, const WorkPlan& plan, Assignments& assignments) const;
  /// The miner has the model of this round. May run in parallel for different miners.
  void receive(MinerIndex miner, VirtualTime now);
  /// The end of a request cancels the messages that would arrive after it.
  void end_request(VirtualTime now);

  void serialize(Archive& archive) { archive(received_at_); }

 private:
  std::vector<std::uint8_t> lacks_model_;
  std::vector<VirtualTime> received_at_;  // [miners] the model of this round; kNever: not yet
};

}  // namespace stakemine::protocol
