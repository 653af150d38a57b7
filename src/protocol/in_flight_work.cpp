// SPDX-License-Identifier: Apache-2.0
#include "protocol/in_flight_work.hpp"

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

}  // namespace

InFlightWork::InFlightWork(RunParts& parts)
    : parts_(parts),
      config_(parts.setup.protocol.asynchronous.value_or(AsynchronousConfig{})),
      staleness_(config_.staleness.make()),
      ranks_(parts.workload.miners_of_ranks()),
      miners_(parts.population.size()) {}

Duration InFlightWork::time_limit(MinerIndex miner, Duration deadline) const {
  const double doubled_s = std::ldexp(seconds(deadline), miners_[miner].timeouts);
  const double longest_s = std::max(seconds(deadline), config_.longest_retry_s.value_or(kLongestLimit_s));
  return duration_from_seconds(std::min(doubled_s, longest_s));
}

void InFlightWork::send(MinerIndex miner, const Assignment& assignment) {
  Miner& own = miners_[miner];
  own.assignment = assignment;
  if (std::exchange(own.is_idle, false)) ++busy_;
  Workload& workload = parts_.workload;
  if (workload.update_size() == 0) return;
  own.update.values.resize(workload.update_size());
  if (ranks_.own().contains(miner)) workload.compute(miner, assignment.shards, own.update.values);
  own.update.reported_samples = workload.reported_samples(miner);
  if (parts_.setup.verification == nullptr || parts_.population.behavior(miner).is_honest()) return;
  if (!workload.can_recompute()) return;
  own.update.true_values.resize(workload.update_size());
  workload.recompute(miner, assignment.shards, own.update.true_values);
}

VirtualTime InFlightWork::work(MinerIndex miner, VirtualTime now) {
  Assignment& own = miners_[miner].assignment;
  own.effort = parts_.exchange.effort_of({.miner = miner,
                                          .flops = parts_.workload.flops(miner, own.shards),
                                          .shards = own.shards.count,
                                          .share = parts_.population.work_share(miner)},
                                         miners_[miner].computed + 1);
  own.times = parts_.faults.work(miner, own.sent, now - own.head_start, duration_from_seconds(own.effort.compute_s));
  if (own.times.done != kNever) ++miners_[miner].computed;
  const VirtualTime departure = std::max(now, own.times.done);
  return own.times.done >= own.due || parts_.faults.fails_at(miner, own.sent) < departure ? kNever : departure;
}

AssignmentRecord& InFlightWork::end_assignment(Wait wait) {
  Assignment& own = miners_[wait.node].assignment;
  wait.tag = std::exchange(own.tag, 0U);
  wait.sent = own.sent;
  wait.times = own.times;
  AssignmentRecord record = parts_.faults.judge(wait);
  record.shards = own.shards;
  ended_.push_back({record, own.effort, parts_.faults.share_done(record, own.effort.compute_s)});
  return ended_.back().record;
}

bool InFlightWork::take(MinerIndex miner, std::uint64_t finished_rounds, VirtualTime now) {
  AssignmentRecord& record = end_assignment({.node = miner, .arrived = now, .ended = now});
  if (!parts_.presence.is_admitted(miner)) {  // It was admitted when it got the assignment.
    record.outcome = WorkOutcome::rejected;
    return false;
  }
  Miner& own = miners_[miner];
  consecutive_timeouts_ = 0;
  own.timeouts = own.unexplained_timeouts = 0;
  const std::uint64_t staleness = finished_rounds - own.assignment.finished_rounds;
  const double factor = config_.mixing * staleness_->weight(staleness);
  for (double& number : own.update.values) number *= factor;
  for (double& number : own.update.true_values) number *= factor;
  arrived_.push_back({miner, own.assignment.shards, staleness, std::exchange(own.update, {})});
  return true;
}

std::string InFlightWork::time_out(MinerIndex miner, VirtualTime now) {
  constexpr std::uint8_t kMostCounted = 64;  // Even a nanosecond has then doubled beyond the longest limit.
  const VirtualTime sent = end_assignment({.node = miner, .ended = now}).sent;
  Miner& own = miners_[miner];
  const VirtualTime back = parts_.faults.blocked_until(miner, sent);
  const bool is_explained = back > sent && back != kNever;
  if (is_explained) idle_retry_ = std::max(idle_retry_, now - back);
  if (own.timeouts < kMostCounted) ++own.timeouts;
  if (!is_explained && own.unexplained_timeouts < kMostCounted) ++own.unexplained_timeouts;
  if (++consecutive_timeouts_ < kMaxTimeouts * busy_ || own.timeouts < kMaxTimeouts) return {};
  // With a bound on the retries, their number alone does not show that they have outlasted every outage.
  const auto has_hope = [](const Miner& one) { return !one.is_idle && one.unexplained_timeouts < kMaxTimeouts; };
  if (config_.longest_retry_s && std::ranges::any_of(miners_, has_hope)) {
    consecutive_timeouts_ = 0;
    return {};
  }
  return fmt::format(
      "the last {} assignments have all timed out: either no miner can work any more, or {} is too short",
      consecutive_timeouts_, config_.longest_retry_s ? "/protocol/asynchronous/longest_retry" : "/protocol/deadline");
}

void InFlightWork::make_idle(MinerIndex miner) {
  miners_[miner].update = {};
  if (!std::exchange(miners_[miner].is_idle, true)) --busy_;
}

void InFlightWork::enter_ended(RoundState& round) {
  round.accepted_work.resize(parts_.population.size());
  for (const Ended& ended : ended_) {
    parts_.book.count_effort(ended.record.miner, ended.effort, ended.share_done);
    parts_.book.enter(round, ended.record);
    if (parts_.downtime) parts_.downtime->set_silent(ended.record.miner, ended.record.is_missed);
  }
  ended_.clear();
}

void InFlightWork::end_run(RoundState& round, VirtualTime now) {
  for (MinerIndex miner = 0; miner < miners_.size(); ++miner) {
    if (of(miner).tag == 0) continue;
    AssignmentRecord& record = end_assignment({.node = miner, .ended = now});
    record.outcome = WorkOutcome::not_needed;
    record.is_missed = false;
    enter_ended(round);
  }
  parts_.book.close(round.finished);
}

void InFlightWork::gather_state() {
  ranks_.ranks().share(
      [&](std::size_t rank, Archive& archive) {
        for (MinerIndex miner = 0; miner < miners_.size(); ++miner)
          if (ranks_.of(rank).contains(miner)) archive(miners_[miner].update.values);
        for (Arrived& arrived : arrived_)
          if (ranks_.of(rank).contains(arrived.miner)) archive(arrived.update.values);
      },
      ShareWith::first_rank);
}

void InFlightWork::fill(RoundState& round) {
  enter_ended(round);
  std::ranges::stable_sort(arrived_, {}, &Arrived::miner);
  round.plan.clear();
  round.updates.resize(arrived_.size());
  double mean = 0, most = 0;
  for (const Arrived& arrived : arrived_) {
    if (round.plan.size() > 0 && round.plan.miner.back() == arrived.miner) round.one_update_per_miner = false;
    round.updates.set(round.plan.size(), arrived.update.values);
    round.plan.add(arrived.miner, arrived.shards,
                   parts_.assigner.weight_of(arrived.miner, arrived.shards, arrived.update.reported_samples));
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
  round.true_updates = Matrix{arrived_.size(), parts_.workload.update_size()};
  for (std::size_t update = 0; update < arrived_.size(); ++update) {
    const std::span<const double> of_attacker = arrived_[update].update.true_values;
    std::ranges::copy(of_attacker.empty() ? std::as_const(round.updates).row(update) : of_attacker,
                      round.true_updates.row(update).begin());
  }
}

}  // namespace stakemine::protocol
