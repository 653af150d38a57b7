// SPDX-License-Identifier: Apache-2.0
#include "protocol/work/miner_speeds.hpp"

#include "stakemine/core/running_sum.hpp"
#include "stakemine/network/tree_network.hpp"
#include "stakemine/stake/weighting.hpp"

#include <algorithm>
#include <cmath>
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

MinerSpeeds::MinerSpeeds(const Population& population, const Workload& workload, stake::SpeedSource source,
                         const stake::Apportionment& apportionment, const network::TreeNetwork* tree)
    : population_(population),
      workload_(workload),
      tree_(tree),
      measured_(source == stake::SpeedSource::measured ? population.size() : 0),
      skipped_(apportionment.is_random() ? 0 : measured_.size()) {
  constexpr double kBitsPerByte = 8;
  if (measured_.empty() || !workload.shards_of_miners().empty()) return;
  const std::uint64_t bytes = workload.assignment_bytes({0, workload.shards()}) - workload.assignment_bytes({});
  shard_bits_ = kBitsPerByte * static_cast<double>(bytes) / static_cast<double>(workload.shards());
}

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
                .began = assignments.began[index],
                .done = (assignments.really_done.empty() ? assignments.done : assignments.really_done)[index],
                .arrived = arrival,
                .ended = request.ended});
  }
}

double MinerSpeeds::seconds_per_shard(const EndedWork& work) const {
  constexpr double kShortestS = 1e-9;
  const auto shards = static_cast<double>(work.shards);
  const double cores = population_.groups[population_.group[work.miner]].host.cores;
  double compute_s = seconds(work.done - work.began) / (cores * std::ceil(shards / cores));
  // A training with a fixed number of steps does not take longer on more shards.
  if (!workload_.parameters().empty())
    if (const double flops = workload_.flops(work.miner, {0, std::min(work.shards, workload_.shards())}); flops > 0)
      compute_s *= shards * workload_.flops(work.miner, {0, 1}) / flops;
  return std::max(kShortestS, compute_s + shard_bits_ / population_.bandwidth_bps[work.miner]);
}

void MinerSpeeds::work_ended(const EndedWork& work) {
  const auto since_sent_s = [&](VirtualTime time) { return seconds(std::max(Duration{1}, time - work.sent)); };
  const double time_s = work.arrived == kNever ? 2 * since_sent_s(work.ended) : since_sent_s(work.arrived);
  const bool has_report = work.arrived != kNever && work.shards > 0 && workload_.shards_of_miners().empty();
  measured_[work.miner] = has_report ? 1 / seconds_per_shard(work) : static_cast<double>(work.shards) / time_s;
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
