// SPDX-License-Identifier: Apache-2.0
#include "engine/wall_lp.hpp"

#include "engine/event_hash.hpp"

#include <algorithm>
#include <exception>
#include <utility>

namespace stakemine::engine {
namespace {

/// Number of messages after which an LP yields its thread to others.
constexpr std::uint64_t kMessagesPerTurn = 4096;
/// An LP also yields after it has emptied its mailbox so many times, since its actors may only be answering each other.
constexpr unsigned kInboxesPerTurn = 16;

}  // namespace

WallLp::~WallLp() {
  STAKEMINE_ASSERT(!unfinished());
}

void WallLp::discard_mail(ChunkCache& cache) {
  discard(std::exchange(inbox_, nullptr), cache);
  discard(std::exchange(direct_inbox_, nullptr), cache);
  discard(mailbox().take(), cache);
  backlog_.reset();
}

void WallLp::work(WallThread& thread, Turn turn) {
  thread_ = &thread;
  has_filled_ = false;
  flushes_ = run_.room.is_small || run_.is_punctual.load();
  work_began_ = thread.now;
  try {
    const Running running(*this);
    receive_all(turn);
  } catch (const Interrupted&) {
    run_.activity.end(Ending::interrupted);
  } catch (...) {
    run_.activity.fail(std::current_exception());
  }
  flush(Urgency::after);
}

void WallLp::flush(Urgency urgency) {
  // The counters must be published before other threads can see the messages.
  published_.publish(tally_);
  thread_->outbox.drain([&](std::size_t lp, Chunk* chunk) { hand_over(lp, chunk, urgency); });
}

void WallLp::receive_all(Turn turn) {
  if (start_due_ && !run_.activity.ended()) {
    start_due_ = false;
    deliver(start_event(slice()));
  }
  const std::uint64_t until = tally_.delivered + tally_.timers + kMessagesPerTurn;
  if (backlog_ != nullptr && !receive_backlog(turn, until)) return;
  unsigned inboxes = 0;
  while (!run_.activity.ended() && !is_paused() && tally_.delivered + tally_.timers < until) {
    if (inbox_ == nullptr && (++inboxes > kInboxesPerTurn || (inbox_ = next_inbox()) == nullptr)) return;
    if (!receive_chunk()) return;
  }
}

void WallLp::deliver_directly(Chunk* chunk) noexcept {
  chunk->next = nullptr;
  chunk->is_direct = true;
  direct_weight_ += chunk->weight();
  (direct_inbox_ == nullptr ? direct_inbox_ : last_direct_->next) = chunk;
  last_direct_ = chunk;
}

/// Takes the messages that others sent to this LP; if there are none, those that it sent to itself.
Chunk* WallLp::next_inbox() {
  if (direct_inbox_ != nullptr) return std::exchange(direct_inbox_, nullptr);
  if (Chunk* const chunks = mailbox().take()) return chunks;
  Chunk* const own = thread_->outbox.take(index_);
  if (own == nullptr) return nullptr;
  if (mailbox().policy() != MailboxPolicy::refuse) mailbox().reserve_always(own->weight());
  own->next = nullptr;
  // Other LPs must not wait for the messages that this one sends to itself.
  flush(Urgency::now);
  return own;
}

/// Returns whether all messages of the chunk were handled.
bool WallLp::receive_chunk() {
  Chunk& chunk = *inbox_;
  const std::uint64_t weight = chunk.weight();
  if (chunk.next != nullptr) chunk.next->prefetch_to_read();
  if (run_.is_punctual.load()) flushes_ = true;  // The first request that can end early may arrive during a turn.
  while (chunk.size() > 0) {
    if (run_.activity.ended() || is_paused()) {
      release_capacity(chunk, weight - chunk.weight());
      return false;
    }
    chunk.read(event_);
    if (event_.origin == Origin::slice) {
      chunk.extra = 0;  // a slice entry is alone in its chunk
      const auto slice = event_.body.as<Slice>();
      event_.kind == kResponseSlice ? receive_responses(slice) : receive_requests(slice, chunk);
    } else {
      deliver(event_);
    }
  }
  inbox_ = chunk.next;
  release_capacity(chunk, weight);
  thread_->outbox.cache().put(&chunk);
  return true;
}

void WallLp::release_capacity(const Chunk& chunk, std::uint64_t count) {
  if (chunk.is_direct) {
    direct_weight_ -= count;
    mailbox().count_direct(count);
  } else {
    mailbox().release(count);
  }
}

void WallLp::receive_responses(const Slice& slice) {
  tally_.delivered += slice.last;
  tally_.bytes += slice.bytes;
  count_responses(*slice.open, slice.last);
}

/// If the turn must end, the requests that are left go back into their chunk.
void WallLp::receive_requests(const Slice& slice, Chunk& chunk) {
  response_bytes_ = 0;
  std::uint64_t response_count = 0;
  if (RequestSlice requests({.tag = slice.open->request.tag,
                             .targets = slice.open->request.targets.data(),
                             .arrivals = nullptr,
                             .now = work_began_,
                             .departures = slice.open->arrivals.data(),
                             .bytes = nullptr},
                            slice.first, slice.last);
      this->slice().group->receive_requests(requests)) {
    response_count = requests.response_count();
    response_bytes_ = requests.total_bytes();
    tally_.sent += response_count;
    tally_.delivered += slice.last - slice.first;
    for (std::uint64_t index = slice.first; index < slice.last; ++index)
      tally_.bytes += slice.open->request.bytes[index];
  } else {
    open_ = slice.open;
    for (item_ = slice.first; item_ < slice.last && !run_.activity.ended(); ++item_) {
      if (is_paused()) {
        const bool is_direct = chunk.is_direct;
        chunk.clear();
        chunk.is_direct = is_direct;
        write_slice(chunk, kRequestSlice, event_.target, {open_, static_cast<std::uint32_t>(item_), slice.last, 0});
        break;
      }
      item_has_response_ = false;
      deliver(open_->message(item_));
      response_count += item_has_response_ ? 1 : 0;
    }
    open_ = nullptr;
  }
  if (response_count == 0) return;
  put(run_.table->lp_of(slice.open->requester), kResponseSlice, slice.open->requester,
      {slice.open, 0, static_cast<std::uint32_t>(response_count), response_bytes_});
}

VirtualTime WallLp::now() const {
  return VirtualTime{std::chrono::steady_clock::now() - run_.start};
}

Sent WallLp::send(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes, Duration after) {
  check_use(after.count() >= 0, "a message was sent with a negative delay; expected 0 or more");
  if (open_ != nullptr && respond_in_place(target, kind, body, bytes)) return Sent::accepted;
  Chunk* chunk = thread_->outbox.recent(target);
  if (chunk == nullptr) [[unlikely]] {
    if (run_.delay != nullptr) {
      send_delayed(target, kind, body, bytes);
      return Sent::accepted;
    }
    chunk = open_chunk_for(target);
    if (chunk == nullptr) return Sent::refused;
  }
  ++tally_.sent;
  chunk->append({work_began_, bytes, kind, Origin::message}, self_, target, body);
  if (chunk->full()) [[unlikely]]
    hand_over_open(target);
  return Sent::accepted;
}

/// Returns the chunk for the next message to an actor; null if the message is refused.
Chunk* WallLp::open_chunk_for(ActorId target) {
  if (run_.is_punctual.load()) work_began_ = now();
  const std::size_t lp = run_.table->lp_of(target);
  if (run_.mailbox.policy == MailboxPolicy::refuse) {
    // With this policy, room is reserved for each message separately.
    Mailbox& mailbox = run_.lps[lp]->mailbox();
    if (mailbox.reserve(1) == Mailbox::Room::reserved) return &thread_->outbox.open(lp);
    mailbox.count_refused(1);
    return nullptr;
  }
  Chunk& chunk = thread_->outbox.open(lp);
  thread_->outbox.remember(run_.lps[lp]->slice().actors, chunk);
  return &chunk;
}

void WallLp::hand_over_open(ActorId target) {
  const std::size_t lp = run_.table->lp_of(target);
  published_.publish(tally_);
  hand_over(lp, thread_->outbox.take(lp), Urgency::now);
}

bool WallLp::respond_in_place(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes) {
  if (target != open_->requester || kind != open_->request.response_kind || item_has_response_) return false;
  const auto item = body.as<ScatterItem>();
  if (item.tag != open_->request.tag || item.index != item_) return false;
  // No other thread reads this entry before the responses of the slice have arrived.
  open_->arrivals[item_] = work_began_;
  item_has_response_ = true;
  response_bytes_ += bytes;
  ++tally_.sent;
  return true;
}

void WallLp::send_delayed(ActorId target, std::uint32_t kind, const Body& body, std::uint64_t bytes) {
  Message message;
  compose(message, now(), Origin::message, target, kind, body);
  message.bytes = bytes;
  delay_or_lose(message);
  ++tally_.sent;
}

void WallLp::delay_or_lose(const Message& message) {
  (void)run_.table->lp_of(message.target);  // The thread of the timers could not report an unknown actor.
  const VirtualTime arrival = run_.delay->arrival(message);
  if (arrival == kNever) {
    ++lost_;
    return;
  }
  VirtualTime due = later(message.time, duration_from_seconds(seconds(arrival - message.time) * run_.delay_scale));
  VirtualTime& last_arrival = last_arrival_[(std::uint64_t{message.source} << 32) | message.target];
  last_arrival = due = std::max(due, last_arrival);
  run_.activity.begin();
  run_.timers->add({message, due});
}

void WallLp::write_slice(Chunk& chunk, std::uint32_t kind, ActorId target, const Slice& slice) {
  chunk.append({{}, 0, kind, Origin::slice}, 0, target, Body::of(slice));
  chunk.extra = slice.last - slice.first - 1;
}

void WallLp::put(std::size_t lp, std::uint32_t kind, ActorId target, const Slice& slice) {
  // A slice entry gets its own chunk and is sent after all earlier messages.
  if (Chunk* const before = thread_->outbox.take(lp)) hand_over(lp, before, Urgency::now);
  Chunk* const chunk = thread_->outbox.cache().take();
  write_slice(*chunk, kind, target, slice);
  published_.publish(tally_);
  if (run_.mailbox.policy == MailboxPolicy::refuse) run_.lps[lp]->mailbox().reserve_always(chunk->weight());
  hand_over(lp, chunk, Urgency::after, kind == kRequestSlice ? chunk->extra : 0);
}

void WallLp::hand_over(std::size_t lp, Chunk* chunk, Urgency urgency, std::uint64_t spread) {
  Mailbox& mailbox = run_.lps[lp]->mailbox();
  if (run_.mailbox.policy == MailboxPolicy::block) {
    if (delivery_.deliver_directly(lp, chunk, *thread_, urgency)) return;
    if (mailbox.reserve_always(chunk->weight()) - spread >= run_.room.full_from) [[unlikely]] {
      has_filled_ = true;
      mailbox.count_blocked();
      return delivery_.push_and_mark(index_, lp, chunk, *thread_);
    }
  } else if (run_.mailbox.policy == MailboxPolicy::drop_oldest) {
    mailbox.reserve_always(chunk->weight());
  }
  delivery_.push(lp, chunk, *thread_, urgency);
}

void WallLp::dispatch(OpenRequest& open) {
  open.await_responses();
  // A slice points to its request, so the request must not be able to end before all slices have been handled.
  const bool may_end_early = open.request.deadline || open.needs_only_some();
  if (may_end_early) run_.is_punctual.store(true);
  if (run_.delay != nullptr) {
    for (std::uint64_t index = 0; index < open.request.targets.size(); ++index) delay_or_lose(open.message(index));
    return;
  }
  if (may_end_early || run_.mailbox.policy == MailboxPolicy::drop_oldest) {
    tally_.sent -= open.request.targets.size();  // send() counts them again
    for (std::uint64_t index = 0; index < open.request.targets.size(); ++index) {
      const Message message = open.message(index);
      send(message.target, message.kind, message.body, message.bytes, Duration{0});
    }
    return;
  }
  for (std::uint64_t at = 0; at < open.request.targets.size();) {
    const std::size_t lp = run_.table->lp_of(open.request.targets[at]);
    const ActorRange& actors = run_.lps[lp]->slice().actors;
    const std::uint64_t last = open.range(actors.first, actors.first + actors.count).last;
    put(lp, kRequestSlice, open.request.targets[at],
        {&open, static_cast<std::uint32_t>(at), static_cast<std::uint32_t>(last), 0});
    at = last;
  }
}

TimerId WallLp::push_timer(Duration after, Origin origin, std::uint32_t kind, const Body& body) {
  check_use(after.count() >= 0, "a timer was set with a negative delay; expected 0 or more");
  Message timer;
  compose(timer, later(now(), after), origin, self(), kind, body);
  run_.activity.begin();
  run_.timers->add({timer, timer.time});
  return {timer.time, timer.sequence};
}

TimerId WallLp::set_timer(Duration after, std::uint32_t kind, const Body& body) {
  return push_timer(after, Origin::timer, kind, body);
}

TimerId WallLp::set_deadline(Duration after, std::uint32_t kind, const Body& body) {
  return push_timer(after, Origin::deadline, kind, body);
}

bool WallLp::cancel(TimerId timer) {
  const bool was_pending = run_.timers->cancel(self(), timer);
  if (was_pending) run_.activity.done();
  return was_pending;
}

void WallLp::note(std::uint64_t value) {
  // A Delay may draw from the sequence numbers, so they must be those of virtual time.
  if (run_.delay != nullptr) (void)next_sequence(self());
  Message event;
  event.source = event.target = self();
  event.origin = Origin::note;
  event.body = Body::of(value);
  tally_.digest.add(inline_event_hash(event));
}

Totals WallLp::totals() const {
  Totals sum = tally_;
  for (const auto& lp : run_.lps)
    if (lp.get() != this) sum.add(lp->published());
  return sum;
}

}  // namespace stakemine::engine
