// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous_coordinator.hpp"

#include "protocol/asynchronous/assignment_bodies.hpp"
#include "protocol/asynchronous/asynchronous_stages.hpp"
#include "protocol/asynchronous/tied_updates.hpp"
#include "protocol/asynchronous/work_turns.hpp"
#include "protocol/in_flight_work.hpp"
#include "protocol/intermittent_attackers.hpp"
#include "protocol/messages.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/shared_metrics.hpp"
#include "protocol/transport/post.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace stakemine::protocol {
namespace {

constexpr MinerIndex kNoSlot = ~MinerIndex{0};

constexpr std::uint32_t number_of(MessageKind kind) {
  return static_cast<std::uint32_t>(kind);
}

bool is_over(const RoundState& round, const RunParts& parts) {
  return round.finished == parts.setup.rounds || round.ends_run;
}

}  // namespace

// The assignments and their updates. Both may have to wait in the coordinator's inbox, so they reach it as messages.
class AsynchronousCoordinator::Messages final : public Conversation {
 public:
  explicit Messages(AsynchronousCoordinator& coordinator) : coordinator_(coordinator) {}

  void on_response(const Errand& errand, Post& post, VirtualTime now) override {
    work().note_end(miner_of(errand.target), errand.tag, errand.really_done);
    coordinator_.receive({.time = now,
                          .source = errand.target,
                          .kind = number_of(MessageKind::response),
                          .body = engine::Body::of(errand.tag)},
                         post.context());
  }
  void on_late_response(const Errand& errand, Post& post, VirtualTime now) override { on_response(errand, post, now); }
  void on_overdue(const Errand& errand, Post& post, VirtualTime now) override {
    work().note_end(coordinator_.miner_of_slot_[errand.slot], errand.tag, errand.really_done);
    coordinator_.receive({.time = now,
                          .kind = number_of(MessageKind::request),
                          .origin = engine::Origin::timer,
                          .body = engine::Body::of(engine::ScatterItem{errand.tag, errand.slot})},
                         post.context());
  }

  std::optional<Duration> serve(const Errand& errand, VirtualTime arrival) override {
    const MinerIndex miner = miner_of(errand.target);
    if (is_over(coordinator_.round_, coordinator_.parts_) && !coordinator_.is_in_stages_) return std::nullopt;
    if (work().of(miner).tag != errand.tag) return std::nullopt;  // It has timed out on its way.
    return busy_time({.done = work().work(miner, arrival)}, arrival);
  }
  [[nodiscard]] std::uint64_t response_bytes(const Errand&) const override {
    return coordinator_.parts_.workload.update_message_bytes();
  }

  Computation computation(const Errand& errand) override { return work().let_miner_compute(miner_of(errand.target)); }
  void take_values(const Errand& errand, std::vector<double>& values) override {
    work().take_values(miner_of(errand.target), std::move(values));
  }
  [[nodiscard]] bool undoes_unfinished_work() const override { return false; }

 private:
  [[nodiscard]] InFlightWork& work() const { return *coordinator_.work_; }

  AsynchronousCoordinator& coordinator_;
};

AsynchronousCoordinator::AsynchronousCoordinator(RunParts& parts, RoundPipeline& stages, RoundState& round)
    : parts_(parts),
      round_(round),
      messages_(std::make_unique<Messages>(*this)),
      stages_(std::make_unique<AsynchronousStages>(parts, stages, round)),
      work_(std::make_unique<InFlightWork>(parts, round)),
      intermittent_(std::make_unique<IntermittentAttackers>(parts.setup.seed, *parts.setup.population)),
      turns_(std::make_unique<WorkTurns>(parts)),
      slot_of_miner_(parts.population.size(), kNoSlot) {}

AsynchronousCoordinator::~AsynchronousCoordinator() = default;

engine::ActorGroup& AsynchronousCoordinator::miners() {
  return *this;
}

Conversation& AsynchronousCoordinator::conversation_of(std::uint64_t tag) {
  return (tag & kStageTag) == 0 ? *messages_ : stages_->conversation_of(tag);
}

void AsynchronousCoordinator::start(engine::Context& context) {
  if (round_.finished == parts_.setup.rounds) return context.stop();
  Assignments unused;
  parts_.assigner.assign(draw_, first_plan_, unused);
  miner_of_slot_ = first_plan_.miner;
  for (MinerIndex slot = 0; slot < miner_of_slot_.size(); ++slot) slot_of_miner_[miner_of_slot_[slot]] = slot;
  work_->steps().begin(first_plan_);
  begin_round(context.now());
  if (first_plan_.size() > 0 && !parts_.presence.miners_can_leave() && !parts_.speeds && !parts_.scheduler) {
    turns_->begin(first_plan_, draw_);
  } else if (!plan(context)) {
    return;
  }
  hand_out(context);
}

void AsynchronousCoordinator::begin_round(VirtualTime now) {
  round_.begin_next(now);
  round_.record.first_request = parts_.exchange.last_tag() + 1;
  observers_ = observers_of(parts_.setup.work_observers, round_.number);
  intermittent_->draw(round_);
  if (parts_.differential_privacy) parts_.differential_privacy->releases().begin_round(round_.number);
}

const Reputations* AsynchronousCoordinator::allocating_reputations() const {
  return parts_.setup.verification != nullptr ? parts_.reputations_for(AppliesTo::allocation) : nullptr;
}

bool AsynchronousCoordinator::plan(engine::Context& context) {
  constexpr int kMostDraws = 1000;
  WorkPlan drawn;
  Assignments unused;
  for (int draws = 1;; ++draws, ++draw_) {
    parts_.presence.assign({.draw = draw_,
                            .now = context.now(),
                            .reputations = allocating_reputations(),
                            .round = round_.number,
                            .scores = parts_.reputation_scores()},
                           drawn, unused);
    if (drawn.size() > 0) break;
    if (draws < kMostDraws) continue;
    end_run("no miner can work any more: none can be drawn", context);
    return false;
  }
  if (parts_.presence.attendance().all_have_left) drawn.clear();
  work_->steps().follow(drawn, context.now());
  turns_->begin(drawn, draw_);
  return true;
}

void AsynchronousCoordinator::allocate(engine::Context& context) {
  if (!parts_.presence.somebody_is_admitted()) return;
  ++draw_;
  if (plan(context)) hand_out(context);
}

void AsynchronousCoordinator::hand_out(engine::Context& context) {
  for (const MinerIndex miner : turns_->steady_miners()) dispatch(miner, context);
  fill_turns(context);
  if (const VirtualTime first_return = parts_.presence.attendance().first_return; first_return < next_return_) {
    next_return_ = first_return;
    context.set_timer(next_return_ - context.now(), number_of(MessageKind::miner_returns), {});
  }
  end_if_deserted(context);
}

bool AsynchronousCoordinator::fill_turns(engine::Context& context) {
  while (turns_->has_free_turn()) {
    const std::optional<MinerIndex> miner = turns_->call_next();
    if (!miner) return false;
    dispatch(*miner, context);
  }
  return true;
}

void AsynchronousCoordinator::end_if_deserted(engine::Context& context) {
  if (!work_->all_are_idle() || next_return_ != kNever) return;
  const bool is_spent = !std::ranges::all_of(miner_of_slot_, [this](MinerIndex one) { return work_->can_afford(one); });
  if (!is_spent) return end_run("no miner can work any more: all have left, and none comes back", context);
  end_run(round_.finished > 0 ? "" : "/privacy/budget allows too few updates to fill the buffer", context);
}

void AsynchronousCoordinator::end_run(std::string reason, engine::Context& context) {
  round_.ends_run = true;
  round_.failure = std::move(reason);
  work_->charge_updates_under_way(context.now());
  context.stop();
}

void AsynchronousCoordinator::offer_work(MinerIndex miner, engine::Context& context) {
  if (is_over(round_, parts_)) return;
  work_->make_idle(miner);
  if (work_->of(miner).is_turn) turns_->end_turn();
  turns_->end_assignment();
  if (turns_->is_used_up() ||
      (turns_->is_planned(miner) && parts_.presence.has_left(miner, context.now()) && turns_->ask_for_plan())) {
    ++draw_;
    if (!plan(context)) return;
    dispatch(miner, context);
    return hand_out(context);
  }
  dispatch(miner, context);
  const bool wants_plan = !fill_turns(context) || turns_->is_outdated();
  const bool is_due = wants_plan && (turns_->ask_for_plan() || work_->all_are_idle());
  is_due ? allocate(context) : end_if_deserted(context);
}

void AsynchronousCoordinator::dispatch(MinerIndex miner, engine::Context& context) {
  send_assignment(miner, context);
  hand_out_copies(context);
}

void AsynchronousCoordinator::hand_out_copies(engine::Context& context) {
  while (work_->owed().needs_draws())
    for (const MinerIndex miner : work_->draw_checkers(*turns_, context.now()))
      send_assignment(miner, context);
}

void AsynchronousCoordinator::send_assignment(MinerIndex miner, engine::Context& context) {
  const VirtualTime now = context.now();
  work_->release_stranded_copies(miner, now);
  if (!work_->is_idle(miner) || parts_.presence.has_left(miner, now) || !work_->can_afford(miner)) return;
  const std::optional<ShardRange> owed = work_->take_owed_work(miner);
  if (!owed && work_->owed().has_full_backlog(miner)) return;
  const std::optional<WorkTurns::Offer> offer = owed ? WorkTurns::Offer{*owed} : turns_->take(miner);
  if (!offer) return;
  MinerIndex& slot = slot_of_miner_[miner];
  if (slot == kNoSlot) {
    slot = static_cast<MinerIndex>(miner_of_slot_.size());
    miner_of_slot_.push_back(miner);
  }
  const engine::ScatterItem item{parts_.exchange.next_tag(), slot};
  const ShardRange shards = offer->shards;
  const auto deadline = parts_.setup.protocol.deadline();
  // A miner that leaves loses its work, so the coordinator waits no longer than until it is back.
  VirtualTime limit = kNever;
  if (deadline)
    limit = std::min(work_->end_of_time_limit(miner, now, *deadline), parts_.presence.next_return(miner, now));
  const VirtualTime due = std::min(limit, parts_.presence.given_up_at(miner, now));
  work_->send(miner, {.tag = item.tag,
                      .finished_rounds = round_.finished,
                      .shards = shards,
                      .sent = now,
                      .due = due,
                      .is_turn = offer->is_turn});
  const std::uint64_t bytes = parts_.workload.assignment_bytes(shards);
  const std::vector<ShardRange>& first = first_plan_.shards;
  const bool is_as_at_first = slot < first.size() && first[slot].first == shards.first && first[slot].count == shards.count;
  const Errand errand{
      .target = actor_of(miner),
      .slot = slot,
      .tag = item.tag,
      .bytes = bytes,
      .timeout = deadline || due != kNever ? std::optional{due - now} : std::nullopt,
      .kind = is_as_at_first ? MessageKind::request : MessageKind::new_request,
      .is_served_by_node = false,
      .body = is_as_at_first ? engine::Body::of(AssignmentBody{item})
                             : engine::Body::of(NewAssignmentBody{item.tag, static_cast<std::uint32_t>(shards.first),
                                                                  static_cast<std::uint32_t>(shards.count)})};
  parts_.post->send(*messages_, {&errand, 1});
  ++round_.record.requests;
  round_.record.metrics.add(kMessages, 1);
  round_.record.metrics.add(kBytes, bytes);
}

void AsynchronousCoordinator::begin_again(MinerIndex miner, engine::Context& context) {
  const double grace_s = parts_.setup.protocol.asynchronous.value_or(AsynchronousConfig{}).grace_s;
  if (grace_s == 0) return offer_work(miner, context);
  const Duration grace = duration_from_seconds(grace_s);
  const bool is_first = waiting_.empty();
  if (is_first) grace_ends_ = later(context.now(), grace);
  waiting_.push_back(miner);
  if (!work_->expects_update_done_by(grace_ends_)) return end_grace(context);
  if (is_first) context.set_timer(grace, number_of(MessageKind::busy_time_over), {});
}

void AsynchronousCoordinator::end_grace(engine::Context& context) {
  for (const MinerIndex miner : std::exchange(waiting_, {})) offer_work(miner, context);
}

// In a large network, an event waits mostly for its miner's data. Here, the loads of a whole window overlap.
void AsynchronousCoordinator::prefetch_for(const engine::Message& message) const noexcept {
  const bool is_update = message.target == kCoordinator;
  const MinerIndex miner = miner_of(is_update ? message.source : message.target);
  if (miner >= slot_of_miner_.size()) return;
  work_->prefetch(miner);
  if (!is_update) return __builtin_prefetch(&parts_.population.speed_flops[miner]);
  turns_->prefetch(miner);
  __builtin_prefetch(&slot_of_miner_[miner]);
  if (const auto weights = parts_.assigner.weights(); miner < weights.size()) __builtin_prefetch(&weights[miner]);
  if (first_plan_.size() == slot_of_miner_.size()) __builtin_prefetch(&first_plan_.shards[miner]);
}

void AsynchronousCoordinator::receive(const engine::Message& message, engine::Context& context) {
  if (is_over(round_, parts_) && !is_in_stages_) return;  // The run is about to stop.
  if (message.kind == number_of(MessageKind::stages_over)) return end_stages(context);
  if (message.kind == number_of(MessageKind::round_left)) return go_on(context);
  if (message.kind == number_of(MessageKind::ties_gathered)) return handle_inbox(context);
  const bool may_tie = draws_ties(parts_.setup) && message.origin == engine::Origin::message;
  if (!is_in_stages_ && inbox_.empty()) {
    if (!may_tie) return handle(message, context);
    context.set_timer(Duration{1}, number_of(MessageKind::ties_gathered), {});
  }
  inbox_.push_back(message);
  if (message.origin == engine::Origin::message) ++parts_.path.waiting_updates();
  if (is_in_stages_) parts_.path.note_depth(parts_.path.waiting_updates());
  if (may_tie) draw_place_of_last(inbox_, parts_.setup.seed);
}

void AsynchronousCoordinator::handle_inbox(engine::Context& context) {
  for (; !inbox_.empty() && !is_in_stages_ && !is_over(round_, parts_); inbox_.pop_front()) {
    if (inbox_.front().origin == engine::Origin::message) --parts_.path.waiting_updates();
    handle(inbox_.front(), context);
  }
}

// The message may have waited, so its own time says when something has happened.
void AsynchronousCoordinator::handle(const engine::Message& message, engine::Context& context) {
  if (message.kind == number_of(MessageKind::busy_time_over)) {
    if (message.time >= grace_ends_) end_grace(context);  // Otherwise, the timer's grace has ended early.
    return;
  }
  if (message.kind == number_of(MessageKind::miner_returns)) {
    if (message.time != next_return_) return;  // An earlier return has replaced this timer.
    next_return_ = kNever;
    if (turns_->ask_for_plan() || work_->all_are_idle()) allocate(context);
    return;
  }
  if (message.origin == engine::Origin::timer) return time_out(message, context);
  take_update(message, context);
}

void AsynchronousCoordinator::take_update(const engine::Message& message, engine::Context& context) {
  const auto tag = message.body.as<std::uint64_t>();
  const MinerIndex miner = miner_of(message.source);
  round_.record.metrics.add(kMessages, 1);
  round_.record.metrics.add(kBytes, parts_.workload.update_message_bytes());
  if (work_->of(miner).tag != tag) {
    round_.record.metrics.add(kLateMessages, 1);
    return;
  }
  if (const InFlightWork::Assignment& own = work_->of(miner); !observers_.empty())
    show_work(miner, {.began = own.reached,
                      .done = std::max(own.reached, own.open.times.done),
                      .arrived = message.time,
                      .ended = message.time});
  work_->add_to_path(miner, message.time, context.now());
  if (work_->take(miner, message.time) == WorkOutcome::counted) {
    last_miner_ = miner;
    hand_out_copies(context);
  } else {
    round_.record.metrics.add(kLateMessages, 1);
    offer_work(miner, context);
  }
  finish_rounds(context);
}

// Sends the assignment again, if the miner may still work.
void AsynchronousCoordinator::time_out(const engine::Message& timer, engine::Context& context) {
  const auto item = timer.body.as<engine::ScatterItem>();
  const MinerIndex miner = miner_of_slot_[item.index];
  if (work_->of(miner).tag != item.tag) return;
  work_->add_to_path(miner, kNever, context.now());
  if (std::string reason = work_->time_out(miner, timer.time); !reason.empty())
    return end_run(std::move(reason), context);
  if (!observers_.empty()) show_work(miner, {.ended = timer.time});
  round_.record.metrics.add(kReassignedShards, work_->of(miner).shards.count);
  offer_work(miner, context);
  finish_rounds(context);
}

void AsynchronousCoordinator::show_work(MinerIndex miner, EndedWork ended) {
  const InFlightWork::Assignment& assignment = work_->of(miner);
  if (parts_.setup.allocation_speed == stake::SpeedSource::measured) ++measured_;
  ended.round = round_.number;
  ended.miner = miner;
  ended.shards = assignment.shards.count;
  ended.bytes = parts_.workload.assignment_bytes(assignment.shards);
  ended.sent = assignment.sent;
  if (parts_.speeds) parts_.speeds->measure({.work = ended, .ranges = {&assignment.shards, 1}});
  for (WorkObserver* observer : observers_) observer->work_ended(ended);
}

// While all miners are in jail, rounds pass without updates.
void AsynchronousCoordinator::finish_rounds(engine::Context& context) {
  while (!is_over(round_, parts_) && (work_->is_complete() || !parts_.presence.somebody_is_admitted())) {
    is_in_stages_ = !finish_round(context);
    if (is_in_stages_) return;
    leave_round(context);
  }
  if (const auto miner = std::exchange(last_miner_, std::nullopt); miner && !is_over(round_, parts_))
    begin_again(*miner, context);
}

// A vote cannot be saved halfway, and the next one may begin at once. So a checkpoint gets a moment between the two.
void AsynchronousCoordinator::end_stages(engine::Context& context) {
  if (!stages_->end_wait()) return;
  parts_.path.note_depth(parts_.path.waiting_updates());
  is_in_stages_ = false;
  leave_round(context);
  if (!stages_->has_voted() || is_over(round_, parts_)) return go_on(context);
  is_in_stages_ = true;
  context.set_timer(Duration{0}, number_of(MessageKind::round_left), {});
  context.end_window();
}

void AsynchronousCoordinator::go_on(engine::Context& context) {
  is_in_stages_ = false;
  finish_rounds(context);
  handle_inbox(context);
}

bool AsynchronousCoordinator::finish_round(engine::Context& context) {
  parts_.path.end_collection(round_, context.now());
  work_->fill(round_, runner_of(context));
  work_->charge_updates_under_way(context.now());
  parts_.workload.accept(round_.plan);
  // An audit needs single updates, so aggregate_updates merges them after it.
  if (parts_.setup.verification == nullptr) {
    parts_.tally.count_accepted(round_);
    if (!std::exchange(round_.one_update_per_miner, true)) parts_.aggregator.merge_miners(round_.plan, round_.updates);
  }
  for (std::size_t update = 0; update < round_.plan.size(); ++update) {
    const std::uint64_t shards = round_.plan.shards[update].count;
    if (update == 0 || round_.plan.miner[update] != round_.plan.miner[update - 1])
      round_.record.metrics.add(kParticipants, 1);
    round_.record.metrics.add(kShards, shards);
    shards_counted_ += shards;
    parts_.tally.count_assigned(round_.plan.miner[update], shards);
  }
  parts_.aggregator.apply_attacks(round_, 0, runner_of(context), {});
  stake_version_ = parts_.payroll.stake_version();
  return stages_->begin();
}

void AsynchronousCoordinator::leave_round(engine::Context& context) {
  save_checkpoint(context);
  if (is_over(round_, parts_)) {
    for (MinerIndex slot = 0; slot < miner_of_slot_.size(); ++slot) {
      const MinerIndex miner = miner_of_slot_[slot];
      work_->note_end(miner, work_->of(miner).tag, parts_.post->cancel(*messages_, slot));
    }
    work_->end_run(round_, context.now());
    return context.stop();
  }
  begin_round(context.now());
  const bool has_new_speeds = measured_ > 0 && measured_ >= first_plan_.size();
  if (has_new_speeds) measured_ = 0;
  const bool has_news_for_policy = parts_.scheduler && parts_.scheduler->unseen() >= first_plan_.size();
  if (parts_.payroll.stake_version() != stake_version_ || has_new_speeds || has_news_for_policy ||
      (allocating_reputations() != nullptr && turns_->ask_for_plan()))
    allocate(context);
}

void AsynchronousCoordinator::save_checkpoint(engine::Context& context) {
  CheckpointSink* const sink = parts_.setup.checkpoints;
  if (sink == nullptr || !sink->is_due()) return;
  context.after_window([this, sink](const engine::RunState& state) {
    if (stages_->is_voting()) return;
    work_->gather_state();
    sink->save(round_.finished, state);
  });
}

void AsynchronousCoordinator::serialize(Archive& archive) {
  archive.section("asynchronous");
  archive(*work_, *turns_, parts_.presence, first_plan_, miner_of_slot_, slot_of_miner_);
  archive(shards_counted_, waiting_, grace_ends_, next_return_, draw_);
  archive(round_.number, round_.began, round_.record, round_.paused_attackers);
  const ProtocolSetup& setup = parts_.setup;
  if (setup.allocation_speed == stake::SpeedSource::measured) archive(*parts_.speeds, measured_);
  if (parts_.scheduler) archive(*parts_.scheduler);
  if (setup.protocol.coordinator_speed_flops || draws_ties(setup) ||
      (setup.consensus != nullptr && setup.consensus->vote_options()))
    archive(is_in_stages_, last_miner_, stake_version_, inbox_);
  if (!archive.reads()) return;
  work_->steps().begin(first_plan_);
  observers_ = observers_of(parts_.setup.work_observers, round_.number);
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
