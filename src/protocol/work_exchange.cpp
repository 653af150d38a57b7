// SPDX-License-Identifier: Apache-2.0
#include "protocol/work_exchange.hpp"

#include "stakemine/core/tree_sum.hpp"
#include "stakemine/network/tree_network.hpp"
#include "stakemine/protocol/link_delay.hpp"
#include "stakemine/protocol/run_outcome.hpp"

#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::protocol {
namespace {

const MetricId kLastComputeS{"last_compute_s"}, kLastTransferS{"last_transfer_s"}, kReassignS{"reassign_s"},
    kIdleWaitS{"idle_wait_s"};

// Returns the index of the last response. If several arrive at the same time, it is the highest index, as in the
// engine's order.
std::size_t last_of(std::span<const VirtualTime> arrivals) {
  std::size_t last = 0;
  VirtualTime latest = VirtualTime::min();
  for (std::size_t i = 0; i < arrivals.size(); ++i)
    if (arrivals[i] >= latest && arrivals[i] != kNever) latest = arrivals[last = i];
  return last;
}

// The updates in these responses. A miner that checks several updates sends all of its copies in one message.
std::uint64_t copies_in(const Assignments& assignments, const engine::Responses& responses) {
  std::uint64_t copies = 0;
  for (std::size_t i = 0; i < assignments.size(); ++i)
    if (responses.arrivals[i] != kNever) copies += assignments.end_of(i) - assignments.first_update_of(i);
  return copies;
}

// The coordinator has counted messages between itself and the miners. Those of the tree's hops replace them.
void count_hops(const network::TreeTraffic& traffic, MetricRow& metrics) {
  metrics.set(kMessages, traffic.messages);
  metrics.set(kBytes, traffic.bytes);
  metrics.set(kLateMessages, traffic.cancelled);
}

}  // namespace

WorkExchange::WorkExchange(const Setup& setup)
    : setup_(setup),
      shards_assigned_(setup.population->size()),
      updates_computed_(setup.population->size()),
      compute_s_(setup.population->size()),
      work_flops_(setup.population->size()),
      shards_done_(setup.population->size()) {
  if (setup.workload->model_change_bytes()) holders_.emplace(setup.population->size());
}

void WorkExchange::begin_round(RoundState& round) {
  if (releases_ != nullptr) releases_->begin_round(round.number);
  if (holders_) holders_->begin_round();
  round.record.first_request = tag_ + 1;
  observers_ = observers_of(*setup_.observers, round.number);
  round.assignments.began.clear();
  round.assignments.done.clear();
}

Request WorkExchange::request(RoundState& round, Reason reason, std::optional<Duration> timeout, VirtualTime now) {
  Assignments& assignments = round.assignments;
  reason_ = reason;
  sent_at_ = now;
  ++round.record.requests;
  response_bytes_.assign(assignments.first_updates.empty() ? 1 : assignments.size(), 0);
  for (std::size_t i = 0; i < response_bytes_.size(); ++i)
    response_bytes_[i] =
        (assignments.end_of(i) - assignments.first_update_of(i)) * setup_.workload->update_message_bytes();
  if (holders_) holders_->send_changes(*setup_.workload, round.plan, assignments);
  if (!engine::requests_travel(setup_.travelling)) std::ranges::fill(assignments.bytes, 0U);
  if (!observers_.empty()) {
    assignments.began.assign(assignments.size(), kNever);
    assignments.done.assign(assignments.size(), kNever);
  }
  if (setup_.tree != nullptr) begin_round_of_tree();
  return {.targets = assignments.actor,
          .bytes = assignments.bytes,
          .response_bytes = response_bytes_,
          .timeout = timeout,
          // A tree applies the quorum itself. A number here lets the request end without all responses.
          .required = setup_.tree != nullptr ? assignments.size() : 0,
          .tag = next_tag(),
          .travelling = setup_.travelling};
}

void WorkExchange::begin_round_of_tree() const {
  const Workload& workload = *setup_.workload;
  const std::uint64_t whole_bytes = workload.assignment_bytes({});
  setup_.tree->begin_round({.model_bytes = workload.model_change_bytes().value_or(whole_bytes),
                            .result_bytes = workload.uncompressed_update_bytes(),
                            .request = tag_ + 1,
                            .whole_model_bytes = whole_bytes,
                            .lacks_model = holders_ ? holders_->lacks_model() : std::span<const std::uint8_t>{}});
}

std::optional<Duration> WorkExchange::work(const AssignedWork& work, Round round, VirtualTime now) {
  const double compute_s = setup_.population->compute_s(
      {.miner = work.miner, .round = round, .flops = work.share * work.flops, .shards = work.shards});
  Duration busy = duration_from_seconds(compute_s);
  if (setup_.clocks != nullptr) {
    const auto departure =
        setup_.clocks->work({.miner = work.miner, .round = round, .count = work.steps, .takes = busy}, now);
    if (!departure) return std::nullopt;
    busy = *departure - now;
  } else if (setup_.availability != nullptr) {
    const VirtualTime done = setup_.availability->done(work.miner, now, busy);
    if (done == kNever) return std::nullopt;
    busy = done - now;
  }
  compute_s_[work.miner] += compute_s;
  ++updates_computed_[work.miner];
  shards_done_[work.miner] += work.share * static_cast<double>(work.shards);
  return busy;
}

void WorkExchange::count_accepted(const RoundState& round) {
  if (std::exchange(counted_round_, round.number) == round.number) return;
  const Population& population = *setup_.population;
  const auto is_invalid = [&](std::size_t update, MinerIndex miner) {
    return round.updates.is_stored() && !population.behavior(miner).is_honest() &&
           !std::ranges::all_of(round.updates.row(update), [](double number) { return std::isfinite(number); });
  };
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    const MinerIndex miner = round.plan.miner[update];
    if (is_invalid(update, miner)) continue;
    const double share = round.is_paused_attacker(miner) ? 1 : population.work_share(miner);
    work_flops_[miner] += share * setup_.workload->flops(miner, round.plan.shards[update]);
  }
}

AssignedWork WorkExchange::work_of(const RoundState& round, std::size_t assignment) const {
  AssignedWork work = assigned_work(round.plan, round.assignments, assignment, *setup_.workload);
  if (!round.is_paused_attacker(work.miner)) work.share = setup_.population->work_share(work.miner);
  return work;
}

[[gnu::flatten]] std::optional<Duration> WorkExchange::respond(RoundState& round, std::size_t assignment,
                                                               VirtualTime now) {
  Assignments& assignments = round.assignments;
  const AssignedWork assigned = work_of(round, assignment);
  if (!assignments.began.empty()) assignments.began[assignment] = now;
  const std::optional<Duration> busy = work(assigned, round.number, now);
  if (!busy) return std::nullopt;
  if (holders_) holders_->receive(assigned.miner, now);
  if (!assignments.done.empty()) assignments.done[assignment] = later(now, *busy);
  for (std::size_t update = assignments.first_update_of(assignment); update < assignments.end_of(assignment);
       ++update) {
    if (releases_ != nullptr) releases_->make_update(assigned.miner);
    round.updates.compute(update, assigned.miner, round.plan.shards[update]);
  }
  return busy;
}

void WorkExchange::on_responses(RoundState& round, const engine::Responses& responses, VirtualTime now) {
  round.updates.complete(round.plan);
  if (holders_) holders_->end_request(now);
  if (releases_ != nullptr) deliver_releases(round, responses);
  MetricRow& metrics = round.record.metrics;
  metrics.add(kResults, reason_ == Reason::verification ? copies_in(round.assignments, responses) : responses.count);
  metrics.add(kLateMessages, responses.cancelled);
  if (setup_.tree != nullptr) count_hops(setup_.tree->round_traffic(), metrics);
  if (responses.count > 0) record_last_response(round, responses);
  record_waiting_time(metrics, responses, now);
  for (WorkObserver* observer : observers_)
    observer->request_ended({.round = round.number,
                             .is_repeated_work = reason_ != Reason::round,
                             .sent = sent_at_,
                             .ended = now,
                             .plan = round.plan,
                             .assignments = round.assignments,
                             .responses = responses});
}

void WorkExchange::deliver_releases(const RoundState& round, const engine::Responses& responses) {
  for (std::size_t assignment = 0; assignment < responses.arrivals.size(); ++assignment)
    if (responses.arrivals[assignment] != kNever)
      releases_->deliver_update(round.plan.miner[round.assignments.first_update_of(assignment)]);
}

// Records how long the miner that responded last computed, and how long its messages took on its own link.
void WorkExchange::record_last_response(RoundState& round, const engine::Responses& responses) const {
  const std::size_t last = last_of(responses.arrivals);
  const AssignedWork work = work_of(round, last);
  const Population& population = *setup_.population;
  round.record.metrics.set(
      kLastComputeS,
      population.compute_s(
          {.miner = work.miner, .round = round.number, .flops = work.share * work.flops, .shards = work.shards}));
  round.record.metrics.set(
      kLastTransferS,
      2 * population.latency_s[work.miner] +
          own_link_s(population, setup_.tcp, work.miner,
                     {.to_node = static_cast<double>(round.assignments.bytes[last]),
                      .from_node = static_cast<double>(response_bytes_[response_bytes_.size() == 1 ? 0 : last])}));
}

void WorkExchange::record_waiting_time(MetricRow& metrics, const engine::Responses& responses, VirtualTime now) const {
  const VirtualTime last = responses.count == 0 ? sent_at_ : responses.arrivals[last_of(responses.arrivals)];
  metrics.add(kIdleWaitS, seconds(now - last));
  if (reason_ == Reason::verification) metrics.add(kCheckingS, seconds(now - sent_at_));
  if (reason_ == Reason::reassignment) metrics.add(kReassignS, seconds(now - sent_at_));
}

void WorkExchange::report(RunOutcome& outcome) const {
  outcome.shards = shards_assigned_;
  outcome.results = updates_computed_;
  outcome.compute_s = compute_s_;
  outcome.work_flops = tree_sum(work_flops_);
  outcome.shards_done = shards_done_;
}

}  // namespace stakemine::protocol
