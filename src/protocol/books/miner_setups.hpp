// SPDX-License-Identifier: Apache-2.0
/// Tracks how far each miner has come with its set-up, and how long its assignments have waited for that.
/// transport/setup_gate.hpp sends the messages.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/protocol/miner_setup.hpp"

#include "protocol/books/node_faults.hpp"
#include "protocol/protocol_run.hpp"

#include <cstdint>
#include <unordered_map>
#include <vector>

namespace stakemine::protocol {

/// Only the coordinator's thread may use this class.
class MinerSetups {
 public:
  /// \param run, faults must outlive this.
  MinerSetups(const MinerSetup& cost, const ProtocolSetup& run, const NodeFaults& faults);

  [[nodiscard]] std::size_t miners() const { return progress_.size(); }
  [[nodiscard]] Duration time() const { return duration_from_seconds(cost_.time_s); }
  /// Whether an assignment must wait. It need not if the miner was ready and is down now, which nobody knows yet.
  [[nodiscard]] bool is_needed(MinerIndex miner, VirtualTime now) const;
  /// Whether the latest set-up of some miner has ended by now.
  [[nodiscard]] bool has_any_ended(VirtualTime now) const;
  /// Returns the miner's first crash or leave since its latest set-up began, or kNever.
  [[nodiscard]] VirtualTime lost_at(MinerIndex miner) const { return progress_[miner].lost; }
  [[nodiscard]] bool is_back_from_failure(MinerIndex miner, VirtualTime now) const {
    return now >= lost_at(miner) && faults_.fails_at(miner, now) > now;
  }

  struct Download {
    MinerIndex miner = 0;
    std::uint64_t tag = 0;
    std::uint64_t bytes = 0;  ///< that the miner still lacks
    VirtualTime began{};
    Duration latency{};
    Duration alone{};  ///< its time without other transfers, including the latency
  };
  /// Begins the miner's set-up, or goes on with one that an earlier request has left unfinished.
  [[nodiscard]] Download begin(MinerIndex miner, VirtualTime now);
  /// Whether a download that has not arrived by now still can.
  [[nodiscard]] bool may_arrive(const Download& download, VirtualTime now) const;
  /// Whether the miner's report, which departs at this time, can reach the coordinator.
  [[nodiscard]] bool may_report(const Download& download, VirtualTime ready) const {
    return faults_.carry(download.miner, network::Direction::to_hub, download.tag, ready, download.latency) != kNever;
  }
  /// Returns when the miner is ready, or kNever if it fails before.
  [[nodiscard]] VirtualTime arrive(const Download& download, VirtualTime arrival);
  /// The miner keeps this share of a download that has not arrived.
  void keep_share(const Download& download, double share);

  /// A time in which the assignments of a miner were held back.
  struct Hold {
    enum class End : std::uint8_t { released, late, lost, cut_off };
    VirtualTime from{};
    VirtualTime until{};  ///< for a set-up that is late or lost: when it would have ended
    End end = End::released;
  };
  void clear_holds() { holds_.clear(); }
  void add_hold(MinerIndex miner, const Hold& hold) { holds_[miner].push_back(hold); }
  /// Returns the hold that an assignment of this time has met. If it has met none, the hold has no length.
  [[nodiscard]] Hold hold_at(MinerIndex miner, VirtualTime assigned) const;

  void serialize(Archive& archive) { archive(progress_); }

 private:
  struct Progress {
    std::uint64_t missing_bytes = 0;
    std::uint64_t attempts = 0;
    VirtualTime ready = kNever;  // is known once the download has arrived
    VirtualTime lost = kNever;

    void serialize(Archive& archive) { archive(missing_bytes, attempts, ready, lost); }
  };

  [[nodiscard]] Duration time_alone(MinerIndex miner, std::uint64_t bytes) const;

  MinerSetup cost_;
  const ProtocolSetup& run_;
  const NodeFaults& faults_;
  std::vector<Progress> progress_;                           // [miners]
  std::unordered_map<MinerIndex, std::vector<Hold>> holds_;  // of the latest request that had any
};

}  // namespace stakemine::protocol
