// SPDX-License-Identifier: Apache-2.0
#include "engine/scatter_runner.hpp"

#include "engine/request_end.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace stakemine::engine {
namespace {

bool arena_responds_only(const Program& program) {
  return std::ranges::all_of(program.parts(), [](const Program::Part& part) {
    return part.placement == Placement::coordinator_thread || part.group->guarantee() == Guarantee::responds_only;
  });
}

/// An entry that stands for many messages; the receiving LP computes them itself.
Message slice_entry() {
  Message entry;
  entry.origin = Origin::slice;
  return entry;
}

bool cancels_late(const OpenRequest& open) {
  return open.request.late == LateResponses::cancelled;
}

// Always shares the blocks among the threads, since the cost of earlier blocks says nothing about them.
BlockRunner large_block_runner(Crew& crew) {
  return [&crew](std::size_t count, const BlockWork& work) {
    Crew::Cost unknown;
    crew.run_blocks(count, work, unknown);
  };
}

}  // namespace

ScatterRunner::ScatterRunner(const VirtualRun& run, const Program& program, Transport* transport,
                             std::span<const std::unique_ptr<VirtualLp>> lps, std::vector<Outbox*> outboxes, Crew& crew)
    : run_(run),
      transport_(transport),
      lps_(lps),
      outboxes_(std::move(outboxes)),
      crew_(crew),
      responds_only_(arena_responds_only(program)),
      cancelled_(run.begin != nullptr ? run.begin->cancelled : 0) {}

bool ScatterRunner::run(OpenRequest& open, VirtualTime limit, PhaseClock& clock) {
  if (!responds_only_) return false;
  if (in_transit() != open.request.targets.size()) return false;
  if (cancels_late(open)) {
    if (transport_ == nullptr || limit != (open.deadline ? open.deadline->due : kNever)) return false;
  } else if (open.needs_only_some()) {
    return false;
  }
  if (!find_target_lps(open) || !delays_below(open, limit)) return false;
  round_.begin(open, limit);
  if (cancels_late(open)) transport_->begin_request(open.request.tie_seed);
  if (cancels_late(open) && transport_->couples_directions()) {
    run_message_by_message();
    round_ = {};
    return true;
  }
  if (!requests_travel(open.request.travelling)) {
    std::ranges::fill(round_.arrivals, open.sent_at);
  } else if (transport_ != nullptr && !transport_->carry({.way = Batch::Way::to_nodes,
                                                          .hub = open.requester,
                                                          .tag = open.request.tag,
                                                          .nodes = open.request.targets,
                                                          .departures = std::span{&open.sent_at, 1},
                                                          .bytes = open.request.bytes,
                                                          .runner = large_block_runner(crew_)},
                                                         cancels_late(open) ? kNever : limit, round_.arrivals)) {
    // Nothing else is in transit, so the transport can only have refused because a time is beyond the end of virtual
    // time.
    exceeds_virtual_time_ = cancels_late(open) && transport_->next_event() == kNever;
    return false;
  }
  if (cancels_late(open)) cancel_late_messages(limit);
  round_.await_responses();
  push_slices(open);
  clock.enter(clock.compute_s);
  crew_.run(
      target_lps_.size(),
      [this](std::size_t index, std::size_t slot) { lps_[target_lps_[index]]->run_request(round_, *outboxes_[slot]); },
      {}, request_cost_);
  clock.enter(clock.gather_s);
  const bool failed =
      std::ranges::any_of(target_lps_, [this](std::size_t lp) { return lps_[lp]->failure() != nullptr; });
  if (!failed) gather(limit);
  round_ = {};
  return true;
}

// Later transfers cannot change earlier arrivals. So the transport runs until everything has arrived, and the end of
// the request is found afterwards, as for a batch.
void ScatterRunner::run_message_by_message() {
  const OpenRequest& open = *round_.open;
  std::ranges::fill(round_.arrivals, kNever);
  round_.await_responses();
  std::vector<Message> departing, arriving;
  for (std::uint64_t index = 0; index < round_.arrivals.size(); ++index)
    (requests_travel(open.request.travelling) ? departing : arriving).push_back(open.message(index));
  while (true) {
    for (const Message& message : arriving)
      if (!deliver(message, departing)) return;
    std::sort(departing.begin(), departing.end(), CommitOrder{});
    transport_->send(departing);
    departing.clear();
    arriving.clear();
    const VirtualTime next = transport_->next_event();
    if (next == kNever) return conclude(round_.limit);
    transport_->advance(later(next, transport_->lookahead()), arriving);
  }
}

bool ScatterRunner::deliver(const Message& message, std::vector<Message>& departing) {
  const OpenRequest& open = *round_.open;
  const std::uint64_t index = message.body.as<ScatterItem>().index;
  const bool is_response = message.target == open.requester;
  if (!is_response && message.time >= round_.limit) {
    cancel(Batch::Way::to_nodes, round_.limit, 1, message.bytes);
    return true;
  }
  round_.arrivals[index] = message.time;
  if (is_response) return true;
  VirtualLp& lp = *lps_[run_.table->lp_of(message.target)];
  lp.run_message(round_, index, *outboxes_.back());
  if (!responses_travel(open.request.travelling)) {
    round_.arrivals[index] = round_.departures[index];
  } else if (round_.departures[index] != kNever) {
    departing.push_back(round_.response(index, round_.departures[index]));
  }
  return lp.failure() == nullptr;
}

std::uint64_t ScatterRunner::in_transit() const {
  const std::uint64_t dropped = transport_ != nullptr ? transport_->dropped() : run_.lost.load();
  return run_.totals.sent - run_.totals.delivered - dropped - cancelled_;
}

void ScatterRunner::require_time(const OpenRequest& open, VirtualTime limit) const {
  constexpr Duration kMargin = std::chrono::hours{24 * 365};
  const bool nothing_is_pending = limit == (open.deadline ? open.deadline->due : kNever);
  // If late responses are delivered, actors other than the requester may also have messages in transit.
  const bool message_is_missing =
      cancels_late(open) && nothing_is_pending && in_transit() > open.request.targets.size();
  if (exceeds_virtual_time_ || message_is_missing || open.sent_at > kNever - kMargin) throw EndOfTime{};
}

// Finds the LPs that contain targets; returns false if one of them is on the coordinator's thread.
bool ScatterRunner::find_target_lps(const OpenRequest& open) {
  target_lps_.clear();
  const auto& targets = open.request.targets;
  for (std::size_t at = 0; at < targets.size();) {
    const std::size_t lp = run_.table->lp_of(targets[at]);
    const LpSlice& slice = run_.table->slices()[lp];
    if (slice.placement != Placement::arena) return false;
    target_lps_.push_back(lp);
    at = open.range(slice.actors.first, slice.actors.first + slice.actors.count).last;
  }
  return true;
}

// Returns whether all messages arrive before the limit. Only a Delay can tell; otherwise the transport checks it.
bool ScatterRunner::delays_below(const OpenRequest& open, VirtualTime limit) const {
  if (run_.delay == nullptr || limit == kNever) return true;
  for (std::uint64_t index = 0; index < open.request.targets.size(); ++index) {
    const VirtualTime arrival = run_.delay->arrival(open.message(index));
    if (arrival != kNever && arrival >= limit) return false;
  }
  return true;
}

void ScatterRunner::push_slices(const OpenRequest& open) {
  for (const std::size_t lp : target_lps_) {
    const ActorRange& actors = lps_[lp]->slice().actors;
    const auto [first, last] = open.range(actors.first, actors.first + actors.count);
    Chunk* const chunk = outboxes_.back()->cache().take();
    chunk->append(slice_entry());
    chunk->extra = last - first - 1;
    lps_[lp]->mailbox().reserve_always(chunk->weight());
    lps_[lp]->mailbox().push(chunk);
  }
}

void ScatterRunner::gather(VirtualTime limit) {
  OpenRequest& open = *round_.open;
  if (!arrivals_known(cancels_late(open) ? kNever : limit)) {
    if (cancels_late(open)) throw EndOfTime{};
    open.await_responses();
    for (std::uint64_t index = 0; index < round_.departures.size(); ++index)
      if (round_.departures[index] != kNever)
        run_.depart(round_.response(index, round_.departures[index]), *outboxes_.back());
    return;
  }
  conclude(limit);
}

void ScatterRunner::conclude(VirtualTime limit) {
  OpenRequest& open = *round_.open;
  // The transport may not know the time limit, and then counts on responses that come after it.
  const auto is_late = [limit](VirtualTime arrival) { return arrival >= limit && arrival != kNever; };
  const bool is_complete =
      cancels_late(open) && transport_->completes_request() && std::ranges::none_of(round_.arrivals, is_late);
  if (cancels_late(open)) cancel_late_responses(limit);
  // The last response in commit order: targets ascend, so the later index wins if times are equal.
  std::uint64_t arrived = 0;
  double taken_bytes = 0;
  round_.last = 0;
  for (std::uint64_t index = 0; index < round_.arrivals.size(); ++index) {
    if (round_.arrivals[index] == kNever) continue;
    ++arrived;
    taken_bytes += static_cast<double>(round_.bytes[index]);
    if (round_.arrivals[round_.last] == kNever || round_.arrivals[index] >= round_.arrivals[round_.last])
      round_.last = index;
  }
  if (is_complete && arrived > 0) open.request.quorum = arrived;
  if (cancels_late(open) && arrived < open.quorum() && transport_->request_ends_at() < limit)
    lps_[run_.table->lp_of(open.requester)]->end_request_at(open, transport_->request_ends_at());
  if (cancels_late(open))
    open.cut = transport_->end_request(arrived == open.quorum() ? round_.arrivals[round_.last] : limit);
  // A response may have passed the links and yet not count, for example if it ties with the last one of a quorum.
  if (open.cut.received_bytes) open.cut.partial_bytes = std::max(0.0, *open.cut.received_bytes - taken_bytes);
  // If too few responses arrive, all of them are committed here, and the deadline ends the request.
  const std::uint64_t last = round_.last;
  if (arrived < open.quorum()) round_.last = open.request.targets.size();
  crew_.run(
      target_lps_.size(),
      [this](std::size_t index, std::size_t) { lps_[target_lps_[index]]->commit_responses(round_); }, {}, commit_cost_);
  round_.last = last;
  end(arrived);
}

bool ScatterRunner::arrivals_known(VirtualTime limit) {
  const OpenRequest& open = *round_.open;
  if (!responses_travel(open.request.travelling)) round_.arrivals = round_.departures;
  if (transport_ != nullptr && responses_travel(open.request.travelling))
    return transport_->carry({.way = Batch::Way::to_hub,
                              .hub = open.requester,
                              .tag = open.request.tag,
                              .nodes = open.request.targets,
                              .departures = round_.departures,
                              .bytes = round_.bytes,
                              .runner = large_block_runner(crew_)},
                             limit, round_.arrivals);
  return std::ranges::all_of(round_.arrivals, [limit](VirtualTime at) { return at == kNever || at < limit; });
}

void ScatterRunner::cancel_late_messages(VirtualTime end) {
  std::uint64_t count = 0, bytes = 0;
  for (std::uint64_t index = 0; index < round_.arrivals.size(); ++index) {
    if (round_.arrivals[index] == kNever || round_.arrivals[index] < end) continue;
    round_.arrivals[index] = kNever;
    ++count;
    bytes += round_.open->request.bytes[index];
  }
  cancel(Batch::Way::to_nodes, end, count, bytes);
}

void ScatterRunner::cancel_late_responses(VirtualTime deadline) {
  ScatterRequest& request = round_.open->request;
  const RequestEnd end = find_request_end(*round_.open, round_.arrivals, deadline);
  auto at_end = end.at_end.begin();
  std::uint64_t earlier = 0, count = 0, bytes = 0;
  for (std::uint64_t index = 0; index < round_.arrivals.size(); ++index) {
    VirtualTime& arrival = round_.arrivals[index];
    if (arrival < end.time) {
      ++earlier;
    } else if (at_end != end.at_end.end() && *at_end == index) {
      ++at_end;
    } else if (std::exchange(arrival, kNever) != kNever) {
      ++count;
      bytes += round_.bytes[index];
    }
  }
  // From here on, the requester only counts the responses.
  request.condition = nullptr;
  if (end.time < deadline) request.quorum = earlier + end.at_end.size();
  cancel(Batch::Way::to_hub, end.time, count, responses_travel(request.travelling) ? bytes : 0);
}

void ScatterRunner::cancel(Batch::Way way, VirtualTime at, std::uint64_t count, std::uint64_t bytes) {
  if (count == 0) return;
  transport_->cancel_late(way, at, bytes);
  round_.open->cancelled += count;
  cancelled_ += count;
}

// Puts the responses into the requester's mailbox: one entry for all that are committed, and the response that ends the
// request.
void ScatterRunner::end(std::uint64_t arrived) {
  OpenRequest& open = *round_.open;
  const bool ends_it = arrived == open.quorum();
  const std::uint64_t committed = arrived - (ends_it ? 1 : 0);
  open.count = committed;
  const Message last = round_.response(round_.last, round_.arrivals[round_.last]);
  if (ends_it) round_.arrivals[round_.last] = kNever;  // until it has passed through the mailbox
  open.arrivals.swap(round_.arrivals);
  if (arrived == 0) return;
  Chunk* const chunk = outboxes_.back()->cache().take();
  if (committed > 0) {
    chunk->append(slice_entry());
    chunk->extra = committed - 1;
  }
  if (ends_it) {
    chunk->append(last);
    chunk->earliest = last.time;
  }
  run_.exchange->post(run_.table->lp_of(open.requester), chunk);
}

}  // namespace stakemine::engine
