// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/miner_speeds.hpp"

#include "stakemine/network/tree_network.hpp"
#include "stakemine/stake/weighting.hpp"

#include "protocol/dispatch/shard_lengths.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::protocol {
namespace {

// This limit keeps the products of speeds and weights, and their sums, finite.
constexpr double kFastestSpeed = 1e250;

double median_of_measured(std::vector<double> speeds) {
  std::erase(speeds, 0.0);
  if (speeds.empty()) return 1;
  const auto upper = speeds.begin() + std::ssize(speeds) / 2;
  std::nth_element(speeds.begin(), upper, speeds.end());
  return speeds.size() % 2 == 1 ? *upper : (*std::max_element(speeds.begin(), upper) + *upper) / 2;
}

}  // namespace

MinerSpeeds::MinerSpeeds(const Population& population, const Workload& workload, stake::SpeedSource source,
                         const stake::Apportionment& apportionment, const network::TreeNetwork* tree)
    : population_(population),
      workload_(workload),
      tree_(tree),
      measured_(source == stake::SpeedSource::measured ? population.size() : 0),
      tallies_(measured_.size()),
      skipped_(apportionment.is_random() ? 0 : measured_.size()) {
  constexpr double kBitsPerByte = 8;
  if (measured_.empty() || !workload.shards_of_miners().empty()) return;
  const std::uint64_t bytes = workload.assignment_bytes({0, workload.shards()}) - workload.assignment_bytes({});
  shard_bits_ = kBitsPerByte * static_cast<double>(bytes) / static_cast<double>(workload.shards());
}

void MinerSpeeds::serialize(Archive& archive) {
  archive(measured_, doubts_);
  for (Tally& tally : tallies_) archive(tally.earlier_speed);  // An asynchronous update may still be rejected.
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

void MinerSpeeds::reject(MinerIndex miner) {
  if (measured_.empty()) return;
  doubts_.resize(measured_.size());
  const double earlier = tallies_[miner].earlier_speed;
  doubts_[miner] = {std::min(doubts_[miner].most_speed, earlier > 0 ? earlier : kFastestSpeed), true};
}

void MinerSpeeds::confirm(MinerIndex miner) {
  if (!doubts_.empty() && doubts_[miner].most_speed < HUGE_VAL) doubts_[miner] = {measured_[miner], false};
}

void MinerSpeeds::limit_doubted(std::span<double> speeds) const {
  std::vector<double> trusted;
  for (std::size_t miner = 0; miner < doubts_.size(); ++miner) {
    speeds[miner] = std::min(speeds[miner], doubts_[miner].most_speed);
    if (!doubts_[miner].is_caught) trusted.push_back(speeds[miner]);
  }
  const double usual = trusted.empty() ? std::ranges::min(speeds) : median_of_measured(std::move(trusted));
  for (std::size_t miner = 0; miner < doubts_.size(); ++miner)
    if (doubts_[miner].is_caught) speeds[miner] = std::min(speeds[miner], usual);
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
  for (std::size_t miner = 0; miner < tallies_.size(); ++miner) tallies_[miner] = {.earlier_speed = measured_[miner]};
  for (std::size_t miner = 0; miner < skipped_.size(); ++miner)
    if (weights[miner] > 0) ++skipped_[miner];
}

void MinerSpeeds::weigh(std::span<std::uint64_t> weights) const {
  std::vector<double> products = speeds();
  raise_skipped(products);
  if (!doubts_.empty()) limit_doubted(products);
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
    const EndedWork work{.miner = request.plan.miner[first],
                         .shards = shards,
                         .sent = request.sent,
                         .began = assignments.began[index],
                         .done = (assignments.really_done.empty() ? assignments.done : assignments.really_done)[index],
                         .arrived = arrival,
                         .ended = request.ended};
    add({.work = work, .ranges = std::span{request.plan.shards}.subspan(first, assignments.end_of(index) - first)});
  }
  update_speeds();
}

double MinerSpeeds::load_of(const Assignment& assignment) const {
  const double cores = population_.groups[population_.group[assignment.work.miner]].host.cores;
  const double used = assignment.is_on_one_core ? 1 : cores;
  const ShardAmounts* const lengths = unequal_work(workload_);
  if (lengths == nullptr) return cores * std::ceil(static_cast<double>(assignment.work.shards) / used);
  return cores *
         (work_of_busiest_core(*lengths, assignment.ranges, static_cast<std::uint64_t>(used)) / lengths->mean());
}

MinerSpeeds::Sample MinerSpeeds::sample_of(const Assignment& assignment) const {
  const EndedWork& work = assignment.work;
  const auto since_sent_s = [&](VirtualTime time) { return seconds(std::max(Duration{1}, time - work.sent)); };
  const auto shards = static_cast<double>(work.shards);
  const bool holds_data = !workload_.shards_of_miners().empty();
  if (work.arrived == kNever) return {holds_data ? shards : load_of(assignment), 2 * since_sent_s(work.ended)};
  if (holds_data) return {shards, since_sent_s(work.arrived)};
  double compute_s = seconds(work.done - work.began);
  // A training with a fixed number of steps does not take longer on more shards.
  if (!workload_.parameters().empty() && unequal_work(workload_) == nullptr)
    if (const double flops = workload_.flops(work.miner, {0, std::min(work.shards, workload_.shards())}); flops > 0)
      compute_s *= shards * workload_.flops(work.miner, {0, 1}) / flops;
  return {load_of(assignment), compute_s};
}

void MinerSpeeds::add(const Assignment& assignment) {
  if (measured_.empty()) return;
  const Sample sample = sample_of(assignment);
  Tally& tally = tallies_[assignment.work.miner];
  if (!skipped_.empty()) skipped_[assignment.work.miner] = 0;
  if (assignment.is_cut_off) {
    if (sample.time_s > tally.cut_off.time_s) tally.cut_off = sample;
    return;
  }
  Sample& sum = assignment.work.arrived == kNever ? tally.missing : tally.arrived;
  sum.shards += sample.shards;
  sum.time_s += sample.time_s;
}

// A missing update gives only an upper bound on the speed. That bound is far too high after a long shard or a short
// wait, so it may lower the estimate but never raises it.
double MinerSpeeds::speed_of(MinerIndex miner, double usual) const {
  constexpr double kShortestS = 1e-9;
  const auto& [arrived, missing, cut_off, earlier_speed] = tallies_[miner];
  if (arrived.shards > 0) {
    const double shard_s = arrived.time_s / arrived.shards + shard_bits_ / population_.bandwidth_bps[miner];
    const double speed =
        workload_.shards_of_miners().empty() ? 1 / std::max(kShortestS, shard_s) : arrived.shards / arrived.time_s;
    if (missing.shards == 0) return speed;
    return std::min(speed, (arrived.shards + missing.shards) / (arrived.shards / speed + missing.time_s));
  }
  const Sample& waited = missing.shards > 0 ? missing : cut_off;
  if (waited.shards == 0) return measured_[miner];
  const double speed = waited.shards / waited.time_s, limit = earlier_speed > 0 ? earlier_speed : usual;
  return limit > 0 ? std::min(speed, limit) : speed;
}

void MinerSpeeds::update_speeds() {
  std::vector<double> delivered;
  for (MinerIndex miner = 0; miner < tallies_.size(); ++miner)
    if (tallies_[miner].arrived.shards > 0) delivered.push_back(speed_of(miner, 0));
  const double usual = delivered.empty() ? 0 : median_of_measured(std::move(delivered));
  for (MinerIndex miner = 0; miner < tallies_.size(); ++miner) measured_[miner] = speed_of(miner, usual);
}

// Computing the median speed for each assignment would be too slow. The limit for a miner without a measurement is
// therefore its number of shards per time, regardless of their lengths and of idle cores.
void MinerSpeeds::measure(const Assignment& assignment) {
  if (measured_.empty()) return;
  const MinerIndex miner = assignment.work.miner;
  tallies_[miner] = {.earlier_speed = measured_[miner]};
  add(assignment);
  const double waited_s = tallies_[miner].missing.time_s;
  measured_[miner] = speed_of(miner, waited_s > 0 ? static_cast<double>(assignment.work.shards) / waited_s : 0);
}

}  // namespace stakemine::protocol
