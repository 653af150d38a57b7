// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_post.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <memory>

namespace stakemine::protocol {

LiveNetwork::Handle LivePost::open(Conversation& conversation, const Errand& errand) {
  auto live = std::make_shared<LiveErrand>();
  live->node = miner_of(errand.target);
  live->tag = errand.tag;
  live->bytes = errand.bytes;
  live->response_bytes = conversation.response_bytes(errand);
  live->tcp = conversation.connection(errand);
  live->travelling = errand.travelling;
  live->is_served_by_node = errand.is_served_by_node;
  live->serve = [&conversation, errand](VirtualTime arrival) { return conversation.serve(errand, arrival); };
  live->compute = conversation.computation(errand);
  live->on_response = [this, &conversation, errand](const LiveErrand& answered, VirtualTime arrival) {
    take_response(conversation, errand, answered, arrival);
  };
  const engine::TimerId deadline = set_deadline(conversation, errand);
  const bool is_new = open_.emplace(Key{&conversation, errand.slot}, Open{errand, live, deadline}).second;
  STAKEMINE_ASSERT(is_new, "a slot has one errand at a time");
  ++traffic_.messages;
  traffic_.bytes += static_cast<double>(errand.bytes);
  return live;
}

engine::TimerId LivePost::set_deadline(Conversation& conversation, const Errand& errand) {
  if (!errand.timeout) return {};
  const auto on_deadline = [this, &conversation, slot = errand.slot](VirtualTime due) {
    const Errand overdue = close(conversation, slot);
    conversation.on_overdue(overdue, *this, due);
    end_if_complete(due);
  };
  return timers_.at(later(timers_.now(), *errand.timeout), on_deadline);
}

void LivePost::take_response(Conversation& conversation, const Errand& errand, const LiveErrand& live,
                             VirtualTime arrival) {
  if (live.is_cancelled) {  // close() has already ended the wait.
    conversation.on_late_response(errand, *this, arrival);
    return;
  }
  ++traffic_.messages;
  traffic_.bytes += static_cast<double>(live.response_bytes);
  const Errand answered = close(conversation, errand.slot);
  conversation.on_response(answered, *this, arrival);
  end_if_complete(arrival);
}

void LivePost::send(Conversation& conversation, std::span<const Errand> errands) {
  std::vector<LiveNetwork::Handle> handles;
  for (const Errand& errand : errands) handles.push_back(open(conversation, errand));
  if (errands.empty()) return;
  const network::SendingOrder order{.request = errands.front().tag, .tie_seed = conversation.tie_seed()};
  network_.send_all(handles, order);
}

Errand LivePost::close(Conversation& conversation, std::uint32_t slot) {
  Open ended = std::move(open_.extract({&conversation, slot}).mapped());
  LiveErrand& live = *ended.live;
  timers_.cancel(ended.deadline);
  if (live.is_under_way) ++traffic_.late_messages;  // A response that comes after this is late.
  network_.cancel(ended.live);
  network_.note_wait_for_thread(live);
  ended.errand.really_done = live.done;
  if (!live.compute) return ended.errand;  // It has no result to pass on.

  const bool was_done_in_time = live.done <= timers_.now();
  if (was_done_in_time) {
    std::vector<double> values = std::exchange(live.values, {});
    conversation.take_values(ended.errand, values);
  } else if (live.is_collected && conversation.undoes_unfinished_work()) {
    // The real thread has finished (`is_collected`), but the simulated miner has not. Restore the miner's memory.
    live.undo(workload_);
  }
  return ended.errand;
}

std::optional<VirtualTime> LivePost::cancel(Conversation& conversation, std::uint32_t slot) {
  if (!open_.contains({&conversation, slot})) return std::nullopt;
  return close(conversation, slot).really_done;
}

void LivePost::remind(const Reminder& reminder) {
  const auto on_due = [this, key = reminder.key](VirtualTime now) {
    awaited()->on_reminder(key, *this, now);
    end_if_complete(now);
  };
  const VirtualTime due = std::max(reminder.due, timers_.reached());  // No timer may lie in the past.
  reminders_.push_back(timers_.at(due, on_due));
}

void LivePost::check_soon() {
  if (awaited()->is_complete()) timers_.at(timers_.now(), [this](VirtualTime now) { end_if_complete(now); });
}

void LivePost::drop_reminders() {
  const std::vector<engine::TimerId> reminders = std::exchange(reminders_, {});
  for (const engine::TimerId reminder : reminders) timers_.cancel(reminder);
}

}  // namespace stakemine::protocol
