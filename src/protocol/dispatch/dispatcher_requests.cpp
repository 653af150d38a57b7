// SPDX-License-Identifier: Apache-2.0
// The part of Dispatcher that lets the requests of a service arrive, and pushes them to their miners.
#include "protocol/dispatch/dispatcher.hpp"
#include "protocol/dispatch/request_queue.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

Request Dispatcher::serve_requests(RequestQueue& queue, std::uint64_t most_chunks, VirtualTime now) {
  const Request request = hand_out(queue, most_chunks, now);
  requests_ = &queue;
  if (queue.pushes()) free_at_.resize(workers_.size());
  return request;
}

void Dispatcher::admit_requests() {
  while (requests_->next_arrival() <= now_) {
    requests_->admit_next();
    wake_idle_workers();
  }
  post_->remind({.key = DispatchTimer{DispatchTimer::Event::arrival}.key(), .due = requests_->next_arrival()});
}

// After the last arrival, a miner that keeps failing its set-up is out. The round would otherwise never end.
void Dispatcher::await_setup(WorkerIndex index) {
  const Worker& worker = workers_[index];
  queue_->on_unavailable(worker.place);
  const bool keeps_failing = awaited_setups_.attempts(index) > detector_.patience();
  if (keeps_failing && requests_->next_arrival() == kNever) {
    workers_.set_readiness(index, Readiness::out);
    return;
  }
  workers_.set_readiness(index, Readiness::expected);
  awaited_setups_.begin(index);
  post_->await_setup(actor_of(worker.miner), /*key=*/index);
  detector_.watch_for_absence(index, /*from=*/now_, now_);
}

// A miner whose window is full of held requests is offered no work, so offer_work() would never find it unready.
void Dispatcher::on_first_setup(VirtualTime now) {
  now_ = now;
  if (!pushes_requests()) return;
  requests_->share_waiting_requests();  // New draws would give them all to the first miner.
  for (WorkerIndex index = 0; index < workers_.size(); ++index)
    if (workers_[index].open > 0 && detector_.is_responsive(index) && is_unready(index)) await_setup(index);
  wake_idle_workers();
}

void Dispatcher::on_setup_ended(std::uint32_t key, bool is_ready, VirtualTime now) {
  now_ = now;
  const WorkerIndex index = key;
  const bool has_waited = awaited_setups_.end(index, is_ready);
  const bool is_next_event = has_waited && detector_.is_responsive(index);  // Others are probed or awaited already.
  if (is_next_event && is_ready) {
    resume(index);
  } else if (is_next_event && workers_[index].open == 0) {
    detector_.miss_deadline(index, now);
    update_usable(index);
    look_for_return(index, /*is_worth_a_probe=*/true);
  }
  check_end();
}

void Dispatcher::push_requests(std::uint32_t place) {
  const WorkQueue::Requester miner{place, WorkQueue::Reach::allocated};
  while (queue_->has_work_for(miner)) {
    const WorkerIndex index = first_free_core(place);
    if (index == kNoWorker || !has_room(index)) return;
    offer_work(index, miner);
    mark_idle(index);  // It may have room for a further request.
  }
}

// All cores of a miner have the same latency, so the times need not include it.
void Dispatcher::count_pushed_work(std::uint32_t slot) {
  const WorkerIndex index = in_flight_.owner_of(slot);
  if (!workers_.has_several_workers(workers_[index].place)) return;
  free_at_[index] = later(free_from(index), duration_from_seconds(in_flight_.compute_s(slot)));
}

VirtualTime Dispatcher::free_from(WorkerIndex index) const {
  return workers_[index].open == 0 ? now_ : std::max(now_, free_at_[index]);
}

WorkerIndex Dispatcher::first_free_core(std::uint32_t place) const {
  const auto rank_of = [this](WorkerIndex index) { return std::pair{free_from(index), workers_[index].open}; };
  WorkerIndex first = kNoWorker;
  for (WorkerIndex index = place; index != kNoWorker; index = workers_[index].next_of_miner) {
    if (!workers_[index].is_usable()) continue;
    if (workers_[index].open == 0) return index;
    if (first == kNoWorker || rank_of(index) < rank_of(first)) first = index;
  }
  return first;
}

}  // namespace stakemine::protocol
