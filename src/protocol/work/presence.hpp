// SPDX-License-Identifier: Apache-2.0
/// Decides who may work. Both coordinators and all stages ask here.
///
/// A miner is *admitted* unless it is in jail, has less than the minimum stake, or has lost the stake by which it
/// would get work or by which its updates would count. It is *present* unless it has left (network::WhenDown::leave).
/// The coordinator does not know about crashes and pauses, so such a miner is present.
#pragma once

#include "stakemine/incentive/payroll.hpp"
#include "stakemine/network/availability.hpp"
#include "stakemine/network/message_faults.hpp"
#include "stakemine/protocol/assigner.hpp"
#include "stakemine/protocol/reputations.hpp"

#include "protocol/work/miner_speeds.hpp"
#include "protocol/work/scheduler.hpp"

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

/// A time for which a miner has crashed or left.
struct Absence {
  VirtualTime fails = kNever, back = kNever;
  VirtualTime known = kNever;  ///< when the miner's goodbye, or else the notice of its return, reaches the coordinator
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
    bool notices_leave = false;                     ///< as in ProtocolConfig
    /// All outages, if miners announce their return from a crash; else null. Presence makes its own copy.
    const network::Availability* announced = nullptr;
    network::MessageFaults* messages = nullptr;  ///< whose partitions delay such a notice; may be null
    MinerSpeeds* speeds = nullptr;               ///< that multiply the weights; may be null
    Scheduler* scheduler = nullptr;              ///< has the last word on the weights; may be null
  };
  explicit Presence(const Setup& setup) : setup_(setup) {
    if (setup.announced != nullptr) outages_ = *setup.announced;
  }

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
  /// Whether all miners were away or in jail at the latest plan. Only then does a round without work wait.
  [[nodiscard]] bool nobody_can_work() const { return attendance_.all_have_left || !somebody_is_admitted(); }
  /// Removes the miners that may not work from the list.
  void keep_working(std::vector<MinerIndex>& miners, VirtualTime now) const;
  /// Whether the miner has left within this period, and is back at its end.
  [[nodiscard]] bool has_returned(MinerIndex miner, const network::Outage& period) const {
    return miners_can_leave() &&
           setup_.availability->down_at(miner, network::WhenDown::leave, period.from) < period.until &&
           !has_left(miner, period.until);
  }
  /// Whether the miner has left, and would take part in the round otherwise.
  [[nodiscard]] bool may_join(MinerIndex miner, VirtualTime now) const {
    return has_left(miner, now) && setup_.assigner->weights()[miner] > 0 &&
           setup_.assigner->weights_of_clients().empty() &&
           (setup_.scheduler == nullptr || setup_.scheduler->weight(miner) > 0);
  }
  /// The miners that may get further work in this round, except `busy`, the largest stake first. O(n log n).
  /// \param busy ascending. \param tie_seed orders equal stakes.
  [[nodiscard]] std::vector<MinerIndex> idle_miners(std::span<const MinerIndex> busy, VirtualTime now,
                                                    std::uint64_t tie_seed) const;
  /// If all admitted miners have left, when the first comes back, or kNever. Otherwise `now`. O(n).
  [[nodiscard]] VirtualTime first_present(VirtualTime now) const;

  [[nodiscard]] bool notices_leave() const { return setup_.notices_leave; }
  /// When the goodbye of a miner's first leave at or after `from` reaches the coordinator; kNever if there is none.
  [[nodiscard]] VirtualTime leave_known_at(MinerIndex miner, VirtualTime from) const;
  /// The same if the coordinator then stops waiting for the miner; else kNever.
  [[nodiscard]] VirtualTime given_up_at(MinerIndex miner, VirtualTime from) const {
    return setup_.notices_leave ? leave_known_at(miner, from) : kNever;
  }
  /// Whether next_absence() can find any.
  [[nodiscard]] bool miners_can_fail() const { return outages_.has_value(); }
  /// The miner's first absence at or after `from`.
  [[nodiscard]] Absence next_absence(MinerIndex miner, VirtualTime from);

  /// The stakes that count, and who is excluded, by the payroll's accounts. Valid until the next call. O(n).
  [[nodiscard]] Assigner::Standing standing();

  struct Occasion {
    Round draw = 1;  ///< the round whose random numbers are used
    VirtualTime now{};
    const Reputations* reputations = nullptr;  ///< that affect the allocation; may be null
    BlockRunner runner{};
    Round round = draw;
    std::span<const double> scores{};  ///< [miners] the reputations that a policy sees; may be empty
  };
  /// Gives work to the miners that may work. If all have left, gives it as if none had.
  void assign(const Occasion& occasion, WorkPlan& plan, Assignments& assignments);
  /// [miners] the weights of the last call of assign(); empty if they were the assigner's own.
  [[nodiscard]] std::span<const std::uint64_t> changed_weights() const {
    const auto of_clients = setup_.assigner->weights_of_clients();
    return of_clients.empty() ? std::span{weights_} : of_clients;
  }
  /// [miners] the weights of the last call of assign().
  [[nodiscard]] std::span<const std::uint64_t> weights() const {
    return changed_weights().empty() ? setup_.assigner->weights() : changed_weights();
  }

  /// Notes that a round has ended with the last assignment. O(1), as one assignment may serve many rounds.
  void end_round(Round round);
  /// Gives the quotas of those rounds to the assigner. Call it before that is reweighed, saved or read. O(n).
  void count_quotas();
  /// As the last call of assign() found it.
  [[nodiscard]] const Attendance& attendance() const { return attendance_; }
  /// Saves or restores the last call of assign(), which an asynchronous run uses for several rounds.
  void serialize(Archive& archive);

 private:
  void take_attendance(VirtualTime now);
  [[nodiscard]] Duration latency(MinerIndex miner) const;

  Setup setup_;
  Attendance attendance_;
  Round first_uncounted_ = 0, uncounted_ = 0;  // rounds whose quotas the assigner lacks
  std::optional<network::Availability> outages_;
  std::vector<std::uint8_t> excluded_;  // [miners] empty unless a miner is excluded because it has lost its stake
  std::vector<std::uint8_t> absent_;    // [miners] empty unless some have left and others have not
  std::vector<std::uint64_t>
      weights_;  // [miners] of the last allocation, if absences, reputations or speeds changed them
};

}  // namespace stakemine::protocol
