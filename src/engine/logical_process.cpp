// SPDX-License-Identifier: Apache-2.0
#include "engine/logical_process.hpp"
#include "engine/misuse.hpp"

#include <utility>

namespace stakemine::engine {

void ActorGroup::on_gathered(const Responses&, Context&) {
  refuse_misuse("a group that sends scatter requests must override on_gathered()");
}

LogicalProcess::LogicalProcess(const LpSlice& slice, std::uint64_t seed, const MailboxOptions& mailbox)
    : slice_(slice), seed_(seed), mailbox_(mailbox), sequences_(slice.actors.count) {}

LogicalProcess::Running::Running(LogicalProcess& lp)
    : lp_(lp), before_(assertion_context()), interruptible_(lp.abandoned_) {
  lp_.assertions_ = &assertion_context();
  *lp_.assertions_ = {lp_.seed_, VirtualTime{}, lp_.slice_.actors.first, true};
}

LogicalProcess::Running::~Running() {
  *lp_.assertions_ = before_;
}

void LogicalProcess::deliver_other_event(const Message& event) {
  switch (event.origin) {
    case Origin::timer:
      ++tally_.timers;
      slice_.group->receive(event, *this);
      break;
    case Origin::deadline:
      ++tally_.timers;
      on_deadline(event);
      break;
    case Origin::start:
      slice_.group->start(*this);
      break;
    case Origin::message:
    case Origin::note:
    case Origin::slice:
      STAKEMINE_ASSERT(false, "messages are handled by deliver(); notes and slices are never delivered");
  }
}

void LogicalProcess::scatter(const ScatterRequest& request) {
  check_use(!request.targets.empty() && request.targets.size() == request.bytes.size(),
            "a request needs at least one target, and one size for each");
  check_use(request.quorum <= request.targets.size(), "the quorum of a request exceeds its targets");
  for (const auto& open : requests_)
    check_use(open->requester != self_, "an actor may have only one open request");
  auto open = std::make_unique<OpenRequest>();
  open->request = request;
  open->requester = self_;
  open->sent_at = now();
  std::uint64_t& sequence = sequences_[self_ - slice_.actors.first];
  open->first_sequence = sequence + 1;
  sequence += request.targets.size();
  tally_.sent += request.targets.size();
  if (request.deadline) {
    check_use(request.deadline->count() > 0, "the deadline of a request must be positive");
    open->deadline = set_deadline(*request.deadline, request.response_kind,
                                  Body::of(ScatterItem{request.tag, request.targets.size()}));
  }
  requests_.push_back(std::move(open));
  dispatch(*requests_.back());
}

bool LogicalProcess::absorb(const Message& response) {
  for (const auto& open : requests_) {
    const auto index = open->awaits(response);
    if (!index) continue;
    open->arrivals[*index] = response.time;
    if (WaitCondition* const condition = open->request.condition; condition != nullptr && condition->is_met_by(*index))
      open->request.quorum = open->count + 1;
    count_responses(*open, 1);
    return true;
  }
  return false;
}

void LogicalProcess::count_responses(OpenRequest& open, std::uint64_t count) {
  open.count += count;
  if (open.count >= open.quorum()) close(open);
}

void LogicalProcess::on_deadline(const Message& deadline) {
  for (const auto& open : requests_)
    if (open->requester == deadline.target && open->request.tag == deadline.body.as<ScatterItem>().tag)
      return close(*open);
  // In the wall-clock runtime, a deadline may already be on its way when it is cancelled.
}

void LogicalProcess::close(const OpenRequest& request) {
  // Remove it first, because on_gathered() may send a new request.
  const auto place = std::ranges::find_if(requests_, [&](const auto& open) { return open.get() == &request; });
  std::unique_ptr<OpenRequest> open = std::move(*place);
  requests_.erase(place);
  self_ = open->requester;
  if (open->deadline) cancel(*open->deadline);
  slice_.group->on_gathered({open->request.tag, open->count, open->arrivals, open->cancelled, open->cut}, *this);
}

Message start_event(const LpSlice& slice) {
  Message start;
  start.source = slice.actors.first;
  start.target = slice.actors.first;
  start.origin = Origin::start;
  return start;
}

}  // namespace stakemine::engine
