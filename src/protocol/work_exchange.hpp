// SPDX-License-Identifier: Apache-2.0
/// The coordinator's side of a request for updates: it sizes the messages, and enters the responses in the books.
/// collect_updates, secure_aggregation and verify_updates share it. miner.hpp has the other side.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/workload.hpp"

#include "protocol/books/ended_assignment.hpp"
#include "protocol/books/held_results.hpp"
#include "protocol/books/model_holders.hpp"
#include "protocol/books/open_assignment.hpp"
#include "protocol/books/work_book.hpp"
#include "protocol/books/work_tally.hpp"
#include "protocol/miner.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::network {
class TreeNetwork;
}  // namespace stakemine::network

namespace stakemine::protocol {

class Assigner;
class MinerSetups;
class Presence;

/// Only the coordinator's thread may use this class. The exception is current().
class WorkExchange {
 public:
  struct Setup {
    const MinerParts* miners = nullptr;
    const AssignmentJudge* judge = nullptr;
    WorkTally* tally = nullptr;
    WorkBook* book = nullptr;
    engine::Travelling travelling = engine::Travelling::both;
    const WorkObservers* observers = nullptr;
    network::TreeNetwork* tree = nullptr;  ///< null: messages travel between the coordinator and each miner
    network::TcpConnections tcp{};
    const Assigner* assigner = nullptr;
    const Presence* presence = nullptr;
    bool accumulates = false;  ///< as ProtocolConfig::accumulate
  };
  /// The setup's parts must outlive this.
  explicit WorkExchange(const Setup& setup);

  /// From now on, assignments wait for the set-ups of their miners. \param setups must outlive this.
  void wait_for(const MinerSetups& setups) { miner_setups_ = &setups; }

  /// Why miners get work.
  enum class Reason { round, reassignment, verification };
  /// Whether the current request repeats shards that were lost.
  [[nodiscard]] bool is_reassigning() const { return reason_ == Reason::reassignment; }

  void begin_round(RoundState& round);
  /// Returns the request that sends the round's assignments. \param wait has the members that say when it ends.
  [[nodiscard]] Request request(RoundState& round, Reason reason, const Request& wait, VirtualTime now);
  /// The request on which the miners work, for Miner::respond().
  [[nodiscard]] WorkRequest& current() { return request_; }
  /// Enters the assignments of a request that has ended in the book, and writes its metrics.
  void on_responses(RoundState& round, const engine::Responses& responses, engine::Context& context);

  /// Returns the tag for a new request or asynchronous assignment.
  [[nodiscard]] std::uint64_t next_tag() { return ++tag_; }
  [[nodiscard]] std::uint64_t last_tag() const { return tag_; }
  /// Null if all miners get the whole model.
  [[nodiscard]] ModelHolders* holders() { return holders_ ? &*holders_ : nullptr; }
  /// Null without `accumulate`.
  [[nodiscard]] HeldResults* held() { return held_ ? &*held_ : nullptr; }
  /// Those of this round.
  [[nodiscard]] const WorkObservers& observers() const { return observers_; }

  void serialize(Archive& archive) {
    archive(tag_);
    setup_.tally->serialize(archive);  // Released checkpoints have it at this place.
    if (holders_) archive(*holders_);
  }

 private:
  [[nodiscard]] Miner recipient(const RoundState& round, std::size_t assignment) const {
    return {miners_, miner_of(round.assignments.actor[assignment])};
  }
  void begin_held_results(const RoundState& round);
  /// These two set the sizes of the assignments and of their responses.
  void ask_for_updates(RoundState& round);
  void ask_for_receipts(Assignments& assignments);
  [[nodiscard]] bool needs_open_assignments() const;
  void begin_round_of_tree(const Assignments& assignments);
  /// Miners that exchange their updates need the model only if they have missed the last exchange.
  void leave_out_model(RoundState& round) const;
  void compute_finished(RoundState& round, engine::Context& context) const;
  void enter_assignment(RoundState& round, std::size_t assignment, Wait wait, const engine::Responses& responses);
  /// Lets the wait follow the miner's set-up, and returns when its deadline began.
  [[nodiscard]] VirtualTime follow_setup(Wait& wait) const;
  [[nodiscard]] bool skips_counted_records() const;
  void log_skipped_records(const RoundState& round, const engine::Responses& responses, LaneLog& lanes) const;
  void note_leavers(const Assignments& assignments);
  void charge_sent_updates(const RoundState& round, const engine::Responses& responses);
  void record_last_response(RoundState& round, const engine::Responses& responses) const;
  void record_waiting_time(MetricRow& metrics, const engine::Responses& responses, VirtualTime now) const;

  Setup setup_;
  const MinerParts& miners_;
  const MinerSetups* miner_setups_ = nullptr;
  std::optional<ModelHolders> holders_;  // absent if all miners get the whole model
  std::optional<HeldResults> held_;
  std::uint64_t tag_ = 0;
  std::vector<std::uint64_t> response_bytes_;    // [assignments] of the current request, or [1] if all are equal
  Reason reason_ = Reason::round;                // of the current request
  WorkObservers observers_;                      // of this round
  WorkRequest request_;                          // the current one
  std::vector<VirtualTime> given_up_;            // [assignments] as in Request
};

}  // namespace stakemine::protocol
