// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_run.hpp"

#include "stakemine/core/assert.hpp"

#include "protocol/live/real_time.hpp"
#include "protocol/transport/request_conversation.hpp"

namespace stakemine::protocol {
namespace {

// Returns the time as the integer that a recording stores.
std::uint64_t recorded_value(VirtualTime time) {
  return static_cast<std::uint64_t>(time.time_since_epoch().count());
}

// The inverse of recorded_value(). It limits the time to just before kNever.
VirtualTime recorded_time(std::uint64_t value) {
  const std::uint64_t time_ns = std::min(value, recorded_value(kNever) - 1);
  return VirtualTime{Duration{static_cast<Duration::rep>(time_ns)}};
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
  const auto validator_count = validators != nullptr ? validators->size() : 0;
  program.add(1, *this, engine::Placement::coordinator_thread);
  program.add(parts_.population.size() + validator_count, nodes_, engine::Placement::arena);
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
  const Duration elapsed = duration_from_seconds(seconds(real) / parts_.setup.real_time->factor());
  return VirtualTime{elapsed + skipped_};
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
  // Turn the message into an event of the recording: the tick of an alarm, or a node's reply.
  Recording::Entry event;
  if (message.origin == engine::Origin::timer) {
    const bool is_current_alarm = message.time == alarm_.due;  // and not one that was replaced
    if (is_current_alarm) alarm_for_ = kNever;
    event = {.kind = Recording::Kind::tick, .value = message.body.as<std::uint64_t>()};  // The value is the due time.
  } else {
    const auto reply = message.body.as<LiveNodes::Reply>();
    const VirtualTime finished = from_real(reply.finished);
    event = {.kind = Recording::Kind::reply, .subject = reply.errand, .value = recorded_value(finished)};
    note_mailbox_depth(reply.finished);
  }
  if (recording_ != nullptr) {
    recording_->entries.push_back(event);
    recording_->is_waiting = false;  // set_alarm() sets it again if the run still waits for a timer.
  }
  handle(event);
  set_alarm();
}

void LiveRun::note_mailbox_depth(VirtualTime arrival) {
  // If the config simulates the links, a reply is not the response yet, which still has to cross its link.
  const bool config_simulates_links = parts_.setup.real_time->pace != 0 && !is_paced_by_test();
  if (config_simulates_links) return;
  mailbox_.add(arrival, /*turn=*/engine_->now());
  const std::uint64_t max_waiting_replies = mailbox_.take(arrival);
  parts_.path.note_depth(max_waiting_replies);
}

void LiveRun::handle(const Recording::Entry& event) {
  const VirtualTime time = recorded_time(event.value);
  if (recording_ != nullptr) ++recording_->events;
  if (event.kind == Recording::Kind::reply) {
    const bool is_expected = network_.take_reply(event.subject, time);
    if (!is_expected) {  // Only a replay that has left the recorded course can get here.
      STAKEMINE_ASSERT(engine_ == nullptr, "a node replies once to each copy of a request");
      recording_->differs_in_course();
    }
  }
  // Run the actions that are due by the event's time. Go no further, or a deadline could overtake the replies that
  // still wait in the mailbox. If the queue has already reached a later time, use that one.
  while (!has_stopped_ && timers_.next() <= std::max(time, timers_.reached())) {
    timers_.run_next();
    if (!has_stopped_) network_.deliver_at_once();
  }
}

bool LiveRun::skip_idle_time(VirtualTime next) {
  constexpr double kLongestSleepS = 0.1;
  // Skip time only in the stress test of an asynchronous run. There, each retry waits twice as long as the one before,
  // so the test could sleep for hours while no node works.
  if (!is_paced_by_test() || !parts_.setup.protocol.is_asynchronous()) return false;
  if (next == kNever || network_.has_busy_nodes()) return false;
  const Duration idle = next - from_real(engine_->now());
  const double sleep_s = seconds(idle) * recording_->pace;
  if (sleep_s <= kLongestSleepS) return false;
  skipped_ += idle;
  return true;
}

void LiveRun::set_alarm() {
  const VirtualTime next = has_stopped_ ? kNever : timers_.next();
  if (recording_ != nullptr) recording_->is_waiting = next != kNever;
  const bool has_clock_jumped = skip_idle_time(next);  // An alarm that is already set would then ring too late.
  const bool is_alarm_early_enough = !has_clock_jumped && next >= alarm_for_;
  if (is_alarm_early_enough) return;

  // Replace the alarm. Its message carries the due time in the seconds of the config, and its kind has no meaning.
  if (alarm_for_ != kNever) engine_->cancel(alarm_);
  const VirtualTime present = from_real(engine_->now());
  const VirtualTime due = std::max(next, present);
  const Duration real_wait = duration_from_seconds(seconds(due - present) * parts_.setup.real_time->factor());
  alarm_for_ = next;
  alarm_ = engine_->set_timer(real_wait, static_cast<std::uint32_t>(MessageKind::busy_time_over),
                              engine::Body::of(recorded_value(due)));
}

void LiveRun::before_stage() {
  network_.settle();
  // Read the clock. A replay takes the reading from the recording.
  std::uint64_t reading = 0;
  if (engine_ != nullptr) reading = recorded_value(from_real(engine_->now()));
  if (recording_ != nullptr) reading = recording_->decide({.kind = Recording::Kind::clock, .value = reading});
  timers_.catch_up(recorded_time(reading));
}

engine::Sent LiveRun::send(engine::ActorId /*target*/, std::uint32_t /*kind*/, const engine::Body& /*body*/,
                           std::uint64_t /*bytes*/, Duration /*after*/) {
  STAKEMINE_ASSERT(false, "on real threads, a coordinator reaches the nodes by errands");
}

// Runs the round's request as a conversation on the post, and passes the responses to the coordinator at its end.
void LiveRun::scatter(const engine::ScatterRequest& /*request*/) {
  RequestConversation& conversation = *round_.single_messages;
  const auto on_end = [this, &conversation] {
    conversation.take(post_.take_traffic());
    network_.empty_queue();
    coordinator_.on_gathered(conversation.responses(), *this);
  };
  post_.begin(conversation.of_request(), now(), on_end);
  post_.check_soon();
}

engine::TimerId LiveRun::set_timer(Duration after, std::uint32_t kind, const engine::Body& body) {
  const auto on_due = [this, kind, body](VirtualTime due) {
    coordinator_.receive({.time = due, .kind = kind, .origin = engine::Origin::timer, .body = body}, *this);
  };
  return timers_.at(later(now(), after), on_due);
}

void LiveRun::note(std::uint64_t value) {
  if (engine_ != nullptr) engine_->note(value);
}

void LiveRun::stop() {
  has_stopped_ = true;
  if (recording_ != nullptr) recording_->has_ended = true;
  if (engine_ == nullptr) return;  // A replay has no threads to stop.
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
