// SPDX-License-Identifier: Apache-2.0
/// Decides who may work. Both coordinators and all stages ask here.
///
/// A miner is *admitted* unless it is in jail, has less than the minimum stake, or has lost the stake by which it
/// would get work or by which its updates would count. It is *present* unless it has left (network::WhenDown::leave).
/// The coordinator does not know about crashes and pauses, so such a miner is present.
#pragma once

#include "stakemine/incentive/payroll.hpp"
#include "stakemine/network/availability.hpp"
#include "stakemine/protocol/assigner.hpp"
#include "stakemine/protocol/reputations.hpp"

#include "protocol/miner_speeds.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// The admitted miners at one moment.
struct Attendance {
  bool some_have_left = false;
  bool all_have_left = false;
  VirtualTime first_return = kNever;  ///< of those that have left
};

/// For the coordinator's thread. The times in calls must not decrease. If nobody can leave and no stake changes, it has
/// no memory and no pass over the miners.
class Presence {
 public:
  /// Everything that this refers to must outlive the run.
  struct Setup {
    const Population* population = nullptr;
    Assigner* assigner = nullptr;
    const incentive::Payroll* payroll = nullptr;
    network::Availability* availability = nullptr;  ///< null: no miner ever leaves
    bool own_data_count_by_stake = false;           ///< miners hold the data, and their updates count by stake
    MinerSpeeds* speeds = nullptr;                  ///< that multiply the weights; may be null
  };
  explicit Presence(const Setup& setup) : setup_(setup) {}

  [[nodiscard]] bool is_admitted(MinerIndex miner) const { return setup_.assigner->can_work(miner); }
  [[nodiscard]] bool somebody_is_admitted() const;
  [[nodiscard]] bool miners_can_leave() const { return setup_.availability != nullptr; }
  [[nodiscard]] bool has_left(MinerIndex miner, VirtualTime now) const {
    return miners_can_leave() && setup_.availability->has_left(miner, now);
  }
  [[nodiscard]] bool may_work(MinerIndex miner, VirtualTime now) const {
    return is_admitted(miner) && !has_left(miner, now);
  }
  /// When the miner comes back from its current or next absence; kNever if it has none or stays away.
  [[nodiscard]] VirtualTime next_return(MinerIndex miner, VirtualTime now) const {
    return miners_can_leave() ? setup_.availability->next_return(miner, now) : kNever;
  }
  /// Removes the miners that may not work from the list.
  void keep_working(std::vector<MinerIndex>& miners, VirtualTime now) const;
  /// keep_working() also removes this miner, until the next call of assign().
  void set_aside(MinerIndex miner) {
    aside_.resize(setup_.population->size());
    aside_[miner] = 1;
  }

  /// The stakes that count, and who is excluded, by the payroll's accounts. Valid until the next call. O(n).
  [[nodiscard]] Assigner::Standing standing();

  struct Occasion {
    Round draw = 1;  ///< the round whose random numbers are used
    VirtualTime now{};
    const Reputations* reputations = nullptr;  ///< that affect the allocation; may be null
    BlockRunner runner{};
  };
  /// Gives work to the miners that may work. If all have left, gives it as if none had.
  void assign(const Occasion& occasion, WorkPlan& plan, Assignments& assignments);
  /// [miners] the weights of the last call of assign(); empty if they were the assigner's own.
  [[nodiscard]] std::span<const std::uint64_t> changed_weights() const {
    const auto of_clients = setup_.assigner->weights_of_clients();
    return of_clients.empty() ? std::span{weights_} : of_clients;
  }
  /// Counts the quotas of a round by its last assignment. Call it at its end, before stakes change.
  void count_quotas(Round round) const;
  /// As the last call of assign() found it.
  [[nodiscard]] const Attendance& attendance() const { return attendance_; }
  /// Saves or restores the last call of assign(), which an asynchronous run uses for several rounds.
  void serialize(Archive& archive);

 private:
  void take_attendance(VirtualTime now);

  Setup setup_;
  Attendance attendance_;
  std::vector<std::uint8_t> aside_;     // [miners] empty unless one is set aside
  std::vector<std::uint8_t> excluded_;  // [miners] empty unless a miner is excluded because it has lost its stake
  std::vector<std::uint8_t> absent_;    // [miners] empty unless some have left and others have not
  std::vector<std::uint64_t>
      weights_;  // [miners] of the last allocation, if absences, reputations or speeds changed them
};

}  // namespace stakemine::protocol
