// SPDX-License-Identifier: Apache-2.0
/// The part of WallLp that runs only when a mailbox is full or small (flow_control.hpp).
#include "engine/wall_lp.hpp"

#include <utility>

namespace stakemine::engine {

MailRoom MailRoom::of(const MailboxOptions& options, unsigned threads) {
  constexpr std::uint64_t kDirectShare = 64;
  if (options.policy != MailboxPolicy::block) return {};
  const std::uint64_t direct = options.capacity / kDirectShare;
  const std::uint64_t unseen = direct + (std::uint64_t{threads} + 1) * Chunk::kCapacity;
  if (unseen > options.capacity / 2) return {.full_from = options.capacity, .direct = 0, .is_small = true};
  return {.full_from = options.capacity - unseen, .direct = direct, .is_small = false};
}

bool WallLp::must_end_turn() {
  if (flushes_) flush(Urgency::now);
  return has_filled_;
}

Relief WallLp::examine(bool is_marked, WallThread& thread) {
  thread_ = &thread;
  const std::uint64_t crowd_before = backlog_ == nullptr ? 0 : backlog_->crowd();
  if (is_marked) sort_mail();
  if (backlog_ == nullptr || !backlog_->is_crowded()) return Relief::none;
  // During a relief, an answer for another actor is no reason for a higher level.
  const bool is_worse = !is_relieving_ || backlog_->crowd() > crowd_before;
  if (is_marked && is_worse && mailbox().load() >= run_.room.full_from) {
    is_relieving_ = true;
    return Relief::fresh;
  }
  return is_relieving_ ? Relief::continued : Relief::none;
}

// Moves all mail into the backlog, in the order in which it would have been handled.
void WallLp::sort_mail() {
  if (backlog_ == nullptr) backlog_ = std::make_unique<Backlog>(slice().actors);
  const std::uint64_t exempt_before = backlog_->exempt();
  for (Chunk* chunk : {std::exchange(inbox_, nullptr), std::exchange(direct_inbox_, nullptr), mailbox().take()})
    while (chunk != nullptr) {
      sort_chunk(*chunk);
      thread_->outbox.cache().put(std::exchange(chunk, chunk->next));
    }
  mailbox().exempt(backlog_->exempt() - exempt_before);
  if (backlog_->empty()) backlog_.reset();
}

void WallLp::sort_chunk(Chunk& chunk) {
  if (chunk.is_direct) {
    direct_weight_ -= chunk.weight();
    mailbox().reserve_always(chunk.weight());
  }
  while (chunk.size() > 0) {
    chunk.read(event_);
    if (event_.origin != Origin::slice) {
      backlog_->add({event_});
      continue;
    }
    const auto part = event_.body.as<Slice>();
    if (event_.kind == kResponseSlice) {
      backlog_->add({event_, part.last});
    } else {
      for (std::uint32_t index = part.first; index < part.last; ++index) backlog_->add({part.open->message(index)});
    }
  }
}

bool WallLp::receive_backlog(Turn turn, std::uint64_t until) {
  is_relieving_ = turn == Turn::relief;
  while (backlog_ != nullptr) {
    if (is_relieving_ && !backlog_->is_crowded()) break;
    if (run_.activity.ended() || is_paused() || tally_.delivered + tally_.timers >= until) return false;
    const std::uint64_t exempt_before = backlog_->exempt();
    const Backlog::Entry entry = is_relieving_ ? backlog_->take_from_fullest() : backlog_->take_in_turn();
    const std::uint64_t no_longer_exempt = exempt_before - backlog_->exempt();
    if (backlog_->empty()) backlog_.reset();
    if (entry.message.origin == Origin::slice) {
      receive_responses(entry.message.body.as<Slice>());
    } else {
      deliver(entry.message);
    }
    mailbox().release(entry.weight, no_longer_exempt);
  }
  return !std::exchange(is_relieving_, false);
}

}  // namespace stakemine::engine
