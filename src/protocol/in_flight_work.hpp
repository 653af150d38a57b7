// SPDX-License-Identifier: Apache-2.0
/// The assignments in transit of an asynchronous run. Each miner has at most one.
#pragma once

#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/protocol/protocol_config.hpp"

#include "protocol/asynchronous/owed_work.hpp"
#include "protocol/asynchronous/step_matching.hpp"
#include "protocol/asynchronous/work_turns.hpp"
#include "protocol/round_state.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// An update is computed on the model of its assignment, which may have changed when the update arrives. The
/// aggregation rule combines K updates α·s(δ_k)·g_k, where g_k is what miner k computed and δ_k its staleness. (Xie et
/// al. 2019 mix models, (1 − α) x + α x_k. This is the same step if x_k is compared with the model from which it
/// started, as Nguyen et al. 2022 do.)
class InFlightWork {
 public:
  /// A miner's latest assignment.
  struct Assignment {
    std::uint64_t tag = 0;              ///< 0 once it has ended
    std::uint64_t finished_rounds = 0;  ///< when it was sent
    ShardRange shards{};
    VirtualTime sent{}, due = kNever;
    VirtualTime reached = kNever;
    VirtualTime departs = kNever;  ///< when its update does
    OpenAssignment open{};
    bool is_turn = false;  ///< as in WorkTurns

    void serialize(Archive& archive) {
      archive(tag, finished_rounds, shards, sent, due, reached, departs, open, is_turn);
    }
  };

  /// \param parts, \param round must outlive this.
  InFlightWork(RunParts& parts, RoundState& round);

  [[nodiscard]] const Assignment& of(MinerIndex miner) const { return miners_[miner].assignment; }
  [[nodiscard]] StepMatching& steps() { return steps_; }
  [[nodiscard]] bool is_idle(MinerIndex miner) const { return miners_[miner].is_idle; }
  [[nodiscard]] bool all_are_idle() const { return busy_ == 0; }
  [[gnu::always_inline]] void prefetch(MinerIndex miner) const {
    const Miner& own = miners_[miner];
    __builtin_prefetch(&own);
    __builtin_prefetch(&own.assignment.open);
    __builtin_prefetch(&own.update);
    __builtin_prefetch(&own.is_idle);
  }
  /// The time limit for the response to an assignment doubles after each consecutive timeout, up to "longest_retry".
  /// Otherwise, assignments that are sent again and again could fill a slow link, and none would ever arrive in time.
  /// The time beyond the deadline ends when the miner reports its return from an outage. It then starts again with the
  /// plain deadline. \return when an assignment that is sent now times out.
  [[nodiscard]] VirtualTime end_of_time_limit(MinerIndex miner, VirtualTime now, Duration deadline) const;

  /// Whether the privacy budget allows another update of the miner.
  [[nodiscard]] bool can_afford(MinerIndex miner) const;
  /// Under differential privacy, charges the updates that have left their miners and are still awaited. O(miners).
  void charge_updates_under_way(VirtualTime now);
  /// Gives an idle miner shards that it must repeat for another one, if there are any. send() must follow.
  [[nodiscard]] std::optional<ShardRange> take_owed_work(MinerIndex miner);
  [[nodiscard]] const OwedWork& owed() const { return owed_; }
  /// As OwedWork::draw_checkers(). \param turns has the miners of the current plan.
  [[nodiscard]] std::vector<MinerIndex> draw_checkers(const WorkTurns& turns, VirtualTime now);
  /// Takes back the copies of an idle miner that may not check. Call it whenever the miner could get work, so that no
  /// copy waits for a miner that is gone.
  void release_stranded_copies(MinerIndex miner, VirtualTime now) {
    if (owed_.has_copies() && is_idle(miner) && !may_check(miner, now)) owed_.release_copies(miner);
  }
  /// Orders the update of an assignment that is being sent now.
  void send(MinerIndex miner, const Assignment& assignment);

  // These three serve a Post on real threads.
  [[nodiscard]] Conversation::Computation let_miner_compute(MinerIndex miner) {
    return miners_[miner].update ? pending_.hand_over_last() : nullptr;
  }
  void take_values(MinerIndex miner, std::vector<double> values) { miners_[miner].update->values = std::move(values); }
  void note_end(MinerIndex miner, std::uint64_t tag, std::optional<VirtualTime> really_done) {
    if (really_done && of(miner).tag == tag) miners_[miner].assignment.open.times.done = *really_done;
  }

  /// The assignment has reached the miner, which works until it is done or the assignment is due.
  /// \return when the update departs; kNever if it does not.
  [[nodiscard]] VirtualTime work(MinerIndex miner, VirtualTime now);
  /// Ends an assignment whose update has arrived, and stores the update if the miner is still admitted and the
  /// update is not too old. \return its outcome.
  WorkOutcome take(MinerIndex miner, VirtualTime now);
  /// Ends an assignment that is due. Returns why the run should end: all miners are gone for good, or have had very
  /// many consecutive timeouts. Empty: it should go on.
  [[nodiscard]] std::string time_out(MinerIndex miner, VirtualTime now);
  /// Call it before either of the two. \param arrived kNever if the assignment is due.
  void add_to_path(MinerIndex miner, VirtualTime arrived, VirtualTime now) const;
  /// Whether a miner whose update is still awaited finishes computing it by this time. Miners report their progress, so
  /// the coordinator knows this. \pre the config has a grace.
  [[nodiscard]] bool expects_update_done_by(VirtualTime time) const {
    return !finishing_.empty() && finishing_.begin()->first <= time;
  }
  /// The miner waits for work.
  void make_idle(MinerIndex miner);

  /// Whether enough updates have arrived for a round.
  [[nodiscard]] bool is_complete() const {
    return (owed_.has_copies() ? gathered_.size() : arrived_.size()) >= config_.buffer.value_or(1);
  }
  /// Moves the stored updates into the round, sorted by miner, and records their staleness. Enters all assignments that
  /// have ended in the book.
  void fill(RoundState& round, const BlockRunner& runner);
  /// Enters the assignments that the end of the run cuts off.
  void end_run(RoundState& round, VirtualTime now);

  /// Collective: brings all updates to the first rank, before that saves them.
  void gather_state();
  void serialize(Archive& archive);

 private:
  struct Miner {
    Assignment assignment;
    UpdateHandle update;
    Round computed = 0;  // number of updates so far; used to draw its random slowdowns
    // Both count since its last response, up to a limit. The second leaves out outages that end.
    std::uint8_t timeouts = 0, unexplained_timeouts = 0;
    std::uint8_t doublings = 0;  // of its time limit: the timeouts since its last response or return
    bool is_idle = true;
    void serialize(Archive& archive) {
      archive(assignment, update, computed, timeouts, unexplained_timeouts, doublings, is_idle);
    }
  };
  struct Arrived {
    MinerIndex miner = 0;
    ShardRange shards;
    std::uint64_t staleness = 0;
    UpdateHandle update;
    void serialize(Archive& archive) { archive(miner, shards, staleness, update); }
  };
  /// The updates of one piece are next to each other among those that have arrived.
  struct Gathered {
    std::uint64_t copies = 0;
    double draw = 0;

    void serialize(Archive& archive) { archive(copies, draw); }
  };

  /// \param wait has the members that the assignment does not give.
  [[nodiscard]] EndedAssignment end_assignment(Wait wait);
  /// When the miner is back from the cut, crash or leave that an assignment meets first; kNever if there is none.
  [[nodiscard]] VirtualTime first_return(MinerIndex miner, VirtualTime sent) const;
  /// Whether the miner may be given copies: it may work, and has not missed its latest deadline.
  [[nodiscard]] bool may_check(MinerIndex miner, VirtualTime now) const;
  /// Call it whenever the miner's count of timeouts has changed.
  void update_responsive(MinerIndex miner);
  /// Whether no update can come from the miner any more, not even one that is on its way.
  [[nodiscard]] bool is_gone(MinerIndex miner, VirtualTime now) const;
  [[nodiscard]] bool all_are_gone(VirtualTime now);
  /// Lets another miner repeat the piece, stores its updates for the round, or counts it as lost.
  void pass_on(WorkPiece piece);
  /// Computes all updates, and weighs those that have arrived by their staleness.
  void complete_updates(const BlockRunner& runner);
  void limit_private_weights(WorkPlan& plan) const;
  void enter_ended(RoundState& round);
  /// \param places [arrived] the index of each in the round.
  void fill_true_updates(RoundState& round, std::span<const std::size_t> places) const;

  RunParts& parts_;
  RoundState& round_;
  AsynchronousConfig config_;
  std::unique_ptr<Staleness> staleness_;
  Division ranks_;  // each rank computes the updates of its own miners
  std::vector<Miner> miners_;
  std::vector<Arrived> arrived_;  // updates of the next round
  std::vector<EndedAssignment> ended_;      // assignments of the next round
  std::size_t busy_ = 0;          // miners that are not idle
  std::uint64_t consecutive_timeouts_ = 0;
  MinerIndex survivor_ = 0;  // only for speed: all_are_gone() begins with this miner
  std::set<std::pair<VirtualTime, MinerIndex>> finishing_;  // by Assignment::departs; empty without a grace
  PendingUpdates pending_;
  OwedWork owed_;
  WeightTree responsive_;  // see CheckerPool; empty without copies
  StepMatching steps_;
  std::vector<Gathered> gathered_;            // empty without copies
  std::size_t weighed_ = 0;                   // so many of those that have arrived
  Round affordable_;                          // updates of each miner
};

}  // namespace stakemine::protocol
