// SPDX-License-Identifier: Apache-2.0
#include "protocol/leader/validator_transfer.hpp"

#include "stakemine/protocol/link_delay.hpp"
#include "stakemine/protocol/messages.hpp"

#include "network/carried_bytes.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

Request ValidatorTransfer::begin(std::vector<Delivery> deliveries, VirtualTime now, IsEnough is_enough) {
  static constexpr std::uint64_t kNoResponse[] = {0};
  constexpr std::uint64_t kTransferTag =
      kVoteTag | (kVoteTag >> 1);  // Votes keep the faults that they have without leaders.
  const std::uint64_t tag = kTransferTag | ++leadership_.transfers;
  deliveries_ = std::move(deliveries);
  is_enough_ = std::move(is_enough);
  sent_ = now;
  targets_.clear();
  bytes_.clear();
  awaited_ = 0;
  first_break_ = leader_is_cut_ = kNever;
  network::MessageFaults* const messages = parts_.setup.messages;
  if (messages != nullptr && leadership_.round.leader) {
    const network::MessageEnd leader = messages->end_of(parts_.population.size() + *leadership_.round.leader);
    if (const VirtualTime cut = messages->first_cut({.one = leader, .other = {}}, now).time; cut > now)
      leader_is_cut_ = cut;
  }
  for (Delivery& delivery : deliveries_) {
    const std::uint32_t node = parts_.population.size() + delivery.validator;
    targets_.push_back(actor_of(node));
    bytes_.push_back(delivery.bytes);
    delivery.is_done = delivery.has_responded = false;
    delivery.responds = kNever;
    delivery.carried_bytes = 0;
    delivery.is_lost =
        parts_.faults.carry(node, network::Direction::to_node, tag, now, {}) > later(now, leadership_.timeout);
    delivery.is_down = parts_.faults.fails_at(node, now) <= now;
    if (!delivery.is_awaited()) continue;
    ++awaited_;
    if (messages == nullptr) continue;
    // A cut that the first attempts meet has ended when the last one is sent.
    const VirtualTime leaves = parts_.faults.carry(node, network::Direction::to_node, tag, now, {});
    delivery.breaks = messages->first_cut(messages->hop_of(node), leaves).time;
    first_break_ = std::min(first_break_, delivery.breaks);
  }
  return {.targets = targets_,
          .bytes = bytes_,
          .response_bytes = kNoResponse,
          .timeout = time_limit(),
          .tag = tag,
          .travelling = engine::Travelling::requests,
          .condition = this,
          .waits_for = WaitKind::votes};
}

bool ValidatorTransfer::is_met_by(std::uint64_t index) {
  Delivery& delivery = deliveries_[index];
  delivery.has_responded = true;
  if ((delivery.is_awaited() && --awaited_ == 0) || (delivery.is_done && is_enough_ && is_enough_(delivery)))
    return true;
  const auto is_given_up = [&](VirtualTime breaks) { return later(breaks, leadership_.timeout) <= delivery.responds; };
  return is_given_up(first_break_) && std::ranges::all_of(deliveries_, [&](const Delivery& other) {
           return !other.is_awaited() || other.has_responded || is_given_up(other.breaks);
         });
}

// Transfers that share links end no later than they would one after another.
VirtualTime ValidatorTransfer::last_break() const {
  if (first_break_ == kNever) return kNever;
  const network::Network* const links = parts_.setup.links ? parts_.setup.links() : nullptr;
  VirtualTime all_done = sent_, last = sent_;
  for (const Delivery& delivery : deliveries_) {
    const std::uint32_t node = parts_.population.size() + delivery.validator;
    const network::Transfer transfer{.bytes = delivery.bytes, .node = node, .direction = network::Direction::to_node};
    const double own_s = parts_.population.latency_s[node] +
                         own_link_s(parts_.population, parts_.setup.tcp, node, {static_cast<double>(delivery.bytes)});
    const Duration alone =
        (links != nullptr ? links->time_alone(transfer) : std::nullopt).value_or(duration_from_seconds(own_s));
    all_done = later(all_done, std::min(alone, delivery.breaks - sent_) + delivery.work);
    if (delivery.is_awaited()) last = std::max(last, later(delivery.breaks, delivery.work));
  }
  return std::min(last, std::max(first_break_, all_done));
}

std::optional<Duration> ValidatorTransfer::time_limit() const {
  if (awaited_ == 0) return leadership_.timeout;
  if (parts_.setup.messages == nullptr) return std::nullopt;
  // A transfer also counts as broken if it is slower than any real link, so that no fault can block the run.
  constexpr double kLeastBytesPerSecond = 10, kLongestS = 1e8;
  double longest_s = 2 * seconds(leadership_.timeout);
  for (const Delivery& delivery : deliveries_)
    longest_s += static_cast<double>(delivery.bytes) / kLeastBytesPerSecond + seconds(delivery.work);
  const VirtualTime breaks =
      std::min({leadership_.round.fails, parts_.setup.messages->hub_fails_at(sent_), last_break(),
                later(sent_, duration_from_seconds(std::min(longest_s, kLongestS)))});
  return later(breaks, leadership_.timeout) - sent_;
}

// The response does not travel. It only marks the end of the transfer, so a validator that is down has one too.
Duration ValidatorTransfer::respond(std::size_t target, VirtualTime now) {
  Delivery& delivery = deliveries_[target];
  const WorkTimes times = parts_.faults.work(miner_of(targets_[target]), sent_, now, delivery.work);
  delivery.is_done = now < leadership_.round.fails && now <= leader_is_cut_ &&
                     times.done < later(later(now, delivery.work), leadership_.timeout);
  delivery.responds = delivery.is_done ? times.done : now;
  return delivery.responds - now;
}

std::span<const ValidatorTransfer::Delivery> ValidatorTransfer::end(const engine::Responses& responses,
                                                                    VirtualTime now) {
  double sent_bytes = -responses.cut.unsent_bytes;
  for (std::size_t target = 0; target < deliveries_.size(); ++target) {
    Delivery& delivery = deliveries_[target];
    const bool has_arrived = responses.arrivals[target] != kNever;
    if (!has_arrived && delivery.is_awaited() && target < responses.cut.message_ends.size())
      delivery.carried_bytes =
          network::carried_share(sent_, responses.cut.message_ends[target], now) * static_cast<double>(delivery.bytes);
    const bool was_cut = !delivery.is_done && delivery.responds > leader_is_cut_;
    delivery.is_lost = (!has_arrived || was_cut) && !delivery.is_down;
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
  return std::max(workload.assignment_bytes({}), workload.uncompressed_update_bytes()) *
         parts_.setup.exchange.fragments;
}

}  // namespace stakemine::protocol
