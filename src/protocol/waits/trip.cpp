// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/trip.hpp"

#include "protocol/run_parts.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

// Whether the cut has stopped a missing message. A message that was lost by chance says nothing about a later cut.
bool is_stopped_by(const network::FirstCut& cut, const network::MessageFate& fate, VirtualTime departure,
                   VirtualTime limit) {
  return fate.lost ? cut.time == departure : cut.time < limit;
}

}  // namespace

network::Availability* RoundTripDivider::outages() const {
  return options_.outages != nullptr ? options_.outages : parts_.setup.availability;
}

// If only a part of the transfer counts, both causes have their shares of that part.
VirtualTime RoundTripDivider::add_own_part(const Crossing& crossing) {
  const VirtualTime from = tally_.covered(), until = std::min(crossing.until, limit_);
  if (until <= from) return from;
  const Duration whole = (crossing.until == kNever ? until : crossing.until) - crossing.from;
  const Duration alone = crossing.alone - crossing.from;
  const Duration rounding = Duration{2} + whole / 1'000'000'000;  // This is the accuracy of the solvers.
  const bool is_alone = alone >= whole - rounding;
  extend(crossing.kind,
         is_alone ? until : from + duration_from_seconds(seconds(alone) * (seconds(until - from) / seconds(whole))),
         crossing.miner);
  return until;
}

// A message waits while its path is cut, and then for its next attempt.
void RoundTripDivider::add_wait_for_cut(Crossing& crossing, Duration delay) {
  network::MessageFaults& faults = *parts_.setup.messages;
  const network::MessageHop hop = faults.hop_of(trip_.miner);
  const VirtualTime until = std::min(crossing.until, limit_);
  const network::FirstCut cut = faults.first_cut(hop, crossing.from);
  if (cut.time >= until) return;
  const Duration wait = std::max(std::min(delay, until - cut.time), faults.time_cut(hop, {cut.time, until}));
  crossing.from += wait;
  if (wait > delay) crossing.alone = later(crossing.alone, wait - delay);  // Alone, it would have escaped a cut.
  tally_.extend({WaitKind::timeout, crossing.from, trip_.miner, WorkOutcome::lost, {}, cut.entry});
}

// A miner that is down counts as absent, even if it is also cut off.
void RoundTripDivider::add_wait_for_miner() {
  using enum network::WhenDown;
  const network::Outage gap{tally_.covered(), trip_.sent};
  if (gap.until <= gap.from) return;
  network::MessageFaults* const faults = parts_.setup.messages;
  if (outages() != nullptr) outages()->forget_before(trip_.miner, gap.from);
  const auto cut = faults != nullptr ? faults->first_cut(faults->hop_of(trip_.miner), gap.from) : network::FirstCut{};
  if (cut.time >= gap.until) {
    // On real threads, the coordinator may be late too.
    if (parts_.setup.real_time == nullptr || outages() != nullptr) tally_.extend_without_miners(gap.until);
    return;
  }
  VirtualTime absent_until = cut.time;
  if (outages() != nullptr)
    for (const auto effect : {crash, leave, pause})
      absent_until = later(absent_until, outages()->time_down(trip_.miner, effect, {cut.time, gap.until}));
  tally_.extend_without_miners(std::min(absent_until, gap.until));
  tally_.extend({WaitKind::timeout, gap.until, trip_.miner, WorkOutcome::lost, {}, cut.entry});
}

bool RoundTripDivider::add_message(network::Direction direction) {
  const bool is_request = direction == network::Direction::to_node;
  Crossing crossing{.kind = is_request ? options_.outward : WaitKind::upload,
                    .miner = trip_.miner,
                    .from = is_request ? trip_.departed : trip_.done,
                    .alone = kNever,
                    .until = is_request ? trip_.reached : trip_.returned};
  const bool travels = is_request ? requests_travel(options_.travelling) : responses_travel(options_.travelling);
  if (!travels || crossing.from >= limit_ || crossing.until <= tally_.covered()) return crossing.until != kNever;

  const network::Network* const links = parts_.setup.links ? parts_.setup.links() : nullptr;
  const network::Transfer transfer{
      .bytes = is_request ? trip_.bytes : trip_.response_bytes, .node = trip_.miner, .direction = direction};
  const std::optional<Duration> alone = links != nullptr ? links->time_alone(transfer) : std::nullopt;
  if (alone) crossing.alone = later(crossing.from, *alone);
  if (network::MessageFaults* const faults = parts_.setup.messages) {
    network::MessageFate fate = faults->fate(trip_.miner, direction, trip_.tag, crossing.from);
    const network::MessageHop hop = faults->hop_of(trip_.miner);
    if (const auto cut = faults->first_lasting_cut(hop, {crossing.from, limit_});
        crossing.until == kNever && is_stopped_by(cut, fate, crossing.from, limit_))
      cut_ = cut.entry;
    const VirtualTime arrival = faults->arrival_on(hop, fate, crossing.from, alone.value_or(Duration{0}));
    if (crossing.until == kNever && arrival == kNever) return false;
    if (crossing.until == kNever) limit_ = std::min(limit_, faults->first_lasting_cut(hop, {arrival, limit_}).time);
    if (alone) crossing.alone = arrival;
    crossing.from = std::min(later(crossing.from, fate.held), crossing.until);
    extend(WaitKind::paused, crossing.from);  // The leader pauses.
    add_wait_for_cut(crossing, fate.retransmission_delay);
  }
  if (const VirtualTime until = add_own_part(crossing); until > tally_.covered()) {
    const Duration added = until - tally_.covered();
    tally_.extend({WaitKind::shared_link, until});
    if (options_.delays != nullptr) {
      options_.delays->push_back({trip_.miner, direction, crossing.from, until, added});
    } else {
      tally_.name_link(links->fullest_link(trip_.miner, direction), added);
    }
  }
  return crossing.until != kNever;
}

// The order of computing and pauses does not matter for their sums.
void RoundTripDivider::add_work() {
  const VirtualTime from = tally_.covered(), until = std::min(trip_.done, limit_);
  if (until <= from) return;
  if (outages() != nullptr)
    extend(WaitKind::paused, from + outages()->time_down(trip_.miner, network::WhenDown::pause, {from, until}),
           trip_.miner);
  extend(WaitKind::queue, std::min(until, later(tally_.covered(), trip_.held)));
  extend(WaitKind::compute, until, trip_.miner);
}

VirtualTime RoundTripDivider::failure(VirtualTime sent, VirtualTime returned) const {
  if (outages() == nullptr || sent == kNever) return kNever;
  if (parts_.clocks && !requests_travel(options_.travelling))
    sent = std::min(sent, parts_.clocks->start_of(trip_.miner).free);
  outages()->forget_before(trip_.miner, sent);
  return returned != kNever ? kNever : outages()->fails_at(trip_.miner, sent);
}

void RoundTripDivider::add_until(VirtualTime until) {
  const VirtualTime fails = failure(trip_.sent, trip_.returned);
  limit_ = std::min(until, fails);
  if (parts_.silences && !trip_.has_arrived) {  // A cut also ends the work of a miner that is still computing.
    const network::FirstCut cut = parts_.silences->cut_before(trip_.miner, trip_.ended);
    limit_ = std::min(limit_, cut.time);
    cut_ = cut.entry;
  }
  extend(WaitKind::queue, trip_.departed);
  if (add_message(network::Direction::to_node)) {
    if (parts_.clocks && !requests_travel(options_.travelling))
      extend(WaitKind::download, later(trip_.sent, parts_.clocks->start_of(trip_.miner).idle), trip_.miner);
    add_work();
    if (add_message(network::Direction::to_hub)) extend(WaitKind::queue, until);
  }
  tally_.extend(
      {WaitKind::timeout, until, trip_.miner, fails < until ? WorkOutcome::down : WorkOutcome::lost, {}, cut_});
}

bool RoundTripDivider::add_leg(const network::TreeLeg& leg, WaitKind kind, std::optional<MinerIndex> miner) {
  if (leg.departed == kNever) return false;
  extend(leg.follows_pause ? WaitKind::paused : kind, leg.due);
  extend(WaitKind::queue, leg.departed);
  if (leg.is_lost) return false;
  tally_.extend_on_link(leg.link,
                        add_own_part({kind, miner, leg.departed, later(leg.departed, leg.alone), leg.passed}));
  extend(WaitKind::queue, leg.handled);
  return leg.passed != kNever;
}

void RoundTripDivider::add_until(VirtualTime until, std::span<const network::TreeStep> steps) {
  const network::TreeStep& step = steps.front();
  const std::optional<MinerIndex> miner = steps.size() == 1 ? std::optional{trip_.miner} : std::nullopt;
  const VirtualTime child_fails = step.up.passed == kNever ? step.fails : kNever;
  const VirtualTime fails = miner ? failure(step.down.due, step.up.passed) : child_fails;
  until = std::min(until, step.stops);
  limit_ = std::min(until, fails);
  // Each cut of a hop on the way also lies between the miner and the coordinator.
  if (network::MessageFaults* const faults = parts_.setup.messages)
    if (const auto cut = faults->first_cut(faults->hop_of(trip_.miner), trip_.sent); cut.time < until) {
      cut_ = cut.entry;
      if (miner && trip_.reached == kNever) limit_ = std::min(limit_, cut.time);
    }
  if (add_leg(step.down, WaitKind::download, miner)) {
    network::TreeLeg up = step.up;
    if (miner) {
      extend(WaitKind::download, trip_.reached, miner);  // Faults may delay a message beyond its time on the links.
      add_work();
      up.due = up.departed = trip_.done;
    } else {
      add_until(std::min(limit_, steps[1].up.handled), steps.subspan(1));
      limit_ = std::min(until, fails);
    }
    (void)add_leg(up, WaitKind::upload, miner);
  }
  tally_.extend({WaitKind::timeout, until, miner, fails < until ? WorkOutcome::down : WorkOutcome::lost, {}, cut_});
}

}  // namespace stakemine::protocol
