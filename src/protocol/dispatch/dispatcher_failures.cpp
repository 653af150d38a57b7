// SPDX-License-Identifier: Apache-2.0
// The part of Dispatcher that takes work back from late, silent or absent workers, and waits for their return.
#include "protocol/dispatch/dispatcher.hpp"
#include "protocol/dispatch/heartbeats.hpp"

#include <algorithm>

namespace stakemine::protocol {

void Dispatcher::on_timer(WorkerIndex index) {
  if (post_->holds(in_flight_.oldest_slot(index))) return;  // Its deadline begins after the miner's set-up.
  if (parts_.setup.protocol.has_heartbeats() && has_leader()) {
    check_silence(index);
  } else {
    on_deadline(index);
  }
}

void Dispatcher::check_silence(WorkerIndex index) {
  std::vector<std::uint32_t> silent;
  VirtualTime next_check = kNever;
  // Find the chunks whose heartbeats have timed out, and the earliest timeout of the others.
  for (const std::uint32_t slot : in_flight_.all_open_slots(index)) {
    AwaitedWork work = in_flight_.awaited(slot);
    work.really_done = post_->really_done(*this, slot);
    const VirtualTime timeout = heartbeat_timeout(parts_, work, now_);
    if (timeout > now_) {
      next_check = std::min(next_check, timeout);
    } else {
      silent.push_back(slot);
    }
  }
  const bool are_all_silent = silent.size() == workers_[index].open;
  if (are_all_silent) {
    on_deadline(index);
    return;
  }
  detector_.set_timer(index, next_check);
  if (silent.empty()) return;

  // Give up only the silent chunks, because the worker still reports the others. If the miner's further chunks are
  // halved, the oldest one may only have been too large, and uses no retry.
  const bool has_halved = cancel_and_halve(silent.front());
  lose_chunks(silent, has_halved ? WorkQueue::Retry::spared : WorkQueue::Retry::used);
  wake_idle_workers();
  queue_->on_restart(workers_[index].place);  // The miner may get the failed shards again.
  if (detector_.is_responsive(index)) resume(index);
}

void Dispatcher::on_deadline(WorkerIndex index) {
  using enum WorkQueue::Retry;
  if (!has_leader()) {
    // A failed leader reacts to nothing, so only record the loss.
    lose_chunks(in_flight_.all_open_slots(index), used);
    return;
  }
  const std::uint32_t oldest = in_flight_.oldest_slot(index);
  detector_.miss_deadline(index, in_flight_.sent(oldest));
  update_usable(index);
  hold_back_if_suspicious(index);

  // Give the chunks back to the queue. If the miner's further chunks are halved, the oldest one may only have been too
  // large. It then counts as no miss, and uses no retry.
  const bool has_halved = cancel_and_halve(oldest);
  // A long task is no sign of a bad miner, so it counts as no miss either. A service counts none, because in a long
  // window every miner would miss a few requests in a row by chance, and be out for good.
  const bool counts_misses = requests_ == nullptr;
  if (counts_misses && !has_halved && !in_flight_.is_long_task(oldest)) detector_.count_miss(index);
  lose_chunks(in_flight_.all_open_slots(index), has_halved ? spared : used);
  queue_->on_unavailable(workers_[index].place);
  wake_idle_workers();

  const bool may_meet_next_deadline = has_halved || !in_flight_.is_too_slow(oldest);
  look_for_return(index, /*is_worth_a_probe=*/may_meet_next_deadline);
}

void Dispatcher::look_for_return(WorkerIndex index, bool is_worth_a_probe) {
  const bool has_heartbeats = parts_.silences.has_value();
  if (has_heartbeats) {
    await_return(index);
    return;
  }
  if (is_worth_a_probe && detector_.deserves_probe(index) && !queue_->is_settled()) send_probe(index);
}

bool Dispatcher::hold_back_if_suspicious(WorkerIndex index) {
  if (!detector_.raises_suspicion(index, now_)) return false;
  const std::uint32_t place = workers_[index].place;
  detector_.suspect(place);
  for (WorkerIndex core = place; core != kNoWorker; core = workers_[core].next_of_miner) update_usable(core);
  return true;
}

void Dispatcher::release_suspect(std::uint32_t place) {
  detector_.clear_suspicion(place);
  for (WorkerIndex core = place; core != kNoWorker; core = workers_[core].next_of_miner) {
    update_usable(core);
    mark_idle(core);
  }
}

void Dispatcher::fall_back_on_suspects() {
  bool has_released = false;
  for (std::uint32_t place = 0; place < workers_.miners().size(); ++place) {
    if (!detector_.is_suspect(place) || detector_.has_probed_worker(place)) continue;
    release_suspect(place);
    has_released = true;
  }
  if (has_released) wake_idle_workers();
}

void Dispatcher::on_absence(WorkerIndex index) {
  const Worker& worker = workers_[index];
  if (parts_.presence.has_left(worker.miner, now_)) queue_->on_unavailable(worker.place);

  // Give up the chunks that were sent before the miner was reachable again. It may get their shards once more.
  const Absence absence = detector_.take_absence(index);
  const VirtualTime reachable = reachable_from(index, absence);
  const std::vector<std::uint32_t> lost = in_flight_.open_slots(index, reachable);
  if (!lost.empty()) lose_to_absence(lost);
  queue_->on_restart(worker.place);

  // If some chunks have survived, the next absence may destroy them.
  if (worker.open > 0) detector_.watch_for_absence(index, reachable, now_);
  cancel_probe(index);

  // Give the worker new work if it has failed and is back. Otherwise, only the idle workers get work.
  const bool has_lost_setup = awaited_setups_.end(index, /*is_ready=*/false);
  const bool has_failed = !lost.empty() || has_lost_setup || detector_.is_overdue(index);
  await_absent_miner(index);  // This may mark the worker as away.
  if (has_failed && !detector_.is_away(index)) {
    resume(index);
  } else {
    wake_idle_workers();
  }
}

// This is usually `absence.back`. But if a pause follows the absence, `back` is the end of that pause. Chunks that were
// sent during the pause have survived, so the earliest of them gives the time.
VirtualTime Dispatcher::reachable_from(WorkerIndex index, const Absence& absence) const {
  VirtualTime reachable = absence.back;
  for (const std::uint32_t slot : in_flight_.all_open_slots(index)) {
    const VirtualTime sent = in_flight_.sent(slot);
    // Skip a chunk that was sent before the absence began. It is lost, and looking so far back would be slow.
    if (sent <= absence.fails) continue;
    const Absence next = parts_.presence.next_absence(workers_[index].miner, sent);
    const bool has_survived = next.fails > now_;
    if (has_survived) reachable = std::min(reachable, sent);
  }
  return reachable;
}

// The failure uses no retry if it halves the miner's chunks, or if another result has counted since the chunk was sent.
// Both can happen only a finite number of times, so the round still ends.
void Dispatcher::lose_to_absence(std::span<const std::uint32_t> slots) {
  const std::uint32_t oldest = slots.front();
  bool is_spared = false;
  // Try to halve the miner's further chunks. That does not help if the upload of the result takes most of the time.
  if (!in_flight_.is_mostly_result(oldest)) is_spared = cancel_and_halve(oldest);
  // If a scheduler sizes the chunks, also spare the failure as long as the round makes progress.
  if (!is_spared && parts_.chunk_sizes() != nullptr) is_spared = in_flight_.was_overtaken(oldest);
  lose_chunks(slots, is_spared ? WorkQueue::Retry::spared : WorkQueue::Retry::used);
}

// Usually, offer_work() notices that a miner has left, and awaits its return. But checks and routed requests are never
// offered to an absent miner, so its return must be awaited here.
void Dispatcher::await_absent_miner(WorkerIndex index) {
  const bool draws_miners = in_flight_.has_checks() || requests_ != nullptr;
  if (draws_miners && parts_.presence.has_left(workers_[index].miner, now_)) await_return(index);
}

bool Dispatcher::cancel_and_halve(std::uint32_t slot) {
  const std::optional<VirtualTime> really_done = post_->cancel(*this, slot);
  in_flight_.note_end(slot, really_done);
  if (!in_flight_.size_mattered(slot, now_)) return false;  // A smaller chunk would have failed too.
  return sizer_.halve(in_flight_.owner_of(slot), leases_[slot].shards.count);
}

WorkQueue::Retry Dispatcher::judge_failure(std::uint32_t slot, WorkQueue::Retry proposed) {
  using enum WorkQueue::Retry;
  const ProtocolConfig& protocol = parts_.setup.protocol;
  const WorkerIndex index = in_flight_.owner_of(slot);
  if (protocol.dispatch->plain_retries || protocol.reassign == 0) return used;
  if (proposed == spared) return spared;
  // Count no failure against a worker that is only late. Each of its failures takes a whole deadline, and after a few
  // of them it gets no more work.
  const bool is_only_late = detector_.is_overdue(index) && !protocol.has_heartbeats();
  if (is_only_late) return proposed;
  workers_.count_failure(index, in_flight_.sent(slot), now_);
  // Never pardon a failed check. A pardon relies on a more reliable miner taking the retry, but checkers are drawn.
  if (in_flight_.has_checks()) return used;
  if (!workers_.is_to_blame(index)) return used;
  workers_.count_pardon(index);
  return pardoned;
}

void Dispatcher::lose_chunks(std::span<const std::uint32_t> slots, WorkQueue::Retry retry) {
  const WorkerIndex index = in_flight_.owner_of(slots.front());
  const bool has_plain_retries = parts_.setup.protocol.dispatch->plain_retries;
  retry = judge_failure(slots.front(), retry);
  for (const std::uint32_t slot : slots) {
    const std::optional<VirtualTime> really_done = post_->cancel(*this, slot);
    in_flight_.note_end(slot, really_done);
    in_flight_.note_missing(slot, now_);
    const bool is_spare = !queue_->is_open(leases_[slot]);  // Another copy has delivered its shards.
    const WorkOutcome outcome = is_spare ? WorkOutcome::not_needed : WorkOutcome::late;
    in_flight_.stop_waiting(slot, {.default_outcome = outcome, .is_spare = is_spare}, now_);
    close_chunk(slot);
    queue_->give_up(leases_[slot], workers_[index].place, retry);
    // The further chunks use no retry, because they have only waited behind the oldest.
    if (!has_plain_retries) retry = WorkQueue::Retry::spared;
  }
  detector_.restart_deadline(index, now_);
}

bool Dispatcher::is_silent(WorkerIndex index) const {
  if (!parts_.silences) return false;  // There are no heartbeats.
  if (hears_nobody_ && now_ == began_) return false;
  return parts_.silences->is_given_up(workers_[index].miner, now_);
}

bool Dispatcher::hears_nobody() const {
  if (!parts_.silences) return false;
  return std::ranges::all_of(workers_.miners(), [this](MinerIndex miner) {
    return parts_.presence.has_left(miner, now_) || parts_.silences->is_given_up(miner, now_);
  });
}

void Dispatcher::pass_over_if_silent(WorkerIndex index) {
  const Worker& worker = workers_[index];
  if (!worker.is_usable() || !is_silent(index) || parts_.presence.has_left(worker.miner, now_)) return;
  if (index == worker.place) passed_over_.push_back(worker.place);
  detector_.miss_deadline(index, now_);
  await_return(index);
}

std::vector<MinerIndex> Dispatcher::silent_miners() const {
  std::vector<MinerIndex> miners;
  for (const std::uint32_t place : passed_over_)
    if (detector_.is_overdue(place) && !in_flight_.has_got_chunks(place)) miners.push_back(workers_[place].miner);
  return miners;
}

VirtualTime Dispatcher::rests_until(WorkerIndex index) const {
  // Checkers never rest. A rest would move checks to other miners, who may be cheats.
  if (in_flight_.has_checks()) return {};
  return workers_.rests_until(index);
}

void Dispatcher::await_return(WorkerIndex index) {
  queue_->on_unavailable(workers_[index].place);
  if (detector_.is_away(index)) return;  // Its return is awaited already.
  const VirtualTime back = end_of_leave_or_silence(index);
  detector_.await_return(index, std::max(back, rests_until(index)));
  update_usable(index);
}

VirtualTime Dispatcher::end_of_leave_or_silence(WorkerIndex index) const {
  const MinerIndex miner = workers_[index].miner;
  if (parts_.presence.has_left(miner, now_)) {
    const VirtualTime back = parts_.presence.next_return(miner, now_);
    return parts_.presence.is_gone_from(miner, back) ? kNever : back;
  }
  const bool misses_heartbeats = parts_.silences && (detector_.is_overdue(index) || is_silent(index));
  if (!misses_heartbeats) return now_;
  // The silence ends when the miner has reconnected, or earlier if the notice of its return is already on its way.
  const std::uint64_t tag = in_flight_.tag_of_next(workers_[index].place);
  const VirtualTime reconnects = parts_.silences->reconnects_at(miner, tag, now_);
  const VirtualTime heard = later(reconnects, parts_.presence.latency(miner));
  return std::min(heard, detector_.notice_under_way(index, now_));
}

void Dispatcher::on_return(WorkerIndex index) {
  // With heartbeats, let the miner get the shards again that it has failed. It was silent, and not too slow.
  const bool has_heartbeats = parts_.silences.has_value();
  if (has_heartbeats) queue_->on_restart(workers_[index].place);
  resume(index);
}

void Dispatcher::send_probe(WorkerIndex index) {
  const Worker& worker = workers_[index];
  if (detector_.is_away(index) || parts_.presence.has_left(worker.miner, now_)) {
    await_return(index);
    return;
  }
  Duration timeout = detector_.begin_probe(index);
  if (requests_ != nullptr) {
    // A service keeps probing without a back-off. One long probe stands for all that an outage would swallow.
    const VirtualTime reachable = parts_.faults.blocked_until(worker.miner, now_);
    const bool is_in_passing_outage = now_ < reachable && !parts_.presence.is_gone_from(worker.miner, reachable);
    if (is_in_passing_outage) {
      const Duration interval = *parts_.setup.protocol.deadline();
      const std::int64_t swallowed = 1 + (reachable - now_ - Duration{1}) / interval;
      timeout = swallowed * interval;
    }
  }
  Errand errand = in_flight_.probe(index, {worker.miner, worker.place}, timeout, now_);
  // Rank the probe behind all chunks, whose ranks are below twice the number of miners.
  errand.rank = worker.place + 2 * workers_.miners().size();
  post_->send(*this, {&errand, 1});
}

void Dispatcher::cancel_probe(WorkerIndex index) {
  if (!detector_.is_probed(index)) return;
  (void)post_->cancel(*this, /*slot=*/index);
  detector_.end_probe(index);
}

}  // namespace stakemine::protocol
