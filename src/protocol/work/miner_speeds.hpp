// SPDX-License-Identifier: Apache-2.0
/// Work by speed: the speeds by which allocation weights are multiplied.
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
/// round, or in an asynchronous run from the latest one. It must not depend on their sizes, or small ones would shrink
/// further. So it counts only the time that each further shard costs: its part of the computing that the miner
/// reports, with all cores in use, and its way over the miner's link.
///
/// If miners hold the data, their assignments have fixed sizes, and all the time until the update arrived counts. If
/// the update is missing, twice the time waited counts, but this never raises a speed. A miner that has not been
/// measured has the median of the others, or 1. For the coordinator's thread.
///
/// A miner that gets no shards is not measured again. A random apportionment gives it some sooner or later. With any
/// other, its speed counts k + 1 times after k such rounds, up to the median of the miners that have worked. It is then
/// tried about as often as by chance.
///
/// A cheat may answer without computing. So once work of a miner was rejected, only work that passes a check can raise
/// its speed. Until then, it counts as no faster than before, and than the median of the miners that were not caught.
class MinerSpeeds final : public WorkObserver {
 public:
  /// \param population, workload must outlive this. \param source is not `none`. \param tree if there is one, each
  /// miner's aggregator measures the time until its update arrives.
  MinerSpeeds(const Population& population, const Workload& workload, stake::SpeedSource source,
              const stake::Apportionment& apportionment, const network::TreeNetwork* tree = nullptr);

  /// Multiplies each of the weights [miners] by the miner's speed. Positive weights stay positive. O(n).
  void weigh(std::span<std::uint64_t> weights) const;
  /// Tells by which weights [miners] a round's shards were divided, before they are sent.
  void offer_work(std::span<const std::uint64_t> weights);

  struct Assignment {
    EndedWork work;
    std::span<const ShardRange> ranges;
    bool is_on_one_core = false;
    bool is_cut_off = false;  ///< It was no longer needed, and counts only if the miner has delivered nothing.
  };
  /// Adds an assignment to those since offer_work(). It takes effect with update_speeds().
  void add(const Assignment& assignment);
  /// O(n).
  void update_speeds();
  /// Measures a miner by this assignment alone.
  void measure(const Assignment& assignment);
  /// The miner's latest work was rejected.
  void reject(MinerIndex miner);
  /// It has passed a check.
  void confirm(MinerIndex miner);

  void run_begins(const RunInfo& /*run*/) override {}
  [[nodiscard]] bool observes(Round /*round*/) override { return !measured_.empty(); }
  void request_ended(const EndedRequest& request) override;
  void work_ended(const EndedWork& /*work*/) override {}  // It lacks the ranges; see add() and measure().
  void serialize(Archive& archive) override;

 private:
  struct Sample {
    double shards = 0, time_s = 0;
  };
  struct Tally {
    Sample arrived{}, missing{}, cut_off{};
    double earlier_speed = 0;
  };

  struct Doubt {
    double most_speed = HUGE_VAL;
    bool is_caught = false;  // and has passed no check since

    void serialize(Archive& archive) { archive(most_speed, is_caught); }
  };

  [[nodiscard]] std::vector<double> speeds() const;
  void limit_doubted(std::span<double> speeds) const;
  void raise_skipped(std::span<double> speeds) const;
  /// The shards of mean length that all cores together could compute in the time that the assignment needs.
  [[nodiscard]] double load_of(const Assignment& assignment) const;
  [[nodiscard]] Sample sample_of(const Assignment& assignment) const;
  /// \param usual the limit for a miner that has never been measured and has delivered nothing; 0: none.
  [[nodiscard]] double speed_of(MinerIndex miner, double usual) const;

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
