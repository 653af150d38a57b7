// SPDX-License-Identifier: Apache-2.0
/// The coordinator of asynchronous runs. Each miner gets new work as soon as it has responded. When enough updates have
/// arrived, they form a round, which passes through the same stages as a synchronous one, from verify_updates on.
/// Miners that may not work (src/protocol/dispatch/presence.hpp) get no assignments.
#pragma once

#include "stakemine/engine/actor.hpp"

#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace stakemine::protocol {

struct RunParts;
class AsynchronousStages;
class Conversation;
class InFlightWork;
class IntermittentAttackers;
class Reputations;
class WorkTurns;

/// Its messages pass a Post (src/protocol/transport/post.hpp). The miners only simulate the time of an update, which
/// src/protocol/asynchronous/pending_updates.hpp computes. While validators vote or the coordinator audits, its messages wait.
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
  /// Handles an update that arrives, the timeout of an assignment, or a timer of the coordinator.
  void receive(const engine::Message& message, engine::Context& context) override;
  void prefetch_for(const engine::Message& message) const noexcept override;

  /// The actors of the miners.
  [[nodiscard]] engine::ActorGroup& miners();
  void report(RunOutcome& outcome) const;
  /// Saves or restores the state between two events.
  void serialize(Archive& archive);

 private:
  friend class ProtocolRun;
  class Messages;

  /// The conversation to which the messages with this tag belong.
  [[nodiscard]] Conversation& conversation_of(std::uint64_t tag);
  void begin_round(VirtualTime now);
  /// Divides the work anew among the miners that may work now. O(n). \return false if that has ended the run.
  [[nodiscard]] bool plan(engine::Context& context);
  /// Makes the next plan, and sends its work to idle miners.
  void allocate(engine::Context& context);
  /// Sends the work of a new plan to idle miners.
  void hand_out(engine::Context& context);
  /// \return false if a turn is still free, and the plan has no miner for it.
  bool fill_turns(engine::Context& context);
  /// A miner's assignment has ended.
  void offer_work(MinerIndex miner, engine::Context& context);
  /// Sends an assignment, if the miner is idle and the plan has one for it.
  void dispatch(MinerIndex miner, engine::Context& context);
  /// The same without hand_out_copies().
  void send_assignment(MinerIndex miner, engine::Context& context);
  /// Draws the checkers of new copies, and sends work to the idle miners that now have some.
  void hand_out_copies(engine::Context& context);
  /// Sends the next assignment of a miner whose update has arrived, or lets it wait for others that arrive soon.
  void begin_again(MinerIndex miner, engine::Context& context);
  void end_grace(engine::Context& context);
  void take_update(const engine::Message& message, engine::Context& context);
  void time_out(const engine::Message& timer, engine::Context& context);
  /// Finishes the rounds that are complete. Then `last_miner_` begins again.
  void finish_rounds(engine::Context& context);
  /// Passes the buffer to the stages. \return whether they have ended at once.
  [[nodiscard]] bool finish_round(engine::Context& context);
  void leave_round(engine::Context& context);
  void end_stages(engine::Context& context);
  void go_on(engine::Context& context);
  void handle(const engine::Message& message, engine::Context& context);
  void handle_inbox(engine::Context& context);
  void save_checkpoint(engine::Context& context);
  /// The reputations if they change the allocation, else null.
  [[nodiscard]] const Reputations* allocating_reputations() const;
  void end_if_deserted(engine::Context& context);
  void end_run(std::string reason, engine::Context& context);
  void show_work(MinerIndex miner, EndedWork ended);

  RunParts& parts_;
  RoundState& round_;
  std::unique_ptr<Messages> messages_;
  std::unique_ptr<AsynchronousStages> stages_;
  std::unique_ptr<InFlightWork> work_;
  std::unique_ptr<IntermittentAttackers> intermittent_;
  std::unique_ptr<WorkTurns> turns_;
  // Messages and timers name a miner by its slot. The slots of the first plan have the indices of its updates.
  WorkPlan first_plan_;
  std::vector<MinerIndex> miner_of_slot_, slot_of_miner_;
  WorkObservers observers_;           // of this round
  std::uint64_t shards_counted_ = 0;  // over all rounds
  std::vector<MinerIndex> waiting_;   // miners that begin again together
  VirtualTime grace_ends_{};          // they wait no longer than this
  VirtualTime next_return_ = kNever;  // of a miner that has left; a timer is set for it
  Round draw_ = 1;                    // the round whose random numbers decide who works
  std::uint64_t measured_ = 0;        // speeds since the last plan

  // These members describe the round whose stages take time.
  bool is_in_stages_ = false;
  std::optional<MinerIndex> last_miner_;  // its update has filled the buffer
  std::uint64_t stake_version_ = 0;       // before the stages
  std::deque<engine::Message> inbox_;
};

}  // namespace stakemine::protocol
