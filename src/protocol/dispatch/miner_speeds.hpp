// SPDX-License-Identifier: Apache-2.0
/// Estimates the miners' speeds, by which their weights are multiplied when work is allocated by speed.
#pragma once

#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/round_record.hpp"
#include "stakemine/protocol/workload.hpp"
#include "stakemine/stake/allocation_config.hpp"
#include "stakemine/stake/apportionment.hpp"

#include <cmath>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {
class TreeNetwork;
}  // namespace stakemine::network

namespace stakemine::protocol {

/// A measured speed is in shards of the mean length per second. It comes from all assignments of the miner's latest
/// round, or from its latest assignment in an asynchronous run. The estimate must not depend on the size of an
/// assignment, because small assignments would then shrink further. So it counts only the marginal time of a shard: the
/// reported computing time with all cores in use, plus the transfer time on the miner's link.
///
/// If miners hold the data, their assignments have fixed sizes, and the whole time until the update arrives counts. A
/// missing update counts as twice the time waited, but never raises a speed. A miner that has not been measured gets
/// the median speed of the others, or 1 if there are none.
///
/// A miner that gets no shards cannot be measured again. A random apportionment gives it shards sooner or later. Under
/// any other apportionment, its speed is multiplied by k + 1 after k rounds without shards, up to the median of the
/// miners that have worked. It is then tried about as often as under a random apportionment.
///
/// A cheat may respond without computing, and so look fast. Once a miner's work has been rejected, only work that
/// passes a check can therefore raise its speed. Until then, the speed is capped by its earlier value, and by the
/// median of the miners that were not caught.
///
/// Only the coordinator's thread may use this class.
class MinerSpeeds final : public WorkObserver {
 public:
  /// \param population, workload must outlive this. \param source is not `none`. \param tree if there is one, each
  /// miner's aggregator measures the time until its update arrives.
  MinerSpeeds(const Population& population, const Workload& workload, stake::SpeedSource source,
              const stake::Apportionment& apportionment, const network::TreeNetwork* tree = nullptr);

  /// Multiplies each of the weights [miners] by the miner's speed. Positive weights stay positive. O(n).
  void weigh(std::span<std::uint64_t> weights) const;
  /// Starts the measurements of a round. Call it with the allocation's weights [miners], before the shards are sent.
  void offer_work(std::span<const std::uint64_t> weights);

  struct Assignment {
    EndedWork work;
    std::span<const ShardRange> ranges;
    bool is_on_one_core = false;
    bool is_cut_off = false;  ///< It was no longer needed, and counts only if the miner has delivered nothing.
  };
  /// Adds an assignment to the round's measurements. The speeds change only with update_speeds().
  void add(const Assignment& assignment);
  /// Computes all speeds from the round's measurements, in O(n).
  void update_speeds();
  /// Measures a miner by this assignment alone.
  void measure(const Assignment& assignment);
  /// Caps the miner's speed, because its latest work was rejected.
  void reject(MinerIndex miner);
  /// Moves the cap to the miner's measured speed, because its work has passed a check.
  void confirm(MinerIndex miner);

  void run_begins(const RunInfo& /*run*/) override {}
  [[nodiscard]] bool observes(Round /*round*/) override { return !measured_.empty(); }
  /// Measures the speeds from all assignments of a request without chunks.
  void request_ended(const EndedRequest& request) override;
  void work_ended(const EndedWork& /*work*/) override {}  // It lacks the ranges; see add() and measure().
  void serialize(Archive& archive) override;

 private:
  struct Sample {
    double shards = 0;
    double time_s = 0;
  };
  struct Tally {
    Sample arrived{};          // the sum of the assignments whose updates have arrived
    Sample missing{};          // the sum of those whose updates have not
    Sample cut_off{};          // the longest of those that were no longer needed
    double earlier_speed = 0;  // before these assignments; 0 if it was not measured
  };

  struct Doubt {
    double most_speed = HUGE_VAL;  // the cap on the miner's speed
    bool is_caught = false;        // and has passed no check since

    void serialize(Archive& archive) { archive(most_speed, is_caught); }
  };

  /// Returns the nominal or the measured speed of each miner. A miner that has not been measured gets the median.
  [[nodiscard]] std::vector<double> speeds() const;
  /// Applies each miner's cap, and then limits the caught miners to the median of the others.
  void limit_doubted(std::span<double> speeds) const;
  /// Raises the speeds of the miners that have had no shards, up to the median of those that have worked.
  void raise_skipped(std::span<double> speeds) const;
  /// The shards of mean length that all cores together could compute in the time that the assignment needs.
  [[nodiscard]] double load_of(const Assignment& assignment) const;
  /// Returns the shards and the time with which an assignment counts towards its miner's speed.
  [[nodiscard]] Sample sample_of(const Assignment& assignment) const;
  /// Returns the speed that the miner's arrived updates show. At least one must have arrived.
  [[nodiscard]] double speed_of_arrived(MinerIndex miner) const;
  /// Estimates the miner's speed from its tally.
  /// \param cap_if_new limits a miner that has never been measured and has delivered nothing; 0 means no cap.
  [[nodiscard]] double speed_of(MinerIndex miner, double cap_if_new) const;

  const Population& population_;
  const Workload& workload_;
  double shard_bits_ = 0;  // the mean size of a shard on the wire
  const network::TreeNetwork* tree_;
  std::vector<double> measured_;        // [miners] shards/s, 0 if not measured yet; empty if speeds are nominal
  std::vector<Tally> tallies_;          // [miners] of the current round
  std::vector<Doubt> doubts_;           // [miners]; empty until work is rejected
  std::vector<std::uint32_t> skipped_;  // [miners] offers since the latest shards; empty if not needed
};

}  // namespace stakemine::protocol
