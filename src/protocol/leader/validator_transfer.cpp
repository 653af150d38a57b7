// SPDX-License-Identifier: Apache-2.0
#include "protocol/leader/validator_transfer.hpp"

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
  for (Delivery& delivery : deliveries_) {
    const std::uint32_t node = parts_.population.size() + delivery.validator;
    targets_.push_back(actor_of(node));
    bytes_.push_back(delivery.bytes);
    delivery.is_done = false;
    delivery.carried_bytes = 0;
    delivery.is_lost =
        parts_.faults.carry(node, network::Direction::to_node, tag, now, {}) > later(now, leadership_.timeout);
    delivery.is_down = parts_.faults.fails_at(node, now) <= now;
    if (delivery.is_awaited()) ++awaited_;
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
  const Delivery& delivery = deliveries_[index];
  return (delivery.is_awaited() && --awaited_ == 0) || (delivery.is_done && is_enough_ && is_enough_(delivery));
}

std::optional<Duration> ValidatorTransfer::time_limit() const {
  if (awaited_ == 0) return leadership_.timeout;
  if (parts_.setup.messages == nullptr) return std::nullopt;
  // A transfer also counts as broken if it is slower than any real link, so that no fault can block the run.
  constexpr double kLeastBytesPerSecond = 10, kLongestS = 1e8;
  double longest_s = 2 * seconds(leadership_.timeout);
  for (const Delivery& delivery : deliveries_)
    longest_s += static_cast<double>(delivery.bytes) / kLeastBytesPerSecond + seconds(delivery.work);
  const VirtualTime breaks = std::min({leadership_.round.fails, parts_.setup.messages->hub_fails_at(sent_),
                                       later(sent_, duration_from_seconds(std::min(longest_s, kLongestS)))});
  return later(breaks, leadership_.timeout) - sent_;
}

// The response does not travel. It only marks the end of the transfer, so a validator that is down has one too.
Duration ValidatorTransfer::respond(std::size_t target, VirtualTime now) {
  Delivery& delivery = deliveries_[target];
  const WorkTimes times = parts_.faults.work(miner_of(targets_[target]), sent_, now, delivery.work);
  delivery.is_done =
      now < leadership_.round.fails && times.done < later(later(now, delivery.work), leadership_.timeout);
  return delivery.is_done ? times.done - now : Duration{0};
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
    delivery.is_lost = !has_arrived && !delivery.is_down;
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
