// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_run.hpp"

#include "stakemine/core/assert.hpp"

#include "protocol/live/real_time.hpp"
#include "protocol/transport/request_conversation.hpp"

namespace stakemine::protocol {
namespace {

std::uint64_t recorded_value(VirtualTime time) {
  return static_cast<std::uint64_t>(time.time_since_epoch().count());
}

VirtualTime recorded_time(std::uint64_t value) {
  return VirtualTime{Duration{static_cast<Duration::rep>(std::min(value, recorded_value(kNever) - 1))}};
}

}  // namespace

LiveRun::LiveRun(RunParts& parts, RoundState& round, engine::ActorGroup& coordinator)
    : parts_(parts),
      round_(round),
      recording_(parts.setup.recording),
      coordinator_(coordinator),
      network_(parts, timers_,
               [this](LiveErrand& errand) {
                 engine_->send(actor_of(errand.node), static_cast<std::uint32_t>(MessageKind::request),
                               engine::Body::of(LiveNodes::Order{&errand}), errand.bytes);
               }),
      post_(*this, timers_, network_, parts.workload),
      nodes_(parts.workload, recording_) {
  round.before_stage = [this] { before_stage(); };
}

void LiveRun::add_actors(engine::Program& program) {
  const ValidatorPopulation* const validators = parts_.setup.validators;
  program.add(1, *this, engine::Placement::coordinator_thread);
  program.add(parts_.population.size() + (validators != nullptr ? validators->size() : 0), nodes_,
              engine::Placement::arena);
}

bool LiveRun::replay() {
  coordinator_.start(*this);
  network_.deliver_at_once();
  while (!has_stopped_) {
    const Recording::Entry* const event = recording_->next_event();
    if (event == nullptr) return false;
    handle(*event);
  }
  recording_->expect_end();
  return true;
}

VirtualTime LiveRun::from_real(VirtualTime real) const {
  return VirtualTime{duration_from_seconds(seconds(real) / parts_.setup.real_time->factor()) + skipped_};
}

void LiveRun::start(engine::Context& context) {
  engine_ = &context;
  if (recording_ != nullptr && recording_->on_start) recording_->on_start();
  coordinator_.start(*this);
  network_.deliver_at_once();
  set_alarm();
}

void LiveRun::receive(const engine::Message& message, engine::Context& context) {
  if (has_stopped_) return;
  engine_ = &context;
  Recording::Entry event;
  if (message.origin == engine::Origin::timer) {
    if (message.time == alarm_.due) alarm_for_ = kNever;
    event.value = message.body.as<std::uint64_t>();
  } else {
    const auto reply = message.body.as<LiveNodes::Reply>();
    event = {Recording::Kind::reply, reply.errand, recorded_value(from_real(reply.finished))};
    // If the config has a delay_scale, the response has yet to cross its link.
    const bool is_paced_by_test = recording_ != nullptr && recording_->pace > 0;
    if (parts_.setup.real_time->pace == 0 || is_paced_by_test) {
      mailbox_.add(reply.finished, context.now());
      parts_.path.note_depth(mailbox_.take(reply.finished));
    }
  }
  if (recording_ != nullptr) {
    recording_->entries.push_back(event);
    recording_->is_waiting = false;
  }
  handle(event);
  set_alarm();
}

// It goes only as far as the event's own time. So a deadline does not overtake the replies that wait in the mailbox.
void LiveRun::handle(const Recording::Entry& event) {
  const VirtualTime time = recorded_time(event.value);
  if (recording_ != nullptr) ++recording_->events;
  if (event.kind == Recording::Kind::reply && !network_.take_reply(event.subject, time)) {
    STAKEMINE_ASSERT(engine_ == nullptr, "a node replies once to each copy of a request");
    recording_->differs_in_course();
  }
  while (!has_stopped_ && timers_.next() <= std::max(time, timers_.reached())) {
    timers_.run_next();
    if (!has_stopped_) network_.deliver_at_once();
  }
}

// Asynchronous retries double their time, so a stress test could sleep for hours while no node works.
bool LiveRun::skip_idle_time(VirtualTime next) {
  constexpr double kLongestSleepS = 0.1;
  const bool is_paced_by_test = recording_ != nullptr && recording_->pace > 0;
  if (!is_paced_by_test || !parts_.setup.protocol.is_asynchronous() || next == kNever || network_.has_busy_nodes())
    return false;
  const Duration idle = next - from_real(engine_->now());
  if (seconds(idle) * recording_->pace <= kLongestSleepS) return false;
  skipped_ += idle;
  return true;
}

void LiveRun::set_alarm() {
  const VirtualTime next = has_stopped_ ? kNever : timers_.next();
  if (recording_ != nullptr) recording_->is_waiting = next != kNever;
  if (!skip_idle_time(next) && next >= alarm_for_) return;
  if (alarm_for_ != kNever) engine_->cancel(alarm_);
  const VirtualTime present = from_real(engine_->now()), due = std::max(next, present);
  alarm_for_ = next;
  alarm_ = engine_->set_timer(duration_from_seconds(seconds(due - present) * parts_.setup.real_time->factor()),
                              static_cast<std::uint32_t>(MessageKind::busy_time_over),
                              engine::Body::of(recorded_value(due)));
}

void LiveRun::before_stage() {
  network_.settle();
  const std::uint64_t read = engine_ != nullptr ? recorded_value(from_real(engine_->now())) : 0;
  timers_.catch_up(recorded_time(recording_ != nullptr ? recording_->decide({Recording::Kind::clock, 0, read}) : read));
}

engine::Sent LiveRun::send(engine::ActorId /*target*/, std::uint32_t /*kind*/, const engine::Body& /*body*/,
                           std::uint64_t /*bytes*/, Duration /*after*/) {
  STAKEMINE_ASSERT(false, "on real threads, a coordinator reaches the nodes by errands");
}

void LiveRun::scatter(const engine::ScatterRequest& /*request*/) {
  Request& request = round_.request;
  const RealTime& time = *parts_.setup.real_time;
  if (request.timeout && (request.tag & kStageTag) == kRatingTag && !time.paces_rating_deadline)
    request.timeout = duration_from_seconds(seconds(*request.timeout) / time.factor());
  RequestConversation& messages = *round_.single_messages;
  post_.begin(messages.of_request(), now(), [this, &messages] {
    messages.take(post_.take_traffic());
    network_.empty_queue();
    coordinator_.on_gathered(messages.responses(), *this);
  });
  post_.check_soon();
}

engine::TimerId LiveRun::set_timer(Duration after, std::uint32_t kind, const engine::Body& body) {
  return timers_.at(later(now(), after), [this, kind, body](VirtualTime due) {
    coordinator_.receive({.time = due, .kind = kind, .origin = engine::Origin::timer, .body = body}, *this);
  });
}

void LiveRun::note(std::uint64_t value) {
  if (engine_ != nullptr) engine_->note(value);
}

void LiveRun::stop() {
  has_stopped_ = true;
  if (recording_ != nullptr) recording_->has_ended = true;
  if (engine_ == nullptr) return;
  network_.abandon();
  engine_->stop();
  if (recording_ == nullptr) return;
  recording_->provoked = network_.provoked();
  recording_->provoked.overlapping = nodes_.overlapping();
}

engine::Totals LiveRun::totals() const {
  return engine_ != nullptr ? engine_->totals() : engine::Totals{};
}

void LiveRun::run_blocks(std::size_t count, const BlockWork& work) {
  stakemine::run_blocks(parts_.setup.real_time->runner, count, work);
}

}  // namespace stakemine::protocol
