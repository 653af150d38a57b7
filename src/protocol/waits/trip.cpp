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

VirtualTime RoundTripDivider::add_part_alone(const Crossing& crossing) {
  const VirtualTime from = tally_.covered();
  const VirtualTime until = std::min(crossing.until, limit_);
  if (until <= from) return from;
  const VirtualTime end = crossing.until == kNever ? until : crossing.until;
  const Duration whole = end - crossing.from;
  const Duration alone = crossing.alone - crossing.from;
  const Duration rounding = Duration{2} + whole / 1'000'000'000;  // This is the accuracy of the solvers.
  const bool was_delayed = alone < whole - rounding;
  VirtualTime alone_until = until;
  if (was_delayed) {
    // Scale the time alone. If only a part of the transfer counts, both causes have their shares of that part.
    const double counted_share = seconds(until - from) / seconds(whole);
    alone_until = from + duration_from_seconds(seconds(alone) * counted_share);
  }
  extend(crossing.kind, alone_until, crossing.miner);
  return until;
}

void RoundTripDivider::add_timeout(VirtualTime until, std::optional<MinerIndex> miner, WorkOutcome missing,
                                   std::optional<std::uint32_t> cut) {
  tally_.extend({.kind = WaitKind::timeout, .until = until, .miner = miner, .missing = missing, .cut = cut});
}

void RoundTripDivider::add_wait_for_cut(Crossing& crossing, Duration delay) {
  network::MessageFaults& faults = *parts_.setup.messages;
  const network::MessageHop hop = faults.hop_of(trip_.miner);
  const VirtualTime until = std::min(crossing.until, limit_);
  const network::FirstCut cut = faults.first_cut(hop, crossing.from);
  if (cut.time >= until) return;
  // Take the longer of two times, because a message waits while its path is cut, and then for its next attempt.
  const Duration until_next_attempt = std::min(delay, until - cut.time);
  const Duration while_cut = faults.time_cut(hop, {cut.time, until});
  const Duration wait = std::max(until_next_attempt, while_cut);
  crossing.from += wait;
  // Add the rest of the wait to the time alone. That lacks it if the message alone would have escaped a cut.
  if (wait > delay) crossing.alone = later(crossing.alone, wait - delay);
  add_timeout(crossing.from, trip_.miner, WorkOutcome::lost, cut.entry);
}

void RoundTripDivider::add_wait_for_miner() {
  using enum network::WhenDown;
  const network::Outage gap{tally_.covered(), trip_.sent};
  if (gap.until <= gap.from) return;
  network::MessageFaults* const faults = parts_.setup.messages;
  if (outages() != nullptr) outages()->forget_before(trip_.miner, gap.from);
  network::FirstCut cut;
  if (faults != nullptr) cut = faults->first_cut(faults->hop_of(trip_.miner), gap.from);
  if (cut.time >= gap.until) {
    // Without a cut, count the gap as an absence of miners. On real threads without outages, the coordinator may have
    // been late instead.
    const bool is_absence = parts_.setup.real_time == nullptr || outages() != nullptr;
    if (is_absence) tally_.extend_without_miners(gap.until);
    return;
  }
  // Count the time before the cut as an absence, and also the time for which the miner is down after it, even if it is
  // cut off too. The rest of the gap is a timeout.
  VirtualTime absent_until = cut.time;
  if (outages() != nullptr) {
    for (const auto effect : {crash, leave, pause}) {
      const Duration down = outages()->time_down(trip_.miner, effect, {cut.time, gap.until});
      absent_until = later(absent_until, down);
    }
  }
  tally_.extend_without_miners(std::min(absent_until, gap.until));
  add_timeout(gap.until, trip_.miner, WorkOutcome::lost, cut.entry);
}

bool RoundTripDivider::add_faults(Crossing& crossing, network::Direction direction, std::optional<Duration> alone) {
  network::MessageFaults& faults = *parts_.setup.messages;
  network::MessageFate fate = faults.fate(trip_.miner, direction, trip_.tag, crossing.from);
  const network::MessageHop hop = faults.hop_of(trip_.miner);
  const bool is_missing = crossing.until == kNever;
  const network::FirstCut cut = faults.first_lasting_cut(hop, {crossing.from, limit_});
  if (is_missing && is_stopped_by(cut, fate, crossing.from, limit_)) cut_ = cut.entry;
  const VirtualTime arrival_alone = faults.arrival_on(hop, fate, crossing.from, alone.value_or(Duration{0}));
  if (is_missing) {
    if (arrival_alone == kNever) return false;
    // The message would have arrived alone, so follow it until a later cut stops it.
    const network::FirstCut later_cut = faults.first_lasting_cut(hop, {arrival_alone, limit_});
    limit_ = std::min(limit_, later_cut.time);
  }
  if (alone) crossing.alone = arrival_alone;
  // Add the time for which a pause of the leader has held the message, and then the wait for a cut.
  crossing.from = std::min(later(crossing.from, fate.held), crossing.until);
  extend(WaitKind::paused, crossing.from);
  add_wait_for_cut(crossing, fate.retransmission_delay);
  return true;
}

bool RoundTripDivider::add_message(network::Direction direction) {
  const bool is_request = direction == network::Direction::to_node;
  Crossing crossing{.kind = is_request ? options_.outward : WaitKind::upload,
                    .miner = trip_.miner,
                    .from = is_request ? trip_.departed : trip_.done,
                    .alone = kNever,
                    .until = is_request ? trip_.reached : trip_.returned};
  const bool arrives = crossing.until != kNever;
  const bool travels = is_request ? requests_travel(options_.travelling) : responses_travel(options_.travelling);
  const bool is_on_path = crossing.from < limit_ && crossing.until > tally_.covered();
  if (!travels || !is_on_path) return arrives;

  // Find out when the transfer would have ended alone, and add the waits that faults have caused.
  const network::Network* const links = parts_.setup.links ? parts_.setup.links() : nullptr;
  const std::uint64_t bytes = is_request ? trip_.bytes : trip_.response_bytes;
  std::optional<Duration> alone;
  if (links != nullptr) alone = links->time_alone({.bytes = bytes, .node = trip_.miner, .direction = direction});
  if (alone) crossing.alone = later(crossing.from, *alone);
  if (parts_.setup.messages != nullptr) {
    const bool gets_through = add_faults(crossing, direction, alone);
    if (!gets_through) return false;
  }

  // Add the time that the transfer needs alone. Other transfers on its links have caused the rest.
  const VirtualTime until = add_part_alone(crossing);
  if (until <= tally_.covered()) return arrives;
  const Duration added = until - tally_.covered();
  tally_.extend({WaitKind::shared_link, until});
  if (options_.delays != nullptr) {
    options_.delays->push_back({trip_.miner, direction, crossing.from, until, added});
  } else {
    tally_.name_link(links->fullest_link(trip_.miner, direction), added);
  }
  return arrives;
}

void RoundTripDivider::add_work() {
  const VirtualTime from = tally_.covered();
  const VirtualTime until = std::min(trip_.done, limit_);
  if (until <= from) return;
  // Add all pauses first, then the time for which the work was held, and then the computing. Their true order does not
  // matter for their sums.
  if (outages() != nullptr) {
    const Duration paused = outages()->time_down(trip_.miner, network::WhenDown::pause, {from, until});
    extend(WaitKind::paused, from + paused, trip_.miner);
  }
  const VirtualTime held_until = later(tally_.covered(), trip_.held);
  extend(WaitKind::queue, std::min(until, held_until));
  extend(WaitKind::compute, until, trip_.miner);
}

bool RoundTripDivider::follows_miner_clock() const {
  return parts_.clocks && !requests_travel(options_.travelling);
}

VirtualTime RoundTripDivider::failure(VirtualTime sent, VirtualTime returned) const {
  if (outages() == nullptr || sent == kNever) return kNever;
  if (follows_miner_clock()) sent = std::min(sent, parts_.clocks->start_of(trip_.miner).free);
  outages()->forget_before(trip_.miner, sent);
  if (returned != kNever) return kNever;
  return outages()->fails_at(trip_.miner, sent);
}

void RoundTripDivider::add_until(VirtualTime until) {
  // Follow the trip only until its miner fails or is cut off. A cut also ends the work of a miner that still computes.
  const VirtualTime fails = failure(trip_.sent, trip_.returned);
  limit_ = std::min(until, fails);
  if (parts_.silences && !trip_.has_arrived) {
    const network::FirstCut cut = parts_.silences->cut_before(trip_.miner, trip_.ended);
    limit_ = std::min(limit_, cut.time);
    cut_ = cut.entry;
  }
  extend(WaitKind::queue, trip_.departed);
  const bool has_reached_miner = add_message(network::Direction::to_node);
  if (has_reached_miner) {
    if (follows_miner_clock()) {
      const Duration idle = parts_.clocks->start_of(trip_.miner).idle;
      extend(WaitKind::download, later(trip_.sent, idle), trip_.miner);
    }
    add_work();
    const bool has_returned = add_message(network::Direction::to_hub);
    if (has_returned) extend(WaitKind::queue, until);
  }
  // Count the time that is left as a timeout.
  const WorkOutcome missing = fails < until ? WorkOutcome::down : WorkOutcome::lost;
  add_timeout(until, trip_.miner, missing, cut_);
}

bool RoundTripDivider::add_leg(const network::TreeLeg& leg, WaitKind kind, std::optional<MinerIndex> miner) {
  if (leg.departed == kNever) return false;
  extend(leg.follows_pause ? WaitKind::paused : kind, leg.due);
  extend(WaitKind::queue, leg.departed);
  if (leg.is_lost) return false;
  const Crossing crossing{
      .kind = kind, .miner = miner, .from = leg.departed, .alone = later(leg.departed, leg.alone), .until = leg.passed};
  const VirtualTime delayed_until = add_part_alone(crossing);
  tally_.extend_on_link(leg.link, delayed_until);
  extend(WaitKind::queue, leg.handled);
  return leg.passed != kNever;
}

void RoundTripDivider::add_until(VirtualTime until, std::span<const network::TreeStep> steps) {
  // Follow the first hop until its parent stops waiting or its child fails. The child of the last hop is the miner.
  const network::TreeStep& step = steps.front();
  const bool is_last_hop = steps.size() == 1;
  std::optional<MinerIndex> miner;
  VirtualTime fails = kNever;
  if (is_last_hop) {
    miner = trip_.miner;
    fails = failure(step.down.due, step.up.passed);
  } else if (step.up.passed == kNever) {
    fails = step.fails;
  }
  until = std::min(until, step.stops);
  limit_ = std::min(until, fails);

  // Look for a cut between the miner and the coordinator. Each cut of a hop on the way also lies between these two.
  if (network::MessageFaults* const faults = parts_.setup.messages) {
    const network::FirstCut cut = faults->first_cut(faults->hop_of(trip_.miner), trip_.sent);
    if (cut.time < until) {
      cut_ = cut.entry;
      if (is_last_hop && trip_.reached == kNever) limit_ = std::min(limit_, cut.time);
    }
  }

  // Add the way down, then the miner's work or the hops below, and then the way up.
  const bool has_reached_child = add_leg(step.down, WaitKind::download, miner);
  if (has_reached_child) {
    network::TreeLeg up = step.up;
    if (is_last_hop) {
      extend(WaitKind::download, trip_.reached, miner);  // Faults may delay a message beyond its time on the links.
      add_work();
      up.due = trip_.done;
      up.departed = trip_.done;
    } else {
      add_until(std::min(limit_, steps[1].up.handled), steps.subspan(1));
      limit_ = std::min(until, fails);  // The hops below have changed it.
    }
    (void)add_leg(up, WaitKind::upload, miner);
  }
  // Count the time that is left as a timeout.
  const WorkOutcome missing = fails < until ? WorkOutcome::down : WorkOutcome::lost;
  add_timeout(until, miner, missing, cut_);
}

}  // namespace stakemine::protocol
