// SPDX-License-Identifier: Apache-2.0
/// The part of the Dispatcher that deals with deadlines, absent miners and probes.
#include "protocol/work/dispatcher.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::protocol {
namespace {

constexpr int kWorkerBits = 32;  // The key of a reminder has the event above the worker.

}  // namespace

void Dispatcher::remind(Event event, std::uint32_t index, VirtualTime due) {
  const bool is_notice = event == Event::returns || event == Event::absence_known;
  post_->remind({.key = std::uint64_t{static_cast<std::uint8_t>(event)} << kWorkerBits | index,
                 .due = std::max(due, now_),
                 .sender = is_notice ? actor_of(workers_[index].miner) : kCoordinator});
}

void Dispatcher::on_reminder(std::uint64_t key, Post& post, VirtualTime now) {
  const auto event = static_cast<Event>(key >> kWorkerBits);
  const auto index = static_cast<std::uint32_t>(key);
  const bool has_leader = enter(post, now);
  if (event == Event::leader_given_up) {
    is_complete_ = true;
    return;
  }
  if (event == Event::overdue) {
    if (timings_[index].due == now) has_leader ? miss_deadline(index) : lose_chunks(index, kNever);
  } else if (has_leader && event == Event::absence_known) {
    learn_of_absence(index);
  } else if (has_leader && workers_[index].is_away) {
    make_free(index);
  }
  if (has_leader) check_end();
}

void Dispatcher::on_overdue(const Errand& errand, Post& post, VirtualTime now) {
  const std::uint32_t index = errand.slot / depth_;
  const bool has_leader = enter(post, now);
  if (errand.kind != MessageKind::probe) {
    book_.note_end(errand.slot, errand.really_done);
    has_leader ? miss_deadline(index) : lose_chunks(index, kNever);
  } else if (has_leader) {
    end_probe(workers_[index]);
    ++workers_[index].missed_probes;
    send_probe(index);
    employ_idle_workers();
  }
  if (has_leader) check_end();
}

std::uint32_t Dispatcher::oldest_slot(std::uint32_t index) const {
  std::uint32_t oldest = index * depth_;
  for (std::uint32_t slot = oldest; slot < (index + 1) * depth_; ++slot)
    if (book_.is_open(slot) && (!book_.is_open(oldest) || book_.tag(slot) < book_.tag(oldest))) oldest = slot;
  return oldest;
}

void Dispatcher::restart_deadline(std::uint32_t index) {
  if (!deadline_) return;
  timings_[index].due = workers_[index].open > 0 ? later(now_, *deadline_) : kNever;
  remind(Event::overdue, index, timings_[index].due);
}

void Dispatcher::lose_chunks(std::uint32_t index, VirtualTime sent_before) {
  Worker& worker = workers_[index];
  std::vector<std::uint32_t> slots;
  for (std::uint32_t slot = index * depth_; slot < (index + 1) * depth_; ++slot)
    if (book_.is_open(slot) && book_.sent(slot) < sent_before) slots.push_back(slot);
  if (slots.empty()) return;
  std::ranges::sort(slots, {}, [this](std::uint32_t slot) { return book_.tag(slot); });
  for (const std::uint32_t slot : slots) {
    book_.note_end(slot, post_->cancel(*this, slot));
    book_.note_missing(slot, now_);
    book_.stop_waiting(slot, queue_->is_open(offers_[slot]) ? WorkOutcome::late : WorkOutcome::not_needed, now_);
    --awaited_;
    --worker.open;
    queue_->give_up(offers_[slot], worker.place,
                    slot == slots.front() ? WorkQueue::Retry::used : WorkQueue::Retry::spared);
  }
  if (depth_ > 1) restart_deadline(index);
}

void Dispatcher::miss_deadline(std::uint32_t index) {
  Worker& worker = workers_[index];
  const std::uint32_t oldest = oldest_slot(index);
  if (const VirtualTime known = parts_.presence.leave_known_at(worker.miner, book_.sent(oldest)); known < now_)
    waited_for_leaver_ = std::max(waited_for_leaver_, now_ - known);
  change_state(worker, [](Worker& own) { own.is_overdue = true; });
  ++worker.missed_chunks;
  const bool can_shrink = shrink_chunks(worker, offers_[oldest].shards.count);
  if (rules_.per_core && machines_[worker.place].last_heard <= book_.sent(oldest))
    machines_[worker.place].is_silent = true;
  lose_chunks(index, kNever);
  queue_->abandon(worker.place);
  employ_idle_workers();
  if (rules_.probe && worker.missed_chunks < patience() && (can_shrink || !book_.is_too_slow(oldest)) &&
      !queue_->is_settled())
    send_probe(index);
}

void Dispatcher::watch(std::uint32_t index, VirtualTime from) {
  timings_[index].absence = parts_.presence.next_absence(workers_[index].miner, from);
  remind(Event::absence_known, index, timings_[index].absence.known);
}

// The miner has said goodbye, or has announced that it is back. It has nothing that was sent before its return.
void Dispatcher::learn_of_absence(std::uint32_t index) {
  Worker& worker = workers_[index];
  const Absence absence = std::exchange(timings_[index].absence, {});
  const std::uint8_t open = worker.open;
  const bool has_left = parts_.presence.has_left(worker.miner, now_);
  if (has_left) queue_->abandon(worker.place);
  // A pause may have followed the absence. What was sent during that pause still reaches the miner.
  VirtualTime reachable = absence.back;
  for (std::uint32_t slot = index * depth_; slot < (index + 1) * depth_; ++slot)
    if (book_.is_open(slot) && parts_.presence.next_absence(worker.miner, book_.sent(slot)).fails > now_)
      reachable = std::min(reachable, book_.sent(slot));
  lose_chunks(index, reachable);
  queue_->excuse(worker.place);
  if (worker.open > 0) watch(index, reachable);
  if (worker.is_probed) {
    (void)post_->cancel(*this, index * depth_);
    end_probe(worker);
  }
  if (worker.is_away || (worker.open == open && !worker.is_overdue)) return employ_idle_workers();
  make_free(index);
}

void Dispatcher::await_return(std::uint32_t index) {
  Worker& worker = workers_[index];
  queue_->abandon(worker.place);
  if (worker.is_away) return;
  change_state(worker, [](Worker& own) { own.is_away = true; });
  timings_[index].back = parts_.presence.next_return(worker.miner, now_);
  remind(Event::returns, index, timings_[index].back);
}

// Work that nobody can take now waits for a miner that is absent, if one will come back that may take it.
bool Dispatcher::expects_a_return() const {
  for (std::size_t index = 0; index < timings_.size(); ++index) {
    const Timing& timing = timings_[index];
    const Worker& worker = workers_[index];
    const bool comes_back = (worker.is_away && timing.back != kNever) ||
                            (worker.is_overdue && timing.absence.fails <= now_ && timing.absence.back != kNever);
    if (comes_back && queue_->has_work_for({.place = worker.place})) return true;
  }
  return false;
}

// The round waits only for the first probes. Each further one gets twice the time, so that dead miners cost little.
void Dispatcher::send_probe(std::uint32_t index) {
  Worker& worker = workers_[index];
  if (parts_.presence.has_left(worker.miner, now_)) return await_return(index);
  const int doublings = std::max(0, worker.missed_probes + 1 - static_cast<int>(patience()));
  if (doublings == 0) ++awaited_;
  if (awaited_ == 0) return;
  Errand errand = book_.probe(index * depth_, {worker.miner, worker.place},
                              duration_from_seconds(std::ldexp(seconds(*deadline_), doublings)), now_);
  errand.rank = worker.place + 2 * miners_.size();
  worker.is_probed = true;
  post_->send(*this, {&errand, 1});
}

void Dispatcher::end_probe(Worker& worker) {
  worker.is_probed = false;
  if (worker.missed_probes < patience()) --awaited_;
}

}  // namespace stakemine::protocol
