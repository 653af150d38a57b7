// SPDX-License-Identifier: Apache-2.0
/// Work by speed: the speeds by which allocation weights are multiplied, and the time that is lost if weights and
/// speeds differ.
#pragma once

#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/round_record.hpp"
#include "stakemine/protocol/workload.hpp"
#include "stakemine/stake/allocation_config.hpp"
#include "stakemine/stake/apportionment.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {
class TreeNetwork;
}  // namespace stakemine::network

namespace stakemine::protocol {

/// A measured speed is in shards per second, and comes from a miner's latest assignment. It must not depend on the size
/// of that assignment, or small ones would shrink further. So it counts only the time that each further shard costs:
/// its part of the computing that the miner reports, with all cores in use, and its way over the miner's link.
///
/// If miners hold the data, their assignments have fixed sizes, and all the time until the update arrived counts. If
/// the update is missing, twice the time waited counts. A miner that has not been measured has the median of the
/// others, or
/// 1. For the coordinator's thread.
///
/// A miner that gets no shards is not measured again. A random apportionment gives it some sooner or later. With any
/// other, its speed counts k + 1 times after k such rounds, up to the median of the miners that have worked. It is then
/// tried about as often as by chance.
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

  void run_begins(const RunInfo& /*run*/) override {}
  [[nodiscard]] bool observes(Round /*round*/) override { return !measured_.empty(); }
  void request_ended(const EndedRequest& request) override;
  void work_ended(const EndedWork& work) override;
  void serialize(Archive& archive) override;

 private:
  [[nodiscard]] std::vector<double> speeds() const;
  void raise_skipped(std::span<double> speeds) const;
  [[nodiscard]] double seconds_per_shard(const EndedWork& work) const;

  const Population& population_;
  const Workload& workload_;
  double shard_bits_ = 0;  // the mean size of a shard on the wire
  const network::TreeNetwork* tree_;
  std::vector<double> measured_;        // [miners] shards/s, 0 if not measured yet; empty if speeds are nominal
  std::vector<std::uint32_t> skipped_;  // [miners] offers since the latest shards; empty if not needed
};

/// Returns max(weight share / speed) − 1 / Σ speed, over the nominal speeds of the miners with a positive weight. This
/// is the time by which one flop, divided by these weights, takes longer than divided by speed. O(n).
[[nodiscard]] double mismatch_s_per_flop(const Population& population, std::span<const std::uint64_t> weights);
/// The same in seconds for the true work of each miner, if shards differ in length. \param plan one update per miner.
[[nodiscard]] double mismatch_s_of_plan(const Population& population, const Workload& workload, const WorkPlan& plan);

}  // namespace stakemine::protocol
