// SPDX-License-Identifier: Apache-2.0
/// The assignments in transit of an asynchronous run. A miner works on the shards that the plan gives it repeatedly,
/// each time with the latest model. The plan changes if stakes change, and if miners leave or come back.
#pragma once

#include "stakemine/engine/scatter_gather.hpp"
#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/round_state.hpp"

#include "protocol/run_parts.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::protocol {

/// An update is computed when its assignment is sent, because the model may change before the update arrives. The
/// aggregation rule combines K updates α·s(δ_k)·g_k, where g_k is what miner k computed and δ_k its staleness. (Xie et
/// al. 2019 mix models, (1 − α) x + α x_k. This is the same step if x_k is compared with the model from which it
/// started, as Nguyen et al. 2022 do.)
///
/// Each miner that has ever been in a plan has a *slot*. The slots of the first plan have the indices of its updates.
class InFlightWork {
 public:
  /// \param parts must outlive this.
  explicit InFlightWork(RunParts& parts);

  /// Takes the first plan. All of its slots are idle.
  void begin(WorkPlan plan);
  /// It never changes, so the miners' threads may read it.
  [[nodiscard]] const WorkPlan& first_plan() const { return first_plan_; }
  /// Uses another plan for all further assignments. \param plan has each miner at most once, ascending. \return its
  /// idle slots.
  [[nodiscard]] std::vector<std::size_t> change_plan(WorkPlan plan);

  [[nodiscard]] std::size_t slot_of(MinerIndex miner) const;
  [[nodiscard]] MinerIndex miner(std::size_t slot) const { return slots_[slot].miner; }
  /// The shards that the plan gives the slot's miner; nothing if it is not in the plan.
  [[nodiscard]] std::optional<ShardRange> planned_shards(std::size_t slot) const;
  /// Returns the shards of the slot's latest assignment.
  [[nodiscard]] ShardRange shards(std::size_t slot) const { return slots_[slot].shards; }
  [[nodiscard]] VirtualTime sent_at(std::size_t slot) const { return slots_[slot].sent_at; }

  /// Computes the update of an assignment of the planned shards that is being sent now. \param item has its tag and its
  /// slot. \param finished_rounds number of rounds that the run has finished.
  void compute_update(const engine::ScatterItem& item, std::uint64_t finished_rounds, VirtualTime now);
  /// The slot gets no work until the plan changes, and no response is awaited from it.
  void make_idle(std::size_t slot);
  [[nodiscard]] bool all_are_idle() const { return busy_ == 0; }

  /// Whether the miner's current assignment has this tag. If not, the assignment has timed out.
  [[nodiscard]] bool is_awaited(const engine::ScatterItem& item) const { return slots_[item.index].tag == item.tag; }
  /// The time limit for the response to an assignment doubles after each consecutive timeout, up to three years.
  /// Otherwise, assignments that are sent again and again could fill a slow link, and none would ever arrive in time.
  [[nodiscard]] Duration time_limit(std::size_t slot, Duration deadline) const;
  /// Returns why the run should end: after very many consecutive timeouts of all miners, it never would if no miner can
  /// respond any more. Empty: it should go on.
  [[nodiscard]] std::string count_timeout(std::size_t slot);

  /// Stores the update of an assignment whose response has arrived.
  void take(std::size_t slot, std::uint64_t finished_rounds);
  /// Whether enough updates have arrived for a round.
  [[nodiscard]] bool is_complete() const { return arrived_.size() >= config_.buffer; }
  /// Moves the stored updates into the round, sorted by miner, and records their staleness.
  void fill(RoundState& round);

 private:
  struct Slot {
    std::uint64_t tag = 0, finished_rounds = 0;
    VirtualTime sent_at{};
    ShardRange shards{};
    MinerIndex miner = 0;
    std::uint16_t timeouts = 0;  // since its last response, up to a limit
    bool is_idle = true;
  };
  struct Arrived {
    MinerIndex miner = 0;
    ShardRange shards;
    std::uint64_t staleness = 0;
    std::optional<double> reported_samples;
    std::vector<double> update;
    std::vector<double> true_update;  // empty unless the miner is an attacker and updates are verified
  };

  [[nodiscard]] std::optional<std::size_t> find_slot(MinerIndex miner) const;
  void fill_true_updates(RoundState& round) const;

  RunParts& parts_;
  AsynchronousConfig config_;
  std::unique_ptr<Staleness> staleness_;
  IndexRange own_miners_;  // other ranks compute the updates of the others
  WorkPlan first_plan_;
  std::optional<WorkPlan> changed_plan_;
  std::vector<Slot> slots_;
  std::map<MinerIndex, std::size_t> later_slots_;            // of miners that are not in the first plan
  Matrix updates_;                                           // [slots, parameters]
  std::map<std::size_t, std::vector<double>> true_updates_;  // by slot, as in Arrived
  std::vector<Arrived> arrived_;                             // updates of the next round
  std::size_t busy_ = 0;                                     // slots that are not idle
  std::uint64_t consecutive_timeouts_ = 0;
};

}  // namespace stakemine::protocol
