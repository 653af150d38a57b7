// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/load_imbalance.hpp"

#include "stakemine/core/running_sum.hpp"

#include "protocol/dispatch/shard_lengths.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {
namespace {

// Returns by how much `longer` exceeds `shorter`, or 0 if it does so by no more than a rounding error.
double excess_time(double longer, double shorter) {
  constexpr double kRounding = 1e-12;
  return longer > shorter * (1 + kRounding) ? longer - shorter : 0;
}

// Compares the slowest miner's time with the times of an exact division of the work, by speed and by weight.
ImbalanceTimes imbalance_of_unequal_shards(const Population& population, const Workload& workload, const WorkPlan& plan,
                                           const ExactShares& shares) {
  RunningSum total_flop, total_speed;
  double slowest_s = 0;
  for (std::size_t update = 0; update < plan.size(); ++update) {
    const MinerIndex miner = plan.miner[update];
    const double flop = workload.flops(miner, plan.shards[update]);
    const double speed = population.nominal_speed_flops(miner);
    total_flop.add(flop);
    total_speed.add(speed);
    slowest_s = std::max(slowest_s, flop / speed);
  }
  const double by_speed_s = total_flop.value() / total_speed.value();
  const double by_weight_s = total_flop.value() * shares.by_weight_s;
  return {.mismatch_s = excess_time(slowest_s, by_speed_s), .rounding_s = excess_time(slowest_s, by_weight_s)};
}

// Whether the work of the updates adds up to that of all shards. With batches of a fixed size, it does not.
bool divides_work(const Workload& workload, const WorkPlan& plan, double work_flop) {
  RunningSum sum;
  for (std::size_t update = 0; update < plan.size(); ++update)
    sum.add(workload.flops(plan.miner[update], plan.shards[update]));
  return excess_time(sum.value(), work_flop) == 0 && excess_time(work_flop, sum.value()) == 0;
}

// Returns the largest load of a miner, as the number of its shards of mean work divided by its speed.
// \param work_flop is the work of all shards.
double largest_load_in_shards(const Population& population, const Workload& workload, const WorkPlan& plan,
                              double work_flop) {
  // Shards of real data have whole rows, so their work differs slightly even if they are meant to be equal.
  const bool has_real_data = workload.update_size() > 0;
  const bool weighs_by_work = has_real_data && divides_work(workload, plan, work_flop);
  const double mean_shard_flop = work_flop / static_cast<double>(workload.shards());
  double largest = 0;
  for (std::size_t update = 0; update < plan.size(); ++update) {
    const MinerIndex miner = plan.miner[update];
    auto shards = static_cast<double>(plan.shards[update].count);
    double relative_length = 1;  // the work of one of these shards, divided by that of the mean shard
    if (weighs_by_work && shards > 0)
      relative_length = workload.flops(miner, plan.shards[update]) / (shards * mean_shard_flop);
    if (!population.has_plain_hosts) {
      // Round the shards up to a multiple of the cores, because a core without a shard waits for the others.
      const double cores = population.groups[population.group[miner]].host.cores;
      shards = cores * std::ceil(shards / cores);
    }
    largest = std::max(largest, relative_length * shards / population.nominal_speed_flops(miner));
  }
  return largest;
}

}  // namespace

ExactShares exact_shares(const Population& population, std::span<const std::uint64_t> weights) {
  RunningSum total_weight, total_speed;
  double slowest = 0;  // the largest weight per speed
  for (MinerIndex miner = 0; miner < weights.size(); ++miner) {
    if (weights[miner] == 0) continue;
    const auto weight = static_cast<double>(weights[miner]);
    const double speed = population.nominal_speed_flops(miner);
    total_weight.add(weight);
    total_speed.add(speed);
    slowest = std::max(slowest, weight / speed);
  }
  if (slowest == 0) return {};  // No miner has a weight.
  return {.by_weight_s = slowest / total_weight.value(), .by_speed_s = 1 / total_speed.value()};
}

ImbalanceTimes imbalance_of(const Population& population, const Workload& workload, const WorkPlan& plan,
                            const ExactShares& shares) {
  if (unequal_work(workload) != nullptr) return imbalance_of_unequal_shards(population, workload, plan, shares);
  constexpr MinerIndex kFirstMiner = 0;
  const double work_flop = workload.flops(kFirstMiner, {.first = 0, .count = workload.shards()});
  if (work_flop == 0) return {};
  // Report no imbalance if the miners train for a fixed number of steps. Then one shard is as much work as all,
  // whatever the weights.
  const bool has_fixed_steps =
      workload.shards() > 1 && work_flop <= workload.flops(kFirstMiner, {.first = 0, .count = 1});
  if (has_fixed_steps) return {};
  // The times in `shares` are per flop of the round. Compute the same for the plan, which has whole shards: the slowest
  // miner's share of all shards, divided by its speed.
  const double shards_per_speed = largest_load_in_shards(population, workload, plan, work_flop);
  const double by_whole_shards_s = shards_per_speed / static_cast<double>(workload.shards());
  return {.mismatch_s = work_flop * excess_time(shares.by_weight_s, shares.by_speed_s),
          .rounding_s = work_flop * excess_time(by_whole_shards_s, shares.by_weight_s)};
}

}  // namespace stakemine::protocol
