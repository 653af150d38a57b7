// SPDX-License-Identifier: Apache-2.0
#include "protocol/miner_speeds.hpp"

#include "stakemine/core/running_sum.hpp"
#include "stakemine/network/tree_network.hpp"
#include "stakemine/stake/weighting.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

// Products of speeds and weights, and their sums, stay finite.
constexpr double kFastestSpeed = 1e250;

double median_of_measured(std::vector<double> speeds) {
  std::erase(speeds, 0.0);
  if (speeds.empty()) return 1;
  const auto upper = speeds.begin() + std::ssize(speeds) / 2;
  std::nth_element(speeds.begin(), upper, speeds.end());
  return speeds.size() % 2 == 1 ? *upper : (*std::max_element(speeds.begin(), upper) + *upper) / 2;
}

double excess_time(double as_divided, double by_speed) {
  constexpr double kRounding = 1e-12;
  return as_divided > by_speed * (1 + kRounding) ? as_divided - by_speed : 0;
}

}  // namespace

MinerSpeeds::MinerSpeeds(const Population& population, stake::SpeedSource source,
                         const stake::Apportionment& apportionment, const network::TreeNetwork* tree)
    : population_(population),
      tree_(tree),
      measured_(source == stake::SpeedSource::measured ? population.size() : 0),
      skipped_(apportionment.is_random() ? 0 : measured_.size()) {}

void MinerSpeeds::serialize(Archive& archive) {
  archive(measured_);
  if (!skipped_.empty()) archive(skipped_);
}

void MinerSpeeds::raise_skipped(std::span<double> speeds) const {
  if (std::ranges::all_of(skipped_, [](std::uint32_t rounds) { return rounds == 0; })) return;
  std::vector<double> of_workers;
  for (std::size_t miner = 0; miner < skipped_.size(); ++miner)
    if (skipped_[miner] == 0) of_workers.push_back(measured_[miner]);
  const double usual = median_of_measured(std::move(of_workers));
  for (std::size_t miner = 0; miner < skipped_.size(); ++miner)
    if (measured_[miner] > 0 && measured_[miner] < usual)
      speeds[miner] = std::min(usual, measured_[miner] * (1.0 + skipped_[miner]));
}

std::vector<double> MinerSpeeds::speeds() const {
  std::vector<double> speeds = measured_;
  if (std::ranges::find(speeds, 0.0) != speeds.end()) std::ranges::replace(speeds, 0.0, median_of_measured(speeds));
  if (!speeds.empty()) return speeds;
  speeds.resize(population_.size());
  for (MinerIndex miner = 0; miner < speeds.size(); ++miner)
    speeds[miner] = std::min(kFastestSpeed, population_.nominal_speed_flops(miner));
  return speeds;
}

void MinerSpeeds::offer_work(std::span<const std::uint64_t> weights) {
  for (std::size_t miner = 0; miner < skipped_.size(); ++miner)
    if (weights[miner] > 0) ++skipped_[miner];
}

void MinerSpeeds::weigh(std::span<std::uint64_t> weights) const {
  std::vector<double> products = speeds();
  raise_skipped(products);
  for (std::size_t miner = 0; miner < products.size(); ++miner) products[miner] *= static_cast<double>(weights[miner]);
  stake::round_weights(products, weights);
}

void MinerSpeeds::request_ended(const EndedRequest& request) {
  const Assignments& assignments = request.assignments;
  for (std::size_t index = 0; index < request.responses.arrivals.size(); ++index) {
    const std::size_t first = assignments.first_update_of(index);
    std::uint64_t shards = 0;
    for (std::size_t update = first; update < assignments.end_of(index); ++update)
      shards += request.plan.shards[update].count;
    VirtualTime arrival = request.responses.arrivals[index];
    if (tree_ != nullptr && arrival != kNever) arrival = request.sent + tree_->response_times()[index];
    work_ended({.miner = request.plan.miner[first],
                .shards = shards,
                .sent = request.sent,
                .arrived = arrival,
                .ended = request.ended});
  }
}

void MinerSpeeds::work_ended(const EndedWork& work) {
  const auto since_sent_s = [&](VirtualTime time) { return seconds(std::max(Duration{1}, time - work.sent)); };
  const double time_s = work.arrived == kNever ? 2 * since_sent_s(work.ended) : since_sent_s(work.arrived);
  measured_[work.miner] = static_cast<double>(work.shards) / time_s;
  if (!skipped_.empty()) skipped_[work.miner] = 0;
}

double mismatch_s_of_plan(const Population& population, const Workload& workload, const WorkPlan& plan) {
  RunningSum total_flop, total_speed;
  double slowest_s = 0;
  for (std::size_t update = 0; update < plan.size(); ++update) {
    const MinerIndex miner = plan.miner[update];
    const double flop = workload.flops(miner, plan.shards[update]), speed = population.nominal_speed_flops(miner);
    total_flop.add(flop);
    total_speed.add(speed);
    slowest_s = std::max(slowest_s, flop / speed);
  }
  return excess_time(slowest_s, total_flop.value() / total_speed.value());
}

double mismatch_s_per_flop(const Population& population, std::span<const std::uint64_t> weights) {
  RunningSum total_weight, total_speed;
  double slowest = 0;  // the largest weight per speed
  for (MinerIndex miner = 0; miner < weights.size(); ++miner) {
    if (weights[miner] == 0) continue;
    const double weight = static_cast<double>(weights[miner]), speed = population.nominal_speed_flops(miner);
    total_weight.add(weight);
    total_speed.add(speed);
    slowest = std::max(slowest, weight / speed);
  }
  if (slowest == 0) return 0;
  return excess_time(slowest / total_weight.value(), 1 / total_speed.value());
}

}  // namespace stakemine::protocol
