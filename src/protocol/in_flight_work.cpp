// SPDX-License-Identifier: Apache-2.0
#include "protocol/in_flight_work.hpp"

#include "stakemine/core/assert.hpp"

#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/core.h>

namespace stakemine::protocol {
namespace {

const MetricId kStalenessMean{"staleness_mean"}, kStalenessMost{"staleness_most"};

// Per miner. The last of them waits for 2^29 deadlines, which is longer than any temporary outage.
constexpr std::uint64_t kMaxTimeouts = 30;
// All timeouts of a miner together must fit into the 292 years of simulated time.
constexpr double kLongestLimit_s = 1e8;

std::optional<std::size_t> index_in(const WorkPlan& plan, MinerIndex miner) {
  const auto found = std::ranges::lower_bound(plan.miner, miner);
  if (found == plan.miner.end() || *found != miner) return std::nullopt;
  return static_cast<std::size_t>(found - plan.miner.begin());
}

}  // namespace

InFlightWork::InFlightWork(RunParts& parts)
    : parts_(parts),
      config_(parts.setup.protocol.asynchronous.value_or(AsynchronousConfig{})),
      staleness_(config_.staleness.make()),
      own_miners_(parts.workload.miners_of_ranks().own()) {}

void InFlightWork::begin(WorkPlan plan) {
  first_plan_ = std::move(plan);
  slots_.reserve(first_plan_.size());
  for (const MinerIndex miner : first_plan_.miner) slots_.push_back({.miner = miner});
  updates_ = Matrix{slots_.size(), parts_.workload.update_size()};
}

std::vector<std::size_t> InFlightWork::change_plan(WorkPlan plan) {
  std::vector<std::size_t> idle;
  for (const MinerIndex miner : plan.miner) {
    const std::size_t slot = find_slot(miner).value_or(slots_.size());
    if (slot == slots_.size()) {
      later_slots_[miner] = slot;
      slots_.push_back({.miner = miner});
    }
    if (slots_[slot].is_idle) idle.push_back(slot);
  }
  updates_.rows = slots_.size();
  updates_.data.resize(updates_.rows * updates_.columns);
  changed_plan_ = std::move(plan);
  return idle;
}

std::optional<std::size_t> InFlightWork::find_slot(MinerIndex miner) const {
  if (const auto found = later_slots_.find(miner); found != later_slots_.end()) return found->second;
  return index_in(first_plan_, miner);
}

std::size_t InFlightWork::slot_of(MinerIndex miner) const {
  const auto slot = find_slot(miner);
  STAKEMINE_ASSERT(slot.has_value(), "every response comes from a miner with an assignment");
  return *slot;
}

std::optional<ShardRange> InFlightWork::planned_shards(std::size_t slot) const {
  if (!changed_plan_) return first_plan_.shards[slot];
  const auto index = index_in(*changed_plan_, miner(slot));
  return index ? std::optional{changed_plan_->shards[*index]} : std::nullopt;
}

void InFlightWork::compute_update(const engine::ScatterItem& item, std::uint64_t finished_rounds, VirtualTime now) {
  Slot& slot = slots_[item.index];
  slot.tag = item.tag;
  slot.finished_rounds = finished_rounds;
  slot.sent_at = now;
  slot.shards = planned_shards(item.index).value();
  if (std::exchange(slot.is_idle, false)) ++busy_;
  if (updates_.columns == 0) return;
  if (own_miners_.contains(slot.miner)) parts_.workload.compute(slot.miner, slot.shards, updates_.row(item.index));
  if (parts_.setup.verification == nullptr || parts_.population.behavior(slot.miner).is_honest()) return;
  if (!parts_.workload.can_recompute()) return;
  std::vector<double>& true_update = true_updates_[item.index];
  true_update.resize(updates_.columns);
  parts_.workload.recompute(slot.miner, slot.shards, true_update);
}

void InFlightWork::make_idle(std::size_t slot) {
  slots_[slot].tag = 0;
  if (!std::exchange(slots_[slot].is_idle, true)) --busy_;
}

Duration InFlightWork::time_limit(std::size_t slot, Duration deadline) const {
  const double doubled_s = std::ldexp(seconds(deadline), slots_[slot].timeouts);
  return duration_from_seconds(std::min(doubled_s, std::max(seconds(deadline), kLongestLimit_s)));
}

std::string InFlightWork::count_timeout(std::size_t slot) {
  constexpr std::uint16_t kMostCounted = 64;  // Even a nanosecond has then doubled beyond the longest limit.
  std::uint16_t& timeouts = slots_[slot].timeouts;
  if (timeouts < kMostCounted) ++timeouts;
  if (++consecutive_timeouts_ < kMaxTimeouts * busy_ || timeouts < kMaxTimeouts) return {};
  return fmt::format(
      "the last {} assignments have all timed out: either no miner can work any more, or /protocol/deadline is too "
      "short",
      consecutive_timeouts_);
}

void InFlightWork::take(std::size_t slot, std::uint64_t finished_rounds) {
  consecutive_timeouts_ = 0;
  Arrived& arrived = arrived_.emplace_back();
  arrived.miner = miner(slot);
  arrived.shards = shards(slot);
  arrived.staleness = finished_rounds - slots_[slot].finished_rounds;
  arrived.reported_samples = parts_.workload.reported_samples(arrived.miner);
  const auto update = updates_.row(slot);
  arrived.update.assign(update.begin(), update.end());
  if (const auto found = true_updates_.find(slot); found != true_updates_.end()) arrived.true_update = found->second;
  const double factor = config_.mixing * staleness_->weight(arrived.staleness);
  for (double& number : arrived.update) number *= factor;
  for (double& number : arrived.true_update) number *= factor;
  slots_[slot].tag = 0;
  slots_[slot].timeouts = 0;
}

void InFlightWork::fill(RoundState& round) {
  std::ranges::stable_sort(arrived_, {}, &Arrived::miner);
  round.plan.clear();
  round.updates.resize(arrived_.size());
  double mean = 0, most = 0;
  for (const Arrived& arrived : arrived_) {
    if (round.plan.size() > 0 && round.plan.miner.back() == arrived.miner) round.one_update_per_miner = false;
    round.updates.set(round.plan.size(), arrived.update);
    round.plan.add(arrived.miner, arrived.shards,
                   parts_.assigner.weight_of(arrived.miner, arrived.shards, arrived.reported_samples));
    mean += static_cast<double>(arrived.staleness) / static_cast<double>(arrived_.size());
    most = std::max(most, static_cast<double>(arrived.staleness));
  }
  round.updates.complete(round.plan);
  if (parts_.setup.verification != nullptr) fill_true_updates(round);
  round.record.metrics.set(kResults, arrived_.size());
  round.record.metrics.set(kStalenessMean, mean);
  round.record.metrics.set(kStalenessMost, most);
  arrived_.clear();
}

void InFlightWork::fill_true_updates(RoundState& round) const {
  round.true_updates = Matrix{arrived_.size(), updates_.columns};
  for (std::size_t update = 0; update < arrived_.size(); ++update) {
    const std::span<const double> of_attacker = arrived_[update].true_update;
    std::ranges::copy(of_attacker.empty() ? std::as_const(round.updates).row(update) : of_attacker,
                      round.true_updates.row(update).begin());
  }
}

}  // namespace stakemine::protocol
