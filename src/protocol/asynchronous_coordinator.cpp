// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/asynchronous_coordinator.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/protocol/link_delay.hpp"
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

// The body of an assignment of other shards than those of the first plan. The miner cannot look them up, because the
// coordinator may change the plan on another thread.
struct NewAssignmentBody {
  std::uint64_t tag = 0;
  std::uint32_t first_shard = 0, shards = 0;
  Duration head_start{};
};

constexpr std::uint32_t number_of(MessageKind kind) {
  return static_cast<std::uint32_t>(kind);
}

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
    if (message.kind == number_of(MessageKind::request)) {
      const auto [item, head_start] = message.body.as<AssignmentBody>();
      return work(item.tag, work_.first_plan().shards[item.index], head_start, context);
    }
    const auto body = message.body.as<NewAssignmentBody>();
    work(body.tag, {body.first_shard, body.shards}, body.head_start, context);
  }

 private:
  void work(std::uint64_t tag, ShardRange shards, Duration head_start, engine::Context& context) {
    const MinerIndex miner = miner_of(context.self());
    const VirtualTime now = context.now();
    auto busy = parts_.exchange.work({.miner = miner,
                                      .flops = parts_.workload.flops(miner, shards),
                                      .shards = shards.count,
                                      .share = parts_.population.work_share(miner)},
                                     updates_computed_[miner] + 1, now);
    if (!busy) return;
    *busy = std::max(Duration{0}, *busy - head_start);
    ++updates_computed_[miner];
    context.send(kCoordinator, number_of(MessageKind::response),
                 engine::Body::of(WorkReport{tag, now, later(now, *busy)}), parts_.workload.update_message_bytes(),
                 *busy);
  }

  RunParts& parts_;
  const InFlightWork& work_;
  std::vector<Round> updates_computed_;  // [miners] so far; used to draw the miner's random slowdowns
};

AsynchronousCoordinator::AsynchronousCoordinator(RunParts& parts, RoundPipeline& stages, RoundState& round)
    : parts_(parts),
      stages_(stages),
      round_(round),
      work_(std::make_unique<InFlightWork>(parts)),
      intermittent_(std::make_unique<IntermittentAttackers>(parts.setup.seed, *parts.setup.population)),
      miners_(std::make_unique<Miners>(parts, *work_)) {}

AsynchronousCoordinator::~AsynchronousCoordinator() = default;

engine::ActorGroup& AsynchronousCoordinator::miners() {
  return *miners_;
}

void AsynchronousCoordinator::start(engine::Context& context) {
  if (round_.finished == parts_.setup.rounds) return context.stop();
  WorkPlan plan;
  Assignments unused;
  parts_.assigner.assign(draw_, plan, unused);
  parts_.workload.begin_round(1, plan);
  work_->begin(std::move(plan));
  begin_round(context.now());
  const std::size_t slots = work_->first_plan().size();
  if (slots == 0 || parts_.presence.miners_can_leave() || parts_.speeds) return allocate(context);
  for (std::size_t slot = 0; slot < slots; ++slot) dispatch(slot, context);
}

void AsynchronousCoordinator::begin_round(VirtualTime now) {
  round_.begin_next(now);
  round_.record.first_request = parts_.exchange.last_tag() + 1;
  observers_ = observers_of(parts_.setup.work_observers, round_.number);
  intermittent_->draw(round_);
}

const Reputations* AsynchronousCoordinator::allocating_reputations() const {
  return parts_.setup.verification != nullptr ? parts_.reputations_for(AppliesTo::allocation) : nullptr;
}

// The random numbers stay the same, so that the plan changes no more than the stakes and absences require.
void AsynchronousCoordinator::allocate(engine::Context& context) {
  if (!parts_.presence.somebody_is_admitted()) return;
  constexpr int kMostDraws = 1000;
  const VirtualTime now = context.now();
  WorkPlan plan;
  Assignments unused;
  for (int draws = 1;; ++draws, ++draw_) {
    parts_.presence.assign({.draw = draw_, .now = now, .reputations = allocating_reputations()}, plan, unused);
    if (plan.size() > 0) break;
    if (draws == kMostDraws) return end_run("no miner can work any more: none can be drawn", context);
  }
  const Attendance& attendance = parts_.presence.attendance();
  if (attendance.all_have_left) plan.clear();
  for (const std::size_t slot : work_->change_plan(std::move(plan))) dispatch(slot, context);
  if (attendance.first_return < next_return_) {
    next_return_ = attendance.first_return;
    context.set_timer(next_return_ - now, number_of(MessageKind::miner_returns), {});
  }
  end_if_deserted(context);
}

void AsynchronousCoordinator::end_if_deserted(engine::Context& context) {
  if (work_->all_are_idle() && next_return_ == kNever)
    end_run("no miner can work any more: all have left, and none comes back", context);
}

void AsynchronousCoordinator::end_run(std::string reason, engine::Context& context) {
  round_.ends_run = true;
  round_.failure = std::move(reason);
  context.stop();
}

void AsynchronousCoordinator::offer_work(std::size_t slot, engine::Context& context, Duration head_start) {
  if (is_over(round_, parts_)) return;
  const bool is_planned = work_->planned_shards(slot).has_value();
  if (is_planned && !parts_.presence.has_left(work_->miner(slot), context.now()))
    return dispatch(slot, context, head_start);
  work_->make_idle(slot);
  is_planned ? allocate(context) : end_if_deserted(context);
}

void AsynchronousCoordinator::dispatch(std::size_t slot, engine::Context& context, Duration head_start) {
  const engine::ScatterItem item{parts_.exchange.next_tag(), slot};
  const VirtualTime now = context.now();
  work_->compute_update(item, round_.finished, now);
  const MinerIndex miner = work_->miner(slot);
  const ShardRange shards = work_->shards(slot);
  const std::uint64_t bytes = parts_.workload.assignment_bytes(shards);
  const std::vector<ShardRange>& first = work_->first_plan().shards;
  if (slot < first.size() && first[slot].first == shards.first && first[slot].count == shards.count) {
    context.send(actor_of(miner), number_of(MessageKind::request), engine::Body::of(AssignmentBody{item, head_start}),
                 bytes);
  } else {
    if (!std::in_range<std::uint32_t>(shards.first + shards.count))
      throw RunError("an asynchronous run can divide at most 4,294,967,295 shards anew; choose fewer in /task");
    const NewAssignmentBody body{item.tag, static_cast<std::uint32_t>(shards.first),
                                 static_cast<std::uint32_t>(shards.count), head_start};
    context.send(actor_of(miner), number_of(MessageKind::new_request), engine::Body::of(body), bytes);
  }
  ++round_.record.requests;
  round_.record.metrics.add(kMessages, 1);
  round_.record.metrics.add(kBytes, bytes);
  const auto deadline = parts_.setup.protocol.deadline();
  if (!deadline) return;
  // A miner that leaves loses its work, so the coordinator waits no longer than until it is back.
  const Duration limit = std::min(work_->time_limit(slot, *deadline), parts_.presence.next_return(miner, now) - now);
  context.set_timer(limit, number_of(MessageKind::request), engine::Body::of(item));
}

void AsynchronousCoordinator::begin_again(std::size_t slot, engine::Context& context) {
  const double grace_s = parts_.setup.protocol.asynchronous.value_or(AsynchronousConfig{}).grace_s;
  if (grace_s == 0) return offer_work(slot, context);
  if (waiting_.empty()) context.set_timer(duration_from_seconds(grace_s), number_of(MessageKind::busy_time_over), {});
  waiting_.push_back(slot);
  last_arrival_ = context.now();
}

// Only now is it known which update was the last. The miners have been working since it arrived.
void AsynchronousCoordinator::end_grace(engine::Context& context) {
  for (const std::size_t slot : std::exchange(waiting_, {})) offer_work(slot, context, context.now() - last_arrival_);
}

void AsynchronousCoordinator::receive(const engine::Message& message, engine::Context& context) {
  if (is_over(round_, parts_)) return;  // The run is about to stop.
  if (message.kind == number_of(MessageKind::busy_time_over)) return end_grace(context);
  if (message.kind == number_of(MessageKind::miner_returns)) {
    if (context.now() != next_return_) return;  // An earlier return has replaced this timer.
    next_return_ = kNever;
    return allocate(context);
  }
  if (message.origin == engine::Origin::timer) return time_out(message.body.as<engine::ScatterItem>(), context);
  take_update(message, context);
}

void AsynchronousCoordinator::take_update(const engine::Message& message, engine::Context& context) {
  const auto report = message.body.as<WorkReport>();
  const engine::ScatterItem item{report.tag, work_->slot_of(miner_of(message.source))};
  round_.record.metrics.add(kMessages, 1);
  round_.record.metrics.add(kBytes, parts_.workload.update_message_bytes());
  if (!work_->is_awaited(item)) {
    round_.record.metrics.add(kLateMessages, 1);
    return;
  }
  if (!observers_.empty())
    show_work(item.index,
              {.began = report.began, .done = report.done, .arrived = context.now(), .ended = context.now()});
  if (!parts_.presence.is_admitted(work_->miner(item.index))) {  // It was admitted when it got the assignment.
    round_.record.metrics.add(kLateMessages, 1);
    return offer_work(item.index, context);
  }
  work_->take(item.index, round_.finished);
  if (work_->is_complete()) finish_round(context);
  // While all miners are in jail, rounds pass without updates.
  while (!is_over(round_, parts_) && !parts_.presence.somebody_is_admitted()) finish_round(context);
  if (!is_over(round_, parts_)) begin_again(item.index, context);
}

// Sends the assignment again, if the miner may still work.
void AsynchronousCoordinator::time_out(const engine::ScatterItem& item, engine::Context& context) {
  if (!work_->is_awaited(item)) return;
  if (std::string reason = work_->count_timeout(item.index); !reason.empty())
    return end_run(std::move(reason), context);
  if (!observers_.empty()) show_work(item.index, {.ended = context.now()});
  const std::uint64_t shards = work_->shards(item.index).count;
  round_.record.metrics.add(kLostShards, shards);
  round_.record.metrics.add(kReassignedShards, shards);
  offer_work(item.index, context);
}

void AsynchronousCoordinator::show_work(std::size_t slot, EndedWork work) {
  work.round = round_.number;
  work.miner = work_->miner(slot);
  work.shards = work_->shards(slot).count;
  work.bytes = parts_.workload.assignment_bytes(work_->shards(slot));
  work.sent = work_->sent_at(slot);
  for (WorkObserver* observer : observers_) observer->work_ended(work);
}

void AsynchronousCoordinator::run_stage(RoundStage& stage, engine::Context& context) {
  const Population& population = parts_.population;
  for (std::optional<Request> request = stage.begin(round_, context); request;) {
    STAKEMINE_ASSERT(!request->targets.empty(), "no stage of an asynchronous run keeps the coordinator busy");
    std::vector<VirtualTime> arrivals(request->targets.size(), kNever);
    engine::Responses responses{.tag = request->tag, .count = 0, .arrivals = arrivals};
    const VirtualTime deadline = request->timeout ? later(context.now(), *request->timeout) : kNever;
    for (std::size_t target = 0; target < arrivals.size(); ++target) {
      const std::uint32_t node = miner_of(request->targets[target]);
      const auto travel = [&](const Population::LinkBytes& bytes) {
        return duration_from_seconds(population.latency_s[node] +
                                     own_link_s(population, parts_.setup.tcp, node, bytes));
      };
      round_.record.metrics.add(kBytes, request->bytes[target]);
      const VirtualTime asked = later(context.now(), travel({.to_node = static_cast<double>(request->bytes[target])}));
      const std::optional<Duration> busy = stage.respond(round_, target, asked);
      if (!busy) continue;
      const auto bytes = static_cast<double>(request->response_bytes[request->response_bytes.size() == 1 ? 0 : target]);
      const VirtualTime arrival = later(later(asked, *busy), travel({.from_node = bytes}));
      if (arrival >= deadline) continue;
      arrivals[target] = arrival;
      ++responses.count;
    }
    round_.record.metrics.add(kMessages, arrivals.size() + responses.count);
    round_.record.metrics.add(kBytes, response_bytes(*request, responses));
    request = stage.on_responses(round_, responses, context);
  }
}

void AsynchronousCoordinator::finish_round(engine::Context& context) {
  work_->fill(round_);
  parts_.workload.accept(round_.plan);
  // An audit needs single updates, so aggregate_updates merges them after it.
  if (parts_.setup.verification == nullptr) {
    parts_.exchange.count_accepted(round_);
    if (!std::exchange(round_.one_update_per_miner, true)) parts_.aggregator.merge_miners(round_.plan, round_.updates);
  }
  round_.accepted_work.assign(parts_.setup.population->size(), 0);
  for (std::size_t update = 0; update < round_.plan.size(); ++update) {
    const std::uint64_t shards = round_.plan.shards[update].count;
    if (update == 0 || round_.plan.miner[update] != round_.plan.miner[update - 1])
      round_.record.metrics.add(kParticipants, 1);
    round_.record.metrics.add(kShards, shards);
    shards_counted_ += shards;
    round_.accepted_work[round_.plan.miner[update]] += shards;
    parts_.exchange.count_assigned(round_.plan.miner[update], shards);
  }
  parts_.aggregator.apply_attacks(round_, 0, runner_of(context), {});
  const std::uint64_t stake_version = parts_.payroll.stake_version();
  for (round_.stage = 0; round_.stage < stages_.size(); ++round_.stage) {
    const Stopwatch watch{round_.stage_s[round_.stage]};
    run_stage(*stages_[round_.stage], context);
  }
  if (is_over(round_, parts_)) return context.stop();
  begin_round(context.now());
  if (parts_.payroll.stake_version() != stake_version || allocating_reputations() != nullptr) allocate(context);
}

void AsynchronousCoordinator::report(RunOutcome& outcome) const {
  const Round rounds = round_.finished;
  for (MinerIndex miner = 0; miner < parts_.setup.population->size(); ++miner) {
    const double mean_quota = parts_.assigner.has_constant_quotas()
                                  ? parts_.assigner.quota(miner)
                                  : parts_.assigner.quota(miner, rounds) / static_cast<double>(rounds);
    outcome.quota.push_back(mean_quota * static_cast<double>(shards_counted_) /
                            static_cast<double>(parts_.workload.shards()));
  }
  outcome.largest_deviation = parts_.assigner.largest_deviation();
}

}  // namespace stakemine::protocol
