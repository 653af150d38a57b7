// SPDX-License-Identifier: Apache-2.0
#include "engine/virtual_lp.hpp"

#include "engine/event_hash.hpp"
#include "engine/scatter_round.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::engine {

void VirtualRun::count_lost(VirtualTime departure) const {
  if (later(departure, delay->lookahead()) != kNever) ++lost;
}

void VirtualRun::depart(Message message, Outbox& outbox) const {
  const std::size_t lane = delay != nullptr ? table->lp_of(message.target) : transport_lane;
  if (delay != nullptr) {
    const VirtualTime arrival = delay->arrival(message);
    check_use(arrival >= later(message.time, delay->lookahead()), "a delay must not be below the lookahead");
    if (arrival == kNever) return count_lost(message.time);
    message.time = arrival;
  }
  Chunk& chunk = outbox.open(lane);
  if (delay != nullptr) chunk.earliest = std::min(chunk.earliest, message.time);
  chunk.append(message);
  if (chunk.full()) exchange->post(lane, outbox.take(lane));
}

void VirtualRun::depart(OpenRequest& open, Outbox& outbox) const {
  open.await_responses();
  for (std::uint64_t index = 0; index < open.request.targets.size(); ++index) depart(open.message(index), outbox);
}

VirtualLp::VirtualLp(const LpSlice& slice, const VirtualRun& run) : LogicalProcess(slice, run.seed), run_(run) {
  if (run.begin != nullptr)
    std::copy_n(run.begin->sequences.begin() + slice.actors.first, slice.actors.count, sequences().begin());
  if (run.begin != nullptr && run.begin->is_under_way) {
    for (const Message& timer : run.begin->timers)
      if (slice.actors.contains(timer.target)) queue_.push(timer);
    return;
  }
  if (!slice.starts_group) return;
  Message start = start_event(slice);
  if (run.begin != nullptr) start.time = run.begin->time;
  queue_.push(start);
}

Totals VirtualLp::take_totals() noexcept {
  return std::exchange(tally_, Totals{});
}

void VirtualLp::run_window(VirtualTime until, Outbox& outbox) {
  outbox_ = &outbox;
  until_ = until;
  absorb_mail();
  try {
    const Running running(*this);
    run_events_of_window();
  } catch (...) {
    fail();
  }
}

void VirtualLp::absorb_mail() {
  for (Chunk* chunk = mailbox().take(); chunk != nullptr;) {
    mailbox().release(chunk->weight());
    chunk->read_all([this](const Message& message) {
      if (message.origin == Origin::slice) return;
      prefetch(message.target);
      slice().group->prefetch_for(message);
      queue_.push(message);
    });
    outbox_->cache().put(std::exchange(chunk, chunk->next));
  }
}

void VirtualLp::run_events_of_window() {
  while (queue_.head() < until_) run_next();
}

void VirtualLp::run_next() {
  queue_.pop(event_);
  if (!queue_.empty()) prefetch(queue_.front_source());
  if (event_.origin != Origin::start) commit(event_);
  last_time_ = std::max(last_time_, event_.time);
  deliver(event_);
}

void VirtualLp::run_request(ScatterRound& round, Outbox& outbox) {
  outbox_ = &outbox;
  // The slice arrived as a single entry; its messages are computed here.
  Chunk* const chunk = mailbox().take();
  STAKEMINE_ASSERT(chunk != nullptr && chunk->next == nullptr && chunk->size() == 1);
  mailbox().release(chunk->weight());
  outbox_->cache().put(chunk);
  run_messages(round, round.open->range(slice().actors.first, slice().actors.first + slice().actors.count));
}

void VirtualLp::run_message(ScatterRound& round, std::uint64_t index, Outbox& outbox) {
  outbox_ = &outbox;
  mailbox().reserve_always(1);
  mailbox().release(1);
  run_messages(round, {index, index + 1});
}

void VirtualLp::run_messages(ScatterRound& round, OpenRequest::Range indices) {
  round_ = &round;
  try {
    const Running running(*this);
    const auto [first, last] = indices;
    for (std::uint64_t index = first; run_.delay != nullptr && index < last; ++index) {
      round.arrivals[index] = run_.delay->arrival(round.open->message(index));
      if (round.arrivals[index] == kNever) run_.count_lost(round.open->sent_at);
    }
    if (!receive_at_once(first, last)) receive_one_by_one(first, last);
    while (missing_responses_ > 0 && queue_.head() < round.limit) run_next();
  } catch (...) {
    fail();
  }
  round_ = nullptr;
  missing_responses_ = 0;
}

// With the hash inlined, the messages stay in registers.
[[gnu::flatten]] bool VirtualLp::receive_at_once(std::uint64_t first, std::uint64_t last) {
  if (!queue_.empty()) return false;
  const OpenRequest& open = *round_->open;
  RequestSlice requests({.tag = open.request.tag,
                         .targets = open.request.targets.data(),
                         .arrivals = round_->arrivals.data(),
                         .now = {},
                         .departures = round_->departures.data(),
                         .bytes = round_->bytes.data()},
                        first, last);
  if (!slice().group->receive_requests(requests)) return false;
  for (std::uint64_t index = first; index < last; ++index) {
    Message message = open.message(index);
    message.time = std::exchange(round_->arrivals[index], kNever);
    if (message.time == kNever) continue;
    commit(message);
    ++tally_.delivered;
    tally_.bytes += message.bytes;
    last_time_ = std::max(last_time_, message.time);
    if (round_->departures[index] == kNever) continue;
    round_->sequences[index] = next_sequence(message.target);
    if (run_.delay != nullptr)
      round_->arrivals[index] = run_.delay->arrival(round_->response(index, round_->departures[index]));
  }
  tally_.sent += requests.response_count();
  return true;
}

void VirtualLp::receive_one_by_one(std::uint64_t first, std::uint64_t last) {
  missing_responses_ = last - first;
  // If nothing else is pending, each message is its actor's next event, so no queue is needed.
  const bool nothing_else = queue_.empty();
  for (std::uint64_t index = first; index < last; ++index) {
    Message message = round_->open->message(index);
    message.time = std::exchange(round_->arrivals[index], kNever);
    if (message.time == kNever) continue;
    if (!nothing_else) {
      queue_.push(message);
      continue;
    }
    event_ = message;
    commit(event_);
    last_time_ = std::max(last_time_, event_.time);
    deliver(event_);
  }
}

void VirtualLp::respond(std::uint32_t kind, const Body& body, std::uint64_t bytes, Duration after) {
  const OpenRequest& open = *round_->open;
  const auto item = body.as<ScatterItem>();
  check_use(kind == open.request.response_kind && item.tag == open.request.tag &&
                item.index < open.request.targets.size() && open.request.targets[item.index] == self() &&
                round_->departures[item.index] == kNever,
            "a responds_only group sent something other than a response");
  const VirtualTime departure = later(now(), after);
  round_->departures[item.index] = departure;
  round_->bytes[item.index] = bytes;
  round_->sequences[item.index] = next_sequence(self());
  if (run_.delay != nullptr)
    round_->arrivals[item.index] = run_.delay->arrival(round_->response(item.index, departure));
  --missing_responses_;
}

[[gnu::flatten]] void VirtualLp::commit_responses(const ScatterRound& round) {
  const auto [first, last] = round.open->range(slice().actors.first, slice().actors.first + slice().actors.count);
  for (std::uint64_t index = first; index < last; ++index) {
    const VirtualTime arrival = round.arrivals[index];
    if (arrival == kNever && run_.delay != nullptr) run_.count_lost(round.departures[index]);
    if (arrival == kNever || index == round.last) continue;
    const Message response = round.response(index, arrival);
    commit(response);
    ++tally_.delivered;
    tally_.bytes += response.bytes;
    last_time_ = std::max(last_time_, arrival);
  }
}

void VirtualLp::commit(const Message& event) {
  tally_.digest.add(inline_event_hash(event));
  if (run_.keeps_events) events_.push_back(event);
}

void VirtualLp::fail() {
  failure_ = std::current_exception();
}

void VirtualLp::take_events(std::vector<Message>& events) {
  events.insert(events.end(), events_.begin(), events_.end());
  events_.clear();
}

Sent VirtualLp::send(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes, Duration after) {
  check_use(after.count() >= 0, "a message was sent with a negative delay; expected 0 or more");
  ++tally_.sent;
  if (round_ != nullptr) {
    check_use(target == round_->open->requester, "a responds_only group sent to an actor other than the requester");
    respond(kind, body, bytes, after);
    return Sent::accepted;
  }
  Message message;
  compose(message, later(now(), after), Origin::message, target, kind, body);
  message.bytes = bytes;
  run_.depart(message, *outbox_);
  return Sent::accepted;
}

void VirtualLp::dispatch(OpenRequest& open) {
  // If the request is still open at the end of the window, that is when its path is chosen.
  const bool stays_open = !open.deadline || open.deadline->due >= until_;
  if (unsent_request_ == nullptr && stays_open && slice().placement == Placement::coordinator_thread) {
    unsent_request_ = &open;
  } else {
    check_use(open.request.late == LateResponses::delivered,
              "late responses can be cancelled only on the batched path");
    run_.depart(open, *outbox_);
  }
}

TimerId VirtualLp::push_timer(Duration after, Origin origin, std::uint32_t kind, const Body& body) {
  check_use(after.count() >= 0, "a timer was set with a negative delay; expected 0 or more");
  Message timer;
  compose(timer, later(now(), after), origin, self(), kind, body);
  queue_.push(timer);
  return {timer.time, timer.sequence};
}

TimerId VirtualLp::set_timer(Duration after, std::uint32_t kind, const Body& body) {
  return push_timer(after, Origin::timer, kind, body);
}

TimerId VirtualLp::set_deadline(Duration after, std::uint32_t kind, const Body& body) {
  return push_timer(after, Origin::deadline, kind, body);
}

void VirtualLp::end_request_at(OpenRequest& open, VirtualTime time) {
  STAKEMINE_ASSERT(self() == open.requester);
  if (open.deadline) cancel(*open.deadline);
  open.deadline = set_deadline(time - now(), open.request.response_kind,
                               Body::of(ScatterItem{open.request.tag, open.request.targets.size()}));
}

void VirtualLp::note(std::uint64_t value) {
  Message note;
  compose(note, now(), Origin::note, self(), 0, Body::of(value));
  commit(note);
}

void VirtualLp::stop() {
  check_use(round_ == nullptr, "a responds_only group must not stop the run");
  stop_requested_ = std::min(stop_requested_, now());
}

void VirtualLp::after_window(const std::function<void(const RunState&)>& save) {
  check_use(slice().placement == Placement::coordinator_thread, "only the coordinator's thread saves a state");
  run_.services->after_window(save);
}

}  // namespace stakemine::engine
