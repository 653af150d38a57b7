// SPDX-License-Identifier: Apache-2.0
/// The coordinator of asynchronous runs. Each miner gets new work as soon as it has responded. When enough updates have
/// arrived, they form a round, which passes through the same stages as a synchronous one, from verify_updates on.
/// Miners that may not work (src/protocol/presence.hpp) get no assignments.
#pragma once

#include "stakemine/engine/actor.hpp"
#include "stakemine/protocol/round_stage.hpp"
#include "stakemine/protocol/round_state.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace stakemine::protocol {

struct RunParts;
class InFlightWork;
class IntermittentAttackers;
class Reputations;

class AsynchronousCoordinator final : public engine::ActorGroup {
 public:
  static constexpr Metric kMetrics[] = {
      {"staleness_mean", "rounds", Combine::mean, MetricGroup::staleness},
      {"staleness_most", "rounds", Combine::maximum, MetricGroup::staleness},
  };

  /// \param parts, \param stages, \param round must outlive the run. The stages may send requests only to validators.
  AsynchronousCoordinator(RunParts& parts, RoundPipeline& stages, RoundState& round);
  ~AsynchronousCoordinator() override;

  void start(engine::Context& context) override;
  /// Handles an update that arrives, the timeout of an assignment, or the return of a miner.
  void receive(const engine::Message& message, engine::Context& context) override;

  /// The actors of the miners.
  [[nodiscard]] engine::ActorGroup& miners();
  void report(RunOutcome& outcome) const;

 private:
  class Miners;

  void begin_round(VirtualTime now);
  /// Divides the work anew among the miners that may work now, and sends it to those that have none. O(n).
  void allocate(engine::Context& context);
  /// Sends a miner its next assignment, if it may work and the plan has one. \param head_start as for dispatch().
  void offer_work(std::size_t slot, engine::Context& context, Duration head_start = {});
  /// Sends an assignment. \param head_start time for which the miner has already worked on it.
  void dispatch(std::size_t slot, engine::Context& context, Duration head_start = {});
  /// Sends the next assignment of a miner whose update has arrived, or lets it wait for others that arrive soon.
  void begin_again(std::size_t slot, engine::Context& context);
  void end_grace(engine::Context& context);
  void take_update(const engine::Message& message, engine::Context& context);
  void time_out(const engine::ScatterItem& item, engine::Context& context);
  void finish_round(engine::Context& context);
  /// Runs a stage without delaying the miners. Its messages take only the time of the nodes' own links.
  void run_stage(RoundStage& stage, engine::Context& context);
  /// The reputations if they change the allocation, else null.
  [[nodiscard]] const Reputations* allocating_reputations() const;
  void end_if_deserted(engine::Context& context);
  void end_run(std::string reason, engine::Context& context);
  void show_work(std::size_t slot, EndedWork work);

  RunParts& parts_;
  RoundPipeline& stages_;
  RoundState& round_;
  std::unique_ptr<InFlightWork> work_;
  std::unique_ptr<IntermittentAttackers> intermittent_;
  std::unique_ptr<Miners> miners_;
  WorkObservers observers_;           // of this round
  std::uint64_t shards_counted_ = 0;  // over all rounds
  std::vector<std::size_t> waiting_;  // slots of miners that begin again together
  VirtualTime last_arrival_{};        // of their updates
  VirtualTime next_return_ = kNever;  // of a miner that has left; a timer is set for it
  Round draw_ = 1;                    // the round whose random numbers decide who works
};

}  // namespace stakemine::protocol
