// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/miner_speeds.hpp"

#include "stakemine/stake/weighting.hpp"

#include "network/tree/tree_network.hpp"
#include "protocol/dispatch/shard_lengths.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::protocol {
namespace {

// This limit keeps the products of speeds and weights, and their sums, finite.
constexpr double kFastestSpeed = 1e250;

// Returns the median of the speeds that are not 0, or 1 if there is none.
double median_of_measured(std::vector<double> speeds) {
  std::erase(speeds, 0.0);
  if (speeds.empty()) return 1;
  const auto upper = speeds.begin() + std::ssize(speeds) / 2;
  std::nth_element(speeds.begin(), upper, speeds.end());
  if (speeds.size() % 2 == 1) return *upper;
  const auto lower = std::max_element(speeds.begin(), upper);
  return (*lower + *upper) / 2;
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
  const bool miners_hold_data = !workload.shards_of_miners().empty();
  if (measured_.empty() || miners_hold_data) return;
  // Find the mean size of a shard. An assignment without shards has only the model.
  const std::uint64_t bytes = workload.assignment_bytes({0, workload.shards()}) - workload.assignment_bytes({});
  shard_bits_ = kBitsPerByte * static_cast<double>(bytes) / static_cast<double>(workload.shards());
}

void MinerSpeeds::serialize(Archive& archive) {
  archive(measured_, doubts_);
  // Keep the earlier speeds too. An asynchronous update may still be rejected, and reject() needs them.
  for (Tally& tally : tallies_) archive(tally.earlier_speed);
  if (!skipped_.empty()) archive(skipped_);
}

void MinerSpeeds::raise_skipped(std::span<double> speeds) const {
  if (std::ranges::all_of(skipped_, [](std::uint32_t rounds) { return rounds == 0; })) return;
  std::vector<double> of_working_miners;
  for (std::size_t miner = 0; miner < skipped_.size(); ++miner)
    if (skipped_[miner] == 0) of_working_miners.push_back(measured_[miner]);
  const double median = median_of_measured(std::move(of_working_miners));
  for (std::size_t miner = 0; miner < skipped_.size(); ++miner) {
    const bool is_known_to_be_slow = measured_[miner] > 0 && measured_[miner] < median;
    if (!is_known_to_be_slow) continue;
    const double raised = measured_[miner] * (1.0 + skipped_[miner]);
    speeds[miner] = std::min(median, raised);
  }
}

void MinerSpeeds::reject(MinerIndex miner) {
  if (measured_.empty()) return;  // Speeds are nominal.
  doubts_.resize(measured_.size());
  // Cap the miner at its speed before the rejected work, if that was measured.
  const double earlier = tallies_[miner].earlier_speed;
  const double cap = earlier > 0 ? earlier : kFastestSpeed;
  Doubt& doubt = doubts_[miner];
  doubt.most_speed = std::min(doubt.most_speed, cap);
  doubt.is_caught = true;
}

void MinerSpeeds::confirm(MinerIndex miner) {
  const bool has_cap = !doubts_.empty() && doubts_[miner].most_speed < HUGE_VAL;
  if (has_cap) doubts_[miner] = {.most_speed = measured_[miner], .is_caught = false};
}

void MinerSpeeds::limit_doubted(std::span<double> speeds) const {
  std::vector<double> trusted;
  for (std::size_t miner = 0; miner < doubts_.size(); ++miner) {
    speeds[miner] = std::min(speeds[miner], doubts_[miner].most_speed);
    if (!doubts_[miner].is_caught) trusted.push_back(speeds[miner]);
  }
  // If all miners are caught, the slowest one sets the limit.
  const double limit = trusted.empty() ? std::ranges::min(speeds) : median_of_measured(std::move(trusted));
  for (std::size_t miner = 0; miner < doubts_.size(); ++miner)
    if (doubts_[miner].is_caught) speeds[miner] = std::min(speeds[miner], limit);
}

std::vector<double> MinerSpeeds::speeds() const {
  std::vector<double> speeds = measured_;
  const bool are_nominal = speeds.empty();
  if (are_nominal) {
    speeds.resize(population_.size());
    for (MinerIndex miner = 0; miner < speeds.size(); ++miner)
      speeds[miner] = std::min(kFastestSpeed, population_.nominal_speed_flops(miner));
    return speeds;
  }
  const bool some_are_unmeasured = std::ranges::find(speeds, 0.0) != speeds.end();
  if (some_are_unmeasured) std::ranges::replace(speeds, 0.0, median_of_measured(speeds));
  return speeds;
}

void MinerSpeeds::offer_work(std::span<const std::uint64_t> weights) {
  for (std::size_t miner = 0; miner < tallies_.size(); ++miner) tallies_[miner] = {.earlier_speed = measured_[miner]};
  // Count the round as skipped for each miner with weight. If the miner gets shards, add() resets its count.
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
  // On real threads, use the times at which the miners have really finished.
  const auto& done = assignments.really_done.empty() ? assignments.done : assignments.really_done;
  for (std::size_t index = 0; index < request.responses.arrivals.size(); ++index) {
    const std::size_t first = assignments.first_update_of(index);
    const std::size_t end = assignments.end_of(index);
    const auto ranges = std::span{request.plan.shards}.subspan(first, end - first);
    std::uint64_t shards = 0;
    for (const ShardRange& range : ranges) shards += range.count;
    VirtualTime arrival = request.responses.arrivals[index];
    // In a tree, use the time that the miner's aggregator has measured.
    if (tree_ != nullptr && arrival != kNever) arrival = request.sent + tree_->response_times()[index];
    const EndedWork work{.miner = request.plan.miner[first],
                         .shards = shards,
                         .sent = request.sent,
                         .began = assignments.began[index],
                         .done = done[index],
                         .arrived = arrival,
                         .ended = request.ended};
    add({.work = work, .ranges = ranges});
  }
  update_speeds();
}

double MinerSpeeds::load_of(const Assignment& assignment) const {
  const double cores = population_.groups[population_.group[assignment.work.miner]].host.cores;
  const double used_cores = assignment.is_on_one_core ? 1 : cores;
  const ShardAmounts* const lengths = unequal_work(workload_);
  if (lengths == nullptr) {
    const double shards_of_busiest_core = std::ceil(static_cast<double>(assignment.work.shards) / used_cores);
    return cores * shards_of_busiest_core;
  }
  const double busiest_flop = work_of_busiest_core(*lengths, assignment.ranges, static_cast<std::uint64_t>(used_cores));
  const double shards_of_busiest_core = busiest_flop / lengths->mean();
  return cores * shards_of_busiest_core;
}

MinerSpeeds::Sample MinerSpeeds::sample_of(const Assignment& assignment) const {
  const EndedWork& work = assignment.work;
  // The time is at least one tick, because speeds divide by it.
  const auto since_sent_s = [&](VirtualTime time) { return seconds(std::max(Duration{1}, time - work.sent)); };
  const auto shards = static_cast<double>(work.shards);
  const bool holds_data = !workload_.shards_of_miners().empty();
  if (work.arrived == kNever) {
    // A missing update counts as twice the time waited.
    const double load = holds_data ? shards : load_of(assignment);
    return {.shards = load, .time_s = 2 * since_sent_s(work.ended)};
  }
  if (holds_data) return {.shards = shards, .time_s = since_sent_s(work.arrived)};

  double compute_s = seconds(work.done - work.began);
  // A training with a fixed number of steps takes the same time for any number of shards, and would look faster on more
  // of them. Unequal shards need no correction, because their costs always add up.
  const bool trains_model = !workload_.parameters().empty();
  const bool trains_on_equal_shards = trains_model && unequal_work(workload_) == nullptr;
  if (trains_on_equal_shards) {
    // Any valid range of the assignment's size has the same cost.
    const ShardRange equally_many{0, std::min(work.shards, workload_.shards())};
    const double flops_together = workload_.flops(work.miner, equally_many);
    if (flops_together > 0) {
      // Use the time that computing the shards one by one would have taken.
      const double flops_one_by_one = shards * workload_.flops(work.miner, ShardRange{0, 1});
      compute_s *= flops_one_by_one / flops_together;
    }
  }
  // The load also counts the shards that idle cores could have computed in that time.
  return {.shards = load_of(assignment), .time_s = compute_s};
}

void MinerSpeeds::add(const Assignment& assignment) {
  if (measured_.empty()) return;
  const Sample sample = sample_of(assignment);
  Tally& tally = tallies_[assignment.work.miner];
  if (!skipped_.empty()) skipped_[assignment.work.miner] = 0;
  if (assignment.is_cut_off) {
    if (sample.time_s > tally.cut_off.time_s) tally.cut_off = sample;  // Only the longest wait counts.
    return;
  }
  Sample& sum = assignment.work.arrived == kNever ? tally.missing : tally.arrived;
  sum.shards += sample.shards;
  sum.time_s += sample.time_s;
}

double MinerSpeeds::speed_of_arrived(MinerIndex miner) const {
  constexpr double kShortestS = 1e-9;
  const Sample& arrived = tallies_[miner].arrived;
  const bool holds_data = !workload_.shards_of_miners().empty();
  if (holds_data) return arrived.shards / arrived.time_s;
  // The speed is the inverse of the time for one shard.
  const double compute_s = arrived.time_s / arrived.shards;
  const double transfer_s = shard_bits_ / population_.bandwidth_bps[miner];
  return 1 / std::max(kShortestS, compute_s + transfer_s);
}

double MinerSpeeds::speed_of(MinerIndex miner, double cap_if_new) const {
  const auto& [arrived, missing, cut_off, earlier_speed] = tallies_[miner];
  if (arrived.shards > 0) {
    const double speed = speed_of_arrived(miner);
    if (missing.shards == 0) return speed;
    // Average over the missing updates too, but only if that lowers the speed. Their true time is unknown, and may be
    // far longer than the wait.
    const double all_shards = arrived.shards + missing.shards;
    const double all_time_s = arrived.shards / speed + missing.time_s;
    return std::min(speed, all_shards / all_time_s);
  }

  // Nothing has arrived, so estimate the speed from the time waited. Without any assignment, it stays as it is.
  const Sample& waited = missing.shards > 0 ? missing : cut_off;
  if (waited.shards == 0) return measured_[miner];
  const double speed = waited.shards / waited.time_s;
  // A wait never raises the speed.
  const double limit = earlier_speed > 0 ? earlier_speed : cap_if_new;
  return limit > 0 ? std::min(speed, limit) : speed;
}

void MinerSpeeds::update_speeds() {
  // Find the median speed of the miners that have delivered. It caps the speeds of new miners that have not.
  std::vector<double> delivered;
  for (MinerIndex miner = 0; miner < tallies_.size(); ++miner)
    if (tallies_[miner].arrived.shards > 0) delivered.push_back(speed_of(miner, /*cap_if_new=*/0));
  const double median = delivered.empty() ? 0 : median_of_measured(std::move(delivered));
  for (MinerIndex miner = 0; miner < tallies_.size(); ++miner) measured_[miner] = speed_of(miner, median);
}

void MinerSpeeds::measure(const Assignment& assignment) {
  if (measured_.empty()) return;
  const MinerIndex miner = assignment.work.miner;
  tallies_[miner] = {.earlier_speed = measured_[miner]};
  add(assignment);
  // A new miner whose update is missing needs a cap. The median, which update_speeds() uses, would be too slow to
  // compute for each assignment. So the cap is the plain number of shards per time, whatever their lengths and however
  // many cores were idle.
  const double waited_s = tallies_[miner].missing.time_s;
  const double cap = waited_s > 0 ? static_cast<double>(assignment.work.shards) / waited_s : 0;
  measured_[miner] = speed_of(miner, cap);
}

}  // namespace stakemine::protocol
