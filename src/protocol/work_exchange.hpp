// SPDX-License-Identifier: Apache-2.0
/// The exchange of assignments and updates between the coordinator and the miners, shared by collect_updates and
/// verify_updates.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/round_stage.hpp"
#include "stakemine/protocol/round_state.hpp"
#include "stakemine/protocol/workload.hpp"

#include "protocol/miner_clocks.hpp"
#include "protocol/books/held_results.hpp"
#include "protocol/books/model_holders.hpp"
#include "protocol/books/node_faults.hpp"
#include "protocol/exchange/releases.hpp"
#include "protocol/books/open_assignment.hpp"
#include "protocol/books/work_book.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::network {
class TreeNetwork;
}  // namespace stakemine::network

namespace stakemine::protocol {

class Assigner;
class Presence;

class WorkExchange {
 public:
  struct Setup {
    const Population* population = nullptr;
    Workload* workload = nullptr;
    const NodeFaults* faults = nullptr;
    WorkBook* book = nullptr;
    MinerClocks* clocks = nullptr;  ///< null: a request begins and ends each miner's work
    engine::Travelling travelling = engine::Travelling::both;
    const WorkObservers* observers = nullptr;
    network::TreeNetwork* tree = nullptr;  ///< null: messages travel between the coordinator and each miner
    network::TcpConnections tcp{};
    bool is_live = false;  ///< miners compute in errands of their own (live/live_post.hpp)
    const Assigner* assigner = nullptr;
    const Presence* presence = nullptr;
    bool accumulates = false;  ///< as ProtocolConfig::accumulate
  };
  /// The setup's parts must outlive this.
  explicit WorkExchange(const Setup& setup);
  [[nodiscard]] const Setup& setup() const { return setup_; }
  [[nodiscard]] Shortfalls& shortfalls() { return shortfalls_; }

  /// From here on, each update is a release of a private run. \param releases must outlive this.
  void make_releases_in(Releases& releases) { releases_ = &releases; }

  /// Why miners get work.
  enum class Reason { round, reassignment, verification };
  /// Whether the current request repeats shards that were lost.
  [[nodiscard]] bool is_reassigning() const { return reason_ == Reason::reassignment; }

  // The coordinator's side, called on its thread.
  void begin_round(RoundState& round);
  /// Returns the request that sends the round's assignments. \param wait has the members that say when it ends.
  [[nodiscard]] Request request(RoundState& round, Reason reason, const Request& wait, VirtualTime now);
  /// Enters the assignments of a request that has ended in the book, and writes its metrics.
  void on_responses(RoundState& round, const engine::Responses& responses, engine::Context& context);

  // The miners' side, called in parallel for different miners.
  /// Returns how long the miner works on an assignment, or nothing if it fails before it is done. Also computes the
  /// updates, unless the end of the request could interrupt the miner: on_responses() then computes the finished ones.
  [[nodiscard]] std::optional<Duration> respond(RoundState& round, std::size_t assignment, VirtualTime now);
  /// \param round keys the miner's slowdown.
  [[nodiscard]] Effort effort_of(const AssignedWork& work, Round round) const;

  /// Counts these shards as assigned to the miner.
  void count_assigned(MinerIndex miner, std::uint64_t shards) { shards_assigned_[miner] += shards; }
  /// These two count retries and copies that are too large for their miner: one that has ended a wait, and a late one.
  void count_awaited_extra(MinerIndex miner, std::uint64_t shards);
  void count_late_extra(MinerIndex miner, std::uint64_t shards);
  /// Only for speed: loads the miner's sums, also those of the book.
  [[gnu::always_inline]] void prefetch(MinerIndex miner) const {
    __builtin_prefetch(&shards_assigned_[miner]);
    setup_.book->prefetch(miner);
  }
  /// Counts the work that was done for the round's accepted updates. Call it before the updates of a miner are merged;
  /// further calls in the same round do nothing.
  void count_accepted(const RoundState& round);
  /// A fault has destroyed this update of the plan after its miner had finished it.
  void count_destroyed(const RoundState& round, std::size_t update) const;
  /// [miners] the sums of count_accepted().
  [[nodiscard]] std::vector<double>& accepted_flops() { return work_flops_; }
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
    archive(tag_, shards_assigned_, work_flops_, shortfalls_);
    if (holders_) archive(*holders_);
  }
  void report(RunOutcome& outcome) const;

 private:
  /// The shards to which the miner is entitled in this round, rounded up.
  [[nodiscard]] std::uint64_t share_of(MinerIndex miner) const;
  /// The total work of an assignment, and the share of it that the miner does.
  [[nodiscard]] AssignedWork work_of(const RoundState& round, std::size_t assignment) const;
  [[nodiscard]] VirtualTime early_departure(MinerIndex miner, VirtualTime done) const;
  void begin_held_results(const RoundState& round);
  /// These two set the sizes of the assignments and of their responses.
  void ask_for_updates(RoundState& round);
  void ask_for_receipts(Assignments& assignments);
  void begin_round_of_tree(const Assignments& assignments);
  /// Miners that exchange their updates need the model only if they have missed the last exchange.
  void leave_out_model(RoundState& round) const;
  void compute(RoundState& round, std::size_t assignment) const;
  void compute_finished(RoundState& round, engine::Context& context) const;
  void enter_assignment(RoundState& round, std::size_t assignment, Wait wait, const engine::Responses& responses);
  [[nodiscard]] bool skips_counted_records() const;
  void log_skipped_records(const RoundState& round, const engine::Responses& responses, LaneLog& lanes) const;
  void note_leavers(const Assignments& assignments);
  void count_wait_for_leavers(const Assignments& assignments, const engine::Responses& responses, VirtualTime now);
  void deliver_releases(const RoundState& round, const engine::Responses& responses);
  void record_last_response(RoundState& round, const engine::Responses& responses) const;
  void record_waiting_time(MetricRow& metrics, const engine::Responses& responses, VirtualTime now) const;

  Setup setup_;
  const ShardAmounts* unequal_work_;  // null if all shards have the same work
  Releases* releases_ = nullptr;  // null without differential privacy
  std::optional<ModelHolders> holders_;  // absent if all miners get the whole model
  std::optional<HeldResults> held_;
  std::uint64_t tag_ = 0;
  Round counted_round_ = 0;                      // the last one whose accepted work was counted
  std::vector<std::uint64_t> response_bytes_;    // [assignments] of the current request, or [1] if all are equal
  Reason reason_ = Reason::round;                // of the current request
  VirtualTime sent_at_{};                        // when the current request was sent
  WorkObservers observers_;                      // of this round
  std::vector<std::uint64_t> shards_assigned_;   // [miners] over all rounds
  std::vector<double> work_flops_;               // [miners] accepted work
  Request request_;                              // the current one
  Shortfalls shortfalls_;
  // [assignments] of the current request; empty if all will count and nobody wants their times
  std::vector<OpenAssignment> work_;
  std::vector<VirtualTime> given_up_;  // [assignments] as in Request
};

}  // namespace stakemine::protocol
