// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/trip.hpp"

#include "protocol/run_parts.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

// Whether the cut is the reason why a message is missing.
bool is_stopped_by(const network::FirstCut& cut, const network::MessageFate& fate, VirtualTime departure,
                   VirtualTime limit) {
  // A message that is lost from the start may be lost by chance. So blame only a cut that was there at its departure.
  if (fate.lost) return cut.time == departure;
  return cut.time < limit;
}

}  // namespace

network::Availability* RoundTripDivider::outages() const {
  return options_.outages != nullptr ? options_.outages : parts_.setup.availability;
}

VirtualTime RoundTripDivider::add_part_alone(const Crossing& crossing) {
  // Count only the part of the transfer between the covered time and the limit.
  const VirtualTime from = tally_.covered();
  const VirtualTime until = std::min(crossing.until, limit_);
  if (until <= from) return from;

  // Compare the whole time of the transfer with its time alone. One that never arrives ends at the limit.
  const VirtualTime end = crossing.until == kNever ? until : crossing.until;
  const Duration whole = end - crossing.from;
  const Duration alone = crossing.alone - crossing.from;
  const Duration rounding = Duration{2} + whole / 1'000'000'000;  // The network's times may be off by this much.
  const bool was_delayed = alone < whole - rounding;
  VirtualTime alone_until = until;
  if (was_delayed) {
    // Scale the time alone by the share of the transfer that counts.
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

void RoundTripDivider::add_wait_for_cut(Crossing& crossing, Duration retransmission_delay) {
  network::MessageFaults& faults = *parts_.setup.messages;
  const network::MessageHop hop = faults.hop_of(trip_.miner);
  const VirtualTime until = std::min(crossing.until, limit_);
  const network::FirstCut cut = faults.first_cut(hop, crossing.from);
  if (cut.time >= until) return;  // No cut has struck the transfer.

  // The message goes on only when its next attempt is due and the cut is over, so take the longer of the two waits.
  const Duration until_next_attempt = std::min(retransmission_delay, until - cut.time);
  const Duration while_cut = faults.time_cut(hop, {cut.time, until});
  const Duration wait = std::max(until_next_attempt, while_cut);
  crossing.from += wait;
  // `crossing.alone` includes the retransmission delay already, so add only the rest of the wait.
  if (wait > retransmission_delay) crossing.alone = later(crossing.alone, wait - retransmission_delay);
  add_timeout(crossing.from, trip_.miner, WorkOutcome::lost, cut.entry);
}

void RoundTripDivider::add_wait_for_miner() {
  using enum network::WhenDown;
  const network::Outage gap{tally_.covered(), trip_.sent};
  if (gap.until <= gap.from) return;
  network::MessageFaults* const faults = parts_.setup.messages;
  if (outages() != nullptr) outages()->forget_before(trip_.miner, gap.from);  // This only speeds up the searches.
  network::FirstCut cut;
  if (faults != nullptr) cut = faults->first_cut(faults->hop_of(trip_.miner), gap.from);
  if (cut.time >= gap.until) {
    // No cut lies in the gap, so count it as an absence of miners. But on real threads, if miners have no outages, the
    // coordinator itself may have been late.
    const bool may_be_late_coordinator = parts_.setup.real_time != nullptr && outages() == nullptr;
    if (!may_be_late_coordinator) tally_.extend_without_miners(gap.until);
    return;
  }
  // Count as an absence the time before the cut, plus the time after it for which the miner is down.
  VirtualTime absent_until = cut.time;
  if (outages() != nullptr) {
    for (const auto effect : {crash, leave, pause}) {
      const Duration down = outages()->time_down(trip_.miner, effect, {cut.time, gap.until});
      absent_until = later(absent_until, down);
    }
  }
  tally_.extend_without_miners(std::min(absent_until, gap.until));
  // Count the rest of the gap as a timeout that the cut has caused.
  add_timeout(gap.until, trip_.miner, WorkOutcome::lost, cut.entry);
}

bool RoundTripDivider::add_faults(Crossing& crossing, network::Direction direction, std::optional<Duration> alone) {
  network::MessageFaults& faults = *parts_.setup.messages;
  network::MessageFate fate = faults.fate(trip_.miner, direction, trip_.tag, crossing.from);
  const network::MessageHop hop = faults.hop_of(trip_.miner);
  const bool is_missing = crossing.until == kNever;

  // Note the cut that has stopped a missing message. A lasting cut is one that a message does not wait out.
  const network::FirstCut cut = faults.first_lasting_cut(hop, {crossing.from, limit_});
  if (is_missing && is_stopped_by(cut, fate, crossing.from, limit_)) cut_ = cut.entry;

  // Find out when the message would have arrived with its faults, but without other transfers.
  const VirtualTime arrival_alone = faults.arrival_on(hop, fate, crossing.from, alone.value_or(Duration{0}));
  if (is_missing) {
    if (arrival_alone == kNever) return false;  // Its faults have lost it.
    // Without other transfers it would have arrived. Count it as under way until the next lasting cut.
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
  const bool has_time_to_add = crossing.from < limit_ && crossing.until > tally_.covered();
  if (!travels || !has_time_to_add) return arrives;

  // Find out when the transfer would have ended alone, and add the waits that faults have caused.
  const network::Network* const links = parts_.setup.links ? parts_.setup.links() : nullptr;
  std::uint64_t bytes = is_request ? trip_.bytes : trip_.response_bytes;
  if (network::MessageFaults* const faults = parts_.setup.messages)
    bytes *= faults->fate(trip_.miner, direction, trip_.tag, crossing.from).copies();
  std::optional<Duration> alone;
  if (links != nullptr) alone = links->time_alone({.bytes = bytes, .node = trip_.miner, .direction = direction});
  if (alone) crossing.alone = later(crossing.from, *alone);
  if (parts_.setup.messages != nullptr) {
    const bool gets_through = add_faults(crossing, direction, alone);
    if (!gets_through) return false;
  }

  const VirtualTime until = add_part_alone(crossing);
  const bool was_delayed = until > tally_.covered();
  if (!was_delayed) return arrives;

  // Add the delay by other transfers. Name its link, or leave that to the owner of the list of delays.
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

VirtualTime RoundTripDivider::failure_time(VirtualTime sent, VirtualTime returned) const {
  if (outages() == nullptr || sent == kNever) return kNever;
  // A miner with its own clock may have begun the work before the sending. A failure costs that work from `free` on.
  if (follows_miner_clock()) sent = std::min(sent, parts_.clocks->start_of(trip_.miner).free);
  outages()->forget_before(trip_.miner, sent);  // This only speeds up the searches for outages.
  if (returned != kNever) return kNever;
  return outages()->fails_at(trip_.miner, sent);
}

void RoundTripDivider::add_until(VirtualTime until) {
  // Follow the trip only until its miner fails.
  const VirtualTime fails = failure_time(trip_.sent, trip_.returned);
  limit_ = std::min(until, fails);
  // With heartbeats, stop also at a cut that has silenced the miner, even if the miner still computes.
  const bool has_heartbeats = parts_.silences.has_value();
  if (has_heartbeats && !trip_.has_arrived) {
    const network::FirstCut cut = parts_.silences->cut_before(trip_.miner, trip_.ended);
    limit_ = std::min(limit_, cut.time);
    cut_ = cut.entry;
  }

  // Add the miner's set-up, the way to it, its work, and the way back.
  if (parts_.miner_setups) {
    const VirtualTime released = parts_.miner_setups->hold_at(trip_.miner, trip_.sent).until;
    tally_.extend_for_setup(trip_.miner, std::min(released, limit_));
  }
  extend(WaitKind::queue, trip_.departed);
  const bool has_reached_miner = add_message(network::Direction::to_node);
  if (has_reached_miner) {
    if (follows_miner_clock()) {
      const Duration wait_for_download = parts_.clocks->start_of(trip_.miner).idle;
      extend(WaitKind::download, later(trip_.sent, wait_for_download), trip_.miner);
    }
    add_work();
    const bool has_returned = add_message(network::Direction::to_hub);
    if (has_returned) extend(WaitKind::queue, until);
  }
  // If the steps above have not covered the time up to `until`, count the rest as a timeout.
  const WorkOutcome missing = fails < until ? WorkOutcome::down : WorkOutcome::lost;
  add_timeout(until, trip_.miner, missing, cut_);
}

bool RoundTripDivider::add_leg(const network::TreeLeg& leg, WaitKind kind, std::optional<MinerIndex> miner) {
  if (leg.departed == kNever) return false;
  // Add the time until the sender is ready to send (`due`), and then the wait in its queue.
  extend(leg.follows_pause ? WaitKind::paused : kind, leg.due);
  extend(WaitKind::queue, leg.departed);
  if (leg.is_lost) return false;

  // Add the time alone on the links, the delay by other transfers, and the wait in the receiver's queue.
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
    fails = failure_time(step.down.due, step.up.passed);
  } else if (step.up.passed == kNever) {
    fails = step.fails;  // The child is an aggregator, and its response never came.
  }
  until = std::min(until, step.stops);
  limit_ = std::min(until, fails);

  // Note the first cut between the miner and the coordinator, on whichever hop it lies.
  if (network::MessageFaults* const faults = parts_.setup.messages) {
    const network::FirstCut cut = faults->first_cut(faults->hop_of(trip_.miner), trip_.sent);
    if (cut.time < until) {
      cut_ = cut.entry;
      // Stop at the cut if the request has never reached the miner.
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
      // A miner's response departs as soon as its work is done.
      up.due = trip_.done;
      up.departed = trip_.done;
    } else {
      const VirtualTime child_has_response = steps[1].up.handled;
      add_until(std::min(limit_, child_has_response), steps.subspan(1));
      limit_ = std::min(until, fails);  // Restore the limit, which the recursive call has changed.
    }
    (void)add_leg(up, WaitKind::upload, miner);
  }
  // If the steps above have not covered the time up to `until`, count the rest as a timeout.
  const WorkOutcome missing = fails < until ? WorkOutcome::down : WorkOutcome::lost;
  add_timeout(until, miner, missing, cut_);
}

}  // namespace stakemine::protocol
