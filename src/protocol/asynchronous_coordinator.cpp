// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/asynchronous_coordinator.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/in_flight_work.hpp"
#include "protocol/intermittent_attackers.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/shared_metrics.hpp"
#include "protocol/stopwatch.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace stakemine::protocol {
namespace {

// The body of a miner's response: the assignment's tag, and when the miner worked.
struct WorkReport {
  std::uint64_t tag = 0;
  VirtualTime began{}, done{};
};

// The body of an assignment. Network faults are drawn by the tag, with which it begins.
struct AssignmentBody {
  engine::ScatterItem item;
  Duration head_start{};
};

bool is_over(const RoundState& round, const RunParts& parts) {
  return round.finished == parts.setup.rounds || round.ends_run;
}

}  // namespace

// The coordinator computes the update when it sends the assignment, so these actors only simulate the miner's time.
class AsynchronousCoordinator::Miners final : public engine::ActorGroup {
 public:
  Miners(RunParts& parts, const InFlightWork& work)
      : parts_(parts), work_(work), updates_computed_(parts.setup.population->size()) {}

  void receive(const engine::Message& message, engine::Context& context) override {
    const auto [item, head_start] = message.body.as<AssignmentBody>();
    const VirtualTime now = context.now();
    AssignedWork assigned = assigned_work(work_.plan, work_.assignments, item.index, parts_.workload);
    assigned.share = parts_.population.work_share(assigned.miner);
    auto busy = parts_.exchange.work(assigned, updates_computed_[assigned.miner] + 1, now);
    if (!busy) return;
    *busy = std::max(Duration{0}, *busy - head_start);
    ++updates_computed_[assigned.miner];
    context.send(kCoordinator, static_cast<std::uint32_t>(MessageKind::response),
                 engine::Body::of(WorkReport{item.tag, now, later(now, *busy)}), parts_.workload.update_message_bytes(),
                 *busy);
  }

 private:
  RunParts& parts_;
  const InFlightWork& work_;
  std::vector<Round> updates_computed_;  // [miners] so far; used to draw the miner's random slowdowns
};

AsynchronousCoordinator::AsynchronousCoordinator(RunParts& parts, RoundPipeline& stages, RoundState& round)
    : parts_(parts),
      stages_(stages),
      round_(round),
      work_(std::make_unique<InFlightWork>(parts.setup.protocol.asynchronous.value_or(AsynchronousConfig{}),
                                           parts.workload)),
      intermittent_(std::make_unique<IntermittentAttackers>(parts.setup.seed, *parts.setup.population)),
      miners_(std::make_unique<Miners>(parts, *work_)) {}

AsynchronousCoordinator::~AsynchronousCoordinator() = default;

engine::ActorGroup& AsynchronousCoordinator::miners() {
  return *miners_;
}

void AsynchronousCoordinator::start(engine::Context& context) {
  if (round_.finished == parts_.setup.rounds) return context.stop();
  parts_.assigner.assign(1, work_->plan, work_->assignments);
  if (work_->plan.size() == 0)
    throw RunError("no miner was drawn, and an asynchronous run draws only once; choose more \"clients_per_round\"");
  parts_.workload.begin_round(1, work_->plan);
  work_->begin();
  begin_round(context.now());
  for (std::size_t assignment = 0; assignment < work_->assignments.size(); ++assignment) dispatch(assignment, context);
}

void AsynchronousCoordinator::begin_round(VirtualTime now) {
  round_.begin_next(now);
  round_.record.first_request = parts_.exchange.last_tag() + 1;
  observers_ = observers_of(parts_.setup.work_observers, round_.number);
  intermittent_->draw(round_);
}

void AsynchronousCoordinator::dispatch(std::size_t assignment, engine::Context& context, Duration head_start) {
  const engine::ScatterItem item{parts_.exchange.next_tag(), assignment};
  const std::uint64_t bytes = work_->assignments.bytes[assignment];
  work_->compute_update(assignment, item.tag, round_.finished, context.now());
  context.send(work_->assignments.actor[assignment], static_cast<std::uint32_t>(MessageKind::request),
               engine::Body::of(AssignmentBody{item, head_start}), bytes);
  ++round_.record.requests;
  round_.record.metrics.add(kMessages, 1);
  round_.record.metrics.add(kBytes, bytes);
  if (const auto deadline = parts_.setup.protocol.deadline())
    context.set_timer(work_->time_limit(assignment, *deadline), static_cast<std::uint32_t>(MessageKind::request),
                      engine::Body::of(item));
}

void AsynchronousCoordinator::begin_again(std::size_t assignment, engine::Context& context) {
  const double grace_s = parts_.setup.protocol.asynchronous.value_or(AsynchronousConfig{}).grace_s;
  if (grace_s == 0) return dispatch(assignment, context);
  if (waiting_.empty())
    context.set_timer(duration_from_seconds(grace_s), static_cast<std::uint32_t>(MessageKind::busy_time_over), {});
  waiting_.push_back(assignment);
  last_arrival_ = context.now();
}

// Only now is it known which update was the last. The miners have been working since it arrived.
void AsynchronousCoordinator::end_grace(engine::Context& context) {
  for (const std::size_t assignment : std::exchange(waiting_, {}))
    dispatch(assignment, context, context.now() - last_arrival_);
}

void AsynchronousCoordinator::receive(const engine::Message& message, engine::Context& context) {
  if (is_over(round_, parts_)) return;  // The run is about to stop.
  if (message.kind == static_cast<std::uint32_t>(MessageKind::busy_time_over)) return end_grace(context);
  if (message.origin == engine::Origin::timer) return time_out(message.body.as<engine::ScatterItem>(), context);
  take_update(message, context);
}

void AsynchronousCoordinator::take_update(const engine::Message& message, engine::Context& context) {
  const auto report = message.body.as<WorkReport>();
  const engine::ScatterItem item{report.tag, work_->assignment_of(message.source)};
  round_.record.metrics.add(kMessages, 1);
  round_.record.metrics.add(kBytes, parts_.workload.update_message_bytes());
  if (!work_->is_awaited(item)) {
    round_.record.metrics.add(kLateMessages, 1);
    return;
  }
  if (!observers_.empty())
    show_work(item.index,
              {.began = report.began, .done = report.done, .arrived = context.now(), .ended = context.now()});
  work_->take(item.index, round_.finished);
  if (work_->is_complete()) finish_round(context);
  if (!is_over(round_, parts_)) begin_again(item.index, context);
}

// Sends the assignment again.
void AsynchronousCoordinator::time_out(const engine::ScatterItem& item, engine::Context& context) {
  if (!work_->is_awaited(item)) return;
  if (std::string reason = work_->count_timeout(item.index); !reason.empty()) {
    round_.ends_run = true;
    round_.failure = std::move(reason);
    return context.stop();
  }
  if (!observers_.empty()) show_work(item.index, {.ended = context.now()});
  const std::uint64_t shards = work_->plan.shards[item.index].count;
  round_.record.metrics.add(kLostShards, shards);
  round_.record.metrics.add(kReassignedShards, shards);
  dispatch(item.index, context);
}

void AsynchronousCoordinator::show_work(std::size_t assignment, EndedWork work) {
  work.round = round_.number;
  work.miner = work_->plan.miner[assignment];
  work.shards = work_->plan.shards[assignment].count;
  work.bytes = work_->assignments.bytes[assignment];
  work.sent = work_->sent_at(assignment);
  for (WorkObserver* observer : observers_) observer->work_ended(work);
}

void AsynchronousCoordinator::finish_round(engine::Context& context) {
  work_->fill(round_);
  parts_.workload.accept(round_.plan);
  parts_.exchange.count_accepted(round_);
  if (!round_.one_update_per_miner) parts_.aggregator.merge_miners(round_.plan, round_.updates);
  round_.one_update_per_miner = true;
  round_.record.metrics.set(kParticipants, round_.plan.size());
  round_.accepted_work.assign(parts_.setup.population->size(), 0);
  for (std::size_t update = 0; update < round_.plan.size(); ++update) {
    const std::uint64_t shards = round_.plan.shards[update].count;
    round_.record.metrics.add(kShards, shards);
    shards_counted_ += shards;
    round_.accepted_work[round_.plan.miner[update]] += shards;
    parts_.exchange.count_assigned(round_.plan.miner[update], shards);
  }
  parts_.aggregator.apply_attacks(round_, 0, runner_of(context), {});
  for (round_.stage = 0; round_.stage < stages_.size(); ++round_.stage) {
    const Stopwatch watch{round_.stage_s[round_.stage]};
    const auto request = stages_[round_.stage]->begin(round_, context);
    STAKEMINE_ASSERT(!request, "the stages of an asynchronous run send no requests");
  }
  if (is_over(round_, parts_)) return context.stop();
  begin_round(context.now());
}

void AsynchronousCoordinator::report(RunOutcome& outcome) const {
  for (MinerIndex miner = 0; miner < parts_.setup.population->size(); ++miner)
    outcome.quota.push_back(parts_.assigner.quota(miner) * static_cast<double>(shards_counted_) /
                            static_cast<double>(parts_.workload.shards()));
  outcome.largest_deviation = parts_.assigner.largest_deviation();
}

}  // namespace stakemine::protocol
