// SPDX-License-Identifier: Apache-2.0
/// Carries the request of a stage on real threads, as one errand for each target.
#pragma once

#include "protocol/live/live_network.hpp"

namespace stakemine::protocol {

class LiveRequest {
 public:
  /// Holds the objects that a request uses. They must outlive the run.
  struct Surroundings {
    RunParts& parts;
    RoundPipeline& stages;
    RoundState& round;
    Agenda& agenda;
    LiveNetwork& network;
    std::function<void(const engine::Responses&)> on_end;

    /// Lets the miner of the errand compute the updates [first, end) of the round's plan, if the workload allows it.
    void ask_for_updates(LiveErrand& errand, IndexRange updates) const;
    /// Moves them into the round, if the miner is done. Otherwise the miner forgets them.
    void take_updates(LiveErrand& errand, IndexRange updates) const;
  };
  explicit LiveRequest(const Surroundings& around) : around_(around) {}

  /// Sends the round's request. The last one must have ended.
  void open();

 private:
  [[nodiscard]] LiveNetwork::Handle make_errand(std::size_t target);
  [[nodiscard]] IndexRange updates_of(std::size_t target) const;
  void take_response(std::size_t target, VirtualTime arrival);
  void close();

  const Surroundings& around_;
  std::vector<LiveNetwork::Handle> errands_;  // [targets], like the next one
  std::vector<VirtualTime> arrivals_;
  std::uint64_t responses_ = 0;
  engine::TimerId deadline_;
};

}  // namespace stakemine::protocol
