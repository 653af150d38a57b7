// SPDX-License-Identifier: Apache-2.0
/// Divides the time of a round among its causes, from its beginning onwards. Each moment gets exactly one cause.
#pragma once

#include "stakemine/protocol/round_record.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Says what a round waits for until some time.
struct Stretch {
  WaitKind kind = WaitKind::coordinator;
  VirtualTime until{};
  std::optional<MinerIndex> miner{};
  WorkOutcome missing = WorkOutcome::lost;  ///< the cause of a timeout
  Duration lag{};                           ///< as for WaitTally::add_lag
  std::optional<std::uint32_t> cut{};       ///< the config's entry whose cut has caused a timeout (network::FirstCut)
};

class WaitTally {
 public:
  void begin(VirtualTime now);
  /// All time before this has its cause.
  [[nodiscard]] VirtualTime covered() const { return covered_; }

  /// The following stretches and work belong to an assignment with this purpose.
  void set_purpose(WorkPurpose purpose) { purpose_ = purpose; }
  /// Adds the part of the stretch that lies after covered().
  void extend(const Stretch& stretch);
  /// The same for a time in which no miner can take work.
  void extend_without_miners(VirtualTime until);
  /// The same for the set-up of a miner, which counts as a download.
  void extend_for_setup(MinerIndex miner, VirtualTime until);
  /// The same for the time that other transfers add on this link.
  void extend_on_link(std::string link, VirtualTime until);
  /// Blames this link for some of the time that extend() adds as `shared_link`.
  void name_link(std::string link, Duration time);
  /// Returns the total time of the kind `upload` so far.
  [[nodiscard]] Duration uploads() const { return uploads_; }
  /// Records that this part of it was for downloads from a store.
  void count_fetch(Duration time) { fetches_ += time; }
  /// Records that this part of it was for a direct exchange among miners.
  void count_exchange(Duration time) { exchanges_ += time; }
  /// Counts an assignment on the critical path. The miner of the last call becomes the round's `miner`.
  void add_work(MinerIndex miner, std::uint64_t shards, double flop);
  /// In one wait of the round, this miner has responded so long after all others.
  void add_lag(MinerIndex miner, Duration lag);

  /// Returns the waits since begin(). \param factor multiplies all times, to turn them into real seconds.
  [[nodiscard]] RoundWaits finish(double factor);
  /// The parts of the waits that finish() has last returned, ordered by kind and miner.
  [[nodiscard]] std::span<const WaitShare> shares() const { return merged_; }

 private:
  struct Cause {
    WaitKind kind = WaitKind::coordinator;
    std::optional<MinerIndex> miner{};
    WorkPurpose purpose = WorkPurpose::work;
    WorkOutcome missing = WorkOutcome::lost;
    std::optional<std::uint32_t> cut{};

    auto operator<=>(const Cause&) const = default;
  };
  /// A part of the round's time that has one cause.
  struct Share {
    Cause cause;
    Duration time{};
    double work_flop = 0;
  };

  void add_share(const Share& share);
  /// Sorts the shares, and writes the total of each cause to `merged_`.
  void merge_shares(double factor);
  /// Writes the time of each kind to `waits_`, together with the miner that has the most of it.
  void fill_parts(double factor);

  VirtualTime began_{}, covered_{};
  RoundWaits waits_;
  WorkPurpose purpose_ = WorkPurpose::work;
  std::vector<Share> shares_;
  std::vector<WaitShare> merged_;
  std::vector<std::pair<std::string, Duration>> links_;  // the name of each link, and the delay that it has caused
  std::map<MinerIndex, Duration> lags_;
  Duration absent_{}, longest_timeout_{}, retries_{}, setups_{};
  Duration uploads_{}, fetches_{}, exchanges_{};
};

}  // namespace stakemine::protocol
