// SPDX-License-Identifier: Apache-2.0
#include "protocol/leader/validator_transfer.hpp"

#include "network/carried_bytes.hpp"
#include "protocol/link_delay.hpp"
#include "protocol/messages.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

Request ValidatorTransfer::begin(std::vector<Delivery> deliveries, VirtualTime now, IsEnough is_enough) {
  // Number the request in a range of tags that only transfers use. A tag determines the faults of its request, so
  // transfers must not shift the tags of the votes.
  constexpr std::uint64_t kTransferTag = kVoteTag | (kVoteTag >> 1);
  ++leadership_.transfers;
  const std::uint64_t tag = kTransferTag | leadership_.transfers;

  deliveries_ = std::move(deliveries);
  is_enough_ = std::move(is_enough);
  sent_ = now;
  targets_.clear();
  bytes_.clear();
  awaited_ = 0;
  first_break_ = kNever;
  leader_is_cut_ = kNever;

  // Find the next time at which the leader is cut off from the hub's side. Ignore a cut that is already under way.
  network::MessageFaults* const messages = parts_.setup.messages;
  if (messages != nullptr && leadership_.round.leader) {
    const std::uint32_t node = parts_.population.size() + *leadership_.round.leader;
    const network::MessageEnd hubs_side{};  // An empty end is on the hub's side of every partition.
    const network::MessageHop outwards{.one = messages->end_of(node), .other = hubs_side, .key = node};
    const VirtualTime cut = messages->next_lasting_cut(outwards, now).time;
    if (cut > now) leader_is_cut_ = cut;
  }

  for (Delivery& delivery : deliveries_) {
    targets_.push_back(actor_of(parts_.population.size() + delivery.validator));
    bytes_.push_back(delivery.bytes);
    look_up_faults(delivery, tag, now);
    if (delivery.is_awaited()) ++awaited_;
  }
  static constexpr std::uint64_t kEmptyResponses[] = {0};  // One size stands for all targets.
  return {.targets = targets_,
          .bytes = bytes_,
          .response_bytes = kEmptyResponses,
          .timeout = time_limit(),
          .tag = tag,
          .travelling = engine::Travelling::requests,
          .condition = this,
          .waits_for = WaitKind::votes};
}

void ValidatorTransfer::look_up_faults(Delivery& delivery, std::uint64_t tag, VirtualTime now) {
  delivery.is_done = false;
  delivery.has_responded = false;
  delivery.breaks = kNever;
  delivery.responds = kNever;
  delivery.carried_bytes = 0;

  const std::uint32_t node = parts_.population.size() + delivery.validator;
  // Returns `now` plus the delays by faults, such as retransmissions. It leaves out the time of the transfer itself.
  const auto departure_after_faults = [&] {
    return parts_.faults.carry(node, network::Direction::to_node, tag, now, Duration{0});
  };
  // The message counts as lost if the faults alone delay it by more than the timeout.
  delivery.is_lost = departure_after_faults() > later(now, leadership_.timeout);
  delivery.is_down = parts_.faults.fails_at(node, now) <= now;

  // Find the first lasting cut after that departure. Earlier cuts have only delayed the message.
  network::MessageFaults* const messages = parts_.setup.messages;
  if (!delivery.is_awaited() || messages == nullptr) return;
  const VirtualTime leaves = departure_after_faults();
  delivery.breaks = messages->next_lasting_cut(messages->hop_of(node), leaves).time;
  first_break_ = std::min(first_break_, delivery.breaks);
}

bool ValidatorTransfer::is_met_by(std::uint64_t index) {
  Delivery& delivery = deliveries_[index];
  delivery.has_responded = true;
  if (delivery.is_awaited()) {
    --awaited_;
    if (awaited_ == 0) return true;
  }
  if (delivery.is_done && is_enough_ && is_enough_(delivery)) return true;

  // The request is also complete if all transfers that it still waits for were cut at least a timeout ago.
  const VirtualTime now = delivery.responds;
  const auto is_given_up = [&](VirtualTime breaks) { return later(breaks, leadership_.timeout) <= now; };
  if (!is_given_up(first_break_)) return false;  // Then none is given up yet.
  return std::ranges::all_of(deliveries_, [&](const Delivery& other) {
    const bool is_outstanding = other.is_awaited() && !other.has_responded;
    return !is_outstanding || is_given_up(other.breaks);
  });
}

VirtualTime ValidatorTransfer::last_break() const {
  if (first_break_ == kNever) return kNever;
  const network::Network* const links = parts_.setup.links ? parts_.setup.links() : nullptr;

  // Find two times by which each delivery is surely done or cut. `serial_end` assumes that the deliveries run one after
  // another, which is no faster than sharing the links.
  VirtualTime serial_end = sent_;
  // `last_cut` is the latest cut of an awaited delivery, plus the time for its work.
  VirtualTime last_cut = sent_;
  for (const Delivery& delivery : deliveries_) {
    const Duration alone = time_alone(delivery, links);
    const Duration until_cut = delivery.breaks - sent_;
    serial_end = later(serial_end, std::min(alone, until_cut) + delivery.work);
    if (delivery.is_awaited()) last_cut = std::max(last_cut, later(delivery.breaks, delivery.work));
  }

  // Return the earlier of the two, but no time before the first cut.
  return std::min(last_cut, std::max(first_break_, serial_end));
}

Duration ValidatorTransfer::time_alone(const Delivery& delivery, const network::Network* links) const {
  const std::uint32_t node = parts_.population.size() + delivery.validator;
  if (links != nullptr) {
    const network::Transfer transfer{.bytes = delivery.bytes, .node = node, .direction = network::Direction::to_node};
    const std::optional<Duration> in_network = links->time_alone(transfer);
    if (in_network) return *in_network;
  }

  // The network model gives no time, so count only the validator's link.
  const auto bytes = static_cast<double>(delivery.bytes);
  const double transmission_s = own_link_s(parts_.population, parts_.setup.tcp, node, {.to_node = bytes});
  return duration_from_seconds(parts_.population.latency_s[node] + transmission_s);
}

std::optional<Duration> ValidatorTransfer::time_limit() const {
  if (awaited_ == 0) return leadership_.timeout;              // Each validator is down, or its message is lost.
  if (parts_.setup.messages == nullptr) return std::nullopt;  // Messages have no faults.

  // Count all transfers as broken at `too_slow`, so that no fault can block the run. That time is generous: it allows
  // for two timeouts, and for sending the messages one after another on a link slower than any real one.
  constexpr double kMinBytesPerSecond = 10;
  constexpr double kLongestS = 1e8;
  double longest_s = 2 * seconds(leadership_.timeout);
  for (const Delivery& delivery : deliveries_)
    longest_s += static_cast<double>(delivery.bytes) / kMinBytesPerSecond + seconds(delivery.work);
  const VirtualTime too_slow = later(sent_, duration_from_seconds(std::min(longest_s, kLongestS)));

  // Each of these four events breaks all transfers that are left. Give up one timeout after the earliest.
  // With TCP, only a lasting outage of the hub counts, and last_break() has it.
  network::MessageFaults& messages = *parts_.setup.messages;
  const VirtualTime hub_fails = messages.uses_tcp() ? kNever : messages.hub_fails_at(sent_);
  const VirtualTime breaks = std::min({leadership_.round.fails, hub_fails, last_break(), too_slow});
  return later(breaks, leadership_.timeout) - sent_;
}

// The response is no message, and only marks the end of the delivery. So it comes even if the validator is down.
Duration ValidatorTransfer::respond(std::size_t target, VirtualTime now) {
  Delivery& delivery = deliveries_[target];
  const WorkTimes times = parts_.faults.work(miner_of(targets_[target]), sent_, now, delivery.work);

  // The delivery is done if the leader could send all of it, and outages delay the work by less than the timeout.
  const bool was_sent_in_full = now < leadership_.round.fails && now <= leader_is_cut_;
  const VirtualTime done_without_outages = later(now, delivery.work);
  delivery.is_done = was_sent_in_full && times.done < later(done_without_outages, leadership_.timeout);
  delivery.responds = delivery.is_done ? times.done : now;
  return delivery.responds - now;
}

std::span<const ValidatorTransfer::Delivery> ValidatorTransfer::end(const engine::Responses& responses,
                                                                    VirtualTime now) {
  // Count the sizes of all messages, minus what the end of the request has left unsent.
  double sent_bytes = responses.cut.repeated_bytes - responses.cut.unsent_bytes;
  for (std::size_t target = 0; target < deliveries_.size(); ++target) {
    Delivery& delivery = deliveries_[target];
    const bool has_arrived = responses.arrivals[target] != kNever;

    // If the request has ended during the transfer, note how much of the message the validator has got.
    const bool was_interrupted = !has_arrived && delivery.is_awaited();
    const bool knows_message_end = target < responses.cut.message_ends.size();
    if (was_interrupted && knows_message_end) {
      const double share = network::carried_share(sent_, responses.cut.message_ends[target], now);
      delivery.carried_bytes = share * static_cast<double>(delivery.bytes);
    }

    // Count a missing message as lost, unless its validator was down. If a delivery is not done, `responds` is the time
    // at which its message arrived.
    const bool arrived_after_leader_was_cut = !delivery.is_done && delivery.responds > leader_is_cut_;
    const bool is_missing = !has_arrived || arrived_after_leader_was_cut;
    delivery.is_lost = is_missing && !delivery.is_down;
    if (!has_arrived) delivery.is_done = false;
    sent_bytes += static_cast<double>(delivery.bytes);
  }
  leadership_.totals.extra_bytes += std::max(0.0, sent_bytes);
  return deliveries_;
}

bool ValidatorTransfer::is_up(std::uint32_t validator, VirtualTime now) const {
  return parts_.faults.blocked_until(parts_.population.size() + validator, now) <= now;
}

std::uint64_t ValidatorTransfer::state_bytes() const {
  const Workload& workload = parts_.workload;
  // The state is the whole model, which has one or more fragments. Estimate the size of a fragment by an assignment
  // without shards or by an uncompressed update, whichever is larger.
  const std::uint64_t fragment_bytes = std::max(workload.assignment_bytes({}), workload.uncompressed_update_bytes());
  return fragment_bytes * parts_.setup.exchange.fragments;
}

}  // namespace stakemine::protocol
