// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_conversation.hpp"

#include "stakemine/protocol/messages.hpp"

#include "protocol/shared_metrics.hpp"

namespace stakemine::protocol {

void LiveConversation::open() {
  conversation_ = around_.round.request.conversation;
  conversation_->begin(*this, around_.agenda.now());
  if (open_.empty()) around_.agenda.at(around_.agenda.now(), [this](VirtualTime) { close_if_complete(); });
}

void LiveConversation::send(const Errand& errand) {
  const auto live = std::make_shared<LiveErrand>();
  live->node = miner_of(errand.target);
  live->tag = errand.tag;
  live->bytes = errand.bytes;
  live->response_bytes = errand.response_bytes;
  live->serve = [this, errand](VirtualTime arrival) { return conversation_->serve(errand, arrival); };
  live->on_response = [this, id = errand.id](const LiveErrand& own, VirtualTime arrival) {
    if (own.is_cancelled) return;
    around_.round.record.metrics.add(kMessages, 1);
    around_.round.record.metrics.add(kBytes, own.response_bytes);
    conversation_->on_response(end(id), *this, arrival);
    close_if_complete();
  };
  if (!errand.is_probe()) around_.ask_for_updates(*live, {errand.update, errand.update + 1});
  engine::TimerId deadline;
  if (errand.timeout)
    deadline = around_.agenda.at(later(around_.agenda.now(), *errand.timeout), [this, id = errand.id](VirtualTime due) {
      conversation_->on_overdue(end(id), *this, due);
      close_if_complete();
    });
  open_[errand.id] = {errand, live, deadline};
  around_.round.record.metrics.add(kMessages, 1);
  around_.round.record.metrics.add(kBytes, errand.bytes);
  around_.network.send(live);
}

void LiveConversation::remind(engine::ActorId target, VirtualTime due) {
  reminders_.push_back(
      around_.agenda.at(due, [this, target](VirtualTime now) { conversation_->on_reminder(target, *this, now); }));
}

Errand LiveConversation::end(std::uint64_t id) {
  const Open ended = std::move(open_.extract(id).mapped());
  around_.agenda.cancel(ended.deadline);
  if (ended.live->is_under_way) around_.round.record.metrics.add(kLateMessages, 1);
  around_.network.cancel(ended.live);
  conversation_->correct_end(ended.errand, ended.live->done);
  around_.take_updates(*ended.live, {ended.errand.update, ended.errand.update + 1});
  return ended.errand;
}

void LiveConversation::close_if_complete() {
  if (!conversation_->is_complete()) return;
  while (!open_.empty()) end(open_.begin()->first);
  for (const engine::TimerId reminder : std::exchange(reminders_, {})) around_.agenda.cancel(reminder);
  around_.on_end({});
}

}  // namespace stakemine::protocol
